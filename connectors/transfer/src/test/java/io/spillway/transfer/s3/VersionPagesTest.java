package io.spillway.transfer.s3;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class VersionPagesTest {
    @Test
    void theDocumentsOrderDecidesWithinOneSecondAtAws() {
        List<SourceVersion> versions = List.of(entry("k", "v3", 5, true), entry("k", "v2", 5, false),
                entry("k", "v1", 5, false));

        assertThat(ids(VersionPages.merge(versions, List.of(entry("k", "d1", 5, false)), "VVDV")))
                .containsExactly("v3", "v2", "d1", "v1");
    }

    @Test
    void keysAndTimesDecideWhereMarkersAreListedApart() {
        List<SourceVersion> versions = List.of(entry("a", "v2", 9, true), entry("a", "v1", 1, false),
                entry("b", "v3", 4, false));
        List<SourceVersion> markers = List.of(entry("a", "d1", 5, false), entry("b", "d2", 4, true));

        assertThat(ids(VersionPages.merge(versions, markers, "VVVDD"))).containsExactly("v2", "d1", "v1", "d2", "v3");
        assertThat(ids(VersionPages.merge(versions, markers, "DDVVV"))).containsExactly("v2", "d1", "v1", "d2", "v3");
    }

    @Test
    void aKeyKeepsItsEntriesTogetherWhereSeparateListsAreUnsorted() {
        List<SourceVersion> versions = List.of(entry("photos/1", "v1", 1, false),
                entry("photos-old/1", "v2", 1, false));
        List<SourceVersion> markers = List.of(entry("photos/1", "d1", 2, true), entry("photos-old/1", "d2", 2, true));

        assertThat(ids(VersionPages.merge(versions, markers, "VVDD"))).containsExactly("d1", "v1", "d2", "v2");
    }

    private static SourceVersion entry(String key, String id, long second, boolean latest) {
        return new SourceVersion(key, Optional.of(id), Instant.ofEpochSecond(second), 0, "", id.startsWith("d"), latest,
                "");
    }

    private static List<String> ids(List<SourceVersion> versions) {
        return versions.stream().map(version -> version.id().orElseThrow()).toList();
    }
}
