package io.spillway.tier.run;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.tier.targets.Targets;

/**
 * Re-evaluates the policy at commit: its current version must still choose the same action, at the later of now and the
 * run's instant. It checks again before a release, for a new hold or recall.
 */
public final class PolicyGate {
    private final PolicyVersions versions;
    private final Candidates candidates;
    private final Targets targets;
    private final Peers peers;
    private final Clock clock;
    /** The IDs of paused requests. */
    private volatile Set<String> pausedRequests = Set.of();

    public PolicyGate(PolicyVersions versions, Candidates candidates, Targets targets, Peers peers,
            Clock clock) {
        this.peers = peers;
        this.targets = targets;
        this.versions = versions;
        this.candidates = candidates;
        this.clock = clock;
    }

    /** Returns the intents of one container that must not be committed now, each with the reason. */
    public Map<Intent, String> findRejectionReasons(List<Intent> intents) throws ObjectStoreException {
        peers.awaitRoot();
        Map<Intent, String> objections = new HashMap<>();
        Optional<ContainerEntry> container = candidates.container(intents.getFirst().container());
        List<Optional<Candidate>> current = candidates.current(intents.getFirst().container(),
                intents.stream().map(intent -> intent.generation().key()).toList());
        // The policy version for each cause. The intents of a pack share one cause.
        Map<Cause.ByRule, Optional<PolicyVersion>> policyByCause = new HashMap<>();
        Optional<PolicyVersion> holder = container.filter(_ -> intents.getFirst().cause() instanceof Cause.ByRequest)
                .flatMap(entry -> versions.governingPolicy(entry.account().value(), entry.name().value()));
        Map<Cause.ByRule, FolderFacts> folders = new HashMap<>();
        for (int i = 0; i < intents.size(); i++) {
            Intent intent = intents.get(i);
            if (intent.cause() instanceof Cause.ByRule rule) {
                findRejectionReason(container, intent, rule,
                        current.get(i).filter(found -> found.generation().equals(intent.generation())),
                        policyByCause.computeIfAbsent(rule, _ -> versions.newest(rule.policy())
                                .map(version -> container.map(entry -> routed(version, entry)).orElse(version))),
                        folders)
                        .ifPresent(reason -> objections.put(intent, reason));
            } else if (container.isPresent() && (intent.cause().isRequest(Cause.ByRequest.PROTECT)
                    || intent.cause().isRequest(Cause.ByRequest.FIRST_COPY))) {
                if (holder.isPresent() && current.get(i).filter(found -> found.generation().equals(intent.generation()))
                        .filter(isHeld(holder.get(), container.get(), clock.instant())).isPresent()) {
                    objections.put(intent, "policy " + holder.get().policy().name() + " now holds this version");
                }
            } else if (container.isPresent() && evacuatesToSite(container.get(), intent)) {
                objections.put(intent, "its bucket is protected, and the evacuation would take its off-site copy");
            }
        }
        return objections;
    }

    private boolean evacuatesToSite(ContainerEntry container, Intent intent) {
        return intent.cause() instanceof Cause.ByRequest(String request, var _) && Targets.Evacuation.isRequest(request)
                && intent.movement() instanceof Movement.Tier tier
                && versions.dropsOffSiteCopy(container, Targets.Evacuation.sourceTargetOfRequest(request),
                        tier.target());
    }

    /** Whether a capacity policy has planned the move to free space now, so that its local copy gets no grace period. */
    public boolean isUrgent(Intent intent) {
        return intent.cause() instanceof Cause.ByRule rule
                && versions.newest(rule.policy()).filter(version -> version.policy().applies().capacityOverlay())
                        .isPresent();
    }

    /**
     * Whether a hold keeps a version on the premises. Folders are unknown here: a project that is held while in use
     * still gets its copies.
     */
    public static Predicate<Candidate> isHeld(PolicyVersion version, ContainerEntry container, Instant now) {
        List<Rule> holds = version.policy().rules().stream().filter(Rule::forbidsCopies).toList();
        return holds.isEmpty() ? _ -> false : candidate -> {
            var facts = new MemoryEvaluation(ObjectFacts.of(container, candidate), now);
            return holds.stream().anyMatch(hold -> hold.matches(facts) == Truth.TRUE);
        };
    }

    /**
     * A rule wants the local bytes of a moved object to stay.
     *
     * @param until before which no rule may move the object again
     * @param frozen whether that is only for as long as the policy is frozen, so that the copy in the target stays too
     */
    public record Stay(String reason, Optional<Instant> until, boolean frozen) {}

