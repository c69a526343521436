package io.spillway.cluster.directory.container;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Section;

/** Which command is applied by what, and which ones a closed container still takes. */
final class ContainerApplier {
    private static final long SECOND = 1000;
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private ContainerApplier() {}

    static Outcome apply(Transaction tx, ContainerCommand command) {
        if (tx.header().state == Header.State.DROPPED
                || (tx.header().state == Header.State.CLOSED && isWrite(command))) {
            return new Outcome.Refused(new Refusal.NoSuchContainer());
        }
        if (tx.header().state == Header.State.FOLLOWING && isOfWriter(command)) {
            return switch (command) {
                // Whoever moves objects by rules passes this container over.
                case ContainerCommand.PlanIntents _ -> new Outcome.Taken(List.of(), tx.instant());
                case ContainerCommand.ExpireVersions _ -> new Outcome.Expired(0, 0);
                case ContainerCommand.ChangeStoragePolicy _ -> new Outcome.Moved(0);
                case ContainerCommand _ -> new Outcome.Refused(ChangeTable.keepsCopy(tx.file(), Section.SITE)
                        ? new Refusal.KeepsCopy()
                        : new Refusal.Following());
            };
        }
        return switch (command) {
            case ContainerCommand.CreateFile _ -> new Outcome.Done();
            case ContainerCommand.Handoff _ -> throw new IllegalStateException("HandoffState applies this command");
            case ContainerCommand.CloseFile close -> close(tx, close);
            case ContainerCommand.DropFile _ -> drop(tx);
            case ContainerCommand.BeginWrite begin -> WriteTable.begin(tx, begin);
            case ContainerCommand.StageMetachunks stage -> WriteTable.stage(tx, stage);
            case ContainerCommand.CommitObject commit -> ObjectCommands.commit(tx, commit);
            case ContainerCommand.ImportObject imported ->
                ObjectCommands.commit(tx.importing(imported.modified()), imported.commit());
            case ContainerCommand.EncryptObject encrypt -> ObjectCommands.encrypt(tx, encrypt);
            case ContainerCommand.ImportMarker marker -> ObjectCommands.importMarker(tx, marker);
            case ContainerCommand.SetDocument document -> SettingTable.store(tx, document);
            case ContainerCommand.IndexFileTimes _ -> FileTimeTable.fill(tx);
            case ContainerCommand.IndexChunks _ -> HeldTable.fill(tx);
            case ContainerCommand.AbandonWrite abandon -> WriteTable.abandon(tx, abandon);
            case ContainerCommand.DeleteObject delete -> ObjectCommands.delete(tx, delete);
            case ContainerCommand.ReplaceAttributes replace -> ObjectCommands.replaceAttributes(tx, replace);
            case ContainerCommand.SetObjectAcl acl -> ObjectCommands.setAcl(tx, acl);
            case ContainerCommand.RenameObjects rename -> Renames.apply(tx, rename);
            case ContainerCommand.MoveObject move -> Renames.move(tx, move);
            case ContainerCommand.UpdateAttributes update -> ObjectCommands.updateAttributes(tx, update);
            case ContainerCommand.TagObject tag -> ObjectCommands.tag(tx, tag);
            case ContainerCommand.TagContainer(_, Tags tags) -> TagTable.store(tx, tags);
            case ContainerCommand.SetVersioning(_, Versioning versioning) -> VersionLock.setVersioning(tx, versioning);
            case ContainerCommand.LockObject lock -> VersionLock.change(tx, lock);
            case ContainerCommand.LockContainer lock -> VersionLock.configure(tx, lock);
            case ContainerCommand.SetNotifications(_, var rules) -> NotificationTable.store(tx, rules);
            case ContainerCommand.SetLifecycle(_, Optional<StoredLifecycle> lifecycle) ->
                LifecycleTable.store(tx, lifecycle);
            case ContainerCommand.BeginUpload begin -> UploadCommands.begin(tx, begin);
            case ContainerCommand.CommitPart part -> UploadCommands.commitPart(tx, part);
            case ContainerCommand.CompleteUpload complete -> UploadCommands.complete(tx, complete);
            case ContainerCommand.AbortUpload abort -> UploadCommands.abort(tx, abort);
            case ContainerCommand.NoteReads reads -> VersionTable.noteReads(tx, reads);
            case ContainerCommand.Stay stay -> VersionTable.stay(tx, stay);
            case ContainerCommand.ChangeStoragePolicy change -> VersionTable.changeStoragePolicy(tx, change);
            case ContainerCommand.NoteReview(_, Review review) -> ReviewTable.store(tx, review);
            case ContainerCommand.Follow(_, String follower) -> {
                ChangeTable.follow(tx, follower);
                yield new Outcome.Done();
            }
            case ContainerCommand.StopFollowing(_, String follower) -> {
                ChangeTable.leave(tx, follower);
                yield new Outcome.Done();
            }
            case ContainerCommand.KeepCopy(_, String follower) -> {
                ChangeTable.keepCopy(tx, follower);
                yield new Outcome.Done();
            }
            case ContainerCommand.EndCopy(_, String follower) -> {
                ChangeTable.endCopy(tx, follower);
                yield new Outcome.Done();
            }
            case ContainerCommand.DropFollower(_, String follower, long position) -> {
                ChangeTable.drop(tx, follower, position);
                yield new Outcome.Done();
            }
            case ContainerCommand.AcknowledgeChanges(_, String follower, long position) -> {
                ChangeTable.acknowledge(tx, follower, position);
                yield new Outcome.Done();
            }
            case ContainerCommand.CarryOut carried -> {
                ChangeTable.carryOut(tx, carried);
                yield new Outcome.Done();
            }
            case ContainerCommand.CorrectUsage(_, Usage missing) -> {
                tx.header().correct(missing);
                yield new Outcome.Done();
            }
            case ContainerCommand.NoteCount(_, long position, var uploads, var read) -> {
                var now = new ContainerCommand.NoteCount.Read(tx.header().applied.index(), tx.header().usage());
                // Where changes were taken back since, they have to be counted again.
                if (position <= tx.header().lastChange && uploads.map(tx.header().uploads()::equals).orElse(true)
                        && read.map(now::equals).orElse(true)) {
                    tx.header().counted = Math.max(tx.header().counted, position);
                }
                yield new Outcome.Done();
            }
            case ContainerCommand.SettleGarbage settle -> GarbageTable.settle(tx, settle);
            case ContainerCommand.ExpectCopies expect -> new Outcome.Drawn(GarbageTable.expect(tx, expect));
            case ContainerCommand.TakeCopies take -> MetachunkTable.takeCopies(tx, take);
            case ContainerCommand.DeferGarbage defer -> GarbageTable.defer(tx, defer);
            case ContainerCommand.GiveUpShares shares -> GarbageTable.giveUpShares(tx, shares);
            case ContainerCommand.NoteProofs proofs -> ProofTable.note(tx, proofs);
            case ContainerCommand.ExpireVersions expire -> ExpiredTable.expire(tx, expire);
            case ContainerCommand.BringBack back -> ExpiredTable.bringBack(tx, back);
            case ContainerCommand.RemoveExpired remove -> ExpiredTable.remove(tx, remove);
            case ContainerCommand.DropLeftBehind drop -> ExpiredTable.dropLeftBehind(tx, drop);
            case ContainerCommand.DropExpired drop -> ExpiredTable.drop(tx, drop);
            case ContainerCommand.AllowExpiry allow -> ExpiryBrake.allow(tx, allow);
            case ContainerCommand.PlanIntents plan -> IntentCommands.plan(tx, plan);
            case ContainerCommand.ExpectPack expect -> new Outcome.Drawn(GarbageTable.expect(tx, expect));
            case ContainerCommand.CommitPack commit -> IntentCommands.commit(tx, commit);
            case ContainerCommand.Repack repack -> IntentCommands.repack(tx, repack);
            case ContainerCommand.MoveCopy copy -> IntentCommands.moveCopy(tx, copy);
            case ContainerCommand.ReleaseIntents release -> IntentCommands.release(tx, release);
            case ContainerCommand.AdvanceIntent advance -> IntentCommands.advance(tx, advance);
            case ContainerCommand.RecordBackup backup -> Backups.record(tx, backup);
            case ContainerCommand.StartJournal _ -> BackupJournal.start(tx);
            case ContainerCommand.ResumeFile _ -> new Outcome.Done();
            // The group applies it, without the file.
            case ContainerCommand.AbandonFile _ -> new Outcome.Refused(new Refusal.ConditionFailed());
            case ContainerCommand.TakeSection take -> StreamCommands.take(tx, take);
            case ContainerCommand.TakeLate late -> StreamCommands.takeLate(tx, late);
            case ContainerCommand.StopWriting stop -> StreamCommands.stopWriting(tx, stop);
            case ContainerCommand.ApplyDivergent apply -> DivergentReplay.apply(tx, apply);
            case ContainerCommand.SettleDivergent settle -> DivergentTable.settle(tx, settle);
            case ContainerCommand.TrimOperations _ -> OperationTable.trim(tx);
            case ContainerCommand.GoBack back -> StreamCommands.goBack(tx, back);
            case ContainerCommand.StartWriting start -> StreamCommands.startWriting(tx, start);
            case ContainerCommand.LimitContainer(_, Optional<Long> objects, Optional<Long> bytes) -> {
                tx.header().mostObjects = objects.orElse(null);
                tx.header().mostBytes = bytes.orElse(null);
                tx.recordSettings();
                yield new Outcome.Done();
            }
        };
    }

