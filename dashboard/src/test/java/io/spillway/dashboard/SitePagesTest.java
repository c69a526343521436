package io.spillway.dashboard;

import java.time.Instant;
import java.util.List;

import gg.jte.generated.precompiled.JtesitesGenerated;
import gg.jte.generated.precompiled.part.JtepromotionGenerated;
import io.spillway.admin.NewerBackupsAnswer;
import io.spillway.admin.SiteAnswer;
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
        String late = "the data of 3 objects of bucket raw has not arrived";

        assertThat(promotionForm(site(NOW.minusSeconds(60), List.of(), late))).contains("force failover",
                "Writes that site paris accepted after", "The data of 3 objects of bucket raw has not arrived.");
        assertThat(new Promotion(site(NOW.minusSeconds(1), List.of()), NOW).isLost()).isFalse();
    }

    @Test
    void whatALostSiteHadAloneNeedsSomebody() {
        for (long left : new long[]{0, 3}) {
            SiteAnswer site = new SiteAnswer(SiteAnswer.Role.WRITES, "paris", null, 2, List.of("*"), NOW, NOW,
                    List.of(), List.of(),
                    List.of(), null, left, List.of(), null, null, null, null, null, null, null, null);
            String page = HostileNamesTest.page(out -> JtesitesGenerated.render(out, null, HostileNamesTest.VISIT,
                    new Sites(site, new SiteAnswer.SiteSettingsAnswer(false, List.of(), List.of(), null),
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
        assertThat(promotionForm(site(NOW, List.of()))).contains("No data is lost");
        assertThat(promotionForm(site(NOW, List.of(), "this site does not accept bucket taken")))
                .contains("bucket taken", "accept-unreplicated-buckets").doesNotContain("No data is lost");
        assertThat(promotionForm(site(NOW, List.of("scratch")))).contains("scratch").doesNotContain("No data is lost");
    }

    @Test
    void aForcedPromotionSaysThatATargetIsNewer() {
        var newer = new NewerBackupsAnswer("id",
                List.of(new NewerBackupsAnswer.NewerBackup("cold", "films", NOW, 72_000L, 16)), List.of());

        assertThat(promotionForm(site(NOW.minusSeconds(60), List.of()).withNewerBackups(newer)))
                .contains("bucket films is 16 changes and 72 s ahead", "spillway site catch-up");
    }

    @Test
    void aPatternThatSelectsNothingIsNamed() {
        var site = new SiteAnswer(SiteAnswer.Role.WRITES, "paris", null, 1, List.of("raw-*", "rav-*"), NOW, NOW,
                List.of(new SiteAnswer.BucketAnswer("raw-1", true, 0, 0, List.of(), true, null)), List.of(), List.of(),
                null, 0, null, null, null, null, null, null, null, null, null);

        assertThat(new Sites(site, new SiteAnswer.SiteSettingsAnswer(false, List.of(), List.of(), null),
                new SiteHistoryAnswer(List.of(), List.of(), List.of()),
                TimeChart.replicationLagChart(new StatisticsAnswer("hour", 10, List.of(), null, true, null, 300)), NOW)
                .unmatchedPatterns()).containsExactly("rav-*");
    }

    private static String promotionForm(SiteAnswer site) {
        return HostileNamesTest
                .page(out -> JtepromotionGenerated.render(out, null, HostileNamesTest.VISIT, new Promotion(site, NOW)));
    }

    private static SiteAnswer site(Instant heard, List<String> excluded, String... losses) {
        return new SiteAnswer(SiteAnswer.Role.FOLLOWS, "paris", null, 1, List.of("*"), heard, NOW.minusSeconds(61),
                List.of(), List.of(), List.of(), null, 0, null, excluded, List.of(losses), null, null, null, null,
                null, null);
    }
}
