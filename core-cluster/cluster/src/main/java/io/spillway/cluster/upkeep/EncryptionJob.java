package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.store.VersionRewrites;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies each bucket's default encryption to its existing objects. It only counts versioned plaintext, because
 * readers, backups and the secondary site rely on the stored bytes of a version ID never changing. It only counts
 * tiered plaintext, because a recall costs money.
 */
public final class EncryptionJob {
    public static final String NAME = "encrypt";
    /** Counts of plaintext versions that no later run encrypts unless the operator acts. */
    public static final String VERSIONED = "versioned";
    public static final String TIERED = "tiered";
    private static final Logger LOG = LoggerFactory.getLogger(EncryptionJob.class);
    /** Leaves most of a disk's bandwidth to clients. */
    private static final long DEFAULT_RATE = 50 << 20;
    /** Later runs find recalled objects and new bucket defaults. */
    private static final Duration RUN_INTERVAL = Duration.ofDays(1);

    private final ChunkDirectory directory;
    private final ObjectEncryption encryption;
    private final VersionRewrites rewrites;
    private final InstantSource clock;
    final Job job;
    private Instant nextRunAt = Instant.MIN;

    public EncryptionJob(ChunkDirectory directory, ObjectEncryption encryption, VersionRewrites rewrites, NodeId self,
            InstantSource clock) {
        this.directory = directory;
        this.encryption = encryption;
        this.rewrites = rewrites;
        this.clock = clock;
        job = new Job(NAME, directory, self, clock);
        job.setDefaultRateLimit(DEFAULT_RATE);
    }

    /** Runs after each start of the node, and then daily. */
    public synchronized void runIfDue() throws InterruptedException {
        if (!clock.instant().isBefore(nextRunAt) && directory.isLeader()
                && job.run("plaintext", new Pass())) {
            nextRunAt = clock.instant().plus(RUN_INTERVAL);
        }
    }

    /** Walks versions instead of metachunks, so that it finds inline objects too. */
    private final class Pass implements Job.Visitor {
        @Override
        public boolean visitBucket(ContainerRef ref) throws ObjectStoreException, InterruptedException {
            Optional<ContainerEntry> container = directory.findContainer(ref);
            if (container.isEmpty() || !directory.stream().isWriting(ref)
                    || encryption.choose(container.get(), Encryption.Request.NONE).isEmpty()) {
                return true;
            }
            Job.Progress before = job.currentProgress();
            var request = new VersionListRequest("", "", "", Optional.empty(), Job.PAGE_SIZE);
            while (true) {
                VersionListing page = directory.versions(ref, request);
                for (VersionListing.Entry entry : page.entries()) {
                    if (!job.mayContinue(this)) {
                        // The next pass examines this bucket from its start.
                        Stream.of("examined", "waiting", VERSIONED, TIERED)
                                .forEach(what -> job.addCount(what, before.count(what) - job.currentProgress()
                                        .count(what)));
                        return false;
                    }
                    examine(container.get(), entry);
                }
                if (page.nextKey().isEmpty()) {
                    return true;
                }
                request = new VersionListRequest("", "", page.nextKey().get(), page.nextVersion(), page.nextPosition(),
                        Job.PAGE_SIZE);
            }
        }

        @Override
        public boolean shouldContinue() {
            return directory.isLeader();
        }
    }

    private void examine(ContainerEntry container, VersionListing.Entry entry)
            throws ObjectStoreException, InterruptedException {
        job.addCount("examined", 1);
        Optional<ObjectVersion> plain = directory.findVersionById(container.ref(), entry.key(), entry.id())
                .filter(version -> !Envelope.isIn(version.head().attributes()));
        if (plain.isEmpty()) {
            return;
        }
        if (!entry.latest() || !entry.id().equals(VersionId.NULL)
                || directory.versioning(container.ref()) == Versioning.ENABLED) {
            job.addCount(VERSIONED, 1);
            return;
        }
        if (!isLocal(container.ref(), plain.get())) {
            job.addCount(TIERED, 1);
            return;
        }
        job.throttleBytes(plain.get().head().size());
        try {
            rewrites.encrypt(container, plain.get());
            job.addCount("replaced", 1);
        } catch (ObjectStoreException e) {
            job.addCount("waiting", 1);
            LOG.warn("{}/{} stays unencrypted until the next run: {}", container.name(), entry.key(), e.getMessage());
        }
    }

    private boolean isLocal(ContainerRef container, ObjectVersion version) throws ObjectStoreException {
        return directory.candidates().findVersion(container, version.head().key(), version.version())
                .filter(found -> found.local() && found.tieredTo().isEmpty()).isPresent();
    }
}
