package io.spillway.replication;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.replication.protocol.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** No drill, verification or promotion overlooks what the secondary lacks. */
@Tag("slow")
class SiteAssessorTest extends TwoSites {
    @Test
    void drillsReadABucketInTurnAndRepeatATurnThatFails() throws Exception {
        a.create(BUCKET);
        a.putAll(BUCKET, 500, number -> "k" + number, number -> bytes(10, number));
        a.put(BUCKET, "last", bytes(100_000, 2));
        a.pairWith(b, "*");
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        Path chunk = chunkOf(b);
        byte[] damaged = Files.readAllBytes(chunk);
        damaged[50_000] ^= 1;
        Files.write(chunk, damaged);

        assertThat(a.pair().drill(List.of(), Depth.FULL).assessment().unmet()).contains(SiteClaims.BUCKETS_WORK);
        var verified = a.pair().assess(a.pair().verify(), Depth.FULL);
        assertThat(verified.unmet()).contains(SiteClaims.NONE_LOST);
        assertThat(verified.result(SiteClaims.NONE_LOST).toString()).contains("upload them again at the primary")
                .doesNotContain("delete");
        var first = a.pair().drill(List.of());
        assertThat(first.assessment().result(SiteClaims.OBJECTS_READ))
                .isEqualTo(new Result.Passed(first.report().at(), 500, 501));
        for (SiteOnDisk site : List.of(b, a)) {
            assertThat(site.pair().drill(List.of()).report().buckets().getFirst().problems().toString())
                    .contains("last cannot be read");
        }
    }

    @Test
    void aDrillNeedsAReplicatedBucketAndADecisionOnEveryOther() throws Exception {
        a.create(BUCKET);
        a.create("payroll");
        a.pairWith(b, "none");
        awaitRecoveryPoint();
        for (SiteOnDisk site : List.of(a, b)) {
            assertThat(site.pair().drill(ACCEPT_UNREPLICATED).assessment().unmet())
                    .containsExactly(SiteClaims.ANY_BUCKET);
        }

        a.pair().replicate(List.of(BUCKET), List.of(), List.of());
        assertThat(a.pair().assess(a.pair().verify()).unmet()).containsExactly(SiteClaims.ALL_BUCKETS);
        awaitRecoveryPoint();
        for (SiteOnDisk site : List.of(a, b)) {
            assertThat(site.pair().drill(List.of()).assessment().unmet()).containsExactly(SiteClaims.ALL_BUCKETS);
        }

        a.pair().stopReplicating(List.of("payroll"));
        assertThat(a.pair().assess(a.pair().verify()).holds()).isTrue();
        for (SiteOnDisk site : List.of(a, b)) {
            assertThat(site.pair().drill(List.of()).assessment().unmet()).isEmpty();
            assertThat(site.pair().status().orElseThrow().excluded()).containsExactly("payroll");
        }
        assertThat(a.pair().status().orElseThrow().kept()).as("copies at the secondary").isEmpty();
        assertThat(b.pair().promote(false, List.of()).holds()).isTrue();

        assertThat(a.pair().failBack(List.of()).assessment().holds()).isTrue();
        a.pair().replicate(List.of("*"), List.of(), List.of());
        assertThat(a.pair().assess(a.pair().verify()).holds()).isTrue();
        assertThat(b.pair().status().orElseThrow().excluded()).containsExactly("payroll");
    }

    @Test
    void theSwitchoverRequestOfAnEarlierReleaseMayLeaveAStuckObjectBehind() {
        record EarlierRequest(long number, Message.SwitchoverMode terms) {}
        var earlier = Cbor.decode(Cbor.encode(new EarlierRequest(1, Message.SwitchoverMode.NOW)),
                Message.SwitchoverRequest.class);

        assertThat(earlier.accepts(SiteClaims.NO_LATE_OBJECTS.id())).isTrue();
        assertThat(new Message.SwitchoverRequest(1, Message.SwitchoverMode.NOW, Optional.of(List.of()))
                .accepts(SiteClaims.NO_LATE_OBJECTS.id())).isFalse();
    }

    @Test
    void aSwitchoverIsRefusedForABucketThatWasCreatedJustBefore() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, BUCKET);
        awaitEqual(a, b, BUCKET);
        a.create("payroll");

        assertThatThrownBy(() -> b.pair().promote(false, List.of())).hasMessageContainingAll("payroll",
                "--accept unreplicated-buckets");
        a.put("payroll", "k", text("a is still the primary"));
        assertThat(b.pair().promote(false, ACCEPT_UNREPLICATED).headline()).contains("unreplicated-buckets");
    }

    @Test
    void aRestartedSecondaryKnowsWhatAForcedPromotionLeavesBehind() throws Exception {
        a.create(BUCKET);
        a.create("payroll");
        a.pairWith(b, BUCKET);
        var _ = a.pair().verify();
        a.stop();
        b.stop();
        b.open();

        assertThat(b.pair().status().orElseThrow().losses()).singleElement().asString().contains("payroll");
        assertThat(b.pair().promote(true, List.of()).unmet()).containsExactly(SiteClaims.ALL_BUCKETS);
        assertThat(b.pair().isPrimary()).isTrue();
    }

    @Test
    void anObjectThatStaysLateStopsASwitchoverAndIsNamedByAForcedPromotion() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "bad", bytes(100_000, 1));
        Path chunk = chunkOf(a);
        Files.write(chunk, new byte[(int) Files.size(chunk)]);
        pairUnordered();
        await("the object is late", () -> late(b).equals(List.of("bad")));
        b.skip(Duration.ofMinutes(2));
        await("b hears a again", () -> b.pair().status().orElseThrow().heard().orElseThrow()
                .isAfter(Instant.now().plusSeconds(60)));

        assertThatThrownBy(() -> b.pair().promote(false, List.of())).hasMessageContaining("--accept late-objects");
        b.cutOff();
        assertThat(b.pair().promote(true, List.of()).unmet()).containsExactly(SiteClaims.NO_LATE_OBJECTS);
    }
}
