package io.spillway.cluster.directory.container;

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
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableCopyException;
import io.spillway.cluster.api.restore.Rebuilt;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.VersionRow.Placement;
import io.spillway.cluster.directory.raft.LogPosition;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Prepares a container's metadata backup for a new Raft log during disaster recovery. Versions are retained even if
 * their data is unreadable, so that no acknowledged write disappears silently.
 */
public final class ContainerRefit {
    private static final int PAGE = 500;
    private static final byte[] FIRST = new byte[0];

    private ContainerRefit() {}

    /**
     * A summary of a backup.
     *
     * @param open whether the container was still in use
     * @param earliest when its oldest version was written, or {@code latest} without any
     * @param latest the time of the last operation
     * @param replicating whether it was replicated to another site
     * @param kept whether its replication had been ended
     */
    public record Facts(ContainerRef ref, AccountName account, ContainerName name, boolean open, Instant earliest,
            Instant latest, FormatLevel level, Section.Standing stream, boolean replicating, boolean kept,
            boolean hasLifecycle) {
        /** The site that created it, which its replicas name too. */
        public Optional<ClusterId> origin() {
            return stream.epochs().stream().findFirst().map(Section.Epoch::site);
        }
    }

    /** Verifies that a backup is intact and belongs to the expected container. */
    public static Facts check(Path copy, ContainerRef expected) throws UnusableCopyException {
        try (Database file = Database.open(copy, ContainerSchema.FORMAT)) {
            file.requireIntegrity();
            requireRows(file, copy);
            Header header = Header.load(file);
            if (!header.ref.equals(expected)) {
                throw new UnusableCopyException("it is the file of container " + header.ref);
            }
            long earliest = file.one(
                    "SELECT min(coalesce((SELECT min(created) FROM version),?1), coalesce((SELECT min(created) FROM former),?1))",
                    row -> row.number(1), header.time)
                    .orElse(header.time);
            return new Facts(header.ref, header.account, header.name, header.isInUse(),
                    Instant.ofEpochMilli(earliest), Instant.ofEpochMilli(header.time), header.level,
                    StreamRow.standing(file, header),
                    ChangeTable.followers(file).stream().anyMatch(follower -> follower.name().equals(Section.SITE)),
                    ChangeTable.keepsCopy(file, Section.SITE),
                    LifecycleTable.isSet(file));
        } catch (DamagedFileException e) {
            throw new UnusableCopyException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Checksums take most of a large restore, and about half of the rows are metachunks, which a second thread reads. */
    private static void requireRows(Database file, Path copy) {
        try (ExecutorService second = Executors.newSingleThreadExecutor()) {
            CompletableFuture<Void> metachunks = CompletableFuture.runAsync(() -> {
                try (Database reader = Database.openToRead(copy, ContainerSchema.FORMAT)) {
                    reader.requireRowsOf("metachunk");
                }
            }, second);
            // The container and stream tables verify their own rows.
            file.requireRows(Set.of("container", "stream", "metachunk"));
            metachunks.join();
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
    public record Manner(Instant now, Graces graces, VolumesAtHand volumes) {}

    /** Whether the restore retains or deletes the container. */
    public enum Fate {
        STAYS,
        /** The container was emptied and deleted after the backup, so its versions are deleted again. */
        GOES
    }

    /** The state of a container after its restore. */
    public record Refitted(ContainerWork work, long lastChange, Usage usage, long abortedUploads,
            Optional<Rebuilt.Protected> protection) {}

    /**
     * Changes a file that was {@link #check checked} and that nobody else has open, all in one transaction.
     *
     * @param made when the backup was made
     */
    public static Refitted refit(Path path, RemoteObject backup, Instant made, Fate fate, Manner manner) {
        try (Database file = Database.open(path, ContainerSchema.FORMAT)) {
            file.update("BEGIN IMMEDIATE");
            file.execute(ContainerSchema.BY_CREATED);
            // Policy checkpoints would miss the changes made below.
            ReviewTable.forget(file);
            Header header = Header.load(file);
            header.applied = LogPosition.START;
            HandoffState.clear(file, header);
            // A restored node belongs to no pair of sites.
            boolean followed = header.state == Header.State.FOLLOWING;
            header.state = followed ? Header.State.OPEN : header.state;
            header.time = Math.max(header.time, manner.now().toEpochMilli());
            Backups.restored(header, backup);
            // The restore logs its changes at the current time, since a fast clock may have dated the file's header.
            long now = manner.now().toEpochMilli();
            Transaction tx = new Transaction(file, header, header.time);
            if (followed) {
                ReplicatedHistory.startWriting(tx.at(now));
            }
            // Positions after the backup will be reused for different changes.
            ChangeTable.nextEpoch(file, header.lastChange);
            ChangeTable.dropAll(tx);
            ChangeTable.endCopies(file);
            long aborted = switch (fate) {
                case STAYS -> {
                    long uploads = giveUp(tx, manner.volumes());
                    keepExpectedPacks(tx, made);
                    takeWaysBack(tx, made, manner);
                    IntentCommands.releaseLost(tx, manner.volumes());
                    yield uploads;
                }
                case GOES -> close(tx, manner.graces());
            };
            Optional<Rebuilt.Protected> protection = fate == Fate.STAYS
                    ? Fallback.apply(tx.at(now), manner.volumes(), made, manner.now())
                    : Optional.empty();
            header.counted = header.lastChange;
            header.store(file);
            ContainerWork work = ContainerFile.work(file, header, LifecycleTable.isSet(file));
            file.update("COMMIT");
            return new Refitted(work, header.lastChange, header.usage(), aborted, protection);
        }
    }

    /**
     * Aborts open writes, recalls, and uploads with a lost part. Their data does not become garbage, because they may
     * have completed after the backup. Returns the number of aborted uploads.
     */
    private static long giveUp(Transaction tx, VolumesAtHand volumes) {
        WriteTable.giveUpUnheard(tx);
        IntentCommands.giveUpRecallsUnheard(tx);
        List<UploadId> lost = UploadTable.open(tx.file()).stream()
                .filter(upload -> UploadTable.parts(tx.file(), upload).stream()
                        .anyMatch(part -> isLost(tx.file(), part.write(), volumes)))
                .toList();
        lost.forEach(upload -> UploadCommands.discardUnheard(tx, upload));
        return lost.size();
    }

    /**
     * Cancels the garbage notes of packs that were being uploaded. Such a pack may have been committed after the
     * backup, and hold its objects' only data. The audit reports it.
     */
    private static void keepExpectedPacks(Transaction tx, Instant made) {
        List<GarbageNote> page = GarbageTable.all(tx.file(), 0, PAGE);
        while (!page.isEmpty()) {
            for (GarbageNote note : page) {
                if (note instanceof GarbageNote.RemoteAttempt attempt && attempt.mark().isEmpty()
                        && attempt.due().isAfter(made) && attempt.absentSince().isEmpty()
                        && attempt.refusal().isEmpty()) {
                    GarbageTable.forget(tx, note.id());
                }
            }
            page = GarbageTable.all(tx.file(), page.getLast().id(), PAGE);
        }
    }

    /**
     * Points recalled objects whose local data is lost back to their previous location. That location is collected only
     * after a backup records it as due.
     */
    private static void takeWaysBack(Transaction tx, Instant made, Manner manner) {
        Optional<GarbageNote> after = Optional.empty();
        List<GarbageNote> page = GarbageTable.remoteDue(tx.file(), Long.MAX_VALUE, Long.MAX_VALUE, after, PAGE);
        while (!page.isEmpty()) {
            for (GarbageNote note : page) {
                if (note instanceof GarbageNote.RemoteBytes bytes && note.due().isAfter(made)) {
                    takeWaysBack(tx, bytes, manner.volumes());
                }
            }
            after = Optional.of(page.getLast());
            page = GarbageTable.remoteDue(tx.file(), Long.MAX_VALUE, Long.MAX_VALUE, after, PAGE);
        }
    }

    /** Reverts the lost versions of one garbage note. The note stays unless all its versions are reverted. */
    private static void takeWaysBack(Transaction tx, GarbageNote.RemoteBytes note, VolumesAtHand volumes) {
        int left = note.waysBack().size();
        for (GarbageNote.WayBack wayBack : note.waysBack()) {
            Optional<VersionRow> lost = IntentCommands.generation(tx, wayBack.generation())
                    .filter(version -> version.value().placement() == Placement.LOCAL
                            && isLost(tx.file(), version.raw(), volumes));
            if (lost.isPresent()) {
                long pack = GarbageTable.pack(tx.file(), note);
                IntentCommands.giveUpMove(tx, lost.get().version());
                Relocation.backToRemote(tx, lost.get(), pack, wayBack);
                if (--left == 0) {
                    PackTable.settle(tx, pack, Optional.empty());
                    GarbageTable.forget(tx, note.id());
                }
            }
        }
    }

    static boolean isLost(Database file, byte[] owner, VolumesAtHand volumes) {
        return MetachunkTable.of(file, owner).stream().map(Metachunk::location).anyMatch(volumes::isLost);
    }

    /** The container had been emptied before it was removed, so that all in it is garbage. */
    private static long close(Transaction tx, Graces graces) {
        WriteTable.abandonOpen(tx);
        List<UploadId> uploads = UploadTable.open(tx.file());
        uploads.forEach(upload -> UploadCommands.discard(tx, upload));
        removeAll(tx, graces, () -> VersionTable.behind(tx.file(), FIRST, FIRST, PAGE));
        removeAll(tx, graces, () -> FormerTable.behind(tx.file(), FIRST, PAGE));
        Backups.leave(tx, tx.after(graces.remote()));
        ChangeTable.forgetDropped(tx);
        tx.header().state = Header.State.CLOSED;
        return uploads.size();
    }

    private static void removeAll(Transaction tx, Graces graces, Supplier<List<VersionRow>> first) {
        List<VersionRow> page = first.get();
        while (!page.isEmpty()) {
            for (VersionRow version : page) {
                HistoryBatches.retire(tx, version, graces);
                tx.record(Change.Kind.DELETE, version);
            }
            page = first.get();
        }
    }
}
