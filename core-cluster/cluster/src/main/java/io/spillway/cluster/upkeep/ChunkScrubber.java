package io.spillway.cluster.upkeep;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkReader;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.SuspectMetachunk;
import io.spillway.cluster.conscience.Conscience.VolumeFault;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs this node's chunk files periodically against the directory's checksums. A corrupt, unreadable or missing file
 * is rebuilt from other replicas. If there are none, the object is reported as damaged.
 */
public final class ChunkScrubber {
    /** The job name that operators see. */
    public static final String NAME = "verify";
    /** These keys of {@link Job.Progress#counts} count the chunk files read and their bytes. */
    public static final String EXAMINED = "examined";
    public static final String BYTES = "bytes";
    /** Counts the corrupt or missing files that were replaced. */
    public static final String REPLACED = "replaced";
    /** Counts the corrupt or missing files that have no intact replica. */
    public static final String DAMAGED = "damaged";

    private static final Logger LOG = LoggerFactory.getLogger(ChunkScrubber.class);
    /** Each row holds an object's name and its permanent damage. */
    private static final RowCodec<Map.Entry<String, Loss>> ROWS = RowLayout.DAMAGE.ofFields(
            (_, row) -> Map.entry(row.text("object"),
                    new Loss(Instant.ofEpochMilli(row.number("since")), row.text("text"))),
            loss -> List.of(loss.getValue().since().toEpochMilli(), loss.getKey().replace('\n', ' '),
                    loss.getValue().text()));
    private static final String REGULAR_REASON = "regular";
    private static final int MAX_DAMAGE_RECORDS = 100;
    /** The minimum scrub rate in bytes per second, which is too low to affect clients. */
    private static final long MIN_RATE = 1 << 20;

    private final ChunkDirectory directory;
    private final Conscience conscience;
    private final Repair repair;
    private final NodeGeneration generation;
    private final Duration period;
    private final InstantSource clock;
    private final UnlistedDamage unlisted;
    final Job job;
    /** Two replacements in one metachunk would conflict. */
    private final Object replaceLock = new Object();
    private volatile Refetch refetch = (_, _, _) -> {};

    /** @param period the period within which each file is read once */
    public ChunkScrubber(ChunkDirectory directory, Conscience conscience, Repair repair, NodeGeneration generation,
            NodeId self, Duration period,
            InstantSource clock) {
        this.directory = directory;
        this.conscience = conscience;
        this.repair = repair;
        this.generation = generation;
        this.period = period;
        this.clock = clock;
        this.unlisted = new UnlistedDamage(directory, self);
        this.job = new Job(NAME, directory, self, clock);
    }

    /** Returns the progress of the current or last run. */
    public Job.Progress progress() {
        return job.currentProgress();
    }

    /** Resumes a scrub, or starts one if it is due. */
    public synchronized void runIfDue() throws InterruptedException {
        Optional<String> revert = generation.uncheckedRevert();
        if (revert.isPresent()) {
            rebuildAfterRevert(revert);
            return;
        }
        Job.Progress last = job.currentProgress();
        // Leave a fifth of the period as slack for slow runs.
        Duration between = period.multipliedBy(4).dividedBy(5);
        boolean canListMore = unlisted.foundAt().isPresent() && !isDamageListFull();
        if (!canListMore && last.ended().isPresent() && last.reason().equals(REGULAR_REASON)
                && clock.instant().isBefore(last.begun().plus(between))) {
            return;
        }
        long bytes = directory.usages().stream().map(BucketUsage::usage).mapToLong(usage -> usage.bytes()).sum();
        job.setDefaultRateLimit(Math.max(MIN_RATE, 2 * bytes / Math.max(1, between.toSeconds())));
        try (Scrub scrub = new Scrub(Optional.empty())) {
            if (job.run(REGULAR_REASON, scrub)) {
                unlisted.clearAfter(job.currentProgress());
            }
        } catch (ObjectStoreException e) {
            LOG.debug("cannot clear the record of unlisted damage; the next run retries", e);
        }
    }

    private boolean isDamageListFull() {
        return ROWS.in(directory.stateStore()).ids().size() >= MAX_DAMAGE_RECORDS;
    }

