package io.spillway.gateway.s3;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Listings of keys that grow when they are written as XML: short pages, and nothing is left out between them. */
@Tag("slow")
class LongListingsTest {
    private static final int KEYS = 400;
    private static final int MOST_TEXT = 1_500_000;
    private static final List<String> ALL = IntStream.range(0, KEYS).mapToObj("%03d"::formatted).toList();

    private static GatewayFixture gateway;

    @BeforeAll
    static void fill() throws IOException {
        gateway = GatewayFixture.start();
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send(new RawRequest("PUT", "/bucket").bytes()).answer();
            for (String number : ALL) {
                connection.send(new RawRequest("PUT", "/bucket/" + key(number)).body("x").bytes()).answer();
                connection.send(new RawRequest("POST", "/bucket/" + key(number) + "?uploads=").bytes()).answer();
            }
        }
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** As it stands in an address; each of its thousand characters becomes six in XML. */
    private static String key(String number) {
        return "%1F".repeat(1000) + number + "-x";
    }

    private static Optional<String> element(String name, String answer) {
        return Pattern.compile("<" + name + ">([^<]*)</" + name + ">").matcher(answer).results()
                .map(found -> found.group(1)).findFirst();
    }

    private static void walk(String query, Function<String, String> next) throws IOException {
        List<String> seen = new ArrayList<>();
        String from = "";
        boolean more = true;
        int pages = 0;
        while (more) {
            String answer = RawConnection.exchange(gateway, new RawRequest("GET", "/bucket?" + query + from)).body();
            assertThat(answer.length()).isLessThan(MOST_TEXT);
            Pattern.compile("(\\d{3})-x?</(Key|Prefix)>").matcher(answer).results()
                    .map((MatchResult found) -> found.group(1)).forEach(seen::add);
            more = element("IsTruncated", answer).equals(Optional.of("true"));
            from = more ? next.apply(answer) : "";
            pages++;
            assertThat(pages).isLessThan(KEYS);
        }
        assertThat(seen).isEqualTo(ALL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&delimiter=-"})
    void objects(String folded) throws IOException {
        walk("list-type=2" + folded, answer -> "&continuation-token="
                + element("NextContinuationToken", answer).orElseThrow());
    }

    @Test
    void versions() throws IOException {
        walk("versions=", answer -> "&key-marker="
                + element("NextKeyMarker", answer).orElseThrow().replace("&#x1f;", "%1F"));
    }

    @Test
    void uploads() throws IOException {
        walk("uploads=", answer -> "&key-marker="
                + element("NextKeyMarker", answer).orElseThrow().replace("&#x1f;", "%1F") + "&upload-id-marker="
                + element("NextUploadIdMarker", answer).orElseThrow());
    }
}
