package io.spillway.tier.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Transitions.SharedPack;
import io.spillway.tier.fault.Failpoints.Side;
import io.spillway.tier.fault.Step;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Many small objects that travel as one remote object. Beside them, {@code k} is too large and travels alone. */
@Tag("slow")
class PacksTest extends EngineScenario {
    private static final int SMALL = 12;

    /** What clients have put, by key. */
    private final Map<String, byte[]> put = new TreeMap<>(Map.of("k", BYTES));
    private TestNode.Setup setup = super.setup().withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));

    @Override
    TestNode.Setup setup() {
        return setup;
    }

    /** Some are kept in the bucket's file, others are chunk files. */
    private void putSmall() throws Exception {
        for (int i = 0; i < SMALL; i++) {
            put("small-%02d".formatted(i), bytes(100 + i, 1 + i * 1_500));
        }
    }

    private void put(String key, byte[] bytes) throws Exception {
        node.put(key, bytes);
        put.put(key, bytes);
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

    private static String packOf(Location location) {
        return location instanceof Location.Both(var _, RemoteCopy copy)
                ? copy.key()
                : ((Location.Remote) location).copy().key();
    }

    @Test
    void manySmallObjectsAreOneRemoteObjectWithOneProof() throws Exception {
        putSmall();
        var asked = new AtomicInteger();
        faults.onStat((store, ref) -> {
            asked.incrementAndGet();
            return store.stat(ref);
        });

        tier();

        assertThat(remoteKeys()).as("one for k, one for all others").hasSize(2);
        assertThat(packOf(location("small-00"))).isEqualTo(packOf(location("small-11")));
        assertThat(asked).as("for k").hasValue(1);
        everythingReads();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location("small-00")).isInstanceOf(Location.Remote.class);
        assertThat(location("small-11")).isInstanceOf(Location.Remote.class);
        everythingReads();
        assertThat(notes()).isEmpty();
    }

    /** The log of this node takes entries of 256 KiB. */
    @Test
    @Tag("faults")
    void theLargestPackHasOneIntentOneUploadOneCommitAndOneRelease() throws Exception {
        node.delete("k");
        node.close();
        Queue<Step> steps = new ConcurrentLinkedQueue<>();
        node = TestNode.open(folder, setup.withPacks(new PackLimits(16 << 20, SharedPack.MAX_INTENTS, TestNode.DEAD))
                .withFailpoints((step, side) -> {
                    if (side == Side.AFTER && !step.name().matches("PLAN|BACKUP.*|NAMESPACE.*")) {
                        steps.add(step);
                    }
                }));
        try (ExecutorService clients = Executors.newFixedThreadPool(32)) {
            for (int i = 0; i < SharedPack.MAX_INTENTS; i++) {
                String key = "tiny-" + i;
                Future<?> _ = clients.submit(() -> {
                    node.put(key, bytes(1, 10));
                    return key;
                });
            }
        }

        tier();
        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(steps).containsExactly(Step.ATTEMPT, Step.PUT, Step.COMMIT, Step.SECOND_PROOF, Step.RELEASE);
        assertThat(location("tiny-4095")).isInstanceOf(Location.Remote.class);
        assertThat(node.read("tiny-4095")).isEqualTo(bytes(1, 10));
    }

    /** Alone, each would cost an upload of its own for ever. */
    @Test
    void whatCannotBeReadNowTravelsInAPackLater() throws Exception {
        for (int i = 0; i < 5; i++) {
            put("chunk-" + i, bytes(i, 20_000));
        }
        Path chunks = folder.resolve("volume/chunks");
        Path away = Files.move(chunks, folder.resolve("away"));
        Files.createFile(chunks);
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        assertThat(node.settle(now(), Duration.ofSeconds(2))).as("the disk cannot be read").isFalse();
        Files.delete(chunks);
        Files.move(away, chunks);

        assertThat(node.settle(now())).isTrue();

        Set<String> packs = new HashSet<>();
        for (int i = 0; i < 5; i++) {
            packs.add(packOf(location("chunk-" + i)));
        }
        assertThat(packs).hasSize(1);
        everythingReads();
    }

    @Test
    void packsThatCannotBeReadDoNotHideThatTheTargetFails() throws Exception {
        node.delete("k");
        for (int i = 0; i < 26; i++) {
            put("chunk-" + i, bytes(i, 20_100));
        }
        put("small-0", bytes(100, 2_000));
        put("small-1", bytes(101, 2_000));
        Path chunks = folder.resolve("volume/chunks");
        Files.move(chunks, folder.resolve("away"));
        Files.createFile(chunks);
        faults.onPut((_, _, _, _, _) -> {
            throw new CloudException.Unavailable("it is down", Duration.ZERO);
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);

        node.workUntil(() -> node.engine().alarms().stream().anyMatch(alarm -> alarm.toString().contains("paused")));
    }

    @Test
    void whatIsOverwrittenOrDeletedDuringTheUploadIsLeftOut() throws Exception {
        putSmall();
        node.delete("k");
        put.remove("k");
        duringUpload(() -> {
            put("small-03", OTHER);
            node.delete("small-04");
            put.remove("small-04");
        });

        tier();

        assertThat(location("small-03")).isInstanceOf(Location.Local.class);
        assertThat(location("small-05")).isInstanceOf(Location.Both.class);
        everythingReads();
        assertThat(node.settle(monthAhead())).isTrue();
        everythingReads();
    }

    @Test
    void aPackGoesWithTheLastOfItsObjects() throws Exception {
        String pack = smallOnesInOnePack();
        delete("small-00", "small-01");
        collectPastTheGrace();
        assertThat(remoteKeys()).as("the others need it").containsExactly(pack);
        assertThat(notes()).singleElement().isInstanceOf(GarbageNote.DeadBytes.class);
        everythingReads();

        delete(put.keySet().toArray(String[]::new));
        collectPastTheGrace();
        assertThat(remoteKeys()).isEmpty();
        assertThat(notes()).isEmpty();
    }

    @Test
    void deletedBytesLeaveThoughTheirNeighboursStay() throws Exception {
        putSmall();
        node.delete("k");
        put.remove("k");
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        String former = remoteKeys().getFirst();
        node.delete("small-04");
        put.remove("small-04");
        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("small-05").generation().key(),
                "test");
        assertThat(node.settle(now())).isTrue();
        collectPastTheGrace();
        assertThat(remoteKeys()).containsExactly(former);

        node.clock().advance(TestNode.DEAD);
        node.engine().collector().run();

        assertThat(remoteKeys()).as("backups still point to the old one").hasSize(2).contains(former);
        everythingReads();
        collectPastTheGrace();
        assertThat(remoteKeys()).hasSize(1).doesNotContain(former);
        assertThat(notes()).isEmpty();
        assertThat(location("small-00")).isInstanceOf(Location.Remote.class);
        everythingReads();
        put("later", bytes(9, 5_000));
        tier();
        assertThat(location("later")).as("moves go on").isInstanceOf(Location.Both.class);
    }

    /** Answers the pack, which has all of them alone. */
    private String smallOnesInOnePack() throws Exception {
        putSmall();
        delete("k");
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        return remoteKeys().getFirst();
    }

    private void delete(String... keys) throws Exception {
        for (String key : keys) {
            node.delete(key);
            put.remove(key);
        }
    }

    /** A folder's requests cost nothing. Each of the small ones is larger than the one before. */
    @Test
    void aPackIsRewrittenEarlyOnceMostOfItsBytesAreDead() throws Exception {
        String former = smallOnesInOnePack();
        delete("small-00", "small-01", "small-02", "small-03", "small-04", "small-05", "small-06");
        collectPastTheGrace();
        assertThat(remoteKeys()).as("most objects are dead, and most bytes alive").containsExactly(former);

        delete("small-11", "small-10");
        node.clock().advance(Duration.ofDays(3));
        delete("small-09");
        node.clock().advance(TestNode.GARBAGE_GRACE.minusDays(2));
        node.engine().collector().run();
        assertThat(remoteKeys()).as("its objects still die").containsExactly(former);

        node.clock().advance(Duration.ofDays(3));
        node.engine().collector().run();
        assertThat(packOf(location("small-07"))).doesNotEndWith(former);
        collectPastTheGrace();
        assertThat(remoteKeys()).hasSize(1).doesNotContain(former);
        assertThat(notes()).isEmpty();
        everythingReads();
    }

    @Test
    void deletedBytesThatCannotLeaveInTimeAreAnAlarm() throws Exception {
        String former = smallOnesInOnePack();
        delete("small-04");
        collectPastTheGrace();
        faults.onOpen((store, ref, range) -> {
            if (former.equals(ref.key().value())) {
                throw new CloudException.AccessDenied("the key may not read");
            }
            return store.open(ref, range);
        });
        node.clock().advance(TestNode.DEAD);
        node.engine().collector().run();
        assertThat(node.engine().alarms()).noneMatch(alarm -> alarm.message().contains("tier.erase-within"));
        node.clock().advance(Duration.ofHours(25));
        node.engine().collector().run();
        assertThat(node.engine().alarms()).anyMatch(alarm -> alarm.subject().endsWith(former)
                && alarm.message().contains("tier.erase-within") && alarm.message().contains("the key may not read"));

        faults.none();
        node.clock().advance(Duration.ofHours(25));
        node.engine().collector().run();
        assertThat(node.engine().alarms()).isEmpty();
        collectPastTheGrace();
        assertThat(remoteKeys()).hasSize(1).doesNotContain(former);
    }

    /** A download that ends with its object, as those of clouds may; one from a folder would go on. */
    private record CutWithItsPack(CloudContent content, Path pack) implements CloudContent {
        @Override
        public long length() {
            return content.length();
        }

        @Override
        public int read(ByteBuffer target) throws CloudException {
            if (!Files.exists(pack)) {
                throw new CloudException.Unavailable("the connection was reset", Duration.ofSeconds(1));
            }
            return content.read(target);
        }

        @Override
        public void close() {
            content.close();
        }
    }

    /** How a pack ends while somebody reads from it. */
    enum End {
        REWRITE, EVACUATION
    }

    /** A client that takes more than a week. */
    @ParameterizedTest
    @EnumSource
    void aReaderThatOutlastsItsPackGoesOnInTheNextOne(End end) throws Exception {
        node.close();
        setup = setup.withMetachunks(1 << 20).withPacks(new PackLimits(4 << 20, 100, TestNode.DEAD));
        node = TestNode.open(folder, setup);
        node.delete("k");
        put.remove("k");
        byte[] film = bytes(20, 900_000);
        put("film", film);
        put("small", bytes(21, 5_000));
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        String former = packOf(location("film"));
        assertThat(packOf(location("small"))).isEqualTo(former);
        faults.onOpen((store, ref, range) -> former.endsWith(ref.key().value())
                ? new CutWithItsPack(store.open(ref, range), file(former))
                : store.open(ref, range));
        ByteBuffer read = ByteBuffer.allocate(film.length);
        try (ObjectContent content = node.open("film")) {
            content.read(read.limit(ObjectContent.PREFERRED_BUFFER));

            if (end == End.REWRITE) {
                node.delete("small");
                put.remove("small");
                collectPastTheGrace();
                node.clock().advance(TestNode.DEAD);
                node.engine().collector().run();
            } else {
                node.empty(false);
                do {
                    assertThat(node.settle(now())).isTrue();
                } while (node.engine().loop().evacuate());
                node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
                assertThat(node.settle(monthAhead())).isTrue();
            }
            collectPastTheGrace();
            assertThat(file(former)).doesNotExist();

            read.limit(film.length);
            while (read.hasRemaining()) {
                assertThat(content.read(read)).isPositive();
            }
        }
        assertThat(read.array()).isEqualTo(film);
        everythingReads();
    }

    @Test
    void whatIsOverwrittenDuringTheUploadCountsAsDead() throws Exception {
        putSmall();
        node.delete("k");
        int overwritten = put.get("small-04").length;
        duringUpload(() -> put("small-04", bytes(1, 1)));

        tier();

        assertThat(node.directory().objects().page(node.bucket().ref(), 0, 10).getFirst().dead())
                .isEqualTo(overwritten);
    }

    @Test
    void whatWasDeadFromTheBeginningLeavesToo() throws Exception {
        putSmall();
        node.delete("k");
        put.remove("k");
        duringUpload(() -> {
            node.delete("small-04");
            put.remove("small-04");
        });
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        String former = remoteKeys().getFirst();
        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("small-00").generation().key(),
                "test");

        node.clock().advance(TestNode.DEAD.plusDays(1));
        node.engine().collector().run();
        collectPastTheGrace();

        assertThat(remoteKeys()).hasSize(1).doesNotContain(former);
        everythingReads();
        assertThat(node.settle(now())).isTrue();
        everythingReads();
    }

    @Test
    void anObjectOfSeveralMetachunksTravelsAlone() throws Exception {
        putSmall();
        put("two", bytes(8, TestNode.METACHUNK + 5));

        tier();

        assertThat(remoteKeys()).hasSize(3);
        assertThat(location("two")).isInstanceOf(Location.Both.class);
        assertThat(node.settle(monthAhead())).isTrue();
        everythingReads();
    }

    @Test
    void aPackThatComesTooLateIsNotPointedTo() throws Exception {
        putSmall();
        node.delete("k");
        put.remove("k");
        duringUpload(() -> node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1)));

        tier();

        assertThat(remoteKeys()).as("the late one, and the one that was sent again").hasSize(2);
        everythingReads();
        collectPastTheGrace();
        assertThat(remoteKeys()).hasSize(1);
        everythingReads();
    }

    @Test
    void aPackWhoseAnswerIsLostIsLookedUp() throws Exception {
        putSmall();
        node.delete("k");
        put.remove("k");
        faults.onNextPut((store, key, source, condition, journal) -> {
            StoredObject _ = store.put(key, source, condition, journal);
            throw new CloudException.OutcomeUnknown("the connection broke", null);
        });

        tier();

        assertThat(remoteKeys()).hasSize(1);
        everythingReads();
    }

    @Test
    void aPackForWhichTheTargetVouchesWronglyIsNotPointedTo() throws Exception {
        putSmall();
        node.delete("k");
        put.remove("k");
        faults.onNextPut((store, key, source, condition, journal) -> lying(
                store.put(key, source, condition, journal)));

        tier();

        assertThat(remoteKeys()).as("the first one, and those that were sent again").hasSizeGreaterThan(1);
        assertThat(location("small-07")).isInstanceOf(Location.Both.class);
        collectPastTheGrace();
        assertThat(remoteKeys()).containsExactlyInAnyOrderElementsOf(pointedTo());
        everythingReads();
    }

    /** What a target does to a pack before the local bytes of its objects go. */
    enum Loss {
        GONE {
            @Override
            void befall(Path pack) throws IOException {
                Files.delete(pack);
            }
        },
        ALTERED {
            @Override
            void befall(Path pack) throws IOException {
                byte[] bytes = Files.readAllBytes(pack);
                bytes[bytes.length / 2] ^= 1;
                Files.write(pack, bytes);
            }
        };

        abstract void befall(Path pack) throws IOException;
    }

    @ParameterizedTest
    @EnumSource
    void objectsWhosePackIsLostBeforeTheirReleaseStayHereAndMoveAnew(Loss loss) throws Exception {
        putSmall();
        tier();
        String lost = packOf(location("small-00"));
        loss.befall(file(lost));
        List<Alarm> meanwhile = new ArrayList<>();
        faults.onPut((store, key, source, condition, journal) -> {
            if (PackName.of(key).isPresent()) {
                meanwhile.addAll(node.engine().alarms());
            }
            return store.put(key, source, condition, journal);
        });

        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(meanwhile).anyMatch(alarm -> alarm.message().contains("moved again"));
        assertThat(node.engine().alarms()).as("they were moved anew").isEmpty();
        assertThat(location("small-00")).isInstanceOf(Location.Remote.class);
        assertThat(packOf(location("small-00"))).as("together again").isEqualTo(packOf(location("small-11")))
                .isNotEqualTo(lost);
        everythingReads();
        collectPastTheGrace();
        assertThat(remoteKeys()).containsExactlyInAnyOrderElementsOf(pointedTo());
        assertThat(notes()).isEmpty();
        everythingReads();
    }

    /** The last good bytes may be those in a pack that the target will have again tomorrow. */
    @Test
    void ofALostPackOnlyWhatIsWholeHereMovesAnew() throws Exception {
        put("chunk-1", bytes(1, 20_000));
        put("chunk-2", bytes(2, 20_000));
        put("inline", bytes(3, 2_000));
        tier();
        Path pack = file(packOf(location("inline")));
        Path away = Files.move(pack, folder.resolve("away"));
        damageLocalChunks();

        node.workUntilAlarm(monthAhead(), "both are kept");
        node.workUntil(monthAhead(), () -> location("inline") instanceof Location.Remote);
        assertThat(node.settle(monthAhead(), Duration.ofMillis(300))).isFalse();

        assertThat(location("chunk-1")).isInstanceOf(Location.Both.class);
        assertThat(packOf(location("inline"))).isNotEqualTo(packOf(location("chunk-1")));
        assertThat(node.engine().alarms()).anyMatch(alarm -> alarm.message().contains("both are kept"));
        Files.move(away, pack);
        assertThat(node.settle(monthAhead())).isTrue();
        everythingReads();
        assertThat(node.engine().alarms()).isEmpty();
    }

    private Path file(String pack) {
        return folder.resolve("target").resolve(pack + ".object");
    }

    private Set<String> pointedTo() throws Exception {
        Set<String> packs = new HashSet<>();
        for (String key : put.keySet()) {
            packs.add(packOf(location(key)).substring(TestNode.PREFIX.length()));
        }
        return packs;
    }

    @Test
    void packsThatDoNotArriveBecomeSmaller() throws Exception {
        putSmall();
        node.delete("k");
        put.remove("k");
        faults.onPut((store, key, source, condition, journal) -> {
            if (source.length() > 40_000) {
                throw new CloudException.OutcomeUnknown("timed out");
            }
            return store.put(key, source, condition, journal);
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);

        node.workUntil(() -> {
            node.clock().advance(Duration.ofHours(1));
            return isInTarget(location("small-11")) && isInTarget(location("small-00"));
        });

        everythingReads();
    }

    private static boolean isInTarget(Location location) {
        return location instanceof Location.Both || location instanceof Location.Remote;
    }

    @Test
    void packsComeBackOnceObjectsArriveAlone() throws Exception {
        putSmall();
        var failures = new AtomicInteger();
        faults.onPut((store, key, source, condition, journal) -> {
            failures.incrementAndGet();
            throw new CloudException.OutcomeUnknown("timed out");
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(() -> {
            node.clock().advance(Duration.ofHours(1));
            return failures.get() >= 48;
        });
        assertThat(remoteKeys()).isEmpty();
        faults.none();
        tier();
        assertThat(remoteKeys()).as("most of them alone").hasSizeGreaterThan(SMALL / 2);
        for (int i = 0; i < 6; i++) {
            put("later-" + i, bytes(i, 3_000));
        }

        tier();

        assertThat(packOf(location("later-0"))).isEqualTo(packOf(location("later-5")));
        everythingReads();
    }

    @Test
    void aHoldThatComesBeforeTheReleaseKeepsItsObjectsHereAndLetsTheOthersGo() throws Exception {
        putSmall();
        put("held/one", bytes(7, 9_000));
        var _ = node.engine().runs().run(new RunRequest(node.inForce(Policies.everything(1)), monthAhead(),
                RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(now())).isTrue();
        assertThat(location("held/one")).isInstanceOf(Location.Both.class);

        node.inForce(Policies.archive(2));
        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(location("held/one")).isInstanceOf(Location.Local.class);
        assertThat(location("small-01")).isInstanceOf(Location.Remote.class);
        everythingReads();
        collectPastTheGrace();
        everythingReads();
    }

    @Test
    void anObjectOfAPackIsRecalledAlone() throws Exception {
        putSmall();
        tier();
        assertThat(node.settle(monthAhead())).isTrue();

        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("small-07").generation().key(),
                "test");
        assertThat(node.settle(now())).isTrue();

        assertThat(location("small-07")).isInstanceOf(Location.Local.class);
        assertThat(notes()).singleElement()
                .isInstanceOfSatisfying(GarbageNote.RemoteBytes.class, note -> assertThat(note.wayBack()).isPresent());
        collectPastTheGrace();
        assertThat(notes()).singleElement().isInstanceOf(GarbageNote.DeadBytes.class);
        everythingReads();
    }

    static Stream<Arguments> steps() {
        return Stream.of(Arguments.of(Step.PLAN, Side.AFTER), Arguments.of(Step.ATTEMPT, Side.AFTER),
                Arguments.of(Step.PUT, Side.AFTER), Arguments.of(Step.COMMIT, Side.BEFORE),
                Arguments.of(Step.COMMIT, Side.AFTER), Arguments.of(Step.RELEASE, Side.AFTER));
    }

    /** Whatever comes after the step does not happen any more, until the node is opened again. */
    @ParameterizedTest
    @MethodSource("steps")
    void aNodeThatEndsAtAStepLosesNothing(Step step, Side side) throws Exception {
        node.close();
        var dead = new AtomicInteger();
        var plain = setup;
        setup = plain.withFailpoints((at, where) -> {
            if (dead.get() > 0 || (at == step && where == side)) {
                dead.incrementAndGet();
                throw new Ended();
            }
        });
        node = TestNode.open(folder, setup);
        putSmall();
        node.delete("k");
        put.remove("k");
        try {
            run(monthAhead(), RunRequest.Reach.EVERYTHING);
            for (int i = 0; i < 120 && dead.get() == 0; i++) {
                node.engine().loop().awaitRunMoves("archive", monthAhead(), Duration.ofSeconds(2));
            }
        } catch (Ended _) {
            // In the run itself.
        }
        assertThat(dead).as("the step is reached").hasPositiveValue();
        node.close();

        setup = plain;
        node = TestNode.open(folder, setup);
        everythingReads();
        tier();
        assertThat(node.settle(monthAhead())).isTrue();

        everythingReads();
        assertThat(location("small-02")).isInstanceOf(Location.Remote.class);
        collectPastTheGrace();
        everythingReads();
        assertThat(remoteKeys()).as("nothing is left that nobody needs").hasSize(1);
        for (String key : List.copyOf(put.keySet())) {
            node.delete(key);
        }
        collectPastTheGrace();
        assertThat(remoteKeys()).isEmpty();
        assertThatThrownBy(() -> node.read("small-02")).isInstanceOf(Exception.class);
    }

    /** The process is no more. */
    private static final class Ended extends Error {
        private static final long serialVersionUID = 1;
    }
}
