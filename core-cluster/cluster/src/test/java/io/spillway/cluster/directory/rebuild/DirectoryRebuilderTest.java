package io.spillway.cluster.directory.rebuild;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener.LostObject;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.NamespaceCommand.AddAccessKey;
import io.spillway.cluster.directory.NamespaceCommand.PutSite;
import io.spillway.cluster.directory.ObjectCommand.BeginUpload;
import io.spillway.cluster.directory.ObjectCommand.BeginWrite;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.CommitPart;
import io.spillway.cluster.directory.ObjectCommand.StageMetachunks;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.rebuild.DirectoryRebuilder.Secrets;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Copies that were made at different times are made to agree. */
class DirectoryRebuilderTest extends RebuildScenario {
    @Test
    void theLogBeginsAnewAndTheFilesGoOn() throws Exception {
        ContainerRef container = create(ACCOUNT);
        put(container, "k");
        FileCopy copy = copyOf(container);
        assertThat(rebuild(Optional.of(namespace()), copy).findings()).isEmpty();
        for (int i = 0; i < 20; i++) {
            put(container, "new-" + i);
        }
        directory.flush();
        directory.close();
        directory = open("second");
        assertThat(current(container, "k")).isPresent();
        assertThat(current(container, "new-19")).isPresent();
        assertThat(lost).extracting(LostObject::key).containsExactly(new ObjectKey("k"));
        assertThat(directory.countUsage(10)).as("what came after the restore is there to be counted").isEqualTo(1);
    }

    @Test
    void theNextTermIsAboveEveryOneThatWasSeen() throws Exception {
        ContainerRef container = create(ACCOUNT);
        put(container, "k");
        uploading(container, "k", 40);
        FileCopy copy = copyOf(container);
        rebuild(Optional.of(namespace()), copy);
        assertThat(directory.allocateTerm()).isEqualTo(41);
        FileCopy again = copyOf(container);
        Path namespace = namespace();
        directory.close();
        Files.move(folder.resolve("second"), folder.resolve("lost"));
        directory = open("third");
        rebuild(Set.of(), DROPPED, 70, Optional.of(namespace), again);
        assertThat(directory.allocateTerm()).isEqualTo(71);
    }

    private void uploading(ContainerRef container, String key, long term) throws Exception {
        ObjectVersion version = current(container, key).orElseThrow();
        Intent planned = directory.transitions()
                .plan(container,
                        new Cause.ByRule("p", 1, "r", Instant.EPOCH),
                        new Movement.Tier("cold", "f1", "COLD", Duration.ZERO),
                        Map.of(new IntentId(Writes.hex(random, 16)),
                                new Generation(version.key(), version.version(), version.head().size(),
                                        version.digest())))
                .stream().findFirst()
                .orElseThrow();
        var _ = directory.transitions().advance(planned, ((Planned) planned.state())
                .upload(new Attempt(1, new Epoch(term, new NodeId(new UUID(1, 2))), "vault", "p/x-1.pack")));
    }

    @Test
    void aListedContainerWithoutACopyIsDamagedAndNeverEmpty() throws Exception {
        ContainerRef container = create(ACCOUNT);
        put(container, "k");
        RebuildResult rebuilt = rebuild(Optional.of(namespace()));
        assertThat(rebuilt.findings()).containsExactly(new RebuildResult.Finding.WithoutFile(container, ACCOUNT, NAME));
        assertThatThrownBy(() -> current(container, "k")).isInstanceOf(ObjectStoreException.Damaged.class);
        assertThat(directory.propose(writes.put(container, "k", 100)))
                .isInstanceOfSatisfying(Outcome.Refused.class,
                        refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Damaged.class));
        assertThat(directory.createContainer(ACCOUNT, NAME, Optional.empty())).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void aContainerThatIsNewerThanTheRowsIsListedByItsFile() throws Exception {
        Path before = namespace();
        ContainerRef container = create(ACCOUNT);
        put(container, "k");
        RebuildResult rebuilt = rebuild(Optional.of(before), copyOf(container));
        assertThat(rebuilt.findings()).containsExactly(new RebuildResult.Finding.WithoutRow(container, ACCOUNT, NAME));
        assertThat(directory.findContainer(NAME).orElseThrow().ref()).isEqualTo(container);
        assertThat(directory.usage(ACCOUNT).orElseThrow().objects()).isOne();
        delete(container, "k");
        assertThat(directory.deleteContainer(container)).isInstanceOf(Outcome.Done.class);
        assertThat(create(ACCOUNT)).as("the incarnation is known again").isNotEqualTo(container);
    }

