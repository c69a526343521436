package io.spillway.cluster.upkeep;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkReader;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.Doubt;
import io.spillway.cluster.conscience.Conscience.VolumeFault;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads every chunk file of this node again and again, and compares it with what the directory knows. One that is damaged or missing is
 * replaced from another copy. Without one, the object is told as damaged.
 */
public final class Verification implements AutoCloseable {
    /** Its name for operators. */
    public static final String NAME = "verify";
    /** In {@link Job.Progress#counts}: chunk files that were read, and their bytes. */
    public static final String EXAMINED = "examined";
    public static final String BYTES = "bytes";
    /** Damaged or missing ones that were replaced. */
    public static final String REPLACED = "replaced";
    /** Damaged or missing ones without a good copy elsewhere. */
    public static final String DAMAGED = "damaged";

    private static final Logger LOG = LoggerFactory.getLogger(Verification.class);
    /** Under this prefix, the directory keeps what is damaged for good. */
    private static final String SETTINGS = "damaged/";
    /** More are not told one by one. */
    private static final int MOST_TOLD = 100;
    /** So slow that nobody notices. */
    private static final long LEAST_PACE = 1 << 20;

    private final DirectoryEngine directory;
    private final Conscience conscience;
    private final Repair repair;
    private final Duration every;
    private final InstantSource clock;
    private final Job job;

    /** @param every within this time, each file is read once */
    public Verification(DirectoryEngine directory, Conscience conscience, Repair repair, NodeId self, Duration every,
            InstantSource clock) {
        this.directory = directory;
        this.conscience = conscience;
        this.repair = repair;
        this.every = every;
        this.clock = clock;
        this.job = new Job(NAME, directory, self, clock);
    }

    /** How far the run is, or how the last one ended. */
    public Job.Progress progress() {
        return job.state();
    }

    /** Goes on with a run, or begins one in time. */
    public synchronized void runIfDue() throws InterruptedException {
        Job.Progress last = job.state();
        // The rest of the time is for what is slower than thought.
        Duration between = every.multipliedBy(4).dividedBy(5);
        if (last.ended().isPresent() && clock.instant().isBefore(last.begun().plus(between))) {
            return;
        }
        long bytes = directory.usages().stream().map(BucketUsage::usage).mapToLong(usage -> usage.bytes()).sum();
        long pace = Math.max(LEAST_PACE, 2 * bytes / Math.max(1, between.toSeconds()));
        boolean _ = job.run("regular", (container, copies) -> {
            for (ChunkReplica copy : copies.replicas()) {
                if (conscience.own().stream().anyMatch(volume -> volume.id().equals(copy.volume()))) {
                    job.count(EXAMINED, 1);
                    job.count(BYTES, copies.length());
                    examine(container, copies, copy);
                    job.spend(copies.length(), pace);
                }
            }
        });
    }

    /** Looks at what readers have found damaged or missing since the last time, and again at what is damaged for good. */
    public void lookAtDoubts() throws InterruptedException {
        for (Doubt doubt : conscience.doubts()) {
            Optional<Copies> copies = copies(doubt.container(), doubt.owner(), doubt.index());
            if (copies.isPresent()) {
                for (ChunkReplica copy : copies.get().replicas()) {
                    if (copy.isMade()) {
                        examine(doubt.container(), copies.get(), copy);
                    }
                }
            }
        }
    }

    /** Forgets damage of objects that were deleted or put again. */
    public void forgetOldDamage() throws ObjectStoreException {
        for (String name : directory.texts().all(SETTINGS).keySet()) {
            String[] words = name.substring(SETTINGS.length()).split("/", 3);
            if (copies(new ContainerRef(words[0]), words[1], Integer.parseInt(words[2])).isEmpty()) {
                directory.texts().forget(name);
            }
        }
    }

    /** What an object has lost for good. */
    public record Loss(Instant since, String text) {}

