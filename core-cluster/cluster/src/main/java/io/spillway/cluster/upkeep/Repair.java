package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.placement.StoragePolicies;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the copies that are missing, and then moves those that are in the wrong place: on a volume that is being emptied, or where the
 * object's storage policy does not want it. All nodes do this side by side, each for what it can read from its own disks.
 *
 * <p>It goes through the whole directory in passes. A pass makes copies for a while, and only counts for the rest of its way. So the counts
 * are fresh also during a repair of days, and a copy that is missing never waits long behind those that only move.
 */
public final class Repair implements AutoCloseable {
    /** Its name for operators. */
    public static final String NAME = "repair";
    /** In {@link Job.Progress#counts}: metachunks that were looked at. */
    public static final String EXAMINED = "examined";
    /** Copies that this node has made since the last change of nodes or volumes. */
    public static final String MADE = "made";
    /** Metachunks with fewer copies than they should have, or whose only ones are on a disk or node that is away. */
    public static final String WAITING = "waiting";
    /** Metachunks with a copy that is to go elsewhere. */
    public static final String LEAVING = "leaving";
    /** Metachunks that are on one node only, by intention or not, and their bytes; their loss goes with that node. */
    public static final String SINGLE = "single";
    public static final String SINGLE_BYTES = "single-bytes";
    /** Metachunks of which no copy is left. */
    public static final String LOST = "lost";

    private static final Logger LOG = LoggerFactory.getLogger(Repair.class);
    /** A batch ends at so many copies, since one entry of the log names them as they were and as they will be; or at so many bytes. */
    private static final int COPIES_TOGETHER = 256;
    private static final long BYTES_TOGETHER = 128 << 20;
    /** Batches: one is planned and one is committed while the copies of a third are made. */
    private static final int AT_ONCE = 3;
    /** Also without a change, for what nobody has thought of. */
    private static final Duration EVERY = Duration.ofHours(1);
    /** Between two runs, while something waits. */
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration LONG_PAUSE = Duration.ofSeconds(10);
    /** For which a pass makes copies, at least. */
    private static final Duration TURN = Duration.ofSeconds(30);
    /** A second more for so many metachunks, which a pass counts in a tenth of that. */
    private static final long COUNTED = 20_000;

    private final DirectoryEngine directory;
    private final Conscience conscience;
    private final StoragePolicies policies;
    private final NodeId self;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Job job;
    private Instant next = Instant.MIN;
    private String state = "";
    /** What the last run has left. */
    private long waiting = Long.MAX_VALUE;
    /** Writes with a missing copy, as of the beginning of the last run; and when more of them may begin the next. */
    private long shortWrites;
    private Instant rested = Instant.MIN;
    private volatile Job.Progress counted;
    private volatile Instant quietUntil = Instant.MIN;

    public Repair(DirectoryEngine directory, Conscience conscience, StoragePolicies policies, NodeId self,
            InstantSource clock, RandomGenerator random) {
        this.directory = directory;
        this.conscience = conscience;
        this.policies = policies;
        this.self = self;
        this.clock = clock;
        this.random = random;
        this.job = new Job(NAME, directory, self, clock);
        this.counted = job.state();
    }

    /** How far the run is, or how the last one ended. */
    public Job.Progress progress() {
        return job.state();
    }

    /** The last pass that came to its end; empty if nodes or volumes have changed since. */
    public Optional<Job.Progress> counted() {
        return Optional.of(counted).filter(last -> last.ended().isPresent() && last.reason().equals(reason(look())));
    }

    /** Whether the last look, which was at everything as it is now, has found no copy on this node, which is there. */
    public boolean isEmpty(NodeId node) {
        return conscience.reaches(node)
                && counted().filter(last -> last.count(at(node)) == 0 && last.count(Job.UNREAD) == 0).isPresent();
    }

    /** In {@link Job.Progress#counts}: how many copies a volume has. */
    public static String held(VolumeId volume) {
        return "on-" + volume;
    }

    /** The same for all volumes of a node, also those that are not known now. */
    private static String at(NodeId node) {
        return "at-" + node;
    }

    /** When this text changes, everything has to be looked at again. */
    private String look() {
        return conscience.state() + " " + directory.relocations();
    }

    /** Runs if something has changed, or it is time. A node with one volume has nothing to do. */
    public synchronized void runIfDue() throws InterruptedException {
        if (conscience.hasOneVolume() || !conscience.isComplete()) {
            return;
        }
        String now = look();
        if (state.isEmpty() && conscience.nodes() == 1 && counted().isPresent()) {
            // All was well before this node was started again. Among several, a write may have fallen short meanwhile.
            state = now;
            next = clock.instant().plus(waits(counted) > 0 ? PAUSE : EVERY);
        }
        if (!now.equals(state)) {
            waiting = Long.MAX_VALUE;
        }
        if (!now.equals(state) || !clock.instant().isBefore(directory.shortWrites() == shortWrites ? next : rested)) {
            state = now;
            run(now);
        }
    }

