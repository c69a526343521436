package io.spillway.replication;

import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A selected bucket whose name is taken at the secondary. A failover would lose it, so no report may pass. */
@Tag("slow")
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
            assertThat(drill.passed()).isFalse();
            assertThat(drill.problems().orElseThrow()).singleElement().asString()
                    .startsWith("the secondary does not accept bucket taken");
        }

        select(BUCKET);
        assertThat(b.pair().drill().passed()).isTrue();
        assertThat(a.pair().drill().passed()).isTrue();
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
        assertThat(b.pair().drill().passed()).isFalse();
        restartSecondaryAlone();

        assertThat(a.pair().drill().passed()).isFalse();
        assertThat(a.pair().status().orElseThrow().problem().orElseThrow()).contains("does not accept bucket taken");
    }

    @Test
    void aRestartDoesNotBringBackARefusalThatHasEnded() throws Exception {
        assertThat(b.pair().drill().passed()).isFalse();
        select(BUCKET);
        assertThat(b.pair().drill().passed()).isTrue();
        restartSecondaryAlone();

        assertThat(a.pair().drill().passed()).isTrue();
    }

    @Test
    void aLostPrimaryKeepsItsBucketWhenItReturns() throws Exception {
        assertThat(b.pair().drill().passed()).isFalse();
        failOverAndRejoin();

        assertThat(b.read(TAKEN, "k")).isEqualTo(text("b"));
        assertThat(a.pair().status().orElseThrow().alone()).containsExactly(TAKEN);
        a.pair().replicate(List.of("*"), List.of(), List.of());
        assertThat(a.pair().drill().passed()).isFalse();
    }

    @Test
    void aNamesakeThatWasSetAsideBeforeAnyRefusalIsNoCopy() throws Exception {
        select(BUCKET);
        b.create("twin");
        b.put("twin", "k", text("b"));
        a.pair().promote(false);
        b.stop();
        a.create("twin");
        a.put("twin", "k", text("a"));
        a.pair().replicate(List.of(BUCKET, "twin"), List.of(), List.of());
        a.stop();
        b.open();
        b.pair().promote(true);
        a.open();
        b.put(BUCKET, "later", text("b"));
        SiteOnDisk.awaitEqual(b, a, BUCKET);

        assertThat(b.pair().status().orElseThrow().alone()).contains("twin");
        assertThat(b.pair().status().orElseThrow().kept()).isEmpty();
    }

    private void failOverAndRejoin() throws Exception {
        restartSecondaryAlone();
        a.pair().promote(true);
        b.open();
        a.put(BUCKET, "later", text("a"));
        SiteOnDisk.awaitEqual(a, b, BUCKET);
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
