package io.spillway.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import gg.jte.generated.precompiled.objects.JteobjectGenerated;
import io.spillway.admin.HistoryAnswer;
import io.spillway.admin.PlacementAnswer;
import io.spillway.dashboard.objects.Deletion;
import io.spillway.dashboard.objects.ObjectPages.Explained;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ObjectPageTest {
    private static final Instant NOW = Instant.now();

    private static String page(HistoryAnswer.Proof proof, Instant stays) {
        var object = new Explained(
                new PlacementAnswer("photos", "a.jpg", "v", "default", 5, "etag", NOW, Map.of(), "single", "cold", null,
                        null, List.of(), List.of()),
                new HistoryAnswer(null, proof, stays, null, null, null, null, List.of(), null, null), true,
                new Places(List.of("cold")), Map.of());
        return HostileNamesTest
                .page(out -> JteobjectGenerated.render(out, null, HostileNamesTest.VISIT, object, new Deletion(null)));
    }

    @Test
    void theLastProofHasItsGradeAndAgeAndSaysIfItFailed() {
        Instant proven = NOW.minus(Duration.ofDays(12));
        Instant listed = NOW.minus(Duration.ofHours(3));

        assertThat(page(new HistoryAnswer.Proof("sample", proven, null, null, listed), null))
                .contains("A sampled range, 12 days ago", "Present with the correct size, 3 h ago");
        assertThat(page(new HistoryAnswer.Proof("sample", proven, "altered", listed, null), null))
                .contains("FAILED: the copy in the target is altered. That was found 3 h ago")
                .doesNotContain("Last listed");
    }

    @Test
    void aStayForGoodIsSaidInWords() {
        assertThat(page(null, Instant.parse("9999-12-31T23:59:59.999Z"))).contains("It was recalled indefinitely");
    }
}
