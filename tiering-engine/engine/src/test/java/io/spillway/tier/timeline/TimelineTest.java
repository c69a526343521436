package io.spillway.tier.timeline;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.memory.InMemoryCloudStore;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.targets.TargetWatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Copies of one appliance share targets that, like B2, keep versions and decide no conditions. */
class TimelineTest {
    private static final ClusterId CLUSTER = new ClusterId(UUID.randomUUID());

    private final Map<String, CloudStore> targets = new TreeMap<>(Map.of("cold", store(), "idle", store()));
    private final Appliance original = new Appliance(new StateStore.InMemoryStateStore(), false);
    private final AtomicInteger keys = new AtomicInteger();

    private interface Hook {
        void run() throws CloudException;
    }

    private static CloudStore store() {
        return new InMemoryCloudStore(TargetCapabilities.Versions.KEPT, Set.of(CloudStore.PutCondition.Kind.ALWAYS),
                Clock.systemUTC());
    }

    private final class Appliance implements Timelines.Machine {
        final StateStore texts;
        final Timelines timelines;
        boolean copy;
        long nanos;
        long epoch = 1;
        /** Runs before and after each upload and listing. */
        Hook hook = () -> {};

        Appliance(StateStore texts, boolean copy) {
            this.texts = texts;
            this.copy = copy;
            timelines = new Timelines(
                    new Timelines.Host(CLUSTER, texts, () -> {}, () -> true, Peers.NONE, this, Clock.systemUTC(),
                            () -> nanos),
                    () -> targets.keySet().stream().map(this::record).toList(),
                    name -> Optional.of(timeline(name)));
        }

        TargetRecord record(String name) {
            return new TargetRecord(name, "memory", name, epoch, Map.of(), Map.of());
        }

        Timeline timeline(String name) {
            return timelines.open(record(name), new ForwardingCloudStore(targets.get(name)) {
                @Override
                public StoredObject put(CloudKey key, CloudSource source, CloudStore.PutCondition condition,
                        UploadJournal journal)
                        throws CloudException, IOException {
                    hook.run();
                    StoredObject stored = super.put(key, source, condition, journal);
                    hook.run();
                    return stored;
                }

                @Override
                public Listing list(String prefix, Listing.ListCursor after, int limit) throws CloudException {
                    hook.run();
                    Listing page = super.list(prefix, after, limit);
                    hook.run();
                    return page;
                }
            });
        }

        CloudStore fenced(String name) {
            return new FencedCloudStore(targets.get(name), CLUSTER, timeline(name));
        }

        ExactRef put(String target, String key) throws CloudException, IOException {
            return fenced(target).put(new CloudKey(CLUSTER + key), new BytesSource(new byte[1]),
                    CloudStore.PutCondition.ALWAYS, new InMemoryUploadJournal()).ref();
        }

        boolean backsUp(String target) {
            try {
                put(target, "/backups/namespace/" + new BackupName(keys.incrementAndGet(), epoch, 1));
                return true;
            } catch (CloudException | IOException _) {
                return false;
            }
        }

        boolean deletes(ExactRef pack) {
            try {
                return fenced("cold").delete(List.of(pack)).getFirst() instanceof Removal.Gone;
            } catch (CloudException _) {
                return false;
            }
        }

        /** Starts a copy of the directory, on a machine that is or is not recognised as another one. */
        Appliance snapshot(boolean recognised) {
            var copied = new StateStore.InMemoryStateStore();
            texts.list("").forEach(copied::save);
            return new Appliance(copied, recognised);
        }

        void atStep(int step, Hook action) {
            var steps = new AtomicInteger();
            hook = () -> {
                if (steps.getAndIncrement() == step) {
                    action.run();
                }
            };
        }

        List<String> alarms() {
            return timelines.alarms().stream().map(Alarm::subject).toList();
        }

        @Override
        public boolean isCopy() {
            return copy;
        }

        @Override
        public void accept() {
            copy = false;
        }
    }

    private List<Listing.Item> contents() throws CloudException {
        return targets.get("cold").listAll("", 1000);
    }

