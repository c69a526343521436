package io.spillway.cluster.directory.container;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.container.backup.BackupJournal;
import io.spillway.cluster.directory.container.backup.Backups;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.DeferredSections;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.change.PeerProgressTable;
import io.spillway.cluster.directory.container.expiry.ExpiryBrake;
import io.spillway.cluster.directory.container.expiry.ExpiryCommands;
import io.spillway.cluster.directory.container.history.HistoryActivity;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.UnprotectedTable;
import io.spillway.cluster.directory.container.intent.TotalTables;
import io.spillway.cluster.directory.container.location.GarbageSettlement;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.ReverseDirectoryTable;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.maintenance.ReplicaCommands;
import io.spillway.cluster.directory.container.move.IntentCommands;
import io.spillway.cluster.directory.container.move.IntentTransitions;
import io.spillway.cluster.directory.container.move.PackImport;
import io.spillway.cluster.directory.container.move.RecallCommit;
import io.spillway.cluster.directory.container.object.LockCommands;
import io.spillway.cluster.directory.container.object.ObjectCommands;
import io.spillway.cluster.directory.container.object.Renames;
import io.spillway.cluster.directory.container.object.UploadCommands;
import io.spillway.cluster.directory.container.policy.Exemptions;
import io.spillway.cluster.directory.container.policy.ReadCommands;
import io.spillway.cluster.directory.container.policy.ReviewTable;
import io.spillway.cluster.directory.container.protection.LaterWriteTable;
import io.spillway.cluster.directory.container.protection.ProtectionCommands;
import io.spillway.cluster.directory.container.protection.Rollbacks;
import io.spillway.cluster.directory.container.setting.BucketVersioning;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.setting.NotificationTable;
import io.spillway.cluster.directory.container.setting.SettingTable;
import io.spillway.cluster.directory.container.setting.TagTable;
import io.spillway.cluster.directory.container.site.DivergentReplay;
import io.spillway.cluster.directory.container.site.DivergentTable;
import io.spillway.cluster.directory.container.site.RoleCommands;
import io.spillway.cluster.directory.container.site.SectionApplier;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.OperationTable;
import io.spillway.cluster.directory.container.transaction.PendingHoldings;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.FileTimeTable;
import io.spillway.cluster.directory.sqlite.DamagedFileException;

/** Dispatches each container command, and refuses those that the container's state does not allow. */
final class ContainerApplier {
    private static final long SECOND_MILLIS = 1000;
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    private ContainerApplier() {}

