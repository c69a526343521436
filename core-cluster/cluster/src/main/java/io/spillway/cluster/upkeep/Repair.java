package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.ClusterClaims;
import io.spillway.cluster.api.view.FaultTolerance;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.cluster.placement.DataSecurity;
import io.spillway.cluster.placement.StoragePolicies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds missing copies and fragments, the most endangered first. Then it moves and converts what is on a draining
 * volume or does not match its storage policy. All nodes share the work. Each {@link RepairPass} ends after a time
 * slice, so the counts stay fresh during a repair of days, and new damage never waits long behind moves.
 */
public final class Repair implements AutoCloseable {
    /** The job name that operators see. */
    public static final String NAME = "repair";
    /** This key of {@link Job.Progress#counts} counts all metachunks with chunk files. */
    public static final String EXAMINED = "examined";
    /** Counts the metachunk rows that the pass read. */
    public static final String ROWS_READ = "rows-read";
    /** Files that this node has written since the last change of nodes or volumes. */
    public static final String FILES_WRITTEN = "made";
    /** Metachunks that lack a file, or depend on a disk or node that is away. */
    public static final String DEGRADED = "waiting";
    /** Metachunks that must be moved or converted. */
    public static final String MISPLACED = "leaving";
    /** Metachunks that would be lost with one node, by intention or not, and their bytes. */
    public static final String ON_ONE_NODE = "single";
    public static final String ON_ONE_NODE_BYTES = "single-bytes";
    /** Metachunks with too few files left to be read. */
    public static final String LOST = "lost";
    /** Metachunks that cannot be read until a disk or node returns. They also count as waiting. */
    public static final String UNAVAILABLE = "unavailable";
    /** The bytes of all metachunks with chunk files, and of those files. */
    static final String OBJECT_BYTES = "object-bytes";
    static final String STORED_BYTES = "stored-bytes";
    /** The prefixes of the counters of metachunks that survive exactly N failures. */
    static final String SURVIVE_VOLUMES = "survive-volumes-";
    static final String SURVIVE_NODES = "survive-nodes-";
    /** Buckets whose reverse directory is incomplete. */
    static final String UNINDEXED_BUCKETS_COUNTER = "unindexed-buckets";

    private static final Logger LOG = LoggerFactory.getLogger(Repair.class);
    /** The shortest pauses between runs: while repair advances, while it is stuck, and while all is well. */
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration STUCK_PAUSE = Duration.ofSeconds(10);
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(30);
    private static final Duration MAX_PAUSE = Duration.ofHours(1);
    /** The minimum time for which a pass may write files. */
    private static final Duration MIN_TIME_SLICE = Duration.ofSeconds(30);
    /** The time slice grows by a second per this many rows, which take a fraction of that to read. */
    private static final long ROWS_PER_EXTRA_SECOND = 10_000;
    /** The reverse directory has no checksums, so all rows are read this often. */
    private static final long FULL_SCAN_MILLIS = Duration.ofDays(30).toMillis();

    private final ChunkDirectory directory;
    private final Conscience conscience;
    private final InstantSource clock;
    private final RepairPlanner planner;
    private final ChunkRepairer repairer;
    final Job job;
    private Instant nextRunAt = Instant.MIN;
    private String topology = "";
    /** The backlog that the last run left. */
    private long backlog = Long.MAX_VALUE;
    /** {@link #workCounter} at the start of the last run, and when more of it may start the next. */
    private long knownWork;
    private Instant earliestRunAt = Instant.MIN;
    private long scannedPeriod;
    private Instant quietUntil = Instant.MIN;
    private volatile Job.Progress lastPass;
    private volatile boolean isClosed;

    public Repair(ChunkDirectory directory, Conscience conscience, StoragePolicies policies, NodeId self,
            InstantSource clock, RandomGenerator random) {
        this.directory = directory;
        this.conscience = conscience;
        this.clock = clock;
        this.job = new Job(NAME, directory, self, clock);
        this.planner = new RepairPlanner(directory, conscience, policies, clock, random);
        this.repairer = new ChunkRepairer(planner, job);
        this.lastPass = job.currentProgress();
        this.scannedPeriod = lastPass.ended().orElseGet(clock::instant).toEpochMilli() / FULL_SCAN_MILLIS;
    }

    /** Returns the progress of the current or last run. */
    public Job.Progress progress() {
        return job.currentProgress();
    }

    /** Returns the last completed pass; empty if nodes or volumes have changed since. */
    public Optional<Job.Progress> lastCompletedPass() {
        return Optional.of(lastPass)
                .filter(last -> last.ended().isPresent() && last.reason()
                        .equals(reason(conscience.topologyFingerprint())));
    }

