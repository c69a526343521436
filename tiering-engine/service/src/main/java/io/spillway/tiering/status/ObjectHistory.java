package io.spillway.tiering.status;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Grade;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.RemoteObjects.Proof;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Answer;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Copy;
import io.spillway.cluster.api.transition.TransitionState.Released;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Explanation;
import io.spillway.policy.evaluation.Explanation.Explained;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.lifecycle.LifecyclePolicy;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.price.Money;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.plan.PolicyPlan;
import io.spillway.tier.run.FolderFacts;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.Spending.WaitReason;
import io.spillway.tiering.policy.BucketLifecycles;
import io.spillway.tiering.policy.PolicyRegistry;

/** Explains an object's current location, and what its policies will do next. */
public final class ObjectHistory {
    private static final int MAX_EXPIRED_SHOWN = 20;
    /** Several delete markers may precede the newest real version. */
    private static final int MAX_VERSIONS_SCANNED = 100;

    private final Directory directory;
    private final Candidates candidates;
    private final Transitions transitions;
    private final RemoteObjects objects;
    private final History histories;
    private final PolicyRegistry policies;
    private final TieringEngine engine;
    private final TierStatistics statistics;
    private final Clock clock;

    public ObjectHistory(Directory directory, Candidates candidates, Transitions transitions, RemoteObjects objects,
            History histories, PolicyRegistry policies, TieringEngine engine, TierStatistics statistics, Clock clock) {
        this.directory = directory;
        this.candidates = candidates;
        this.transitions = transitions;
        this.objects = objects;
        this.histories = histories;
        this.policies = policies;
        this.engine = engine;
        this.statistics = statistics;
        this.clock = clock;
    }

    /**
     * The tiering status of one object version.
     *
     * @param latest its most recent intent
     * @param verification its last verification; empty if it is in no target
     * @param stays until when it is pinned after a recall or an undelete
     * @param outlook the evaluation of the bucket's policy, if any
     * @param lifecycle the evaluation of the bucket's S3 lifecycle, if any
     * @param readCost the maximum cost of a read; empty if it is local or unpriced
     * @param deleted the delete marker that hides it, if any
     * @param expired the key's expired versions that can be recovered
     * @param holdingSite the other site, if it still has the last expired version
     */
    public record ObjectStatus(Optional<Intent> latest, Optional<LastVerification> verification,
            Optional<Instant> stays,
            Optional<PolicyEvaluation> outlook,
            Optional<PolicyEvaluation> lifecycle, Optional<Cost> readCost, Optional<Deletion> deleted,
            List<Expired> expired, Optional<String> holdingSite, Optional<PolicyEvaluation> capacity) {}

    /**
     * The last verification of a remote object.
     *
     * @param listed when a listing last found it with the right length
     */
    public record LastVerification(Proof proof, Optional<Instant> listed) {}

    /**
     * A delete marker.
     *
     * @param behind the version that clients see again once it is removed
     */
    public record Deletion(DeleteMarker marker, Optional<VersionId> behind) {}

    public record Cost(Money money, String currency) {}

    /**
     * A policy's evaluation of an object.
     *
     * @param ruleNow the rule that applies now, if any
     * @param next the next rule to apply, and when; empty if none will
     * @param alreadyApplied whether the object is already where that rule puts it
     * @param waits why and until when the move is delayed; empty if it can start
     */
    public record PolicyEvaluation(PolicyVersion policy, Instant now, Optional<String> ruleNow, Optional<Due> next,
            boolean alreadyApplied, Optional<WaitReason> waits, List<Reason> reasons) {}

    /** A rule and each part of its condition with its value. */
    public record Reason(Rule rule, Explained condition) {}

    /** An object, and the next thing that its policy does to it; empty if that is nothing. */
    public record ListedObject(Candidate object, Optional<Due> next, boolean lost) {}

    /** A page of objects in key order, with the cursor of the next page, if any. */
    public record Listing(List<ListedObject> objects, Optional<ObjectKey> next) {}

    /** Lists a namespace's buckets in name order, starting after {@code after}. */
    public List<ContainerEntry> buckets(NamespaceName namespace, Optional<ContainerName> after, int limit)
            throws ObjectStoreException {
        List<ContainerEntry> page = new ArrayList<>();
        GovernedContainers.forEach(candidates, bucket -> namespace.contains(bucket.account()), after,
                bucket -> page.add(bucket) && page.size() < limit);
        return page;
    }