    static Outcome apply(Transaction tx, ContainerCommand command) {
        if (tx.header().state == Header.State.DROPPED && command instanceof HistoryCommand.RecreateFile) {
            // The other members have replaced their files at this entry, and repair fetches one of those.
            throw new DamagedFileException("this node has an earlier file of bucket " + tx.header().ref);
        }
        if (tx.header().state == Header.State.DROPPED
                || (tx.header().state == Header.State.CLOSED && isWrite(command) && !appliesToDeletedBucket(command))) {
            return new Outcome.Refused(new Refusal.NoSuchContainer());
        }
        if (tx.header().state == Header.State.FOLLOWING && isPrimaryOnly(command)) {
            return switch (command) {
                // A secondary site restores objects, but raises no events.
                case TieringCommand.NoteRestore _ -> new Outcome.Done();
                // Policies skip a site replica.
                case TieringCommand.PlanIntents _ -> new Outcome.Taken(List.of(), tx.instant());
                case TieringCommand.ExpireVersions _ -> new Outcome.Expired(0, 0);
                case TieringCommand.ChangeStoragePolicy _,TieringCommand.RetainVersions _ -> new Outcome.Moved(0);
                case ContainerCommand _ ->
                    new Outcome.Refused(FollowerTable.hasFrozenReplica(tx.file(), Section.SITE_FOLLOWER)
                            ? new Refusal.KeepsCopy()
                            : new Refusal.Following());
            };
        }
        return switch (command) {
            case FileCommand.CreateFile _ -> tx.header().state == Header.State.CLOSED
                    ? new Outcome.Closed()
                    : new Outcome.Done();
            case HistoryCommand.RecreateFile _ -> new Outcome.Done();
            case HistoryCommand.ReopenFile reopen -> reopen(tx, reopen);
            case HistoryCommand.ConfigureProtection configure -> ProtectionCommands.configure(tx, configure);
            case HistoryCommand.RollBack back -> Rollbacks.apply(tx, back);
            case HistoryCommand.PurgeHistory purge -> ProtectionCommands.purgeHistory(tx, purge);
            case HistoryCommand.CorrectHistoryTimes _ -> ProtectionCommands.correctHistoryTimes(tx);
            case HistoryCommand.NoteWave note -> HistoryActivity.noteWave(tx, note.wave());
            case HistoryCommand.SettleWave _ -> ProtectionCommands.settleWave(tx);
            case HistoryCommand.SettleLaterWrites settle -> LaterWriteTable.settle(tx, settle);
            case HistoryCommand.SeedProtection _ -> UnprotectedTable.enqueueExistingVersions(tx);
            case HistoryCommand.MarkUnprotected mark -> UnprotectedTable.markUnprotected(tx, mark);
            case HistoryCommand.PublishRecoveryPoint publish -> ProtectionCommands.publishRecoveryPoint(tx, publish);
            case HistoryCommand.NoteReleased(_, long batch) -> HistoryBatches.markReleased(tx, batch);
            case HistoryCommand.DropCopies drop -> ProtectionCommands.dropCopies(tx, drop);
            case FileCommand.Handoff _ -> throw new IllegalStateException("HandoffState applies this command");
            case FileCommand.CloseFile close -> close(tx, close);
            case FileCommand.DropFile _ -> drop(tx);
            case ObjectCommand.BeginWrite begin -> WriteTable.begin(tx, begin);
            case ObjectCommand.StageMetachunks stage -> WriteTable.stageMetachunks(tx, stage);
            case ObjectCommand.CommitObject commit -> ObjectCommands.commit(tx, commit);
            case ObjectCommand.ImportObject imported ->
                ObjectCommands.importObject(tx, imported);
            case ObjectCommand.ImportRemote remote -> PackImport.apply(tx, remote);
            case ObjectCommand.ImportPack pack -> inBatch(tx, () -> PackImport.apply(tx, pack));
            case ObjectCommand.ImportObjects batch -> inBatch(tx, () -> ObjectCommands.importObjects(tx, batch));
            case ObjectCommand.EncryptObject encrypt -> ObjectCommands.encrypt(tx, encrypt);
            case ObjectCommand.ImportMarker marker -> ObjectCommands.importMarker(tx, marker);
            case FileCommand.SetDocument document -> SettingTable.store(tx, document);
            case FileCommand.SwapDocuments swap -> SettingTable.swap(tx, swap);
            case UpkeepCommand.IndexFileTimes _ -> FileTimeTable.backfill(tx);
            case UpkeepCommand.IndexChunks _ -> ReverseDirectoryTable.backfill(tx);
            case UpkeepCommand.FillTotals _ -> TotalTables.backfill(tx);
            case ObjectCommand.AbandonWrite abandon -> DeferredSections.end(tx.file()).isPresent()
                    ? new Outcome.Refused(new Refusal.WriteMismatch("a deferred section may need the write"))
                    : ObjectCommands.abandonWrite(tx, abandon);
            case ObjectCommand.DeleteObject delete -> ObjectCommands.delete(tx, delete);
            case ObjectCommand.ReplaceAttributes replace -> ObjectCommands.replaceAttributes(tx, replace);
            case ObjectCommand.SetObjectAcl acl -> ObjectCommands.setAcl(tx, acl);
            case ObjectCommand.NoteChangeTime note -> ObjectCommands.noteChangeTime(tx, note);
            case ObjectCommand.RenameObjects rename -> Renames.apply(tx, rename);
            case ObjectCommand.MoveObject move -> Renames.move(tx, move);
            case ObjectCommand.UpdateAttributes update -> ObjectCommands.updateAttributes(tx, update);
            case ObjectCommand.TagObject tag -> ObjectCommands.replaceTags(tx, tag);
            case FileCommand.TagContainer(_, Tags tags) -> TagTable.store(tx, tags);
            case FileCommand.SetVersioning(_, Versioning versioning) -> BucketVersioning.setVersioning(tx, versioning);
            case ObjectCommand.LockObject lock -> LockCommands.changeLock(tx, lock);
            case FileCommand.LockContainer lock -> BucketVersioning.configureBucketLock(tx, lock);
            case FileCommand.SetNotifications(_, var rules) -> NotificationTable.store(tx, rules);
            case FileCommand.SetLifecycle(_, Optional<StoredLifecycle> lifecycle) ->
                LifecycleTable.store(tx, lifecycle);
            case ObjectCommand.BeginUpload begin -> UploadCommands.begin(tx, begin);
            case ObjectCommand.CommitPart part -> UploadCommands.commitPart(tx, part);
            case ObjectCommand.CompleteUpload complete -> UploadCommands.complete(tx, complete);
            case ObjectCommand.AbortUpload abort -> UploadCommands.abort(tx, abort);
            case TieringCommand.NoteReads reads -> ReadCommands.noteReads(tx, reads);
            case TieringCommand.NoteRestore restore -> ChangeTable.noteRestore(tx, restore);
            case TieringCommand.CountReads reads -> ReadCommands.countReads(tx, reads);
            case TieringCommand.RetainVersions retain -> LockCommands.retainVersions(tx, retain);
            case TieringCommand.UpdateLedger update -> LockCommands.updateLedger(tx, update);
            case TieringCommand.Stay stay -> inBatch(tx, () -> Exemptions.exemptFromRules(tx, stay));
            case TieringCommand.ChangeStoragePolicy change -> ReplicaCommands.changeStoragePolicy(tx, change);
            case TieringCommand.NoteReview(_, Review review) -> ReviewTable.store(tx, review);
            case StreamCommand.Follow(_, String follower) -> {
                FollowerTable.addFollower(tx, follower);
                yield new Outcome.Done();
            }
            case StreamCommand.StopFollowing(_, String follower) -> {
                FollowerTable.removeFollower(tx, follower);
                yield new Outcome.Done();
            }
            case StreamCommand.KeepCopy(_, String follower) -> {
                FollowerTable.freezeReplica(tx, follower);
                yield new Outcome.Done();
            }
            case StreamCommand.EndCopy(_, String follower) -> {
                FollowerTable.unfreezeReplica(tx, follower);
                yield new Outcome.Done();
            }
            case StreamCommand.DropFollower(_, String follower, long position) -> {
                FollowerTable.dropSlowFollower(tx, follower, position);
                yield new Outcome.Done();
            }
            case StreamCommand.AcknowledgeChanges(_, String follower, long position) -> {
                FollowerTable.acknowledge(tx, follower, position);
                yield new Outcome.Done();
            }
            case StreamCommand.CarryOut carried -> {
                PeerProgressTable.acknowledgePeer(tx, carried);
                yield new Outcome.Done();
            }
            case UpkeepCommand.CorrectUsage(_, Usage missing) -> {
                tx.header().correctUsage(missing);
                yield new Outcome.Done();
            }
            case UpkeepCommand.NoteCount(_, long position, var uploads, var read) -> {
                var now = new UpkeepCommand.NoteCount.Read(tx.header().appliedPosition.index(), tx.header().usage());
                // If changes were rewound since the count, the container must be counted again.
                if (position <= tx.header().lastChange && uploads.map(tx.header().uploads()::equals).orElse(true)
                        && read.map(now::equals).orElse(true)) {
                    tx.header().lastCountedChange = Math.max(tx.header().lastCountedChange, position);
                }
                yield new Outcome.Done();
            }
            case UpkeepCommand.SettleGarbage settle -> inBatch(tx, () -> GarbageSettlement.settleGarbage(tx, settle));
            case UpkeepCommand.ExpectCopies expect -> new Outcome.Drawn(GarbageTable.noteUncommitted(tx, expect));
            case UpkeepCommand.TakeCopies take -> ReplicaCommands.replaceReplicas(tx, take);
            case UpkeepCommand.DeferGarbage defer -> GarbageTable.deferGarbage(tx, defer);
            case TieringCommand.GiveUpShares shares -> GarbageSettlement.releasePackShares(tx, shares);
            case TieringCommand.NoteProofs proofs -> VerificationTable.recordResults(tx, proofs);
            case TieringCommand.ExpireVersions expire -> ExpiryCommands.expire(tx, expire);
            case TieringCommand.BringBack back -> ExpiryCommands.restore(tx, back);
            case TieringCommand.RemoveExpired remove -> ExpiryCommands.purgeBatch(tx, remove);
            case StreamCommand.DropLeftBehind drop -> ExpiryCommands.deleteDivergent(tx, drop);
            case TieringCommand.DropExpired drop -> ExpiryCommands.drop(tx, drop);
            case TieringCommand.AllowExpiry allow -> ExpiryBrake.release(tx, allow);
            case TieringCommand.PlanIntents plan -> inBatch(tx, () -> IntentCommands.planIntents(tx, plan));
            case TieringCommand.ExpectPack expect -> new Outcome.Drawn(GarbageTable.noteUncommitted(tx, expect));
            case TieringCommand.CommitPack commit -> inBatch(tx, () -> IntentCommands.commitPack(tx, commit));
            case TieringCommand.Repack repack -> IntentCommands.repack(tx, repack);
            case TieringCommand.MoveCopy copy -> IntentCommands.moveCopy(tx, copy);
            case TieringCommand.ReleaseIntents release -> inBatch(tx, () -> IntentCommands.releaseIntents(tx, release));
            case TieringCommand.CommitRecalls recalls -> inBatch(tx, () -> RecallCommit.apply(tx, recalls));
            case TieringCommand.AdvanceIntent advance -> IntentTransitions.advanceIntent(tx, advance);
            case UpkeepCommand.RecordBackup backup -> Backups.record(tx, backup);
            case UpkeepCommand.StartJournal _ -> BackupJournal.start(tx);
            case FileCommand.ResumeFile _ -> new Outcome.Done();
            // The group applies it, without the file.
            case FileCommand.AbandonFile _ -> new Outcome.Refused(new Refusal.ConditionFailed());
            case StreamCommand.TakeSection take -> SectionApplier.applyReplicated(tx, take);
            case StreamCommand.TakeLate late -> SectionApplier.applyLateVersion(tx, late);
            case StreamCommand.StopWriting stop -> RoleCommands.demote(tx, stop);
            case StreamCommand.ApplyDivergent apply -> DivergentReplay.apply(tx, apply);
            case StreamCommand.SettleDivergent settle -> DivergentTable.settle(tx, settle);
            case UpkeepCommand.TrimOperations _ -> OperationTable.deleteExpired(tx);
            case StreamCommand.GoBack back -> RoleCommands.rewind(tx, back);
            case StreamCommand.StartWriting start -> RoleCommands.promote(tx, start);
            case FileCommand.LimitContainer(_, Optional<Long> objects, Optional<Long> bytes) -> {
                tx.header().maxObjects = objects.orElse(null);
                tx.header().maxBytes = bytes.orElse(null);
                ChangeTable.recordSettings(tx);
                yield new Outcome.Done();
            }
        };
    }

