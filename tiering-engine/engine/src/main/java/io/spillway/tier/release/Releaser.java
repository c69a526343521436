package io.spillway.tier.release;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.line.Lane;
import io.spillway.line.Parallel;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.proof.PreviousLocationCheck;
import io.spillway.tier.release.CopyVerifier.BackedUpTarget;
import io.spillway.tier.release.CopyVerifier.NotTrustedException;
import io.spillway.tier.release.CopyVerifier.VerifiedCopy;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Releases a batch of committed moves of one container and target, after one shared metadata backup. */
public final class Releaser {
    /** A folder target rereads each object to verify it, so more concurrency would not help. */
    private static final int MAX_CONCURRENT_FOLDER_RELEASES = 16;
    private static final Logger LOG = LoggerFactory.getLogger(Releaser.class);

    private final IntentJournal journal;
    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final PolicyGate gate;
    private final CopyVerifier verifier;
    private final LocalChunks chunks;
    private final PreviousLocationCheck formerCopies;
    private final AlarmBook alarms;
    private final Failpoints failpoints;

    public Releaser(IntentJournal journal, Targets targets, TargetCircuitBreaker breaker, PolicyGate gate,
            CopyVerifier verifier, LocalChunks chunks, PreviousLocationCheck formerCopies, AlarmBook alarms,
            Failpoints failpoints) {
        this.journal = journal;
        this.targets = targets;
        this.breaker = breaker;
        this.gate = gate;
        this.verifier = verifier;
        this.chunks = chunks;
        this.formerCopies = formerCopies;
        this.alarms = alarms;
        this.failpoints = failpoints;
    }

    /**
     * Releases as many of the intents as possible.
     *
     * @param due due, committed intents of one container and target
     * @param heartbeat called from any thread after each successful release
     */
    public ReleaseCount release(ContainerRef container, String targetName, List<Intent> due, Runnable heartbeat) {
        var waiting = new ReleaseCount(0, 0, due.size(), 0);
        Optional<Target> target = targets.find(targetName).filter(breaker::admits);
        if (target.isEmpty()) {
            return waiting;
        }
        try {
            List<Intent> covered = verifier.withinRecoveryPoint(container, due);
            Optional<BackedUpTarget> ready = covered.isEmpty()
                    ? Optional.empty()
                    : verifier.prepareRelease(container, target.get(), covered, groupByPack(covered));
            // Releases deferred to the next backup or recovery point do not count as waiting.
            return ready.isEmpty()
                    ? ReleaseCount.NONE
                    : releaseConcurrently(target.get(), ready.get(), covered, heartbeat)
                            .plus(new ReleaseCount(0, 0, 0, ready.get().sentBackup() ? 1 : 0));
        } catch (NotTrustedException e) {
            // An alarm tells the operator what to do. Like a grace period, this holds up no policy run.
            LOG.debug("The local copies of bucket {} stay: {}", container, e.getMessage());
            return ReleaseCount.NONE;
        } catch (CloudException e) {
            breaker.recordFailure(target.get(), e);
            return waiting;
        } catch (IOException | ObjectStoreException e) {
            LOG.warn("bucket {} could not be backed up to target {}, so nothing of it is released: {}", container,
                    targetName, e.getMessage());
            return waiting;
        }
    }

    /** Releases packs concurrently, because each waits for the target and the log. */
    private ReleaseCount releaseConcurrently(Target target, BackedUpTarget ready, List<Intent> due,
            Runnable heartbeat) {
        boolean isCloud = target.members().stream().allMatch(member -> member.store().line().isPresent());
        int threads = Math.max(MAX_CONCURRENT_FOLDER_RELEASES, isCloud ? Lane.MAX_STREAMS : 0);
        List<Future<ReleaseCount>> outcomes = Parallel.runAll(groupByPack(due).values(), threads,
                Thread.ofPlatform().daemon().name("release-", 0).factory(), pack -> {
                    ReleaseCount released = pack.size() == 1
                            ? releaseOne(target, ready, pack.getFirst())
                            : releasePack(target, ready, pack);
                    if (released.released() > 0) {
                        heartbeat.run();
                    }
                    return released;
                });
        ReleaseCount count = ReleaseCount.NONE;
        for (Future<ReleaseCount> outcome : outcomes) {
            if (outcome.state() == Future.State.SUCCESS) {
                count = count.plus(outcome.resultNow());
            } else if (Thread.currentThread().isInterrupted()) {
                // The engine is shutting down. The remaining releases run after the next start.
                return count.plus(new ReleaseCount(0, 0, due.size(), 0));
            } else {
                LOG.error("a release to target {} failed because of an internal error", target.name(),
                        outcome.exceptionNow());
                count = count.plus(new ReleaseCount(0, 0, 1, 0));
            }
        }
        return count;
    }

    private static Map<RemoteObject, List<Intent>> groupByPack(List<Intent> due) {
        Map<RemoteObject, List<Intent>> packs = new LinkedHashMap<>();
        for (Intent intent : due) {
            if (intent.state() instanceof Committed committed) {
                packs.computeIfAbsent(committed.remote(), _ -> new ArrayList<>()).add(intent);
            }
        }
        return packs;
    }

