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
import io.spillway.tiering.policy.BackgroundScans.Course;
import io.spillway.tiering.policy.BackgroundScans.State;

/** Scans current objects in the background on demand, and caches their histograms. */
public final class Insights implements AutoCloseable {

    /** A report stays fresh for this many times its scan's duration, so small stores are always current. */
    private static final int REST_FACTOR = 100;
    private static final Duration SHORTEST_REST = Duration.ofSeconds(5);
    private static final Duration LONGEST_REST = Duration.ofMinutes(15);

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

    /** @param turn see {@link BackgroundScans} */
    public Insights(Candidates candidates, Clock clock, Lock turn) {
        this.candidates = candidates;
        this.clock = clock;
        this.scans = new BackgroundScans<>("insights", turn);
    }

    /** Returns the report of one bucket or all. During a scan, the previous report is the estimate. A failure is returned once, then retried. */
    public synchronized State<Report> of(Selection selection) {
        latest.values().removeIf(scan -> scans.find(scan.id()).isEmpty());
        Scan scan = latest.get(selection);
        if (scan == null) {
            return begin(selection, Optional.empty());
        }
        State<Report> state = scans.find(scan.id()).orElseThrow().state();
        return switch (state) {
            case State.Looking<Report> running -> new State.Looking<>(running.objects(), scan.previous());
            case State.Done<Report>(Report report) when clock.instant().isBefore(report.expires()) -> state;
            case State.Done<Report>(Report report) -> {
                scans.forget(scan.id());
                yield begin(selection, Optional.of(report));
            }
            case State.Failed<Report> _ -> {
                scans.forget(scan.id());
                yield state;
            }
        };
    }

    private State<Report> begin(Selection selection, Optional<Report> previous) {
        latest.put(selection, new Scan(scans.begin(selection, course -> scan(selection, course)).id(), previous));
        return new State.Looking<>(0, previous);
    }

    private Report scan(Selection selection, Course<Report> course) throws ObjectStoreException {
        Instant start = clock.instant();
        Distribution distribution = new Distribution(start);
        List<String> problems = pass(selection, distribution, course);
        if (!distribution.isExact()) {
            distribution = distribution.secondPass();
            problems = pass(selection, distribution, course);
        }
        Instant end = clock.instant();
        long rest = Math.clamp(Duration.between(start, end).toMillis() * REST_FACTOR, SHORTEST_REST.toMillis(),
                LONGEST_REST.toMillis());
        return new Report(start, end.plusMillis(rest), distribution.histograms(), problems);
    }

    /** Skips unreadable buckets, and returns the reasons. */
    private List<String> pass(Selection selection, Distribution distribution, Course<Report> course)
            throws ObjectStoreException {
        List<String> problems = new ArrayList<>();
        AtomicLong scanned = new AtomicLong();
        GovernedContainers.each(candidates, selection::includes, Optional.empty(),
                entry -> {
                    try {
                        for (Candidates.Outlines part : candidates.outlines(entry.ref())) {
                            for (List<Outline> page = part.next(); !page.isEmpty()
                                    && course.goesOn(); page = part.next()) {
                                page.forEach(object -> distribution.add(entry.name().value(), object));
                                course.looked(scanned.addAndGet(page.size()));
                            }
                        }
                    } catch (ObjectStoreException e) {
                        problems.add("bucket " + entry.name() + " could not be read completely: " + e.getMessage());
                    }
                    return course.goesOn();
                });
        return problems;
    }

    @Override
    public void close() {
        scans.close();
    }
}
