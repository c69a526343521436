package io.spillway.appliance.admin;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.spillway.admin.SiteAnswer.DrillAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteHistoryAnswer;
import io.spillway.admin.SiteHistoryAnswer.LagAnswer;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.ReplicatedFile;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.replication.status.ReplicationLag;

/** Stores a day of replication lag, and the reports of verifications and drills. */
public final class SiteHistory {
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);
    /** A chart can show this many points. Beyond it, adjacent points merge until each covers several minutes. */
    private static final int MAX_POINTS = 360;
    private static final Duration MAX_RESOLUTION = Duration.ofMinutes(5);
    /** A site that was never in sync reports a lag since 1970, which is not charted. */
    private static final Duration NEVER_COMPLETE = Duration.ofDays(3650);

    /** A new leader lacks at most this much of the lag history. */
    private static final Duration SAVE_EVERY = Duration.ofMinutes(1);

    private final ReplicatedFile savedLag;
    private final SiteReportLog<ProofAnswer> proofs;
    private final SiteReportLog<DrillAnswer> drills;
    private final InstantSource clock;
    private final Function<NamespaceName, SiteHistory> historyFactory;
    private final Map<NamespaceName, SiteHistory> historiesByNamespace = new ConcurrentHashMap<>();
    private List<LagAnswer> lag = new ArrayList<>();
    private Duration resolution = SAMPLE_INTERVAL;
    private Instant lastSavedAt = Instant.EPOCH;

    /** @param folder gets a copy of the reports */
    public SiteHistory(StateStore stateStore, Path folder, InstantSource clock) {
        this(stateStore, folder, clock, NamespaceName.DEFAULT);
    }

    private SiteHistory(StateStore stateStore, Path folder, InstantSource clock, NamespaceName namespace) {
        this.historyFactory = other -> new SiteHistory(stateStore, folder, clock, other);
        this.proofs = new SiteReportLog<>(stateStore, folder.resolve(namespace.qualify("site-certificates.jsonl")),
                ProofAnswer.class,
                proof -> proof.buckets().size());
        this.drills = new SiteReportLog<>(stateStore, folder.resolve(namespace.qualify("site-drills.jsonl")),
                DrillAnswer.class,
                drill -> drill.buckets().size());
        this.clock = clock;
        this.savedLag = new ReplicatedFile(stateStore, "site/" + namespace.qualify("lag"));
    }

    /** The history of a namespace's pairing. Call it on that of the default namespace. */
    SiteHistory forNamespace(NamespaceName namespace) {
        return namespace.isDefault() ? this : historiesByNamespace.computeIfAbsent(namespace, historyFactory);
    }

    /** Samples the replication lag until the returned task is closed. */
    public PeriodicTask newSamplingTask(SitePairs pairs) {
        return PeriodicTask.of("lag-history", SAMPLE_INTERVAL, () -> {
            Map<NamespaceName, SitePair> running = pairs.running();
            historiesByNamespace.keySet().retainAll(running.keySet());
            for (Map.Entry<NamespaceName, SitePair> pair : running.entrySet()) {
                forNamespace(pair.getKey()).sampleLag(pair.getValue().lag(), pair.getValue().site().isPresent());
            }
        }).startNow();
    }

    /** @param now empty unless this node is the leader of a paired site */
    void sampleLag(Optional<ReplicationLag> now, boolean paired) throws IOException {
        boolean sampling = !lastSavedAt.equals(Instant.EPOCH);
        if (now.isPresent() && !sampling) {
            lastSavedAt = clock.instant();
            load();
        }
        recordLag(now);
        if (now.isEmpty()) {
            lastSavedAt = Instant.EPOCH;
            if (sampling && !paired) {
                savedLag.write("");
            }
        } else if (Duration.between(lastSavedAt, clock.instant()).abs().compareTo(SAVE_EVERY) >= 0) {
            lastSavedAt = clock.instant();
            savedLag.write(lagText());
        }
    }

    private synchronized String lagText() {
        return lag.stream().map(point -> point.at() + " " + point.behindMillis() + " " + point.late())
                .collect(Collectors.joining("\n", resolution + "\n", ""));
    }

    private synchronized void load() throws IOException {
        try (BufferedReader lines = savedLag.read()) {
            resolution = Optional.ofNullable(lines.readLine()).map(Duration::parse).orElse(SAMPLE_INTERVAL);
            lines.lines().map(line -> line.split(" ")).forEach(fields -> lag
                    .add(new LagAnswer(Instant.parse(fields[0]), Long.parseLong(fields[1]),
                            Long.parseLong(fields[2]))));
        }
    }

    /** @param now empty if there is no other site; then nothing is left of the former one */
    synchronized void recordLag(Optional<ReplicationLag> now) {
        if (now.isEmpty()) {
            lag.clear();
            resolution = SAMPLE_INTERVAL;
            return;
        }
        if (now.get().behind().compareTo(NEVER_COMPLETE) > 0) {
            return;
        }
        LagAnswer point = new LagAnswer(clock.instant(), now.get().behind().toMillis(), now.get().late());
        if (!lag.isEmpty() && lag.getLast().at().plus(resolution).isAfter(point.at())) {
            lag.add(maxLag(lag.removeLast(), point));
        } else {
            lag.add(point);
        }
        if (lag.size() > MAX_POINTS && resolution.compareTo(MAX_RESOLUTION) >= 0) {
            lag.removeFirst();
        } else if (lag.size() > MAX_POINTS) {
            resolution = resolution.multipliedBy(2);
            List<LagAnswer> fewer = new ArrayList<>();
            for (int i = 0; i < lag.size(); i += 2) {
                fewer.add(i + 1 < lag.size() ? maxLag(lag.get(i), lag.get(i + 1)) : lag.get(i));
            }
            lag = fewer;
        }
    }

    private static LagAnswer maxLag(LagAnswer first, LagAnswer second) {
        return new LagAnswer(first.at(), Math.max(first.behindMillis(), second.behindMillis()),
                Math.max(first.late(), second.late()));
    }

    void saveReport(ProofAnswer proof) {
        proofs.add(proof);
    }

    void saveReport(DrillAnswer drill) {
        drills.add(drill);
    }

    synchronized SiteHistoryAnswer answer() {
        return new SiteHistoryAnswer(List.copyOf(lag), proofs.list(), drills.list());
    }
}
