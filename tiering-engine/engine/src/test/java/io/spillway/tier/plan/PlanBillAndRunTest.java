package io.spillway.tier.plan;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.policy.Budget;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.bill.RemoteLayout;
import io.spillway.policy.forecast.Conditions;
import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.forecast.TrafficLog;
import io.spillway.policy.forecast.TrafficLog.Purpose;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.PairPrices;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.TariffId;
import io.spillway.tier.audit.AuditSettings;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestClock;
import io.spillway.tier.node.TestKeys;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.node.TestTarget;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.targets.Compression;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Plans and prices a random policy over random buckets, and then lets the engine run it for three months. The clock moves only in
 * steps, and moves run one at a time, so the counts do not depend on the machine's speed. As the estimate assumes, an operator
 * releases the brake at once, and a required site has every copy.
 */
@Tag("slow")
class PlanBillAndRunTest {
    private static final ZonedDateTime FROM = ZonedDateTime.parse("2030-11-19T02:00:00Z");
    private static final int MONTHS = 3;
    private static final Instant END = FROM.plusMonths(MONTHS).toInstant();
    private static final Duration DAY = Duration.ofDays(1);
    /** Between writing and the first run, so that no age is exactly at a rule's limit. */
    private static final Duration PAUSE = Duration.ofHours(5);
    private static final Duration STEP = Duration.ofMillis(10);
    private static final int BACKUP_DAYS = 10;
    /** So few requests that listings come daily, and not every ten minutes. */
    private static final AuditSettings AUDITS = new AuditSettings(Duration.ofDays(30), 600, 1L << 30);
    private static final long POOL = 30 << 20;

    @TempDir
    private Path folder;
    private final TestClock clock = new TestClock(FROM.toInstant().minus(RandomEstate.WRITING).minus(PAUSE));
    /** The clock's time without the small steps. */
    private Instant now = FROM.toInstant();
    private List<InvoicingTarget> targets;
    private TestNode node;
    private BillingTerms prices;
    private boolean everBraked;