    /** Releases the objects of one pack with a single verification. */
    private ReleaseCount releasePack(Target target, BackedUpTarget ready, List<Intent> pack) {
        ReleaseCount count = ReleaseCount.NONE;
        List<Intent> releasable = new ArrayList<>();
        try {

            boolean mayStay = gate.mayKeepLocal(pack);
            for (Intent intent : pack) {
                if (mayStay && gate.findKeepLocalReason(intent).isPresent()) {
                    count = count.plus(releaseOne(target, ready, intent));
                } else {
                    releasable.add(intent);
                }
            }
            return releasable.isEmpty() ? count : count.plus(verifyAndRelease(target, ready, releasable));
        } catch (CloudException e) {
            breaker.recordFailure(target, e);
        } catch (ObjectStoreException e) {
            LOG.info("{} objects of a pack are not released yet: {}", releasable.size(), e.getMessage());
        }
        return count.plus(new ReleaseCount(0, 0, releasable.size(), 0));
    }

    private ReleaseCount releaseOne(Target target, BackedUpTarget ready, Intent intent) {
        var waiting = new ReleaseCount(0, 0, 1, 0);
        if (!(intent.state() instanceof Committed committed)) {
            return ReleaseCount.NONE;
        }
        if (!breaker.admits(target)) {
            return waiting;
        }
        try {
            Optional<PolicyGate.Stay> stay = gate.findKeepLocalReason(intent);
            // If there are no whole local bytes, the target has the only good copy, and the next run recalls it.
            if (stay.isEmpty() || committed.former().isPresent()
                    || !chunks.isIntact(intent.container(), intent.generation())) {
                return verifyAndRelease(target, ready, List.of(intent));
            }
            if (stay.get().frozen()) {
                return waiting;
            }
            keepLocal(intent, committed, stay.get());
            return ReleaseCount.NONE;
        } catch (CloudException e) {
            breaker.recordFailure(target, e);
            return waiting;
        } catch (ObjectStoreException e) {
            LOG.info("{} is not released yet: {}", intent.generation().key(), e.getMessage());
            return waiting;
        }
    }

    /** Revokes a move and keeps the local bytes, because a rule now holds or recalls the object. */
    private void keepLocal(Intent intent, Committed committed, PolicyGate.Stay stay) throws ObjectStoreException {
        if (stay.until().isPresent()) {
            journal.keepLocalUntil(intent.container(), List.of(intent.generation()), stay.until().get());
        }
        Advance _ = journal.advance(Step.REVOKE, intent, committed.revoke(stay.reason()));
    }

    /** Releases the objects of one remote object, if it is unchanged since their commit. */
    private ReleaseCount verifyAndRelease(Target target, BackedUpTarget ready, List<Intent> pack) throws CloudException,
            ObjectStoreException {
        Committed committed = (Committed) pack.getFirst().state();
        if (!committed.remote().fingerprint().equals(target.fingerprint())) {
            alarms.raise(AlarmKind.TARGET.of(target.name()), "has another identity than the one that holds "
                    + committed.remote().key() + "; bring back the former settings, or add it under another name");
            return new ReleaseCount(0, 0, pack.size(), 0);
        }
        try {
            failpoints.before(Step.SECOND_PROOF);
            VerifiedCopy copy = ready.verify(committed.remote(), committed.evidence());
            failpoints.after(Step.SECOND_PROOF);
            breaker.recordResponse(target);
            alarms.clear(shreddedAlarmSubject(target));
            Set<IntentId> released = journal.release(pack, copy.evidence());
            pack.stream().filter(intent -> released.contains(intent.id())).forEach(alarms::clear);
            // The others were either deleted meanwhile, or are not yet in a backup.
            return new ReleaseCount(released.size(), 0, pack.size() - released.size(), 0);
        } catch (NotTrustedException _) {
            return ReleaseCount.NONE;
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt e) {
            // Trust the failure only after verifying that this is the target we wrote to.
            target.ownership().verify();
            ReleaseCount count = ReleaseCount.NONE;
            if (!target.canDecrypt(committed.remote())) {
                alarms.raise(shreddedAlarmSubject(target),
                        "cannot be read, since the encryption key of their account was destroyed; the local ones are"
                                + " kept and moved again");
            }
            for (Intent intent : pack) {
                count = count.plus(revoke(intent, (Committed) intent.state(), target, e));
            }
            return count;
        }
    }

    private static AlarmSubject shreddedAlarmSubject(Target target) {
        return AlarmKind.SHREDDED_COPIES.of(target.name());
    }

    private ReleaseCount revoke(Intent intent, Committed committed, Target target, CloudException why)
            throws ObjectStoreException {
        String copy = "its copy in target " + committed.remote().target();
        String former = committed.former().map(other -> "the one in target " + other.remote().target())
                .orElse("the local one");
        boolean isSourceIntact = committed.former().isPresent()
                ? formerCopies.isIntact(intent.container(), committed.former().get())
                : chunks.isIntact(intent.container(), intent.generation());
        if (!isSourceIntact) {
            alarms.raise(intent, "neither " + copy + " (" + why.getMessage() + ") nor " + former
                    + " is intact; both are kept as they are, check the target first");
            return new ReleaseCount(0, 0, 1, 0);
        }
        if (target.canDecrypt(committed.remote())) {
            alarms.raise(intent,
                    copy + " is missing or wrong; " + former + " is kept and moved again: " + why.getMessage());
        }
        Advance outcome = journal.advance(Step.REVOKE, intent, committed.revoke(String.valueOf(why.getMessage())));
        if (outcome instanceof Advance.Advanced) {
            journal.plan(intent.container(), intent.generation(), intent.cause(), intent.movement());
            return new ReleaseCount(0, 1, 0, 0);
        }
        return ReleaseCount.NONE;
    }
}