    private static long waits(Job.Progress pass) {
        return pass.count(WAITING) + pass.count(LEAVING) + pass.count(Job.UNREAD);
    }

    /** Not the whole text: it is kept with the progress. */
    private static String reason(String state) {
        return Integer.toHexString(state.hashCode());
    }

    private void run(String now) throws InterruptedException {
        shortWrites = directory.shortWrites();
        long before = counted().map(last -> last.count(MADE)).orElse(0L);
        long lostBefore = counted.count(LOST);
        Instant begun;
        boolean moves = false;
        boolean hasLeft;
        do {
            begun = clock.instant();
            try (Pass pass = new Pass(now, moves)) {
                if (!job.run(reason(now), pass)) {
                    next = Instant.MIN;
                    return;
                }
                moves = !pass.hasLeftMissing;
                hasLeft = pass.hasLeftMissing || pass.hasLeftMisplaced;
            }
            counted = job.state();
        } while (hasLeft);
        long waits = waits(counted);
        boolean hasMade = counted.count(MADE) > before;
        // Looking takes a tenth of the time at most, a fifth while other nodes get on, and any while this one does.
        Duration took = Duration.between(begun, clock.instant());
        Duration rest = Collections.max(List.of(LONG_PAUSE, took.multipliedBy(9)));
        if (hasMade) {
            next = clock.instant().plus(PAUSE);
        } else if (waits > 0 && waits < waiting) {
            next = clock.instant().plus(Collections.max(List.of(PAUSE, took.multipliedBy(4))));
        } else {
            next = clock.instant().plus(waits > 0 || counted.count(LOST) > 0 ? rest : EVERY);
        }
        rested = Collections.min(List.of(next, clock.instant().plus(rest)));
        waiting = waits;
        if (hasMade || counted.count(LOST) > lostBefore) {
            LOG.info("repair: {} copies were made here, {} slices of objects wait for one, and {} are lost",
                    counted.count(MADE), counted.count(WAITING), counted.count(LOST));
        }
    }

    /** Once a minute at most, since it is met again by each pass. */
    private void tell(ChunkException failure) {
        if (clock.instant().isAfter(quietUntil)) {
            quietUntil = clock.instant().plus(Duration.ofMinutes(1));
            LOG.warn("repair: a copy cannot be made now: {}", failure.getMessage());
        }
    }

    private Mender mender() {
        return new Mender(directory, conscience, policies, clock, random, job);
    }

    /** Looks at everything once. */
    private final class Pass implements Job.Visitor, AutoCloseable {
        private final String state;
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        private final Mender mender = mender();
        private final Semaphore slots = new Semaphore(AT_ONCE);
        private final List<Mender.Wish> wishes = new ArrayList<>();
        private int named;
        private long bytes;
        private @Nullable ContainerRef container;
        private int least = 1;
        private final boolean moves;
        private final Duration turn = TURN.plusSeconds(counted.count(EXAMINED) / COUNTED);
        /** From its first copy on, so that what cannot be mended now keeps nothing else from its turn. */
        private volatile Instant turnEnds = Instant.MAX;
        private boolean hasLeftMissing;
        private boolean hasLeftMisplaced;

        /** @param moves whether it also sees to copies that are only in the wrong place */
        Pass(String state, boolean moves) {
            this.moves = moves;
            this.state = state;
        }

        @Override
        public boolean goesOn() {
            return state.equals(look());
        }

        @Override
        public Set<String> sums() {
            return Set.of(MADE);
        }

        @Override
        public void await() throws InterruptedException {
            begin();
            slots.acquire(AT_ONCE);
            slots.release(AT_ONCE);
        }

        @Override
        public void visit(ContainerRef ref, Copies copies) throws InterruptedException {
            if (!ref.equals(container)) {
                begin();
                container = ref;
                // Whoever has named a policy means it; the others have what is standard for so many nodes.
                least = directory.findContainer(ref).filter(entry -> entry.storagePolicy().isEmpty()).isPresent()
                        ? policies.standardVolumes(conscience.nodes())
                        : 1;
            }
            job.count(EXAMINED, 1);
            copies.replicas().stream().filter(ChunkReplica::isMade).forEach(copy -> {
                job.count(held(copy.volume()), 1);
                job.count(at(copy.node()), 1);
            });
            Mender.Wish wish = mender.wish(copies, least);
            if (wish.good().isEmpty()) {
                if (!copies.isRemote() && copies.replicas().stream().anyMatch(conscience::mayReturn)) {
                    job.count(WAITING, 1);
                } else if (!copies.isRemote() && conscience.areAllLost(copies.replicas())) {
                    job.count(LOST, 1);
                }
            } else if (mender.isFulfilled(wish, wish.good()) || !isOurs(wish) || !takes(wish)) {
                count(wish, wish.good());
            } else {
                wishes.add(wish);
                bytes += copies.length();
                named += Math.max(wish.count(), copies.replicas().size());
                if (named >= COPIES_TOGETHER || bytes >= BYTES_TOGETHER) {
                    begin();
                }
            }
        }

