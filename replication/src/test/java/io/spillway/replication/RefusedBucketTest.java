package io.spillway.replication;

import java.util.List;

import io.spillway.cluster.api.verdict.Result;
import io.spillway.cluster.api.verdict.SiteClaims;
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
        b.pair().promote(false, ACCEPT_UNREPLICATED);
        b.create(TAKEN);
        b.put(TAKEN, "k", text("b"));
        select("*");
    }

    private void exclude() throws Exception {
        select(BUCKET);
        var _ = b.pair().verify();
        b.pair().stopReplicating(List.of(TAKEN));
        awaitRecoveryPoint();
    }

    private void select(String buckets) throws Exception {
        b.pair().replicate(List.of(buckets), List.of(), List.of());
    }

    @Test
    void aDrillFailsAtEitherSiteUntilTheBucketIsDeselected() throws Exception {
        for (SiteOnDisk site : List.of(b, a)) {
            assertThat(site.pair().drill(List.of()).assessment().result(SiteClaims.BUCKETS_ARRIVE))
                    .isInstanceOf(Result.Failed.class).asString()
                    .contains("the secondary does not accept bucket taken");
        }

        exclude();
        assertThat(b.pair().drill(List.of()).assessment().holds()).isTrue();
        assertThat(a.pair().drill(List.of()).assessment().holds()).isTrue();
    }

    @Test
    void theSecondaryNamesItAndCannotFailBackUntilItIsDeselected() throws Exception {
        // Until the secondary has heard of the selection, it refuses because the bucket is not replicated.
        SiteOnDisk.await("the refusal", () -> a.pair().status().orElseThrow().problem()
                .filter(problem -> problem.contains("does not accept bucket taken")).isPresent());
        assertThatThrownBy(() -> a.pair().failBack(List.of())).hasMessageContaining("does not accept bucket taken");

        exclude();
        assertThat(a.pair().failBack(List.of()).report().equal()).isTrue();
        assertThat(b.read(TAKEN, "k")).isEqualTo(text("b"));
    }

    @Test
    void aRestartedSecondaryNamesItWhileThePrimaryIsDown() throws Exception {
        assertThat(b.pair().drill(List.of()).assessment().holds()).isFalse();
        assertThat(a.pair().drill(List.of()).assessment().holds()).isFalse();
        restartSecondaryAlone();

        assertThat(a.pair().lag().orElseThrow().ready()).as("the last verdict").contains(false);
        assertThat(a.pair().drill(List.of()).assessment().holds()).isFalse();
        assertThat(a.pair().status().orElseThrow().problem().orElseThrow()).contains("does not accept bucket taken");
    }

    @Test
    void aRestartDoesNotBringBackARefusalThatHasEnded() throws Exception {
        assertThat(b.pair().drill(List.of()).assessment().holds()).isFalse();
        exclude();
        assertThat(b.pair().drill(List.of()).assessment().holds()).isTrue();
        restartSecondaryAlone();

        assertThat(a.pair().drill(List.of()).assessment().holds()).isTrue();
    }

    @Test
    void aLostPrimaryKeepsItsBucketWhenItReturns() throws Exception {
        assertThat(b.pair().drill(List.of()).assessment().holds()).isFalse();
        failOverAndRejoin();

        assertThat(b.read(TAKEN, "k")).isEqualTo(text("b"));
        assertThat(a.pair().status().orElseThrow().alone()).containsExactly(TAKEN);
        a.pair().replicate(List.of("*"), List.of(), List.of());
        assertThat(a.pair().drill(List.of()).assessment().holds()).isFalse();
    }

    @Test
    void aNamesakeThatWasSetAsideBeforeAnyRefusalIsNoCopy() throws Exception {
        select(BUCKET);
        b.create("twin");
        b.put("twin", "k", text("b"));
        a.pair().promote(false, ACCEPT_UNREPLICATED);
        b.stop();
        a.create("twin");
        a.put("twin", "k", text("a"));
        a.pair().replicate(List.of(BUCKET, "twin"), List.of(), List.of());
        a.stop();
        b.open();
        b.pair().promote(true, List.of());
        a.open();
        b.put(BUCKET, "later", text("b"));
        SiteOnDisk.awaitEqual(b, a, BUCKET);

        assertThat(b.pair().status().orElseThrow().alone()).contains("twin");
        assertThat(b.pair().status().orElseThrow().kept()).isEmpty();
    }

    private void failOverAndRejoin() throws Exception {
        restartSecondaryAlone();
        a.pair().promote(true, List.of());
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

        exclude();
        assertThat(b.pair().verify().equal()).isTrue();
    }
}