    /** A deleted bucket keeps its history, and that still takes these commands. */
    private static boolean appliesToDeletedBucket(ContainerCommand command) {
        return command instanceof HistoryCommand.CorrectHistoryTimes || command instanceof HistoryCommand.SettleWave;
    }

    private static boolean isWrite(ContainerCommand command) {
        return switch (command) {
            case StreamCommand.ApplyDivergent _,ObjectCommand.MoveObject _,ObjectCommand.ImportObjects _ -> true;
            case ObjectCommand.ImportPack _,ObjectCommand.ImportRemote _,ObjectCommand.NoteChangeTime _ -> true;
            case TieringCommand.UpdateLedger _ -> true;
            case TieringCommand.CommitRecalls _ -> false;
            case HistoryCommand.RecreateFile _,HistoryCommand.ReopenFile _,HistoryCommand.PurgeHistory _ -> false;
            case HistoryCommand _ -> true;
            case TieringCommand.NoteRestore _,TieringCommand.CountReads _,TieringCommand.RetainVersions _ -> true;
            case StreamCommand.SettleDivergent _,UpkeepCommand.TrimOperations _,FileCommand.Handoff _ ->
                false;
            // spotless:off
            case ObjectCommand.BeginWrite _, ObjectCommand.StageMetachunks _, ObjectCommand.CommitObject _,
                    ObjectCommand.DeleteObject _, ObjectCommand.ReplaceAttributes _, ObjectCommand.TagObject _,
                    ObjectCommand.SetObjectAcl _, ObjectCommand.RenameObjects _, ObjectCommand.UpdateAttributes _,
                    FileCommand.TagContainer _, FileCommand.SetVersioning _, FileCommand.SetNotifications _,
                    FileCommand.SetLifecycle _, ObjectCommand.LockObject _, FileCommand.LockContainer _,
                    ObjectCommand.BeginUpload _, ObjectCommand.CommitPart _, ObjectCommand.CompleteUpload _,
                    ObjectCommand.AbortUpload _, TieringCommand.NoteReads _, TieringCommand.Stay _,
                    TieringCommand.ChangeStoragePolicy _, TieringCommand.NoteReview _, TieringCommand.ExpireVersions _,
                    TieringCommand.BringBack _, TieringCommand.AllowExpiry _, TieringCommand.PlanIntents _,
                    TieringCommand.ExpectPack _, TieringCommand.CommitPack _, TieringCommand.Repack _,
                    TieringCommand.MoveCopy _, UpkeepCommand.RecordBackup _, FileCommand.LimitContainer _,
                    StreamCommand.Follow _, StreamCommand.TakeSection _, StreamCommand.TakeLate _,
                    StreamCommand.GoBack _, StreamCommand.StopWriting _, StreamCommand.StartWriting _,
                    ObjectCommand.ImportObject _, ObjectCommand.EncryptObject _, ObjectCommand.ImportMarker _,
                    FileCommand.SetDocument _, FileCommand.SwapDocuments _ ->
                true;
            case FileCommand.CreateFile _, FileCommand.CloseFile _, FileCommand.DropFile _,
                    ObjectCommand.AbandonWrite _, StreamCommand.AcknowledgeChanges _, StreamCommand.CarryOut _,
                    StreamCommand.StopFollowing _, StreamCommand.KeepCopy _, StreamCommand.EndCopy _,
                    StreamCommand.DropFollower _, UpkeepCommand.NoteCount _, UpkeepCommand.CorrectUsage _,
                    TieringCommand.RemoveExpired _, StreamCommand.DropLeftBehind _, TieringCommand.DropExpired _,
                    UpkeepCommand.SettleGarbage _, UpkeepCommand.DeferGarbage _, UpkeepCommand.ExpectCopies _,
                    UpkeepCommand.TakeCopies _, TieringCommand.GiveUpShares _, TieringCommand.NoteProofs _,
                    TieringCommand.ReleaseIntents _, TieringCommand.AdvanceIntent _, UpkeepCommand.IndexFileTimes _,
                    UpkeepCommand.IndexChunks _ ->
                false;
            // spotless:on
            case UpkeepCommand.StartJournal _,FileCommand.ResumeFile _,FileCommand.AbandonFile _ -> false;
            case UpkeepCommand.FillTotals _ -> false;
        };
    }

