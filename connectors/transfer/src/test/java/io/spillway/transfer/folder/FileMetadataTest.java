package io.spillway.transfer.folder;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.Map;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class FileMetadataTest {
    @ParameterizedTest
    @CsvSource({"mtime, 1425445567.5, 2015-03-04T05:06:07.5Z",
            "mtime, 2015-03-04T06:06:07.5+01:00, 2015-03-04T05:06:07.5Z",
            "mtime, -1.5, 1969-12-31T23:59:58.5Z", "file-mtime, 1425445567000000001ns, 2015-03-04T05:06:07.000000001Z",
            "file-mtime, 1425445567500, 2015-03-04T05:06:07.5Z",
            "s3cmd-attrs, uid:0/mtime:1425445567, 2015-03-04T05:06:07Z",
            "mtime, 1e999999999,", "mtime, 999999999999999999999,", "mtime, yesterday,"})
    void timesOfOtherToolsAreRead(String name, String value, Instant expected) {
        assertThat(FileMetadata.read(Map.of(name, value), false).modified().orElse(null)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"100644, false, 100644", "33188, false, 100644", "33261, false, 100755", "41471, false, 120777",
            "40755, true, 40755", "16877, true, 40755", "644, false, 644", "493, true, 755", "448, true, 700",
            "504, true, 770", "511, true, 777", "1023, true, 1777", "755, true, 755", "500, true, 500",
            "1777, true, 1777"})
    void theBaseOfAModeIsRecognised(String value, boolean folder, String octal) {
        assertThat(FileMetadata.read(Map.of("mode", value), folder).mode().map(Integer::toOctalString)).contains(octal);
    }

    @Test
    void anyBytesOfANameSurviveAsAKey() {
        Random random = new Random(7);
        byte[][] pieces = {{'E'}, {'9'}, {'a'}, {(byte) 0xE9}, {(byte) 0xC3}, {(byte) 0xA9},
                {(byte) 0xE2, (byte) 0x80, (byte) 0x9B},
                {(byte) 0xE2}, {(byte) 0xF0, (byte) 0x9F, (byte) 0x98, (byte) 0x80},
                {(byte) 0xED, (byte) 0xA0, (byte) 0x80}};
        for (int i = 0; i < 5000; i++) {
            var name = new ByteArrayOutputStream();
            random.ints(1 + random.nextInt(6), 0, pieces.length).forEach(piece -> name.writeBytes(pieces[piece]));

            String key = FileNames.escape(name.toByteArray());

            assertThat(FileNames.unescape(key)).as(key).isEqualTo(name.toByteArray());
            assertThat(FileNames.name(FileNames.path("/" + key))).isEqualTo(key);
        }
    }
}
