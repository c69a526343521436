package io.spillway.cluster.directory.engine.adapter;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Batches;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.DueIntents;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Outcome.Taken;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.TieringCommand.AdvanceIntent;
import io.spillway.cluster.directory.TieringCommand.ChangeStoragePolicy;
import io.spillway.cluster.directory.TieringCommand.CommitPack;
import io.spillway.cluster.directory.TieringCommand.ExpectPack;
import io.spillway.cluster.directory.TieringCommand.InPack;
import io.spillway.cluster.directory.TieringCommand.InPlace;
import io.spillway.cluster.directory.TieringCommand.Judged;
import io.spillway.cluster.directory.TieringCommand.MoveCopy;
import io.spillway.cluster.directory.TieringCommand.Plan;
import io.spillway.cluster.directory.TieringCommand.PlanIntents;
import io.spillway.cluster.directory.TieringCommand.ReleaseIntents;
import io.spillway.cluster.directory.TieringCommand.Repack;
import io.spillway.cluster.directory.TieringCommand.Stay;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** The journal of transitions over the intent rows of the container files. */
public final class DirectoryTransitions implements Transitions {
    /** A report waits about a second for this many commands. The next report continues the fill. */
    static final int MAX_FILL_PAGES = 50;
    /** This many versions fit in one log entry even with the longest keys. */
    private static final int VERSIONS_PER_COMMAND = 64;
    /** Half the size of the smallest log entry. */
    private static final int MAX_COMMAND_BYTES = 128 << 10;
    /** Commands that record a moved remote object are small, because client writes queue behind them. */
    private static final int MAX_MOVE_COMMAND_BYTES = 32 << 10;
    /** The estimated size of one plan, excluding its key. */
    private static final long PLAN_BYTES = 160;

    private final DirectoryRouter router;

