package io.spillway.cluster.directory.engine.adapter;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.NamespaceBackups;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.UpkeepCommand.RecordBackup;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.backup.BackupIncrement;
import io.spillway.cluster.directory.container.backup.InlineBodies;
import io.spillway.cluster.directory.container.change.DeferredSections;
import io.spillway.cluster.directory.container.restore.ContainerRestore;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.engine.storage.DirectoryDiskSpace;
import io.spillway.cluster.directory.namespace.NamespaceExtract;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.VolumeExhaustedException;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;

/** Writes backups of container files and of the namespace file. */
public final class DirectoryBackups implements ContainerBackups, NamespaceBackups {
    /** A smaller file is always backed up in full, and its writes pay for no journal. */
    private static final long MIN_INCREMENTAL_BYTES = 1 << 20;

    private final DirectoryRouter router;
    /** The estimated size of the copies that are being written, so that no two count on the same free space. */
    private final AtomicLong reservedBytes = new AtomicLong();

    public DirectoryBackups(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public List<ContainerRef> containers(Optional<ContainerRef> after, int limit) {
        return router.activeRefs(after, limit);
    }

    @Override
    public long copyTo(ContainerRef container, Path file) throws ObjectStoreException, IOException {
        Kind kind = write(container, file, Optional.empty(), new InlineObjects.None());
        return finishAndVerify(container, file, kind, new InlineObjects.None(), Optional.empty()).sequence();
    }

    @Override
    public BackupFile copyTo(ContainerRef container, Path file, Optional<Long> since, InlineObjects inline,
            String target)
            throws ObjectStoreException, IOException {
        // A journal that has stopped starts again with this backup, which then has to be full.
        Optional<Long> mark = since.isPresent()
                && router.withFile(container, open -> BackupIncrement.isTracked(open.logged()))
                        ? since
                        : Optional.empty();
        if (mark.isEmpty()
                && router.read(container, ContainerReads::copyBytes) > MIN_INCREMENTAL_BYTES) {
            Outcome.Applied _ = router.propose(new UpkeepCommand.StartJournal(container)).applied();
        }
        return finishAndVerify(container, file, write(container, file, mark, inline), inline, Optional.of(target));
    }

    @Override
    public Set<ContainerRef> outdatedByMoves() {
        return router.outdatedByMoves();
    }

    @Override
    public long estimateBackupBytes(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::copyBytes);
    }