    @Test
    void anOutdatedCloneChangesNoTargetAndLeavesTheOriginalAlone() throws Exception {
        ExactRef pack = original.put("cold", "/a.pack");
        Appliance clone = original.snapshot(true);
        assertThat(original.backsUp("cold")).isTrue();
        List<Listing.Item> before = contents();

        assertThat(clone.backsUp("idle")).isFalse();
        assertThat(clone.backsUp("cold")).isFalse();
        assertThat(clone.deletes(pack)).isFalse();
        assertThatThrownBy(() -> clone.put("cold", "/b.pack")).hasMessageContaining("another copy");

        assertThat(contents()).isEqualTo(before);
        assertThat(clone.snapshot(true).alarms()).containsExactly("timeline of target cold");
        assertThat(original.deletes(pack)).isTrue();
        assertThat(original.alarms()).isEmpty();
    }

    @Test
    void aMemoryImageThatBelievesInItsLeaseNeitherDeletesNorBacksUp() throws Exception {
        ExactRef pack = original.put("cold", "/a.pack");
        Appliance running = original.snapshot(false);
        assertThat(running.backsUp("cold")).isTrue();

        assertThat(original.deletes(pack)).isFalse();
        assertThat(original.backsUp("cold")).isFalse();
        assertThat(running.backsUp("cold")).isTrue();
    }

    @Test
    void aCloneThatWritesFirstDeletesNothingWhileTheOriginalDisputesIt() throws Exception {
        ExactRef pack = original.put("cold", "/a.pack");
        Appliance clone = original.snapshot(true);
        assertThat(clone.backsUp("cold")).isTrue();
        assertThat(clone.deletes(pack)).isFalse();

        original.nanos += TargetWatch.CHECK_INTERVAL.toNanos();
        assertThatThrownBy(original.timeline("cold")::confirm).isInstanceOf(CloudException.Refused.class);
        clone.nanos += Timeline.DISPUTE_WINDOW.toNanos();
        assertThat(clone.deletes(pack)).isFalse();
        assertThat(clone.alarms()).containsExactly("second writer in target cold");

        original.timeline("cold").withdrawDispute();
        assertThat(clone.deletes(pack)).isTrue();
        assertThat(clone.alarms()).isEmpty();
    }

    @Test
    void aTargetThatRefusesUploadsCanStillBeEmptied() throws Exception {
        ExactRef pack = original.put("cold", "/a.pack");
        original.nanos += Timeline.WRITE_LEASE.toNanos();
        original.atStep(2, () -> {
            throw new CloudException.Refused("uploading", "the storage cap is reached");
        });

        assertThat(original.deletes(pack)).isTrue();
    }

    @Test
    void anIdleRoundNoticesASecondWriter() throws Exception {
        Duration round = Duration.ofSeconds(10);
        original.timeline("cold").confirm();
        assertThat(original.snapshot(true).backsUp("cold")).isTrue();
        original.nanos += round.toNanos();

        assertThatThrownBy(() -> original.timeline("cold").checkForSecondWriter(round))
                .hasMessageContaining("another copy");
    }

