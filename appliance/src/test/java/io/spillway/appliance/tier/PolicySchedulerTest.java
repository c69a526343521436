package io.spillway.appliance.tier;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.policy.check.CheckResult;
import io.spillway.tiering.policy.PolicyAlarms;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class PolicySchedulerTest {
    /** The first look for due runs works; the one for the next time to wake up fails. */
    @Test
    void theScheduleOutlivesAFailedRead() throws Exception {
        var reads = new AtomicInteger();
        var again = new CountDownLatch(3);
        var records = (PolicyRecords) Proxy.newProxyInstance(PolicyRecords.class.getClassLoader(),
                new Class<?>[]{PolicyRecords.class}, (_, method, _) -> switch (method.getName()) {
                    case "timing" -> Optional.of(new PolicyRecords.Timing(Optional.empty(), Instant.EPOCH));
                    case "list" -> {
                        again.countDown();
                        if (reads.incrementAndGet() == 2) {
                            throw new IllegalStateException("the disk is away");
                        }
                        yield List.of();
                    }
                    default -> List.of();
                });
        var candidates = (Candidates) Proxy.newProxyInstance(Candidates.class.getClassLoader(),
                new Class<?>[]{Candidates.class}, (_, _, _) -> false);
        var policies = new PolicyRegistry(records, null, null, Map.of(), _ -> Set.of(), null, candidates, Duration.ZERO,
                Clock.systemUTC());
        try (var runs = new PolicyScheduler(null, policies, null, records, Clock.systemUTC(), () -> true, () -> {})) {
            runs.start();
            runs.resume("archive");
            assertThat(again.await(2, TimeUnit.MINUTES)).isTrue();
        }
    }

    /** A lifecycle run over millions of objects, here one that has to wait for the time. */
    @Test
    void lifecyclesKeepNoPolicyWaiting(@TempDir Path folder) throws Exception {
        var midnight = new CountDownLatch(1);
        var held = new CountDownLatch(1);
        Clock clock = new Clock() {
            @Override
            public Instant instant() {
                if (StackWalker.getInstance().walk(
                        frames -> frames.anyMatch(frame -> frame.getMethodName().equals("runLifecycles")))) {
                    held.countDown();
                    try {
                        midnight.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }
                return Instant.now();
            }

            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                throw new UnsupportedOperationException("policies run in UTC");
            }
        };
        try (TierOnDisk node = TierOnDisk.open(folder, NodeIdentity.fresh(clock), clock)) {
            TierOnDisk.Tier tier = node.routes();
            node.createBucket("logs");
            node.setLifecycle("logs", "<Rule><ID>old</ID><Status>Enabled</Status><Filter/><Expiration><Days>9</Days>"
                    + "</Expiration></Rule>");
            String text = """
                    apiVersion: spillway/v1
                    policy: fine
                    applies: { account: default, containers: ["raw-*"] }
                    rules: [{ name: all, when: object.age > days(1), then: { hold: {} } }]
                    """;
            tier.policies().register(
                    ((CheckResult.Accepted) tier.policies().check(NamespaceName.DEFAULT, text)).policy(), text);
            tier.runs().start();
            assertThat(held.await(2, TimeUnit.MINUTES)).isTrue();
            PolicyRunRecord run = tier.runs().requestRun("fine", Optional.empty()).run();
            for (int i = 0; i < 2400 && tier.runs().find("fine", run.number()).orElseThrow()
                    .state() != PolicyRunRecord.State.DONE; i++) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
            assertThat(tier.runs().find("fine", run.number()).orElseThrow().state())
                    .isEqualTo(PolicyRunRecord.State.DONE);
            midnight.countDown();
        }
    }

    /** Releases up to format 26 stored this timing for a policy that was run from a file. */
    @Test
    void anUnscheduledPolicyRunsOnlyOnDemandUntilItIsApplied(@TempDir Path folder) throws Exception {
        Clock clock = Clock.systemUTC();
        try (TierOnDisk node = TierOnDisk.open(folder, NodeIdentity.fresh(clock), clock)) {
            TierOnDisk.Tier tier = node.routes();
            String text = """
                    apiVersion: spillway/v1
                    policy: once
                    applies: { account: default, containers: ["raw-*"] }
                    rules: [{ name: all, when: object.age > days(1), then: { hold: {} } }]
                    """;
            tier.policies().register(
                    ((CheckResult.Accepted) tier.policies().check(NamespaceName.DEFAULT, text)).policy(), text);
            tier.records().setTiming("once",
                    new PolicyRecords.Timing(Optional.empty(), Instant.parse("9999-01-01T00:00:00Z")));

            tier.runs().requestRun("once", Optional.empty());
            assertThat(tier.runs().runDue()).isOne();
            assertThat(tier.runs().nextRunTime("once")).isEmpty();

            node.applyByPlan("once");
            assertThat(tier.runs().nextRunTime("once")).isPresent();
        }
    }

    /** Tried again and again, it kept every other policy from running. */
    @Test
    void aRunThatFailsByADefectEndsAndTheOthersHaveTheirTurn(@TempDir Path folder) throws Exception {
        Clock clock = Clock.systemUTC();
        try (TierOnDisk node = TierOnDisk.open(folder, NodeIdentity.fresh(clock), clock)) {
            TierOnDisk.Tier tier = node.routes();
            for (String name : List.of("broken", "fine")) {
                String text = """
                        apiVersion: spillway/v1
                        policy: %s
                        applies: { account: default, containers: ["%s-*"] }
                        rules: [{ name: all, when: object.age > days(1), then: { hold: {} } }]
                        """.formatted(name, name);
                tier.policies().register(
                        ((CheckResult.Accepted) tier.policies().check(NamespaceName.DEFAULT, text)).policy(), text);
            }
            var records = (PolicyRecords) Proxy.newProxyInstance(PolicyRecords.class.getClassLoader(),
                    new Class<?>[]{PolicyRecords.class}, (_, method, arguments) -> {
                        if (method.getName().equals("saveRun") && arguments[0] instanceof PolicyRunRecord run
                                && run.policy().equals("broken") && run.state() == PolicyRunRecord.State.RUNNING) {
                            throw new IllegalStateException("a defect");
                        }
                        return method.invoke(tier.records(), arguments);
                    });
            try (PolicyScheduler runs = new PolicyScheduler(tier.engine(), tier.policies(),
                    new PolicyAlarms(tier.policies(), tier.engine().alarmBook()), records, clock,
                    () -> true, () -> {})) {
                runs.requestRun("broken", Optional.empty());
                runs.requestRun("fine", Optional.empty());
                assertThat(runs.runDue()).isEqualTo(2);
                assertThat(runs.history("broken").getFirst().problem().orElseThrow()).contains("a defect");
                assertThat(runs.history("fine").getFirst().state()).isEqualTo(PolicyRunRecord.State.DONE);
                assertThat(tier.engine().alarms()).singleElement()
                        .satisfies(alarm -> assertThat(alarm.subject()).isEqualTo("policy broken in its last run"));
            }
        }
    }
}
