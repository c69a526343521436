package io.spillway.appliance.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.PolicyRunRecord.State;
import io.spillway.cluster.api.registry.PolicyRunRecord.Trigger;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.policy.Policy;
import io.spillway.policy.check.CheckResult;
import io.spillway.tiering.cost.promise.Promises;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Policies by the clock, over days that pass in seconds. */
class PolicyWeekTest {
    private static final Instant MONDAY = Instant.parse("2027-03-01T00:00:00Z");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("EEE HH:mm", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final Duration STEP = Duration.ofMinutes(30);

    @TempDir
    private Path folder;

    private final NodeIdentity identity = NodeIdentity.fresh(Clock.systemUTC());
    private final SetClock clock = new SetClock(MONDAY);
    private TierOnDisk node;

    @BeforeEach
    void open() throws Exception {
        node = TierOnDisk.open(folder, identity, clock);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void aWeekWithANodeThatWasDownAndATargetThatWasAway() throws Exception {
        addCold();
        apply("hot", "run: { every: 6h }", "object.age > duration(\"12h\")");
        apply("nightly", "zone: Europe/Paris\nrun: { at: \"02:00\", days: mon-fri }", "object.age > days(1)");
        node.createBucket("hot");
        node.createBucket("nightly");
        List<String> events = new ArrayList<>();
        boolean alarmed = false;
        for (int step = 1; step <= 7 * 48; step++) {
            clock.now = MONDAY.plus(STEP.multipliedBy(step));
            String time = TIME.format(clock.now);
            switch (time) {
                case "Tue 23:00" -> {
                    node.close();
                    events.add(time + "  the node goes down");
                }
                case "Wed 09:00" -> {
                    open();
                    events.add(time + "  the node is up again");
                }
                case "Thu 11:00" -> {
                    Files.move(folder.resolve("target"), folder.resolve("unmounted"));
                    events.add(time + "  the target is away");
                }
                case "Fri 15:00" -> {
                    alarmed = tier().engine().alarms().stream().map(Alarm::subject).anyMatch("target cold"::equals);
                    Files.move(folder.resolve("unmounted"), folder.resolve("target"));
                    events.add(time + "  the target is back");
                }
                default -> {
                }
            }
            boolean down = isDown(clock.now);
            if (!down && time.endsWith("10:00")) {
                for (String bucket : List.of("hot", "nightly")) {
                    node.put(bucket, time.substring(0, 3), new byte[20_000]);
                }
            }
            if (!down && tier().runs().runDue() > 0) {
                boolean away = Files.exists(folder.resolve("unmounted"));
                tier().engine().loop().awaitRunMoves("hot", clock.now, Duration.ofMillis(away ? 100 : 120_000));
            }
        }
        List<String> ran = new ArrayList<>();
        for (String policy : List.of("hot", "nightly")) {
            tier().runs().history(policy).reversed().stream().map(PolicyWeekTest::line).forEach(ran::add);
        }
        System.out.println(String.join("\n", events) + "\n\n" + String.join("\n", ran));

        assertThat(ran).allMatch(line -> line.contains("DONE"));
        assertThat(ran.stream().filter(line -> line.startsWith("hot")).map(line -> line.substring(9, 37)))
                .hasSize(27).contains("due Wed 00:00  ran Wed 09:00", "due Wed 12:00  ran Wed 12:00");
        assertThat(ran.stream().filter(line -> line.startsWith("nightly")).map(line -> line.substring(9, 37)))
                .containsExactly("due Mon 01:00  ran Mon 01:00", "due Tue 01:00  ran Tue 01:00",
                        "due Wed 01:00  ran Wed 09:00", "due Thu 01:00  ran Thu 01:00",
                        "due Fri 01:00  ran Fri 01:00");
        assertThat(alarmed).as("an alarm tells of the target").isTrue();
        for (String day : List.of("Mon", "Tue", "Wed", "Thu", "Fri", "Sat")) {
            assertThat(state("hot", day)).as("hot/" + day).containsInstanceOf(TransitionState.Released.class);
        }
        for (String day : List.of("Mon", "Tue", "Wed")) {
            assertThat(state("nightly", day)).as("nightly/" + day).containsInstanceOf(TransitionState.Released.class);
        }
        assertThat(state("nightly", "Thu")).as("not a day old when the last run of the week came").isEmpty();
    }

    private static boolean isDown(Instant now) {
        Instant down = MONDAY.plus(Duration.ofHours(24 + 23));
        return !now.isBefore(down) && now.isBefore(down.plus(Duration.ofHours(10)));
    }

    private static String line(PolicyRunRecord run) {
        return "%-8s due %s  ran %s  %s, %d planned".formatted(run.policy(), TIME.format(run.asked()),
                TIME.format(run.instant()), run.state(),
                run.report().rules().stream().mapToLong(RunReport.RuleCount::planned).sum());
    }

    @Test
    void aClockThatWasAheadDoesNoHarm() throws Exception {
        addCold();
        apply("hot", "run: { every: 6h }", "object.age > days(1)");
        clock.now = Instant.parse("2031-01-01T00:00:00Z");
        assertThat(tier().runs().runDue()).as("four years are made up for by one run").isOne();

        clock.now = MONDAY.plus(Duration.ofHours(1));
        assertThat(tier().runs().runDue()).isZero();
        clock.now = MONDAY.plus(Duration.ofHours(6));
        assertThat(tier().runs().runDue()).as("it does not rest until 2031").isOne();
    }

    @Test
    void aRunThatAStopCutShortGoesOnBehindItsLastBucket() throws Exception {
        addCold();
        apply("hot", "run: { every: 6h }", "object.size > 0");
        for (String bucket : List.of("hot", "hot-2")) {
            node.createBucket(bucket);
            node.put(bucket, "k", new byte[20_000]);
        }
        var before = new RunReport(1, 1, 0, 0, List.of(new RunReport.RuleCount("all", 1, 20_000, 1, 20_000, 1, 0)),
                List.of());
        tier().records().saveRun(new PolicyRunRecord("hot", 1, Trigger.CLOCK, State.RUNNING, 1, MONDAY, MONDAY,
                Optional.empty(), Optional.of(new ContainerName("hot")), before, Optional.empty()));
        node.close();
        open();

        assertThat(tier().runs().runDue()).isOne();
        PolicyRunRecord run = tier().runs().history("hot").getFirst();
        assertThat(run.state()).isEqualTo(State.DONE);
        assertThat(run.report().containers()).isEqualTo(2);
        assertThat(run.report().rules().getFirst().planned()).isEqualTo(2);
        assertThat(state("hot", "k")).as("the run was through with this bucket").isEmpty();
        assertThat(state("hot-2", "k")).isPresent();
    }

    /** At 31 for a MiB and a month, each day of March costs 1. */
    @Test
    void promisedAndActualFiguresOutlastARestartAndEndWithTheirVersion() throws Exception {
        node.close();
        Files.writeString(folder.resolve(TierOnDisk.PRICES), """
                apiVersion: spillway/v1
                prices: own
                currency: EUR
                source: test
                date: 2026-12-01
                regions:
                  targets:
                    classes: { cold: { storage: 31744, put: 0, get: 0 } }
                    download: { free: 0, price: [{ price: 0 }] }
                """);
        open();
        addCold();
        node.createBucket("hot");
        node.put("hot", "k", new byte[1 << 20]);
        apply("hot", "", "object.size > 0");
        node.applyByPlan("hot");
        tier().runs().requestRun("hot", Optional.empty());
        assertThat(tier().runs().runDue()).isOne();
        assertThat(tier().engine().loop().awaitRunMoves("hot", clock.now, Duration.ofMinutes(2))).isTrue();
        tier().plans().costPromises().recordActualPolicyUsage();
        node.close();
        clock.now = MONDAY.plus(Duration.ofDays(10)).minusSeconds(1);
        open();
        while (tier().census().latest().isEmpty()) {
            Thread.yield();
        }
        tier().plans().costPromises().recordActualPolicyUsage();
        tier().plans().costPromises().recordActualPolicyUsage();

        Promises.Comparison seen = tier().plans().costPromises().compare("hot").orElseThrow();
        assertThat(List.of(seen.promise().totalsAfter(seen.days()), seen.actual())).allSatisfy(figures -> {
            assertThat(figures.moved()).isEqualTo(1 << 20);
            assertThat(figures.requests()).isPositive();
            assertThat(figures.cost().orElseThrow()).isBetween(9.99, 10.01);
        });
        apply("hot", "", "object.size > 1");
        assertThat(tier().plans().costPromises().compare("hot")).isEmpty();
    }

    private TierOnDisk.Tier tier() {
        return node.routes();
    }

    private Optional<TransitionState> state(String bucket, String key) throws Exception {
        return tier().history().of(new ContainerName(bucket), new ObjectKey(key), Optional.empty()).latest()
                .map(Intent::state);
    }

    private void addCold() throws Exception {
        node.addFolderTarget("cold", folder.resolve("target"));
    }

    private void apply(String name, String run, String when) throws Exception {
        String text = """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { account: default, containers: ["%1$s", "%1$s-*"] }
                %2$s
                rules:
                  - { name: all, when: '%3$s', then: { tier: cold } }
                """.formatted(name, run, when);
        switch (tier().policies().check(NamespaceName.DEFAULT, text)) {
            case CheckResult.Accepted(Policy policy) -> tier().policies().register(policy, text);
            case CheckResult.Rejected(var problems) -> throw new AssertionError(problems.toString());
        }
    }
}
