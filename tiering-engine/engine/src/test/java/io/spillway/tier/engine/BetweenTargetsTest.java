package io.spillway.tier.engine;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.RuleCount;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.RemoteObjects.RemoteUsage;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.fault.Failpoints.Side;
import io.spillway.tier.fault.Step;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.recall.RecallRequests.Answer;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Objects that are in the target {@code cold} go to {@code deep}: twelve small ones of one pack, and {@code k}, which is large. */
@Tag("slow")
class BetweenTargetsTest extends EngineScenario {
    private static final int SMALL = 12;

    private final Map<String, byte[]> put = new TreeMap<>(Map.of("k", BYTES));
    private TestNode.Setup setup = super.setup().withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));

    @Override
    TestNode.Setup setup() {
        return setup;
    }

    private void put(String key, byte[] bytes) throws Exception {
        node.put(key, bytes);
        put.put(key, bytes);
    }

    private void delete(String key) throws Exception {
        node.delete(key);
        put.remove(key);
    }

    private void putSmall() throws Exception {
        for (int i = 0; i < SMALL; i++) {
            put("small-%02d".formatted(i), bytes(100 + i, 1 + i * 1_500));
        }
    }

    /** All are in cold alone. */
    private void tierAll() throws Exception {
        putSmall();
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(targets()).containsExactly("cold");
    }

    private void evacuate() throws Exception {
        do {
            assertThat(node.settle(now())).isTrue();
        } while (node.engine().loop().evacuate());
    }

    private void everythingReads() throws Exception {
        assertThat(node.list()).containsExactlyElementsOf(put.keySet());
        for (Map.Entry<String, byte[]> object : put.entrySet()) {
            assertThat(node.read(object.getKey())).as(object.getKey()).isEqualTo(object.getValue());
        }
    }

    private Location location(String key) throws Exception {
        return node.directory().metachunks().of(node.bucket().ref(), node.candidate(key).generation()).orElseThrow()
                .getFirst().location();
    }

    /** Those that objects are read from; "here" for local bytes. */
    private Set<String> targets() throws Exception {
        Set<String> targets = new TreeSet<>();
        for (String key : put.keySet()) {
            targets.add(location(key) instanceof Location.Remote(RemoteCopy copy) ? copy.target() : "here");
        }
        return targets;
    }

    private static List<String> packs(CloudStore store) throws CloudException {
        return store.list("", ListCursor.START, 100).items().stream().map(item -> item.key().value())
                .filter(key -> key.endsWith(".pack")).toList();
    }

    /** The copies in cold are given up when those in deep have been proven again. */
    private void release() throws Exception {
        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).as("the last proofs").isTrue();
    }

    /** What every move between targets comes to. */
    private void coldIsEmptyInTheEnd() throws Exception {
        everythingReads();
        release();
        everythingReads();
        assertThat(packs(node.cloud())).as("backups may still point there").isNotEmpty();
        collectPastTheGrace();
        assertThat(packs(node.cloud())).isEmpty();
        assertThat(notes()).isEmpty();
        assertThat(node.directory().objects().usageByTarget(node.bucket().ref())).containsOnlyKeys("deep");
        Set<String> pointedTo = put.keySet().stream().map(key -> {
            try {
                return ((Location.Remote) location(key)).copy().key().substring(TestNode.PREFIX.length());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }).collect(Collectors.toSet());
        assertThat(packs(node.deep())).containsExactlyInAnyOrderElementsOf(pointedTo);
        everythingReads();
    }

    @Test
    void aTargetIsEmptiedIntoAnotherOnePackByPack() throws Exception {
        tierAll();
        AtomicInteger reads = new AtomicInteger();
        faults.onOpen((store, ref, range) -> {
            reads.incrementAndGet();
            return store.open(ref, range);
        });
        node.empty(false);
        evacuate();
        assertThat(reads).as("one for the pack, and one for each metachunk of k").hasValueLessThanOrEqualTo(5);
        assertThat(targets()).containsExactly("deep");
        assertThat(packs(node.deep())).hasSize(2);
        assertThat(node.stat("small-03").storageClass()).isEqualTo("DEEP");
        assertThat(notes()).as("cold keeps its copies until the last proof").isEmpty();
        coldIsEmptyInTheEnd();
    }

    @Test
    void aRecallBeforeTheLastProofTrustsNoCopyThatIsGone() throws Exception {
        tierAll();
        node.empty(false);
        evacuate();
        for (Listing.Item item : node.cloud().list("", ListCursor.START, 100).items()) {
            if (item instanceof Listing.Stored stored && item.key().value().endsWith(".pack")) {
                assertThat(node.cloud().delete(List.of(stored.ref()))).isNotEmpty();
            }
        }

        assertThat(node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("small-03"), "r1"))
                .isEqualTo(Answer.BUSY);

        assertThat(targets()).containsExactly("deep");
        everythingReads();
    }

    @Test
    void anAuditKnowsWhoseTheCopiesAreThatWaitForTheLastProof() throws Exception {
        tierAll();
        node.empty(false);
        evacuate();
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));

        node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();

        assertThat(node.engine().auditor().reports().getFirst())
                .satisfies(report -> assertThat(report.ended()).isPresent())
                .satisfies(report -> assertThat(report.count(Figure.UNOWNED)).isZero());
    }

    @Test
    void whatIsOverwrittenOrDeletedMeanwhileIsLeftOut() throws Exception {
        tierAll();
        node.empty(false);
        node.deepFaults().onNextPut((store, key, source, condition, journal) -> {
            StoredObject stored = store.put(key, source, condition, journal);
            try {
                put("small-03", OTHER);
                delete("small-04");
                delete("k");
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            return stored;
        });
        evacuate();
        everythingReads();
        assertThat(location("small-03")).isInstanceOf(Location.Near.class);
        delete("small-05");
        delete("small-03");
        assertThat(targets()).containsExactly("deep");
        coldIsEmptyAfterDeadBytes();
    }

    private void coldIsEmptyAfterDeadBytes() throws Exception {
        release();
        collectPastTheGrace();
        assertThat(packs(node.cloud())).isEmpty();
        node.clock().advance(TestNode.DEAD);
        node.engine().collector().run();
        collectPastTheGrace();
        assertThat(packs(node.deep())).hasSize(1);
        assertThat(notes()).isEmpty();
        everythingReads();
    }

    @Test
    void whatStillHasItsLocalBytesGoesFromHere() throws Exception {
        putSmall();
        tier();
        assertThat(location("small-02")).isInstanceOf(Location.Both.class);
        AtomicInteger reads = new AtomicInteger();
        faults.onOpen((store, ref, range) -> {
            reads.incrementAndGet();
            return store.open(ref, range);
        });
        node.empty(false);
        evacuate();
        assertThat(location("small-02")).isInstanceOfSatisfying(Location.Both.class,
                both -> assertThat(both.copy().target()).isEqualTo("deep"));
        assertThat(reads).hasValue(0);
        coldIsEmptyInTheEnd();
    }

    @Test
    void aTargetThatIsAwayMakesItWait() throws Exception {
        tierAll();
        node.empty(false);
        node.deepFaults().onPut((_, _, _, _, _) -> {
            throw new CloudException.Unavailable("it is away", Duration.ofSeconds(1));
        });
        assertThat(node.engine().loop().evacuate()).isTrue();
        // Once the target is paused, no run of a policy waits for it.
        boolean _ = node.settle(now(), Duration.ofSeconds(1));
        assertThat(targets()).containsExactly("cold");
        assertThat(node.engine().loop().evacuate()).as("more would only wait too").isFalse();
        everythingReads();
        node.deepFaults().none();
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("now the other one is away", Duration.ofSeconds(1));
        });
        node.clock().advance(Duration.ofHours(1));
        boolean _ = node.settle(now(), Duration.ofSeconds(1));
        assertThat(targets()).containsExactly("cold");
        faults.none();
        node.clock().advance(Duration.ofHours(1));
        evacuate();
        assertThat(targets()).containsExactly("deep");
        coldIsEmptyInTheEnd();
    }

    /** As an operator does who sees that the first one is dead. */
    @Test
    void anotherTargetMayBeNamedInTheMiddle() throws Exception {
        tierAll();
        anotherTargetIsNamed();
        assertThat(targets()).containsExactly("far");
        everythingReads();
    }

    @Test
    void whatHadItsLocalBytesStaysHereForItsRuleThen() throws Exception {
        putSmall();
        tier();
        anotherTargetIsNamed();
        assertThat(targets()).containsExactly("here");
        assertThat(node.candidate("small-02").intended()).isFalse();
        everythingReads();
    }

    private void anotherTargetIsNamed() throws Exception {
        node.empty(false);
        node.deepFaults().onPut((_, _, _, _, _) -> {
            throw new CloudException.AccessDenied("it is read-only");
        });
        assertThat(node.engine().loop().evacuate()).isTrue();
        boolean _ = node.settle(now(), Duration.ofSeconds(1));
        node.emptyInto("far");
        for (int i = 0; i < 20 && (i < 3 || targets().contains("cold")); i++) {
            boolean _ = node.settle(now(), Duration.ofSeconds(5));
            boolean _ = node.engine().loop().evacuate();
            // What was given up just now may have stood in the way.
            node.clock().advance(Duration.ofMinutes(1));
        }
        assertThat(node.settle(now())).isTrue();
    }

    private void deepLosesItsPacks() throws Exception {
        for (var item : node.deep().list("", ListCursor.START, 100).items()) {
            if (item.key().value().endsWith(".pack")) {
                node.deep().delete(List.of(((Listing.Stored) item).ref()));
            }
        }
    }

    @Test
    void aMissingPackRaisesNoAlarmForEachOfItsObjects() throws Exception {
        tierAll();
        for (var item : node.cloud().list("", ListCursor.START, 100).items()) {
            if (item.key().value().endsWith(".pack")) {
                node.cloud().delete(List.of(((Listing.Stored) item).ref()));
            }
        }
        for (String key : put.keySet()) {
            assertThatThrownBy(() -> node.read(key)).isInstanceOf(ObjectStoreException.Damaged.class);
        }
        node.empty(false);
        assertThat(node.engine().loop().evacuate()).isTrue();
        boolean _ = node.settle(now(), Duration.ofSeconds(5));

        assertThat(node.engine().alarms()).as("for each of two packs, one of reads and one of moves").hasSizeBetween(2,
                4);
        assertThat(node.engine().alarms()).anyMatch(alarm -> "cold".equals(alarm.damagedSource()));
    }

    /** Each attempt downloads from the source target, which costs money. */
    @Test
    void anEvacuationRetriesUnreadableObjectsWithABackoffUntilTheyAreRepaired() throws Exception {
        tierAll();
        faults.onOpen((_, ref, _) -> {
            throw new CloudException.NotFound(ref.key() + " is missing");
        });
        node.empty(false);

        int attempts = 0;
        for (int minute = 0; minute < 120; minute += 5) {
            for (int round = 0; round < 3 && node.engine().loop().evacuate(); round++) {
                assertThat(node.settle(now())).isTrue();
                attempts++;
            }
            node.clock().advance(Duration.ofMinutes(5));
        }
        assertThat(attempts).as("the attempts in two hours").isBetween(3, 20);
        assertThat(node.engine().alarms()).anyMatch(alarm -> "cold".equals(alarm.damagedSource()));

        faults.none();
        node.empty(true);
        assertThat(node.engine().loop().evacuate()).isFalse();
        node.empty(false);
        evacuate();
        assertThat(targets()).as("resuming retries at once").containsExactly("deep");
        everythingReads();
    }

    @Test
    void aCopyThatFailsItsLastProofIsLeftForTheFormerOne() throws Exception {
        tierAll();
        node.empty(false);
        evacuate();
        deepLosesItsPacks();
        release();
        everythingReads();
        assertThat(node.engine().alarms()).isNotEmpty();
        release();
        assertThat(targets()).containsExactly("deep");
        everythingReads();
        collectPastTheGrace();
        assertThat(packs(node.cloud())).isEmpty();
        everythingReads();
    }

    /** While they were away, nothing was alive beside the deleted bytes. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletedBytesLeaveAPackToWhichTheOthersHaveComeBack(boolean theyWereDue) throws Exception {
        tierAll();
        delete("k");
        delete("small-04");
        String former = ((Location.Remote) location("small-00")).copy().key().substring(TestNode.PREFIX.length());
        node.empty(false);
        evacuate();
        collectPastTheGrace();
        if (theyWereDue) {
            node.clock().advance(TestNode.DEAD);
            node.engine().collector().run();
        }
        deepLosesItsPacks();
        node.emptyNoMore();
        release();
        assertThat(targets()).containsExactly("cold");
        assertThat(packs(node.cloud())).containsExactly(former);

        node.clock().advance(TestNode.DEAD);
        node.engine().collector().run();
        collectPastTheGrace();
        assertThat(packs(node.cloud())).hasSize(1).doesNotContain(former);
        everythingReads();
    }

    @Test
    void aRecallComesFirst() throws Exception {
        tierAll();
        node.empty(false);
        evacuate();
        assertThat(node.engine().requestedRecalls().recall(node.bucket().ref(),
                node.candidate("small-07").generation().key(), "test"))
                .isEqualTo(Answer.PLANNED);
        assertThat(node.settle(now())).isTrue();
        assertThat(location("small-07")).isInstanceOf(Location.Near.class);
        everythingReads();
        delete("small-07");
        assertThat(targets()).containsExactly("deep");
        release();
        collectPastTheGrace();
        assertThat(packs(node.cloud())).isEmpty();
        everythingReads();
    }

    @Test
    void itIsPausedAndCalledOff() throws Exception {
        tierAll();
        node.empty(false);
        assertThat(node.engine().loop().evacuate()).isTrue();
        node.empty(true);
        assertThat(node.settle(now())).as("a pause holds nobody else up").isTrue();
        assertThat(node.engine().loop().evacuate()).isFalse();
        assertThat(targets()).containsExactly("cold");
        node.emptyNoMore();
        assertThat(node.settle(now())).isTrue();
        assertThat(targets()).containsExactly("cold");
        assertThat(packs(node.deep())).isEmpty();
        node.empty(false);
        evacuate();
        assertThat(targets()).containsExactly("deep");
        coldIsEmptyInTheEnd();
    }

    @Test
    void nothingNewComesToATargetThatIsEmptied() throws Exception {
        tierAll();
        put("later", bytes(9, 5_000));
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.empty(false);
        assertThat(node.settle(now())).isTrue();
        assertThat(location("later")).isInstanceOf(Location.Near.class);
        assertThat(run(monthAhead(), RunRequest.Reach.EVERYTHING).problems()).singleElement().asString()
                .contains("target cold is being emptied");
        evacuate();
        assertThat(run(monthAhead(), RunRequest.Reach.EVERYTHING).problems()).as("nor comes anything back").hasSize(1);
        assertThat(location("small-01")).isInstanceOfSatisfying(Location.Remote.class,
                remote -> assertThat(remote.copy().target()).isEqualTo("deep"));
    }

    /** A month in cold, then deep. */
    private static PolicyVersion steps() {
        return Policies.version(2, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - name: old
                    when: 'object.size > 0'
                    timeline:
                      - { after: days(30), tier: cold }
                      - { after: days(180), tier: deep }
                """);
    }

    /** The latest step decides, also for what has met none before. */
    @Test
    void aTimelineMovesWhatIsInAnotherTarget() throws Exception {
        tierAll();
        PolicyVersion steps = node.inForce(steps());
        assertThat(node.engine().runs().run(new RunRequest(steps, monthAhead(), RunRequest.Reach.EVERYTHING)).rules())
                .allSatisfy(rule -> assertThat(rule.planned()).isZero());
        put("never-in-cold", bytes(30, 9_000));
        node.clock().advance(Duration.ofDays(181));
        var report = node.engine().runs().run(new RunRequest(steps, now(), RunRequest.Reach.CHANGED));
        assertThat(report.rules()).extracting(RuleCount::planned).containsExactlyInAnyOrder(0L, SMALL + 2L);
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(targets()).containsExactly("deep");
        assertThat(node.directory().objects().usageByTarget(node.bucket().ref()).get("deep"))
                .extracting(RemoteUsage::objects)
                .isEqualTo(SMALL + 2L);
        coldIsEmptyInTheEnd();
    }

    static Stream<Arguments> points() {
        return Stream.of(Arguments.of(Step.PUT, Side.AFTER), Arguments.of(Step.COMMIT, Side.AFTER),
                Arguments.of(Step.RELEASE, Side.AFTER));
    }

    static Stream<Arguments> theOthers() {
        List<Object[]> some = points().map(Arguments::get).toList();
        return Stream.of(Step.PLAN, Step.ATTEMPT, Step.PUT, Step.UPLOADED, Step.PROOF, Step.COMMIT, Step.BACKUP_RECORD,
                Step.SECOND_PROOF, Step.RELEASE, Step.REMOVE, Step.SETTLE)
                .flatMap(step -> Stream.of(Side.values()).map(side -> Arguments.of(step, side)))
                .filter(point -> some.stream().noneMatch(one -> Arrays.equals(one, point.get())));
    }

    @ParameterizedTest
    @MethodSource("theOthers")
    @Tag("faults") // They take two minutes.
    void norDoesOneThatEndsAtAnother(Step step, Side side) throws Exception {
        aNodeThatEndsAtAStepLosesNothing(step, side);
    }

    /** Whatever comes after the step does not happen any more, until the node is opened again. */
    @ParameterizedTest
    @MethodSource("points")
    void aNodeThatEndsAtAStepLosesNothing(Step step, Side side) throws Exception {
        tierAll();
        node.empty(false);
        node.close();
        AtomicInteger dead = new AtomicInteger();
        TestNode.Setup plain = setup;
        setup = plain.withFailpoints((at, where) -> {
            if (dead.get() > 0 || (at == step && where == side)) {
                dead.incrementAndGet();
                throw new Ended();
            }
        });
        node = TestNode.open(folder, setup);
        try {
            var _ = node.engine().loop().evacuate();
            for (int i = 0; i < 600 && dead.get() == 0; i++) {
                node.engine().loop().awaitRunMoves("archive", now(), Duration.ofMillis(300));
                node.clock().advance(TestNode.GARBAGE_GRACE);
                if (i > 2) {
                    node.engine().collector().run();
                }
            }
        } catch (Ended _) {
            // In this thread.
        }
        assertThat(dead).as("the step is reached").hasPositiveValue();
        node.close();
        setup = plain;
        node = TestNode.open(folder, setup);
        everythingReads();
        evacuate();
        assertThat(targets()).containsExactly("deep");
        release();
        collectPastTheGrace();
        everythingReads();
        assertThat(packs(node.cloud())).isEmpty();
        assertThat(packs(node.deep())).as("nothing is left that nobody needs").hasSize(2);
        assertThat(notes().stream().filter(GarbageNote.RemoteBytes.class::isInstance)).isEmpty();
    }

    /** The process is no more. */
    private static final class Ended extends Error {
        private static final long serialVersionUID = 1;
    }
}
