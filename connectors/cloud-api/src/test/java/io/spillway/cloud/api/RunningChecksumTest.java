package io.spillway.cloud.api;

import java.util.HexFormat;
import java.util.Random;

import io.spillway.cloud.api.CloudSource.BytesSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

final class RunningChecksumTest {
    /** "123456789" is the check input that catalogues of checksums use. */
    @ParameterizedTest
    @CsvSource({"CRC32C,e3069283", "SHA1,f7c3bc1d808e04732adf679965ccc34ca7ae3441", "CRC64NVME,ae8b14860a799888"})
    void theCheckInputGivesTheKnownValue(Checksum.Algorithm algorithm, String expected) {
        RunningChecksum running = RunningChecksum.of(algorithm);
        byte[] input = "123456789".getBytes(US_ASCII);
        running.update(input, 0, input.length);
        assertThat(running.hex()).isEqualTo(expected);
    }

    @Test
    void theCrcOfNothingIsZero() {
        assertThat(RunningChecksum.of(Checksum.Algorithm.CRC32C).hex()).isEqualTo("00000000");
    }

    @Test
    void theCrcOfStretchesIsThatOfTheirBytesInWhateverOrderTheyAreRead() {
        byte[] bytes = new byte[3 * StretchedCrc32c.STRETCH + 17];
        new Random(3).nextBytes(bytes);
        int two = 2 * StretchedCrc32c.STRETCH;
        StretchedCrc32c all = new StretchedCrc32c(bytes.length);
        // From the middle of a stretch: what is before the next one tells nothing.
        read(bytes, all, two - 5, bytes.length);
        assertThat(all.of(two, bytes.length - two).map(HexFormat.of()::formatHex))
                .contains(crc32c(bytes, two, bytes.length - two));
        assertThat(all.hex()).isEmpty();
        read(bytes, all, 0, two - 1);
        assertThat(all.hex()).isEmpty();
        read(bytes, all, 0, two);

        assertThat(all.hex()).contains(crc32c(bytes, 0, bytes.length));
        assertThat(all.of(0, two).map(HexFormat.of()::formatHex)).contains(crc32c(bytes, 0, two));
        assertThat(all.of(0, two + 1)).isEmpty();
        assertThat(all.of(1, two)).isEmpty();
    }

    private static void read(byte[] bytes, StretchedCrc32c into, int from, int end) {
        StretchedCrc32c.Reading reading = into.readingFrom(from);
        for (int at = from; at < end; at += 1_000_000) {
            reading.update(bytes, at, Math.min(1_000_000, end - at));
        }
    }

    private static String crc32c(byte[] bytes, int from, int length) {
        RunningChecksum crc = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        crc.update(bytes, from, length);
        return crc.hex();
    }

    @Test
    void aChecksumOfPartsIsThatOfTheirDigests() throws Exception {
        byte[] bytes = "aaaabbbbcc".getBytes(US_ASCII);
        Checksum answered = new Checksum(Checksum.Algorithm.SHA1, new Checksum.Coverage.Parts(4), "0".repeat(40));
        RunningChecksum expected = RunningChecksum.of(Checksum.Algorithm.SHA1);
        for (String part : new String[]{"aaaa", "bbbb", "cc"}) {
            RunningChecksum one = RunningChecksum.of(Checksum.Algorithm.SHA1);
            one.update(part.getBytes(US_ASCII), 0, part.length());
            expected.update(one.digest(), 0, 20);
        }
        assertThat(ChecksumCalculation.like(answered, new BytesSource(bytes)).hex()).isEqualTo(expected.hex());
    }
}
