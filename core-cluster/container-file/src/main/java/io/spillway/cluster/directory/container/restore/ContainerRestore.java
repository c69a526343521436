package io.spillway.cluster.directory.container.restore;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerWork;
import io.spillway.cluster.directory.container.HandoffState;
import io.spillway.cluster.directory.container.backup.Backups;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.change.PeerProgressTable;
import io.spillway.cluster.directory.container.change.ReplicationProgressRow;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.move.IntentTransitions;
import io.spillway.cluster.directory.container.move.Relocation;
import io.spillway.cluster.directory.container.object.UploadCommands;
import io.spillway.cluster.directory.container.object.UploadTable;
import io.spillway.cluster.directory.container.policy.ReviewTable;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.site.ReplicatedHistory;
import io.spillway.cluster.directory.container.transaction.EpochTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Prepares a container's metadata backup for a new Raft log during disaster recovery. Versions are retained even if
 * their data is unreadable, so that no acknowledged write disappears silently.
 */
public final class ContainerRestore {
    private static final int PAGE_SIZE = 500;
    private static final byte[] LOWEST_KEY = new byte[0];
    /** An index is sorted in runs of the cache's size. */
    private static final String SORT_CACHE = "PRAGMA cache_size=-8192";

    private ContainerRestore() {}

    /**
     * A summary of a backup.
     *
     * @param open whether the container was still in use
     * @param earliest when its oldest version was written, or {@code latest} without any
     * @param latest the time of the last operation
     * @param replicating whether it was replicated to another site
     * @param kept whether its replication had been ended
     */
    public record BackupSummary(ContainerRef ref, AccountName account, ContainerName name, boolean open,
            Instant earliest,
            Instant latest, FormatLevel level, Section.Standing stream, boolean replicating, boolean kept,
            boolean hasLifecycle) {
        /** The site that created it, which its replicas name too. */
        public Optional<ClusterId> origin() {
            return stream.epochs().stream().findFirst().map(Section.Epoch::site);
        }
    }

    /**
     * Verifies that a backup is intact and belongs to the expected container. One of an old release is migrated, so its
     * increments must have been applied.
     */
    public static BackupSummary verifyBackup(Path copy, ContainerRef expected) throws UnusableBackupException {
        return summarise(copy, expected, true);
    }

    /**
     * Verifies only the identity of a backup, which takes no scan; {@link #verifyAndIndex} does the rest. The summary's
     * earliest time is then that of the last operation.
     */
    public static BackupSummary verifyHeader(Path copy, ContainerRef expected) throws UnusableBackupException {
        return summarise(copy, expected, false);
    }

