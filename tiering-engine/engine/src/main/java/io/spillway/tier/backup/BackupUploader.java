package io.spillway.tier.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.api.transition.ContainerBackups.Recorded;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupLocks.FolderLock;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.BucketEpochs;
import io.spillway.tier.pack.CompressedFile;
import io.spillway.tier.targets.Target;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads a backup of a bucket, verifies it, records it, and prunes the backups that it replaces, in that order. A large
 * bucket's new base is uploaded beside its chain, which takes increments meanwhile, so that its recovery point advances.
 */
final class BackupUploader {
    private static final Logger LOG = LoggerFactory.getLogger(BackupUploader.class);
    /** Backups above this size run one at a time, which bounds their scratch space. Protection rounds are exempt. */
    private static final long LARGE_BYTES = 16 << 20;
    /** This equals the concurrency of scheduled backups, since each of the others may take the freed space first. */
    private static final int MAX_WAITS_FOR_SPACE = 16;
    private static final StoredBackups NO_BACKUPS = new StoredBackups(List.of());

    private final BackupMaker maker;
    private final ContainerBackups containers;
    private final BucketEpochs owner;
    private final BackupMaker.Tools tools;
    /** The thread that renews a base, by target and folder. Nothing is pruned there, which might remove that base. */
    private final Map<List<String>, Thread> renewals = new ConcurrentHashMap<>();

    /** Determines which earlier backup a new one may use as its base. */
    enum Start {
        /** An increment will do, unless the chain has outgrown its base. */
        CONTINUE,
        /** A full backup is due, but the chain is sound. */
        NEW_BASE,
        /** The chain is damaged or has the wrong contents. */
        NEW_CHAIN
    }

    /** The backups that an increment builds on, oldest first, with their marks. */
    private record Chain(List<BackupName> names, List<Long> marks) {
        static final Chain NONE = new Chain(List.of(), List.of());
    }

    /** A backup in a scratch file, with the marks of its chain. */
    private record Snapshot(BackupName name, List<Long> marks, Epoch epoch) {}

    BackupUploader(BackupMaker maker, ContainerBackups containers, BucketEpochs owner, BackupMaker.Tools tools) {
        this.maker = maker;
        this.containers = containers;
        this.owner = owner;
        this.tools = tools;
    }

    /** Uploads a backup. That of a large bucket waits for the other large ones. */
    RemoteObject upload(ContainerRef container, Target target, Start start)
            throws ObjectStoreException, CloudException, IOException {
        BackupFolder folder = maker.folder(container, target);
        if (!isLarge(container)) {
            try (FolderLock lock = maker.lockFolder(folder)) {
                StoredBackups bases = start == Start.CONTINUE ? listBases(container, folder) : NO_BACKUPS;
                return upload(container, folder, lock, isOutgrown(container, folder, bases) ? NO_BACKUPS : bases);
            }
        }
        if ((start == Start.NEW_BASE
                || start == Start.CONTINUE && isOutgrown(container, folder, listBases(container, folder)))
                && renewals.putIfAbsent(idOf(folder), Thread.currentThread()) == null) {
            try {
                return renewBase(container, folder);
            } catch (ObjectStoreException.InsufficientStorage _) {
                return upload(container, target, Start.NEW_CHAIN);
            }
        }
        try (FolderLock lock = maker.locksFor(target).acquireForLargeBackup(folder.folder())) {
            return upload(container, folder, lock,
                    start == Start.NEW_CHAIN ? NO_BACKUPS : listBases(container, folder));
        }
    }

    /** Uploads a backup at once. If a large bucket is due for a new base, that follows in the background. */
    RemoteObject uploadWithoutDelay(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        BackupFolder folder = maker.folder(container, target);
        try (FolderLock lock = maker.lockFolder(folder)) {
            StoredBackups bases = listBases(container, folder);
            boolean outgrown = isOutgrown(container, folder, bases);
            RemoteObject sent = upload(container, folder, lock, outgrown && !isLarge(container) ? NO_BACKUPS : bases);
            if (outgrown && BackupMaker.nameOf(sent).parent().isPresent()) {
                renewBaseInBackground(container, folder);
            }
            return sent;
        }
    }

