package io.spillway.share.smb;

import io.spillway.transfer.TransferException.Refused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SmbCredentialsTest {
    @ParameterizedTest
    @ValueSource(strings = {"username = bob\npassword = a=b #c \ndomain = LAB\n", "user=bob\r\npass=a=b #c \r\ndom=LAB",
            "# The NAS\nusername=LAB\\bob\npassword=a=b #c "})
    void theFilesOfSmbclientAndMountCifsAreRead(String text) throws Refused {
        assertThat(SmbCredentials.parse(text)).isEqualTo(new SmbCredentials("bob", "a=b #c ", "LAB")).asString()
                .doesNotContain("a=b");
    }

    @Test
    void anIncompleteFileIsRefusedAndNotRepeated() {
        assertThatThrownBy(() -> SmbCredentials.parse("password=hunter2")).hasMessageContaining("username=NAME")
                .hasMessageNotContaining("hunter2");
    }
}
