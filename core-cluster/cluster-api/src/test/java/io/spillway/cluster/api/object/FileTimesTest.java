package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class FileTimesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mtime       | 1552212000.123456789                            | 2019-03-10T10:00:00.123Z
            mtime       | 1552212000.5                                    | 2019-03-10T10:00:00.500Z
            mtime       | 1552212000                                      | 2019-03-10T10:00:00Z
            mtime       | -1.5                                            | 1969-12-31T23:59:58.500Z
            mtime       | 2019-03-10T11:00:00.25+01:00                    | 2019-03-10T10:00:00.250Z
            file-mtime  | 1552212000123000000ns                           | 2019-03-10T10:00:00.123Z
            file-mtime  | 1552212000123                                   | 2019-03-10T10:00:00.123Z
            s3cmd-attrs | atime:1/ctime:2/gid:0/mode:33188/mtime:1552212000/uid:0 | 2019-03-10T10:00:00Z
            mc-attrs    | atime:1#2/mtime:1552212000#5000000/uid:0        | 2019-03-10T10:00:00.005Z
            """)
    void readsWhatUploadToolsWrite(String name, String value, Instant time) {
        assertThat(FileTimes.mtime(Map.of(name, value))).contains(time);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "yesterday", "1e9", "9999999999999999999", "1552212000123000000", "99999999999",
            "-999999999-01-01T00:00:00Z"})
    void ignoresWhatIsNoTime(String value) {
        assertThat(FileTimes.mtime(Map.of("mtime", value, "s3cmd-attrs", "mtime:" + value))).isEmpty();
    }

    @Test
    void anUnreadableKeyDoesNotHideAReadableOne() {
        assertThat(FileTimes.mtime(Map.of("mtime", "soon", "file-mtime", "1000ns"))).contains(Instant.EPOCH);
    }
}