    @Test
    void aContainerThatWasRemovedBeforeTheRowsWereCopiedStaysRemoved() throws Exception {
        ContainerRef container = create(ACCOUNT);
        put(container, "k");
        FileCopy copy = copyOf(container);
        remove(container);
        assertThat(directory.findContainer(container)).isEmpty();
        RebuildResult rebuilt = rebuild(Optional.of(namespace()), copy);
        assertThat(rebuilt.findings()).containsExactly(new RebuildResult.Finding.Removed(container, ACCOUNT, NAME));
        assertThat(directory.findContainer(container)).isEmpty();
        assertThat(create(ACCOUNT)).isNotEqualTo(container);
    }

    /** Until nothing is left of it, the garbage notes included. */
    private void remove(ContainerRef container) throws Exception {
        delete(container, "k");
        assertThat(directory.deleteContainer(container)).isInstanceOf(Outcome.Done.class);
        settle(container);
        directory.resumePendingContainers();
    }

    private void settle(ContainerRef container) throws Exception {
        directory.garbage().removeNotes(container,
                directory.garbage().dueNotes(container, FAR, Optional.empty(), 100).stream().map(GarbageNote::id)
                        .toList());
    }

    @Test
    void aContainerThatWasDrainingDrainsOn() throws Exception {
        ContainerRef container = create(ACCOUNT);
        put(container, "k");
        FileCopy copy = copyOf(container);
        delete(container, "k");
        assertThat(directory.deleteContainer(container)).isInstanceOf(Outcome.Done.class);
        RebuildResult rebuilt = rebuild(Optional.of(namespace()), copy);
        assertThat(rebuilt.containers()).isEmpty();
        assertThat(lost).isEmpty();
        assertThat(directory.findContainer(NAME)).isEmpty();
        assertThat(directory.garbage().dueNotes(container, FAR, Optional.empty(), 100))
                .as("its object's, and its backup's")
                .hasSize(2);
        settle(container);
        directory.resumePendingContainers();
        assertThat(directory.findContainer(container)).isEmpty();
    }

    @Test
    void aNameThatWasGivenAnewIsTheNewContainers() throws Exception {
        ContainerRef former = create(ACCOUNT);
        put(former, "k");
        Path before = namespace();
        FileCopy old = copyOf(former);
        delete(former, "k");
        assertThat(directory.deleteContainer(former)).isInstanceOf(Outcome.Done.class);
        ContainerRef now = create(ACCOUNT);
        put(now, "n");
        FileCopy young = copyOf(now);

        RebuildResult rebuilt = rebuild(Optional.of(before), old, young);
        assertThat(rebuilt.findings()).containsExactly(new RebuildResult.Finding.Superseded(former, ACCOUNT, NAME),
                new RebuildResult.Finding.WithoutRow(now, ACCOUNT, NAME));
        assertThat(directory.findContainer(NAME).orElseThrow().ref()).isEqualTo(now);
        assertThat(current(now, "n")).isPresent();
        assertThat(current(former, "k")).isEmpty();
        settle(former);
        directory.resumePendingContainers();
        assertThat(directory.findContainer(former)).isEmpty();
    }

