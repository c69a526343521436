package io.spillway.tier.restore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.line.Line;
import io.spillway.line.ReadAheadWindow;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupReport;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.node.FaultyCloud;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Requests that need not wait for each other: the target answers none of them until several have arrived. */
@Tag("slow")
class OverlappingRequestsTest extends RestoreScenario {
    private static final int BUCKETS = 20;

    private final FaultyCloud.Faults faults = new FaultyCloud.Faults();
    private final Line line = new Line();

    /** Holds requests until so many are under way at once. */
    private static final class Meeting {
        private final CountDownLatch missing;
        private volatile boolean late;

        Meeting(int requests) {
            missing = new CountDownLatch(requests);
        }

        void attendIf(boolean concerned) {
            if (concerned && !late) {
                missing.countDown();
                try {
                    if (!missing.await(2, TimeUnit.MINUTES)) {
                        late = true;
                    }
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
        }

        boolean tookPlace() {
            return !late && missing.getCount() == 0;
        }
    }

    private CloudStore far(CloudStore store) {
        return new ForwardingCloudStore(faults.apply(store)) {
            @Override
            public Optional<Line> line() {
                return Optional.of(line);
            }
        };
    }

    private TestNode openFar(int buckets) throws Exception {
        TestNode node = TestNode.open(folder,
                new TestNode.Setup(new FolderTarget(), clock, Failpoints.NONE, this::far));
        node.createBucket();
        for (int i = 1; i < buckets; i++) {
            node.createBucket(new ContainerName("bucket-" + i));
        }
        return node;
    }

    private RestoreReport restoreFar() throws Exception {
        try (CloudStore cloud = TestNode.cloud(folder)) {
            return LostNode.of(folder, clock).restore(far(cloud), "cold");
        }
    }

    private static BackupReport backUp(TestNode node) {
        return node.engine().backups().backUp("cold", _ -> {}).orElseThrow();
    }

    private static boolean isOfBucket(CloudKey key) {
        return BackupKeys.container(key).isPresent();
    }

    @Test
    void bucketsAreBackedUpTogetherAndBeforeTheNamespace() throws Exception {
        var uploads = new Meeting(8);
        List<CloudKey> arrived = new CopyOnWriteArrayList<>();
        faults.onPut((store, key, source, condition, journal) -> {
            uploads.attendIf(isOfBucket(key));
            StoredObject stored = store.put(key, source, condition, journal);
            arrived.add(key);
            return stored;
        });
        try (TestNode node = openFar(BUCKETS)) {
            assertThat(backUp(node).sent()).isEqualTo(BUCKETS);
        }
        assertThat(uploads.tookPlace()).isTrue();
        assertThat(arrived).hasSize(BUCKETS + 1).last().asString().contains("/namespace/");
    }

    @Test
    void oneFailedUploadAmongManyFailsTheBackup() throws Exception {
        var puts = new AtomicInteger();
        faults.onPut((store, key, source, condition, journal) -> {
            if (puts.incrementAndGet() == 3) {
                throw new CloudException.Unavailable("the line is down", Duration.ZERO);
            }
            return store.put(key, source, condition, journal);
        });
        try (TestNode node = openFar(3)) {
            assertThat(backUp(node).problem().orElseThrow()).contains("the line is down");
            assertThat(backups(node.cloud())).hasSize(2).noneMatch(key -> key.contains("/namespace/"));
        }
    }

    @Test
    void aRestoreFetchesBucketsTogetherAndEachOnce() throws Exception {
        try (TestNode node = openFar(BUCKETS)) {
            assertThat(backUp(node).isComplete()).isTrue();
        }
        // More than there are buckets, so a stat and its download must overlap too.
        var requests = new Meeting(BUCKETS + 1);
        List<CloudKey> read = new CopyOnWriteArrayList<>();
        faults.onRecorded((store, ref) -> {
            requests.attendIf(isOfBucket(ref.key()));
            return store.recorded(ref);
        });
        faults.onOpen((store, ref, range) -> {
            requests.attendIf(isOfBucket(ref.key()));
            read.add(ref.key());
            return store.open(ref, range);
        });

        assertThat(restoreFar().rebuilt().containers()).hasSize(BUCKETS);

        assertThat(requests.tookPlace()).isTrue();
        assertThat(read).filteredOn(OverlappingRequestsTest::isOfBucket).hasSize(BUCKETS);
        assertThat(folder.resolve("scratch")).isEmptyDirectory();
    }

    @Test
    void aLargeBackupComesInConcurrentRangesAndAnOutageIsNoDamage() throws Exception {
        try (TestNode node = openFar(1)) {
            for (int i = 0; i < 550; i++) {
                node.put("k" + i, bytes(i, 8000));
            }
            assertThat(backUp(node).bytes()).isGreaterThan(ReadAheadWindow.MAX_RANGE);
        }
        faults.onOpen((store, ref, range) -> {
            if (range instanceof ReadRange.Part(long offset, long _) && offset > 0) {
                throw new CloudException.Unavailable("away", Duration.ZERO);
            }
            return store.open(ref, range);
        });
        assertThatThrownBy(this::restoreFar).isInstanceOf(CloudException.Unavailable.class);

        var ranges = new Meeting(3);
        faults.onOpen((store, ref, range) -> {
            ranges.attendIf(isOfBucket(ref.key()));
            return store.open(ref, range);
        });
        assertThat(restoreFar().unusable()).isEmpty();
        assertThat(ranges.tookPlace()).isTrue();
        try (TestNode node = open()) {
            assertThat(node.read("k549")).isEqualTo(bytes(549, 8000));
        }
    }

    @Test
    void aReleaseVerifiesManyObjectsAtOnce() throws Exception {
        var stats = new Meeting(24);
        try (TestNode node = openFar(1)) {
            for (int i = 0; i < 24; i++) {
                node.put("k" + i, bytes(i, 100));
            }
            tier(node);
            faults.onStat((store, ref) -> {
                stats.attendIf(ref.key().value().endsWith(".pack"));
                return store.stat(ref);
            });
            assertThat(node.settle(monthAhead())).isTrue();
        }
        assertThat(stats.tookPlace()).isTrue();
    }
}
