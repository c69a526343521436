package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Redundancy;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Holding;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One walk over the containers. It takes its totals from the reverse directory, and reads only the metachunks of
 * holdings that may need work. It repairs those up to a given urgency for one time slice, and counts the rest.
 */
final class RepairPass implements Job.Visitor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RepairPass.class);

    private final RepairPlanner planner;
    private final Conscience conscience;
    private final ChunkRepairer repairer;
    private final Job job;
    private final Scope scope;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    /** The number of concurrent batches: one per disk, plus one being planned and one being committed. */
    private final int maxConcurrentBatches;
    private final Semaphore slots;
    private final ChunkRepairer.Batch batch = new ChunkRepairer.Batch();
    private @Nullable ContainerRef container;
    private int minReplicas = 1;
    /** Lists the holdings selected for reading, or is empty when all rows of the container are read. */
    private Optional<List<Holding>> selected = Optional.empty();
    /** The time slice starts at the first success, so that unrepairable metachunks do not use it up. */
    private volatile Instant sliceEnd = Instant.MAX;
    private OptionalInt deferredUrgency = OptionalInt.empty();
    private Duration scanTime = Duration.ZERO;
    private volatile Optional<ChunkException> failure = Optional.empty();

    /**
     * What a pass does.
     *
     * @param state of the conscience; the pass ends when it changes
     * @param urgency the highest {@link RepairGoal#urgency} that it works on
     * @param fullScan whether it reads every row instead of trusting the reverse directory
     */
    record Scope(String state, int urgency, Duration timeSlice, boolean fullScan) {}

    RepairPass(RepairPlanner planner, ChunkRepairer repairer, Job job, Scope scope) {
        this.planner = planner;
        this.conscience = planner.conscience();
        this.repairer = repairer;
        this.job = job;
        this.scope = scope;
        maxConcurrentBatches = 2 + Math.max(1, conscience.localVolumes().size());
        slots = new Semaphore(maxConcurrentBatches);
    }

    /** The most urgent work of this node that the pass did not attempt. */
    OptionalInt deferredUrgency() {
        return deferredUrgency;
    }

    /** The time spent reading metadata. It leaves out timeouts, which must not postpone the next attempt. */
    Duration scanTime() {
        return scanTime;
    }

    Optional<ChunkException> failure() {
        return failure;
    }

    private void defer(int urgency) {
        deferredUrgency = OptionalInt.of(Math.min(urgency, deferredUrgency.orElse(urgency)));
    }

    @Override
    public List<Copies> nextPage(ContainerRef ref, String owner, int index)
            throws ObjectStoreException, InterruptedException {
        if (!ref.equals(container)) {
            submitBatch();
        }
        long begun = System.nanoTime();
        try {
            return read(ref, owner, index);
        } finally {
            scanTime = scanTime.plusNanos(System.nanoTime() - begun);
        }
    }

    private List<Copies> read(ContainerRef ref, String owner, int index) throws ObjectStoreException {
        ChunkDirectory directory = planner.directory();
        if (!ref.equals(container)) {
            container = ref;
            minReplicas = planner.minReplicas(ref);
            Optional<List<Holding>> holdings = directory.reverse().holdings(ref);
            job.addCount(Repair.UNINDEXED_BUCKETS_COUNTER, holdings.isEmpty() ? 1 : 0);
            selected = holdings.filter(_ -> !scope.fullScan).map(this::select);
        }
        return selected.isPresent()
                ? directory.reverse().listMetachunksAfter(ref, selected.get(), owner, index, Job.PAGE_SIZE)
                : directory.copies(ref, owner, index, Job.PAGE_SIZE);
    }

    private List<Holding> select(List<Holding> holdings) {
        List<Holding> chosen = new ArrayList<>();
        for (Holding holding : holdings) {
            addToTotals(holding, 1);
            RepairPlanner.RequiredAction need = planner.requiredAction(holding, minReplicas);
            if (need == RepairPlanner.RequiredAction.NOTHING) {
                continue;
            }
            // Every pass publishes its totals, and those of an adopted volume are right only after its rows are read.
            if (need == RepairPlanner.RequiredAction.REBUILD || scope.urgency == RepairGoal.NOT_URGENT
                    || planner.isAdopted(holding)) {
                chosen.add(holding);
            } else {
                // An estimate, so that a long drain or conversion is not even read while data is at risk.
                defer(RepairGoal.NOT_URGENT);
                job.addCount(Repair.MISPLACED, switch (need) {
                    case MOVE -> holding.chunks();
                    case RESHAPE -> holding.metachunks();
                    case CHECK, NOTHING, REBUILD -> 0;
                });
            }
        }
        return chosen;
    }

    private void addToTotals(Holding holding, int sign) {
        job.addCount(Repair.EXAMINED, sign * holding.metachunks());
        job.addCount(Repair.OBJECT_BYTES, sign * holding.objectBytes());
        if (holding.anyFile().isMade()) {
            job.addCount(Repair.volumeCounter(holding.volume()), sign * holding.chunks());
            job.addCount(Repair.nodeCounter(conscience.withCurrentNode(holding.anyFile()).node()),
                    sign * holding.chunks());
            job.addCount(Repair.STORED_BYTES, sign * holding.bytes());
        }
        addToTotals(holding.shape().redundancy(), sign * holding.metachunks(), sign * holding.objectBytes());
    }

    private void addToTotals(Copies row, int sign) {
        Holding.of(row.replicas(), row.length(), row.policy()).forEach(share -> addToTotals(share, sign));
    }

    private void addToTotals(Redundancy redundancy, long metachunks, long bytes) {
        job.addCount(Repair.SURVIVE_VOLUMES + Math.max(0, redundancy.volumes()), metachunks);
        job.addCount(Repair.SURVIVE_NODES + redundancy.nodes(), metachunks);
        if (redundancy.volumes() >= 0 && redundancy.nodes() == 0) {
            job.addCount(Repair.ON_ONE_NODE, metachunks);
            job.addCount(Repair.ON_ONE_NODE_BYTES, bytes);
        }
    }

    @Override
    public void visit(ContainerRef ref, Copies copies) throws InterruptedException {
        job.addCount(Repair.ROWS_READ, 1);
        if (selected.isEmpty()) {
            addToTotals(copies, 1);
        }
        RepairGoal goal = planner.goal(copies, minReplicas);
        if (planner.isMet(goal)) {
            // Its row overstates the redundancy if a volume has moved to another node.
            countRemainingWork(goal);
            return;
        }
        if (!goal.isReadable() || !isAssignedHere(goal)) {
            countRemainingWork(goal);
        } else if (goal.urgency() > scope.urgency || !planner.clock().instant().isBefore(sliceEnd)) {
            defer(goal.urgency());
            countRemainingWork(goal);
        } else if (batch.add(goal)) {
            submitBatch();
        }
    }

    /** Counts a metachunk's remaining work, and corrects the totals, which assume that all its files are available. */
    private void countRemainingWork(RepairGoal goal) {
        Copies row = goal.copies();
        addToTotals(Redundancy.of(row.replicas()), -1, -row.length());
        addToTotals(Redundancy.of(conscience.withCurrentNode(goal.good())), 1, row.length());
        if (goal.isReadable()) {
            job.addCount(goal.urgency() == RepairGoal.NOT_URGENT ? Repair.MISPLACED : Repair.DEGRADED,
                    planner.isMet(goal) ? 0 : 1);
        } else if (!row.isRemote() && conscience.areAllLost(row.replicas())) {
            job.addCount(Repair.LOST, 1);
        } else if (!row.isRemote() && row.replicas().stream().anyMatch(conscience::mayReturn)) {
            job.addCount(Repair.DEGRADED, 1);
            job.addCount(Repair.UNAVAILABLE, 1);
        }
    }

    /** Assigns each metachunk to one node with a readable file by rendezvous hashing, which spreads the work. */
    private boolean isAssignedHere(RepairGoal goal) {
        return goal.good().stream().filter(conscience::isReadable).map(file -> conscience.withCurrentNode(file).node())
                .min(Comparator.comparingLong(node -> rendezvousHash(node, goal.copies())))
                .filter(conscience::isThisNode)
                .isPresent();
    }

    /** Returns a hash that is the same on every node. The odd multiplier spreads it evenly. */
    private static long rendezvousHash(NodeId node, Copies copies) {
        long metachunk = 31L * copies.owner().hashCode() + copies.index();
        return (node.value().getLeastSignificantBits() ^ metachunk) * 0x9E3779B97F4A7C15L;
    }

    private void submitBatch() throws InterruptedException {
        List<RepairGoal> goals = batch.drain();
        if (goals.isEmpty()) {
            return;
        }
        ContainerRef of = Objects.requireNonNull(container);
        int copies = minReplicas;
        slots.acquire();
        threads.execute(() -> {
            try {
                repairer.repair(of, goals).forEach(result -> recordResult(result, copies));
            } catch (ObjectStoreException e) {
                LOG.debug("chunks cannot be repaired now", e);
                goals.forEach(this::countRemainingWork);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                slots.release();
            }
        });
    }

    private void recordResult(ChunkRepairer.Result result, int copies) {
        if (result.failure().isPresent()) {
            failure = result.failure();
        }
        if (result.changed()) {
            addToTotals(result.before(), -1);
            addToTotals(result.now(), 1);
            if (sliceEnd.equals(Instant.MAX)) {
                sliceEnd = planner.clock().instant().plus(scope.timeSlice);
            }
        }
        countRemainingWork(planner.goal(result.now(), copies));
    }

    @Override
    public boolean shouldContinue() {
        return scope.state.equals(conscience.topologyFingerprint());
    }

    /** Repaired metachunks leave their holdings, so starting over repeats nothing. */
    @Override
    public boolean isResumable() {
        return false;
    }

    @Override
    public Set<String> cumulativeCounters() {
        return Set.of(Repair.FILES_WRITTEN);
    }

    @Override
    public void awaitPending() throws InterruptedException {
        submitBatch();
        slots.acquire(maxConcurrentBatches);
        slots.release(maxConcurrentBatches);
    }

    @Override
    public void close() {
        threads.close();
    }
}
