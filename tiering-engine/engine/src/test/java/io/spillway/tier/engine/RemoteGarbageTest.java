package io.spillway.tier.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.GarbageNote.RemoteBytes;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.recall.RecallRequests;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a client does between a commit and its release, and what is then removed from a target and what is not. */
class RemoteGarbageTest extends EngineScenario {
    private static final Duration A_WHILE = Duration.ofMillis(300);

    @Test
    void theGarbageOfADamagedBucketIsPassedOver() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        node.delete("k");
        node.clock().advance(TestNode.GARBAGE_GRACE.plusHours(1));
        node.damage(node.bucket().ref());
        assertThat(node.engine().collector().run().settled()).isZero();
        assertThat(remoteKeys()).hasSize(1);
    }

    /** What was deleted leaves only behind a new backup, which needs room itself. */
    @Test
    void aFullTargetGetsRoomAgainWhenObjectsThereAreDeleted() throws Exception {
        var free = new AtomicLong(4 << 20);
        faults.onRoom(_ -> Optional.of(new CloudStore.Room(free.get(), 20 << 20)));
        faults.onPut((store, key, source, condition, journal) -> {
            if (free.get() < source.length()) {
                throw new CloudException.Unavailable("the file system is full", Duration.ofSeconds(1));
            }
            free.addAndGet(-source.length());
            return store.put(key, source, condition, journal);
        });
        faults.onDelete((store, refs) -> {
            for (CloudRef.ExactRef ref : refs) {
                free.addAndGet(store.recorded(ref.ref()).length());
            }
            return store.delete(refs);
        });
        List<String> keys = IntStream.range(0, 20).mapToObj("k%02d"::formatted).toList();
        for (String key : keys) {
            node.put(key, bytes(key.hashCode(), 300_000));
        }
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(monthAhead(), () -> node.engine().alarms().toString().contains("is reserved for backups")
                && keys.stream().anyMatch(this::isRemote));
        List<String> moved = keys.stream().filter(this::isRemote).toList();
        assertThat(moved).hasSizeLessThan(keys.size());

        for (String key : moved) {
            node.delete(key);
        }
        collectOncePastTheGrace();
        node.workUntil(monthAhead(), () -> keys.stream().anyMatch(this::isRemote));
    }

    private boolean isRemote(String key) {
        try {
            return node.stat(key).storageClass().equals("COLD");
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    @Test
    void anOverwriteBetweenCommitAndReleaseKeepsTheNewBytesAndNotesTheOldOnes() throws Exception {
        tier();
        node.put("k", OTHER);
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(notes()).singleElement().isInstanceOf(RemoteBytes.class);
        collectOncePastTheGrace();
        assertThat(remoteKeys()).isEmpty();
        assertThat(notes()).isEmpty();
        assertThat(node.read("k")).isEqualTo(OTHER);
    }

    @Test
    void aDeleteBetweenCommitAndReleaseNotesTheRemoteBytes() throws Exception {
        tier();
        node.delete("k");
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(notes()).singleElement().isInstanceOf(RemoteBytes.class);
        node.engine().collector().run();
        assertThat(remoteKeys()).as("not before the grace is over").hasSize(1);
        collectOncePastTheGrace();
        assertThat(remoteKeys()).isEmpty();
        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.NoSuchKey.class);
    }

    static Stream<CloudException> faultsOfASecondProof() {
        return Stream.of(new CloudException.AccessDenied("the key may not look"),
                new CloudException.Unavailable("connection refused", Duration.ofSeconds(1)));
    }

    @ParameterizedTest
    @MethodSource("faultsOfASecondProof")
    void aSecondProofThatCannotBeHadKeepsTheLocalBytesAndIsMadeUpFor(CloudException fault) throws Exception {
        tier();
        faults.onStat((_, _) -> {
            throw fault;
        });
        assertThat(node.engine().loop().awaitRunMoves("archive", monthAhead(), A_WHILE)).isFalse();
        assertThat(location()).isInstanceOf(Location.Both.class);
        assertThat(notes()).isEmpty();
        faults.none();
        node.clock().advance(Duration.ofMinutes(30));
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void anotherObjectUnderANotedKeyIsLeftAloneAndTheRefusalIsListed() throws Exception {
        tier();
        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(), "test");
        CloudKey key = new CloudKey(remoteKeys().getFirst());
        node.cloud().put(key, new BytesSource(OTHER), PutCondition.ALWAYS, new InMemoryUploadJournal());
        collectOncePastTheGrace();
        assertThat(node.cloud().stat(CloudRef.newest(key)).length()).isEqualTo(OTHER.length);
        refusalContains("by hand");
    }

    @Test
    void aRefusedRemovalKeepsItsNoteWithTheReasonAndIsTriedAgain() throws Exception {
        tier();
        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(), "test");
        faults.onDelete((_, refs) -> List.of(new Removal.Failed(refs.getFirst(),
                new CloudException.AccessDenied("the object is locked until 2031"))));
        collectOncePastTheGrace();
        for (int i = 0; i < 20; i++) {
            node.clock().advance(Duration.ofHours(2));
            node.engine().collector().run();
        }
        assertThat(remoteKeys()).hasSize(1);
        refusalContains("locked until 2031");
        assertThat(node.engine().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo("deleted objects in target cold");
            assertThat(alarm.message()).contains("locked until 2031");
        });
        faults.none();
        node.clock().advance(Duration.ofHours(2));
        node.engine().collector().run();
        assertThat(remoteKeys()).isEmpty();
        assertThat(notes()).isEmpty();
    }

    @Test
    void aContainerThatGoesLeavesNoBackupAlsoNoneThatACrashLeft() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        String recorded = backups().getFirst();
        String folderOfIt = recorded.substring(0, recorded.lastIndexOf('/') + 1);
        for (BackupName left : List.of(new BackupName(1, 1, 1), new BackupName(1_000, 1_000, 1_000))) {
            node.cloud().put(new CloudKey(folderOfIt + left), new BytesSource(OTHER), PutCondition.ALWAYS,
                    new InMemoryUploadJournal());
        }
        leaveUpload(folderOfIt + new BackupName(2, 2, 2));
        node.delete("k");
        node.cluster().store().deleteContainer(node.context(), TestNode.BUCKET);
        node.engine().collector().run();
        assertThat(backups()).as("not before the grace is over").hasSize(3);

        collectOncePastTheGrace();

        assertThat(backups()).isEmpty();
        assertThat(uploads()).isEmpty();
        assertThat(remoteKeys()).isEmpty();
    }

    @Test
    void theFirstBackupAfterACrashTakesAwayWhatThatLeftOfAnUpload() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        String recorded = backups().getFirst();
        leaveUpload(recorded.substring(0, recorded.lastIndexOf('/') + 1) + new BackupName(1, 1, 1));
        node.close();
        node = TestNode.open(folder, setup());
        node.put("other", OTHER);
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().sent()).isOne();
        assertThat(uploads()).isEmpty();
    }

    private List<UploadListing.Open> uploads() throws CloudException {
        return node.cloud().uploads("", ListCursor.START, 100).uploads();
    }

    /** A lock on the bucket, or a key that may not remove: what is let go is safe all the same. */
    @Test
    void oldBackupsThatMayNotBeRemovedKeepNobodyWaiting() throws Exception {
        // The last backup of each ten minutes stays, so all three backups must fall into one period.
        node.clock().advance(Duration.ofMinutes(11).minusMillis(node.clock().millis() % (10 * 60_000)));
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        faults.onDelete((_, refs) -> refs.stream().<Removal>map(
                ref -> new Removal.Failed(ref, new CloudException.AccessDenied("the file is locked"))).toList());
        node.put("l", OTHER);
        run(monthAhead(), RunRequest.Reach.EVERYTHING);

        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.subject() + ": " + alarm.message()).contains("old backups",
                        "the file is locked"));
        assertThat(backups()).hasSize(2);
        faults.none();
        node.put("m", OTHER);
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(backups()).hasSize(1);
        assertThat(node.engine().alarms()).isEmpty();
    }

    /** A put of which a crash left the beginning. */
    private void leaveUpload(String key) throws IOException, CloudException {
        Path uploads = folder.resolve("target/.spillway/uploads");
        Files.writeString(uploads.resolve("0".repeat(32) + ".key"), TestNode.PREFIX + key);
        assertThat(uploads()).hasSize(1);
    }

    private List<String> backups() throws CloudException {
        return node.cloud().list("", ListCursor.START, 100).items().stream().map(item -> item.key().value())
                .filter(key -> BackupKeys.container(new CloudKey(key)).isPresent()).toList();
    }

    @Test
    void aPointerWhoseRemoteBytesAreMissingIsKeptAndItsReadsFail() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        CloudKey key = new CloudKey(remoteKeys().getFirst());
        node.cloud().delete(List.of(node.cloud().stat(CloudRef.newest(key)).ref()));
        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.Damaged.class);
        assertThat(node.stat("k").size()).isEqualTo(BYTES.length);
        assertThat(node.list()).containsExactly("k");
        collectOncePastTheGrace();
        assertThat(location()).isInstanceOf(Location.Remote.class);
    }

    @Test
    void aRemoteCopyThatFailsItsSecondProofIsKeptWhileNoLocalOneIsWhole() throws Exception {
        tier();
        damageLocalChunks();
        faults.onStat((store, ref) -> ref.key().value().endsWith(".pack") ? lying(store.stat(ref)) : store.stat(ref));

        node.workUntilAlarm(monthAhead(), "both are kept");
        assertThat(node.engine().loop().awaitRunMoves("archive", monthAhead(), A_WHILE)).isFalse();

        assertThat(location()).as("nothing is pointed away from either copy").isInstanceOf(Location.Both.class);
        assertThat(notes()).isEmpty();
        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("neither its copy in target cold",
                        "both are kept as they are"));
        faults.none();
        assertThat(node.read("k")).as("the remote one was good after all").isEqualTo(BYTES);
    }

    @Test
    void aRecallDoesNotGiveUpTheOnlyWholeCopy() throws Exception {
        tier();
        damageLocalChunks();

        assertThat(node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(),
                "test"))
                .isEqualTo(RecallRequests.Answer.BUSY);

        assertThat(location()).isInstanceOf(Location.Both.class);
        assertThat(notes()).isEmpty();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(),
                "test"))
                .isEqualTo(RecallRequests.Answer.PLANNED);
        assertThat(node.settle(now())).isTrue();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    private void refusalContains(String words) throws Exception {
        assertThat(notes()).singleElement().isInstanceOfSatisfying(RemoteBytes.class, note -> assertThat(note.refusal())
                .hasValueSatisfying(reason -> assertThat(reason).contains(words)));
    }

    private void collectOncePastTheGrace() throws Exception {
        node.clock().advance(TestNode.GARBAGE_GRACE.plusHours(1));
        node.engine().collector().run();
    }
}
