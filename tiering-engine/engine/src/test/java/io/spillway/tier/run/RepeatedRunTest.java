package io.spillway.tier.run;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.TieringCommand.NoteReads;
import io.spillway.cluster.directory.TieringCommand.ReadNote;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.pace.MoveThrottle;
import io.spillway.tier.run.RunRequest.Reach;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A run that looks at what changed or came of age plans what a run over everything would. */
@Tag("slow")
class RepeatedRunTest {
    private static final int STEPS = 24;
    private static final int KEYS = 24;

    @TempDir
    Path folder;
    private TestNode node;
    private Targets targets;

    @BeforeEach
    void open() throws Exception {
        node = TestNode.open(folder, TestNode.Setup.plain());
        node.createBucket();
        var cold = new Target("cold", "COLD", node.cloud(), () -> {}, EncryptionKeys.NONE, Compression.off());
        targets = name -> Optional.of(cold).filter(target -> target.name().equals(name));
    }

    @AfterEach
    void close() {
        node.close();
    }

    /** Notes what is to be planned; writes it only if asked to. */
    private Transitions noting(Set<String> wanted, boolean writes) {
        Transitions real = node.directory().transitions();
        return (Transitions) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Transitions.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("plan")) {
                        ((Map<?, ?>) arguments[3]).values()
                                .forEach(version -> wanted.add(((Generation) version).key() + " " + arguments[2]));
                        if (!writes) {
                            return List.of();
                        }
                    }
                    try {
                        return writes || !method.getName().equals("pinLocal") ? method.invoke(real, arguments) : null;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private RunReport run(PolicyVersion policy, Reach reach, Set<String> wanted) throws Exception {
        return run(policy, node.clock().instant(), reach, wanted);
    }

    private RunReport run(PolicyVersion policy, Instant instant, Reach reach, Set<String> wanted) throws Exception {
        return run(policy, instant, reach, wanted, RunControl.FULL_RUN);
    }

    private RunReport run(PolicyVersion policy, Instant instant, Reach reach, Set<String> wanted, RunControl course)
            throws Exception {
        return run(policy, instant, reach, wanted, Spending.Allowance.UNLIMITED, course);
    }

    private RunReport run(PolicyVersion policy, Instant instant, Reach reach, Set<String> wanted,
            Spending.Allowance allowance, RunControl course) throws Exception {
        var journal = new IntentJournal(noting(wanted, reach == Reach.CHANGED), Failpoints.NONE, new Random(),
                Clock.systemUTC(), MoveThrottle.UNTHROTTLED);
        return new PolicyRun(node.directory().candidates(), journal, targets,
                new RunRequest(node.inForce(policy), instant, reach), allowance, node.expirer(policy), course).run();
    }

    /** A container of which something was held back counts as not looked at, or the rest would wait until it changes. */
    @Test
    void whatABudgetHeldBackIsPlannedTheNextDay() throws Exception {
        for (String key : List.of("a", "b", "c")) {
            node.put(key, new byte[4 << 10]);
        }
        Policy text = ((CheckResult.Accepted) new PolicyChecker().check("""
                apiVersion: spillway/v1
                policy: p
                applies: { containers: ["*"] }
                budget: { day: 8 KiB }
                rules: [{ name: r, when: "object.size > 0", then: { tier: cold } }]
                """)).policy();
        var policy = new PolicyVersion(text, 1);
        var spending = new Spending(node.directory().stateStore(), new SpendingTest.Prices(), node.clock());

        Set<String> today = new ConcurrentSkipListSet<>();
        RunReport report = run(policy, node.clock().instant(), Reach.CHANGED, today, spending.allowance(text),
                RunControl.FULL_RUN);
        node.clock().advance(Duration.ofDays(1));
        Set<String> tomorrow = new ConcurrentSkipListSet<>();
        RunReport next = run(policy, node.clock().instant(), Reach.CHANGED, tomorrow, spending.allowance(text),
                RunControl.FULL_RUN);

        assertThat(today).hasSize(2);
        assertThat(report.rules().getFirst().due()).isEqualTo(3);
        assertThat(report.problems()).singleElement().asString().contains("the budget of 8 KiB a day is used up");
        assertThat(tomorrow).hasSize(1);
        assertThat(next.problems()).isEmpty();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("spillway.faults") ? 4 : 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void repeatedRunsPlanWhatRunsOverEverythingWould(long seed) throws Exception {
        Random random = new Random(seed);
        long number = 1;
        PolicyVersion policy = new PolicyVersion(PolicyRunTest.policy(random).policy(), number);
        int planned = 0;
        long passed = 0;
        for (int step = 0; step < STEPS; step++) {
            for (int i = random.nextInt(8); i >= 0; i--) {
                happen(random);
            }
            if (random.nextInt(8) == 0) {
                policy = new PolicyVersion(PolicyRunTest.policy(random).policy(), ++number);
            }
            Instant now = node.clock().instant();
            Set<String> expected = new ConcurrentSkipListSet<>();
            assertThat(run(policy, now, Reach.EVERYTHING, expected).problems()).isEmpty();
            Set<String> found = new ConcurrentSkipListSet<>();
            RunReport report = run(policy, now, Reach.CHANGED, found);
            assertThat(report.problems()).isEmpty();
            assertThat(found).as("seed %d, step %d, %s", seed, step, policy).isEqualTo(expected);
            planned += found.size();
            passed += report.passed();
        }
        assertThat(planned).as("planned").isPositive();
        assertThat(passed).as("passed over").isPositive();
    }

    private void happen(Random random) throws Exception {
        String key = (random.nextBoolean() ? "raw/" : "tmp/") + random.nextInt(KEYS) + ".mov";
        Optional<Candidate> object = node.directory().candidates().current(node.bucket().ref(), new ObjectKey(key));
        switch (random.nextInt(14)) {
            case 0, 1, 2 -> node.put(key, new byte[512 * random.nextInt(7)]);
            case 3 -> {
                if (object.isPresent()) {
                    node.delete(key);
                }
            }
            case 4, 5 -> object.ifPresent(read -> read(read, node.clock().instant()));
            case 6 -> {
                Instant until = node.clock().instant().plus(Duration.ofHours(random.nextInt(-6, 100)));
                if (object.isPresent()) {
                    stay(object.get(), until);
                }
            }
            case 7 -> {
                for (Intent intent : planned()) {
                    if (random.nextBoolean()) {
                        giveUp(intent);
                    }
                }
            }
            case 8 -> {
                if (object.isPresent()) {
                    var _ = node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey(key), "test");
                }
            }
            case 9, 10 -> {
                if (object.isPresent()) {
                    tag(key, random.nextBoolean() ? Map.of() : Map.of(random.nextBoolean() ? "stage" : "keep", "raw"));
                }
            }
            case 11 -> assertThat(node.settle(node.clock().instant())).isTrue();
            // The clock may also be set back.
            default -> node.clock().advance(Duration.ofHours(random.nextInt(-20, 100)));
        }
    }

    private void tag(String key, Map<String, String> tags) throws Exception {
        node.cluster().store().setTags(node.context(), ObjectRef.current(TestNode.BUCKET, new ObjectKey(key)),
                new Tags(tags));
    }

    private List<Intent> planned() throws Exception {
        return node.directory().transitions().openIntents(node.bucket().ref(), Optional.empty(), 1000).stream()
                .filter(intent -> intent.state() instanceof TransitionState.Planned).toList();
    }

    private void giveUp(Intent intent) throws Exception {
        assertThat(node.directory().transitions().advance(intent, new TransitionState.Abandoned("a test says so")))
                .isInstanceOf(Transitions.Advance.Advanced.class);
    }

    private void stay(Candidate object, Instant until) throws Exception {
        node.directory().transitions().pinLocal(node.bucket().ref(), List.of(object.generation()), until);
    }

    private void read(Candidate object, Instant at) {
        try {
            var bytes = new byte[16];
            new Random().nextBytes(bytes);
            var _ = node.cluster().directory().propose(new OperationId(HexFormat.of().formatHex(bytes)),
                    new NoteReads(node.bucket().ref(),
                            List.of(new ReadNote(object.generation().key(), object.generation().version(), at))),
                    Duration.ofSeconds(10));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Thirty objects, and a first run, which has read them all. */
    private PolicyVersion begun(String... when) throws Exception {
        StringBuilder rules = new StringBuilder();
        for (int i = 0; i < when.length; i++) {
            rules.append("  - { name: old-%d, when: '%s', then: { tier: cold } }\n".formatted(i, when[i]));
        }
        PolicyVersion policy = Policies.version(1, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - { name: held, when: 'object.age < days(1)', then: { hold: {} } }
                """ + rules);
        for (int i = 0; i < 30; i++) {
            node.put("object-" + i, new byte[i + 1]);
        }
        node.clock().advance(Duration.ofDays(2));
        assertThat(run(policy, Reach.CHANGED, new ConcurrentSkipListSet<>()).passed()).isZero();
        return policy;
    }

    private void expect(PolicyVersion policy, long looked, String... keys) throws Exception {
        Set<String> wanted = new ConcurrentSkipListSet<>();
        RunReport report = run(policy, Reach.CHANGED, wanted);
        assertThat(report.objects() - report.passed()).as("looked at").isEqualTo(looked);
        assertThat(wanted).extracting(line -> line.substring(0, line.indexOf(' '))).containsExactly(keys);
    }

    @Test
    void aRunWithoutNewsPassesOverAllAndOneThatIsDueIsFoundByItsAge() throws Exception {
        node.put("first", new byte[100]);
        node.clock().advance(Duration.ofDays(3));
        PolicyVersion policy = begun("object.age > days(30)");
        expect(policy, 0);
        node.clock().advance(Duration.ofDays(26));
        expect(policy, 1, "first");
        node.clock().advance(Duration.ofDays(-10));
        expect(policy, 0);
    }

    @Test
    void aNewObjectIsFoundWhenAHoldEnds() throws Exception {
        PolicyVersion policy = begun("object.size > 1000");
        node.put("new", new byte[2000]);
        expect(policy, 1);
        node.clock().advance(Duration.ofDays(2));
        expect(policy, 1, "new");
    }

    @Test
    void aReadObjectIsFoundWhenItHasBeenIdleAgain() throws Exception {
        PolicyVersion policy = begun("object.idle > days(10) && object.size == 7");
        read(node.candidate("object-6"), node.clock().instant());
        expect(policy, 0);
        node.clock().advance(Duration.ofDays(9));
        node.put("other", new byte[1]);
        expect(policy, 0);
        node.clock().advance(Duration.ofDays(2));
        expect(policy, 1, "object-6");
    }

    @Test
    void whatIsYoungEnoughAgainIsFoundAfterTheClockWasSetBack() throws Exception {
        PolicyVersion policy = begun("object.age < duration(\"36h\") && object.size == 7");
        node.put("other", new byte[1]);
        expect(policy, 0);
        node.clock().advance(Duration.ofHours(-18));
        expect(policy, 1, "object-6");
    }

    @Test
    void anObjectIsFoundWhenItsStayIsOver() throws Exception {
        node.put("recalled", new byte[2000]);
        stay(node.candidate("recalled"), node.clock().instant().plus(Duration.ofDays(20)));
        PolicyVersion policy = begun("object.size > 1000");
        expect(policy, 0);
        node.clock().advance(Duration.ofDays(19));
        expect(policy, 1, "recalled");
    }

    @Test
    void anObjectWhoseMoveWasGivenUpIsPlannedAgain() throws Exception {
        PolicyVersion policy = begun("object.size == 7");
        expect(policy, 0);
        giveUp(planned().getFirst());
        expect(policy, 1, "object-6");
    }

    @Test
    void whatComesBackIsLookedAt() throws Exception {
        PolicyVersion policy = begun("object.size == 7");
        assertThat(node.settle(node.clock().instant())).isTrue();
        expect(policy, 1);
        var _ = node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("object-6"), "test");
        assertThat(node.settle(node.clock().instant())).isTrue();
        expect(policy, 1, "object-6");
    }

    @Test
    void anObjectWithAnotherTagIsFound() throws Exception {
        PolicyVersion policy = begun("object.size == 7 && tag(\"stage\") == \"raw\"");
        expect(policy, 0);
        tag("object-6", Map.of("stage", "raw"));
        expect(policy, 1, "object-6");
    }

    @Test
    void anObjectWithOtherAttributesIsLookedAt() throws Exception {
        PolicyVersion policy = begun("object.size == 7");
        var ref = ObjectRef.current(TestNode.BUCKET, new ObjectKey("object-6"));
        var _ = node.cluster().store().copy(node.context(), new CopyRequest(ref, TestNode.BUCKET, ref.key(),
                Optional.of(ObjectAttributes.NONE), Set.of(), Optional.empty(), WriteCondition.ALWAYS));
        expect(policy, 1);
    }

    @Test
    void everythingIsReadForAnotherVersionAndAfterAMissingTarget() throws Exception {
        PolicyVersion policy = begun("object.size == 7");
        PolicyVersion next = new PolicyVersion(policy.policy(), 2);
        giveUp(planned().getFirst());
        Targets there = targets;
        targets = _ -> Optional.empty();
        assertThat(run(next, Reach.CHANGED, new ConcurrentSkipListSet<>()).problems()).hasSize(1);
        targets = there;
        Set<String> wanted = new ConcurrentSkipListSet<>();
        assertThat(run(next, Reach.CHANGED, wanted).passed()).isZero();
        assertThat(wanted).hasSize(1);
        wanted.clear();
        assertThat(run(next, Reach.CHANGED, wanted).problems()).isEmpty();
        assertThat(wanted).isEmpty();
    }

    @Test
    void everythingIsReadAgainAfterAMonth() throws Exception {
        PolicyVersion policy = begun("object.size == 1000");
        node.clock().advance(Duration.ofDays(29));
        assertThat(run(policy, Reach.CHANGED, new ConcurrentSkipListSet<>()).passed()).isEqualTo(30);
        node.clock().advance(Duration.ofDays(2));
        assertThat(run(policy, Reach.CHANGED, new ConcurrentSkipListSet<>()).passed()).isZero();
        node.clock().advance(Duration.ofDays(2));
        assertThat(run(policy, Reach.CHANGED, new ConcurrentSkipListSet<>()).passed()).isEqualTo(30);
        assertThat(node.directory().candidates()
                .page(node.bucket().ref(), CandidateFilter.ALL, Optional.empty(), 100)).hasSize(30);
    }

    /** Each of the 600 had its own statement, longer than the one before, until SQLite refused the next. */
    @Test
    void aPolicyWithHundredsOfAgesIsRepeatedToo() throws Exception {
        node.put("c500/due", new byte[7]);
        PolicyVersion policy = begun(IntStream.range(0, 20).mapToObj(rule -> IntStream.range(30 * rule, 30 * rule + 30)
                .mapToObj(i -> "(object.key.startsWith(\"c%d/\") && object.idle > duration(\"%dh\"))".formatted(i,
                        3 * i + 100))
                .collect(Collectors.joining(" || "))).toArray(String[]::new));
        node.clock().advance(Duration.ofHours(1599 - 48));
        Set<String> wanted = new ConcurrentSkipListSet<>();
        assertThat(run(policy, Reach.CHANGED, wanted).problems()).isEmpty();
        assertThat(wanted).isEmpty();
        node.clock().advance(Duration.ofHours(2));
        assertThat(run(policy, Reach.CHANGED, wanted).problems()).isEmpty();
        assertThat(wanted).singleElement().asString().startsWith("c500/due ");
    }

    /** Or nobody could pause or remove the policy until something is due. */
    @Test
    void aRunAsksWhetherItGoesOnAlsoWhileNothingIsDue() throws Exception {
        PolicyVersion policy = begun("object.size == 1000");
        node.clock().advance(Duration.ofDays(2));
        expect(policy, 0);
        int idle = asked(policy);
        node.put("new", new byte[1]);
        assertThat(asked(policy)).isGreaterThan(idle);
    }

    private int asked(PolicyVersion policy) throws Exception {
        var asked = new AtomicInteger();
        run(policy, node.clock().instant(), Reach.CHANGED, new ConcurrentSkipListSet<>(), new RunControl() {
            @Override
            public boolean shouldContinue() {
                return asked.incrementAndGet() > 0;
            }
        });
        return asked.get();
    }
}
