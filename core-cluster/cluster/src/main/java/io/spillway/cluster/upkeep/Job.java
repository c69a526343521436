package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.RecurringJobSettings;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowFields;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A long-running scan of containers and their metachunks on this node, controlled by {@link UpkeepJobs}. Its cursor is
 * stored in the directory, so it resumes after a restart.
 */
public final class Job implements AutoCloseable {
    /** The counter of unreadable buckets, which all other counters exclude. */
    public static final String UNREADABLE_BUCKETS = "unread-buckets";

    private static final Logger LOG = LoggerFactory.getLogger(Job.class);
    private static final RowCodec<Progress> ROWS = RowLayout.UPKEEP_PROGRESS
            .ofFields((_, row) -> Progress.fromFields(row), Progress::toFields);
    static final int PAGE_SIZE = 500;
    /** A restart repeats at most this much work. */
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final String name;
    private final ChunkDirectory directory;
    private final NodeId node;
    private final InstantSource clock;
    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private volatile Progress progress;
    private Progress saved;
    /** The operator's rate limit when the last walk began. */
    private volatile long operatorRateLimit;
    private long lastCheckpointNanos = System.nanoTime() - CHECKPOINT_INTERVAL.toNanos();
    private long lastPollNanos = System.nanoTime() - Duration.ofMinutes(1).toNanos();
    private final Throttle betweenPasses = new Throttle(Ticker.SYSTEM);
    private volatile Throttle throttle = betweenPasses;
    private volatile long defaultRateLimit;

    /**
     * A job's progress on one node.
     *
     * @param reason why the run started
     * @param ended empty until the run completes
     * @param container the current container; empty before the first
     * @param owner the owner of the last metachunk visited in it
     */
    public record Progress(String reason, Instant begun, Optional<Instant> ended, String container, String owner,
            int index, Map<String, Long> counts) {
        private static final String NONE = "-";

        static Progress begin(String reason, Instant now) {
            return new Progress(reason, now, Optional.empty(), "", "", -1, Map.of());
        }

        public long count(String counter) {
            return counts.getOrDefault(counter, 0L);
        }

        private List<?> toFields() {
            String pairs = new TreeMap<>(counts).entrySet().stream()
                    .map(count -> count.getKey() + "=" + count.getValue()).collect(Collectors.joining(","));
            return List.of(begun.toEpochMilli(), ended.map(Instant::toEpochMilli).orElse(0L), encodeField(container),
                    encodeField(owner), index, encodeField(pairs), reason);
        }

        private static Progress fromFields(RowFields row) {
            Map<String, Long> counts = new HashMap<>();
            List.of(row.text("counts").split(",", -1)).stream().filter(count -> !count.equals(NONE))
                    .forEach(count -> counts.put(count.substring(0, count.indexOf('=')),
                            Long.parseLong(count.substring(count.indexOf('=') + 1))));
            return new Progress(row.text("reason"), Instant.ofEpochMilli(row.number("begun")),
                    Optional.of(Instant.ofEpochMilli(row.number("ended")))
                            .filter(ended -> ended.toEpochMilli() > 0),
                    decodeField(row.text("container")), decodeField(row.text("owner")), row.integer("index"), counts);
        }

        private static String encodeField(String text) {
            return text.isEmpty() ? NONE : text;
        }

        private static String decodeField(String word) {
            return word.equals(NONE) ? "" : word;
        }
    }

    /** Processes the metachunks that have chunk files. */
    public interface Visitor {
        /**
         * The next metachunks to visit, in order; none at the end of the container. The owner is empty at its start.
         */
        default List<Copies> nextPage(ContainerRef container, String owner, int index)
                throws ObjectStoreException, InterruptedException {
            return List.of();
        }

        default void visit(ContainerRef container, Copies copies) throws InterruptedException {}

        /** Works on a whole bucket before its metachunks are visited; returns false to interrupt the run. */
        default boolean visitBucket(ContainerRef container) throws ObjectStoreException, InterruptedException {
            return true;
        }

        /** Whether a run that was cut short continues at its cursor. */
        default boolean isResumable() {
            return true;
        }

        /** Waits for the work started by earlier visits. */
        default void awaitPending() throws InterruptedException {}

        /** Returns the counters that carry over between runs with the same reason. */
        default Set<String> cumulativeCounters() {
            return Set.of();
        }

        /** Returns whether the run should continue. It is polled once a second. */
        default boolean shouldContinue() {
            return true;
        }
    }

    Job(String name, ChunkDirectory directory, NodeId node, InstantSource clock) {
        this.name = name;
        this.directory = directory;
        this.node = node;
        this.clock = clock;
        this.progress = ROWS.in(directory.stateStore()).find(key())
                .orElse(Progress.begin("", Instant.EPOCH));
        this.saved = progress;
        counts.putAll(progress.counts);
    }

    private String key() {
        return name + "/" + node;
    }

    /** Returns each node's last checkpoint of a job. */
    public static Map<NodeId, Progress> progress(SharedState directory, String name) {
        Map<NodeId, Progress> found = new HashMap<>();
        ROWS.under(name + "/").in(directory.stateStore()).all()
                .forEach((id, stored) -> found.put(new NodeId(UUID.fromString(id)), stored));
        return found;
    }