    /** Whether a rule that is in force now holds or recalls an object whose local bytes are about to be deleted. */
    public Optional<Stay> findKeepLocalReason(Intent moved) throws ObjectStoreException {
        peers.awaitRoot();
        Optional<ContainerEntry> container = candidates.container(moved.container());
        Optional<PolicyVersion> version = container.flatMap(entry -> policyWithKeepRules(entry, moved.cause()));
        Optional<Candidate> candidate = version.isPresent() ? currentVersion(moved) : Optional.empty();
        if (candidate.isEmpty()) {
            return Optional.empty();
        }
        Facts facts = new FolderFacts(candidates, container.orElseThrow(), version.orElseThrow().policy())
                .of(candidate.get());
        return findKeepLocalReason(version.get(), moved.cause() instanceof Cause.ByRule rule
                ? verdict(version.get(), facts, rule, clock.instant())
                : Evaluator.evaluate(version.get(), facts, clock.instant()));
    }

    /**
     * Returns whether {@link #findKeepLocalReason} can apply to any of these moves of one container. Most policies have
     * no rule that keeps objects local.
     */
    public boolean mayKeepLocal(List<Intent> moves) throws ObjectStoreException {
        peers.awaitRoot();
        return candidates.container(moves.getFirst().container()).filter(entry -> moves.stream().map(Intent::cause)
                .distinct().anyMatch(cause -> policyWithKeepRules(entry, cause).isPresent())).isPresent();
    }

    /** The policy that governs the object now, if it has a rule that keeps or brings back anything. */
    private Optional<PolicyVersion> policyWithKeepRules(ContainerEntry container, Cause cause) {
        Optional<PolicyVersion> governing = switch (cause) {
            case Cause.ByRule rule -> governingPolicy(container, rule);
            case Cause.ByRequest(String request, var _) when request.equals(RequestedMoves.REQUEST_ID) ->
                versions.governingPolicy(container.account().value(), container.name().value());
            case Cause.ByRequest _ -> Optional.empty();
        };
        return governing.filter(version -> !version.policy().rules().stream().noneMatch(PolicyGate::mayKeep));
    }

    private Optional<Stay> findKeepLocalReason(PolicyVersion version, Verdict verdict) {
        String reason = "policy " + verdict.policy() + ", version " + verdict.version() + ", now says ";
        return verdict.action().flatMap(action -> switch (action) {
            case Action.Tier _,Action.Store _,Action.Leave _,Action.Expire _,Action.Retain _ -> Optional.empty();
            case Action.Hold _ ->
                Optional.of(new Stay(reason + action, Optional.empty(), versions.isFrozen(verdict.policy())));
            case Action.Recall _ -> Optional.of(new Stay(reason + action,
                    Optional.of(version.policy().minStay()).filter(Duration::isPositive).map(clock.instant()::plus),
                    false));
        });
    }

    /** Usually the policy that moved the object; another one may have taken over its bucket. */
    private Optional<PolicyVersion> governingPolicy(ContainerEntry container, Cause.ByRule cause) {
        return versions.newest(cause.policy()).filter(version -> GovernedContainers.governs(version, container))
                .or(() -> versions.governingPolicy(container.account().value(), container.name().value()));
    }

    private static boolean mayKeep(Rule rule) {
        return !(rule.then() instanceof Action.Tier || rule.then() instanceof Action.Store || rule.retains());
    }

    /**
     * Sets the requests whose moves must not start.
     *
     * @return whether a previously paused request was resumed
     */
    public boolean setPausedRequests(Set<String> requests) {
        Set<String> before = pausedRequests;
        pausedRequests = Set.copyOf(requests);
        return !requests.containsAll(before);
    }

    /**
     * Returns the time until which a held request, a policy's window or a target's budget delays a move, or empty if it
     * may start now.
     */
    public Optional<Instant> blockedUntil(Intent intent) {
        if (intent.cause() instanceof Cause.ByRequest(String request, var _) && pausedRequests.contains(request)) {
            return Optional.of(Instant.MAX);
        }
        if (!(intent.state() instanceof TransitionState.Planned)) {
            return Optional.empty();
        }
        Instant now = clock.instant();
        Optional<Instant> target = intent.movement() instanceof Movement.Tier tier
                ? targets.movePause(tier.target()).map(Targets.MovePause::until)
                : Optional.empty();
        return target.isEmpty() && intent.cause() instanceof Cause.ByRule rule
                ? versions.newest(rule.policy()).map(version -> version.policy().window().nextOpenTime(now))
                        .filter(now::isBefore)
                : target;
    }

