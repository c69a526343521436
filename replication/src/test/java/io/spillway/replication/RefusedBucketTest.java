package io.spillway.replication;

import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A selected bucket whose name is taken at the secondary. A failover would lose it, so no report may pass. */
class RefusedBucketTest extends TwoSites {
    private static final String TAKEN = "taken";

    /** Afterwards, b is the primary. */
    @BeforeEach
    void createOneNameAtBothSites() throws Exception {
        a.create(BUCKET);
        a.create(TAKEN);
        a.put(BUCKET, "k", text("a"));
        a.pairWith(b, BUCKET);
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        b.pair().promote(false);
        b.create(TAKEN);
        b.put(TAKEN, "k", text("b"));
        select("*");
    }

    private void select(String buckets) throws Exception {
        b.pair().replicate(List.of(buckets), List.of(), List.of());
    }

    @Test
    void aDrillFailsAtEitherSiteUntilTheBucketIsDeselected() throws Exception {
        for (SiteOnDisk site : List.of(b, a)) {
            var drill = site.pair().drill();
            assertThat(drill.holds()).isFalse();
            assertThat(drill.problems().orElseThrow()).singleElement().asString()
                    .startsWith("the secondary does not accept bucket taken");
        }

        select(BUCKET);
        assertThat(b.pair().drill().holds()).isTrue();
        assertThat(a.pair().drill().holds()).isTrue();
    }

    @Test
    void theSecondaryNamesItAndCannotFailBackUntilItIsDeselected() throws Exception {
        assertThatThrownBy(() -> a.pair().failBack()).hasMessageContaining("does not accept bucket taken");
        assertThat(a.pair().status().orElseThrow().problem().orElseThrow()).contains("does not accept bucket taken");

        select(BUCKET);
        assertThat(a.pair().failBack().equal()).isTrue();
        assertThat(b.read(TAKEN, "k")).isEqualTo(text("b"));
    }

    @Test
    void aRestartedSecondaryNamesItWhileThePrimaryIsDown() throws Exception {
        assertThat(b.pair().drill().holds()).isFalse();
        restartSecondaryAlone();

        assertThat(a.pair().drill().holds()).isFalse();
        assertThat(a.pair().status().orElseThrow().problem().orElseThrow()).contains("does not accept bucket taken");
    }

    @Test
    void aRestartDoesNotBringBackARefusalThatHasEnded() throws Exception {
        assertThat(b.pair().drill().holds()).isFalse();
        select(BUCKET);
        assertThat(b.pair().drill().holds()).isTrue();
        restartSecondaryAlone();

        assertThat(a.pair().drill().holds()).isTrue();
    }

    private void restartSecondaryAlone() throws Exception {
        b.stop();
        a.stop();
        a.open();
    }

    @Test
    void theSitesDifferUntilTheBucketIsDeselected() throws Exception {
        assertThat(b.pair().verify().equal()).isFalse();

        select(BUCKET);
        assertThat(b.pair().verify().equal()).isTrue();
    }
}