    private void renewBaseInBackground(ContainerRef container, BackupFolder folder) {
        Thread thread = Thread.ofPlatform().daemon().name("full-backup").unstarted(() -> {
            try {
                var _ = renewBase(container, folder);
            } catch (ObjectStoreException | CloudException | IOException e) {
                // The next increment starts it again, and the next scheduled backup raises an alarm if it fails too.
                LOG.warn("The full backup of bucket {} to target {} failed: {}", maker.bucketName(container),
                        folder.target().name(), e.getMessage());
            }
        });
        if (renewals.putIfAbsent(idOf(folder), thread) == null) {
            thread.start();
        }
    }

    /** Uploads a full backup without the folder's lock, then continues from it. The caller has registered its thread. */
    private RemoteObject renewBase(ContainerRef container, BackupFolder folder)
            throws ObjectStoreException, CloudException, IOException {
        Target target = folder.target();
        try (FolderLock scratch = maker.locksFor(target).acquireForLargeBackup(folder.folder() + " base")) {
            Optional<Recorded> last = maker.recordedBackup(container, target);
            // Listed before the snapshot, so that the base does not sort after increments that have later writes.
            StoredBackups before = folder.listBackups();
            BackupContent content = maker.requiredContent(container, target);
            Snapshot base = takeSnapshot(container, target, scratch, Chain.NONE, content);
            target.ownership().verify();
            BackupFolder.UploadedBackup sent = folder.put(base.name, before, scratch.scratchSource(), content.key(),
                    Step.BACKUP_PUT,
                    tools.time().instant(), () -> requireEpoch(container, base.epoch));
            try (FolderLock lock = maker.lockFolder(folder)) {
                renewals.remove(idOf(folder));
                if (maker.recordedBackup(container, target).equals(last)) {
                    return commit(container, folder, sent, base, content);
                }
                BackupContent now = maker.requiredContent(container, target);
                return upload(container, folder, lock,
                        base.marks.isEmpty() || !now.chain(base.marks).equals(content.chain(base.marks))
                                ? Chain.NONE
                                : new Chain(List.of(BackupMaker.nameOf(sent.remote())), base.marks),
                        now);
            }
        } finally {
            renewals.remove(idOf(folder), Thread.currentThread());
        }
    }

    boolean isRenewingBase(BackupFolder folder) {
        return renewals.containsKey(idOf(folder));
    }

    void stop() {
        renewals.values().forEach(Thread::interrupt);
    }

    private static List<String> idOf(BackupFolder folder) {
        return List.of(folder.target().name(), folder.folder());
    }

    private boolean isLarge(ContainerRef container) throws ObjectStoreException {
        return containers.estimateBackupBytes(container) > LARGE_BYTES;
    }

    /** Lists the backups that an increment may build on. A bucket without a journal has none. */
    private StoredBackups listBases(ContainerRef container, BackupFolder folder)
            throws ObjectStoreException, CloudException {
        return maker.recordedBackup(container, folder.target()).filter(last -> !last.marks().isEmpty()).isPresent()
                ? folder.listBackups()
                : NO_BACKUPS;
    }

    private boolean isOutgrown(ContainerRef container, BackupFolder folder, StoredBackups bases)
            throws ObjectStoreException {
        return maker.recordedBackup(container, folder.target())
                .filter(last -> bases.isBaseOutgrown(BackupMaker.nameOf(last.object()), containers.backupTime()))
                .isPresent();
    }

