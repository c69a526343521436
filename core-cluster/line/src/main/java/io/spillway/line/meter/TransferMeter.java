package io.spillway.line.meter;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Measures one transfer on this node. While it runs, it samples what its threads wait for, as a profiler does. */
public final class TransferMeter {
    /** A shorter gap between two works is local work, such as a scan. A longer one is a pause. */
    private static final Duration MAX_WORK_GAP = Duration.ofSeconds(3);
    /** The time constant of the recent rate and waits. */
    private static final double RECENT_SECONDS = 8;
    /** After this long without progress, the rate is reported as 0 instead of decaying further. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(20);
    private static final List<Wait> IMPOSED_WAITS = List.of(Wait.RATE_LIMIT, Wait.CLIENTS);
    private static final List<Wait> RESOURCE_WAITS = List.of(Wait.LINE, Wait.FOLDER, Wait.DISK);

    private final TransferId id;
    private final LongSupplier nanos;
    private final Consumer<TransferMeter> sampler;
    private final Instant begun = Instant.now();
    private final Set<Work> works = new HashSet<>();
    private final Map<Wait, Double> waits = new EnumMap<>(Wait.class);
    private final Map<Wait, Double> recentWaits = new EnumMap<>(Wait.class);
    private boolean running;
    private long lastSampleAt;
    private long lastProgressAt;
    private double seconds;
    private double recentSeconds;
    private double recentBytes;
    private long sampledBytes;
    private long objects;
    private long finished;
    private Optional<Long> total = Optional.empty();

    /** @param sampler arranges that {@link #sample} is called until it returns false */
    TransferMeter(TransferId id, LongSupplier nanos, Consumer<TransferMeter> sampler) {
        this.id = id;
        this.nanos = nanos;
        this.sampler = sampler;
        this.lastSampleAt = nanos.getAsLong();
    }

    /** Begins a work of unknown size on this thread. */
    public Work begin(Work.Point point) {
        return begin(point, 0, 1);
    }

    /**
     * Begins a work on this thread.
     *
     * @param copies how many targets get each byte
     */
    public synchronized Work begin(Work.Point point, long bytes, int copies) {
        if (!running) {
            running = true;
            lastSampleAt = nanos.getAsLong();
            lastProgressAt = lastSampleAt;
            sampler.accept(this);
        } else if (works.isEmpty()) {
            recordSample(Map.of(Wait.DISK, 1.0));
        }
        Work work = new Work(this, point, bytes, copies);
        works.add(work);
        return work;
    }

    synchronized void recordCompleted(Work work, long moreObjects, long moreBytes) {
        // A pooled thread may have inherited a work that ended long ago.
        if (works.contains(work)) {
            objects += moreObjects;
            finished += moreBytes;
        }
    }

    synchronized void end(Work work) {
        if (works.remove(work) && works.isEmpty()) {
            recordSample(Map.of());
        }
    }

    /** Sets how many bytes have still to move. */
    public synchronized void setRemainingBytes(long bytesLeft) {
        total = Optional.of(finished + underWay() + Math.max(0, bytesLeft));
    }

    /** Returns whether the transfer still runs. */
    synchronized boolean sample() {
        if (!works.isEmpty()) {
            recordSample(waitShares());
        }
        running = idle().compareTo(MAX_WORK_GAP) < 0;
        return running;
    }

    synchronized Duration idle() {
        return works.isEmpty() ? Duration.ofNanos(nanos.getAsLong() - lastSampleAt) : Duration.ZERO;
    }

    /**
     * Attributes a sample to wait reasons. A limit that blocks any thread gets all of it; otherwise each unit of work
     * counts equally.
     */
    private Map<Wait, Double> waitShares() {
        for (Wait limit : IMPOSED_WAITS) {
            if (works.stream().anyMatch(work -> work.threads(limit) > 0)) {
                return Map.of(limit, 1.0);
            }
        }
        Map<Wait, Double> votes = new EnumMap<>(Wait.class);
        for (Work work : works) {
            int all = RESOURCE_WAITS.stream().mapToInt(work::threads).sum();
            if (all > 0) {
                RESOURCE_WAITS.forEach(reason -> votes.merge(reason, (double) work.threads(reason) / all, Double::sum));
            } else if (work.threads(Wait.QUEUE) == 0) {
                votes.merge(Wait.DISK, 1.0, Double::sum);
            }
        }
        votes.values().removeIf(vote -> vote == 0);
        double cast = votes.values().stream().mapToDouble(Double::doubleValue).sum();
        votes.replaceAll((_, vote) -> vote / cast);
        // If all works are queued, other transfers fill the line.
        return votes.isEmpty() && works.stream().allMatch(work -> work.threads(Wait.QUEUE) > 0)
                ? Map.of(Wait.LINE, 1.0)
                : votes;
    }

    private void recordSample(Map<Wait, Double> shares) {
        long now = nanos.getAsLong();
        long bytes = finished + underWay();
        double passed = (now - lastSampleAt) / 1e9;
        // A young transfer forgets sooner, so that its slow start does not linger in the rate.
        double kept = Math.exp(-passed / Math.clamp(seconds / 2, 1, RECENT_SECONDS));
        seconds += passed;
        recentSeconds = recentSeconds * kept + passed;
        recentBytes = recentBytes * kept + Math.max(0, bytes - sampledBytes);
        recentWaits.replaceAll((_, weight) -> weight * kept);
        shares.forEach((reason, share) -> {
            waits.merge(reason, share * passed, Double::sum);
            recentWaits.merge(reason, share * passed, Double::sum);
        });
        lastProgressAt = bytes > sampledBytes ? now : lastProgressAt;
        sampledBytes = bytes;
        lastSampleAt = now;
    }

    private long underWay() {
        return works.stream().mapToLong(Work::underWay).sum();
    }

    public synchronized Reading read() {
        long underWay = underWay();
        long unsent = works.stream().mapToLong(Work::unsent).sum();
        Optional<Long> left = total.map(all -> Math.max(unsent, all - finished - underWay))
                .or(() -> Optional.of(unsent).filter(bytes -> bytes > 0));
        boolean moves = running && recentSeconds > 0 && lastSampleAt - lastProgressAt < STALL_TIMEOUT.toNanos();
        return new Reading(id, running, begun, Instant.now().minus(idle()), seconds, objects, finished, underWay,
                left, moves ? recentBytes / recentSeconds : 0, running ? Map.copyOf(recentWaits) : Map.of(),
                Map.copyOf(waits));
    }
}
