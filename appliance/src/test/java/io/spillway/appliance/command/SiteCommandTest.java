package io.spillway.appliance.command;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.SiteAnswer.LateAnswer;
import io.spillway.cli.cluster.SiteCommand;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What people read of two sites. */
class SiteCommandTest {
    private static final Instant NOW = Instant.parse("2026-12-22T12:00:00.123456789Z");

    private static SiteAnswer site(Instant complete, int late, long left) {
        List<LateAnswer> objects = IntStream.range(0, Math.min(late, 100))
                .mapToObj(i -> new LateAnswer("k" + i, "null", "the disk there is full", NOW)).toList();
        return new SiteAnswer(SiteAnswer.Role.WRITES, "cloud", null, 1, List.of("*"), NOW, complete,
                List.of(new BucketAnswer("photos", true, 0, late, objects, true, null)), List.of(), List.of(), null,
                left, null,
                null, null, null, null, null, null, null, null);
    }

    @Test
    void aFewLateObjectsStandForManyUnlessAllAreAskedFor() {
        assertThat(SiteCommand.format(site(NOW, 190, 0), 10).lines().filter(line -> line.contains("is late since")))
                .hasSize(10);
        assertThat(SiteCommand.format(site(NOW, 190, 0), 10))
                .endsWith("and 180 more late objects; see them with: spillway site status --late\n");
        assertThat(SiteCommand.format(site(NOW, 190, 0), Integer.MAX_VALUE)).endsWith("and 90 more late objects\n");
        assertThat(SiteCommand.format(site(NOW, 10, 0), 10)).doesNotContain("more late");
    }

    @Test
    void aBucketWithLateObjectsIsNotUpToDate() {
        assertThat(SiteCommand.format(site(NOW, 3, 0), 10)).containsPattern("photos +incomplete +3 +strict");
    }

    @Test
    void aPeerThatIsCalledPrimaryIsNotMistakenForTheRole() {
        SiteAnswer site = new SiteAnswer(SiteAnswer.Role.WRITES, "primary", null, 2, List.of(), NOW, NOW, List.of(),
                List.of(), List.of(), null, 0, null, null, null, null, null, null, "5MiB/s", null, null);
        assertThat(SiteCommand.format(site, 10)).contains("the other site (named \"primary\") is the secondary",
                "bandwidth limit: 5MiB/s");
    }

    @Test
    void timesAreThoseOfPeople() {
        assertThat(SiteCommand.format(site(NOW, 0, 0), 10)).contains("complete up to 2026-12-22T12:00:00Z\n");
        assertThat(SiteCommand.format(site(Instant.EPOCH, 0, 0), 10)).contains("is not complete yet")
                .doesNotContain("1970");
    }

    @Test
    void aCopyThatStaysIsNamed() {
        SiteAnswer site = new SiteAnswer(SiteAnswer.Role.WRITES, "cloud", null, 1, List.of("*"), NOW, NOW, List.of(),
                List.of("own"), List.of("archive"), null, 0, null, null, null, null, null, null, null, null, null);
        assertThat(SiteCommand.format(site, 10)).contains("only this site has: own\n",
                "no longer replicated; cloud keeps its copy: archive\n");
    }

    @Test
    void whatWaitsForADecisionIsNamed() {
        assertThat(SiteCommand.format(site(NOW, 0, 3), 10))
                .contains("left behind by a lost site: 3 changes; see them with: spillway site divergent list");
    }
}
