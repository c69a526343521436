package io.spillway.tiering.policy;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.policy.CapacityPolicy;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker.LoadedPolicy;
import io.spillway.policy.language.TargetPrices;
import io.spillway.policy.scope.Scope;
import io.spillway.policy.yaml.Problem;
import io.spillway.tier.run.PolicyVersions;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.targets.TargetRequest;

/** The policies of the namespace, compiled. */
public final class PolicyRegistry implements PolicyVersions {
    private final PolicyRecords records;
    private final TargetRecords targets;
    private final PriceCatalog prices;
    private final PolicyTargets destinations;
    private final BucketLifecycles lifecycles;
    private final RegistryDirectory directory;
    private final PolicyCompiler compiler;
    private final RuleLimits limits;
    /** Caches the newest compiled version of each policy. */
    private final Map<String, PolicyVersion> compiled = new ConcurrentHashMap<>();
    private final Map<String, String> frozen = new ConcurrentHashMap<>();

    /**
     * @param storageClasses the targets that stand for storage classes of S3, by the name of the class
     * @param storagePolicies that rules may name
     */
    public PolicyRegistry(PolicyRecords records, TargetRecords targets, PriceCatalog prices,
            Map<String, String> storageClasses, Function<NamespaceName, Set<String>> storagePolicies,
            RegistryDirectory directory, Candidates candidates, Duration longestRetention, Clock clock) {
        this.limits = new RuleLimits(candidates, longestRetention);
        this.directory = directory;
        this.destinations = new PolicyTargets(targets, prices, storageClasses);
        this.lifecycles = new BucketLifecycles(directory, candidates, this, records, clock);
        this.compiler = new PolicyCompiler(targets, storagePolicies);
        this.records = records;
        this.targets = targets;
        this.prices = prices;
    }

    public BucketLifecycles lifecycles() {
        return lifecycles;
    }

    public PolicyTargets targets() {
        return destinations;
    }

    public RuleLimits limits() {
        return limits;
    }

    public int count() {
        return records.list().size();
    }

    /** Validates a policy's text against the current targets and storage policies. */
    public CheckResult check(NamespaceName namespace, String text) {
        return check(namespace, text, Set.of(), prices);
    }

    /** Validates a policy's text as if the additional targets existed, using the given prices. */
    public CheckResult check(NamespaceName namespace, String text, Set<String> more, TargetPrices with) {
        CheckResult result = compiler.check(namespace, text, more, with);
        return result instanceof CheckResult.Accepted(Policy policy)
                ? new CheckResult.Accepted(withOffSiteMirrors(policy))
                : result;
    }

    /** Returns why this release would freeze a stored policy; nothing if it would not. */
    List<Problem> problemsOfStored(PolicyRecord record) {
        return compiler.reread(record, prices) instanceof LoadedPolicy.Frozen(_, var problems) ? problems : List.of();
    }

    @Override
    public String destination(ContainerEntry bucket, String target) {
        return isAtSite(target)
                ? governingPolicy(bucket.account().value(), bucket.name().value())
                        .flatMap(version -> offSiteProtection(version.policy()))
                        .map(offSite -> mirrored(target, offSite)).orElse(target)
                : target;
    }

    /** Writes the mirrors of {@link #destination} into a policy's own rules, so that plans and bills show them. */
    private Policy withOffSiteMirrors(Policy policy) {
        return offSiteProtection(policy).map(offSite -> policy.withDestinations(
                target -> TargetRecords.members(target).size() == 1 && isAtSite(target)
                        ? mirrored(target, offSite)
                        : target))
                .orElse(policy);
    }

    private Optional<String> offSiteProtection(Policy policy) {
        return policy.protect().target().filter(target -> !isAtSite(target));
    }

    /** A version has two remote copies at most, so the off-site one replaces the second of a pair. */
    private static String mirrored(String target, String offSite) {
        return Action.Tier.toPair(List.of(TargetRecords.members(target).getFirst(), offSite), Duration.ZERO).target();
    }

    /** Returns whether the target, or each of a pair, would be lost with this site. */
    public boolean isAtSite(String target) {
        return TargetRequest.isAtSite(targets, target);
    }

    /**
     * Activates a validated policy.
     *
     * @throws TierException if {@link #activationProblem} finds a problem
     */
    public PolicyVersion register(Policy policy, String text) throws TierException {
        return register(policy, text, Set.of());
    }