    private RemoteObject upload(ContainerRef container, BackupFolder folder, FolderLock lock, StoredBackups bases)
            throws ObjectStoreException, CloudException, IOException {
        for (int waits = 0;; waits++) {
            // Holds and keys may change during a wait, so they are read after it.
            BackupContent wanted = maker.requiredContent(container, folder.target());
            try {
                return upload(container, folder, lock, chainToContinue(container, folder, bases, wanted), wanted);
            } catch (ObjectStoreException.InsufficientStorage e) {
                if (waits < MAX_WAITS_FOR_SPACE && lock.awaitScratchSpace()) {
                    continue;
                }
                if (wanted.inline() instanceof InlineObjects.None) {
                    throw e;
                }
                // Releases wait for this backup, and they are what frees the disk.
                var reduced = new BackupContent(wanted.key(), new InlineObjects.None());
                return upload(container, folder, lock, chainToContinue(container, folder, bases, reduced), reduced);
            }
        }
    }

    private Chain chainToContinue(ContainerRef container, BackupFolder folder, StoredBackups bases,
            BackupContent content) throws ObjectStoreException {
        return maker.recordedBackup(container, folder.target())
                .filter(last -> !last.marks().isEmpty() && content.matches(last)).map(last -> {
                    List<BackupName> parents = bases
                            .baseChainForNext(BackupMaker.nameOf(last.object()), containers.backupTime()).stream()
                            .map(StoredBackups.Entry::name).toList();
                    return new Chain(parents, last.marks().subList(0, parents.size()));
                }).orElse(Chain.NONE);
    }

    private RemoteObject upload(ContainerRef container, BackupFolder folder, FolderLock lock, Chain chain,
            BackupContent content) throws ObjectStoreException, CloudException, IOException {
        Snapshot snapshot = takeSnapshot(container, folder.target(), lock, chain, content);
        return commit(container, folder, folder.put(snapshot.name, lock.scratchSource(), content.key(), Step.BACKUP_PUT,
                tools.time().instant(), () -> requireEpoch(container, snapshot.epoch)), snapshot, content);
    }

    private Snapshot takeSnapshot(ContainerRef container, Target target, FolderLock lock, Chain chain,
            BackupContent content) throws ObjectStoreException, IOException {
        Epoch epoch = owner.epoch(container);
        Path scratch = lock.newScratchFile();
        // Take the timestamp before the snapshot, so that the snapshot covers everything up to it.
        long made = containers.backupTime().toEpochMilli();
        tools.failpoints().before(Step.BACKUP_COPY);
        ContainerBackups.BackupFile copy = containers.copyTo(container, scratch,
                chain.marks.reversed().stream().findFirst(), content.inline(), target.name());
        if (copy.compressible() && target.compression().isOn()) {
            CompressedFile.compress(scratch);
        }
        tools.failpoints().after(Step.BACKUP_COPY);
        List<Long> marks = new ArrayList<>(copy.incremental() ? chain.marks : List.of());
        copy.mark().ifPresent(marks::add);
        var name = new BackupName(copy.sequence(), epoch.term(), made);
        return new Snapshot(copy.incremental() ? name.withParent(chain.names.getLast()) : name, marks, epoch);
    }

    private RemoteObject commit(ContainerRef container, BackupFolder folder, BackupFolder.UploadedBackup sent,
            Snapshot snapshot,
            BackupContent content) throws ObjectStoreException, CloudException {
        RemoteObject remote = sent.remote();
        requireEpoch(container, snapshot.epoch);
        tools.failpoints().before(Step.BACKUP_RECORD);
        try {
            containers.recordBackup(container, remote, snapshot.name.sequence(),
                    Optional.of(content.chain(snapshot.marks)));
        } catch (ObjectStoreException.Unavailable e) {
            // The container is being deleted, so nothing would ever prune this backup.
            folder.remove(List.of(folder.target().exactRef(remote)));
            throw e;
        }
        tools.failpoints().after(Step.BACKUP_RECORD);
        // A successor may have continued the chain that this backup replaces.
        requireEpoch(container, snapshot.epoch);
        if (!isRenewingBase(folder)) {
            maker.reportPruneResult(folder, folder.prune(sent, Step.BACKUP_PRUNE));
        }
        return remote;
    }

    private void requireEpoch(ContainerRef container, Epoch epoch) throws ObjectStoreException {
        if (!owner.epoch(container).equals(epoch)) {
            throw BucketEpochs.leaderChangedError();
        }
    }
}