    /** Returns the fault tolerance; empty until a pass has completed, or if no object has chunk files. */
    public Optional<FaultTolerance> tolerance() {
        return lastCompletedPass().filter(pass -> pass.count(OBJECT_BYTES) > 0).map(this::tolerance);
    }

    /** Computes the fault tolerance, subtracting offline volumes and nodes that repair has not written off yet. */
    private FaultTolerance tolerance(Job.Progress pass) {
        List<ChunkReplica> offline = conscience.volumes().stream()
                .filter(volume -> pass.count(volumeCounter(volume.id())) > 0)
                .map(volume -> ChunkReplica.anyOn(volume.node(), volume.id()))
                .filter(file -> conscience.isGood(file) && !conscience.isReadable(file)).toList();
        long quorum = directory.groups().tolerableNodeFailures(conscience::isReachable);
        long nodes = minFailuresSurvived(pass, SURVIVE_NODES) - offline.stream().map(ChunkReplica::node).distinct()
                .count();
        return new FaultTolerance(Math.max(0, minFailuresSurvived(pass, SURVIVE_VOLUMES) - offline.size()),
                (int) Math.max(0, Math.min(nodes, quorum)),
                pass.count(OBJECT_BYTES), pass.count(STORED_BYTES), pass.count(DEGRADED), pass.count(MISPLACED));
    }

    private static int minFailuresSurvived(Job.Progress pass, String prefix) {
        return IntStream.range(0, DataSecurity.Copies.MAX_COPIES).filter(failures -> pass.count(prefix + failures) > 0)
                .findFirst().orElse(0);
    }

    /** Whether a node is online and holds no file. Only a pass that moved nothing has exact totals. */
    public boolean isEmpty(NodeId node) {
        return conscience.isReachable(node) && lastCompletedPass()
                .filter(last -> !last.counts().containsKey(nodeCounter(node))
                        && last.count(Job.UNREADABLE_BUCKETS) == 0)
                .isPresent();
    }

    /** Records what the last pass says about a node or volume that is being drained. */
    public Assessment assessDrain(Assessment drained, UUID id) {
        Optional<Job.Progress> pass = lastCompletedPass();
        if (pass.isEmpty()) {
            String why = "repair has not finished a pass since the change; see: spillway job show repair";
            return drained.unknown(ClusterClaims.BUCKETS_READ, why).unknown(ClusterClaims.NO_CHUNKS_LEFT, why);
        }
        // Only a pass that found nothing to move has exact totals, so a count of zero is not enough.
        boolean found = Stream.of(volumeCounter(new VolumeId(id)), nodeCounter(new NodeId(id)))
                .anyMatch(pass.get().counts()::containsKey);
        return drained
                .require(ClusterClaims.BUCKETS_READ, pass.get().count(Job.UNREADABLE_BUCKETS) == 0,
                        "repair could not read some buckets; see: spillway status")
                .require(ClusterClaims.NO_CHUNKS_LEFT, !found,
                        "the last pass of repair found chunks there; see: spillway job show repair");
    }

    /** Returns the name of the counter of a volume's files. */
    public static String volumeCounter(VolumeId volume) {
        return "on-" + volume;
    }

    /** Returns the name of the counter of a node's files, including those on unknown volumes. */
    static String nodeCounter(NodeId node) {
        return "at-" + node;
    }

    /** Changes with each degraded write, and each time a rule assigns a storage policy. */
    private long workCounter() {
        return directory.degradedWrites() + directory.relocations();
    }

    /** Runs if something has changed, or it is time. A node with one volume has nothing to do. */
    public synchronized void runIfDue() throws InterruptedException {
        if (isClosed || conscience.hasOneVolume() || !conscience.haveAllNodesReported()) {
            return;
        }
        String now = conscience.topologyFingerprint();
        if (!now.equals(topology)) {
            backlog = Long.MAX_VALUE;
        }
        if (!now.equals(topology) || !clock.instant().isBefore(workCounter() == knownWork
                ? nextRunAt
                : earliestRunAt)) {
            topology = now;
            run();
        }
    }

    /** Hashes the topology, to keep the stored progress short. */
    private static String reason(String topology) {
        return Integer.toHexString(topology.hashCode());
    }