    /** @param yielding the policies that the caller changes next, so that they no longer overlap this one */
    synchronized PolicyVersion register(Policy policy, String text, Set<String> yielding) throws TierException {
        Optional<String> obstacle = activationProblem(policy, yielding);
        if (obstacle.isPresent()) {
            throw new TierException(obstacle.get());
        }
        PolicyRecord record = records.register(policy.name(), text);
        // A planned policy embeds the holds of others and the locations of targets at planning time.
        PolicyVersion version = policy.applies().capacityOverlay() || policy.protect().target().isPresent()
                ? compile(record)
                : new PolicyVersion(policy, record.number());
        compiled.put(policy.name(), version);
        frozen.remove(policy.name());
        // Only idle policies of the primary can overlap, and this site's own wins.
        overlapping(policy).stream().filter(other -> !yielding.contains(other)).forEach(this::remove);
        return withInheritedHolds(withOffSiteMirrors(version));
    }

    /**
     * Puts the other site's policy in force. If this site refuses its text, it is frozen and still holds its buckets.
     */
    synchronized void adopt(String name, String text) throws StateTable.Overridden {
        SyncRecord sync = syncRecord(name);
        for (String other : overlapping(
                compiler.reread(new PolicyRecord(name, 0, text, Instant.EPOCH), prices).policy())) {
            // An overlapping policy that is itself replicated is about to be updated or removed.
            if (!sync.isShared(StateKind.POLICIES, other)) {
                throw new StateTable.Overridden(
                        "the other site's own policy " + other + " governs some of its buckets");
            }
        }
        frozen.remove(name);
        compiled.put(name, compile(records.register(name, text)));
    }

    private List<String> overlapping(Policy policy) {
        return inForce().stream().map(PolicyVersion::policy)
                .filter(other -> !other.name().equals(policy.name())
                        && policy.applies().overlapWith(other.applies()).isPresent())
                .map(Policy::name).toList();
    }

    /** The version that a text would be, for a plan that changes nothing. */
    public PolicyVersion previewVersion(Policy policy) {
        return withInheritedHolds(new PolicyVersion(policy, records.activeVersion(policy.name())
                .map(PolicyRecord::number).orElse(0L) + 1));
    }

    /** Ends a policy; moves that it has planned and that are not committed are given up. */
    public synchronized void remove(String policy) {
        records.remove(policy);
        compiled.remove(policy);
        frozen.remove(policy);
    }

    /** Whether this release refuses the text of the policy in force. */
    @Override
    public boolean isFrozen(String policy) {
        return newest(policy).isPresent() && frozen.containsKey(policy);
    }

    @Override
    public Optional<PolicyVersion> version(String policy, long number) {
        Optional<PolicyVersion> newest = newest(policy).filter(version -> version.number() == number);
        return newest.isPresent()
                ? newest
                : records.find(policy, number).map(record -> new PolicyVersion(
                        compiler.reread(record, prices).policy(), number));
    }

    /** Returns why a valid policy cannot be activated now, with the remedy. */
    public Optional<String> activationProblem(Policy policy) {
        return activationProblem(policy, Set.of());
    }

    /** @param yielding the policies that change together with this one, and whose present buckets it may take over */
    public Optional<String> activationProblem(Policy policy, Set<String> yielding) {
        return overlapProblem(policy, yielding).or(() -> unknownSiteProblem(policy)).or(() -> protectionProblem(policy))
                .or(() -> siteOnlyPairProblem(policy)).or(() -> formatLevelProblem(policy))
                .or(() -> limits.activationProblem(policy));
    }

    private Optional<String> siteOnlyPairProblem(Policy policy) {
        return offSiteProtection(policy).flatMap(offSite -> policy.rules().stream()
                .filter(rule -> rule.then() instanceof Action.Tier tier && tier.targets().size() > 1
                        && isAtSite(tier.target()))
                .findFirst().map(rule -> ("rule \"%s\" tiers to two targets at this site, which leaves no room for the"
                        + " off-site copy in target %s; name only one of them, or declare one off-site with: spillway"
                        + " target off-site NAME").formatted(rule.name(), offSite)));
    }