    private static BackupSummary summarise(Path copy, ContainerRef expected, boolean scans)
            throws UnusableBackupException {
        try (Database file = Database.openMigrated(copy, ContainerSchema.FORMAT)) {
            if (scans) {
                verifyRows(file);
            }
            Header header = Header.load(file);
            if (!header.ref.equals(expected)) {
                throw new UnusableBackupException("it is the file of container " + header.ref);
            }
            long earliest = !scans
                    ? header.lastOperationMillis
                    : file.queryFirst(
                            "SELECT min(coalesce((SELECT min(created) FROM version),?1), coalesce((SELECT min(created) FROM"
                                    + " former),?1))",
                            row -> row.number(1), header.lastOperationMillis)
                            .orElse(header.lastOperationMillis);
            return new BackupSummary(header.ref, header.account, header.name, header.isInUse(),
                    Instant.ofEpochMilli(earliest), Instant.ofEpochMilli(header.lastOperationMillis), header.level,
                    ReplicationProgressRow.progress(file, header),
                    FollowerTable.followers(file).stream()
                            .anyMatch(follower -> follower.name().equals(Section.SITE_FOLLOWER)),
                    FollowerTable.hasFrozenReplica(file, Section.SITE_FOLLOWER),
                    LifecycleTable.isSet(file));
        } catch (DamagedFileException e) {
            throw new UnusableBackupException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Verifies a file's pages and indexes, and on a second thread the checksums of its rows.
     *
     * @throws DamagedFileException if any is damaged
     */
    private static void verifyRows(Database file) {
        try (ExecutorService second = Executors.newSingleThreadExecutor()) {
            CompletableFuture<Void> rows = CompletableFuture.runAsync(() -> {
                try (Database reader = Database.openToRead(file.file(), ContainerSchema.FORMAT)) {
                    // The container and stream tables verify their own rows.
                    reader.verifyAllRows(Set.of("container", "stream"));
                }
            }, second);
            file.requireIntegrity();
            rows.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /**
     * The options of a restore.
     *
     * @param now the time of the restore
     * @param graces the grace periods for the garbage of a deleted container
     * @param volumes the node's available volumes
     */
    public record RestoreOptions(Instant now, Graces graces, AvailableVolumes volumes) {}

    /** Whether the restore retains or deletes the container. */
    public enum Fate {
        STAYS,
        /** The container was emptied and deleted after the backup, so its versions are deleted again. */
        GOES
    }

    /** The state of a container after its restore. */
    public record RestoreResult(ContainerWork work, long lastChange, Usage usage, long abortedUploads,
            Optional<RebuildResult.Protected> protection) {}

    /**
     * Changes a file that was {@link #verifyBackup checked} and that nobody else has open, all in one transaction.
     *
     * @param made when the backup was made
     */
    public static RestoreResult prepareForNewLog(Path path, RemoteObject backup, Instant made, Fate fate,
            RestoreOptions options) {
        return prepare(path, backup, made, fate, options, false);
    }

    /**
     * Works like {@link #prepareForNewLog}, for a file that only serves reads until {@link #verifyAndIndex} has run. The
     * running node counts its usage.
     */
    public static RestoreResult prepareForReads(Path path, RemoteObject backup, Instant made, RestoreOptions options) {
        return prepare(path, backup, made, Fate.STAYS, options, true);
    }

    /**
     * Does the scans that {@link #prepareForReads} has left out, while others read the file. It may be repeated.
     *
     * @return the time of the file's last operation
     * @throws DamagedFileException if a page or a row is damaged
     */
    public static Instant verifyAndIndex(Path path) {
        try (Database file = Database.open(path, ContainerSchema.FORMAT)) {
            verifyRows(file);
            // No log would replay this change.
            file.execute("PRAGMA synchronous=FULL; " + SORT_CACHE);
            file.execute(ContainerSchema.BY_CREATED.replace("INDEX", "INDEX IF NOT EXISTS"));
            return Instant.ofEpochMilli(Header.load(file).lastOperationMillis);
        }
    }

    private static RestoreResult prepare(Path path, RemoteObject backup, Instant made, Fate fate,
            RestoreOptions options, boolean onlyForReads) {
        try (Database file = Database.open(path, ContainerSchema.FORMAT)) {
            // The file is worthless until its caller has synced it, so its pages are written only once.
            file.execute("PRAGMA synchronous=OFF; PRAGMA journal_mode=MEMORY; " + SORT_CACHE);
            file.update("BEGIN IMMEDIATE");
            if (!onlyForReads) {
                file.execute(ContainerSchema.BY_CREATED);
            }
            // Policy checkpoints would miss the changes made below.
            ReviewTable.clear(file);
            file.execute("DROP TABLE IF EXISTS withheld");
            Header header = Header.load(file);
            header.appliedPosition = LogPosition.START;
            HandoffState.clear(file);
            // A restored node belongs to no pair of sites.
            boolean followed = header.state == Header.State.FOLLOWING;
            header.state = followed ? Header.State.OPEN : header.state;
            header.lastOperationMillis = Math.max(header.lastOperationMillis, options.now().toEpochMilli());
            Backups.recordRestore(header, backup);
            // The restore logs its changes at the current time, since a fast clock may have dated the file's header.
            long now = options.now().toEpochMilli();
            Transaction tx = new Transaction(file, header, header.lastOperationMillis);
            if (followed) {
                ReplicatedHistory.promote(tx.withTrustedTime(now));
            }
            // Positions after the backup will be reused for different changes.
            EpochTable.nextEpoch(file, header.lastChange);
            FollowerTable.dropAllFollowers(tx);
            FollowerTable.unfreezeAllReplicas(file);
            long aborted = switch (fate) {
                case STAYS -> {
                    long uploads = abortInterruptedWork(tx, options.volumes());
                    keepExpectedPacks(tx, made);
                    revertLostRecalls(tx, made, options);
                    IntentTransitions.releaseLost(tx, options.volumes());
                    yield uploads;
                }
                case GOES -> close(tx, options.graces());
            };
            Optional<RebuildResult.Protected> protection = fate == Fate.STAYS
                    ? Fallback.apply(tx.withTrustedTime(now), options.volumes(), made, options.now())
                    : Optional.empty();
            header.lastCountedChange = onlyForReads ? 0 : header.lastChange;
            header.store(file);
            ContainerWork work = ContainerFile.readPendingWork(file, header, LifecycleTable.isSet(file));
            file.update("COMMIT");
            file.execute("PRAGMA journal_mode=WAL");
            return new RestoreResult(work, header.lastChange, header.usage(), aborted, protection);
        }
    }

    /**
     * Aborts open writes, recalls, and uploads with a lost part. Their data does not become garbage, because they may
     * have completed after the backup. Returns the number of aborted uploads.
     */
    private static long abortInterruptedWork(Transaction tx, AvailableVolumes volumes) {
        WriteTable.abortKeepingChunks(tx);
        IntentTransitions.abandonRecallsKeepingChunks(tx);
        List<UploadId> lost = UploadTable.listOpen(tx.file()).stream()
                .filter(upload -> UploadTable.listParts(tx.file(), upload).stream()
                        .anyMatch(part -> MetachunkTable.hasLostMetachunk(tx.file(), part.write(), volumes)))
                .toList();
        lost.forEach(upload -> UploadCommands.discardKeepingChunks(tx, upload));
        return lost.size();
    }

    /**
     * Cancels the garbage notes of packs that were being uploaded. Such a pack may have been committed after the
     * backup, and hold its objects' only data. The audit reports it.
     */
    private static void keepExpectedPacks(Transaction tx, Instant made) {
        List<GarbageNote> page = GarbageTable.listAfter(tx.file(), 0, PAGE_SIZE);
        while (!page.isEmpty()) {
            for (GarbageNote note : page) {
                if (note instanceof GarbageNote.RemoteAttempt attempt && attempt.mark().isEmpty()
                        && attempt.due().isAfter(made) && attempt.absentSince().isEmpty()
                        && attempt.refusal().isEmpty()) {
                    GarbageTable.deleteNote(tx, note.id());
                }
            }
            page = GarbageTable.listAfter(tx.file(), page.getLast().id(), PAGE_SIZE);
        }
    }

    /**
     * Points recalled objects whose local data is lost back to their previous location. That location is collected only
     * after a backup records it as due.
     */
    private static void revertLostRecalls(Transaction tx, Instant made, RestoreOptions options) {
        Optional<GarbageNote> after = Optional.empty();
        List<GarbageNote> page = PeerProgressTable.listCollectableRemote(tx.file(), Long.MAX_VALUE, Long.MAX_VALUE,
                after,
                PAGE_SIZE);
        while (!page.isEmpty()) {
            for (GarbageNote note : page) {
                if (note instanceof GarbageNote.RemoteBytes bytes && note.due().isAfter(made)) {
                    revertLostRecalls(tx, bytes, options.volumes());
                }
            }
            after = Optional.of(page.getLast());
            page = PeerProgressTable.listCollectableRemote(tx.file(), Long.MAX_VALUE, Long.MAX_VALUE, after, PAGE_SIZE);
        }
    }

    /** Reverts the lost versions of one garbage note. The note stays unless all its versions are reverted. */
    private static void revertLostRecalls(Transaction tx, GarbageNote.RemoteBytes note, AvailableVolumes volumes) {
        int left = note.previousLocations().size();
        for (GarbageNote.WayBack wayBack : note.previousLocations()) {
            Optional<VersionRow> lost = VersionTable.findGeneration(tx, wayBack.generation())
                    .filter(version -> version.value().placement() == Placement.LOCAL
                            && MetachunkTable.hasLostMetachunk(tx.file(), version.rawId(), volumes));
            if (lost.isPresent()) {
                long pack = GarbageTable.packIdOf(tx.file(), note);
                IntentTransitions.abandonMove(tx, lost.get().version());
                Relocation.revertRecall(tx, lost.get(), pack, wayBack);
                if (--left == 0) {
                    PackTable.dropNoteReference(tx, pack, Optional.empty());
                    GarbageTable.deleteNote(tx, note.id());
                }
            }
        }
    }

    /** The container had been emptied before it was removed, so that all in it is garbage. */
    private static long close(Transaction tx, Graces graces) {
        WriteTable.abandonOpen(tx);
        List<UploadId> uploads = UploadTable.listOpen(tx.file());
        uploads.forEach(upload -> UploadCommands.discard(tx, upload));
        removeAll(tx, graces, () -> VersionTable.listAfter(tx.file(), LOWEST_KEY, LOWEST_KEY, PAGE_SIZE));
        removeAll(tx, graces, () -> NoncurrentTable.listAfter(tx.file(), LOWEST_KEY, PAGE_SIZE));
        Backups.scheduleDeletion(tx, tx.timeAfter(graces.remote()));
        FollowerTable.deleteDroppedFollowers(tx);
        tx.header().state = Header.State.CLOSED;
        return uploads.size();
    }

    private static void removeAll(Transaction tx, Graces graces, Supplier<List<VersionRow>> first) {
        List<VersionRow> page = first.get();
        while (!page.isEmpty()) {
            for (VersionRow version : page) {
                VersionRetirement.moveToHistoryOrRemove(tx, version, graces);
                ChangeTable.recordChange(tx, Change.Kind.DELETE, version);
            }
            page = first.get();
        }
    }
}
