package io.spillway.policy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.FlagFact;
import io.spillway.policy.fact.Folder;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Pushdown;
import io.spillway.policy.scope.QualifiedName;
import io.spillway.policy.scope.Scope;

/**
 * A policy that passed its check.
 *
 * @param replicate the site that gets all its containers hold, if it names one
 * @param strict whether nothing in these containers passes an earlier change on its way to that site
 * @param run when it runs by the clock
 * @param window when its moves may begin
 * @param budget for the moves out
 * @param minStay how long an object stays here at least, after it was written or a rule brought it back; its rules say
 *     so too
 * @param brake the percentage of a bucket that may expire within 24 hours before a person is asked
 * @param rules in the order of the file; at least one, unless it protects
 */
public record Policy(String name, Scope applies, Optional<String> replicate, boolean strict, Schedule run,
        Window window,
        Budget budget, Duration minStay, int brake, Protection protect, List<Rule> rules) {
    /** The default is far above a normal day's expiries, and far below those of a mistaken rule. */
    public static final int DEFAULT_BRAKE_PERCENT = 10;
    /**
     * The name prefix of policies made from lifecycle configurations. They borrow the retention rules, but set no lock.
     */
    public static final String LIFECYCLE_PREFIX = "s3-lifecycle:";

    public Policy {
        rules = List.copyOf(rules);
        if (rules.isEmpty() && !protect.isOn()) {
            throw new IllegalArgumentException("policy \"" + name + "\" has no rule");
        }
    }

    /** A policy without protection. */
    public Policy(String name, Scope applies, Optional<String> replicate, boolean strict, Schedule run, Window window,
            Budget budget, Duration minStay, int brake, List<Rule> rules) {
        this(name, applies, replicate, strict, run, window, budget, minStay, brake, Protection.NONE, rules);
    }

    /** Returns a policy that holds every object in place. Site replication continues. */
    public static Policy holdAll(String name, Scope applies, Optional<String> replicate, boolean strict) {
        return new Policy(name, applies, replicate, strict, new Schedule.Every(Duration.ofDays(1)), Window.ALWAYS,
                Budget.NONE,
                Duration.ZERO, DEFAULT_BRAKE_PERCENT, List.of(new Rule("frozen", Predicate.always(),
                        new Action.Hold())));
    }

    /** The policy with a namespace's prefix on its name, its account and its targets. */
    public Policy qualified(String prefix) {
        List<Rule> moved = rules.stream().map(rule -> rule.then() instanceof Action.Tier(String target, Duration keep)
                ? new Rule(rule.name(), rule.when(), new Action.Tier(QualifiedName.of(prefix, target), keep),
                        rule.pressure())
                : rule).toList();
        return new Policy(prefix + name, new Scope(prefix + applies.account(), applies.containers(),
                applies.capacityOverlay()),
                replicate, strict,
                run, window, budget, minStay, brake, protect.qualified(prefix), moved);
    }

    /** The single targets that its rules and its protection write to. */
    public Stream<String> targets() {
        return Stream.concat(rules.stream().flatMap(
                rule -> rule.then() instanceof Action.Tier tier ? tier.targets().stream() : Stream.empty()),
                protect.target().stream()).distinct();
    }

    public Policy with(Protection other) {
        return new Policy(name, applies, replicate, strict, run, window, budget, minStay, brake, other, rules);
    }

    /** Returns the first hold rule that does not say whether {@code protect} may copy its objects. */
    public Optional<Rule> findAmbiguousHold() {
        return rules.stream().filter(rule -> protect.target().isPresent() && rule.then().equals(new Action.Hold()))
                .findFirst();
    }

    /** Returns this policy with the target of each tiering rule replaced. */
    public Policy withDestinations(UnaryOperator<String> destination) {
        return with(rule -> rule.then() instanceof Action.Tier(String target, Duration keep)
                ? new Rule(rule.name(), rule.when(), new Action.Tier(destination.apply(target), keep), rule.pressure())
                : rule);
    }

    /** Returns this policy with the named capacity rules active. */
    public Policy withActiveCapacityRules(Set<String> names) {
        return with(rule -> names.contains(rule.name()) ? rule.activated() : rule);
    }

    /** Returns this policy with each named rule restricted by its additional predicate. */
    public Policy narrowed(Map<String, Predicate> bounds) {
        return with(rule -> bounds.containsKey(rule.name())
                ? new Rule(rule.name(), Predicate.and(List.of(rule.when(), bounds.get(rule.name()))), rule.then(), rule
                        .pressure())
                : rule);
    }

    private Policy with(UnaryOperator<Rule> change) {
        List<Rule> changed = rules.stream().map(change).toList();
        // This runs for each object, and few policies have capacity rules.
        return changed.equals(rules)
                ? this
                : new Policy(name, applies, replicate, strict, run, window, budget, minStay, brake, protect, changed);
    }

    /** Whether every rule but the holds is false: then the policy leaves the object alone, held or not. */
    public boolean leavesAlone(MemoryEvaluation object) {
        return rules.stream().filter(rule -> !rule.isHold()).allMatch(rule -> rule.matches(object) == Truth.FALSE);
    }

    /** Every comparison with time that decides over current versions of one container, those of holds too. */
    public List<Predicate.ElapsedIs> timeConditions(String account, String container) {
        return rules.stream().flatMap(rule -> rule.when().inContainer(account, container).timeConditions())
                .filter(time -> time.fact() != ElapsedFact.NONCURRENT_AGE).distinct().toList();
    }

    /** Whether any rule asks for locks, which end without a change to the object. */
    public boolean dependsOnLocks() {
        return rules.stream().flatMap(rule -> rule.when().leaves()).anyMatch(Predicate.IsLocked.class::isInstance);
    }

    private Stream<Predicate> conditions() {
        return rules.stream().map(rule -> rule.pressure() == null ? rule.when() : rule.pressure().objects());
    }

    /** Whether any rule asks for {@linkplain Predicate#dependsOnDerivedFacts derived facts}. */
    public boolean dependsOnDerivedFacts() {
        return conditions().anyMatch(Predicate::dependsOnDerivedFacts);
    }

    /** Whether objects can become due at times that no index of a bucket shows, such as the end of a lock. */
    public boolean needsFullScans() {
        return dependsOnLocks() || dependsOnDerivedFacts()
                || rules.stream().filter(Rule::retains).count() > 1
                || retains() && rules.stream().anyMatch(rule -> rule.then() instanceof Action.Expire);
    }

    /** The depths of the folders that rules ask for. */
    public List<Integer> folderDepths() {
        return conditions().flatMap(Predicate::folderDepths).distinct().toList();
    }

    /** Returns whether an expiry rule asks about folders, or a hold or retention that could stop it does. */
    public boolean expiryNeedsFolders(Rule expiry) {
        return rules.stream().filter(rule -> rule.equals(expiry) || rule.isHold() || rule.retains())
                .anyMatch(rule -> rule.when().folderDepths().findAny().isPresent());
    }

    /** Returns the folder statistics that the rules' conditions use. */
    public Stream<Folder.Figure> folderFigures() {
        return conditions().flatMap(Predicate::leaves).filter(leaf -> leaf.folderDepths().findAny().isPresent())
                .map(leaf -> leaf instanceof Predicate.FolderSizeIs
                        ? Folder.Figure.SIZE
                        : leaf.dependsOn(ElapsedFact.IDLE) ? Folder.Figure.USED : Folder.Figure.WRITTEN);
    }

    public boolean mayDependOnReads() {
        return dependsOnDerivedFacts()
                || rules.stream().anyMatch(rule -> rule.pressure() != null || rule.when().dependsOn(ElapsedFact.IDLE));
    }

    public boolean retains() {
        return rules.stream().anyMatch(Rule::retains);
    }

    /** Whether a lock that one rule sets can change what the others say. */
    public boolean dependsOnOwnLocks() {
        return retains() && dependsOnLocks();
    }

    /** The lock that a rule wants for one version. */
    public record Retained(String rule, Action.Retain then, Instant until) {}

    /** The lock that a run of this policy sets. */
    public Optional<Retained> lock(Facts facts, Instant now) {
        return name.startsWith(LIFECYCLE_PREFIX) ? Optional.empty() : retention(facts, now);
    }

    /**
     * Returns the strongest retention that a rule gives the version now: compliance before governance, then the latest
     * date, then the first rule.
     */
    public Optional<Retained> retention(Facts facts, Instant now) {
        Retained longest = null;
        for (Rule rule : rules) {
            if (rule.then() instanceof Action.Retain retain) {
                Optional<Instant> until = rule.retainsUntil(new MemoryEvaluation(facts, now));
                if (until.isPresent() && (longest == null || (retain.mode() == longest.then().mode()
                        ? until.get().isAfter(longest.until())
                        : retain.mode() == Action.Retain.Mode.COMPLIANCE))) {
                    longest = new Retained(rule.name(), retain, until.get());
                }
            }
        }
        return Optional.ofNullable(longest);
    }

    /** Whether any rule reads user metadata or read counts. */
    public boolean dependsOnMetadata() {
        return conditions().anyMatch(Predicate::dependsOnMetadata) || rules.stream().anyMatch(
                rule -> rule.then() instanceof Action.Retain retain
                        && retain.date().origin().fact() == ElapsedFact.FILE_AGE);
    }

    /** Returns a query filter that includes every current version in the container that the policy may act on. */
    public Pushdown candidates(String account, String container) {
        return Pushdown.of(Predicate.or(rules.stream().filter(rule -> !rule.isHold()).map(Rule::when).toList())
                .inContainer(account, container));
    }

    /**
     * Whether it may do something with versions that are not current.
     *
     * @param markers whether to think of delete markers that stand alone, which every rule about current versions may
     *     expire
     */
    public boolean appliesToNoncurrent(boolean markers) {
        return rules.stream().filter(rule -> !rule.isHold())
                .anyMatch(rule -> rule.when().dependsOnVersionPosition() || rule.retains()
                        || rule.then() instanceof Action.Expire && (markers || rule.when().leaves().anyMatch(
                                leaf -> leaf.equals(new Predicate.IsSet(FlagFact.DELETE_MARKER)))));
    }

    /** A policy as it was registered: intents name it by policy and number, and numbers grow. */
    public record PolicyVersion(Policy policy, long number) {}
}