    private Optional<String> formatLevelProblem(Policy policy) {
        try {
            if (policy.rules().stream()
                    .anyMatch(rule -> rule.then() instanceof Action.Hold hold && hold.copy().isPresent())) {
                directory.levels().require(FormatFeature.HOLD_COPIES, "\"copy\" in a hold");
            }
            return Optional.empty();
        } catch (ObjectStoreException.UpgradeUnfinished e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> protectionProblem(Policy policy) {
        String protects = "policy " + policy.name() + " would protect to target ";
        return policy.protect().target().filter(prices::isArchive)
                .map(target -> protects + target + ", whose class is an archive: a restore would wait hours for every"
                        + " object; name a target that can be read at once")
                .or(() -> policy.protect().target().filter(destinations::isBeingEvacuated)
                        .map(target -> protects + target + ", which is being emptied; name another target, or keep"
                                + " this one with: spillway job cancel evacuation:" + target));
    }

    /** The name of the other site, if there is one. */
    public Optional<String> otherSite(NamespaceName namespace) {
        return directory.site(namespace).map(SealedSite::name);
    }

    private SyncRecord syncRecord(String policy) {
        return new SyncRecord(directory, NamespaceName.of(policy));
    }

    /** A policy that came from the other site names this one. It keeps the buckets replicated after a promotion. */
    private boolean namesEitherSite(Policy policy, String named, String otherSite) {
        return named.equals(otherSite) || syncRecord(policy.name()).find(SyncRecord.OWN_NAME)
                .equals(Optional.of(named));
    }

    private boolean replicatesTo(Policy policy, String site) {
        return policy.replicate().filter(named -> namesEitherSite(policy, named, site)).isPresent();
    }

    /** Whether the bucket's policy replicates it to the site. */
    public boolean isReplicated(String account, String container, String site) {
        return governingPolicy(account, container).filter(version -> replicatesTo(version.policy(), site))
                .isPresent();
    }

    Optional<String> unknownSiteProblem(Policy policy) {
        Map<String, String> named = new LinkedHashMap<>();
        policy.replicate().ifPresent(site -> named.put(site, "\"replicate: " + site + "\""));
        for (Rule rule : policy.rules()) {
            if (rule.then() instanceof Action.Expire(Optional<String> site) && site.isPresent()) {
                named.putIfAbsent(site.get(), "\"requires: { site: " + site.get() + " }\" in rule " + rule.name());
            }
        }
        Optional<String> known = named.isEmpty() ? Optional.empty() : otherSite(NamespaceName.of(policy.name()));
        return named.keySet().stream().filter(site -> known.filter(other -> namesEitherSite(policy, site, other))
                .isEmpty())
                .findFirst()
                .map(site -> "policy %s says %s, and there is no site %s; ".formatted(policy.name(), named.get(site),
                        site)
                        + known.map(other -> "the other site is called " + other)
                                .orElse("add it first, with: spillway site add " + site
                                        + " --endpoint URL --invitation TOKEN"));
    }

    /** Which other policy governs a container that this one would, and what to do; a bucket has one policy. */
    private Optional<String> overlapProblem(Policy policy, Set<String> yielding) {
        if (NamespaceName.local(policy.name()).equals(BucketLifecycles.NAME)) {
            return Optional.of("policy " + BucketLifecycles.NAME
                    + " would have the name of what S3 clients set for their buckets; choose another name");
        }
        for (PolicyRecord other : records.list()) {
            Optional<Scope.Overlap> meet = other.policy().equals(policy.name()) || yielding.contains(other.policy())
                    || syncRecord(other.policy()).isIdle(StateKind.POLICIES, other.policy())
                            ? Optional.empty()
                            : newest(other.policy())
                                    .flatMap(known -> policy.applies().overlapWith(known.policy().applies()));
            if (meet.isPresent()) {
                return Optional
                        .of("policy %s would govern buckets %s of account %s, and policy %s, version %d, governs %s"
                                .formatted(policy.name(), meet.get().mine(), meet.get().account(), other.policy(),
                                        other.number(), meet.get().theirs())
                                + "; a bucket has one " + (policy.applies().capacityOverlay() ? "capacity " : "")
                                + "policy: put the rules into that one, or narrow \"applies\" of either");
            }
        }
        return Optional.empty();
    }

    @Override
    public Optional<MovePrice> price(String target) {
        return prices.movePrice(target);
    }

    @Override
    public Optional<PolicyVersion> governingPolicy(String account, String container) {
        return records.list().stream().map(PolicyRecord::policy).flatMap(policy -> asWritten(policy).stream())
                .filter(version -> !version.policy().applies().capacityOverlay()
                        && version.policy().applies().covers(account, container))
                .findFirst();
    }

    /** The capacity policy for all accounts that covers a bucket. */
    public Optional<PolicyVersion> capacityPolicyFor(String account, String container) {
        return inForce().stream().filter(
                version -> version.policy().applies().capacityOverlay() && version.policy().applies().covers(account,
                        container))
                .findFirst();
    }

    /** The policies in force that move objects to this target, keep a copy there, or protect to it. */
    public List<String> policiesUsing(String target) {
        return inForce().stream().map(PolicyVersion::policy)
                .filter(policy -> policy.targets().anyMatch(target::equals)).map(Policy::name).toList();
    }

    @Override
    public List<PolicyVersion> inForce() {
        return records.list().stream().flatMap(record -> newest(record.policy()).stream()).toList();
    }

    @Override
    public boolean isPaused(String policy) {
        return pausedSince(policy).isPresent();
    }

    /** A policy or S3 lifecycle that an operator has paused. */
    public record Paused(String what, Instant since) {}

    /** Returns all paused policies and S3 lifecycles. */
    public List<Paused> paused() {
        return Stream.concat(
                records.list().stream().map(PolicyRecord::policy).flatMap(policy -> pausedSince(policy).stream()
                        .map(since -> new Paused("policy " + policy, since))),
                lifecycles.pauses().stream()).toList();
    }

    /** Returns when the policy was paused, or empty if it is not paused. */
    Optional<Instant> pausedSince(String policy) {
        return policy.equals(BucketLifecycles.NAME) || BucketLifecycles.isLifecyclePolicy(policy)
                ? lifecycles.pausedSince(policy)
                : records.timing(policy).flatMap(PolicyRecords.Timing::paused);
    }

    /** Returns the active policies that are not paused. */
    public List<PolicyVersion> running() {
        return records.list().stream().filter(record -> !isPaused(record.policy()))
                .flatMap(record -> newest(record.policy()).stream()).toList();
    }

    @Override
    public Optional<PolicyVersion> newest(String policy) {
        return BucketLifecycles.isLifecyclePolicy(policy)
                ? lifecycles.newest(policy)
                : asWritten(policy)
                        .map(this::withInheritedHolds);
    }

    private PolicyVersion withInheritedHolds(PolicyVersion version) {
        return !version.policy().applies().capacityOverlay()
                ? version
                : new PolicyVersion(CapacityPolicy.yieldingTo(version.policy(),
                        records.list().stream().flatMap(record -> asWritten(record.policy()).stream())
                                .map(PolicyVersion::policy).toList()),
                        version.number());
    }

    private PolicyVersion withOffSiteMirrors(PolicyVersion version) {
        return version.policy().protect().target().isEmpty()
                ? version
                : new PolicyVersion(withOffSiteMirrors(version.policy()), version.number());
    }

    private Optional<PolicyVersion> asWritten(String policy) {
        return compiledVersion(policy).map(this::withOffSiteMirrors);
    }

    private Optional<PolicyVersion> compiledVersion(String policy) {
        Optional<PolicyRecord> record = records.activeVersion(policy);
        if (record.isEmpty()) {
            return Optional.empty();
        }
        PolicyVersion known = compiled.get(policy);
        if (known != null && known.number() == record.get().number()) {
            return Optional.of(known);
        }
        PolicyVersion version = compile(record.get());
        compiled.put(policy, version);
        return Optional.of(version);
    }

    /** A registered text has passed a check; one that this release refuses still holds what it governs. */
    private PolicyVersion compile(PolicyRecord record) {
        LoadedPolicy standing = compiler.reread(record, prices);
        if (standing instanceof LoadedPolicy.Frozen(_, var problems)) {
            frozen.put(record.policy(), "version " + record.number() + " is frozen, since this release refuses line "
                    + problems.getFirst().line() + ": " + problems.getFirst().message()
                    + ". Its buckets are held and nothing of them moves. Correct the file and put it in force again");
        }
        return new PolicyVersion(standing.policy(), record.number());
    }

    /** The policies in force that this release refuses, each with what an operator has to know. */
    public Map<String, String> frozen() {
        records.list().forEach(record -> newest(record.policy()));
        return Map.copyOf(frozen);
    }
}
