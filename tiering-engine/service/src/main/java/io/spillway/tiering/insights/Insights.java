package io.spillway.tiering.insights;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tiering.policy.BackgroundScans;
import io.spillway.tiering.policy.BackgroundScans.ScanProgress;
import io.spillway.tiering.policy.BackgroundScans.State;

/** Scans current objects in the background on demand, and caches their histograms. */
public final class Insights implements AutoCloseable {

    /** A report stays fresh for this many times its scan's duration, so small stores are always current. */
    private static final int TTL_FACTOR = 100;
    private static final Duration MIN_TTL = Duration.ofSeconds(5);
    private static final Duration MAX_TTL = Duration.ofMinutes(15);

    /**
     * The result of a scan.
     *
     * @param problems why objects are missing from the histograms
     */
    public record Report(Instant asOf, Instant expires, List<Histogram> histograms, List<String> problems) {}

    private final Candidates candidates;
    private final Clock clock;
    private final BackgroundScans<Selection, Report> scans;
    /** Bounded by the scans that {@link BackgroundScans} remembers. */
    private final Map<Selection, Scan> latest = new HashMap<>();

    /** Selects one bucket, or all buckets of a namespace. */
    public record Selection(NamespaceName namespace, Optional<ContainerName> bucket) {
        boolean includes(Candidates.ContainerEntry entry) {
            return namespace.contains(entry.account()) && bucket.map(entry.name()::equals).orElse(true);
        }
    }

    private record Scan(String id, Optional<Report> previous) {}

    /** @param scanLock see {@link BackgroundScans} */
    public Insights(Candidates candidates, Clock clock, Lock scanLock) {
        this.candidates = candidates;
        this.clock = clock;
        this.scans = new BackgroundScans<>("insights", scanLock);
    }

    /**
     * Returns the report of one bucket or all. During a scan, the previous report is the estimate. A failure is
     * returned once, then retried.
     */
    public synchronized State<Report> of(Selection selection) {
        latest.values().removeIf(scan -> scans.find(scan.id()).isEmpty());
        Scan scan = latest.get(selection);
        if (scan == null) {
            return startScan(selection, Optional.empty());
        }
        State<Report> state = scans.find(scan.id()).orElseThrow().state();
        return switch (state) {
            case State.Running<Report> running -> new State.Running<>(running.objects(), scan.previous());
            case State.Done<Report>(Report report) when clock.instant().isBefore(report.expires()) -> state;
            case State.Done<Report>(Report report) -> {
                scans.cancel(scan.id());
                yield startScan(selection, Optional.of(report));
            }
            case State.Failed<Report> _ -> {
                scans.cancel(scan.id());
                yield state;
            }
        };
    }

    private State<Report> startScan(Selection selection, Optional<Report> previous) {
        latest.put(selection, new Scan(scans.begin(selection, progress -> scan(selection, progress)).id(), previous));
        return new State.Running<>(0, previous);
    }

    private Report scan(Selection selection, ScanProgress<Report> progress) throws ObjectStoreException {
        Instant start = clock.instant();
        Distribution distribution = new Distribution(start);
        List<String> problems = scanBuckets(selection, distribution, progress);
        if (!distribution.isExact()) {
            distribution = distribution.secondPass();
            problems = scanBuckets(selection, distribution, progress);
        }
        Instant end = clock.instant();
        long ttlMillis = Math.clamp(Duration.between(start, end).toMillis() * TTL_FACTOR, MIN_TTL.toMillis(),
                MAX_TTL.toMillis());
        return new Report(start, end.plusMillis(ttlMillis), distribution.histograms(), problems);
    }

    /** Skips unreadable buckets, and returns the reasons. */
    private List<String> scanBuckets(Selection selection, Distribution distribution, ScanProgress<Report> progress)
            throws ObjectStoreException {
        List<String> problems = new ArrayList<>();
        AtomicLong scanned = new AtomicLong();
        GovernedContainers.forEach(candidates, selection::includes, Optional.empty(),
                entry -> {
                    try {
                        for (Candidates.Outlines part : candidates.outlines(entry.ref())) {
                            for (List<Outline> page = part.next(); !page.isEmpty()
                                    && progress.shouldContinue(); page = part.next()) {
                                page.forEach(object -> distribution.add(entry.name().value(), object));
                                progress.reportScanned(scanned.addAndGet(page.size()));
                            }
                        }
                    } catch (ObjectStoreException e) {
                        problems.add("bucket " + entry.name() + " could not be read completely: " + e.getMessage());
                    }
                    return progress.shouldContinue();
                });
        return problems;
    }

    @Override
    public void close() {
        scans.close();
    }
}
