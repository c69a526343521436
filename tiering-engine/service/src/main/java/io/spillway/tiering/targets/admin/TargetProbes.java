package io.spillway.tiering.targets.admin;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;

import io.spillway.cloud.api.probe.LineSpeed;
import io.spillway.cloud.api.probe.ProbeReport;
import io.spillway.cloud.api.probe.ProbeStep;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.engine.TargetChecks;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.LineSpeeds;

/** Runs target probes in the background, and shows each step as it ends, even if the target hangs. */
public final class TargetProbes {
    /** Callers poll promptly, so few probes need to be kept. */
    private static final int MAX_PROBES = 16;

    private final TargetAdministration targets;
    private final TargetChecks checks;
    private final LineSpeeds lines;
    /** Two measurements would share the line. */
    private final ReentrantLock measuring = new ReentrantLock();
    private final Map<String, Probe> probes = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Probe> eldest) {
            return size() > MAX_PROBES;
        }
    };

    public TargetProbes(TargetAdministration targets, TargetChecks checks, LineSpeeds lines) {
        this.lines = lines;
        this.targets = targets;
        this.checks = checks;
    }

    /**
     * A running or finished probe.
     *
     * @param steps the steps that have ended so far
     */
    public record Probe(String id, String target, List<ProbeStep> steps, CompletableFuture<ProbeReport> report) {}

    /** Begins to probe a target. */
    public Probe begin(String target, TargetProbe.Depth depth) throws TierException {
        return begin(target, depth, Optional.empty());
    }

    /** Begins a probe that also measures the line, and stores the result. */
    public Probe beginWithLine(String target, TargetProbe.Depth depth) throws TierException {
        return begin(target, depth, Optional.of(targets.lineProbe(target)));
    }

    private Probe begin(String target, TargetProbe.Depth depth, Optional<TargetProbe> line) throws TierException {
        targets.require(target);
        Probe begun = new Probe(UUID.randomUUID().toString(), target, new CopyOnWriteArrayList<>(),
                new CompletableFuture<>());
        synchronized (probes) {
            if (probes.values().stream().filter(probe -> !probe.report().isDone()).count() >= MAX_PROBES) {
                throw new TierException(MAX_PROBES + " probes are under way already; try again when one has ended");
            }
            probes.put(begun.id(), begun);
        }
        Thread.ofVirtual().name("target-probe").start(() -> run(begun, depth, line));
        return begun;
    }

    private void run(Probe probe, TargetProbe.Depth depth, Optional<TargetProbe> line) {
        try {
            ProbeReport report = targets.probe(probe.target(), depth, probe.steps()::add);
            if (line.isPresent()) {
                report = measure(probe, line.get(), report);
            }
            if (report.usable()) {
                // Paused moves resume now instead of at the next health check.
                checks.checkTargets();
            } else {
                checks.scheduleTargetCheck();
            }
            probe.report().complete(report);
        } catch (Exception e) {
            probe.report().completeExceptionally(e);
        }
    }

    private ProbeReport measure(Probe probe, TargetProbe line, ProbeReport before) throws TierException {
        Optional<TargetAdministration.TargetDescription> target = targets.find(probe.target());
        List<LineSpeed> measured = new ArrayList<>();
        measuring.lock();
        try {
            ProbeReport report = line.measureLine(before, probe.steps()::add, measured::add);
            if (!measured.isEmpty() && target.isPresent()) {
                lines.save(target.get().record(), measured.getFirst());
            }
            return report;
        } catch (ObjectStoreException e) {
            throw new TierException("the line was measured, but the result could not be stored: " + e.getMessage(), e);
        } finally {
            measuring.unlock();
        }
    }

    public Optional<Probe> find(String id) {
        synchronized (probes) {
            return Optional.ofNullable(probes.get(id));
        }
    }
}