    /** Iterates over all containers, fetching a page at a time. */
    static Iterable<ContainerRef> containers(ChunkDirectory directory) {
        return () -> Stream
                .iterate(directory.containers(Optional.empty(), PAGE_SIZE), page -> !page.isEmpty(),
                        page -> directory.containers(Optional.of(page.getLast()), PAGE_SIZE))
                .flatMap(List::stream).iterator();
    }

    /** Returns the time at the precision of a checkpoint. */
    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** Returns the current progress, or the final one of a finished run. */
    Progress currentProgress() {
        Progress last = progress;
        return new Progress(last.reason, last.begun, last.ended, last.container, last.owner, last.index,
                Map.copyOf(counts));
    }

    void addCount(String counter, long more) {
        if (more != 0) {
            counts.merge(counter, more, Long::sum);
        }
    }

    /**
     * Scans all containers, or resumes an interrupted run with the same reason.
     *
     * @return whether the run completed
     */
    boolean run(String reason, Visitor visitor) throws InterruptedException {
        operatorRateLimit = RecurringJobSettings.of(directory.stateStore(), name).bytesPerSecond();
        if (progress.ended.isPresent() || !progress.reason.equals(reason) || !visitor.isResumable()) {
            Set<String> carried = progress.reason.equals(reason) ? visitor.cumulativeCounters() : Set.of();
            progress = Progress.begin(reason, now());
            counts.keySet().retainAll(carried);
        }
        Optional<ContainerRef> at = Optional.of(progress.container).filter(ref -> !ref.isEmpty())
                .map(ContainerRef::new);
        if (at.isPresent() && !scanContainer(at.get(), visitor)) {
            return false;
        }
        List<ContainerRef> page = directory.containers(at, PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                progress = progressAt(container, "", -1);
                if (!scanContainer(container, visitor)) {
                    return false;
                }
            }
            page = directory.containers(Optional.of(page.getLast()), PAGE_SIZE);
        }
        visitor.awaitPending();
        Progress last = progress;
        progress = new Progress(last.reason, last.begun, Optional.of(now()), "", "", -1, Map.of());
        // Frequent runs that find nothing new leave the log of an idle cluster alone.
        if (visitor.isResumable() || saved.ended.isEmpty() || !saved.reason.equals(reason)
                || !saved.counts.equals(counts)
                || saved.begun.plus(Duration.ofHours(1)).isBefore(last.begun)) {
            saveCheckpoint();
        }
        return true;
    }

    private Progress progressAt(ContainerRef container, String owner, int index) {
        return new Progress(progress.reason, progress.begun, Optional.empty(), container.value(), owner, index,
                Map.of());
    }

    private boolean scanContainer(ContainerRef container, Visitor visitor) throws InterruptedException {
        try {
            if (!visitor.visitBucket(container)) {
                return false;
            }
            List<Copies> page = visitor.nextPage(container, progress.owner, progress.index);
            while (!page.isEmpty()) {
                for (Copies copies : page) {
                    if (!mayContinue(visitor)) {
                        return false;
                    }
                    visitor.visit(container, copies);
                    progress = progressAt(container, copies.owner(), copies.index());
                    // Checkpoint within a page too, since a throttled page can take hours.
                    if (System.nanoTime() - lastCheckpointNanos >= CHECKPOINT_INTERVAL.toNanos()) {
                        visitor.awaitPending();
                        saveCheckpoint();
                    }
                }
                page = visitor.nextPage(container, progress.owner, progress.index);
            }
        } catch (ObjectStoreException e) {
            // A bucket that was deleted meanwhile is not an error.
            if (directory.findContainer(container).isPresent()) {
                addCount(UNREADABLE_BUCKETS, 1);
                LOG.warn("{}: skipping bucket {}: {}", name, container, e.getMessage());
            }
        }
        return !throttle.isStopped();
    }

    private void saveCheckpoint() {
        lastCheckpointNanos = System.nanoTime();
        try {
            Progress now = currentProgress();
            ROWS.in(directory.stateStore()).put(key(), now);
            saved = now;
        } catch (ObjectStoreException e) {
            LOG.debug("cannot save the checkpoint of job {}", name, e);
        }
    }

    /** Runs a pass that this throttle limits and stops. */
    void runThrottled(Throttle ofPass, PeriodicTask.Work pass) throws Exception {
        throttle = ofPass;
        try {
            pass.run();
        } finally {
            throttle = betweenPasses;
        }
    }

    /** Returns false once the pass is stopped or the visitor cancels it. */
    boolean mayContinue(Visitor visitor) {
        if (System.nanoTime() - lastPollNanos > POLL_INTERVAL.toNanos()) {
            lastPollNanos = System.nanoTime();
            return !throttle.isStopped() && visitor.shouldContinue();
        }
        return !throttle.isStopped();
    }

    /** Sets the rate limit that applies while the operator has set none; 0 for no limit. */
    void setDefaultRateLimit(long bytesPerSecond) {
        defaultRateLimit = bytesPerSecond;
    }

    /** Waits as long as these bytes take at the operator's rate limit, or else the job's default. */
    void throttleBytes(long bytes) throws InterruptedException {
        Throttle current = throttle;
        current.setRate(operatorRateLimit > 0 ? operatorRateLimit : defaultRateLimit);
        current.acquire(bytes);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Ends work outside a pass, such as a replacement that a reader has asked for. */
    @Override
    public void close() {
        betweenPasses.stop();
    }
}