    /** What is damaged for good, as far as it was found, by object. */
    public static Map<String, Loss> damage(DirectoryEngine directory) {
        return directory.texts().all(SETTINGS).values().stream().map(text -> text.split("\n", 3))
                .collect(Collectors.toMap(lines -> lines[1],
                        lines -> new Loss(Instant.ofEpochMilli(Long.parseLong(lines[0])), lines[2]), (one, _) -> one));
    }

    /** The versions and parts that it is of. */
    static Set<String> damagedOwners(DirectoryEngine directory) {
        return directory.texts().all(SETTINGS).keySet().stream()
                .map(name -> name.substring(SETTINGS.length()).split("/", 3)[1]).collect(Collectors.toSet());
    }

    private Optional<Copies> copies(ContainerRef container, String owner, int index) {
        try {
            return directory.copies(container, owner, index - 1, 1).stream()
                    .filter(found -> found.owner().equals(owner) && found.index() == index).findFirst();
        } catch (ObjectStoreException _) {
            return Optional.empty();
        }
    }

    private void examine(ContainerRef container, Copies copies, ChunkReplica copy) throws InterruptedException {
        Optional<ChunkVolume> volume = conscience.volume(copy.volume());
        if (volume.isEmpty()) {
            return;
        }
        try {
            read(volume.get(), copy, copies);
        } catch (ChunkException.CorruptChunk | ChunkException.NoSuchChunk e) {
            // Between the look at the directory and the disk, it may have been released.
            if (copies(container, copies.owner(), copies.index()).filter(copies::equals).isPresent()) {
                conscience.report(copy.volume(), e instanceof ChunkException.NoSuchChunk
                        ? VolumeFault.MISSING_CHUNK
                        : VolumeFault.DAMAGED_CHUNK);
                bad(container, copies, copy, e);
            }
        } catch (ChunkException e) {
            LOG.debug("a chunk cannot be looked at now", e);
        }
    }

    private void bad(ContainerRef container, Copies copies, ChunkReplica copy, ChunkException why)
            throws InterruptedException {
        if (repair.replace(container, copies, copy)) {
            job.count(REPLACED, 1);
            LOG.warn("{}; another copy is good, and takes its place", why.getMessage());
        } else if (!copies.isRemote()) {
            job.count(DAMAGED, 1);
            LOG.error("{}, and there is no other copy", why.getMessage());
            tell(container, copies, copy);
        }
    }

    private void tell(ContainerRef container, Copies copies, ChunkReplica copy) {
        try {
            if (directory.texts().all(SETTINGS).size() < MOST_TOLD) {
                directory.texts().keep(SETTINGS + container + "/" + copies.owner() + "/" + copies.index(),
                        clock.millis() + "\n" + of(container, copies.owner()).replace('\n', ' ') + "\nhas lost "
                                + copies.length() + " bytes on volume " + copy.volume()
                                + ", and there is no other copy; put the object again, or delete it");
            }
        } catch (ObjectStoreException e) {
            LOG.warn("this is not kept, and found again by the next look: {}", e.getMessage());
        }
    }

    /** The object that a metachunk is of. */
    private String of(ContainerRef container, String owner) throws ObjectStoreException {
        String bucket = directory.findContainer(container).map(entry -> entry.name().value()).orElse("a bucket");
        return directory.keyOf(container, owner).map(key -> bucket + "/" + key)
                .orElse("part of an upload to " + bucket);
    }

    /** Reads a copy through, and compares it with what the directory knows. */
    static void read(ChunkVolume volume, ChunkReplica copy, Copies copies) throws ChunkException {
        ChunkDigest digest = new ChunkDigest(Math.toIntExact(copies.length()),
                BlockChecksums.fromBytes(copies.blocks().bytes()));
        try (ChunkReader reader = volume.openOnce(copy.chunk(), digest)) {
            ByteBuffer buffer = ByteBuffer.allocate(Math.min(BlockChecksums.BLOCK_BYTES, digest.length()));
            for (int at = 0; at < digest.length();) {
                at += reader.read(at, digest.length() - at, buffer.clear());
            }
        }
    }

    /** Ends the run that goes on. */
    @Override
    public void close() {
        job.close();
    }
}