    @Test
    void anIdleOriginalOutdatesItsSnapshots() throws Exception {
        original.timeline("cold").confirm();
        Appliance clone = original.snapshot(true);
        original.nanos += Timeline.HEARTBEAT_INTERVAL.toNanos();
        original.timeline("cold").confirm();

        assertThat(clone.backsUp("cold")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aCrashOrALostAnswerAtAnyStepRaisesNoAlarm(int step) {
        assertThat(original.backsUp("cold")).isTrue();
        for (boolean restarts : List.of(false, true)) {
            original.atStep(step, () -> {
                throw new CloudException.Unavailable("cut off", Duration.ZERO);
            });
            assertThat(original.backsUp("cold")).isFalse();

            Appliance next = restarts ? original.snapshot(false) : original;
            assertThat(next.backsUp("cold")).isTrue();
            assertThat(next.alarms()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void ofTwoCopiesThatAdvanceTogetherExactlyOneGoesOn(int step) {
        assertThat(original.backsUp("cold")).isTrue();
        Appliance clone = original.snapshot(false);
        var cloneWrote = new AtomicBoolean();
        original.atStep(step, () -> cloneWrote.set(clone.backsUp("cold")));

        boolean originalWrote = original.backsUp("cold");

        assertThat(originalWrote).isNotEqualTo(cloneWrote.get());
        assertThat(original.snapshot(false).backsUp("cold")).isEqualTo(originalWrote);
        assertThat(clone.snapshot(false).backsUp("cold")).isEqualTo(cloneWrote.get());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aSnapshotFromTheMiddleOfAnAdvanceIsOutdatedByTheNext(int step) {
        assertThat(original.backsUp("cold")).isTrue();
        var clone = new AtomicReference<Appliance>();
        original.atStep(step, () -> clone.set(original.snapshot(false)));
        assertThat(original.backsUp("cold")).isTrue();
        assertThat(original.backsUp("cold")).isTrue();

        assertThat(clone.get().backsUp("cold")).isFalse();
    }

    /** A data directory of format 24 can have two targets at one place. */
    @Test
    void twoNamesOfOneTargetDoNotFenceEachOther() {
        targets.put("twin", targets.get("cold"));
        for (String name : List.of("cold", "twin", "twin", "twin", "cold", "twin", "cold", "cold", "twin")) {
            Appliance clone = original.snapshot(true);
            assertThat(original.backsUp(name)).as(name).isTrue();
            assertThat(clone.backsUp(name)).as("a clone from before that backup").isFalse();
        }
        assertThat(original.snapshot(false).backsUp("cold")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void twoNamesOfOneTargetCanAdvanceTogether(int step) {
        targets.put("twin", targets.get("cold"));
        var twinWrote = new AtomicBoolean();
        original.atStep(step, () -> twinWrote.set(original.backsUp("twin")));

        assertThat(original.backsUp("cold")).isTrue();

        assertThat(twinWrote).isTrue();
        Appliance restarted = original.snapshot(false);
        assertThat(List.of("twin", "cold")).allMatch(restarted::backsUp);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aCrashInTheAdvanceOfOneNameDoesNotFenceTheOther(int step) {
        targets.put("twin", targets.get("cold"));
        assertThat(List.of("cold", "twin", "twin")).allMatch(original::backsUp);
        original.atStep(step, () -> {
            throw new CloudException.Refused("advancing", "the node has crashed");
        });
        assertThat(original.backsUp("twin")).isFalse();

        Appliance restarted = original.snapshot(false);
        assertThat(List.of("cold", "twin")).allMatch(restarted::backsUp);
        assertThat(restarted.snapshot(false).backsUp("cold")).isTrue();
    }

    @Test
    void anAdvanceThatAnotherNameKeepsOvertakingFailsWithoutAFence() {
        targets.put("twin", targets.get("cold"));
        var twinIsWriting = new AtomicBoolean();
        var twinBackups = new AtomicInteger();
        original.hook = () -> {
            if (twinBackups.get() < 100 && !twinIsWriting.getAndSet(true)) {
                twinBackups.incrementAndGet();
                assertThat(original.backsUp("twin")).isTrue();
                twinIsWriting.set(false);
            }
        };
        assertThat(original.backsUp("cold")).isFalse();

        original.hook = () -> {};
        assertThat(original.backsUp("cold")).isTrue();
    }

    @Test
    void aBackupCostsOneUploadAndOneListingAndOldHeadsAreRemoved() throws Exception {
        assertThat(original.backsUp("cold")).isTrue();
        var hooks = new AtomicInteger();
        original.hook = hooks::incrementAndGet;
        for (int i = 0; i < 50; i++) {
            assertThat(original.backsUp("cold")).isTrue();
            original.put("cold", "/" + i + ".pack");
        }

        assertThat(hooks.get() / 2).isEqualTo(100);
        assertThat(targets.get("cold").listAll(CLUSTER + Timelines.FOLDER, 1000)).hasSizeLessThan(9);
    }

    @Test
    void aTakeoverHidesTheOtherBranchFromItsNewOwnerUntilItIsDeleted() throws Exception {
        assertThat(original.backsUp("cold")).isTrue();
        Appliance reverted = original.snapshot(true);
        assertThat(original.backsUp("cold")).isTrue();
        assertThat(original.timeline("cold").hasForeignHeads()).isFalse();
        assertThat(reverted.timeline("cold").hasForeignHeads()).isTrue();
        var branches = new BackupBranches(targets.get("cold"), CLUSTER);

        assertThat(branches.abandonCurrent(new Owner(CLUSTER.value(), ++reverted.epoch), Instant.now()))
                .contains("epoch-1");
        assertThat(reverted.backsUp("cold")).isTrue();

        assertThat(original.backsUp("cold")).isFalse();
        assertThat(reverted.fenced("cold").listAll(BackupKeys.clusterPrefix(CLUSTER), 1)).hasSize(1);
        assertThat(branches.storeViewOf(branches.all().getFirst()).listAll(BackupKeys.clusterPrefix(CLUSTER), 1))
                .hasSize(2);
        branches.delete(branches.all().getFirst());
        assertThat(branches.summarise()).singleElement().satisfies(left -> assertThat(left.bytes()).isOne());
    }
}
