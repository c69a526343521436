package io.spillway.cluster.salvage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

import io.spillway.cluster.api.encryption.BucketEncryption;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.restore.RemoteRemains;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.backup.BackupIncrement;
import io.spillway.cluster.directory.container.backup.InlineBodies;
import io.spillway.cluster.directory.container.restore.BackupContents;
import io.spillway.cluster.directory.container.restore.ContainerRestore;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.directory.rebuild.SalvageCatalog;
import io.spillway.cluster.store.LocalNode;
import io.spillway.line.pace.Throttle;

/**
 * One attempt to salvage or to discard a bucket. Every step can be repeated, and a salvage changes nothing of the lost
 * bucket.
 */
record SalvageRun(RegistryDirectory directory, LocalNode node, ContainerEntry lost, RemoteRemains remote,
        SalvageReport report,
        Path scratch, Throttle throttle) {
    /**
     * The number of volumes or keys processed concurrently. Each key holds a stripe in memory and a metachunk in
     * scratch space.
     */
    private static final int CONCURRENCY = 8;
    private static final int PAGE_SIZE = 1000;

    void salvage(ContainerName name) throws ObjectStoreException, IOException {
        try (BackupContents backup = fetchBackup(); var catalog = new SalvageCatalog(scratch.resolve("catalog.db"))) {
            backup.list(catalog::addItem);
            forEachChunk((volume, id, description) -> {
                FoundChunk chunk = FoundChunk.of(new ChunkReplica(id, volume.node(), volume.id()), description);
                Stream.of(chunk.write(), chunk.origin()).distinct().forEach(owner -> catalog.add(owner, chunk));
                if (!backup.isWriteResolved(description.owner().write(), chunk.provenanceField("upload")
                        .map(UploadId::new))) {
                    catalog.addItem(description.owner().key(), chunk.origin());
                }
            });
            Optional<Instant> made = report.status().backup();
            remote.scanPacks(made.orElse(lost.created()), packed -> {
                catalog.add(packed.version().value(), packed);
                // An older version that the backup lacks had been deleted; packs outlive that by days.
                if (made.filter(packed.version().writtenAt()::isBefore).isEmpty()) {
                    catalog.addItem(packed.key(), packed.version().value());
                }
            });
            ContainerEntry into = prepareDestination(name, backup);
            var keys = new KeySalvage(new VersionAssembler(catalog, backup, remote, node), node, into, report, scratch);
            // A default retention is suspended meanwhile, or it would lock versions that had no lock.
            Optional<ObjectLock.Settings> locking = node.directory().objectLockSettings(into.ref())
                    .filter(own -> own.retention().isPresent())
                    .or(backup::locking);
            if (locking.isPresent()) {
                apply(new FileCommand.LockContainer(into.ref(), ObjectLock.Settings.NO_DEFAULT_RETENTION));
            }
            try {
                inParallel(catalog.keys(), keys::copy);
            } finally {
                if (locking.isPresent()) {
                    apply(new FileCommand.LockContainer(into.ref(), locking.get()));
                }
            }
        }
    }

    /** Deletes the lost bucket's data. Its name is removed last, so that an interrupted discard can be repeated. */
    void discard() throws ObjectStoreException, IOException {
        try (BackupContents backup = fetchBackup()) {
            forEachChunk((volume, id, _) -> volume.delete(List.of(id)));
            for (List<RemoteObject> page : backup.remoteObjects()) {
                remote.remove(page);
            }
        }
        remote.removePacksAndBackups();
        Outcome.Applied _ = directory.discardContainer(lost.ref()).applied();
    }

    /** Downloads the bucket's metadata backup, or substitutes an empty one if there is none. */
    private BackupContents fetchBackup() throws IOException {
        Path file = scratch.resolve("backup.db");
        report.setBackupTime(remote.fetchBackup(scratch, new RemoteRemains.BackupFiles() {
            @Override
            public void merge(Path full, Path increment) throws UnusableBackupException {
                BackupIncrement.apply(full, increment);
            }

            @Override
            public void acceptBackup(Path full) throws UnusableBackupException, IOException {
                ContainerRestore.BackupSummary _ = ContainerRestore.verifyBackup(full, lost.ref());
                if (Files.exists(file)) {
                    InlineBodies.fillMissing(full, file);
                }
                Files.move(full, file, StandardCopyOption.REPLACE_EXISTING);
            }

            @Override
            public boolean lacksInline() {
                return InlineBodies.areMissing(file);
            }

            @Override
            public void fillInline(Path full) throws UnusableBackupException {
                ContainerRestore.BackupSummary _ = ContainerRestore.verifyBackup(full, lost.ref());
                InlineBodies.fillMissing(file, full);
            }
        }));
        if (!Files.exists(file)) {
            ContainerFile.create(file, new FileCommand.CreateFile(lost.ref(), lost.account(), lost.name(),
                    new ClusterId(new UUID(0, 0))), LogPosition.START, 0);
        }
        return new BackupContents(file, lost.ref());
    }

    /** The new bucket keeps versions, so that a doubtful one destroys no other. */
    private ContainerEntry prepareDestination(ContainerName name, BackupContents backup) throws ObjectStoreException,
            IOException {
        if (directory.findContainer(name).isEmpty()) {
            Outcome.Applied _ = directory.createContainer(lost.account(), name, lost.storagePolicy(), false).applied();
        }
        ContainerEntry into = directory.findContainer(name).filter(entry -> entry.account().equals(lost.account()))
                .orElseThrow(() -> new IOException(
                        "another account has taken the name " + name + "; choose one with --into"));
        apply(new FileCommand.SetVersioning(into.ref(), Versioning.ENABLED));
        String encryption = backup.read(ContainerReads::documents).get(BucketEncryption.KIND);
        if (encryption != null) {
            node.directory().documents().setDocument(into.ref(), BucketEncryption.KIND, Optional.of(encryption));
        }
        return into;
    }

    private void apply(ContainerCommand command) throws ObjectStoreException {
        Outcome.Applied _ = directory.propose(command).applied();
    }

    private interface ChunkWork {
        void accept(ChunkVolume volume, ChunkId id, ChunkDescription description) throws ChunkException;
    }

    private void forEachChunk(ChunkWork work) throws IOException {
        Conscience conscience = node.conscience();
        if (!conscience.haveAllNodesReported() || conscience.hasUnresponsiveNode()
                || conscience.nodeScores().stream().anyMatch(score -> !score.facts().absent().isEmpty())) {
            report.unreachable("a node does not answer, or runs without one of its volumes");
        }
        inParallel(conscience.volumes().stream().filter(volume -> !conscience.isLost(volume.id())), volume -> {
            try {
                for (var page = volume.list(Optional.empty(), PAGE_SIZE); !page.isEmpty(); page = volume
                        .list(Optional.of(page.getLast().id()), PAGE_SIZE)) {
                    requireLeadership();
                    for (ChunkVolume.StoredChunk chunk : page) {
                        visitIfInBucket(volume, chunk.id(), work);
                    }
                }
            } catch (ChunkException e) {
                report.unreachable(String.valueOf(e.getMessage()));
            }
        });
    }

    private void visitIfInBucket(ChunkVolume volume, ChunkId id, ChunkWork work) throws ChunkException {
        try {
            ChunkDescription description = volume.describe(id);
            if (description.owner().reference().equals(lost.ref())) {
                work.accept(volume, id, description);
            }
        } catch (ChunkException.NoSuchChunk _) {
            // The chunk belonged to another bucket, and was deleted after the listing.
        } catch (ChunkException.CorruptChunk e) {
            report.skipped(String.valueOf(e.getMessage()));
        }
    }

    private void requireLeadership() throws IOException {
        if (throttle.isStopped() || !directory.isLeader()) {
            throw new IOException(Salvages.INTERRUPTED);
        }
    }

    private interface Work<T> {
        void accept(T item) throws ObjectStoreException, IOException;
    }

    /** After a failure, begins no more items and lets the running ones end. */
    private <T> void inParallel(Stream<T> items, Work<T> work) throws IOException {
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        Semaphore free = new Semaphore(CONCURRENCY);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Iterator<T> rest = items.iterator(); failures.isEmpty() && rest.hasNext();) {
                T item = rest.next();
                requireLeadership();
                free.acquireUninterruptibly();
                threads.execute(() -> {
                    try {
                        work.accept(item);
                    } catch (ObjectStoreException | IOException | RuntimeException | Error e) {
                        failures.add(e);
                    } finally {
                        free.release();
                    }
                });
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(
                    Objects.requireNonNullElse(failures.element().getMessage(), failures.element().toString()),
                    failures.element());
        }
    }
}
