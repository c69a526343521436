package io.spillway.cluster.directory.engine;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.Fetched;
import io.spillway.cluster.api.transition.TransitionState.Fetching;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.TransitionState.Uploaded;
import io.spillway.cluster.api.transition.TransitionState.Uploading;
import io.spillway.cluster.api.transition.TransitionState.Verified;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.api.transition.Transitions.SharedPack;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.AbandonWrite;
import io.spillway.cluster.directory.ObjectCommand.BeginWrite;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.ObjectCommand.StageMetachunks;
import io.spillway.cluster.directory.ObjectCommand.TagObject;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
class DirectoryTransitionsTest extends TransitionScenario {
    @Test
    void aTierGoesFromLocalToBothToRemoteAndNotesTheLocalChunks() throws Exception {
        Intent committed = committed();
        assertThat(location()).isInstanceOfSatisfying(Location.Both.class, both -> {
            assertThat(((Location.Local) both.near()).replicas()).isEqualTo(replicas());
            assertThat(both.copy().offset()).isEqualTo(20);
            assertThat(both.copy().version()).contains("v1");
        });
        assertThat(transitions.containersWithOpenIntents(Optional.empty(), 10)).containsExactly(container);
        directory.backups().recordBackup(container, remote(), 2, Optional.empty());
        advanced(committed, ((Committed) committed.state()).release(EVIDENCE));
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(directory.findCurrentVersion(container, KEY)).map(ObjectVersion::storageClass).contains("GLACIER");
        assertThat(garbage()).singleElement().isInstanceOfSatisfying(GarbageNote.LocalChunks.class,
                note -> assertThat(note.replicas()).isEqualTo(replicas()));
        assertThat(transitions.containersWithOpenIntents(Optional.empty(), 10)).isEmpty();
        assertThat(changes()).extracting(Change::kind)
                .containsExactly(Change.Kind.PUT, Change.Kind.TIERED, Change.Kind.RELEASED);
    }

    @Test
    void tagsChangeInTheMiddleOfAMoveAndNeitherIsLost() throws Exception {
        Intent planned = plan(TIER);
        tag("planned");
        Intent uploading = advanced(planned, ((Planned) planned.state()).upload(attempt(1, 1)));
        tag("uploading");
        Intent uploaded = advanced(uploading,
                ((Uploading) uploading.state()).uploaded(remote(), List.of(new PackEntry(20, 100))));
        Intent verified = advanced(uploaded, ((Uploaded) uploaded.state()).verified(EVIDENCE));
        tag("verified");
        Intent committed = advanced(verified, ((Verified) verified.state()).commit(FAR));
        tag("committed");
        directory.backups().recordBackup(container, remote(), 1_000, Optional.empty());
        advanced(committed, ((Committed) committed.state()).release(EVIDENCE));
        assertThat(location()).isInstanceOf(Location.Remote.class);
        tag("remote");
        assertThat(changes()).extracting(Change::kind)
                .containsExactly(Change.Kind.PUT, Change.Kind.TAGS, Change.Kind.TAGS, Change.Kind.TAGS,
                        Change.Kind.TIERED, Change.Kind.TAGS, Change.Kind.RELEASED, Change.Kind.TAGS);
    }

    private void tag(String state) throws Exception {
        Instant modified = directory.findCurrentVersion(container, KEY).orElseThrow().modified();
        Tags tags = new Tags(Map.of("state", state));
        assertThat(directory.propose(new TagObject(container, KEY, Optional.empty(), tags)))
                .isInstanceOf(Outcome.Done.class);
        ObjectVersion version = directory.findCurrentVersion(container, KEY).orElseThrow();
        assertThat(version.head().tags()).isEqualTo(tags);
        assertThat(version.modified()).isEqualTo(modified);
    }

