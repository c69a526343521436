package io.spillway.dashboard;

import java.time.Instant;
import java.util.List;

import gg.jte.generated.precompiled.JtesitesGenerated;
import gg.jte.generated.precompiled.part.JtepromotionGenerated;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.SiteHistoryAnswer;
import io.spillway.admin.StatisticsAnswer;
import io.spillway.dashboard.SitePages.Promotion;
import io.spillway.dashboard.SitePages.Sites;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What the page of the sites says in words. */
class SitePagesTest {
    private static final Instant NOW = Instant.parse("2026-12-22T12:00:00Z");

    @Test
    void whoeverTakesTheWritesOfALostSiteIsToldWhatIsMissing() {
        Promotion silent = new Promotion(site(NOW.minusSeconds(60), new BucketAnswer("raw", false, 0, 3, List.of()),
                new BucketAnswer("photos", true, 0, 0, List.of())), NOW);

        assertThat(silent.isLost()).isTrue();
        assertThat(silent.missing()).hasSize(3).first().asString().contains("Writes that site paris accepted after");
        assertThat(silent.missing().get(1)).isEqualTo("3 objects have not been fully replicated, and cannot be read.");
        assertThat(silent.missing().get(2)).endsWith("until the other site is back: raw.");
        assertThat(new Promotion(site(NOW.minusSeconds(1)), NOW).isLost()).isFalse();
    }

    @Test
    void whatALostSiteHadAloneNeedsSomebody() {
        for (long left : new long[]{0, 3}) {
            SiteAnswer site = new SiteAnswer("WRITES", "paris", null, 2, List.of("*"), NOW, NOW, List.of(), List.of(),
                    List.of(), null, left, List.of());
            String page = HostileNamesTest.page(out -> JtesitesGenerated.render(out, null, HostileNamesTest.VISIT,
                    new Sites(site, new SiteAnswer.SiteSettingsAnswer(false, List.of(), List.of()),
                            new SiteHistoryAnswer(List.of(), List.of(), List.of()),
                            TimeChart.replicationLagChart(
                                    new StatisticsAnswer("hour", 10, List.of(), null, true, null, 300)),
                            NOW)));
            assertThat(page.contains("3 changes of the former primary did not replicate before the failover"))
                    .isEqualTo(left == 3);
        }
    }

    @Test
    void aSwitchoverPromisesNoLossOnlyWithoutAProblem() {
        SiteAnswer refusing = new SiteAnswer("FOLLOWS", "paris", null, 1, List.of("*"), NOW, NOW, List.of(), List.of(),
                List.of(), "the secondary does not accept bucket taken", 0, List.of("taken"));

        assertThat(promotionForm(site(NOW))).contains("No data is lost");
        assertThat(promotionForm(refusing)).contains("Bucket taken of site paris was refused")
                .doesNotContain("No data is lost");
    }

    private static String promotionForm(SiteAnswer site) {
        return HostileNamesTest
                .page(out -> JtepromotionGenerated.render(out, null, HostileNamesTest.VISIT, new Promotion(site, NOW)));
    }

    private static SiteAnswer site(Instant heard, BucketAnswer... buckets) {
        return new SiteAnswer("FOLLOWS", "paris", null, 1, List.of("*"), heard, NOW.minusSeconds(61),
                List.of(buckets), List.of(), List.of(), null, 0, null);
    }
}