    @Override
    public long unpackedInlineBytes(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::unpackedInlineBytes);
    }

    @Override
    public Instant backupTime() {
        return Instant.ofEpochMilli(router.time().commitTime());
    }

    private enum Kind {
        FULL, BASE, INCREMENT
    }

    private Kind write(ContainerRef container, Path file, Optional<Long> since, InlineObjects inline)
            throws ObjectStoreException, IOException {
        refuseExisting(file);
        long needed = since.isPresent() ? 0 : estimateBackupBytes(container);
        long others = reservedBytes.getAndAdd(needed);
        try {
            long free = Math.max(0, DirectoryDiskSpace.spaceForTemporaryFile(router.settings(), file) - others);
            return write(container, file, since, inline, needed, free);
        } finally {
            reservedBytes.addAndGet(-needed);
        }
    }

    private Kind write(ContainerRef container, Path file, Optional<Long> since, InlineObjects inline, long needed,
            long free) throws ObjectStoreException, IOException {
        // The estimate includes the inline objects, so it says nothing of a copy without them.
        boolean mayBeLess = inline instanceof InlineObjects.None;
        long room = free / (inline instanceof InlineObjects.Unheld ? 2 : 1);
        // The estimate is the whole file, of which the logs and indexes are not copied.
        long least = needed / 2;
        if (least > room && !mayBeLess) {
            throw insufficientSpace(needed, room, file);
        }
        try {
            return router.withFile(container, open -> {
                boolean tracked = BackupIncrement.isTracked(open.logged());
                if (tracked && since.isPresent()
                        && BackupIncrement.write(open.logged(), since.get(), file, room, inline)) {
                    return Kind.INCREMENT;
                }
                open.copyTo(file, room, inline);
                return tracked ? Kind.BASE : Kind.FULL;
            });
        } catch (ObjectStoreException.Unavailable | VolumeFailedException e) {
            Throwable cause = e instanceof VolumeFailedException ? e : e.getCause();
            if (cause instanceof VolumeExhaustedException) {
                Files.deleteIfExists(file);
                throw insufficientSpace(Math.max(needed, room), room, file);
            }
            if (cause instanceof VolumeFailedException) {
                throw new IOException("the copy " + file + " could not be written: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    private static ObjectStoreException insufficientSpace(long needed, long room, Path file) {
        return new ObjectStoreException.InsufficientStorage(
                ("the metadata backup needs %,d bytes of temporary space, but only %,d are available on the disk of"
                        + " %s; free some space there")
                        .formatted(needed, room, file.getParent()));
    }

    private BackupFile finishAndVerify(ContainerRef container, Path copy, Kind kind, InlineObjects inline,
            Optional<String> target)
            throws ObjectStoreException, IOException {
        boolean compact = kind != Kind.FULL;
        try {
            if (compact && target.isPresent() && !(inline instanceof InlineObjects.None)) {
                InlineBodies.omitMoved(copy, target.get());
            }
            if (!(inline instanceof InlineObjects.All)) {
                DeferredSections.stripFromBackup(copy);
            }
            if (inline instanceof InlineObjects.Unheld rule) {
                InlineBodies.stripFromBackup(copy, rule, router.level());
            }
            if (kind == Kind.INCREMENT) {
                BackupIncrement.verify(copy);
            } else {
                ContainerRestore.BackupSummary _ = ContainerRestore.verifyBackup(copy, container);
            }
            return new BackupFile(ContainerFile.lastChangeOf(copy),
                    kind == Kind.FULL ? Optional.empty() : Optional.of(BackupIncrement.markOf(copy)),
                    kind == Kind.INCREMENT, compact || router.level().has(FormatFeature.BACKUP_BODY_NOTES));
        } catch (UnusableBackupException | DamagedFileException e) {
            throw new ObjectStoreException.Damaged("bucket " + container
                    + " cannot be backed up, its copy is damaged: " + e.getMessage(), e);
        } catch (VolumeFailedException e) {
            throw new IOException("the copy " + copy + " cannot be read back: " + e.getMessage(), e);
        }
    }

    @Override
    public long copyNamespaceTo(Path file) throws ObjectStoreException, IOException {
        refuseExisting(file);
        try {
            router.namespace().copyTo(file);
            return NamespaceFile.appliedIndexOf(file);
        } catch (DamagedFileException e) {
            throw new ObjectStoreException.Damaged(String.valueOf(e.getMessage()), e);
        } catch (VolumeFailedException e) {
            throw new IOException("the copy " + file + " could not be written: " + e.getMessage(), e);
        }
    }

    private static void refuseExisting(Path file) throws FileAlreadyExistsException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
    }

    @Override
    public void recordBackup(ContainerRef container, RemoteObject backup, long sequence, Optional<Chain> chain)
            throws ObjectStoreException {
        Outcome.Applied _ = router.propose(new RecordBackup(container, backup, sequence,
                chain)).applied();
    }

    @Override
    public List<Recorded> latestBackups(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::backups);
    }

    @Override
    public long lastCommit(ContainerRef container, List<IntentId> committed) throws ObjectStoreException {
        return router.read(container, reads -> reads.lastCommit(committed));
    }

    @Override
    public void reduceTo(NamespaceName namespace, Path copy) throws IOException {
        try {
            NamespaceExtract.keepOnlyNamespace(copy, namespace);
        } catch (DamagedFileException | VolumeFailedException e) {
            throw new IOException("the backup of namespace " + namespace + " cannot be written: " + e.getMessage(), e);
        }
    }
}
