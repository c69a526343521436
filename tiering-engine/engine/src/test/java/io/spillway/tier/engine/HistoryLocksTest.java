package io.spillway.tier.engine;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class HistoryLocksTest extends EngineScenario {
    private static final Duration HISTORY = Duration.ofDays(14);
    private static final Duration LONGEST = Duration.ofDays(3000);
    private static final PolicyVersion LOCKING = Policies.version(1, """
            apiVersion: spillway/v1
            policy: archive
            applies: { containers: ["raw-*"] }
            protect: { target: cold, history: 14d, lock: true }
            rules: [{ name: all, when: 'object.size > 0', then: { tier: cold, keep: { local: 1y } } }]
            """);

    /** The end of each lock, by key. */
    private final Map<String, Instant> locks = new ConcurrentHashMap<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean permitted = true;
    private volatile boolean isBucket;

    /** Adds object lock to a folder. */
    private final class Locking extends ForwardingCloudStore {
        Locking(CloudStore store) {
            super(store);
        }

        @Override
        public Optional<Duration> longestLock() {
            return Optional.of(LONGEST);
        }

        @Override
        public boolean retain(ExactRef ref, Instant until) throws CloudException {
            requests.incrementAndGet();
            if (!permitted || until.isAfter(now().plus(LONGEST))) {
                throw new CloudException.Refused("locking", "not permitted");
            }
            StoredObject _ = super.recorded(ref.ref());
            locks.merge(ref.key().value(), until, (a, b) -> a.isAfter(b) ? a : b);
            return true;
        }

        @Override
        public ObjectLockSupport objectLock() {
            return ObjectLockSupport.AVAILABLE;
        }

        @Override
        public TargetIdentity identity() {
            TargetIdentity folder = super.identity();
            return isBucket
                    ? new TargetIdentity("b2", "", folder.container(), folder.prefix(),
                            Optional.of(folder.fingerprint()))
                    : folder;
        }

        @Override
        public StoredObject recorded(CloudRef ref) throws CloudException {
            StoredObject stored = super.recorded(ref);
            return new StoredObject(stored.key(), stored.version(), stored.etag(), stored.length(), stored.evidence(),
                    stored.modified(), stored.mark(), Optional.ofNullable(locks.get(ref.key().value())));
        }

        @Override
        public List<Removal> delete(List<ExactRef> refs) throws CloudException {
            List<Removal> removals = new ArrayList<>();
            for (ExactRef ref : refs) {
                removals.add(locks.getOrDefault(ref.key().value(), Instant.MIN).isAfter(now())
                        ? new Removal.Failed(ref, new CloudException.Refused("removing", "it is locked"))
                        : super.delete(List.of(ref)).getFirst());
            }
            return removals;
        }
    }

    @Override
    TestNode.Setup setup() {
        return TestNode.Setup.plain().withCloud(Locking::new);
    }

    /** A round of protection that ends with its locks. */
    private void round(String key) throws Exception {
        node.put(key, bytes(1, 100));
        node.engine().runs().run(new RunRequest(node.inForce(LOCKING), now(), RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(now())).isTrue();
        assertThat(node.engine().backups().backUp("cold", _ -> {})).isPresent();
        node.engine().locks().lockRound(node.bucket().ref());
    }

    private String newestBackup() throws Exception {
        return node.directory().backups().latestBackups(node.bucket().ref()).getFirst().object().key()
                .substring(TestNode.PREFIX.length());
    }

    private void allIsLockedForTheHistory() throws Exception {
        List<String> needed = new ArrayList<>(remoteKeys());
        needed.addAll(List.of(newestBackup(), TargetOwnership.MARKER.value(), locks.keySet().stream()
                .filter(key -> key.contains("/namespace/")).max(Comparator.comparing(locks::get)).orElseThrow()));
        assertThat(needed).hasSizeGreaterThan(3).allSatisfy(key -> assertThat(locks.get(key)).as(key)
                .isBetween(now().plus(HISTORY), now().plus(HISTORY).plus(Duration.ofDays(8))));
    }

    @Test
    void everyPackIsLockedAtOnceAndABackupOnceInAWhile() throws Exception {
        // Just behind a step of the locks' date.
        node.clock().advance(Duration.ofDays(7).minusSeconds(now().getEpochSecond() % Duration.ofDays(7).toSeconds()));
        round("a");
        allIsLockedForTheHistory();

        node.clock().advance(Duration.ofMinutes(1));
        round("b");
        assertThat(locks).containsKeys(remoteKeys().toArray(String[]::new)).doesNotContainKey(newestBackup());

        node.clock().advance(HISTORY.dividedBy(168));
        node.engine().locks().maintainLocks();
        allIsLockedForTheHistory();
        requests.set(0);
        node.clock().advance(Duration.ofDays(6));
        node.engine().locks().maintainLocks();
        assertThat(requests).as("of an idle bucket between two steps").hasValue(0);

        node.clock().advance(Duration.ofDays(3));
        node.engine().locks().maintainLocks();
        allIsLockedForTheHistory();
    }

    @Test
    void anInfrequentAccessClassIsRenewedEveryThirtyDays() throws Exception {
        TestNode.Setup usual = setup();
        node.close();
        node = TestNode.open(folder,
                new TestNode.Setup(usual.target(), usual.clock(), usual.failpoints(), usual.decoration(),
                        usual.packs(), usual.keys(), "GLACIER_IR", usual.audit(), usual.compression(),
                        usual.metachunk()));
        Duration step = Duration.ofDays(30);
        node.clock().advance(step.minusSeconds(now().getEpochSecond() % step.toSeconds()));
        round("a");

        assertThat(locks.values()).isNotEmpty().allMatch(now().plus(HISTORY).plus(step)::isBefore);
    }

    @Test
    void aDeadPackGoesWhenItsLockEndsWithoutAnAlarm() throws Exception {
        round("k");
        node.delete("k");

        collectPastTheGrace();
        assertThat(remoteKeys()).hasSize(1);
        assertThat(node.engine().alarms()).isEmpty();

        node.clock().advance(HISTORY);
        node.engine().collector().run();
        assertThat(remoteKeys()).isEmpty();
    }

    @Test
    void noRecoveryPointIsPublishedBeforeItsLocksAreSet() throws Exception {
        permitted = false;
        node.put("a", bytes(1, 100));
        var _ = node.inForce(LOCKING);
        node.engine().protector().runRoundsNow();
        assertThat(remoteKeys()).isNotEmpty();
        assertThat(node.directory().history().state(node.bucket().ref()).progress().recoveryPoint()).isEmpty();

        permitted = true;
        node.engine().protector().runRoundsNow();
        assertThat(node.directory().history().state(node.bucket().ref()).progress().recoveryPoint()).isPresent();
        assertThat(locks).containsKeys(remoteKeys().toArray(String[]::new)).containsKey(newestBackup());
    }

    @Test
    void aRefusalFailsTheRoundAndRaisesAnAlarmUntilTheLocksAreSet() throws Exception {
        permitted = false;
        assertThatThrownBy(() -> round("a")).isInstanceOf(CloudException.Refused.class);
        assertThat(node.engine().alarms()).anyMatch(alarm -> alarm.subject().startsWith("locks of protected bucket"));

        permitted = true;
        node.engine().locks().maintainLocks();

        allIsLockedForTheHistory();
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void aRetentionBeyondTheTargetsLongestLockIsReachedInSteps() throws Exception {
        isBucket = true;
        Instant until = now().plus(Duration.ofDays(3653)).truncatedTo(ChronoUnit.SECONDS);
        var store = node.cluster().store();
        store.setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        store.setObjectLock(node.context(), TestNode.BUCKET, ObjectLock.Settings.NO_DEFAULT_RETENTION);
        store.changeLock(node.context(), TestNode.ref("k"),
                new ObjectLock.Change.Retain(Optional.of(new ObjectLock.Retention(ObjectLock.Mode.COMPLIANCE, until))),
                ObjectLock.Bypass.NONE);
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        node.engine().retention().updateLocks();

        assertThat(List.of(remoteKeys().getFirst(), newestBackup(), TargetOwnership.MARKER.value()))
                .allSatisfy(key -> assertThat(locks.get(key)).as(key).isAfter(now().plus(Duration.ofDays(2500))));

        node.clock().advance(Duration.ofDays(1100));
        // A bucket rests after a walk.
        while (locks.get(remoteKeys().getFirst()).isBefore(until)) {
            node.engine().retention().updateLocks();
            Thread.sleep(20);
        }
        assertThat(List.of(remoteKeys().getFirst(), newestBackup(), TargetOwnership.MARKER.value()))
                .allSatisfy(key -> assertThat(locks).containsEntry(key, until));
    }
}