    /** Opens each chunk file without reading it, and rebuilds the missing ones at full speed. */
    private void rebuildAfterRevert(Optional<String> revert) throws InterruptedException {
        job.setDefaultRateLimit(0);
        try (Scrub scrub = new Scrub(revert)) {
            if (job.run("reverted at " + revert.orElseThrow(), scrub) && scrub.shouldContinue()
                    && job.currentProgress().count(Repair.DEGRADED) + job.currentProgress()
                            .count(Job.UNREADABLE_BUCKETS) == 0) {
                generation.markChecked();
            }
        }
    }

    private boolean canOpen(ChunkReplica file, Copies copies) {
        try (ChunkReader _ = conscience.volumeOf(file).openUncached(file.chunk(), RepairGoal.digest(copies).of(file))) {
            return true;
        } catch (ChunkException _) {
            return false;
        }
    }

    /** Reads this node's volumes in parallel, with one thread for each. */
    private final class Scrub implements Job.Visitor, AutoCloseable {
        /**
         * Queued files for each volume on average: enough to keep most disks busy although their chunks come in random
         * order.
         */
        private static final int QUEUED_FILES_PER_VOLUME = 4;

        private final Set<String> damaged = Set.copyOf(ROWS.in(directory.stateStore()).ids());
        private final Map<VolumeId, ExecutorService> disks = conscience.localVolumes().stream()
                .collect(Collectors.toMap(ChunkVolume::id,
                        _ -> Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("scrub").factory())));
        private final Semaphore slots = new Semaphore(QUEUED_FILES_PER_VOLUME * disks.size());
        /** The revert after which this pass looks only for missing files; empty for a regular scrub. */
        private final Optional<String> revert;

        Scrub(Optional<String> revert) {
            this.revert = revert;
        }

        @Override
        public boolean shouldContinue() {
            return generation.uncheckedRevert().equals(revert);
        }

        @Override
        public List<Copies> nextPage(ContainerRef container, String owner, int index) throws ObjectStoreException {
            if (revert.isPresent() && owner.isEmpty()) {
                directory.awaitCurrent(container);
            }
            return directory.reverse().pageOnVolumes(disks.keySet(), container, owner, index, Job.PAGE_SIZE);
        }

        @Override
        public void visit(ContainerRef container, Copies copies) throws InterruptedException {
            for (ChunkReplica file : copies.replicas()) {
                ExecutorService disk = disks.get(file.volume());
                if (disk != null && (revert.isEmpty() || !canOpen(file, copies))) {
                    long bytes = RepairGoal.digest(copies).of(file).length();
                    job.addCount(EXAMINED, 1);
                    job.addCount(BYTES, bytes);
                    slots.acquire();
                    disk.execute(() -> scrub(container, copies, file));
                    job.throttleBytes(bytes);
                }
            }
        }

        private void scrub(ContainerRef container, Copies copies, ChunkReplica file) {
            try {
                if (verifyReplica(container, copies, file) && damaged.contains(damageRowName(container, copies))
                        && new Location.Local(copies.replicas()).survivesOn(other -> isIntact(other, copies))) {
                    clearDamage(damageRowName(container, copies));
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                slots.release();
            }
        }

        @Override
        public void awaitPending() throws InterruptedException {
            slots.acquire(QUEUED_FILES_PER_VOLUME * disks.size());
            slots.release(QUEUED_FILES_PER_VOLUME * disks.size());
        }

        @Override
        public void close() {
            disks.values().forEach(ExecutorService::close);
        }
    }

    private boolean isIntact(ChunkReplica file, Copies copies) {
        try {
            read(conscience.volumeOf(file), file, copies);
            return true;
        } catch (ChunkException _) {
            return false;
        }
    }

    /** Verifies the metachunks that readers have reported since the last call. */
    public void verifySuspects() throws InterruptedException {
        for (SuspectMetachunk suspect : conscience.drainSuspects()) {
            if (suspect.index() == SuspectMetachunk.TAMPERED) {
                recordDamage(suspect.container(), suspect.owner(), suspect.index(),
                        "fails authentication: its stored bytes or encryption metadata were altered;"
                                + " put the object again or delete it, and find out who can write to the disks"
                                + " and targets");
                continue;
            }
            Optional<Copies> copies = findRow(suspect.container(), suspect.owner(), suspect.index());
            if (copies.isPresent()) {
                for (ChunkReplica copy : copies.get().replicas()) {
                    if (copy.isMade()) {
                        boolean _ = verifyReplica(suspect.container(), copies.get(), copy);
                    }
                }
            }
        }
    }

