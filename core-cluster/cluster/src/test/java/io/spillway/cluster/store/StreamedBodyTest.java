package io.spillway.cluster.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;

import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.object.BytesSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class StreamedBodyTest {
    /** A metachunk need not be a whole number of blocks. */
    private static final int METACHUNK = 320 << 10;

    private final byte[] bytes = new byte[3 * METACHUNK + 5];

    private StreamedBody readOnce() throws IOException {
        new Random(1).nextBytes(bytes);
        return new StreamedBody(BytesSource.of(bytes),
                offset -> new ByteArrayInputStream(bytes, (int) offset, bytes.length),
                Optional.empty(), METACHUNK);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 256 << 10, METACHUNK - 1, METACHUNK, 3 * METACHUNK + 4, 3 * METACHUNK + 5})
    void itCanBeReadAgainFromAnyOffset(int offset) throws IOException {
        try (InputStream in = readOnce().open(offset)) {
            assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(bytes, offset, bytes.length));
        }
    }

    @Test
    void noByteOfAChangedBlockIsYielded() throws IOException {
        StreamedBody body = readOnce();
        bytes[METACHUNK + 1000]++;

        try (InputStream in = body.open(0)) {
            in.skipNBytes(METACHUNK);
            assertThatThrownBy(in::read).isInstanceOf(DirectObject.ChangedException.class);
        }
    }
}