    /** Lists the objects under a prefix, starting after {@code after}. */
    public Listing list(ContainerName bucket, String prefix, Optional<ObjectKey> after, int limit)
            throws ObjectStoreException {
        ContainerRef ref = find(bucket);
        ContainerEntry container = candidates.container(ref)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket));
        Optional<PolicyVersion> policy = policies.governingPolicy(container.account().value(), bucket.value());
        Instant now = clock.instant();
        var filter = new CandidateFilter.Matching(new Predicate.KeyStartsWith(prefix), now);
        List<Candidate> found = new ArrayList<>();
        Optional<ObjectKey> behind = after;
        // One more than wanted tells whether there are more.
        while (found.size() <= limit) {
            List<Candidate> page = candidates.page(ref, filter, behind, limit + 1 - found.size());
            if (page.isEmpty()) {
                break;
            }
            page.stream().filter(object -> object.generation().key().value().startsWith(prefix)).forEach(found::add);
            behind = Optional.of(page.getLast().generation().key());
        }
        List<Candidate> shown = found.subList(0, Math.min(limit, found.size()));
        return new Listing(
                listed(container, policy, shown, now),
                found.size() > limit ? Optional.of(shown.getLast().generation().key()) : Optional.empty());
    }

    private List<ListedObject> listed(ContainerEntry container, Optional<PolicyVersion> policy, List<Candidate> page,
            Instant now) throws ObjectStoreException {
        FolderFacts folders = folders(container, policy);
        List<ListedObject> listed = new ArrayList<>();
        for (Candidate object : page) {
            Facts facts = folders.of(object);
            listed.add(
                    new ListedObject(object, policy.flatMap(version -> PolicyPlan.nextAction(version.policy(), facts,
                            object, now))
                            .filter(due -> !isAlreadyApplied(object, due.then())),
                            statistics.isLost(container.ref(), object)));
        }
        return listed;
    }

    private FolderFacts folders(ContainerEntry container, Optional<PolicyVersion> policy) {
        return new FolderFacts(candidates, container,
                policy.stream().map(PolicyVersion::policy).toArray(Policy[]::new));
    }

    public BucketIndex index(ContainerName bucket) throws ObjectStoreException {
        return new BucketIndex(directory, bucket, clock);
    }

    /**
     * What a bucket keeps of deleted objects.
     *
     * @param history zero without one
     * @param versionsExpire whether a rule may expire noncurrent versions
     */
    public record Keeping(Versioning versioning, boolean objectLock, Duration history, boolean versionsExpire) {}

    public Keeping keeping(BucketIndex index) throws ObjectStoreException {
        ContainerRef bucket = index.bucket().ref();
        var container = new ContainerEntry(bucket, index.bucket().account(), index.bucket().name());
        boolean versionsExpire = Stream
                .of(policies.governingPolicy(container.account().value(), container.name().value()),
                        policies.lifecycles().of(container, LifecyclePolicy.midnight(clock.instant())))
                .flatMap(Optional::stream).flatMap(version -> version.policy().rules().stream())
                .anyMatch(rule -> rule.then() instanceof Action.Expire && rule.when().dependsOnVersionPosition());
        return new Keeping(directory.versioning(bucket), directory.objectLockSettings(bucket).isPresent(),
                histories.state(bucket).keep(), versionsExpire);
    }

    /** @param bytes by target, and under the empty name those with a local copy; without the lost ones */
    public record Total(long objects, Map<String, Long> bytes, long lostBytes, boolean complete) {}

    /** Sums the current objects under a prefix, until it has passed the limit or the deadline. */
    public Total total(BucketIndex index, String prefix, long limit, Instant deadline) throws ObjectStoreException {
        var filter = new CandidateFilter.Matching(new Predicate.KeyStartsWith(prefix), clock.instant());
        Map<String, Long> bytes = new TreeMap<>();
        long objects = 0;
        long lostBytes = 0;
        boolean anyLost = statistics.mayCountLostObjects();
        Optional<ObjectKey> behind = Optional.empty();
        do {
            List<Candidate> page = candidates.page(index.bucket().ref(), filter, behind,
                    Math.clamp(limit - objects, 1, ListRequest.MAX_LIMIT));
            if (page.isEmpty()) {
                return new Total(objects, bytes, lostBytes, true);
            }
            for (Candidate object : page) {
                if (object.generation().key().value().startsWith(prefix)) {
                    objects++;
                    if (anyLost && statistics.isLost(index.bucket().ref(), object)) {
                        lostBytes += object.generation().length();
                    } else {
                        bytes.merge(object.local() ? "" : object.target().orElse(""), object.generation().length(),
                                Long::sum);
                    }
                }
            }
            behind = Optional.of(page.getLast().generation().key());
        } while (objects <= limit && clock.instant().isBefore(deadline));
        return new Total(objects, bytes, lostBytes, false);
    }

    /** The location and next step of a current object; empty if it has been deleted. */
    public Optional<ListedObject> locate(BucketIndex index, ObjectKey key) throws ObjectStoreException {
        var container = new ContainerEntry(index.bucket().ref(), index.bucket().account(), index.bucket().name());
        Optional<PolicyVersion> policy = policies.governingPolicy(container.account().value(),
                container.name().value());
        return listed(container, policy, candidates.current(container.ref(), key).stream().toList(), clock.instant())
                .stream().findFirst();
    }

    /** @param version the current one if it is empty */
    public ObjectStatus of(ContainerName bucket, ObjectKey key, Optional<VersionId> version)
            throws ObjectStoreException {
        ContainerRef ref = find(bucket);
        Optional<ContainerEntry> container = candidates.container(ref);
        Optional<Candidate> candidate = version.isPresent()
                ? candidates.findVersion(ref, key, version.get())
                : candidates.current(ref, key);
        Optional<Rank> place = version.isPresent()
                ? candidates.versionPosition(ref, key, version.get())
                : Optional.of(Rank.CURRENT);
        List<Expired> expired = expired(ref, key);
        if (container.isEmpty() || candidate.isEmpty() || place.isEmpty()) {
            Optional<Deletion> deletion = deletion(ref, key, version);
            return new ObjectStatus(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    deletion, expired, siteHoldingExpired(ref, key, expired, deletion.flatMap(Deletion::behind)),
                    Optional.empty());
        }
        Optional<PolicyVersion> governing = policies.governingPolicy(container.get().account().value(), bucket.value());
        Facts facts = folders(container.get(), governing).of(candidate.get()).withRank(place.get());
        Optional<Intent> latest = transitions.latest(ref, candidate.get().generation())
                .map(engine.committer()::withGrace);
        Optional<PolicyVersion> capacity = policies.capacityPolicyFor(container.get().account().value(),
                bucket.value());
        return new ObjectStatus(latest,
                objects.findByVersion(ref, candidate.get().generation().version())
                        .map(held -> new LastVerification(lastVerification(held, latest),
                                engine.auditor().lastListedAt(held))),
                candidate.get().stays().filter(clock.instant()::isBefore),
                governing.isPresent()
                        ? Optional.of(evaluate(governing.get(), ref, facts, candidate.get(), clock.instant()))
                        : Optional.empty(),
                lifecycle(container.get(), facts, candidate.get()),
                candidate.get().target().filter(_ -> !candidate.get().local()).flatMap(policies::price)
                        .map(price -> new Cost(price.tariff().singleReadCost(candidate.get().generation().length()),
                                price.currency())),
                Optional.empty(), expired, siteHoldingExpired(ref, key, expired, version),
                capacity.isEmpty()
                        ? Optional.empty()
                        : Optional.of(evaluate(capacity.get(), ref,
                                folders(container.get(), capacity).of(candidate.get()).withRank(place.get()),
                                candidate.get(), clock.instant())));
    }

    /** A release verifies the checksum again, but records that only in its intent. */
    private static Proof lastVerification(Held held, Optional<Intent> latest) {
        return latest.isPresent() && latest.get().state() instanceof Released released
                && released.remote().equals(held.object()) && held.proof().doubt().isEmpty()
                && released.evidence().at().isAfter(held.proof().at())
                        ? new Proof(Grade.DIGEST, released.evidence().at(), Optional.empty())
                        : held.proof();
    }

    private Optional<Deletion> deletion(ContainerRef ref, ObjectKey key, Optional<VersionId> version)
            throws ObjectStoreException {
        Optional<DeleteMarker> marker = directory.findDeleteMarker(ref, key, version);
        if (marker.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Deletion(marker.get(), newestHiddenVersion(ref, key)));
    }

    /** The latest version of a deleted object, if its bucket has one. */
    public Optional<VersionId> newestHiddenVersion(ContainerRef ref, ObjectKey key) throws ObjectStoreException {
        // The key itself is the first of those that begin with it.
        return directory.versions(ref, new VersionListRequest(key.value(), "", "", Optional.empty(),
                MAX_VERSIONS_SCANNED)).entries()
                .stream().filter(entry -> entry.key().equals(key) && entry instanceof VersionListing.Version)
                .map(VersionListing.Entry::id).findFirst();
    }

    private List<Expired> expired(ContainerRef ref, ObjectKey key) throws ObjectStoreException {
        return engine.directory().expiry().listExpired(ref, key.value(), Optional.empty(), MAX_EXPIRED_SHOWN).stream()
                .filter(gone -> gone.key().equals(key)).toList();
    }

    /**
     * The other site, if it has what expired last, and no delete from here reaches it.
     *
     * @param behind what stands behind a delete marker that the rule has made
     */
    private Optional<String> siteHoldingExpired(ContainerRef ref, ObjectKey key, List<Expired> expired,
            Optional<VersionId> behind)
            throws ObjectStoreException {
        Optional<String> site = expired.isEmpty()
                ? Optional.empty()
                : candidates.container(ref).flatMap(bucket -> policies.otherSite(bucket.name().namespace()));
        Optional<VersionId> last = site.isEmpty()
                ? Optional.empty()
                : expired.getLast().marked() ? behind : Optional.of(expired.getLast().version());
        Optional<ObjectVersion> gone = last.isEmpty()
                ? Optional.empty()
                : directory.findIncludingExpired(ref, key,
                        last.get());
        return site.filter(name -> gone.isPresent() && siteHasVersion(name, ref, new Generation(key,
                gone.get().version(),
                gone.get().head().size(), gone.get().digest())));
    }

    private boolean siteHasVersion(String site, ContainerRef ref, Generation version) {
        return checkSiteReplica(site, ref, version) instanceof Answer.Checked looked && looked.copies()
                .equals(List.of(Copy.WHOLE));
    }

    /**
     * Checks for the version's site replica. It returns at once, because only a policy run makes the other site read
     * the replica.
     */
    private Answer checkSiteReplica(String site, ContainerRef ref, Generation version) {
        return engine.siteReplicas().verifyReplicas(site, ref, List.of(version), version.length());
    }

    private ContainerRef find(ContainerName bucket) throws ObjectStoreException {
        return directory.findContainer(bucket)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket)).ref();
    }

    /** Evaluates the lifecycle as of midnight, but explains its conditions with the object's current age. */
    private Optional<PolicyEvaluation> lifecycle(ContainerEntry container, Facts facts, Candidate candidate)
            throws ObjectStoreException {
        Instant midnight = LifecyclePolicy.midnight(clock.instant());
        Optional<PolicyVersion> version = policies.lifecycles().of(container, midnight);
        if (version.isEmpty()) {
            return Optional.empty();
        }
        PolicyEvaluation exact = evaluate(version.get(), container.ref(), facts, candidate, midnight);
        return Optional.of(new PolicyEvaluation(exact.policy(), exact.now(), exact.ruleNow(),
                exact.next().map(due -> new Due(due.at().isBefore(Instant.EPOCH)
                        ? due.at()
                        : LifecyclePolicy.nextMidnight(due.at()), due.rule(), due.then())),
                exact.alreadyApplied(), exact.waits(), reasons(version.get(), facts, clock.instant())));
    }

    private PolicyEvaluation evaluate(PolicyVersion version, ContainerRef container, Facts facts, Candidate candidate,
            Instant now) throws ObjectStoreException {
        Verdict verdict = Evaluator.evaluate(version, facts, now);
        Optional<String> rule = switch (verdict) {
            case Verdict.Stay _ -> Optional.empty();
            case Verdict.Apply apply -> Optional.of(apply.rule());
        };
        Optional<Due> next = PolicyPlan.nextAction(version.policy(), facts, candidate, now);
        Optional<WaitReason> spared = next.filter(due -> due.then() instanceof Action.Expire)
                .flatMap(due -> lockDelay(facts, candidate, now).or(() -> siteReplicaDelay(container, candidate, due,
                        now)));
        boolean alreadyApplied = next.isPresent() && isAlreadyApplied(candidate, next.get().then());
        return new PolicyEvaluation(version, now, rule, next, alreadyApplied,
                spared.isPresent() || alreadyApplied ? spared : moveDelay(version.policy(), next), reasons(version,
                        facts, now));
    }

    private static List<Reason> reasons(PolicyVersion version, Facts facts, Instant now) {
        return version.policy().rules().stream().map(each -> new Reason(each, Explanation.of(each, facts, now)))
                .toList();
    }

    /**
     * Returns why a lock delays expiry. A locked current version can get a delete marker, but a noncurrent one must
     * stay.
     */
    private static Optional<WaitReason> lockDelay(Facts facts, Candidate candidate, Instant now) {
        return Optional.of(candidate.lockedUntil()).filter(until -> until.isAfter(now) && !facts.place().isCurrent())
                .map(until -> new WaitReason("the version is locked",
                        Optional.of(until).filter(end -> !end.equals(Instant.MAX))));
    }

    /** Returns why expiry is delayed if the rule requires a site replica. */
    private Optional<WaitReason> siteReplicaDelay(ContainerRef container, Candidate candidate, Due due, Instant now) {
        if (!(due.then() instanceof Action.Expire(Optional<String> site)) || site.isEmpty() || due.at().isAfter(now)) {
            return Optional.empty();
        }
        return switch (checkSiteReplica(site.get(), container, candidate.generation())) {
            case Answer.Wait(String reason) -> Optional.of(new WaitReason(reason, Optional.empty()));
            case Answer.Checked looked -> looked.copies().stream().filter(copy -> copy != Copy.WHOLE)
                    .map(copy -> new WaitReason(copy.describeAtSite(site.get()), Optional.empty())).findFirst();
        };
    }

    /** Returns why the next move is delayed, starting with causes that an operator controls. */
    private Optional<WaitReason> moveDelay(Policy policy, Optional<Due> next) throws ObjectStoreException {
        if (policies.isPaused(policy.name())) {
            String commands = BucketLifecycles.isLifecyclePolicy(policy.name())
                    ? String.join(", and ", policies.lifecycles().resumeCommands(policy.name()))
                    : "spillway policy resume " + policy.name();
            return Optional.of(new WaitReason("policy " + policy.name() + " is paused; resume it with: " + commands,
                    Optional.empty()));
        }
        if (next.filter(due -> due.then() instanceof Action.Store).isPresent()) {
            // The run itself changes a storage policy: no window and no budget holds that back.
            return Optional.empty();
        }
        Optional<String> emptied = next.map(Due::then).filter(Action.Tier.class::isInstance)
                .map(action -> ((Action.Tier) action).target()).filter(policies.targets()::isBeingEvacuated);
        if (emptied.isPresent()) {
            return Optional.of(new WaitReason("target " + emptied.get()
                    + " is being emptied, and takes nothing new; name another one in the policy", Optional.empty()));
        }
        Optional<WaitReason> target = next.map(Due::then).filter(Action.Tier.class::isInstance)
                .flatMap(action -> engine.alarms().stream()
                        .filter(alarm -> concernsTarget(alarm, (Action.Tier) action))
                        .findFirst())
                .map(alarm -> new WaitReason(alarm.subject() + " is " + alarm.message(), Optional.empty()));
        Optional<WaitReason> alarmOrBudget = target.or(() -> next.map(Due::then).filter(Action.Tier.class::isInstance)
                .flatMap(action -> engine.runs().waitReason(((Action.Tier) action).target())));
        return alarmOrBudget.isPresent() ? alarmOrBudget : engine.runs().waitReason(policy);
    }

    /** A pair waits for each of its targets. */
    private static boolean concernsTarget(Alarm alarm, Action.Tier action) {
        return alarm.about().equals(AlarmKind.TARGET.of(action.target()))
                || action.targets().stream().anyMatch(target -> alarm.about().equals(AlarmKind.TARGET.of(target)));
    }

    private static boolean isAlreadyApplied(Candidate candidate, Action wanted) {
        return switch (wanted) {
            case Action.Tier tier -> candidate.target().equals(Optional.of(tier.target()));
            case Action.Store(String storagePolicy) -> candidate.storagePolicy()
                    .filter(has -> has.value().equals(storagePolicy)).isPresent();
            case Action.Recall _ -> candidate.target().isEmpty();
            case Action.Expire _ -> false;
            case Action.Hold _,Action.Leave _,Action.Retain _ -> true;
        };
    }
}