    @Test
    void ofTwoAccountsFilesWithOneNameTheLaterIsTakenAndTheOtherIsTold() throws Exception {
        ContainerRef former = create(ACCOUNT);
        put(former, "k");
        FileCopy old = copyOf(former);
        delete(former, "k");
        assertThat(directory.deleteContainer(former)).isInstanceOf(Outcome.Done.class);
        AccountName other = new AccountName("other");
        ContainerRef now = create(other);
        put(now, "n");
        FileCopy young = copyOf(now);
        RebuildResult rebuilt = rebuild(Optional.empty(), old, young);
        assertThat(rebuilt.findings()).containsExactlyInAnyOrder(
                new RebuildResult.Finding.LeftOut(former, ACCOUNT, NAME),
                new RebuildResult.Finding.WithoutRow(now, other, NAME));
        assertThat(current(now, "n")).isPresent();
    }

    @Test
    void whatStandsOnVolumesThatAreAtHandIsNotLost() throws Exception {
        ContainerRef container = create(ACCOUNT);
        put(container, "k");
        FileCopy copy = copyOf(container);
        RebuildResult rebuilt = rebuild(Set.of(Writes.VOLUME), DROPPED, 0, Optional.of(namespace()), copy);
        assertThat(rebuilt.lostVolumes()).isEmpty();
        assertThat(lost).isEmpty();
        assertThat(RestoredMark.of(folder.resolve("second")).orElseThrow().lost()).isEmpty();
        assertThat(directory.backups().latestBackups(container)).as("the copy is its backup").singleElement()
                .matches(ContainerBackups.Recorded::complete);
    }

    @Test
    void whatAnUnfinishedWriteStagedIsNoGarbageForItMayHaveBeenCommitted() throws Exception {
        ContainerRef container = create(ACCOUNT);
        CommitObject write = writes.put(container, "k", 100);
        directory.propose(new BeginWrite(container, write.write(), write.head().key()));
        directory.propose(new StageMetachunks(container, write.write(), write.metachunks()));
        FileCopy copy = copyOf(container);
        rebuild(Set.of(Writes.VOLUME), DROPPED, 0, Optional.of(namespace()), copy);
        assertThat(directory.garbage().dueNotes(container, FAR, Optional.empty(), 100)).isEmpty();
        assertThat(directory.propose(write)).isEqualTo(new Outcome.Refused(new Refusal.WriteAbandoned()));
    }

    @Test
    void whatAnUploadHasOnAVolumeThatOutlivedIsNoGarbageForItMayHaveBeenCompleted() throws Exception {
        ContainerRef container = create(ACCOUNT);
        UploadId upload = new UploadId(Writes.hex(random, 16));
        directory.propose(new BeginUpload(container, upload, new UploadHead(new ObjectKey("k"), ObjectAttributes.NONE,
                Tags.NONE, Optional.empty(), Checksum.Kind.COMPOSITE, new StoragePolicyName("single"),
                WriteCondition.ALWAYS)));
        CommitPart kept = writes.part(container, upload, 1, Writes.VOLUME);
        assertThat(directory.propose(kept)).isInstanceOf(Outcome.PartStored.class);
        assertThat(directory.propose(writes.part(container, upload, 2, new VolumeId(new UUID(5, 6)))))
                .isInstanceOf(Outcome.PartStored.class);
        FileCopy copy = copyOf(container);
        RebuildResult rebuilt = rebuild(Set.of(Writes.VOLUME), DROPPED, 0, Optional.of(namespace()), copy);
        assertThat(rebuilt.totals().abortedUploads()).isOne();
        assertThat(directory.garbage().dueNotes(container, FAR, Optional.empty(), 100)).isEmpty();
        assertThat(directory.write(container, kept.write())).as("no owner of its chunks")
                .isEqualTo(WriteState.ABANDONED);
    }

