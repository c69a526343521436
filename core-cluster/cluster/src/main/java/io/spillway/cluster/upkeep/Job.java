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
import io.spillway.cluster.api.job.JobOrder;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowFields;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.engine.ChunkDirectory;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Long work of this node that walks the containers and visits some of their metachunks. {@link UpkeepJobs} runs and
 * controls it. Its cursor is stored in the directory, so it continues there after a restart.
 */
public final class Job implements AutoCloseable {
    /** In {@link Progress#counts}: buckets that could not be read. Whatever else was counted lacks theirs. */
    public static final String UNREAD = "unread-buckets";

    private static final Logger LOG = LoggerFactory.getLogger(Job.class);
    private static final RowCodec<Progress> ROWS = RowLayout.UPKEEP_PROGRESS
            .ofFields((_, row) -> Progress.fromFields(row), Progress::toFields);
    static final int PAGE = 500;
    /** What a restart repeats, at most. */
    private static final Duration KEEP_EVERY = Duration.ofSeconds(30);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    private final String name;
    private final ChunkDirectory directory;
    private final NodeId node;
    private final InstantSource clock;
    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private volatile Progress progress;
    private Progress saved;
    /** The operator's rate limit when the last walk began. */
    private volatile long ordered;
    private long kept = System.nanoTime() - KEEP_EVERY.toNanos();
    private long looked = System.nanoTime() - Duration.ofMinutes(1).toNanos();
    private final Throttle betweenPasses = new Throttle(Ticker.SYSTEM);
    private volatile Throttle throttle = betweenPasses;
    private volatile long usual;

    /**
     * How far a job is on a node.
     *
     * @param reason why it was begun
     * @param ended if it came to the end
     * @param container where it is; empty before the first
     * @param owner the last metachunk's that it has seen there
     */
    public record Progress(String reason, Instant begun, Optional<Instant> ended, String container, String owner,
            int index, Map<String, Long> counts) {
        private static final String NONE = "-";

        static Progress begin(String reason, Instant now) {
            return new Progress(reason, now, Optional.empty(), "", "", -1, Map.of());
        }

        public long count(String what) {
            return counts.getOrDefault(what, 0L);
        }

        private List<?> toFields() {
            String pairs = new TreeMap<>(counts).entrySet().stream()
                    .map(count -> count.getKey() + "=" + count.getValue()).collect(Collectors.joining(","));
            return List.of(begun.toEpochMilli(), ended.map(Instant::toEpochMilli).orElse(0L), word(container),
                    word(owner), index, word(pairs), reason);
        }

        private static Progress fromFields(RowFields row) {
            Map<String, Long> counts = new HashMap<>();
            List.of(row.text("counts").split(",", -1)).stream().filter(count -> !count.equals(NONE))
                    .forEach(count -> counts.put(count.substring(0, count.indexOf('=')),
                            Long.parseLong(count.substring(count.indexOf('=') + 1))));
            return new Progress(row.text("reason"), Instant.ofEpochMilli(row.number("begun")),
                    Optional.of(Instant.ofEpochMilli(row.number("ended")))
                            .filter(ended -> ended.toEpochMilli() > 0),
                    empty(row.text("container")), empty(row.text("owner")), row.integer("index"), counts);
        }

        private static String word(String text) {
            return text.isEmpty() ? NONE : text;
        }

        private static String empty(String word) {
            return word.equals(NONE) ? "" : word;
        }
    }

    /** What is done with each metachunk that has chunk files. */
    public interface Visitor {
        /** The next metachunks to visit, in order; none at the end of the container. The owner is empty at its start. */
        default List<Copies> page(ContainerRef container, String owner, int index)
                throws ObjectStoreException, InterruptedException {
            return List.of();
        }

        default void visit(ContainerRef container, Copies copies) throws InterruptedException {}

        /** Works on a whole bucket before its metachunks are visited; returns false to interrupt the run. */
        default boolean visitBucket(ContainerRef container) throws ObjectStoreException, InterruptedException {
            return true;
        }

        /** Whether a run that was cut short continues at its cursor. */
        default boolean resumes() {
            return true;
        }

        /** Returns when all that was begun for the visits so far is done. */
        default void await() throws InterruptedException {}

        /** Counts that go on from one run to the next, as long as the reason is the same. */
        default Set<String> sums() {
            return Set.of();
        }

        /** Whether to go on; asked once a second. */
        default boolean goesOn() {
            return true;
        }
    }

    Job(String name, ChunkDirectory directory, NodeId node, InstantSource clock) {
        this.name = name;
        this.directory = directory;
        this.node = node;
        this.clock = clock;
        this.progress = ROWS.in(directory.texts()).find(key())
                .orElse(Progress.begin("", Instant.EPOCH));
        this.saved = progress;
        counts.putAll(progress.counts);
    }

    private String key() {
        return name + "/" + node;
    }