    static LongStream seeds() {
        long first = Long.getLong("spillway.seed", 1);
        return LongStream.range(first,
                first + Long.getLong("spillway.rounds.bill", Boolean.getBoolean("spillway.faults") ? 3 : 1));
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theEngineDoesWhatWasPlannedAtTheEstimatedCost(long seed) throws Exception {
        var estate = new RandomEstate(seed);
        String text = estate.policy();
        open(estate, seed % 2 == 0 ? InvoicingTarget.STANDARD : InvoicingTarget.INFREQUENT);
        PolicyVersion policy = inCents(Policies.version(1, text).policy());
        node.room(POOL, POOL / 10);
        Bill bill = PolicyBill.of(node.directory().candidates(), policy, terms(policy, END))
                .calculate(new PolicyBill.ProgressListener() {
                });
        var softly = new SoftAssertions();
        Map<String, Long> done = live(node.inForce(policy), softly);

        softly.assertThat(
                bill.rules().stream().filter(rule -> !rule.rule().equals(Bill.PROTECT) && rule.sum().bytes() > 0)
                        .collect(Collectors.toMap(Bill.RuleBill::rule, rule -> rule.sum().bytes(), Long::sum)))
                .as("bytes by rule").isEqualTo(done);
        softly.assertThat(everBraked).as("braked").isEqualTo(policy.policy().brake() < 100);
        TrafficLog log = bill.prognosis().traffic().orElseThrow();
        List<InvoicingTarget> used = targets.subList(0, log.targets().size());
        Traffic counted = used.stream().map(target -> target.counted(FROM.toInstant(), END)).reduce(Traffic.NONE,
                Traffic::plus);
        Traffic estimated = log.targets().stream()
                .map(target -> log.sum(target, 0, Integer.MAX_VALUE, Purpose.MOVES, Purpose.AUDITS,
                        Purpose.BACKUPS, Purpose.COMPACTION))
                .reduce(Traffic.NONE, Traffic::plus);
        String errors = near(softly, "bytes sent", estimated.ingress(), counted.ingress())
                + near(softly, "stored", estimated.byteDays(), counted.byteDays())
                + near(softly, "egress", estimated.egress(), counted.egress())
                + near(softly, "requests", (double) bill.total().requests(), counted.requests())
                + near(softly, "cost",
                        bill.total().months().stream().limit(MONTHS).reduce(bill.total().once(), Money::plus).amount(),
                        used.stream().mapToDouble(target -> target.invoice(FROM, MONTHS)).sum());
        System.out.println("seed " + seed + ":" + errors);
        assertThat(softly.errorsCollected().stream().map(Throwable::getMessage))
                .as("seed %d:%n%s%nestimated %s%ncounted   %s", seed, text, estimated, counted).isEmpty();
    }

    /** Reads a budget's dollars as cents: no amount that a policy can state would hold back so few bytes. */
    private static PolicyVersion inCents(Policy policy) {
        var budget = new Budget(policy.budget().limits().stream().map(limit -> limit.currency().isEmpty()
                ? limit
                : new Budget.Limit(limit.period(), limit.max() / 100, limit.currency(), limit.written())).toList(),
                policy.budget().zone());
        return new PolicyVersion(
                new Policy(policy.name(), policy.applies(), policy.replicate(), policy.strict(), policy.run(),
                        policy.window(), budget, policy.minStay(), policy.brake(), policy.protect(), policy.rules()),
                1);
    }

    private static String near(SoftAssertions softly, String what, double estimated, double counted) {
        softly.assertThat(estimated).as(what).isCloseTo(counted, Percentage.withPercentage(3));
        return " %s %+.1f %%".formatted(what, 100 * (estimated / counted - 1));
    }

    private void open(RandomEstate estate, InvoicingTarget.Prices list) throws Exception {
        targets = List.of(new InvoicingTarget(clock, list), new InvoicingTarget(clock, list));
        var keys = new TestKeys();
        keys.turnOff();
        node = TestNode.open(folder, new TestNode.Setup(new TestTarget() {
            @Override
            public CloudStore open(Path unused) {
                return targets.getFirst().store();
            }

            @Override
            public CloudStore openDeep(Path unused) {
                return targets.getLast().store();
            }

            // The estimate assumes the default of a real target, which compresses backups.
            @Override
            public Compression deepCompression() {
                return Compression.on();
            }
        }, clock, Failpoints.NONE, UnaryOperator.identity())
                .withPacks(new PackLimits(RandomEstate.PACK, 100, TestNode.DEAD))
                .withAudit(AUDITS).withKeys(keys).withMetachunks(4 * RandomEstate.PACK));
        node.moveSequentially();
        node.haveSites((site, _, versions, _) -> new SiteReplicaVerifier.Answer.Checked(site,
                Collections.nCopies(versions.size(), SiteReplicaVerifier.Copy.WHOLE), 0));
        estate.write(node);
        clock.advance(PAUSE);
        Tariff tariff = tariff(list.storageClass());
        List<Tariff> others = List.of(tariff("STANDARD"));
        prices = new BillingTerms(now, PairPrices.addPairs(Map.of("cold", tariff, "deep", tariff)), Map.of(),
                Optional.empty(),
                Map.of("cold", others, "deep", others),
                0, new BillingTerms.Growth.None(), Optional.of(END),
                new RemoteLayout(RandomEstate.PACK, 100, Long.MAX_VALUE, 1), 0);
        node.knowPrices(target -> new MovePrice(prices.targets().get(target), prices.layout()));
        node.engine().auditor().reportFindings();
        node.engine().auditor().runDueAudits();
        targets.forEach(InvoicingTarget::beginInvoice);
    }

    private static Tariff tariff(String storageClass) {
        return PriceBooks.builtIn().find(new TariffId("aws", "us-east-1", storageClass)).orElseThrow();
    }

    private BillingTerms terms(PolicyVersion policy, Instant until) throws ObjectStoreException {
        return new BillingTerms(now, prices.targets(), Map.of(), Optional.empty(), prices.alternatives(), 0,
                prices.growth(),
                Optional.of(until), prices.layout(), 0)
                .withConditions(new Conditions(
                        Optional.of(node.engine().runs().previewUnderPressure(policy, now, _ -> {})),
                        node.engine().spending().spent(policy.policy(), now), Conditions.IDEAL.links(),
                        Optional.of(new Conditions.Upkeep(TestNode.RELEASE_GRACE, Expiry.UNDELETE_PERIOD,
                                TestNode.GARBAGE_GRACE,
                                TestNode.DEAD,
                                DAY.multipliedBy(BACKUP_DAYS), DAY, AUDITS.every(), AUDITS.requests(), AUDITS.bytes(),
                                8 << 10, Optional.empty(), DAY, Optional.empty(), 0))));
    }

    /** Does what the appliance's schedulers do, and returns how many bytes each rule has moved or deleted. */
    private Map<String, Long> live(PolicyVersion version, SoftAssertions softly) throws Exception {
        Policy policy = version.policy();
        Map<String, Long> done = new TreeMap<>();
        Set<IntentId> arrived = new HashSet<>();
        node.engine().protector().runRoundsNow();
        for (int day = 0; now.isBefore(END); day++) {
            Instant morning = now;
            if (policy.run().next(now.minusSeconds(1)).equals(now)) {
                run(version, /* released= */ false, done, softly);
            }
            node.room(POOL, POOL);
            if (day > 0 && day % BACKUP_DAYS == 0) {
                policy.targets().forEach(target -> node.engine().backups().backUp(target, _ -> {}));
            }
            node.engine().targetChecks().checkTargets();
            node.engine().backups().checkBackups();
            node.engine().auditor().runDueAudits();
            Instant opens = morning.plusSeconds(
                    Duration.between(morning, policy.window().nextOpenTime(morning)).toSeconds() % DAY.toSeconds());
            for (Instant instant : new TreeSet<>(List.of(morning, opens, opens.plus(TestNode.RELEASE_GRACE)))) {
                advanceTo(instant);
                work();
                for (Intent intent : intents()) {
                    if (intent.cause() instanceof Intent.Cause.ByRule cause
                            && !(intent.state() instanceof TransitionState.Planned)
                            && !(intent.state() instanceof TransitionState.Abandoned) && arrived.add(intent.id())) {
                        done.merge(cause.rule(), intent.generation().length(), Long::sum);
                    }
                }
            }
            // Protection does not wait for a run to copy what a hold has let go.
            advanceTo(morning.plus(DAY).minus(Duration.ofMinutes(5)));
            node.engine().protector().runRoundsNow();
            advanceTo(morning.plus(DAY));
        }
        return done;
    }

    /** Moves, collects and protects. A round of protection may plan releases, which the next round backs up. */
    private void work() throws Exception {
        for (int round = 0; round < 2; round++) {
            clock.advance(STEP);
            assertThat(node.settle(clock.instant())).isTrue();
            node.engine().collector().run();
            node.engine().protector().runRoundsNow();
        }
    }

    /** Collects local garbage at once, so that the node's own timer finds none later. */
    private void advanceTo(Instant instant) throws Exception {
        clock.advance(Duration.between(now, instant).plus(STEP));
        now = instant;
        int _ = node.cluster().collector().run();
    }

    /** Every run moves, stores and deletes what a plan just before it names, and is braked where the plan says so. */
    private void run(PolicyVersion version, boolean released, Map<String, Long> done, SoftAssertions softly)
            throws Exception {
        Instant begun = clock.instant();
        clock.advance(STEP);
        var plan = new PolicyPlan(node.directory().candidates(), node.directory().transitions(),
                node.engine().siteReplicas(),
                Optional.of(version),
                Optional.of(version), now, new NextRun(() -> terms(version, now.plus(DAY))));
        PolicyPlan.PlanResult found = plan.evaluate(_ -> {}, () -> true);
        List<String> named = dueNow(plan);
        Map<String, Candidate> before = objects();
        var report = node.engine().runs().run(new RunRequest(version, now, RunRequest.Reach.CHANGED));
        List<ContainerName> braked = new ArrayList<>();
        for (ContainerEntry bucket : node.directory().candidates().containers(Optional.empty(), 10)) {
            node.directory().expiry().listExpired(bucket.ref(), "", Optional.empty(), 500).stream()
                    .filter(gone -> gone.bytes() > 0 && gone.at().isAfter(begun))
                    .forEach(gone -> done.merge(gone.rule(), gone.bytes(), Long::sum));
            node.directory().expiry().releaseBrake(bucket.ref(), Duration.ofHours(1))
                    .forEach(_ -> braked.add(bucket.name()));
        }
        if (!braked.isEmpty()) {
            everBraked = true;
            assertThat(released).as("braked again after the release").isFalse();
            run(version, /* released= */ true, done, softly);
        }
        Map<String, Candidate> after = objects();

        softly.assertThat(before.keySet().stream()
                .filter(key -> !after.containsKey(key) || (after.get(key).intended() && !before.get(key).intended())
                        || !after.get(key).storagePolicy().equals(before.get(key).storagePolicy())))
                .as("objects of the run at %s", now).containsExactlyInAnyOrderElementsOf(named);
        if (!released) {
            softly.assertThat(found.braked().stream().map(PolicyPlan.BrakedBucket::bucket)).as("braked at %s", now)
                    .containsExactlyInAnyOrderElementsOf(braked);
        }
        for (var rule : report.rules()) {
            // Where the brake stops bytes, a plan only estimates how many objects pass.
            if (braked.isEmpty() || !expires(version, rule.rule())) {
                softly.assertThat(rule.planned()).as("rule %s at %s", rule.rule(), now)
                        .isEqualTo(found.rules().get(rule.rule()).now().objects());
            }
        }
    }

    private static boolean expires(PolicyVersion version, String name) {
        return version.policy().rules().stream()
                .anyMatch(rule -> rule.name().equals(name) && rule.then() instanceof Action.Expire);
    }

    private List<String> dueNow(PolicyPlan plan) throws ObjectStoreException {
        Deque<Map.Entry<ContainerName, ObjectKey>> next = new ArrayDeque<>();
        List<PolicyPlan.Effect> effects = new ArrayList<>();
        do {
            var after = Optional.ofNullable(next.poll());
            effects.addAll(plan.effects(after.map(Map.Entry::getKey), after.map(Map.Entry::getValue),
                    (bucket, key) -> next.add(Map.entry(bucket, key))));
        } while (!next.isEmpty());
        return effects.stream().filter(effect -> effect.moves().filter(due -> !due.at().isAfter(now)).isPresent())
                .map(effect -> effect.bucket() + "/" + effect.key()).toList();
    }

    private Map<String, Candidate> objects() throws ObjectStoreException {
        Map<String, Candidate> objects = new TreeMap<>();
        for (ContainerEntry bucket : node.directory().candidates().containers(Optional.empty(), 10)) {
            node.directory().candidates().page(bucket.ref(), Candidates.CandidateFilter.ALL, Optional.empty(), 500)
                    .forEach(object -> objects.put(bucket.name() + "/" + object.generation().key(), object));
        }
        return objects;
    }

    private List<Intent> intents() throws ObjectStoreException {
        List<Intent> intents = new ArrayList<>();
        for (ContainerEntry bucket : node.directory().candidates().containers(Optional.empty(), 10)) {
            intents.addAll(node.directory().transitions().listIntents(bucket.ref(), Optional.empty(), 500));
        }
        return intents;
    }
}
