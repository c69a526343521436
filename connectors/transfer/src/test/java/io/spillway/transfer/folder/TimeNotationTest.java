package io.spillway.transfer.folder;

import java.time.Instant;
import java.util.Map;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class TimeNotationTest {
    @Test
    void everyNotationEqualsThatOfTheLibrary() {
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            int step = (int) Math.pow(10, random.nextInt(10));
            int nanos = random.nextInt(1_000_000_000) / step * step;
            Instant time = Instant.ofEpochSecond(random.nextLong(-2_000_000_000L, 12_000_000_000L), nanos);
            String seconds = FileMetadata.seconds(time).stripTrailingZeros().toPlainString();

            assertThat(TimeNotation.formatSeconds(time)).isEqualTo(seconds);
            assertThat(TimeNotation.formatIso(time)).isEqualTo(time.toString());
            assertThat(TimeNotation.formatNanos(time)).isEqualTo(FileMetadata.seconds(time).unscaledValue() + "ns");
            assertThat(FileMetadata.time(Map.of("mtime", seconds), "mtime")).contains(time);
            assertThat(FileMetadata.time(Map.of("atime", time.toString()), "atime")).contains(time);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Z", ".", "1.", ".5", "1.2.3", "1Z", "2015-13-04T05:06:07Z", "2015-03-04 05:06:07Z"})
    void aMalformedTimeCountsAsAbsent(String text) {
        assertThat(FileMetadata.time(Map.of("mtime", text), "mtime")).isEmpty();
    }
}