    /** How far a job is on each node, as that last kept it. */
    public static Map<NodeId, Progress> progress(SharedState directory, String name) {
        Map<NodeId, Progress> found = new HashMap<>();
        ROWS.under(name + "/").in(directory.texts()).all()
                .forEach((id, stored) -> found.put(new NodeId(UUID.fromString(id)), stored));
        return found;
    }

    /** All containers, a page at a time. */
    static Iterable<ContainerRef> containers(ChunkDirectory directory) {
        return () -> Stream
                .iterate(directory.containers(Optional.empty(), PAGE), page -> !page.isEmpty(),
                        page -> directory.containers(Optional.of(page.getLast()), PAGE))
                .flatMap(List::stream).iterator();
    }

    /** As exact as it is kept. */
    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** As it is now, or was when it ended. */
    Progress state() {
        Progress last = progress;
        return new Progress(last.reason, last.begun, last.ended, last.container, last.owner, last.index,
                Map.copyOf(counts));
    }

    void count(String what, long more) {
        if (more != 0) {
            counts.merge(what, more, Long::sum);
        }
    }

    /**
     * Goes through everything, or goes on where a run for the same reason was cut short.
     *
     * @return whether it came to the end
     */
    boolean run(String reason, Visitor visitor) throws InterruptedException {
        ordered = JobOrder.of(directory.texts(), name).bytesPerSecond();
        if (progress.ended.isPresent() || !progress.reason.equals(reason) || !visitor.resumes()) {
            Set<String> carried = progress.reason.equals(reason) ? visitor.sums() : Set.of();
            progress = Progress.begin(reason, now());
            counts.keySet().retainAll(carried);
        }
        Optional<ContainerRef> at = Optional.of(progress.container).filter(ref -> !ref.isEmpty())
                .map(ContainerRef::new);
        if (at.isPresent() && !through(at.get(), visitor)) {
            return false;
        }
        List<ContainerRef> page = directory.containers(at, PAGE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                progress = at(container, "", -1);
                if (!through(container, visitor)) {
                    return false;
                }
            }
            page = directory.containers(Optional.of(page.getLast()), PAGE);
        }
        visitor.await();
        Progress last = progress;
        progress = new Progress(last.reason, last.begun, Optional.of(now()), "", "", -1, Map.of());
        // Frequent runs that find nothing new leave the log of an idle cluster alone.
        if (visitor.resumes() || saved.ended.isEmpty() || !saved.reason.equals(reason) || !saved.counts.equals(counts)
                || saved.begun.plus(Duration.ofHours(1)).isBefore(last.begun)) {
            keep();
        }
        return true;
    }

    private Progress at(ContainerRef container, String owner, int index) {
        return new Progress(progress.reason, progress.begun, Optional.empty(), container.value(), owner, index,
                Map.of());
    }

    private boolean through(ContainerRef container, Visitor visitor) throws InterruptedException {
        try {
            if (!visitor.visitBucket(container)) {
                return false;
            }
            List<Copies> page = visitor.page(container, progress.owner, progress.index);
            while (!page.isEmpty()) {
                for (Copies copies : page) {
                    if (!mayGoOn(visitor)) {
                        return false;
                    }
                    visitor.visit(container, copies);
                    progress = at(container, copies.owner(), copies.index());
                    // Not only between pages: at a slow pace, one takes hours.
                    if (System.nanoTime() - kept >= KEEP_EVERY.toNanos()) {
                        visitor.await();
                        keep();
                    }
                }
                page = visitor.page(container, progress.owner, progress.index);
            }
        } catch (ObjectStoreException e) {
            // One that was deleted meanwhile has nothing left to look at.
            if (directory.findContainer(container).isPresent()) {
                count(UNREAD, 1);
                LOG.warn("{}: bucket {} is left out now: {}", name, container, e.getMessage());
            }
        }
        return !throttle.isStopped();
    }

    private void keep() {
        kept = System.nanoTime();
        try {
            Progress now = state();
            ROWS.in(directory.texts()).put(key(), now);
            saved = now;
        } catch (ObjectStoreException e) {
            LOG.debug("how far {} is cannot be kept now", name, e);
        }
    }

    /** Runs a pass that this throttle limits and stops. */
    void under(Throttle ofPass, PeriodicTask.Work pass) throws Exception {
        throttle = ofPass;
        try {
            pass.run();
        } finally {
            throttle = betweenPasses;
        }
    }

    /** False once the pass is stopped, or the visitor has no more use for it. */
    boolean mayGoOn(Visitor visitor) {
        if (System.nanoTime() - looked > LOOK_EVERY.toNanos()) {
            looked = System.nanoTime();
            return !throttle.isStopped() && visitor.goesOn();
        }
        return !throttle.isStopped();
    }

    /** Sets the rate limit that applies while the operator has set none; 0 for no limit. */
    void limitByDefault(long bytesPerSecond) {
        usual = bytesPerSecond;
    }

    /** Takes as long as so many bytes may take, at the operator's pace, or without one at the job's own. */
    void spend(long bytes) throws InterruptedException {
        Throttle current = throttle;
        current.limit(ordered > 0 ? ordered : usual);
        current.spend(bytes);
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
