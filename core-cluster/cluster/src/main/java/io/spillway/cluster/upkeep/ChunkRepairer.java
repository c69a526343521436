package io.spillway.cluster.upkeep;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Redundancy;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand.ExpectCopies;
import io.spillway.cluster.directory.UpkeepCommand.TakeCopies;
import io.spillway.cluster.directory.UpkeepCommand.TakeCopies.Exchange;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.cluster.erasure.StripeBuffers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds, moves and converts metachunks in batches of two commits. The first records the new files as garbage before
 * they are written; the second swaps them in if the row still names the old files. A crash therefore leaks nothing, and
 * concurrent repairs of one metachunk are safe.
 */
final class ChunkRepairer {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkRepairer.class);
    private static final Duration BATCH_TIMEOUT = Duration.ofHours(1);
    /**
     * Cells in each pool for each thread. Sixteen threads get eight stripes of erasure(4+2), or two of the widest code.
     */
    private static final int STRIPE_CELLS_PER_THREAD = 3;

    private final RepairPlanner planner;
    private final ChunkDirectory directory;
    private final Conscience conscience;
    private final Job job;
    /** Platform threads, since they read files. They end when idle. */
    private final ThreadPoolExecutor threads;
    private final BlockBuffers blocks;
    private final StripeBuffers stripes;

    ChunkRepairer(RepairPlanner planner, Job job) {
        this.planner = planner;
        this.directory = planner.directory();
        this.conscience = planner.conscience();
        this.job = job;
        int concurrency = conscience.bulkWriteConcurrency();
        threads = new ThreadPoolExecutor(concurrency, concurrency, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("repair-", 0).factory());
        blocks = new BlockBuffers(concurrency, BATCH_TIMEOUT);
        // Above its minimum size, each pool stays within a sixteenth of the heap size.
        stripes = new StripeBuffers(
                Math.clamp(Runtime.getRuntime().maxMemory() >> 22, 16 * STRIPE_CELLS_PER_THREAD,
                        concurrency * STRIPE_CELLS_PER_THREAD),
                BATCH_TIMEOUT);
        threads.allowCoreThreadTimeOut(true);
    }

    /** Goals of one container that are committed together. */
    static final class Batch {
        /** A batch's old and new file names must fit one log entry. */
        private static final int MAX_FILES = 256;
        private static final long MAX_BYTES = 128 << 20;

        private final List<RepairGoal> goals = new ArrayList<>();
        private int files;
        private long bytes;

        /** Returns whether the batch is full. */
        boolean add(RepairGoal goal) {
            goals.add(goal);
            bytes += goal.copies().length();
            files += Math.max(goal.policy().security().volumes(), goal.copies().replicas().size());
            return files >= MAX_FILES || bytes >= MAX_BYTES;
        }

        List<RepairGoal> drain() {
            List<RepairGoal> all = List.copyOf(goals);
            goals.clear();
            files = 0;
            bytes = 0;
            return all;
        }
    }

    /** @param now the row after the attempt */
    record Result(Copies before, Copies now, Optional<ChunkException> failure) {
        boolean changed() {
            return !now.equals(before);
        }
    }

    /** The repair of one metachunk. */
    private final class Task {
        private final ContainerRef container;
        private final RepairGoal goal;
        private Optional<RepairPlanner.Plan> plan = Optional.empty();
        private Optional<ChunkDescription> description = Optional.empty();
        private Optional<List<ChunkReplica>> written = Optional.empty();
        private Optional<ChunkException> failure = Optional.empty();

        Task(ContainerRef container, RepairGoal goal) {
            this.container = container;
            this.goal = goal;
        }

        void plan() throws ChunkException {
            // Only the disk knows by which policy a chunk was written. Do not ask it while no volume could help.
            if (planner.plan(goal, goal.copies().policy()).isPresent()) {
                ChunkDescription old = describe(container, goal);
                StoragePolicyName name = goal.copies().policy().orElse(old.policy());
                description = Optional.of(new ChunkDescription(old.owner(), old.position(), name,
                        RepairGoal.digest(goal.copies()), old.provenance()));
                // Balancing is the only caller that avoids volumes, and it must not cost redundancy.
                plan = planner.plan(goal, Optional.of(name)).filter(next -> goal.avoided().isEmpty()
                        || Redundancy.of(planner.conscience().withCurrentNode(next.files())).nodes() >= Redundancy
                                .of(planner.conscience().withCurrentNode(goal.good())).nodes());
            }
        }

        void write() throws ChunkException, InterruptedException {
            ByteBuffer buffer = blocks.borrow().orElseThrow(ChunkException.TooManyReads::new);
            ChunkRewriter rewriter = new ChunkRewriter(conscience, stripes, job, goal, description.orElseThrow(),
                    buffer);
            try {
                written = Optional.of(rewriter.executePlan(plan.orElseThrow()));
            } finally {
                blocks.release(buffer);
                // Do not queue a failed replacement again, which would loop.
                if (rewriter.foundDamage()
                        && (written.isPresent() || goal.good().equals(planner.goal(goal.copies(), 1).good()))) {
                    conscience.reportSuspect(new Conscience.SuspectMetachunk(container, goal.copies().owner(),
                            goal.copies().index()));
                }
            }
        }

        Result result() {
            Copies row = goal.copies();
            return new Result(row, new Copies(row.owner(), row.index(), row.length(), row.write(), row.blocks(),
                    written.orElse(row.replicas()), row.isRemote(), row.policy()), failure);
        }
    }

    /** @param goals each with at least one good file */
    List<Result> repair(ContainerRef container, List<RepairGoal> goals)
            throws ObjectStoreException, InterruptedException {
        List<Task> all = goals.stream().map(goal -> new Task(container, goal)).toList();
        inParallel(all, Task::plan);
        List<Task> planned = all.stream().filter(task -> task.plan.isPresent()).toList();
        if (!planned.isEmpty()) {
            long note = ((Outcome.Drawn) directory
                    .propose(new ExpectCopies(container, newFiles(planned), planner.clock().instant()
                            .plus(BATCH_TIMEOUT)))
                    .applied()).number();
            inParallel(planned, Task::write);
            commit(container, planned.stream().filter(task -> task.written.isPresent()).toList(), note);
        }
        return all.stream().map(Task::result).toList();
    }

    private static List<ChunkReplica> newFiles(List<Task> tasks) {
        return tasks.stream().flatMap(task -> task.plan.orElseThrow().newFiles().stream())
                .map(ChunkReplica::withoutFragment)
                .toList();
    }

    private void commit(ContainerRef container, List<Task> written, long note) throws ObjectStoreException {
        List<Exchange> exchanges = written.stream().map(Task::result)
                .map(result -> new Exchange(result.now.owner(), result.now.index(), result.before.replicas(),
                        result.now.replicas()))
                .toList();
        long taken = ((Outcome.Moved) directory.propose(new TakeCopies(container, exchanges, note)).applied())
                .versions();
        if (taken > 0) {
            directory.backups().outdatedByMoves().add(container);
        }
        job.addCount(Repair.FILES_WRITTEN, taken == written.size() ? newFiles(written).size() : taken);
        if (taken < written.size()) {
            // Some were deleted or moved meanwhile.
            directory.awaitCurrent(container);
            for (Task task : written) {
                List<Copies> now = directory.copies(container, task.goal.copies().owner(),
                        task.goal.copies().index() - 1, 1);
                task.written = task.written.filter(files -> now.stream().map(Copies::replicas).anyMatch(files::equals));
            }
        }
    }

    private interface Step {
        void apply(Task task) throws ChunkException, InterruptedException;
    }

    private void inParallel(List<Task> tasks, Step step) throws InterruptedException {
        threads.invokeAll(tasks.stream().<Callable<Task>>map(task -> () -> {
            try {
                step.apply(task);
            } catch (ChunkException e) {
                task.failure = Optional.of(e);
            }
            return task;
        }).toList()).stream().filter(done -> done.state() == Future.State.FAILED)
                .forEach(
                        done -> LOG.warn("a chunk was not repaired because of an internal error", done.exceptionNow()));
    }

    private ChunkDescription describe(ContainerRef container, RepairGoal goal) throws ChunkException {
        ChunkException failure = null;
        for (ChunkReplica from : conscience.nearestFirst(goal.good())) {
            try {
                return conscience.volumeOf(from).describe(from.chunk());
            } catch (ChunkException e) {
                failure = e;
            }
        }
        Optional<ChunkDescription> known = failure instanceof ChunkException.CorruptChunk
                ? describe(container, goal.copies())
                : Optional.empty();
        if (known.isEmpty()) {
            throw Objects.requireNonNull(failure, "a goal has a good file");
        }
        return known.get();
    }

    /** Reconstructs a corrupt chunk description from the directory. The part number is unknown there. */
    private Optional<ChunkDescription> describe(ContainerRef container, Copies copies) {
        try {
            Optional<ObjectKey> key = directory.keyOf(container, copies.owner());
            return directory.findContainer(container).flatMap(bucket -> key.map(known -> new ChunkDescription(
                    new ChunkDescription.ChunkOwner(bucket.account(), bucket.name(), container, known, copies.write()),
                    new ChunkDescription.ChunkPosition(0, copies.index()),
                    planner.namedPolicy(bucket).orElse(planner.policies().defaultForNodeCount(conscience.nodeCount())),
                    RepairGoal.digest(copies))));
        } catch (ObjectStoreException _) {
            return Optional.empty();
        }
    }
}
