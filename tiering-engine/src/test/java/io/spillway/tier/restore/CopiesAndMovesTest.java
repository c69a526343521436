package io.spillway.tier.restore;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.run.RunCourse;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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
                Intent.Movement.Tier.copy("cold", node.cloud().identity().fingerprint(), "cold"),
                Map.of(new Intent.IntentId("1".repeat(32)), node.candidate("k").generation()))).hasSize(1);
    }

    private RunReport runDuringCopy(BooleanSupplier whileItWaits) throws Exception {
        PolicyVersion policy = protect(BOTH, ALL);
        beginCopy();
        var asked = new AtomicInteger();
        return node.engine().run(new RunRequest(policy, now(), RunRequest.Reach.CHANGED), new RunCourse() {
            @Override
            public boolean goesOn() {
                return asked.incrementAndGet() <= QUESTIONS_BEFORE_PLANNING || whileItWaits.getAsBoolean();
            }
        });
    }

    @Test
    void aRunMovesWhatWasBeingCopied() throws Exception {
        RunReport report = runDuringCopy(() -> assertDoesNotThrow(() -> node.settle(now())));

        assertThat(node.engine().settle("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        assertThat(node.candidate("k").local()).isFalse();
        assertThat(report.problems()).isEmpty();
        assertThat(files("target", ".pack.object")).hasSize(1);
    }

    @Test
    void aRunThatCannotWaitForACopySaysSo() throws Exception {
        assertThat(runDuringCopy(() -> false).problems()).singleElement().asString()
                .contains("the next run moves them");
    }

    @Test
    void aCopyIsNotMistakenForTheMoveThatAClientAsksFor() throws Exception {
        protect(BOTH);
        beginCopy();
        Intent.Generation k = node.candidate("k").generation();

        assertThatThrownBy(() -> node.engine().move(node.bucket(), k.key(), k.version(), "cold"))
                .isInstanceOf(ObjectStoreException.Unavailable.class);
    }

    @Test
    void aClosedWindowDoesNotHoldTheRecoveryPointBack() throws Exception {
        LocalTime opens = LocalTime.ofInstant(now(), ZoneOffset.UTC).plusHours(6);
        PolicyVersion policy = protect("{ target: cold, every: 2m }\nwindow: { from: '%tR', to: '%tR' }"
                .formatted(opens, opens.plusHours(1)), ALL);
        node.put("k", bytes(1, SMALL));
        var _ = node.engine().run(new RunRequest(policy, now(), RunRequest.Reach.CHANGED));
        assertThat(node.candidate("k").intended()).isTrue();

        round();
        assertThat(history().state(bucket).progress().recoveryPoint()).contains(Instant.MAX);

        clock.advance(Duration.ofHours(6));
        var _ = node.engine().run(new RunRequest(policy, now(), RunRequest.Reach.CHANGED));
        assertThat(node.engine().settle("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        assertThat(node.candidate("k").local()).isFalse();
    }
}
