package io.spillway.tier.engine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.store.ClusterObjectStore;
import io.spillway.cluster.store.LocalNode;
import io.spillway.cluster.store.RestoreEvents;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.ArchivingCloud;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A target whose packs cannot be read until they are restored, which takes five hours. */
class ArchiveClassTest extends EngineScenario {
    private static final Duration TAKES = Duration.ofHours(5);
    private static final int SMALL = 5;

    private final TestNode.Setup plain = TestNode.Setup.plain();
    private final ArchivingCloud cloud = new ArchivingCloud(plain.clock(), TAKES);

    @Override
    TestNode.Setup setup() {
        return plain.withArchive(cloud).withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));
    }

    private void archived() throws Exception {
        for (int i = 0; i < SMALL; i++) {
            node.put("small-" + i, bytes(i, 1_000 + i));
        }
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(remoteKeys()).hasSize(2);
        assertThat(location("small-0")).isInstanceOf(Location.Remote.class);
    }

    private Location location(String key) throws Exception {
        return node.directory().metachunks().of(node.bucket().ref(), node.candidate(key).generation()).orElseThrow()
                .getFirst().location();
    }

    private Optional<Restoration> restoration(String key) throws Exception {
        return node.cluster().store().restoration(node.context(), ref(key));
    }

    private Optional<Restoration> restore(String key, int days) throws Exception {
        return node.cluster().store().restore(node.context(), ref(key), days, Speed.STANDARD);
    }

    private static ObjectRef ref(String key) {
        return ObjectRef.current(TestNode.BUCKET, new ObjectKey(key));
    }

    private void pass(Duration time) {
        node.clock().advance(time);
        node.engine().restores().pollRestores();
    }

    @Test
    void theTargetIsAskedLessAndLessOftenWhetherARestoreIsDone() throws Exception {
        archived();
        restore("k", 1);

        assertThat(pollsDuring(Duration.ofMinutes(1))).as("the first minute").isBetween(5, 12);
        assertThat(pollsDuring(Duration.ofMinutes(119))).as("until two hours are over").isBetween(15, 25);
        assertThat(pollsDuring(Duration.ofMinutes(150))).as("then every half an hour").isBetween(4, 6);
        assertThat(pollsDuring(Duration.ofMinutes(61))).as("until it is done").isBetween(1, 2);
        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(pollsDuring(Duration.ofHours(1))).isZero();
    }

    /** The engine looks every five seconds meanwhile. */
    private int pollsDuring(Duration time) {
        int before = cloud.polls();
        for (long second = 0; second < time.toSeconds(); second += 5) {
            pass(Duration.ofSeconds(5));
        }
        return cloud.polls() - before;
    }

    @Test
    void aRestoreRaisesEventsForTheObjectsThatWereAskedFor() throws Exception {
        archived();
        var directory = node.cluster().directory();
        directory.propose(new FileCommand.SetNotifications(node.bucket().ref(), List.of(new NotificationRule("r",
                NotificationRule.Kind.QUEUE, "arn:spillway:sqs:::hook", "hook", List.of("s3:ObjectRestore:*"), "small",
                "")))).applied();
        directory.changeLog().follow("test", node.bucket().ref());
        restore("small-1", 1);
        restore("k", 1);
        assertThat(events()).containsExactly("ObjectRestore:Post small-1");

        pass(TAKES.plusHours(1));
        assertThat(events()).containsExactly("ObjectRestore:Post small-1", "ObjectRestore:Completed small-1");
        assertThat(events()).hasSize(2);
    }

    @Test
    void theLimitOfEventsCountsNoRepeatAndRefusesBeforeTheTargetIsAsked() throws Exception {
        archived();
        var cluster = node.cluster();
        cluster.directory()
                .propose(new FileCommand.SetNotifications(node.bucket().ref(), List.of(new NotificationRule("r",
                        NotificationRule.Kind.QUEUE, "arn:spillway:sqs:::hook", "hook", List.of("s3:ObjectRestore:*"),
                        "", ""))))
                .applied();
        // So many rows would take minutes to pass the log.
        var rows = new StateStore.InMemoryStateStore();
        IntStream.range(2, 50_000).forEach(i -> rows.save("restore-event/" + i, ""));
        var events = new RestoreEvents(
                new LocalNode(null, cluster.directory(), null, null, null, null, null, node.clock(), null), rows);
        events.refreshPendingCount();
        ((ClusterObjectStore) cluster.store()).setRestoreEvents(events);

        for (String key : List.of("small-1", "small-1", "small-2", "small-1")) {
            restore(key, 1);
        }
        assertThatExceptionOfType(ObjectStoreException.Unavailable.class).isThrownBy(() -> restore("k", 1));
        assertThat(restoration("k")).isEmpty();
        assertThat(cloud.requests()).hasSize(1);
    }

    private List<String> events() throws Exception {
        node.cluster().restoreEvents().announceCompleted();
        var feed = (ChangeLog.Feed.Changes<ChangeLog.Change>) node.cluster().directory().changeLog().read("test",
                node.bucket().ref(), 10);
        return feed.changes().stream().flatMap(change -> change.event().stream()
                .map(event -> event.eventName() + " " + change.slot().orElseThrow().key())).toList();
    }

    @Test
    void movesReadNothingFromThere() throws Exception {
        archived();

        assertThat(cloud.requests()).isEmpty();
        assertThat(node.engine().alarms()).isEmpty();
        assertThat(node.stat("small-0").storageClass()).isEqualTo("GLACIER");
        assertThatExceptionOfType(ObjectStoreException.Archived.class).isThrownBy(() -> node.read("small-0"));
        assertThat(node.engine().alarms()).as("a read that has to wait is no fault").isEmpty();
    }

    @Test
    void anAuditReadsNothingFromThereAndDoubtsNothing() throws Exception {
        archived();
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));

        node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();

        assertThat(node.engine().auditor().reports().getFirst()).satisfies(report -> {
            assertThat(report.ended()).isPresent();
            assertThat(report.troubles()).isEmpty();
        });
        assertThat(cloud.requests()).isEmpty();
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void aRestoreMakesAllObjectsOfAPackReadableByOneRequest() throws Exception {
        archived();

        for (int i = 0; i < SMALL; i++) {
            assertThat(restore("small-" + i, 2).isPresent()).isEqualTo(i > 0);
        }

        assertThat(cloud.requests()).hasSize(1);
        assertThat(restoration("small-3")).contains(new Restoration.InProgress());
        assertThat(restoration("k")).isEmpty();
        pass(TAKES.minusMinutes(1));
        assertThat(restoration("small-3")).contains(new Restoration.InProgress());
        pass(Duration.ofMinutes(31));
        assertThat(restoration("small-3")).hasValueSatisfying(
                done -> assertThat(done).isInstanceOf(Restoration.Done.class));
        assertThat(node.read("small-3")).isEqualTo(bytes(3, 1_003));
        pass(Duration.ofDays(2));
        assertThat(restoration("small-3")).isEmpty();
        assertThatExceptionOfType(ObjectStoreException.Archived.class).isThrownBy(() -> node.read("small-3"));
        assertThat(cloud.requests()).hasSize(1);
    }

    /** What is on its way arrives; what would have to be asked for anew is refused as archived. */
    @Test
    void aReadGetsNoWrongByteWhenTheRestoredCopyGoesMeanwhile() throws Exception {
        archived();
        restore("k", 1);
        pass(TAKES.plusMinutes(30));
        ByteBuffer read = ByteBuffer.allocate(BYTES.length);
        try (ObjectContent content = node.open("k")) {
            assertThat(content.read(read)).isPositive();
            pass(Duration.ofDays(2));

            assertThatExceptionOfType(ObjectStoreException.Archived.class).isThrownBy(() -> {
                while (read.hasRemaining()) {
                    assertThat(content.read(read)).isPositive();
                }
            });
        }

        assertThat(read.position()).isPositive();
        assertThat(Arrays.copyOf(read.array(), read.position())).isEqualTo(Arrays.copyOf(BYTES, read.position()));
        restore("k", 1);
        pass(TAKES.plusMinutes(30));
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void whoWantsItForLongestDecides() throws Exception {
        archived();
        restore("small-0", 2);
        restore("small-1", 10);
        pass(TAKES.plusMinutes(30));

        restore("small-2", 1);

        Instant end = ((Restoration.Done) restoration("small-0").orElseThrow()).end();
        assertThat(end).isAfter(now().plus(Duration.ofDays(9)));
        assertThat(cloud.requests()).as("the second one for the longer time").hasSize(2);
    }

    /** The nodes of an appliance have the texts of the directory in common. */
    @Test
    void allNodesTellOfARestoreAndOneLooksAfterIt() throws Exception {
        archived();
        var target = new Target("cold", "GLACIER", cloud.apply(TestNode.cloud(folder)), () -> {}, EncryptionKeys.NONE,
                Compression.off());
        var asked = new ArchiveRestores(_ -> Optional.of(target), new AlarmBook(node.clock()), node.clock(),
                node.directory().stateStore());
        RemoteCopy copy = ((Location.Remote) location("small-0")).copy();

        assertThat(asked.requestRestore(copy, 2, Speed.STANDARD)).isEmpty();

        assertThat(restoration("small-1")).contains(new Restoration.InProgress());
        assertThat(restore("small-1", 2)).contains(new Restoration.InProgress());
        pass(TAKES.plusMinutes(1));
        assertThat(asked.find(copy)).hasValueSatisfying(
                restoration -> assertThat(restoration).isInstanceOf(Restoration.Done.class));
        assertThat(node.read("small-1")).isEqualTo(bytes(1, 1_001));
        assertThat(cloud.requests()).hasSize(1);
    }

    @Test
    void aRestoreOutlastsARestart() throws Exception {
        archived();
        restore("small-0", 2);
        node.close();
        node = TestNode.open(folder, setup());

        assertThat(restoration("small-1")).contains(new Restoration.InProgress());
        restore("small-1", 2);
        pass(TAKES.plusMinutes(1));

        assertThat(node.read("small-1")).isEqualTo(bytes(1, 1_001));
        assertThat(cloud.requests()).hasSize(1);
    }

    @Test
    void aRecallWaitsForOneRestoreOfThePack() throws Exception {
        archived();
        for (int i = 0; i < SMALL; i++) {
            node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("small-" + i), "test");
        }

        assertThat(node.settle(now())).as("it takes hours, for which nobody waits").isTrue();
        assertThat(location("small-0")).isInstanceOf(Location.Remote.class);
        assertThat(cloud.requests()).hasSize(1);
        pass(TAKES.plusMinutes(1));

        assertThat(node.settle(now())).isTrue();
        for (int i = 0; i < SMALL; i++) {
            assertThat(location("small-" + i)).isInstanceOf(Location.Inline.class);
            assertThat(node.read("small-" + i)).isEqualTo(bytes(i, 1_000 + i));
        }
        assertThat(cloud.requests()).hasSize(1);
    }

    /** Such as to a deeper archive, or out of there for good. */
    @Test
    void aRuleThatNamesAnotherTargetHasEachPackRestoredAndMovesIt() throws Exception {
        archived();
        node.engine().runs().run(new RunRequest(node.inForce(Policies.version(2, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - { name: old, when: 'object.age > days(30)', then: { tier: deep } }
                """)), monthAhead(), RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(now())).as("it takes hours, for which nobody waits").isTrue();
        assertThat(((Location.Remote) location("small-0")).copy().target()).isEqualTo("cold");
        cloud.awaitRequests(2);

        pass(TAKES.plusMinutes(1));
        assertThat(node.settle(now())).isTrue();

        assertThat(((Location.Remote) location("k")).copy().target()).isEqualTo("deep");
        for (int i = 0; i < SMALL; i++) {
            assertThat(((Location.Remote) location("small-" + i)).copy().target()).isEqualTo("deep");
            assertThat(node.read("small-" + i)).isEqualTo(bytes(i, 1_000 + i));
        }
        assertThat(cloud.requests()).as("one for each pack").hasSize(2);
    }

    /** All restores are asked for at once, however few moves are planned at a time. */
    @Test
    void anArchiveIsEmptiedOnceItsPacksAreRestored() throws Exception {
        archived();
        node.empty(true);
        assertThat(node.engine().loop().evacuate()).isFalse();
        assertThat(cloud.requests()).as("a pause restores nothing").isEmpty();
        node.empty(false);
        assertThat(node.engine().loop().evacuate()).isTrue();
        assertThat(cloud.requests()).as("one for each pack").hasSize(2);
        assertThat(node.engine().restores().runningCount("cold")).isEqualTo(2);
        node.close();
        node = TestNode.open(folder, setup());
        assertThat(node.settle(now())).as("it takes hours, for which nobody waits").isTrue();
        assertThat(((Location.Remote) location("small-0")).copy().target()).isEqualTo("cold");

        pass(TAKES.plusMinutes(1));
        do {
            assertThat(node.settle(now())).isTrue();
        } while (node.engine().loop().evacuate());

        for (int i = 0; i < SMALL; i++) {
            assertThat(((Location.Remote) location("small-" + i)).copy().target()).isEqualTo("deep");
            assertThat(node.read("small-" + i)).isEqualTo(bytes(i, 1_000 + i));
        }
        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(cloud.requests()).hasSize(2);
        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
        past(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        assertThat(remoteKeys()).isEmpty();
    }

    @Test
    void whatCanBeReadAtAnyTimeIsNotRestored() throws Exception {
        assertThatExceptionOfType(ObjectStoreException.NotArchived.class).isThrownBy(() -> restore("k", 1));
    }

    /** Nothing is read to save room; only when deleted bytes have to leave is the pack restored. */
    @Test
    void deletedBytesLeaveAnArchiveInTime() throws Exception {
        archived();
        String pointed = packOf("small-0");
        String former = remoteKeys().stream().filter(pointed::endsWith).findFirst().orElseThrow();
        node.delete("small-4");
        past(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        assertThat(cloud.requests()).isEmpty();

        past(TestNode.DEAD);

        assertThat(cloud.requests()).hasSize(1);
        assertThat(packOf("small-0")).endsWith(former);
        pass(TAKES);
        past(Duration.ofDays(1));
        assertThat(packOf("small-0")).doesNotEndWith(former);
        past(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        past(TestNode.LONGEST_UPLOAD.plusHours(1));
        assertThat(remoteKeys()).hasSize(2).doesNotContain(former);
        assertThat(cloud.requests()).hasSize(1);
    }

    private void past(Duration time) throws Exception {
        node.clock().advance(time);
        node.engine().collector().run();
    }

    private String packOf(String key) throws Exception {
        return ((Location.Remote) location(key)).copy().key();
    }
}
