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
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.registry.ReplicatedFile;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.replication.status.ReplicationLag;

/** Stores a day of replication lag, and the reports of verifications and drills. */
public final class SiteHistory {
    private static final Duration LOOK = Duration.ofSeconds(1);
    /** A chart can show this many points. Beyond it, adjacent points merge until each covers several minutes. */
    private static final int POINTS = 360;
    private static final Duration LONGEST = Duration.ofMinutes(5);
    /** A site that was never in sync reports a lag since 1970, which is not charted. */
    private static final Duration NEVER_COMPLETE = Duration.ofDays(3650);

    /** A new leader lacks at most this much of the lag history. */
    private static final Duration SAVE_EVERY = Duration.ofMinutes(1);

    private final ReplicatedFile savedLag;
    private final Certificates<ProofAnswer> proofs;
    private final Certificates<DrillAnswer> drills;
    private final InstantSource clock;
    private final Function<NamespaceName, SiteHistory> opener;
    private final Map<NamespaceName, SiteHistory> others = new ConcurrentHashMap<>();
    private List<LagAnswer> lag = new ArrayList<>();
    private Duration each = LOOK;
    private Instant saved = Instant.EPOCH;

    /** @param folder gets a copy of the reports */
    public SiteHistory(KeptTexts texts, Path folder, InstantSource clock) {
        this(texts, folder, clock, NamespaceName.DEFAULT);
    }

    private SiteHistory(KeptTexts texts, Path folder, InstantSource clock, NamespaceName namespace) {
        this.opener = other -> new SiteHistory(texts, folder, clock, other);
        this.proofs = new Certificates<>(texts, folder.resolve(namespace.qualify("site-certificates.jsonl")),
                ProofAnswer.class,
                proof -> proof.buckets().size());
        this.drills = new Certificates<>(texts, folder.resolve(namespace.qualify("site-drills.jsonl")),
                DrillAnswer.class,
                drill -> drill.buckets().size());
        this.clock = clock;
        this.savedLag = new ReplicatedFile(texts, "site/" + namespace.qualify("lag"));
    }

    /** The history of a namespace's pairing. Call it on that of the default namespace. */
    SiteHistory in(NamespaceName namespace) {
        return namespace.isDefault() ? this : others.computeIfAbsent(namespace, opener);
    }

    /** Samples the replication lag until the returned task is closed. */
    public PeriodicTask watch(SitePairs pairs) {
        return PeriodicTask.of("lag-history", LOOK, () -> {
            Map<NamespaceName, SitePair> running = pairs.running();
            others.keySet().retainAll(running.keySet());
            for (Map.Entry<NamespaceName, SitePair> pair : running.entrySet()) {
                in(pair.getKey()).sample(pair.getValue().lag(), pair.getValue().site().isPresent());
            }
        }).startNow();
    }

    /** @param now empty unless this node is the leader of a paired site */
    void sample(Optional<ReplicationLag> now, boolean paired) throws IOException {
        boolean sampling = !saved.equals(Instant.EPOCH);
        if (now.isPresent() && !sampling) {
            saved = clock.instant();
            load();
        }
        note(now);
        if (now.isEmpty()) {
            saved = Instant.EPOCH;
            if (sampling && !paired) {
                savedLag.write("");
            }
        } else if (Duration.between(saved, clock.instant()).abs().compareTo(SAVE_EVERY) >= 0) {
            saved = clock.instant();
            savedLag.write(lagText());
        }
    }

    private synchronized String lagText() {
        return lag.stream().map(point -> point.at() + " " + point.behindMillis() + " " + point.late())
                .collect(Collectors.joining("\n", each + "\n", ""));
    }

    private synchronized void load() throws IOException {
        try (BufferedReader lines = savedLag.read()) {
            each = Optional.ofNullable(lines.readLine()).map(Duration::parse).orElse(LOOK);
            lines.lines().map(line -> line.split(" ")).forEach(fields -> lag
                    .add(new LagAnswer(Instant.parse(fields[0]), Long.parseLong(fields[1]),
                            Long.parseLong(fields[2]))));
        }
    }

    /** @param now empty if there is no other site; then nothing is left of the former one */
    synchronized void note(Optional<ReplicationLag> now) {
        if (now.isEmpty()) {
            lag.clear();
            each = LOOK;
            return;
        }
        if (now.get().behind().compareTo(NEVER_COMPLETE) > 0) {
            return;
        }
        LagAnswer point = new LagAnswer(clock.instant(), now.get().behind().toMillis(), now.get().late());
        if (!lag.isEmpty() && lag.getLast().at().plus(each).isAfter(point.at())) {
            lag.add(worst(lag.removeLast(), point));
        } else {
            lag.add(point);
        }
        if (lag.size() > POINTS && each.compareTo(LONGEST) >= 0) {
            lag.removeFirst();
        } else if (lag.size() > POINTS) {
            each = each.multipliedBy(2);
            List<LagAnswer> fewer = new ArrayList<>();
            for (int i = 0; i < lag.size(); i += 2) {
                fewer.add(i + 1 < lag.size() ? worst(lag.get(i), lag.get(i + 1)) : lag.get(i));
            }
            lag = fewer;
        }
    }

    private static LagAnswer worst(LagAnswer first, LagAnswer second) {
        return new LagAnswer(first.at(), Math.max(first.behindMillis(), second.behindMillis()),
                Math.max(first.late(), second.late()));
    }

    void keep(ProofAnswer proof) {
        proofs.keep(proof);
    }

    void keep(DrillAnswer drill) {
        drills.keep(drill);
    }

    synchronized SiteHistoryAnswer answer() {
        return new SiteHistoryAnswer(List.copyOf(lag), proofs.all(), drills.all());
    }
}