        /** Whether this pass sees to it, or leaves it to a later one. */
        private boolean takes(Mender.Wish wish) {
            boolean isMissing = wish.good().size() < wish.count();
            boolean takes = (isMissing || moves) && clock.instant().isBefore(turnEnds);
            hasLeftMissing |= !takes && isMissing;
            hasLeftMisplaced |= !takes && !isMissing;
            return takes;
        }

        /** Has the copies made that were found missing. */
        private void begin() throws InterruptedException {
            if (wishes.isEmpty()) {
                return;
            }
            ContainerRef of = Objects.requireNonNull(container);
            List<Mender.Wish> all = List.copyOf(wishes);
            wishes.clear();
            named = 0;
            bytes = 0;
            slots.acquire();
            threads.execute(() -> {
                try {
                    List<Mender.Result> results = mender.mend(of, all);
                    results.stream().flatMap(result -> result.failure().stream()).findFirst()
                            .ifPresent(Repair.this::tell);
                    for (int i = 0; i < all.size(); i++) {
                        count(all.get(i), results.get(i).now());
                        if (results.get(i).metDamage() && all.get(i).good().size() > 1) {
                            Copies doubted = all.get(i).copies();
                            conscience.doubt(new Conscience.Doubt(of, doubted.owner(), doubted.index()));
                        }
                        if (turnEnds.equals(Instant.MAX) && !all.get(i).good().containsAll(results.get(i).now())) {
                            turnEnds = clock.instant().plus(turn);
                        }
                    }
                } catch (ObjectStoreException e) {
                    LOG.debug("copies cannot be made now", e);
                    all.forEach(wish -> count(wish, wish.good()));
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                } finally {
                    slots.release();
                }
            });
        }

        @Override
        public void close() {
            threads.close();
            mender.close();
        }

        /** The nodes that have a good copy draw lots for each metachunk, so that they share the work. */
        private boolean isOurs(Mender.Wish wish) {
            return wish.good().stream().filter(conscience::isReadable).map(ChunkReplica::node)
                    .min(Comparator.comparingLong(node -> lot(node, wish.copies()))).filter(self::equals).isPresent();
        }

        /** Every node works out the same number. The odd factor spreads it evenly. */
        private static long lot(NodeId node, Copies copies) {
            long metachunk = 31L * copies.owner().hashCode() + copies.index();
            return (node.value().getLeastSignificantBits() ^ metachunk) * 0x9E3779B97F4A7C15L;
        }

        private void count(Mender.Wish wish, List<ChunkReplica> now) {
            if (now.size() < wish.count()) {
                job.count(WAITING, 1);
            } else if (!mender.isFulfilled(wish, now)) {
                job.count(LEAVING, 1);
            }
            if (now.stream().map(ChunkReplica::node).distinct().count() == 1) {
                job.count(SINGLE, 1);
                job.count(SINGLE_BYTES, wish.copies().length());
            }
        }
    }

    /** What came of the wish for a copy in the place of a bad one. */
    enum Replacement {
        MADE,
        /** Another copy may be good, but nothing can be made of it now. */
        NOT_NOW, NO_GOOD_COPY
    }

    Replacement replace(ContainerRef container, Copies copies, ChunkReplica bad) throws InterruptedException {
        try (Mender mender = mender()) {
            Mender.Wish wish = mender.wish(copies, 1).without(bad);
            if (wish.good().isEmpty()) {
                return Replacement.NO_GOOD_COPY;
            }
            Mender.Result result = mender.mend(container, List.of(wish)).getFirst();
            if (result.metDamage()) {
                return Replacement.NO_GOOD_COPY;
            }
            return result.failure().isEmpty() ? Replacement.MADE : Replacement.NOT_NOW;
        } catch (ObjectStoreException e) {
            LOG.debug("a copy cannot be made now", e);
            return Replacement.NOT_NOW;
        }
    }

    /** Ends the run that goes on. */
    @Override
    public void close() {
        job.close();
    }
}
