package io.spillway.tier.engine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.tier.audit.AuditReport;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.fault.Failpoints.Side;
import io.spillway.tier.fault.Step;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.NativeTarget;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestClock;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Objects stand in a target under their own names, where each write is a version and others may write too. */
@Tag("slow")
class NativeLayoutTest extends EngineScenario {
    private static final CloudKey K = new CloudKey("objects/raw-2026/k");

    private final TestClock clock = new TestClock();
    private final NativeTarget target = new NativeTarget(clock);
    private TestNode.Setup setup = on(target);

    private TestNode.Setup on(NativeTarget bucket) {
        TestNode.Setup plain = super.setup();
        return new TestNode.Setup(bucket, clock, plain.failpoints(), faults)
                .withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));
    }

    @Override
    TestNode.Setup setup() {
        return setup;
    }

    private void release() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
    }

    /** Versions of objects, newest first. */
    private List<StoredObject> versions(CloudKey key) throws Exception {
        List<Listing.Item> items = node.cloud().list(key.value(), ListCursor.START, 1000).items();
        return items.stream().filter(item -> item.key().equals(key)).map(item -> {
            try {
                return node.cloud().stat(((Listing.Stored) item).ref().ref());
            } catch (CloudException e) {
                throw new IllegalStateException(e);
            }
        }).toList();
    }

    private byte[] fetched(CloudRef ref) throws Exception {
        try (CloudContent content = node.cloud().open(ref, ReadRange.WHOLE)) {
            var bytes = ByteBuffer.allocate((int) content.length());
            while (bytes.hasRemaining()) {
                assertThat(content.read(bytes)).isPositive();
            }
            return bytes.array();
        }
    }

    private List<String> natives() throws Exception {
        return node.cloud().list("objects/", ListCursor.START, 1000).items().stream().map(item -> item.key().value())
                .toList();
    }

    private void collectEverything() throws Exception {
        clock.advance(TestNode.GARBAGE_GRACE.plusHours(1));
        for (int i = 0; i < 3; i++) {
            node.engine().collector().run();
            clock.advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        }
    }

    private StoredObject somebodyPuts(CloudKey key) throws Exception {
        return node.cloud().put(key, new BytesSource(OTHER), PutCondition.ALWAYS, new InMemoryUploadJournal());
    }

    /** Large ones, of several metachunks, and small ones, which travel together elsewhere. */
    @Test
    void objectsStandUnderTheirOwnNamesWithTheirOwnBytes() throws Exception {
        node.put("a b/ü.txt", OTHER);
        node.put("small", new byte[]{1, 2, 3});
        release();
        assertThat(natives()).containsExactly("objects/raw-2026/a b/ü.txt", K.value(), "objects/raw-2026/small");
        assertThat(remoteKeys()).isEmpty();
        assertThat(fetched(CloudRef.newest(K))).isEqualTo(BYTES);
        assertThat(fetched(CloudRef.newest(new CloudKey("objects/raw-2026/small")))).containsExactly(1, 2, 3);
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(node.read("a b/ü.txt")).isEqualTo(OTHER);
        assertThat(node.read("small")).containsExactly(1, 2, 3);
    }

    @Test
    void theTypeAndMetadataOfAnObjectGoWithIt() throws Exception {
        var attributes = new ObjectAttributes(Map.of("content-type", "text/csv"), Map.of("colour", "blue"));
        node.cluster().store().put(node.context(), new PutRequest(TestNode.BUCKET, new ObjectKey("k"), attributes,
                Set.of(), Optional.empty(), WriteCondition.ALWAYS), new io.spillway.tier.node.BytesSource(OTHER));
        var sent = new AtomicReference<>(CloudLabel.NONE);
        faults.onNextPut((store, key, source, condition, journal) -> {
            sent.set(source.label());
            return store.put(key, source, condition, journal);
        });
        tier();
        assertThat(sent.get().headers()).containsEntry("content-type", "text/csv");
        assertThat(sent.get().metadata()).containsEntry("colour", "blue");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a//b", "/a", "a/", "../a", "a/./b", "a\\b", "a\nb", "a\ufffe", "\uffff"})
    void whatCannotStandUnderItsNameTravelsAsAPack(String key) throws Exception {
        node.put(key, OTHER);
        release();
        assertThat(natives()).containsExactly(K.value());
        assertThat(remoteKeys()).hasSize(1);
        assertThat(node.read(key)).isEqualTo(OTHER);
    }

    /** Its owner chose what the target does not take; the objects of others go on. */
    @ParameterizedTest
    @ValueSource(ints = {1_000, 300_000})
    void whatTheTargetRefusesUnderItsNameTravelsAsAPack(int length) throws Exception {
        byte[] bytes = bytes(3, length);
        node.put("refused", bytes);
        AtomicInteger refusals = new AtomicInteger();
        AtomicInteger packs = new AtomicInteger();
        faults.onPut((store, key, source, condition, journal) -> {
            if (key.value().endsWith("/refused")) {
                refusals.incrementAndGet();
                throw new CloudException.Refused("storing", "too many headers");
            }
            if (key.value().endsWith(".pack") && packs.incrementAndGet() == 1) {
                throw new CloudException.OutcomeUnknown("no answer");
            }
            return store.put(key, source, condition, journal);
        });
        release();
        assertThat(refusals).hasValue(1);
        assertThat(natives()).containsExactly(K.value());
        assertThat(remoteKeys()).hasSize(1);
        assertThat(node.read("refused")).isEqualTo(bytes);
        assertThat(node.engine().alarms()).isEmpty();
        collectEverything();
        assertThat(notes()).isEmpty();
    }

    @Test
    void anUploadThatFailsItsReadBackIsReplacedAndRemoved() throws Exception {
        var damaged = new AtomicReference<CloudRef>();
        faults.onNextPut((store, key, source, condition, journal) -> {
            damaged.set(store.put(key, source, condition, journal).ref().ref());
            throw new CloudException.OutcomeUnknown("no answer");
        });
        faults.onStat((store, ref) -> {
            if (ref.equals(damaged.get())) {
                throw new CloudException.Corrupt("the read-back found other bytes");
            }
            return store.stat(ref);
        });
        release();
        collectEverything();
        faults.none();
        assertThat(versions(K)).singleElement().extracting(kept -> kept.ref().ref()).isNotEqualTo(damaged.get());
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aTargetThatRefusesEverythingIsPaused() throws Exception {
        faults.onPut((_, _, _, _, _) -> {
            throw new CloudException.Refused("storing", "a cap is reached");
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(() -> !node.engine().alarms().isEmpty());
        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).startsWith("paused: ").contains("a cap is reached"));
        faults.none();
        clock.advance(Duration.ofHours(1));
        release();
        assertThat(natives()).containsExactly(K.value());
    }

    /** A user may give an object the name of a pack, or of a backup, below a bucket that looks like a part of it. */
    @Test
    void aNameThatLooksLikeOneOfOursIsStillTheObjects() throws Exception {
        String container = node.bucket().ref().value();
        String pack = TestNode.CLUSTER + "/2026/12/21/" + "a".repeat(32) + "-1.pack";
        String backup = TestNode.CLUSTER + "/backups/" + container + "/" + "1".repeat(19) + "-1-1.sqlite";
        node.put(pack, OTHER);
        node.put(backup, BYTES);
        node.put(backup.replace("-1-1", "-1-2"), BYTES);
        release();
        assertThat(node.read(pack)).isEqualTo(OTHER);
        node.delete(backup);
        collectEverything();
        assertThat(natives()).hasSize(3).doesNotContain("objects/raw-2026/" + backup);
        assertThat(node.read(backup.replace("-1-1", "-1-2"))).isEqualTo(BYTES);
    }

    @Test
    void aFormerVersionGoesAfterItsGraceAndLeavesTheNewOne() throws Exception {
        release();
        node.put("k", OTHER);
        release();
        assertThat(versions(K)).hasSize(2);
        assertThat(fetched(CloudRef.newest(K))).isEqualTo(OTHER);
        collectEverything();
        assertThat(versions(K)).hasSize(1);
        assertThat(node.read("k")).isEqualTo(OTHER);
        assertThat(notes()).isEmpty();
        node.delete("k");
        collectEverything();
        assertThat(natives()).isEmpty();
    }

    /** All accounts share the collector, and one of them may write a key very often. */
    @Test
    void eachVersionIsAskedForItsMarkOnceInAPass() throws Exception {
        int versions = 8;
        for (int i = 0; i < versions; i++) {
            node.put("k", bytes(i, 1_000));
            release();
        }
        node.delete("k");
        AtomicInteger asked = new AtomicInteger();
        faults.onStat((store, ref) -> {
            asked.addAndGet(ref.key().equals(K) ? 1 : 0);
            return store.stat(ref);
        });
        clock.advance(TestNode.GARBAGE_GRACE.plusHours(1));
        node.engine().collector().run();
        assertThat(natives()).isEmpty();
        assertThat(asked).hasValueLessThanOrEqualTo(versions);
    }

    @Test
    void whatOthersPutUnderTheNameIsNeitherReadNorRemoved() throws Exception {
        StoredObject before = somebodyPuts(K);
        release();
        StoredObject after = somebodyPuts(K);
        assertThat(node.read("k")).isEqualTo(BYTES);
        node.delete("k");
        collectEverything();
        assertThat(versions(K)).containsExactly(after, before);
    }

    /** The second is sent in parts. */
    @ParameterizedTest
    @ValueSource(ints = {1_000, 300_000})
    void anUploadWithoutAnswerIsFoundByItsMark(int length) throws Exception {
        byte[] bytes = bytes(7, length);
        node.put("k", bytes);
        faults.onNextPut((store, key, source, condition, journal) -> {
            store.put(key, source, condition, new InMemoryUploadJournal());
            store.put(key, source, condition, new InMemoryUploadJournal());
            store.put(key, new BytesSource(bytes), condition, new InMemoryUploadJournal());
            throw new CloudException.OutcomeUnknown("no answer");
        });
        release();
        assertThat(node.read("k")).isEqualTo(bytes);
        assertThat(notes()).isEmpty();
        assertThat(versions(K)).as("its twin is gone, and what somebody else put is there").hasSize(2)
                .filteredOn(version -> version.mark().isEmpty()).hasSize(1);
    }

    /** It comes when the next attempt has long been committed, under the same name. */
    @Test
    void aLateArrivalIsRemovedAndTheObjectStays() throws Exception {
        var late = new AtomicReference<CloudSource>();
        faults.onNextPut((_, _, source, _, _) -> {
            late.set(source);
            throw new CloudException.OutcomeUnknown("no answer");
        });
        release();
        assertThat(notes()).hasSize(1);
        node.cloud().put(K, late.get(), PutCondition.ALWAYS, new InMemoryUploadJournal());
        assertThat(versions(K)).hasSize(2);
        collectEverything();
        assertThat(versions(K)).hasSize(1);
        assertThat(notes()).isEmpty();
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void anObjectThatIsOverwrittenDuringItsUploadLeavesNothing() throws Exception {
        duringUpload(() -> node.put("k", OTHER));
        tier();
        assertThat(location()).isInstanceOf(Location.Local.class);
        release();
        collectEverything();
        assertThat(versions(K)).hasSize(1);
        assertThat(fetched(CloudRef.newest(K))).isEqualTo(OTHER);
        assertThat(notes()).isEmpty();
    }

    /** As S3 answers once versioning was suspended: the next write would replace this one. */
    @Test
    void anObjectWithoutAVersionIsNotReliedOn() throws Exception {
        faults.onPut((store, key, source, condition, journal) -> {
            StoredObject stored = store.put(key, source, condition, journal);
            return new StoredObject(key, Optional.of("null"), stored.etag(), stored.length(), stored.evidence(),
                    stored.modified(), stored.mark(), Optional.empty());
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(() -> !node.engine().alarms().isEmpty());
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("keeps no versions"));

        // The bucket keeps versions again, and still has that object under the name "null".
        AtomicBoolean sentAgain = new AtomicBoolean();
        faults.onPut((store, key, source, condition, journal) -> {
            sentAgain.set(true);
            return store.put(key, source, condition, journal);
        });
        faults.onStat((store, ref) -> {
            StoredObject stored = store.stat(ref);
            return sentAgain.get()
                    ? stored
                    : new StoredObject(stored.key(), Optional.of("null"), stored.etag(), stored.length(),
                            stored.evidence(), stored.modified(), stored.mark(), Optional.empty());
        });
        clock.advance(Duration.ofHours(1));
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
    }

    /** A repeated request may bring an object twice without anybody's knowledge. */
    @Test
    void anAuditTellsTwinsFromWhatOthersPut() throws Exception {
        var twin = new AtomicReference<CloudSource>();
        faults.onNextPut((store, key, source, condition, journal) -> {
            twin.set(source);
            store.put(key, source, condition, new InMemoryUploadJournal());
            return store.put(key, source, condition, journal);
        });
        release();
        somebodyPuts(K);
        somebodyPuts(new CloudKey("objects/raw-2026/theirs"));
        clock.advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();
        AuditReport report = node.engine().auditor().reports().getFirst();
        assertThat(report.count(Figure.OBJECTS)).isEqualTo(1);
        assertThat(report.count(Figure.UNOWNED)).as("the twin").isEqualTo(1);
        assertThat(report.count(Figure.FOREIGN)).isEqualTo(2);
        assertThat(report.troubles()).isEmpty();
        node.delete("k");
        collectEverything();
        assertThat(versions(K)).as("the twin goes with its object").singleElement()
                .satisfies(left -> assertThat(left.mark()).isEmpty());
    }

    @Test
    void aTargetWithNativeObjectsCanBeEmptied() throws Exception {
        node.put("small", OTHER);
        node.put("smaller", new byte[10]);
        release();
        node.empty(false);
        do {
            assertThat(node.settle(now())).isTrue();
        } while (node.engine().loop().evacuate());
        clock.advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
        collectEverything();
        assertThat(natives()).isEmpty();
        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(node.read("small")).isEqualTo(OTHER);
    }

    @Test
    void objectsComeFromAnotherTargetUnderTheirOwnNames() throws Exception {
        node.put("small", OTHER);
        node.inForce(Policies.version(1, POLICY.formatted("deep")));
        move(1);
        node.inForce(Policies.version(2, POLICY.formatted("cold")));
        move(2);
        assertThat(natives()).containsExactly(K.value(), "objects/raw-2026/small");
        assertThat(fetched(CloudRef.newest(K))).isEqualTo(BYTES);
        assertThat(node.read("small")).isEqualTo(OTHER);
    }

    /** Whoever reads the bucket is to see the current version, however late an old one comes there. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOldVersionNeverHidesTheCurrentOne(boolean overtaken) throws Exception {
        node.cluster().store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        Generation old = node.candidate("k").generation();
        node.put("k", OTHER);
        if (overtaken) {
            faults.onNextPut((store, key, source, condition, journal) -> {
                // The current one comes to stand there while the old one is on its way.
                plan(current());
                long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
                while (!isThere() && System.nanoTime() - end < 0) {
                    Thread.onSpinWait();
                }
                return store.put(key, source, condition, journal);
            });
        } else {
            plan(current());
            assertThat(node.settle(now())).isTrue();
        }
        plan(old);
        assertThat(node.settle(now())).isTrue();
        assertThat(isThere()).isTrue();

        collectEverything();
        assertThat(fetched(CloudRef.newest(K))).isEqualTo(OTHER);
        assertThat(remoteKeys()).as("the old one travelled as a pack").hasSize(1);
        assertThat(node.read("k")).isEqualTo(OTHER);
        assertThat(node.read(TestNode.ref("k").atVersion(old.version()))).isEqualTo(BYTES);
    }

    private Generation current() {
        try {
            return node.candidate("k").generation();
        } catch (ObjectStoreException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean isThere() {
        try {
            return node.candidate("k").target().isPresent();
        } catch (ObjectStoreException e) {
            throw new IllegalStateException(e);
        }
    }

    private void plan(Generation version) {
        try {
            assertThat(node.directory().transitions().plan(node.bucket().ref(), new Cause.ByRequest("test", now()),
                    new Movement.Tier("cold", node.cloud().identity().fingerprint(), "COLD", Duration.ZERO),
                    Map.of(new IntentId(
                            HexId.timeOrdered(now().toEpochMilli(), new Random(version.length()))), version))
                    .stream().findFirst())
                    .isPresent();
        } catch (ObjectStoreException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: archive
            applies: { account: default, containers: ["raw-*"] }
            rules:
              - { name: old, when: 'object.age > days(30)', then: { tier: %s } }
            """;

    private void move(int version) throws Exception {
        String to = version == 1 ? "deep" : "cold";
        node.engine().runs().run(new RunRequest(
                node.inForce(Policies.version(version, POLICY.formatted(to))), monthAhead(),
                RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(now())).isTrue();
        clock.advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
    }

    /** The process is no more. */
    private static final class Ended extends Error {
        private static final long serialVersionUID = 1;
    }

    static Stream<Arguments> steps() {
        return Stream.of(Step.ATTEMPT, Step.PUT, Step.UPLOADED, Step.PROOF, Step.VERIFIED, Step.COMMIT,
                Step.SECOND_PROOF, Step.RELEASE, Step.REMOVE, Step.SETTLE)
                .flatMap(step -> Stream.of(Side.values()).map(side -> Arguments.of(step, side)));
    }

    @Test
    void aNodeThatEndsWhenItsObjectStandsLosesAndLeavesNothing() throws Exception {
        endsAt(Step.PUT, Side.AFTER);
    }

    @ParameterizedTest
    @MethodSource("steps")
    @Tag("faults")
    void aNodeThatEndsAtAnyStepLosesAndLeavesNothing(Step step, Side side) throws Exception {
        endsAt(step, side);
    }

    private void workUntilDoneOr(AtomicBoolean ended, Instant instant) throws Exception {
        node.workUntil(instant, () -> ended.get() || node.settle(instant, Duration.ofMillis(20)));
    }

    private void endsAt(Step step, Side side) throws Exception {
        release();
        node.put("k", OTHER);
        AtomicBoolean ended = new AtomicBoolean();
        reopen(on(target).withFailpoints((at, where) -> {
            if (ended.get() || at == step && where == side) {
                ended.set(true);
                throw new Ended();
            }
        }));
        try {
            run(monthAhead(), RunRequest.Reach.EVERYTHING);
            workUntilDoneOr(ended, now());
            workUntilDoneOr(ended, monthAhead());
            collectEverything();
        } catch (Ended _) {
            // As it was meant to.
        }
        assertThat(ended).as("the story leads there").isTrue();

        reopen(on(target));
        assertThat(node.read("k")).isEqualTo(OTHER);
        release();
        assertThat(node.read("k")).isEqualTo(OTHER);
        collectEverything();
        assertThat(node.read("k")).isEqualTo(OTHER);
        assertThat(versions(K)).hasSize(1);
        assertThat(notes()).isEmpty();
    }

    private void reopen(TestNode.Setup next) throws Exception {
        node.close();
        setup = next;
        node = TestNode.open(folder, setup);
    }

    @Test
    void ciphertextNeverStandsUnderTheNameOfItsObject() throws Exception {
        node.put("k", new byte[300_000]);
        node.put("secret", new byte[300_000], new Encryption.Request(Optional.of(Encryption.CUSTOMER),
                Optional.of(new SecretKeySpec(new byte[32], "AES")), Optional.empty()));
        release();
        assertThat(node.stat("secret").storageClass()).isNotEqualTo("STANDARD");
        assertThat(natives()).containsExactly(K.value());
    }

    @Test
    void aRenamedObjectOutlivesANewOneUnderItsOldName() throws Exception {
        duringUpload(() -> node.rename("k", "renamed"));
        release();
        node.put("k", OTHER);
        release();
        node.delete("k");
        collectEverything();
        assertThat(natives()).containsExactly(K.value());
        assertThat(node.read("renamed")).isEqualTo(BYTES);
        node.delete("renamed");
        collectEverything();
        assertThat(natives()).isEmpty();
    }
}