    @Test
    void accessKeysStayOnlyWithTheirMasterKey() throws Exception {
        assertThat(directory.propose(new AddAccessKey("AKIA1", ACCOUNT, new SealedSecret(new byte[40]), KeyRights.ALL,
                Optional.empty(), Optional.empty(), Optional.empty())))
                .isInstanceOf(Outcome.Done.class);
        assertThat(directory.propose(new PutSite(new SealedSite("b", new ClusterId(new UUID(7, 8)), Optional.empty(),
                new SealedSecret(new byte[40]), SealedSite.Role.WRITES, 3, List.of(), Instant.EPOCH, List.of()))))
                .isInstanceOf(Outcome.Done.class);
        Path namespace = namespace();
        Path second = Files.copy(namespace, folder.resolve("again"));
        assertThat(rebuild(Set.of(), new Secrets.Kept((_, _) -> {}), 0, Optional.of(namespace)).dropped())
                .isEqualTo(RebuildResult.Dropped.NOTHING);
        assertThat(directory.accessKeys()).hasSize(1);
        assertThat(directory.site(NamespaceName.DEFAULT).orElseThrow().role()).as("the other site may have more")
                .isEqualTo(SealedSite.Role.RESTORED);
        directory.close();
        Files.move(folder.resolve("second"), folder.resolve("lost"));
        assertThat(rebuild(Set.of(), DROPPED, 0, Optional.of(second)).dropped().accessKeys())
                .containsExactly("AKIA1");
        assertThat(directory.accessKeys()).isEmpty();
        SealedSite fenced = directory.site(NamespaceName.DEFAULT).orElseThrow();
        assertThat(fenced.role()).as("writes stay refused without the master key").isEqualTo(SealedSite.Role.RESTORED);
        assertThat(fenced.secret()).isEqualTo(new SealedSecret(new byte[0]));
    }

    @Test
    void aWrongMasterKeyIsToldBeforeAnythingIsPublished() throws Exception {
        var random = new SecureRandom();
        var right = MasterKey.load(folder.resolve("right"), true, MasterKeySource.LOCAL, random);
        var wrong = MasterKey.load(folder.resolve("wrong"), true, MasterKeySource.LOCAL, random);
        SealedAccessKeys.open(directory, List::of, right, Clock.systemUTC(), "the-first-key")
                .add(new AccessKey("AKIA1", new Secret("hush"), ACCOUNT), Optional.empty());
        Path namespace = namespace();
        Path again = Files.copy(namespace, folder.resolve("again"));
        assertThatThrownBy(
                () -> rebuild(Set.of(), new Secrets.Kept((keys, _) -> SealedAccessKeys.requireDecryptable(keys, wrong)),
                        0, Optional.of(namespace)))
                .isInstanceOf(IllegalStateException.class).hasMessageContaining("AKIA1");
        assertThat(folder.resolve("second")).doesNotExist();
        rebuild(Set.of(), new Secrets.Kept((keys, _) -> SealedAccessKeys.requireDecryptable(keys, right)), 0,
                Optional.of(again));
        assertThat(directory.accessKeys()).hasSize(1);
    }

    @Test
    void aCopyOfSomethingElseIsRefused() throws Exception {
        ContainerRef container = create(ACCOUNT);
        FileCopy copy = copyOf(container);
        Path namespace = namespace();
        Path rubbish = Files.writeString(folder.resolve("rubbish"), "no database".repeat(1000));
        var rebuilder = DirectoryRebuilder.begin(new DirectoryRebuilder.Settings(folder.resolve("second"), Set.of(),
                Writes.GRACES, DROPPED), Clock.systemUTC());
        assertThatThrownBy(
                () -> rebuilder.addContainerBackup(new ContainerRef("ab".repeat(32)), copy.file(), backup(),
                        Instant.now()))
                .isInstanceOf(UnusableBackupException.class);
        assertThatThrownBy(() -> rebuilder.addContainerBackup(container, namespace, backup(), Instant.now()))
                .isInstanceOf(UnusableBackupException.class);
        assertThatThrownBy(() -> rebuilder.addContainerBackup(container, rubbish, backup(), Instant.now()))
                .isInstanceOf(UnusableBackupException.class);
        assertThatThrownBy(() -> rebuilder.addNamespaceBackup(rubbish)).isInstanceOf(UnusableBackupException.class);
        rebuilder.addContainerBackup(container, copy.file(), backup(), Instant.now());
        assertThat(RestoredMark.stagingFolder(folder.resolve("second"))).exists();
        rebuilder.discard();
        assertThat(RestoredMark.stagingFolder(folder.resolve("second"))).doesNotExist();
    }
}