    private void run() throws InterruptedException {
        knownWork = workCounter();
        long madeBefore = lastCompletedPass().map(last -> last.count(FILES_WRITTEN)).orElse(0L);
        long lostBefore = lastPass.count(LOST);
        long period = clock.millis() / FULL_SCAN_MILLIS;
        boolean fullScan = false;
        OptionalInt urgency = OptionalInt.of(0);
        Duration searched = Duration.ZERO;
        do {
            try (RepairPass pass = new RepairPass(planner, repairer, job,
                    new RepairPass.Scope(topology, urgency.getAsInt(),
                            MIN_TIME_SLICE.plusSeconds(lastPass.count(ROWS_READ) / ROWS_PER_EXTRA_SECOND), fullScan))) {
                if (!job.run(reason(topology), pass)) {
                    nextRunAt = Instant.MIN;
                    return;
                }
                urgency = pass.deferredUrgency();
                searched = fullScan ? searched : pass.scanTime();
                pass.failure().ifPresent(this::warn);
            }
            lastPass = job.currentProgress();
            scannedPeriod = fullScan ? period : scannedPeriod;
            fullScan = urgency.isEmpty() && period > scannedPeriod;
            urgency = fullScan ? OptionalInt.of(RepairGoal.NOT_URGENT) : urgency;
        } while (urgency.isPresent());
        boolean hasMade = lastPass.count(FILES_WRITTEN) > madeBefore;
        schedule(searched, hasMade);
        if (hasMade || lastPass.count(LOST) > lostBefore) {
            LOG.info("repair: this node wrote {} chunks; {} are degraded, and {} are lost",
                    lastPass.count(FILES_WRITTEN),
                    lastPass.count(DEGRADED), lastPass.count(LOST));
        }
    }

    /**
     * Searching takes a fifth of the time while other nodes advance, a tenth while repair is stuck, and a hundredth
     * otherwise.
     */
    private void schedule(Duration took, boolean hasMade) {
        long waits = lastPass.count(DEGRADED) + lastPass.count(MISPLACED) + lastPass.count(Job.UNREADABLE_BUCKETS);
        if (hasMade) {
            nextRunAt = timeAfterPause(PAUSE, Duration.ZERO);
        } else if (waits > 0 && waits < backlog) {
            nextRunAt = timeAfterPause(PAUSE, took.multipliedBy(4));
        } else if (waits > 0 || backlog > 0 || lastPass.count(LOST) > 0) {
            nextRunAt = timeAfterPause(STUCK_PAUSE, took.multipliedBy(9));
        } else {
            nextRunAt = timeAfterPause(IDLE_PAUSE, took.multipliedBy(99));
        }
        earliestRunAt = hasMade || took.multipliedBy(9).compareTo(PAUSE) < 0
                ? Instant.MIN
                : Collections.min(List.of(nextRunAt, timeAfterPause(PAUSE, took.multipliedBy(9))));
        backlog = waits;
    }

    private Instant timeAfterPause(Duration least, Duration pause) {
        return clock.instant().plusMillis(Math.clamp(pause.toMillis(), least.toMillis(), MAX_PAUSE.toMillis()));
    }

    /** Logs a failure at most once a minute, since every pass repeats it. */
    private void warn(ChunkException failure) {
        if (clock.instant().isAfter(quietUntil)) {
            quietUntil = clock.instant().plus(Duration.ofMinutes(1));
            LOG.warn("repair: a chunk cannot be rebuilt now: {}", failure.getMessage());
        }
    }

    /** Builds the reverse directory of upgraded and restored buckets. Only the leader calls it. */
    public void indexBuckets() {
        if (lastPass.count(UNINDEXED_BUCKETS_COUNTER) == 0) {
            return;
        }
        for (ContainerRef container : Job.containers(directory)) {
            try {
                boolean more = !isClosed && directory.reverse().holdings(container).isEmpty();
                while (more && !isClosed && directory.isLeader()) {
                    more = directory.reverse().indexNextPage(container);
                }
            } catch (ObjectStoreException e) {
                LOG.debug("bucket {} cannot be indexed now", container, e);
            }
        }
    }

    /** The outcome of replacing a damaged file. */
    enum Replacement {
        MADE,
        /** Other files may be intact, but a rebuild is not possible now. */
        NOT_NOW,
        NO_GOOD_COPY
    }

    Replacement replace(ContainerRef container, Copies copies, ChunkReplica bad) throws InterruptedException {
        RepairGoal goal = planner.goal(copies, 1).without(bad);
        boolean mayRecover = new Location.Local(copies.replicas())
                .survivesOn(file -> !file.equals(bad) && (conscience.isGood(file) || conscience.mayReturn(file)));
        if (goal.good().isEmpty()) {
            return mayRecover ? Replacement.NOT_NOW : Replacement.NO_GOOD_COPY;
        }
        try {
            ChunkRepairer.Result result = repairer.repair(container, List.of(goal)).getFirst();
            if (result.failure().filter(ChunkException::isPermanent).isPresent()
                    || (!result.changed() && !mayRecover)) {
                return Replacement.NO_GOOD_COPY;
            }
            return result.now().replicas().contains(bad) ? Replacement.NOT_NOW : Replacement.MADE;
        } catch (ObjectStoreException e) {
            LOG.debug("a chunk cannot be rebuilt now", e);
            return Replacement.NOT_NOW;
        }
    }

    /** Ends the indexing and replacements that are under way. */
    @Override
    public void close() {
        isClosed = true;
        job.close();
    }
}