    @Test
    void thePackWithTheMostObjectsIsCommittedAndReleasedAtOnceAlsoInTheSmallProfile() throws Exception {
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 1; i < SharedPack.MAX_INTENTS; i++) {
                CommitObject small = writes.put(container, "small/" + i, 100);
                clients.submit(() -> directory.propose(small));
            }
        }
        Map<IntentId, Generation> versions = new LinkedHashMap<>();
        Optional<ObjectKey> after = Optional.empty();
        for (var page = page(after); !page.isEmpty(); page = page(after)) {
            page.forEach(found -> versions.put(new IntentId(Writes.hex(random, 16)), found.generation()));
            after = Optional.of(page.getLast().generation().key());
        }
        List<Intent> intents = transitions.plan(container, CAUSE, TIER, versions);
        assertThat(intents).hasSize(SharedPack.MAX_INTENTS);
        long expected = transitions.reservePackKey(container, "cold", "f1", attempt(1, 1), FAR);
        List<PackEntry> places = IntStream.range(0, SharedPack.MAX_INTENTS)
                .mapToObj(i -> new PackEntry(Integer.MAX_VALUE + 100L * i, 100)).toList();
        assertThat(transitions.commit(new SharedPack(expected, remote(), EVIDENCE, FAR, SharedPack.MAX_INTENTS,
                PackEntry.bytes(places), FAR, intents,
                places))).hasSize(SharedPack.MAX_INTENTS);
        directory.backups().recordBackup(container, remote(), 1_000_000, Optional.empty());
        List<Intent> committed = new ArrayList<>();
        for (Intent intent : intents) {
            committed.add(transitions.find(container, intent.id()).orElseThrow());
        }
        assertThat(transitions.release(committed, EVIDENCE)).hasSize(SharedPack.MAX_INTENTS);
    }

    private List<Candidate> page(Optional<ObjectKey> after) throws Exception {
        return directory.candidates().page(container, CandidateFilter.ALL, after, 1000);
    }

    @Test
    void nothingIsReleasedBeforeABackupHoldsTheCommit() throws Exception {
        Intent committed = committed();
        TransitionState release = ((Committed) committed.state()).release(EVIDENCE);
        assertThat(transitions.advance(committed, release)).isEqualTo(new Advance.NotBackedUp());
        directory.backups().recordBackup(container, remote(), 1, Optional.empty());
        assertThat(transitions.advance(committed, release)).as("a backup from before the commit")
                .isEqualTo(new Advance.NotBackedUp());
        Path copy = folder.resolve("copy.db");
        long sequence = directory.backups().copyTo(container, copy);
        assertThat(copy).exists();
        assertThat(sequence).isEqualTo(2);
        directory.backups().recordBackup(container, remote(), sequence, Optional.empty());
        advanced(committed, release);
    }

    @Test
    void anOverwriteWithEqualBytesIsAnotherGeneration() throws Exception {
        Intent verified = verified();
        CommitObject again = new CommitObject(container, put.write(), put.version(), put.head(), put.metachunks(),
                WriteCondition.ALWAYS, Writes.GRACES);
        WriteId write = new WriteId(Writes.hex(random, 16));
        assertThat(directory.propose(new CommitObject(container, write, writes.version(), again.head(),
                again.metachunks(), WriteCondition.ALWAYS, Writes.GRACES))).isInstanceOf(Outcome.Written.class);
        assertThat(transitions.advance(verified, ((Verified) verified.state()).commit(FAR)))
                .isInstanceOf(Advance.Superseded.class);
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(garbage()).hasAtLeastOneElementOfType(GarbageNote.RemoteAttempt.class);
        assertThat(transitions.containersWithOpenIntents(Optional.empty(), 10)).isEmpty();
    }

    @Test
    void aDeleteOfATieredObjectNotesItsRemoteObjectOnce() throws Exception {
        Intent committed = committed();
        assertThat(directory.propose(new DeleteObject(container, KEY, Optional.empty(), WriteCondition.ALWAYS,
                Writes.MARKER, Writes.GRACES))).isInstanceOf(Outcome.Deleted.class);
        assertThat(garbage()).hasSize(2).hasAtLeastOneElementOfType(GarbageNote.LocalChunks.class)
                .anySatisfy(note -> assertThat(note).isInstanceOfSatisfying(GarbageNote.RemoteBytes.class,
                        remote -> assertThat(remote.remote()).isEqualTo(remote())));
        assertThat(transitions.advance(committed, ((Committed) committed.state()).release(EVIDENCE)))
                .isInstanceOf(Advance.Superseded.class);
        assertThat(garbage()).hasSize(2);
        assertThat(transitions.containersWithOpenIntents(Optional.empty(), 10)).isEmpty();
    }

    @Test
    void aNewOwnersAttemptLeavesTheFormerAsGarbageAndTheFormerOwnerIsRefused() throws Exception {
        Intent planned = plan(TIER);
        Intent first = advanced(planned, ((Planned) planned.state()).upload(attempt(1, 5)));
        Intent resumable = advanced(first, ((Uploading) first.state()).resumable("upload-7"));
        Intent second = advanced(resumable, ((Uploading) resumable.state()).nextAttempt(attempt(2, 6)));
        assertThat(garbage()).singleElement().isInstanceOfSatisfying(GarbageNote.RemoteAttempt.class, note -> {
            assertThat(note.remoteKey()).isEqualTo("p/x-1.pack");
            assertThat(note.uploadId()).contains("upload-7");
        });
        assertThat(transitions.advance(resumable, ((Uploading) resumable.state()).uploaded(remote(), List.of())))
                .as("the former owner").isEqualTo(new Advance.Conflict(second));
        assertThat(transitions.advance(second, ((Uploading) second.state()).nextAttempt(attempt(3, 4))))
                .as("a stale epoch").isEqualTo(new Advance.Conflict(second));
    }

    @Test
    void aVersionHasOneOpenIntentAndBytesThatAreThereAreNotMoved() throws Exception {
        plan(TIER);
        assertThat(transitions.plan(container, CAUSE, TIER, Map.of(new IntentId(Writes.hex(random, 16)), generation()))
                .stream().findFirst())
                .isEmpty();
        Generation stale = new Generation(KEY, generation().version(), 99, generation().digest());
        assertThat(transitions.plan(container, CAUSE, TIER, Map.of(new IntentId(Writes.hex(random, 16)), stale))
                .stream().findFirst()).isEmpty();
        assertThat(transitions.plan(container, CAUSE,
                new Movement.Recall("cold"), Map.of(new IntentId(Writes.hex(random, 16)), generation())).stream()
                .findFirst()).as("nothing to recall").isEmpty();
    }

    @Test
    void aRecallMakesTheFetchedChunksTheVersionsAndNotesTheRemoteObject() throws Exception {
        released();
        directory.garbage().removeNotes(container, garbage().stream().map(GarbageNote::id).toList());
        assertThat(directory.write(container, put.write())).as("its last chunk file is gone")
                .isEqualTo(WriteState.UNKNOWN);
        WriteId write = new WriteId(Writes.hex(random, 16));
        directory.propose(new BeginWrite(container, write, KEY));
        Metachunk fetched = writes.metachunk(0, 0, 100);
        directory.propose(new StageMetachunks(container, write, List.of(writes.metachunk(0, 0, 100))));
        directory.propose(new StageMetachunks(container, write, List.of(fetched)));
        assertThat(garbage()).as("staged again: the first are garbage").hasSize(1);

        Intent planned = plan(new Movement.Recall("cold"));
        Intent fetching = advanced(planned, ((Planned) planned.state()).fetch(new Epoch(1, NODE), write.value()));
        Intent done = advanced(fetching, ((Fetching) fetching.state()).fetched(List.of()));
        advanced(done, ((Fetched) done.state()).recall());
        assertThat(location()).isEqualTo(fetched.location());
        assertThat(directory.write(container, write)).isEqualTo(WriteState.COMMITTED);
        assertThat(directory.findCurrentVersion(container, KEY)).map(ObjectVersion::storageClass).contains("STANDARD");
        assertThat(garbage()).hasSize(2).hasAtLeastOneElementOfType(GarbageNote.RemoteBytes.class);
    }

    @Test
    void theWriteOfAnOpenRecallIsNotGivenUpBeneathIt() throws Exception {
        released();
        WriteId write = new WriteId(Writes.hex(random, 16));
        Intent planned = plan(new Movement.Recall("cold"));
        Intent fetching = advanced(planned, ((Planned) planned.state()).fetch(new Epoch(1, NODE), write.value()));
        AbandonWrite sweep = new AbandonWrite(container, write);
        assertThat(directory.propose(sweep)).isInstanceOf(Outcome.Refused.class);
        Metachunk fetched = writes.metachunk(0, 0, 100);
        Intent done = advanced(fetching,
                ((Fetching) fetching.state()).fetched(((Location.Local) fetched.location()).replicas()));
        assertThat(directory.propose(sweep)).isInstanceOf(Outcome.Refused.class);
        assertThat(directory.propose(new AbandonWrite(container, new WriteId(Writes.hex(random, 16)))))
                .as("any other write").isEqualTo(new Outcome.Done());
        advanced(done, ((Fetched) done.state()).recall());
        assertThat(location()).isEqualTo(fetched.location());
    }

    @Test
    void aRecallOverAWriteThatWasGivenUpIsRefusedAndTheObjectStaysRemote() throws Exception {
        released();
        WriteId write = new WriteId(Writes.hex(random, 16));
        assertThat(directory.propose(new AbandonWrite(container, write)))
                .as("before an intent names it").isEqualTo(new Outcome.Done());
        Intent planned = plan(new Movement.Recall("cold"));
        Intent fetching = advanced(planned, ((Planned) planned.state()).fetch(new Epoch(1, NODE), write.value()));
        Intent done = advanced(fetching,
                ((Fetching) fetching.state()).fetched(
                        ((Location.Local) writes.metachunk(0, 0, 100).location()).replicas()));
        assertThat(transitions.advance(done, ((Fetched) done.state()).recall()))
                .isInstanceOf(Advance.Superseded.class);
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(transitions.find(container, done.id())).map(Intent::state).get()
                .isInstanceOf(TransitionState.Abandoned.class);
    }

    @Test
    void anAbandonedRecallLeavesItsChunksAsGarbageAndTheObjectRemote() throws Exception {
        released();
        directory.garbage().removeNotes(container, garbage().stream().map(GarbageNote::id).toList());
        WriteId write = new WriteId(Writes.hex(random, 16));
        directory.propose(new BeginWrite(container, write, KEY));
        directory.propose(new StageMetachunks(container, write, List.of(writes.metachunk(0, 0, 100))));
        Intent planned = plan(new Movement.Recall("cold"));
        Intent fetching = advanced(planned, ((Planned) planned.state()).fetch(new Epoch(1, NODE), write.value()));
        advanced(fetching, ((Fetching) fetching.state()).abandon("no room"));
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(directory.write(container, write)).isEqualTo(WriteState.ABANDONED);
        assertThat(garbage()).singleElement().isInstanceOf(GarbageNote.LocalChunks.class);
    }

    @Test
    void aRevokedCommitIsLocalAgain() throws Exception {
        Intent committed = committed();
        advanced(committed, ((Committed) committed.state()).revoke("the second proof failed"));
        assertThat(location()).isEqualTo(new Location.Local(replicas()));
        assertThat(garbage()).singleElement().isInstanceOf(GarbageNote.RemoteBytes.class);
    }

    @Test
    void intentsAndTheWorkIndexSurviveAReopening() throws Exception {
        Intent verified = verified();
        directory.close();
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder), Clock.systemUTC(), random);
        transitions = directory.transitions();
        assertThat(transitions.containersWithOpenIntents(Optional.empty(), 10)).containsExactly(container);
        assertThat(transitions.openIntents(container, Optional.empty(), 10)).containsExactly(verified);
        assertThat(transitions.latest(container, generation())).contains(verified);
        long first = directory.allocateTerm();
        assertThat(directory.allocateTerm()).isEqualTo(first + 1);
    }

    @Test
    void candidatesTellWhereTheBytesAreAndPageInKeyOrder() throws Exception {
        for (int i = 0; i < 5; i++) {
            directory.propose(writes.put(container, "k" + i, 10));
        }
        committed();
        List<Candidate> first = directory.candidates().page(container, CandidateFilter.ALL, Optional.empty(), 3);
        assertThat(first).extracting(candidate -> candidate.generation().key().value()).containsExactly("a/b", "k0",
                "k1");
        assertThat(first.getFirst().target()).contains("cold");
        assertThat(first.getFirst().local()).isTrue();
        assertThat(first.getFirst().intended()).isTrue();
        assertThat(first.getFirst().generation()).isEqualTo(generation());
        assertThat(directory.candidates().page(container, CandidateFilter.ALL, Optional.of(new ObjectKey("k1")), 9))
                .extracting(candidate -> candidate.generation().key().value()).containsExactly("k2", "k3", "k4");
        assertThat(directory.candidates().containers(Optional.empty(), 5)).extracting(entry -> entry.ref())
                .containsExactly(container);
    }

    @Test
    void theFilesOfAPackShareNotesOfGarbageAndEachWriteIsOverWithItsNote() throws Exception {
        Map<IntentId, Generation> versions = new LinkedHashMap<>();
        List<WriteId> written = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            CommitObject small = writes.put(container, "k" + i, 10);
            assertThat(directory.propose(small)).isInstanceOf(Outcome.Written.class);
            written.add(small.write());
            versions.put(new IntentId(Writes.hex(random, 16)),
                    directory.candidates().current(container, new ObjectKey("k" + i)).orElseThrow().generation());
        }
        List<Intent> planned = transitions.plan(container, CAUSE, TIER, versions);
        long expected = transitions.reservePackKey(container, "cold", "f1", attempt(1, 1), FAR);
        assertThat(transitions.commit(new SharedPack(expected, remote(), EVIDENCE, FAR, 100, 1000, FAR, planned,
                Collections.nCopies(100, new PackEntry(20, 10))))).hasSize(100);
        directory.backups().recordBackup(container, remote(), 1_000, Optional.empty());
        List<Intent> committed = transitions.openIntents(container, Optional.empty(), 1000);
        assertThat(transitions.release(committed, EVIDENCE)).hasSize(100);

        List<GarbageNote> notes = garbage();
        assertThat(notes).hasSize(2);
        assertThat(notes.stream().flatMap(note -> ((GarbageNote.LocalChunks) note).replicas().stream()).distinct())
                .hasSize(100 * replicas().size());
        for (WriteId write : written) {
            assertThat(directory.write(container, write)).isEqualTo(WriteState.COMMITTED);
        }
        directory.garbage().removeNotes(container, notes.stream().map(GarbageNote::id).toList());
        for (WriteId write : written) {
            assertThat(directory.write(container, write)).isEqualTo(WriteState.UNKNOWN);
        }
    }

    /** Clients' writes go between them. A stop in the middle leaves a pack with dead bytes, and no dead pack. */
    @Test
    void thePartsOfAPackAreCommittedOneAfterTheOther() throws Exception {
        Map<IntentId, Generation> versions = new LinkedHashMap<>();
        for (int i = 0; i < 10; i++) {
            assertThat(directory.propose(writes.put(container, "k" + i, 10))).isInstanceOf(Outcome.Written.class);
            versions.put(new IntentId(Writes.hex(random, 16)),
                    directory.candidates().current(container, new ObjectKey("k" + i)).orElseThrow().generation());
        }
        List<Intent> planned = transitions.plan(container, CAUSE, TIER, versions);
        long expected = transitions.reservePackKey(container, "cold", "f1", attempt(1, 1), FAR);
        var pack = new SharedPack(expected, remote(), EVIDENCE, FAR, 10, 100, FAR, planned,
                Collections.nCopies(10, new PackEntry(20, 10)));
        assertThat(transitions.commit(pack.part(0, 5))).hasSize(5);
        assertThat(garbage()).singleElement().isInstanceOf(GarbageNote.DeadBytes.class);
        assertThat(directory.remoteObjects().page(container, 0, 10).getFirst().dead()).as("the rest is still to come")
                .isZero();
        assertThat(transitions.commit(pack.part(5, 10))).hasSize(5);
        assertThat(garbage()).isEmpty();
        assertThat(directory.remoteObjects().page(container, 0, 10)).singleElement()
                .satisfies(held -> assertThat(held.versions()).isEqualTo(10));
    }

    @Test
    void garbageIsFoundByTheWorkIndexWhenItIsDueAndDeferredNotesWait() throws Exception {
        directory.propose(new DeleteObject(container, KEY, Optional.empty(), WriteCondition.ALWAYS, Writes.MARKER,
                Writes.GRACES));
        Instant now = Instant.now();
        Instant later = now.plus(Duration.ofHours(2));
        assertThat(directory.garbage().containersWithGarbage(later, Optional.empty(), 10)).containsExactly(container);
        GarbageNote.LocalChunks note = (GarbageNote.LocalChunks) garbage().getFirst();
        directory.garbage().defer(container,
                new GarbageNote.LocalChunks(note.id(), later.plus(Duration.ofHours(1)), note.replicas()));
        assertThat(directory.garbage().containersWithGarbage(later, Optional.empty(), 10)).isEmpty();
        directory.garbage().removeNotes(container, List.of(note.id()));
        directory.garbage().removeNotes(container, List.of(note.id()));
        assertThat(garbage()).isEmpty();
    }
}
