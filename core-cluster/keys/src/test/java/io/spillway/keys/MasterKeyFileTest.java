package io.spillway.keys;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.spillway.keys.MasterKeyFile.Entry;
import io.spillway.keys.MasterKeyFile.Plain;
import io.spillway.keys.MasterKeyFile.Wrapped;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class MasterKeyFileTest {
    @Test
    void aRotationIntoVaultKeepsBothKeysInAFileThatOlderReleasesRefuse() {
        Entry plain = Plain.of(new byte[32]);
        for (int length = 1; length <= 32; length++) {
            List<Entry> both = List.of(new Wrapped("k".repeat(length) + ":vault:v1:AA=="), plain);
            byte[] content = MasterKeyFile.encode(both);
            assertThat(MasterKeyFile.parse(content)).isEqualTo(both);
            assertThat(content.length % 32).isNotZero();
            assertThat(MasterKey.containsCurrentKeyOf(content, new byte[32])).isTrue();
            assertThat(MasterKey.containsCurrentKeyOf(new byte[32], content)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "plain 00", "vault key", "vault ../key:vault:v1:AA=="})
    void malformedLinesAreNoKey(String line) {
        assertThat(MasterKeyFile.parse(("spillway master key 1\n" + line).getBytes(StandardCharsets.US_ASCII)))
                .isEmpty();
    }
}
