package io.spillway.tier.evacuate;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.line.pace.Backoff;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.run.PolicyVersions;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;
import io.spillway.tier.targets.Targets.Evacuation;

/**
 * Plans the moves out of evacuating targets, in batches. It stores no progress, because the directory shows what
 * remains.
 */
public final class Evacuator {
    /** Batches are bounded because intents take space in the bucket's file. */
    static final int MAX_PLANNED_PER_BATCH = 1 << 18;
    /** Scans repeat even after finding nothing, because a running move may be abandoned and need planning again. */
    private static final Backoff IDLE_BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

    private final Directory directory;
    private final IntentJournal journal;
    private final LocalChunks chunks;
    private final PolicyVersions policies;
    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    /** One scan for each evacuating target. */
    private final Map<String, Scan> scans = new HashMap<>();

    /** The metadata that evacuation reads. */
    public record Directory(Candidates candidates, RemoteObjects objects, Transitions transitions,
            InstantSource time) {}

    public Evacuator(Directory directory, IntentJournal journal, LocalChunks chunks, PolicyVersions policies,
            Targets targets,
            TargetCircuitBreaker breaker) {
        this.directory = directory;
        this.journal = journal;
        this.chunks = chunks;
        this.policies = policies;
        this.targets = targets;
        this.breaker = breaker;
    }

    /** The progress of one scan over all buckets. */
    private static final class Scan {
        private final String to;
        /** All moves of a scan have one cause, so that they can share packs. */
        private final Cause cause;
        private final TargetVersionScanner versions;
        private final MoveRetries retries;
        private final Instant notBefore;
        /** Counts the walks in a row that have found nothing, with this one. */
        private final int idleScans;
        /** The first intent of each page in the last batch. */
        private final List<Intent> sampleIntents = new ArrayList<>();
        private long plannedMoves;

        Scan(String to, Cause cause, TargetVersionScanner versions, MoveRetries retries, Instant notBefore,
                int idleScans) {
            this.to = to;
            this.cause = cause;
            this.versions = versions;
            this.retries = retries;
            this.notBefore = notBefore;
            this.idleScans = idleScans;
        }
    }

    /** Plans the next batch for each evacuating target, and returns whether it planned any move. */
    public synchronized boolean plan() throws ObjectStoreException {
        boolean any = false;
        for (String name : targets.names()) {
            Optional<Evacuation> evacuation = targets.evacuation(name);
            if (evacuation.isEmpty() || evacuation.get().paused()) {
                // A resumed evacuation starts afresh, so that it retries repaired objects at once.
                scans.remove(name);
            } else {
                // Do not call the target here: it may hang, and block the engine.
                Optional<Target> to = targets.find(evacuation.get().to())
                        .filter(target -> !breaker.isPaused(target.name()));
                any |= to.isPresent() && plan(name, to.get());
            }
        }
        return any;
    }

    /** Returns the targets whose evacuation is paused. */
    public Set<String> pausedTargets() {
        return targets.names().stream()
                .filter(name -> targets.evacuation(name).filter(Evacuation::paused).isPresent())
                .collect(Collectors.toSet());
    }

    private boolean plan(String from, Target to) throws ObjectStoreException {
        Instant now = directory.time().instant();
        Scan known = scans.get(from);
        // The operator may have changed the destination.
        Scan scan = known != null && known.to.equals(to.name())
                ? known
                : newScan(from, to, new MoveRetries(directory.transitions()), now, 1);
        scans.put(from, scan);
        if (scan.notBefore.isAfter(now) || isStalled(scan)) {
            return false;
        }
        scan.sampleIntents.clear();
        long before = scan.plannedMoves;
        while (scan.plannedMoves - before < MAX_PLANNED_PER_BATCH) {
            Optional<TargetVersionScanner.Page> page = scan.versions.next();
            if (page.isEmpty()) {
                boolean idle = scan.plannedMoves == 0;
                Instant next = idle ? now.plus(IDLE_BACKOFF.after(scan.idleScans)) : now;
                scan.retries.endScan(now, next);
                scans.put(from, newScan(from, to, scan.retries, next, idle ? scan.idleScans + 1 : 1));
                break;
            }
            try {
                plan(scan, page.get(), from, to);
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                scan.versions.skipBucket(e);
            }
        }
        return scan.plannedMoves > before;
    }

    private Scan newScan(String from, Target to, MoveRetries retries, Instant notBefore, int idleScans) {
        return new Scan(to.name(), new Cause.ByRequest(Evacuation.requestId(from, to.name()), notBefore),
                new TargetVersionScanner(directory.candidates(), directory.objects(), from), retries, notBefore,
                idleScans);
    }

    /** Returns whether the last batch has not started, which means that a target is unavailable. */
    private boolean isStalled(Scan scan) throws ObjectStoreException {
        for (Intent mark : scan.sampleIntents) {
            try {
                if (directory.transitions().find(mark.container(), mark.id())
                        .filter(intent -> intent.state() instanceof Planned).isEmpty()) {
                    return false;
                }
            } catch (ObjectStoreException.Unavailable _) {
                // One group without a quorum must not hold up the other buckets.
                return false;
            }
        }
        return !scan.sampleIntents.isEmpty();
    }

    private void plan(Scan scan, TargetVersionScanner.Page page, String from, Target to) throws ObjectStoreException {
        ContainerEntry container = page.container();
        if (policies.dropsOffSiteCopy(container, from, to.name())) {
            return;
        }
        List<Generation> there = new ArrayList<>();
        List<Generation> copies = new ArrayList<>();
        List<Intent> plannedMoves = new ArrayList<>();
        for (Candidate candidate : page.versions()) {
            if (candidate.target().equals(Optional.of(from))
                    && scan.retries.admit(container.ref(), candidate, directory.time().instant())) {
                if (!candidate.local() && !candidate.intended()) {
                    there.add(candidate.generation());
                } else if (candidate.hasProtectionCopy()) {
                    copies.add(candidate.generation());
                } else if (candidate.local()) {
                    replanFromLocalBytes(container, candidate.generation(), to, scan.cause)
                            .ifPresent(plannedMoves::add);
                }
            }
        }
        if (!there.isEmpty()) {
            plannedMoves.addAll(journal.plan(container.ref(), there, scan.cause, new Movement.Tier(to.name(),
                    to.fingerprint(), to.storageClass(), Duration.ZERO, Optional.of(from))));
        }
        if (!copies.isEmpty()) {
            plannedMoves.addAll(journal.plan(container.ref(), copies, scan.cause,
                    Movement.Tier.protectionCopy(to.name(), to.fingerprint(), to.storageClass())));
        }
        plannedMoves.stream().findFirst().ifPresent(scan.sampleIntents::add);
        scan.plannedMoves += plannedMoves.size();
    }

    /**
     * Replans a committed move from its local bytes, if they are intact. Otherwise the version is evacuated after its
     * release.
     */
    private Optional<Intent> replanFromLocalBytes(ContainerEntry container, Generation version, Target to, Cause cause)
            throws ObjectStoreException {
        Optional<Intent> open = directory.transitions().latest(container.ref(), version);
        return open.isPresent() && open.get().state() instanceof Committed committed
                && open.get().movement() instanceof Movement.Tier tier && chunks.isIntact(container.ref(), version)
                && journal.advance(Step.REVOKE, open.get(),
                        committed.revoke("its target is being emptied")) instanceof Advance.Advanced
                                ? journal.plan(container.ref(), version, cause, new Movement.Tier(to.name(),
                                        to.fingerprint(), to.storageClass(), tier.keepLocal()))
                                : Optional.empty();
    }
}
