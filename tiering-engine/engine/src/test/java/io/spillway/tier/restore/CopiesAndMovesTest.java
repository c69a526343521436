package io.spillway.tier.restore;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.plan.NextRun;
import io.spillway.tier.plan.PolicyPlan;
import io.spillway.tier.recall.RecallRequests;
import io.spillway.tier.run.RunControl;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

/** Protection and a tiering rule want the same version at the same time. */
class CopiesAndMovesTest extends ProtectedScenario {
    private static final String ALL = "{ name: all, when: 'object.size > 0', then: { tier: cold } }";
    /** A run asks whether to go on before its bucket and before its page. */
    private static final int QUESTIONS_BEFORE_PLANNING = 2;

    private void beginCopy() throws Exception {
        node.put("k", bytes(1, LARGE));
        assertThat(node.directory().transitions().plan(bucket,
                new Intent.Cause.ByRequest(Intent.Cause.ByRequest.PROTECT, now()),
                Intent.Movement.Tier.protectionCopy("cold", node.cloud().identity().fingerprint(),
                        TestNode.Setup.plain().storageClass()),
                Map.of(new Intent.IntentId("1".repeat(32)), node.candidate("k").generation()))).hasSize(1);
    }

    private RunReport runDuringCopy(PolicyVersion policy, BooleanSupplier whileItWaits) throws Exception {
        beginCopy();
        var asked = new AtomicInteger();
        return node.engine().runs().run(new RunRequest(policy, now(), RunRequest.Reach.CHANGED), new RunControl() {
            @Override
            public boolean shouldContinue() {
                return asked.incrementAndGet() <= QUESTIONS_BEFORE_PLANNING || whileItWaits.getAsBoolean();
            }
        });
    }

    @Test
    void aRunMovesWhatWasBeingCopied() throws Exception {
        RunReport report = runDuringCopy(protect(BOTH, ALL), () -> assertDoesNotThrow(() -> node.settle(now())));
        round();

        assertThat(node.engine().loop().awaitRunMoves("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        assertThat(node.candidate("k").local()).isFalse();
        assertThat(report.problems()).isEmpty();
        assertThat(files("target", ".pack.object")).hasSize(1);
    }

    @Test
    void aRunThatCannotWaitForACopySaysSo() throws Exception {
        assertThat(runDuringCopy(protect(BOTH, ALL), () -> false).problems()).singleElement().asString()
                .contains("the next run moves them");
    }

    @Test
    void aCopyIsNotMistakenForTheMoveThatAClientAsksFor() throws Exception {
        protect(BOTH);
        beginCopy();
        Intent.Generation k = node.candidate("k").generation();

        node.engine().requestedMoves().plan(node.bucket(), k.key(), k.version(), "cold");

        assertThat(node.settle(now())).isTrue();
        assertThat(node.candidate("k").tieredTo()).contains("cold");
    }

    @Test
    void aPlanNamesWhatIsBeingCopied() throws Exception {
        Optional<PolicyVersion> policy = Optional.of(protect(BOTH, ALL));
        beginCopy();

        var plan = new PolicyPlan(node.directory().candidates(), node.directory().transitions(),
                SiteReplicaVerifier.NONE,
                policy,
                policy, now(), new NextRun(() -> BillingTerms.unpriced(now())));

        assertThat(plan.evaluate(_ -> {}, () -> true).examples()).singleElement().matches(k -> k.moves().isPresent());
    }

    @Test
    void aRecallLetsACopyGoOn() throws Exception {
        protect(BOTH);
        beginCopy();

        assertThat(node.engine().requestedRecalls().recall(bucket, node.candidate("k").generation().key(), "request"))
                .isEqualTo(RecallRequests.Answer.LOCAL);

        assertThat(node.settle(now())).isTrue();
        assertThat(node.candidate("k").hasProtectionCopy()).isTrue();
    }

    @Test
    void aDeferredMoveLeavesTheBudgetToTheNextRun() throws Exception {
        PolicyVersion policy = protect(BOTH + "\nbudget: { day: 300 KiB }", ALL);
        var _ = runDuringCopy(policy, () -> false);
        assertThat(node.settle(now())).isTrue();

        assertThat(node.engine().runs().run(new RunRequest(policy, now(), RunRequest.Reach.CHANGED)).problems())
                .isEmpty();
        assertThat(node.candidate("k").tieredTo()).contains("cold");
    }

    @Test
    void aClosedWindowDoesNotHoldTheRecoveryPointBack() throws Exception {
        LocalTime opens = LocalTime.ofInstant(now(), ZoneOffset.UTC).plusHours(6);
        PolicyVersion policy = protect("{ target: cold, every: 2m }\nwindow: { from: '%tR', to: '%tR' }"
                .formatted(opens, opens.plusHours(1)), ALL);
        node.put("k", bytes(1, SMALL));
        var _ = node.engine().runs().run(new RunRequest(policy, now(), RunRequest.Reach.CHANGED));
        assertThat(node.candidate("k").intended()).isTrue();

        round();
        assertThat(history().state(bucket).progress().recoveryPoint()).contains(Instant.MAX);

        clock.advance(Duration.ofHours(6));
        var _ = node.engine().runs().run(new RunRequest(policy, now(), RunRequest.Reach.CHANGED));
        assertThat(node.engine().loop().awaitRunMoves("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        assertThat(node.candidate("k").local()).isFalse();
    }

    @Test
    void aNewHoldIsSeenInAPackWhoseFirstMoveNoRulePlanned() throws Exception {
        protect(BOTH);
        node.put("a", bytes(1, SMALL));
        node.put("held", bytes(2, SMALL));
        node.put("z", bytes(3, SMALL));
        PolicyVersion policy = protect(BOTH, ALL.replace("cold", "cold, keep: { local: 1d }"));
        Intent.Generation deleted = node.candidate("a").generation();
        node.delete("a");
        assertThat(node.directory().transitions().plan(bucket,
                new Intent.Cause.ByRequest(Intent.Cause.ByRequest.HISTORY, now()),
                new Intent.Movement.Tier("cold", node.cloud().identity().fingerprint(),
                        TestNode.Setup.plain().storageClass(), Duration.ofDays(1)),
                Map.of(new Intent.IntentId("0".repeat(31) + "1"), deleted))).hasSize(1);
        RunReport _ = node.engine().runs().run(new RunRequest(policy, now(), RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(now())).isTrue();
        assertThat(files("target", ".pack.object")).hasSize(1);
        assertThat(node.candidate("held").local()).isTrue();

        protect(BOTH, "{ name: held, when: 'object.key == \"held\"', then: { hold: { copy: false } } }", ALL);
        clock.advance(Duration.ofDays(2));
        assertThat(node.engine().loop().awaitRunMoves("safe", now(), Duration.ofMinutes(2))).isTrue();

        assertThat(node.candidate("z").local()).isFalse();
        assertThat(node.candidate("held").local()).isTrue();
    }
}