    private Optional<String> findRejectionReason(Optional<ContainerEntry> container, Intent intent, Cause.ByRule cause,
            Optional<Candidate> candidate, Optional<PolicyVersion> newest, Map<Cause.ByRule, FolderFacts> folders)
            throws ObjectStoreException {
        if (candidate.isEmpty()) {
            Optional<Candidate> former = candidates.findVersion(intent.container(), intent.generation().key(),
                    intent.generation().version());
            if (former.isPresent()) {
                Optional<Candidate> renamed = currentVersion(intent);
                if (renamed.isPresent()) {
                    return findRejectionReason(container, intent, cause, renamed, newest, folders);
                }
                // A move continues after its version has become noncurrent, unless a hold applies.
                return holdReason(container, former.get(), cause);
            }
        }
        if (container.isEmpty() || candidate.isEmpty()) {
            return Optional.of("the version is gone");
        }
        Facts facts = folders.computeIfAbsent(cause, _ -> new FolderFacts(candidates, container.get(),
                newest.stream().map(PolicyVersion::policy).toArray(Policy[]::new))).of(candidate.get());
        return findRejectionReason(newest, container.get(),
                candidate.get(), facts, intent.movement(), cause,
                clock.instant());
    }

    private PolicyVersion routed(PolicyVersion version, ContainerEntry container) {
        return new PolicyVersion(version.policy().withDestinations(target -> versions.destination(container, target)),
                version.number());
    }

    /**
     * Why a rule's movement is not committed, if it is not.
     *
     * @param version of the rule's policy that is in force, or would be after a change that is planned
     */
    public static Optional<String> findRejectionReason(Optional<PolicyVersion> version, ContainerEntry container,
            Candidate candidate, Facts facts, Movement movement, Cause.ByRule cause, Instant now) {
        if (version.isEmpty()) {
            return Optional.of("policy " + cause.policy() + " is no longer in force");
        }
        if (!GovernedContainers.governs(version.get(), container)) {
            return Optional.of("policy " + cause.policy() + " no longer applies to " + container.name());
        }
        Instant instant = cause.instant().isAfter(now) ? cause.instant() : now;
        Optional<Instant> stays = candidate.stays().filter(instant::isBefore);
        if (movement instanceof Movement.Tier && stays.isPresent()) {
            return Optional.of(IntentCounts.STAY_REASON_PREFIX + "; it stays here "
                    + (stays.get().equals(Transitions.FOREVER) ? "for good" : "until " + stays.get()));
        }
        Verdict verdict = verdict(version.get(), facts, cause, now);
        return verdict.action().equals(Optional.of(toAction(movement)))
                ? Optional.empty()
                : Optional.of("policy " + cause.policy() + ", version " + version.get().number() + ", now says "
                        + verdict.action().map(Object::toString).orElse("that the object stays"));
    }

    private Optional<String> holdReason(Optional<ContainerEntry> container, Candidate former, Cause.ByRule cause)
            throws ObjectStoreException {
        Optional<PolicyVersion> version = versions.newest(cause.policy());
        Optional<Rank> place = container.isPresent()
                ? candidates.versionPosition(container.get().ref(), former.generation().key(),
                        former.generation().version())
                : Optional.empty();
        return version.isPresent() && place.isPresent() && Evaluator.evaluateAtCommit(version.get(),
                new FolderFacts(candidates, container.orElseThrow(), version.get().policy()).of(former)
                        .withRank(place.get()),
                clock.instant(),
                cause.instant())
                .action().filter(Action.Hold.class::isInstance).isPresent()
                        ? Optional.of("policy " + cause.policy() + " now holds this version")
                        : Optional.empty();
    }

    /** The intent's version if it is current, under the key that it has now. */
    private Optional<Candidate> currentVersion(Intent intent) throws ObjectStoreException {
        Optional<Intent.Generation> version = candidates
                .findVersion(intent.container(), intent.generation().key(), intent.generation().version())
                .map(Candidate::generation);
        return version.isEmpty()
                ? Optional.empty()
                : candidates.current(intent.container(), version.get().key())
                        .filter(candidate -> candidate.generation().equals(version.get()));
    }

    private static Verdict verdict(PolicyVersion version, Facts facts,
            Cause.ByRule cause, Instant now) {
        // A move that frees space is completed even if the pressure has ended.
        PolicyVersion policyByCause = new PolicyVersion(version.policy().withActiveCapacityRules(Set.of(cause.rule())),
                version.number());
        return Evaluator.evaluateAtCommit(policyByCause, facts, now, cause.instant());
    }

    private static Action toAction(Movement movement) {
        return switch (movement) {
            case Movement.Tier tier -> new Action.Tier(tier.target(), tier.keepLocal());
            case Movement.Recall _ -> new Action.Recall();
        };
    }
}