    /** Returns whether only the primary site accepts the command. Data maintenance also runs at a standby. */
    private static boolean isPrimaryOnly(ContainerCommand command) {
        return isWrite(command) && !(command instanceof StreamCommand.TakeSection
                || command instanceof StreamCommand.GoBack || command instanceof StreamCommand.StartWriting
                || command instanceof StreamCommand.StopWriting
                || command instanceof ObjectCommand.BeginWrite || command instanceof ObjectCommand.StageMetachunks
                || command instanceof ObjectCommand.AbortUpload
                || command instanceof UpkeepCommand.RecordBackup || command instanceof TieringCommand.NoteReads
                || command instanceof TieringCommand.CountReads
                || command instanceof TieringCommand.NoteReview || command instanceof StreamCommand.Follow);
    }

    private static Outcome close(Transaction tx, FileCommand.CloseFile command) {
        if (tx.header().objects > 0 || tx.header().openUploads > 0 || ExpiryBatchTable.countDivergent(tx.file()) > 0
                || (tx.header().state == Header.State.OPEN && LaterWriteTable.count(tx.file()) > 0)) {
            return new Outcome.Refused(new Refusal.ContainerNotEmpty());
        }
        WriteTable.abandonOpen(tx);
        Backups.scheduleDeletion(tx, command.graces().map(graces -> tx.timeAfter(graces.remote())).orElse(tx.now()));
        if (tx.header().state == Header.State.FOLLOWING) {
            // The other site has removed the container first, and points to nothing of it.
            FollowerTable.removeFollower(tx, Section.SITE_FOLLOWER);
        }
        FollowerTable.deleteDroppedFollowers(tx);
        ExpiryCommands.makeAllDue(tx);
        command.graces().ifPresent(graces -> LaterWriteTable.clear(tx, graces));
        tx.header().state = Header.State.CLOSED;
        return new Outcome.Done();
    }

