package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.VolumeScore;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Holding;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.cluster.placement.StoragePolicies;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves chunks from this node's fuller volumes to emptier ones with the same slots, until their utilisation differs by
 * less than five points. Utilisation comes from the reverse directory, since free space lags behind a move until
 * garbage is collected.
 */
public final class Balancer {
    /** The job name that operators see. */
    public static final String NAME = "balance";
    /** This key of {@link Job.Progress#counts} counts the bytes moved. */
    public static final String BYTES = "bytes";

    private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);
    /** The threshold is just under five percentage points, so that new writes do not restart balancing at once. */
    private static final double IMBALANCE_THRESHOLD = 0.045;
    /**
     * Utilisation is measured again after this fraction of a volume has moved, since other nodes fill the same volumes.
     */
    private static final double REMEASURE_FRACTION = 0.005;
    /** The default rate limit is a third of a hard disk's write throughput. */
    private static final long DEFAULT_RATE = 50 << 20;
    /** The backoff after a run in which placement rules allowed no move. */
    private static final Duration STUCK_PAUSE = Duration.ofHours(1);

    private final ChunkDirectory directory;
    private final Conscience conscience;
    private final RepairPlanner planner;
    private final ChunkRepairer repairer;
    final Job job;
    private String topology = "";
    private Instant nextRunAt = Instant.MIN;

    public Balancer(ChunkDirectory directory, Conscience conscience, StoragePolicies policies, NodeId self,
            InstantSource clock, RandomGenerator random) {
        this.directory = directory;
        this.conscience = conscience;
        this.job = new Job(NAME, directory, self, clock);
        this.planner = new RepairPlanner(directory, conscience, policies, clock, random);
        this.repairer = new ChunkRepairer(planner, job);
        job.setDefaultRateLimit(DEFAULT_RATE);
    }

    /** Does nothing while a node is unreachable. */
    public synchronized void runIfDue() throws InterruptedException {
        Instant begun = planner.clock().instant();
        if (conscience.hasOneVolume() || conscience.hasUnresponsiveNode()
                || (begun.isBefore(nextRunAt) && topology.equals(conscience.topologyFingerprint()))) {
            return;
        }
        topology = conscience.topologyFingerprint();
        BalancePass pass = new BalancePass();
        nextRunAt = begun.plus(Duration.between(begun, planner.clock().instant()).multipliedBy(100));
        if (!pass.sources().isEmpty() || (job.currentProgress().ended().isEmpty() && !job.currentProgress().reason()
                .isEmpty())) {
            boolean ended = job.run("uneven", pass);
            nextRunAt = ended && job.currentProgress().count(BYTES) == 0
                    ? planner.clock().instant().plus(STUCK_PAUSE)
                    : Instant.MIN;
        }
    }

    /** One walk over the chunks of the fuller volumes. */
    private final class BalancePass implements Job.Visitor {
        private final ChunkRepairer.Batch batch = new ChunkRepairer.Batch();
        /** Bytes on each volume, including this node's moves. */
        private final Map<VolumeId, Long> used = new HashMap<>();
        private @Nullable ContainerRef container;
        private boolean isMeasured;
        /** Fractions of the smallest volume: in the batch, and moved since the last measurement. */
        private double pending;
        private double unmeasured;

        BalancePass() {
            measure();
        }

        private void measure() {
            used.clear();
            unmeasured = 0;
            isMeasured = true;
            for (ContainerRef ref : Job.containers(directory)) {
                try {
                    Optional<List<Holding>> holdings = directory.reverse().holdings(ref);
                    isMeasured &= holdings.isPresent();
                    holdings.ifPresent(all -> add(all, 1));
                } catch (ObjectStoreException _) {
                    // Repair reports a bucket that cannot be read.
                    isMeasured = false;
                }
            }
        }

        private void add(List<Holding> holdings, int sign) {
            holdings.forEach(holding -> used.merge(holding.volume(), sign * holding.bytes(), Long::sum));
        }

        private double utilisation(VolumeScore volume, long more) {
            return (used.getOrDefault(volume.volume().id(), 0L) + more)
                    / (double) Math.max(1, volume.status().totalBytes());
        }

        /** Whether a move narrows a gap without reversing it. Other programs' files count through the free space. */
        private boolean improvesBalance(VolumeScore from, VolumeScore to, long bytes) {
            return isMeasured && to.score() > 0 && to.slots().equals(from.slots())
                    && utilisation(from, 0) - utilisation(to, 0) >= IMBALANCE_THRESHOLD
                    && utilisation(to, bytes) < utilisation(from, 0)
                    && to.status().freeBytes() > IMBALANCE_THRESHOLD * to.status().totalBytes();
        }

        Set<VolumeId> sources() {
            List<VolumeScore> all = conscience.scores();
            return all.stream()
                    .filter(from -> conscience.isThisNode(from.volume().node()) && from.readScore() > 0
                            && all.stream().anyMatch(to -> improvesBalance(from, to, 0)))
                    .map(from -> from.volume().id()).collect(Collectors.toSet());
        }

        @Override
        public List<Copies> nextPage(ContainerRef ref, String owner, int index)
                throws ObjectStoreException, InterruptedException {
            awaitPending();
            container = ref;
            Set<VolumeId> sources = sources();
            return sources.isEmpty()
                    ? List.of()
                    : directory.reverse().pageOnVolumes(sources, ref, owner, index,
                            Job.PAGE_SIZE);
        }

        @Override
        public void visit(ContainerRef ref, Copies copies) throws InterruptedException {
            RepairGoal goal = planner.goal(copies, 1);
            Optional<VolumeScore> fullest = goal.good().stream()
                    .filter(file -> conscience.isThisNode(conscience.withCurrentNode(file).node()))
                    .flatMap(file -> conscience.scoreOf(file.volume()).stream())
                    .max(Comparator.comparingDouble(volume -> utilisation(volume, 0)));
            if (fullest.isEmpty() || !planner.isMet(goal)) {
                return;
            }
            ChunkReplica file = goal.good().stream().filter(one -> one.volume().equals(fullest.get().volume().id()))
                    .findFirst().orElseThrow();
            long bytes = RepairGoal.digest(copies).of(file).length();
            Map<Boolean, List<VolumeScore>> targets = conscience.scores().stream()
                    .collect(Collectors.partitioningBy(to -> improvesBalance(fullest.get(), to, bytes)));
            OptionalLong smallest = targets.getOrDefault(true, List.of()).stream()
                    .mapToLong(to -> to.status().totalBytes()).min();
            if (smallest.isPresent()) {
                pending += bytes / (double) Math.min(smallest.getAsLong(), fullest.get().status().totalBytes());
                if (batch.add(goal.withMove(file, targets.getOrDefault(false, List.of()).stream()
                        .map(to -> to.volume().id()).collect(Collectors.toSet()))) || pending >= REMEASURE_FRACTION) {
                    awaitPending();
                }
            }
        }

        @Override
        public void awaitPending() throws InterruptedException {
            List<RepairGoal> goals = batch.drain();
            if (goals.isEmpty()) {
                return;
            }
            try {
                repairer.repair(Objects.requireNonNull(container), goals).forEach(this::recordMove);
            } catch (ObjectStoreException e) {
                LOG.debug("chunks cannot be moved now", e);
            }
            unmeasured += pending;
            pending = 0;
            if (unmeasured >= REMEASURE_FRACTION) {
                measure();
            }
        }

        private void recordMove(ChunkRepairer.Result result) {
            Copies now = result.now();
            add(Holding.of(result.before().replicas(), now.length(), now.policy()), -1);
            add(Holding.of(now.replicas(), now.length(), now.policy()), 1);
            now.replicas().stream().filter(file -> !result.before().replicas().contains(file))
                    .forEach(file -> job.addCount(BYTES, RepairGoal.digest(now).of(file).length()));
        }

        @Override
        public boolean shouldContinue() {
            return !conscience.hasUnresponsiveNode() && topology.equals(conscience.topologyFingerprint());
        }
    }

}