    /** Clears the damage records of objects that were deleted or overwritten. */
    public void clearStaleDamage() throws ObjectStoreException {
        for (String name : ROWS.in(directory.stateStore()).ids()) {
            String[] words = name.split("/", 3);
            ContainerRef container = new ContainerRef(words[0]);
            int index = Integer.parseInt(words[2]);
            if (index == SuspectMetachunk.TAMPERED
                    ? directory.findContainer(container).isEmpty() || directory.keyOf(container, words[1]).isEmpty()
                    : findRow(container, words[1], index).isEmpty()) {
                ROWS.in(directory.stateStore()).delete(name);
            }
        }
    }

    /** Unrecoverable damage to one object. */
    public record Loss(Instant since, String text) {}

    /** Returns the unrecoverable damage found so far, by object. */
    public static Map<String, Loss> damage(SharedState directory) {
        return ROWS.in(directory.stateStore()).all().values().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (one, _) -> one));
    }

    /** Returns the IDs of the versions and parts with unrecoverable damage. */
    public static Set<String> damagedOwners(SharedState directory) {
        return ROWS.in(directory.stateStore()).ids().stream()
                .map(name -> name.split("/", 3)[1]).collect(Collectors.toSet());
    }

    private Optional<Copies> findRow(ContainerRef container, String owner, int index) {
        try {
            return directory.copies(container, owner, index - 1, 1).stream()
                    .filter(found -> found.owner().equals(owner) && found.index() == index).findFirst();
        } catch (ObjectStoreException _) {
            return Optional.empty();
        }
    }

    /** Verifies a replica, repairs it if needed, and returns whether it was intact. */
    private boolean verifyReplica(ContainerRef container, Copies copies, ChunkReplica copy)
            throws InterruptedException {
        Optional<ChunkVolume> volume = conscience.volume(copy.volume());
        if (volume.isEmpty()) {
            return false;
        }
        try {
            readWithRetry(volume.get(), copy, copies);
            return true;
        } catch (ChunkException e) {
            Optional<VolumeFault> fault = classifyFault(volume.get(), e);
            if (fault.isEmpty()) {
                LOG.debug("cannot verify a chunk now", e);
            } else {
                synchronized (replaceLock) {
                    // The replica may have been released since its row was read.
                    Optional<Copies> now = findRow(container, copies.owner(), copies.index())
                            .filter(row -> row.replicas().contains(copy));
                    if (now.isPresent()) {
                        conscience.reportFault(copy.volume(), fault.get());
                        repairReplica(container, now.get(), copy, e);
                    }
                }
            }
            return false;
        }
    }

    private static void readWithRetry(ChunkVolume volume, ChunkReplica copy, Copies copies) throws ChunkException {
        try {
            read(volume, copy, copies);
        } catch (ChunkException.VolumeFailed _) {
            read(volume, copy, copies);
        }
    }

    /**
     * Maps a failure to a volume fault, or to empty if it says nothing about the file. An unreadable file on a working
     * disk has a bad sector.
     */
    private Optional<VolumeFault> classifyFault(ChunkVolume volume, ChunkException failure) {
        return switch (failure) {
            case ChunkException.NoSuchChunk _ -> Optional.of(VolumeFault.MISSING_CHUNK);
            case ChunkException.CorruptChunk _ -> Optional.of(VolumeFault.DAMAGED_CHUNK);
            case ChunkException.VolumeFailed _ when isLocalVolume(volume.id()) && !Thread.currentThread()
                    .isInterrupted()
                    && volume.status().state() instanceof ChunkVolume.VolumeStatus.State.Serving ->
                Optional.of(VolumeFault.FAILED_ACCESS);
            default -> Optional.empty();
        };
    }

    private boolean isLocalVolume(VolumeId id) {
        return conscience.localVolumes().stream().anyMatch(volume -> volume.id().equals(id));
    }

    private static String damageRowName(ContainerRef container, Copies copies) {
        return damageRowName(container, copies.owner(), copies.index());
    }

    private static String damageRowName(ContainerRef container, String owner, int index) {
        return container + "/" + owner + "/" + index;
    }

    /** Clears a damage record, since an unreadable file can recover, for example after a cable is replaced. */
    private void clearDamage(String damage) {
        try {
            ROWS.in(directory.stateStore()).delete(damage);
        } catch (ObjectStoreException e) {
            LOG.debug("cannot clear a damage record; the next run retries", e);
        }
    }

    private void repairReplica(ContainerRef container, Copies copies, ChunkReplica copy, ChunkException why)
            throws InterruptedException {
        switch (repair.replace(container, copies, copy)) {
            case MADE -> {
                job.addCount(REPLACED, 1);
                LOG.warn("{}; it was rebuilt from the other copies or fragments", why.getMessage());
            }
            case NOT_NOW -> {
                job.addCount(Repair.DEGRADED, 1);
                LOG.warn("{}, and it cannot be rebuilt now; see: spillway volume list",
                        why.getMessage());
            }
            case NO_GOOD_COPY -> {
                if (!copies.isRemote()) {
                    job.addCount(DAMAGED, 1);
                    LOG.error("{}, and there is no other copy", why.getMessage());
                    recordDamage(container, copies.owner(), copies.index(), (why instanceof ChunkException.VolumeFailed
                            ? "has %d bytes on volume %s that cannot be read, and there is no other copy; look"
                                    + " at that disk."
                                    + " The next run of verify tries again"
                            : "has lost %d bytes on volume %s, and there is no other copy; put the object again,"
                                    + " or delete it."
                                    + " If the bucket has a history, this alarm lasts until the damaged"
                                    + " version leaves it")
                            .formatted(copies.length(), copy.volume()));
                } else {
                    refetch(container, copies.owner());
                }
            }
        }
    }

    /** Sets the callback that restores a version's local data from a target. */
    public void setRefetch(Refetch from) {
        refetch = from;
    }

    public interface Refetch {
        void request(ContainerRef container, ObjectKey key, VersionId version) throws ObjectStoreException;
    }

    private void refetch(ContainerRef container, String owner) {
        try {
            Optional<ObjectKey> key = directory.keyOf(container, owner);
            if (key.isPresent()) {
                refetch.request(container, key.get(), new VersionId(owner));
            }
        } catch (ObjectStoreException e) {
            LOG.warn("a damaged chunk is served from its target until the next scrub replaces it: {}", e.getMessage());
        }
    }

    private void recordDamage(ContainerRef container, String owner, int index, String what) {
        try {
            if (!isDamageListFull()) {
                ROWS.in(directory.stateStore()).put(damageRowName(container, owner, index),
                        Map.entry(objectName(container, owner), new Loss(clock.instant(), what)));
            } else if (!ROWS.in(directory.stateStore()).contains(damageRowName(container, owner, index))) {
                unlisted.record(clock.instant(), job.currentProgress().begun());
            }
        } catch (ObjectStoreException e) {
            LOG.warn("this finding was not saved; the next scrub will report it again: {}", e.getMessage());
        }
    }

    /** Returns the display name of a metachunk's object. */
    private String objectName(ContainerRef container, String owner) throws ObjectStoreException {
        String bucket = directory.findContainer(container).map(entry -> entry.name().value()).orElse("a bucket");
        return directory.keyOf(container, owner).map(key -> bucket + "/" + key)
                .orElse("part of an upload to " + bucket);
    }

    /** Reads a whole replica, and verifies it against the directory's checksums. */
    private static void read(ChunkVolume volume, ChunkReplica copy, Copies copies) throws ChunkException {
        ChunkDigest digest = RepairGoal.digest(copies).of(copy);
        try (ChunkReader reader = volume.openUncached(copy.chunk(), digest)) {
            ByteBuffer buffer = ByteBuffer.allocate(Math.min(BlockChecksums.BLOCK_BYTES, digest.length()));
            for (int at = 0; at < digest.length();) {
                at += reader.read(at, digest.length() - at, buffer.clear());
            }
        }
    }
}