    private static boolean isWrite(ContainerCommand command) {
        return switch (command) {
            case ContainerCommand.ApplyDivergent _,ContainerCommand.MoveObject _ -> true;
            case ContainerCommand.SettleDivergent _,ContainerCommand.TrimOperations _,ContainerCommand.Handoff _ ->
                false;
            case ContainerCommand.BeginWrite _,ContainerCommand.StageMetachunks _,ContainerCommand.CommitObject _,ContainerCommand.DeleteObject _,ContainerCommand.ReplaceAttributes _,ContainerCommand.TagObject _,ContainerCommand.SetObjectAcl _,ContainerCommand.RenameObjects _,ContainerCommand.UpdateAttributes _,ContainerCommand.TagContainer _,ContainerCommand.SetVersioning _,ContainerCommand.SetNotifications _,ContainerCommand.SetLifecycle _,ContainerCommand.LockObject _,ContainerCommand.LockContainer _,ContainerCommand.BeginUpload _,ContainerCommand.CommitPart _,ContainerCommand.CompleteUpload _,ContainerCommand.AbortUpload _,ContainerCommand.NoteReads _,ContainerCommand.Stay _,ContainerCommand.ChangeStoragePolicy _,ContainerCommand.NoteReview _,ContainerCommand.ExpireVersions _,ContainerCommand.BringBack _,ContainerCommand.AllowExpiry _,ContainerCommand.PlanIntents _,ContainerCommand.ExpectPack _,ContainerCommand.CommitPack _,ContainerCommand.Repack _,ContainerCommand.MoveCopy _,ContainerCommand.RecordBackup _,ContainerCommand.LimitContainer _,ContainerCommand.Follow _,ContainerCommand.TakeSection _,ContainerCommand.TakeLate _,ContainerCommand.GoBack _,ContainerCommand.StopWriting _,ContainerCommand.StartWriting _,ContainerCommand.ImportObject _,ContainerCommand.EncryptObject _,ContainerCommand.ImportMarker _,ContainerCommand.SetDocument _ ->
                true;
            case ContainerCommand.CreateFile _,ContainerCommand.CloseFile _,ContainerCommand.DropFile _,ContainerCommand.AbandonWrite _,ContainerCommand.AcknowledgeChanges _,ContainerCommand.CarryOut _,ContainerCommand.StopFollowing _,ContainerCommand.KeepCopy _,ContainerCommand.EndCopy _,ContainerCommand.DropFollower _,ContainerCommand.NoteCount _,ContainerCommand.CorrectUsage _,ContainerCommand.RemoveExpired _,ContainerCommand.DropLeftBehind _,ContainerCommand.DropExpired _,ContainerCommand.SettleGarbage _,ContainerCommand.DeferGarbage _,ContainerCommand.ExpectCopies _,ContainerCommand.TakeCopies _,ContainerCommand.GiveUpShares _,ContainerCommand.NoteProofs _,ContainerCommand.ReleaseIntents _,ContainerCommand.AdvanceIntent _,ContainerCommand.IndexFileTimes _,ContainerCommand.IndexChunks _ ->
                false;
            case ContainerCommand.StartJournal _,ContainerCommand.ResumeFile _,ContainerCommand.AbandonFile _ -> false;
        };
    }

