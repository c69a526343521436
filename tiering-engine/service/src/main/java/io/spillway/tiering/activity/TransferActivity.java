package io.spillway.tiering.activity;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.line.meter.Reading;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferMeters;
import io.spillway.tier.schedule.MoveMeters;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.admin.Evacuations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The long transfers of all nodes. What moves and recalls have left is counted in the journal, and only while somebody
 * watches.
 */
public final class TransferActivity {
    private static final Logger LOG = LoggerFactory.getLogger(TransferActivity.class);

    private static final int PAGE_SIZE = 1000;
    /** The pause after a count is this multiple of its duration. */
    private static final int PAUSE_FACTOR = 50;

    /** A request waits this long for the count. A slower count serves the next request. */
    private static final Duration COUNT_TIMEOUT = Duration.ofMillis(500);
    /** While nothing runs, only the count tells waiting transfers from finished ones. */
    private static final Duration IDLE_COUNT_TIMEOUT = Duration.ofSeconds(10);

    private final Peers.Service<MeterCalls> others;
    private final Transitions transitions;
    private final Evacuations evacuations;
    /**
     * Each transfer's remaining plus finished bytes at the last count. Unlike the remainder alone, this sum does not go
     * stale.
     */
    private volatile Map<TransferId, Long> totals = Map.of();
    private volatile long nextCount = System.nanoTime();
    private @Nullable Thread counting;

    interface MeterCalls {
        List<Reading> readings();
    }

    public TransferActivity(Peers peers, Transitions transitions, Evacuations evacuations) {
        this.others = peers.register(MeterCalls.class, TransferMeters.NODE::read);
        this.transitions = transitions;
        this.evacuations = evacuations;
    }

    /**
     * Includes moves and recalls that wait, also those that have not begun. The running transfers come first, then the
     * newest.
     */
    public List<Reading> list() throws InterruptedException {
        Map<TransferId, Reading> all = Stream
                .concat(Stream.of(TransferMeters.NODE.read()), others.atOthers(MeterCalls::readings).stream())
                .flatMap(List::stream).collect(Collectors.toMap(Reading::id, one -> one, Reading::plus, HashMap::new));
        Optional<Thread> count = beginCount(Map.copyOf(all));
        if (count.isPresent()) {
            boolean _ = count.get()
                    .join(all.values().stream().anyMatch(Reading::running) ? COUNT_TIMEOUT : IDLE_COUNT_TIMEOUT);
        }
        totals.forEach((id, total) -> {
            Reading one = all.getOrDefault(id, Reading.notBegun(id));
            all.put(id, one.withLeft(total - one.bytes()));
        });
        return all.values().stream()
                .sorted(Comparator.comparing(Reading::running).thenComparing(Reading::begun).reversed()).toList();
    }

    private synchronized Optional<Thread> beginCount(Map<TransferId, Reading> readings) {
        if (System.nanoTime() - nextCount < 0 || counting != null && counting.isAlive()) {
            return Optional.empty();
        }
        counting = Thread.ofPlatform().daemon().name("transfer-backlog").start(() -> count(readings));
        return Optional.of(counting);
    }

    private void count(Map<TransferId, Reading> readings) {
        long begun = System.nanoTime();
        Map<TransferId, Long> counted = new HashMap<>();
        try {
            for (Map.Entry<TransferId, Long> open : openBytes().entrySet()) {
                TransferId id = open.getKey();
                counted.put(id, readings.getOrDefault(id, Reading.notBegun(id)).finished()
                        + Math.max(open.getValue(), toEvacuate(id)));
            }
            totals = counted;
        } catch (ObjectStoreException e) {
            LOG.debug("Transfers are shown with the last count of what they have left", e);
        }
        nextCount = System.nanoTime() + PAUSE_FACTOR * (System.nanoTime() - begun);
    }

    /** An evacuation plans only its next moves. */
    private long toEvacuate(TransferId id) throws ObjectStoreException {
        try {
            return id.kind() == TransferId.Kind.EVACUATION
                    ? evacuations.status(id.name(), Optional.empty()).left().bytes()
                    : 0;
        } catch (TierException _) {
            // Its target was removed.
            return 0;
        }
    }

    /** Counts what each transfer has planned and not yet moved. It reads the buckets with open moves. */
    public Map<TransferId, Long> openBytes() throws ObjectStoreException {
        Map<TransferId, Long> open = new HashMap<>();
        List<ContainerRef> buckets = transitions.containersWithOpenIntents(Optional.empty(), PAGE_SIZE);
        while (!buckets.isEmpty()) {
            for (ContainerRef bucket : buckets) {
                List<Cohort> page = transitions.openCohorts(bucket, 0, PAGE_SIZE);
                while (!page.isEmpty()) {
                    page.stream().filter(cohort -> hasToMove(cohort.course().state())).forEach(cohort -> open.merge(
                            MoveMeters.id(cohort.course().cause(), cohort.course().movement()), cohort.bytes(),
                            Long::sum));
                    page = page.size() < PAGE_SIZE
                            ? List.of()
                            : transitions.openCohorts(bucket, page.getLast().number(), PAGE_SIZE);
                }
            }
            buckets = transitions.containersWithOpenIntents(Optional.of(buckets.getLast()), PAGE_SIZE);
        }
        return open;
    }

    private static boolean hasToMove(TransitionState state) {
        return !(state instanceof TransitionState.Committed || state instanceof TransitionState.Released
                || state instanceof TransitionState.Recalled || state instanceof TransitionState.Abandoned);
    }
}