    private static Outcome reopen(Transaction tx, HistoryCommand.ReopenFile command) {
        Header header = tx.header();
        if (header.state == Header.State.CLOSED) {
            Backups.cancelDeletion(tx);
            // The target's list of buckets may say that this one is deleted.
            ProtectionRow.withdrawPoint(tx);
            header.state = command.following() ? Header.State.FOLLOWING : Header.State.OPEN;
            if (!command.following()) {
                ChangeTable.recordSettings(tx);
            }
            header.lastCountedChange = Math.min(header.lastCountedChange, header.lastChange - 1);
        }
        return new Outcome.Done();
    }

    private static Outcome drop(Transaction tx) {
        Header header = tx.header();
        if (header.state != Header.State.CLOSED || header.garbageNotes > 0 || header.openIntents > 0
                || FollowerTable.hasUnreadChanges(tx.file(), header)) {
            return new Outcome.Refused(new Refusal.ContainerNotEmpty());
        }
        header.state = Header.State.DROPPED;
        return new Outcome.Done();
    }

    /** Trims the journal and history every second, and old write and upload records every hour, of log time. */
    static void pruneOldRows(Transaction tx, long before) {
        if (tx.now() / SECOND_MILLIS != before / SECOND_MILLIS) {
            BackupJournal.trim(tx);
            long _ = HistoryLog.trim(tx);
        }
        if (tx.now() / HOUR_MILLIS != before / HOUR_MILLIS) {
            WriteTable.pruneAbandoned(tx);
            UploadCommands.pruneCompleted(tx);
        }
    }

    /** Applies a command with multi-row statements. */
    private static Outcome inBatch(Transaction tx, Supplier<Outcome> command) {
        var holdings = new PendingHoldings();
        tx.header().pendingHoldings = holdings;
        try {
            return tx.file().inBatch(() -> {
                Outcome outcome = command.get();
                ReverseDirectoryTable.flush(tx, holdings);
                return outcome;
            });
        } finally {
            tx.header().pendingHoldings = null;
        }
    }
}