    public DirectoryTransitions(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public List<Intent> plan(ContainerRef container, Cause cause, Movement movement,
            Map<IntentId, Generation> versions) throws ObjectStoreException {
        List<Intent> planned = new ArrayList<>();
        List<Plan> plans = versions.entrySet().stream().map(each -> new Plan(each.getKey(), each.getValue())).toList();
        for (List<Plan> part : Batches.byWeight(plans, plan -> estimatePlanBytes(plan.generation()),
                MAX_COMMAND_BYTES)) {
            planned.addAll(plan(new PlanIntents(container, cause, movement, part)));
        }
        return planned;
    }

    private static long estimatePlanBytes(Generation version) {
        return PLAN_BYTES + version.key().utf8().length;
    }

    private List<Intent> plan(PlanIntents command) throws ObjectStoreException {
        Taken taken = proposeForIntents(command);
        Set<IntentId> ids = Set.copyOf(taken.intents());
        return command.plans().stream().filter(plan -> ids.contains(plan.intent()))
                .map(plan -> new Intent(plan.intent(), command.container(), plan.generation(), command.cause(),
                        command.movement(), taken.at(), new TransitionState.Planned()))
                .toList();
    }

    /** Proposes a command and returns the intents that it accepted; none if the container is deleted or closing. */
    private Taken proposeForIntents(ContainerCommand command) throws ObjectStoreException {
        Outcome outcome = router.propose(command);
        return switch (outcome) {
            case Taken taken -> taken;
            case Outcome.Refused(Refusal.NoSuchContainer _) -> new Taken(List.of(), Instant.EPOCH);
            case Outcome.Applied _,Outcome.Refused _,Outcome.Unknown _ -> throw unexpectedOutcomeError(outcome);
        };
    }

    @Override
    public long reservePackKey(ContainerRef container, String target, String fingerprint, Attempt attempt, Instant due)
            throws ObjectStoreException {
        Outcome outcome = router.propose(new ExpectPack(container, target, fingerprint, attempt, due));
        return ((Outcome.Drawn) outcome.applied()).number();
    }

    @Override
    public Set<IntentId> commit(SharedPack pack) throws ObjectStoreException {
        return Set.copyOf(proposeForIntents(new CommitPack(pack.intents().getFirst().container(), pack.reservationId(),
                pack.remote(),
                pack.evidence(), pack.releaseDue(), pack.entries(), pack.filled(), pack.deadUntil(),
                pack.intents().stream().map(Intent::id).toList(), pack.places())).intents());
    }

    @Override
    public long repack(CompactedPack pack) throws ObjectStoreException {
        List<InPack> versions = new ArrayList<>();
        for (int i = 0; i < pack.versions().size(); i++) {
            Generation version = pack.versions().get(i);
            versions.add(new InPack(version.key(), version.version(), pack.places().get(i)));
        }
        Outcome outcome = router
                .propose(new Repack(pack.container(), pack.reservationId(), pack.oldPacks().getFirst().key(),
                        Optional.of(pack.oldPacks().stream().skip(1).map(RemoteObject::key).toList())
                                .filter(others -> !others.isEmpty()),
                        pack.storageClass(),
                        pack.remote(), pack.evidence(), pack.deadUntil(), versions, router.settings().graces()));
        return ((Outcome.Moved) outcome.applied()).versions();
    }

    @Override
    public boolean moveMirror(MovedMirror copy) throws ObjectStoreException {
        List<InPlace> batch = new ArrayList<>();
        long bytes = 0;
        for (Generation version : copy.versions()) {
            batch.add(new InPlace(version.key(), version.version()));
            bytes += PLAN_BYTES + version.key().utf8().length;
            if (bytes > MAX_MOVE_COMMAND_BYTES) {
                if (!moveCopy(copy, batch, Optional.empty())) {
                    return false;
                }
                batch.clear();
                bytes = 0;
            }
        }
        return moveCopy(copy, batch, Optional.of(copy.left()));
    }

    private boolean moveCopy(MovedMirror copy, List<InPlace> batch, Optional<RemoteObject> left)
            throws ObjectStoreException {
        Outcome outcome = router.propose(new MoveCopy(copy.container(), copy.pack(), copy.reservationId(),
                copy.copy().remoteKey(), copy.former(), copy.remote(), copy.storageClass(), copy.evidence(), batch,
                left,
                router.settings().graces()));
        return ((Outcome.Moved) outcome.applied()).versions() > 0;
    }

    @Override
    public Set<IntentId> commitRecalls(List<LocalCopy> copies) throws ObjectStoreException {
        Set<IntentId> recalled = new HashSet<>();
        for (List<LocalCopy> part : Batches.byWeight(copies, DirectoryTransitions::estimateCopyBytes,
                MAX_COMMAND_BYTES)) {
            recalled.addAll(proposeForIntents(new TieringCommand.CommitRecalls(part.getFirst().intent().container(),
                    part.stream()
                            .map(copy -> new TieringCommand.RecalledVersion(copy.intent().id(),
                                    new WriteId(copy.writeId()),
                                    new Metachunk(0, 0, copy.length(), new BlockCrcs(copy.blockChecksums()),
                                            copy.location())))
                            .toList(),
                    router.settings().graces())).intents());
        }
        return recalled;
    }

    /** Estimates the bytes of a copy in a command. A parity fragment has checksums of its own. */
    private static long estimateCopyBytes(LocalCopy copy) {
        long entry = PLAN_BYTES + copy.blockChecksums().length;
        return entry + (copy.location() instanceof Location.Local(var files) ? files.size() * entry : copy.length());
    }

    @Override
    public Set<IntentId> release(List<Intent> committed, Evidence again) throws ObjectStoreException {
        String remoteKey = ((TransitionState.Committed) committed.getFirst().state()).remote().key();
        return Set.copyOf(proposeForIntents(new ReleaseIntents(committed.getFirst().container(),
                committed.stream().map(Intent::id).toList(), remoteKey, again, router.settings().graces())).intents());
    }

    @Override
    public Advance advance(Intent intent, TransitionState next) throws ObjectStoreException {
        Outcome outcome = router.propose(
                new AdvanceIntent(intent.container(), intent, next, router.settings().graces()));
        return switch (outcome) {
            case Outcome.Advanced(Advance advance) -> advance;
            case Outcome.Refused(Refusal.NoSuchContainer _) -> new Advance.Superseded("the bucket is gone");
            case Outcome.Applied _,Outcome.Refused _,Outcome.Unknown _ -> throw unexpectedOutcomeError(outcome);
        };
    }

    @Override
    public void pinLocal(ContainerRef container, List<Generation> versions, Instant until) throws ObjectStoreException {
        for (List<Generation> batch : Batches.byWeight(versions, DirectoryTransitions::estimatePlanBytes,
                MAX_COMMAND_BYTES)) {
            Outcome outcome = router.propose(new Stay(container, batch, until));
            if (!(outcome instanceof Outcome.Done || outcome instanceof Outcome.Refused(Refusal.NoSuchContainer _))) {
                throw unexpectedOutcomeError(outcome);
            }
        }
    }

    @Override
    public long setStoragePolicy(ContainerRef container, StoragePolicyName storagePolicy, List<Candidate> judged)
            throws ObjectStoreException {
        long stored = 0;
        for (int from = 0; from < judged.size(); from += VERSIONS_PER_COMMAND) {
            Outcome outcome = router.propose(new ChangeStoragePolicy(container, storagePolicy,
                    judged.subList(from, Math.min(from + VERSIONS_PER_COMMAND, judged.size())).stream()
                            .map(version -> new Judged(version.generation().key(), version.generation().version(),
                                    version.touched()))
                            .toList()));
            stored += switch (outcome) {
                case Outcome.Moved(long versions) -> versions;
                case Outcome.Refused(Refusal.NoSuchContainer _) -> 0;
                case Outcome.Applied _,Outcome.Refused _,Outcome.Unknown _ -> throw unexpectedOutcomeError(outcome);
            };
        }
        return stored;
    }

    private static IllegalStateException unexpectedOutcomeError(Outcome outcome) throws ObjectStoreException {
        return new IllegalStateException("the directory answered " + outcome.applied());
    }

    @Override
    public Optional<Intent> find(ContainerRef container, IntentId id) throws ObjectStoreException {
        return router.read(container, reads -> reads.intent(id));
    }

    @Override
    public Optional<Intent> latest(ContainerRef container, Generation generation) throws ObjectStoreException {
        return router.read(container, reads -> reads.latestIntent(generation.version()));
    }

    @Override
    public List<ContainerRef> containersWithOpenIntents(Optional<ContainerRef> after, int limit) {
        return router.index().withOpenIntents(after, limit);
    }

    @Override
    public List<Cohort> cohorts(ContainerRef container, long after, int limit) throws ObjectStoreException {
        return router.read(container, reads -> reads.cohorts(after, limit));
    }

    @Override
    public Optional<TierTotals> totals(ContainerRef container) throws ObjectStoreException {

        Optional<TierTotals> totals = router.read(container, ContainerReads::tierTotals);
        for (int page = 0; totals.isEmpty() && page < MAX_FILL_PAGES
                && router.read(container, ContainerReads::tierTotalsNeedFill)
                && router.propose(new UpkeepCommand.FillTotals(container)) instanceof Outcome.Done; page++) {
            totals = router.read(container, ContainerReads::tierTotals);
        }
        return totals;
    }

    @Override
    public List<Cohort> openCohorts(ContainerRef container, long after, int limit) throws ObjectStoreException {
        return router.read(container, reads -> reads.openCohorts(after, limit));
    }

    @Override
    public List<Intent> listIntents(ContainerRef container, Optional<IntentId> after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.intents(after, limit));
    }

    @Override
    public List<Intent> openIntents(ContainerRef container, Optional<IntentId> after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.openIntents(after, limit));
    }

    @Override
    public DueIntents dueIntents(ContainerRef container, Optional<IntentId> after, int limit, Instant releasedBy)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.dueIntents(after, limit, releasedBy));
    }
}
