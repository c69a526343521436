package io.spillway.appliance.tier;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.check.PolicyChecker.KnownNames;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.language.TargetPrices;
import io.spillway.tiering.policy.BackgroundScans;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A release may refuse the text of a policy that an earlier one put in force. */
class FrozenPolicyTest {
    private static final String TEXT = """
            apiVersion: spillway/v1
            policy: %s
            applies: { account: default, containers: ["raw-*"] }
            rules:
              - { name: held, when: 'object.key.startsWith("legal/")', then: { hold: {} } }
              - { name: cold, when: '%s', then: { recall: {} } }
            """;
    private static final String REFUSED = TEXT.formatted("archive",
            "object.key.matches(\"(((a{1000}){1000}){1000})\")");

    @Test
    void itsBucketsAreHeldAndAnAlarmSaysSoUntilItIsCorrected(@TempDir Path folder) throws Exception {
        NodeIdentity identity = NodeIdentity.fresh(Clock.systemUTC());
        try (TierOnDisk former = TierOnDisk.open(folder, identity, Clock.systemUTC())) {
            former.routes().records().register("archive", REFUSED);
        }
        try (TierOnDisk node = TierOnDisk.open(folder, identity, Clock.systemUTC())) {
            TierOnDisk.Tier tier = node.routes();

            PolicyVersion governing = tier.policies().governingPolicy("default", "raw-1").orElseThrow();
            assertThat(Evaluator.evaluate(governing, Facts.of("default", "raw-1", "legal/a"), Instant.EPOCH).action())
                    .contains(new Action.Hold());
            assertThat(tier.engine().alarms()).singleElement().satisfies(alarm -> {
                assertThat(alarm.subject()).isEqualTo("policy archive");
                assertThat(alarm.message()).contains("version 1 is frozen", "line 6", "repeats too much");
            });
            assertThat(tier.runs().nextRunTime("archive")).as("it does not run").isEmpty();
            assertThatThrownBy(() -> apply(tier, "other", "true")).as("its buckets are still its own")
                    .hasMessageContaining("policy archive, version 1, governs raw-*");

            apply(tier, "archive", "object.size > 5");

            assertThat(tier.engine().alarms()).extracting(Alarm::subject).isEmpty();
        }
    }

    @Test
    void theOtherSiteGoesOnToGetItsBuckets() {
        String text = REFUSED.replace("rules:", "replicate: cloud\norder: strict\nrules:");

        Policy policy = new PolicyChecker().reread("archive", text, new KnownNames(Set.of(), Set.of()),
                TargetPrices.NONE).policy();
        assertThat(policy.replicate()).contains("cloud");
        assertThat(policy.strict()).isTrue();
    }

    /** The release that wrote the policy may come back, and must not pass over what only a stand-in has looked at. */
    @Test
    void aRunOfItTellsTheNextOneNothing(@TempDir Path folder) throws Exception {
        try (TierOnDisk node = TierOnDisk.open(folder, NodeIdentity.fresh(Clock.systemUTC()), Clock.systemUTC())) {
            node.createBucket("raw-1");
            node.put("raw-1", "a", new byte[10]);
            PolicyScheduler runs = node.routes().runs();
            node.routes().records().register("archive", REFUSED);
            for (int i = 0; i < 2; i++) {
                runs.requestRun("archive", Optional.empty());
                assertThat(runs.runDue()).isEqualTo(1);
                assertThat(runs.history("archive").getFirst().report()).satisfies(report -> {
                    assertThat(report.objects()).isEqualTo(1);
                    assertThat(report.passed()).as("passed over").isZero();
                });
            }
        }
    }

    private static void apply(TierOnDisk.Tier tier, String policy, String condition) throws Exception {
        String text = TEXT.formatted(policy, condition);
        Policy checked = ((CheckResult.Accepted) tier.policies().check(NamespaceName.DEFAULT, text)).policy();
        PolicyPlans.Planned planned = tier.plans().plan(checked, text, Optional.empty());
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (planned.state() instanceof BackgroundScans.State.Running) {
            assertThat(System.nanoTime()).as("the plan is made").isLessThan(deadline);
            planned = tier.plans().find(planned.id()).orElseThrow();
        }
        tier.plans().apply(List.of(planned));
    }
}
