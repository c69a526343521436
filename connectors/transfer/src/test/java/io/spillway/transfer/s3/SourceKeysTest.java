package io.spillway.transfer.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import io.spillway.transfer.TransferRequest.Route.FromS3;
import io.spillway.transfer.s3.SourceKeys.ListedKey;
import io.spillway.transfer.s3.SourceKeys.Omission;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Lists a source that is not sorted by key. An old version that came by itself would be imported as the current one. */
class SourceKeysTest {
    private static final String CURRENT = entry("Version", "photos/1", "v2", true);
    private static final String OLD = entry("Version", "photos/1", "v1", false);
    private static final String DELETED = entry("DeleteMarker", "photos-old/1", "d3", true);

    private String currentObjects = entry("Contents", "photos/1", "v2", true);
    private String versionsOfKey = CURRENT + OLD;
    private String versionsOfFolder = "";

    @Test
    void aKeyThatContinuesOnTheNextPageComesOnce() throws Exception {
        assertThat(list(CURRENT + truncatedAt("photos/1", "v2"), OLD + DELETED))
                .containsExactly("photos/1 [v1, v2]", "photos-old/1 [d3]");
    }

    @Test
    void anOldVersionThatIsListedApartComesWithTheCurrentOne() throws Exception {
        assertThat(list(CURRENT + DELETED + OLD, "")).containsExactly("photos/1 [v1, v2]", "photos-old/1 [d3]");
    }

    /** ListObjectsV2 returns photos/2 first, so the import meets photos/1 only as an old version. */
    @Test
    void aCurrentVersionThatNoListingOfVersionsShowsStaysCurrent() throws Exception {
        currentObjects = entry("Contents", "photos/2", "v4", true) + currentObjects;
        versionsOfKey = OLD;
        assertThat(list(OLD + entry("Version", "photos/2", "v4", true), ""))
                .containsExactly("photos/1 [v1, none] incomplete", "photos/2 [v4]");
    }

    @Test
    void anOldVersionWhoseDeleteMarkerIsNeverListedIsReported() throws Exception {
        currentObjects = "";
        versionsOfKey = OLD;
        assertThat(list(OLD, "")).containsExactly("photos/1 [v1] incomplete");
    }

    @Test
    void anOldDeleteMarkerDoesNotHideACurrentObject() throws Exception {
        String history = entry("DeleteMarker", "photos/1", "d2", false) + OLD;
        currentObjects = entry("Contents", "photos/1", "v3", true);
        versionsOfKey = history;
        versionsOfFolder = history;
        assertThat(list(history, "")).containsExactly("photos/1 [v1, d2, none] incomplete");
    }

    @Test
    void aDeletedKeyWhoseMarkerTheListingOfItsFolderOmitsIsFound() throws Exception {
        currentObjects = entry("Contents", "photos/2", "v4", true);
        versionsOfKey = entry("DeleteMarker", "photos/1", "d2", true) + OLD;
        versionsOfFolder = OLD;
        assertThat(list("", "")).containsExactly("photos/2 [none] incomplete", "photos/1 [v1, d2]");
    }

    @Test
    void anOldVersionWithTheSameBytesDoesNotPassForTheCurrentOne() throws Exception {
        currentObjects = entry("Contents", "photos/1", "v1", true).replace("2020", "2021");
        versionsOfKey = OLD;
        assertThat(list(OLD, "")).containsExactly("photos/1 [v1, none] incomplete");
    }

    @Test
    void aDeletedKeyWhoseLatestMarkerIsNeverListedIsReported() throws Exception {
        currentObjects = "";
        versionsOfKey = entry("DeleteMarker", "photos/1", "d2", false) + OLD;
        assertThat(list(versionsOfKey, "")).containsExactly("photos/1 [v1, d2] incomplete");
    }

    /** Returns each key that is handed out, with the ids of its versions and whether a loss is reported. */
    private List<String> list(String firstPage, String secondPage) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/",
                exchange -> answer(exchange, firstPage, secondPage));
        server.start();
        var location = new FromS3("bucket", "",
                Optional.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort())), "us-east-1",
                Optional.empty());
        try (var source = new S3Source(location, S3Source.ANONYMOUS, new Throttle(Ticker.SYSTEM))) {
            var keys = new SourceKeys(source, new SourceProfile(true, false, false, "", Set.of(), false), "",
                    Instant.now());
            List<String> listed = new ArrayList<>();
            for (Optional<ListedKey> key = keys.next(); key.isPresent(); key = keys.next()) {
                List<SourceVersion> versions = key.get().versions();
                boolean incomplete = key.get().omission().filter(Omission::mayLackVersions).isPresent();
                listed.add(versions.getFirst().key() + " "
                        + versions.stream().map(version -> version.id().orElse("none")).toList()
                        + (incomplete ? " incomplete" : ""));
            }
            return listed;
        } finally {
            server.stop(0);
        }
    }

    private void answer(HttpExchange exchange, String firstPage, String secondPage) throws IOException {
        String query = exchange.getRequestURI().getQuery();
        String entries;
        if (query.contains("list-type")) {
            entries = currentObjects;
        } else if (query.contains("delimiter")) {
            entries = query.contains("prefix=photos/") ? versionsOfKey : versionsOfFolder;
        } else {
            entries = query.contains("key-marker") ? secondPage : firstPage;
        }
        byte[] document = ("<Listing>" + entries + "</Listing>").getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(200, document.length);
            exchange.getResponseBody().write(document);
        }
    }

    /** The digit in the version id also sets the entry's timestamp and size. */
    private static String entry(String element, String key, String id, boolean latest) {
        return """
                <%1$s><Key>%2$s</Key><VersionId>%3$s</VersionId><IsLatest>%4$b</IsLatest><ETag>%3$s</ETag>\
                <LastModified>2020-01-01T00:00:0%5$cZ</LastModified><Size>%5$c</Size></%1$s>"""
                .formatted(element, key, id, latest, id.charAt(1));
    }

    private static String truncatedAt(String key, String id) {
        return "<IsTruncated>true</IsTruncated><NextKeyMarker>" + key + "</NextKeyMarker><NextVersionIdMarker>" + id
                + "</NextVersionIdMarker>";
    }
}
