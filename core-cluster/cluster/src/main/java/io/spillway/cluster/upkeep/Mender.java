package io.spillway.cluster.upkeep;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkReader;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkWriter;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerCommand.ExpectCopies;
import io.spillway.cluster.directory.ContainerCommand.TakeCopies;
import io.spillway.cluster.directory.ContainerCommand.TakeCopies.Exchange;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.placement.Placement;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;
import io.spillway.cluster.store.NewChunks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes copies of many metachunks together, by two commits for all of them: one notes the copies as garbage before they are made, and one
 * takes them where the former copies are still named. So a crash leaves nothing that nobody knows of, and two nodes that mend the same
 * do no harm.
 */
final class Mender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Mender.class);
    private static final Duration LONGEST = Duration.ofHours(1);
    /** As many as the connections that are kept to another node. */
    private static final int AT_ONCE = 16;
    /** Copied at a time; the reader holds the block that it is of. */
    private static final int PART = 64 << 10;
    /** Where nobody wants a certain place. */
    private static final StoragePolicy ANYWHERE = StoragePolicy.copies(1);

    private final DirectoryEngine directory;
    private final Conscience conscience;
    private final StoragePolicies policies;
    private final Placement placement;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Job job;
    /** They read files, which would keep the carriers of virtual threads from clients' requests. */
    private final ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE,
            Thread.ofPlatform().daemon().name("repair-", 0).factory());
    private final ThreadLocal<ByteBuffer> parts = ThreadLocal.withInitial(() -> ByteBuffer.allocate(PART));
    /** Whether copies in such places can stay. */
    private final Map<Places, Boolean> suits = new ConcurrentHashMap<>();

    /** For one look at the copies: what it has found out of volumes is not asked again. */
    Mender(DirectoryEngine directory, Conscience conscience, StoragePolicies policies, InstantSource clock,
            RandomGenerator random, Job job) {
        this.directory = directory;
        this.conscience = conscience;
        this.policies = policies;
        this.placement = new Placement(conscience, random);
        this.clock = clock;
        this.random = random;
        this.job = job;
    }

    /** @param least copies, unless a rule has given the object another storage policy */
    Wish wish(Copies copies, int least) {
        Optional<StoragePolicy> policy = copies.policy().flatMap(policies::find);
        return new Wish(copies, policy.orElse(ANYWHERE),
                policy.map(named -> named.security().volumes()).orElse(Math.max(least, copies.replicas().size())),
                copies.replicas().stream().filter(conscience::isGood).toList());
    }

    /** How the copies of a metachunk should be, and those of them that are good. */
    record Wish(Copies copies, StoragePolicy policy, int count, List<ChunkReplica> good) {
        /** The same if one copy is not good. */
        Wish without(ChunkReplica bad) {
            return new Wish(copies, policy, count, good.stream().filter(copy -> !copy.equals(bad)).toList());
        }
    }

    /** Whether nothing is missing, and all can stay where they are. */
    boolean isFulfilled(Wish wish, List<ChunkReplica> now) {
        return now.size() == wish.count && suits.computeIfAbsent(
                new Places(wish.policy, now.stream().map(ChunkReplica::volume).toList()),
                _ -> placement.suiting(wish.count, wish.policy,
                        now.stream().filter(copy -> !conscience.isLeaving(copy)).toList()).size() == wish.count);
    }

    /** Most copies are in a few combinations of places. */
    private record Places(StoragePolicy policy, List<VolumeId> volumes) {}

    /**
     * What became of a wish.
     *
     * @param now the copies that there are
     */
    record Result(List<ChunkReplica> now, Optional<ChunkException> failure) {
        /** Whether a copy that counted as good is not. */
        boolean metDamage() {
            return failure.filter(Mender::isDamage).isPresent();
        }
    }

    private static boolean isDamage(ChunkException failure) {
        return failure instanceof ChunkException.CorruptChunk || failure instanceof ChunkException.NoSuchChunk;
    }

    /** One metachunk on its way. */
    private final class Mend {
        private final Wish wish;
        private final List<ChunkReplica> now = new ArrayList<>();
        private List<ChunkReplica> fresh = List.of();
        private @Nullable ChunkDescription description;
        private @Nullable ChunkException failure;
        private boolean isMade;
        /** Whether a copy that counted as good is damaged, though another one served. */
        private boolean isDoubted;

        Mend(ContainerRef container, Wish wish) {
            this.wish = wish;
            try {
                plan(container);
            } catch (ChunkException e) {
                fail(e);
            }
        }

        private void plan(ContainerRef container) throws ChunkException {
            ChunkDescription old = describe(container, wish);
            StoragePolicyName name = wish.copies.policy().orElse(old.policy());
            Placement.Arrangement places = placement.arrange(wish.count, policies.find(name).orElse(ANYWHERE),
                    wish.good, wish.good.stream().filter(conscience::isLeaving).toList());
            fresh = places.fresh().stream()
                    .map(volume -> new ChunkReplica(NewChunks.id(clock.millis(), random), volume.node(), volume.id()))
                    .toList();
            now.addAll(places.staying());
            now.addAll(fresh);
            description = new ChunkDescription(old.owner(), old.position(), name, digest(wish.copies),
                    old.provenance());
        }

        private void fail(ChunkException e) {
            LOG.debug("a copy cannot be made now", e);
            failure = e;
        }

        /** What the directory is to name. */
        private Exchange exchange() {
            List<ChunkReplica> named = new ArrayList<>(now);
            // A copy that is only away is better than none, as long as no other can be made.
            wish.copies.replicas().stream()
                    .filter(copy -> !wish.good.contains(copy) && !conscience.isGood(copy) && conscience.mayReturn(copy))
                    .limit(Math.max(0, wish.count - now.size())).forEach(named::add);
            while (named.size() < wish.count) {
                named.add(ChunkReplica.missing(wish.good.getFirst().chunk()));
            }
            return new Exchange(wish.copies.owner(), wish.copies.index(), wish.copies.replicas(), named);
        }

        boolean changesAnything() {
            List<ChunkReplica> named = exchange().now();
            return failure == null && !now.isEmpty() && !(named.size() == wish.copies.replicas().size()
                    && new HashSet<>(named).equals(new HashSet<>(wish.copies.replicas())));
        }

        private boolean dropsOne() {
            List<ChunkReplica> named = exchange().now();
            return wish.copies.replicas().stream().anyMatch(copy -> !named.contains(copy)
                    && (conscience.isGood(copy) || conscience.mayReturn(copy)));
        }

        Boolean copy() throws InterruptedException {
            try {
                for (ChunkReplica to : fresh) {
                    isDoubted |= Mender.this.copy(wish, to, Objects.requireNonNull(description));
                }
                if (fresh.isEmpty() && dropsOne()) {
                    // Nothing has read those that stay, and the one that goes may be the last that is whole.
                    for (ChunkReplica staying : now) {
                        Verification.read(conscience.volume(staying.volume()).orElseThrow(() -> gone(staying)), staying,
                                wish.copies);
                        job.spend(wish.copies.length(), 0);
                    }
                }
                isMade = true;
            } catch (ChunkException e) {
                fail(e);
            }
            return isMade;
        }
    }

    /**
     * Makes what is missing, and what is to be elsewhere.
     *
     * @param wishes of metachunks of the container, each with a good copy
     * @return a result for each
     */
    List<Result> mend(ContainerRef container, List<Wish> wishes) throws ObjectStoreException, InterruptedException {
        // Each plan reads a description from the disk.
        List<Mend> all = new ArrayList<>();
        for (Future<Mend> plan : threads
                .invokeAll(wishes.stream().<Callable<Mend>>map(wish -> () -> new Mend(container, wish)).toList())) {
            if (plan.state() == Future.State.FAILED) {
                throw new IllegalStateException("a copy cannot be planned", plan.exceptionNow());
            }
            all.add(plan.resultNow());
        }
        List<Mend> changed = all.stream().filter(Mend::changesAnything).toList();
        boolean taken = changed.isEmpty() || make(container, changed);
        all.stream().filter(mend -> mend.isDoubted).map(mend -> mend.wish.copies)
                .forEach(copies -> conscience.doubt(new Conscience.Doubt(container, copies.owner(), copies.index())));
        // Where one was deleted or moved meanwhile, the next look tells how all are.
        return all.stream().map(mend -> new Result(taken && mend.isMade
                ? mend.now
                : mend.wish.good, Optional.ofNullable(mend.failure))).toList();
    }

    /** Answers whether all copies that could be made are taken. */
    private boolean make(ContainerRef container, List<Mend> all) throws ObjectStoreException, InterruptedException {
        List<ChunkReplica> fresh = all.stream().flatMap(mend -> mend.fresh.stream()).toList();
        long expected = ((Outcome.Drawn) directory
                .propose(new ExpectCopies(container, fresh, clock.instant().plus(LONGEST))).applied()).number();
        threads.invokeAll(all.stream().<Callable<Boolean>>map(mend -> mend::copy).toList()).stream()
                .filter(copy -> copy.state() == Future.State.FAILED)
                .forEach(copy -> LOG.warn("a copy cannot be made", copy.exceptionNow()));
        List<Mend> made = all.stream().filter(mend -> mend.isMade).toList();
        var taken = (Outcome.Moved) directory
                .propose(new TakeCopies(container, made.stream().map(Mend::exchange).toList(), expected)).applied();
        boolean whole = taken.versions() == made.size();
        job.count(Repair.MADE, whole ? made.stream().mapToInt(mend -> mend.fresh.size()).sum() : taken.versions());
        return whole;
    }

    private ChunkDescription describe(ContainerRef container, Wish wish) throws ChunkException {
        ChunkException failure = null;
        for (ChunkReplica from : conscience.nearestFirst(wish.good)) {
            try {
                return conscience.volume(from.volume()).orElseThrow(() -> gone(from)).describe(from.chunk());
            } catch (ChunkException e) {
                failure = e;
            }
        }
        Optional<ChunkDescription> known = failure instanceof ChunkException.CorruptChunk
                ? describe(container, wish.copies)
                : Optional.empty();
        if (known.isEmpty()) {
            throw Objects.requireNonNull(failure, "a wish has a good copy");
        }
        return known.get();
    }

    /** As far as the directory knows it, for bytes that may be whole though their description is not. It does not know their part. */
    private Optional<ChunkDescription> describe(ContainerRef container, Copies copies) {
        try {
            Optional<ObjectKey> key = directory.keyOf(container, copies.owner());
            return directory.findContainer(container).flatMap(bucket -> key.map(known -> new ChunkDescription(
                    new ChunkDescription.ChunkOwner(bucket.account(), bucket.name(), container, known, copies.write()),
                    new ChunkDescription.ChunkPosition(0, copies.index()),
                    bucket.storagePolicy().orElse(policies.standard(conscience.nodes())), digest(copies))));
        } catch (ObjectStoreException _) {
            return Optional.empty();
        }
    }

    /** Answers whether it met a damaged copy before the one that served. */
    private boolean copy(Wish wish, ChunkReplica to, ChunkDescription description)
            throws ChunkException, InterruptedException {
        ChunkDigest digest = description.digest();
        ChunkVolume target = conscience.volume(to.volume()).orElseThrow(() -> gone(to));
        ChunkException failure = null;
        for (ChunkReplica from : conscience.nearestFirst(wish.good)) {
            Optional<ChunkVolume> source = conscience.volume(from.volume());
            if (source.isPresent()) {
                try (ChunkReader reader = source.get().openOnce(from.chunk(), digest);
                        ChunkWriter writer = target.createCold(to.chunk())) {
                    ByteBuffer buffer = parts.get();
                    for (int at = 0; at < digest.length();) {
                        int read = reader.read(at, digest.length() - at, buffer.clear());
                        at += read;
                        writer.write(buffer.flip());
                        job.spend(read, 0);
                    }
                    writer.seal(description);
                    return failure != null && isDamage(failure);
                } catch (ChunkException e) {
                    failure = e;
                }
            }
        }
        throw failure == null ? gone(wish.good.getFirst()) : failure;
    }

    /** As the directory has it: what a chunk file says of itself may be damaged. */
    private static ChunkDigest digest(Copies copies) {
        return new ChunkDigest(Math.toIntExact(copies.length()), BlockChecksums.fromBytes(copies.blocks().bytes()));
    }

    private static ChunkException gone(ChunkReplica copy) {
        return new ChunkException.VolumeFailed(copy.volume(), "it is not there any more");
    }

    /** Waits for the copies that are on their way. */
    @Override
    public void close() {
        threads.close();
    }
}