    /** Whether a command is for the site alone that clients write to. What only looks after bytes goes on at the others too. */
    private static boolean isOfWriter(ContainerCommand command) {
        return isWrite(command) && !(command instanceof ContainerCommand.TakeSection
                || command instanceof ContainerCommand.GoBack || command instanceof ContainerCommand.StartWriting
                || command instanceof ContainerCommand.StopWriting
                || command instanceof ContainerCommand.BeginWrite || command instanceof ContainerCommand.StageMetachunks
                || command instanceof ContainerCommand.AbortUpload
                || command instanceof ContainerCommand.RecordBackup || command instanceof ContainerCommand.NoteReads
                || command instanceof ContainerCommand.NoteReview || command instanceof ContainerCommand.Follow);
    }

    private static Outcome close(Transaction tx, ContainerCommand.CloseFile command) {
        if (tx.header().objects > 0 || tx.header().openUploads > 0 || ExpiryBrake.countLeftBehind(tx.file()) > 0) {
            return new Outcome.Refused(new Refusal.ContainerNotEmpty());
        }
        WriteTable.abandonOpen(tx);
        Backups.leave(tx, command.graces().map(graces -> tx.after(graces.remote())).orElse(tx.now()));
        if (tx.header().state == Header.State.FOLLOWING) {
            // The other site has removed the container first, and points to nothing of it.
            ChangeTable.leave(tx, Section.SITE);
        }
        ChangeTable.forgetDropped(tx);
        ExpiredTable.endAll(tx);
        tx.header().state = Header.State.CLOSED;
        return new Outcome.Done();
    }

    private static Outcome drop(Transaction tx) {
        Header header = tx.header();
        if (header.state != Header.State.CLOSED || header.garbageNotes > 0 || header.openIntents > 0
                || ChangeTable.isUnread(tx.file(), header)) {
            return new Outcome.Refused(new Refusal.ContainerNotEmpty());
        }
        header.state = Header.State.DROPPED;
        return new Outcome.Done();
    }

    /** What is kept for a time only is forgotten once an hour of the log's time. */
    static void forgetOld(Transaction tx, long before) {
        if (tx.now() / SECOND != before / SECOND) {
            BackupJournal.trim(tx);
        }
        if (tx.now() / HOUR != before / HOUR) {
            WriteTable.forgetOld(tx);
            UploadCommands.forgetOld(tx);
        }
    }
}
