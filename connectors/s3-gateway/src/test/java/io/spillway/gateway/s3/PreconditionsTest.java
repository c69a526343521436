package io.spillway.gateway.s3;

import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.Preconditions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The rules of RFC 9110, section 13, for an object with the ETag "e" and the date of that document's examples. */
class PreconditionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            304 | If-None-Match="e"
            304 | If-None-Match=e
            304 | If-None-Match=W/"e"
            304 | If-None-Match="x", , W/"y",W/"e"
            304 | If-None-Match="x" & If-None-Match=W/"e"
            304 | If-None-Match=*
            206 | If-None-Match=W/"x"
            206 | If-None-Match="*"
            206 | If-None-Match="x,*,e,y"
            206 | If-Match="x", "e"
            206 | If-Match=*
            412 | If-Match=W/"e"
            412 | If-Match="x,e,y"
            412 | If-Match="x" & If-None-Match="e"
            304 | If-Modified-Since=Sun, 06 Nov 1994 08:49:37 GMT
            304 | If-Modified-Since=Sunday, 06-Nov-94 08:49:37 GMT
            304 | If-Modified-Since=Sun Nov  6 08:49:37 1994
            206 | If-Modified-Since=Sun, 06 Nov 1994 08:49:36 GMT
            206 | If-Modified-Since=Sun, 06 Nov 1994 09:00:00 +0100
            206 | If-Modified-Since=yesterday
            206 | If-Modified-Since=Sun, 06 Nov 1994 08:49:37 GMT, Sun, 06 Nov 1994 08:49:38 GMT
            206 | If-Modified-Since=Sun, 06 Nov 1994 08:49:37 GMT & If-None-Match="x"
            412 | If-Unmodified-Since=Sunday, 06-Nov-94 08:49:36 GMT
            206 | If-Unmodified-Since=Sun, 06 Nov 1994 08:49:37 GMT
            206 | If-Unmodified-Since=Sun, 06 Nov 1994 08:49:36 GMT & If-Match="e"
            206 | If-Range="e"
            206 | If-Range=Sun Nov  6 08:49:37 1994
            200 | If-Range=W/"e"
            200 | If-Range=*
            200 | If-Range="x", "e"
            200 | If-Range=Sun, 06 Nov 1994 08:49:38 GMT
            """)
    void aReadOfARangeGets(int status, String lines) {
        var headers = new Headers(Stream.of(lines.split(" & ", -1)).map(line -> line.split("=", 2))
                .map(pair -> Map.entry(pair[0], pair[1])).toList());
        var conditions = new Preconditions(headers, "", "e", Instant.parse("1994-11-06T08:49:37Z"));

        assertThat(conditions.findMismatch().map(_ -> 412).or(() -> conditions.findNotModified().map(_ -> 304))
                .orElse(conditions.allowsRange() ? 206 : 200)).isEqualTo(status);
    }
}
