package io.spillway.policy.lifecycle;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.spillway.policy.Budget;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.Schedule;
import io.spillway.policy.Window;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.FlagFact;
import io.spillway.policy.fact.Facts.TagFact;
import io.spillway.policy.lifecycle.Lifecycle.Expiration;
import io.spillway.policy.lifecycle.Lifecycle.Filter;
import io.spillway.policy.lifecycle.Lifecycle.LifecycleRule;
import io.spillway.policy.lifecycle.Lifecycle.NoncurrentTransition;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import io.spillway.policy.lifecycle.Lifecycle.Transition;
import io.spillway.policy.lifecycle.Lifecycle.When;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Predicate.TextMatch;
import io.spillway.policy.predicate.Relation;
import io.spillway.policy.scope.Scope;

/**
 * Translates a lifecycle configuration into a policy. Evaluate it only at {@link #midnight} UTC, because S3 acts at the
 * first midnight after a rule's time.
 *
 * <p>The bucket's own policy takes precedence. Its holds block every lifecycle action, and its placement rules block
 * transitions, so that objects do not move back and forth.
 */
public final class LifecyclePolicy {
    private static final Predicate MIN_SIZE_CONDITION = new Predicate.SizeIs(Relation.GREATER_OR_EQUAL, 128 << 10);

    private final UnaryOperator<String> targets;
    private final SmallObjects small;
    private final Instant now;
    /** Whether the configuration names classes that S3 does not have, of which the cheapest is not known. */
    private final boolean byTime;
    private final Set<String> names = new HashSet<>();
    private final List<Rule> expirations = new ArrayList<>();
    private final Map<Integer, List<Rule>> moves = new TreeMap<>(Comparator.reverseOrder());

    private LifecyclePolicy(UnaryOperator<String> targets, SmallObjects small, Instant now, boolean byTime) {
        this.byTime = byTime;
        this.targets = targets;
        this.small = small;
        this.now = now;
    }

    /** The latest midnight UTC. */
    public static Instant midnight(Instant now) {
        return now.truncatedTo(ChronoUnit.DAYS);
    }

    /** The first midnight UTC from then on. */
    public static Instant nextMidnight(Instant then) {
        Instant before = midnight(then);
        return before.equals(then) ? then : before.plus(1, ChronoUnit.DAYS);
    }

    /**
     * What the configuration does from now on, until one of its dates comes.
     *
     * @param bucket the only one that the policy governs
     * @param bucketPolicy the bucket's own policy
     * @param targets the name of the target of each storage class
     * @return empty if it does nothing yet
     */
    public static Optional<Policy> of(Lifecycle lifecycle, SmallObjects small, String name, Scope bucket,
            Optional<Policy> bucketPolicy, UnaryOperator<String> targets, Instant now) {
        LifecyclePolicy builder = new LifecyclePolicy(targets, small, now,
                !Lifecycle.STORAGE_CLASSES.containsAll(lifecycle.storageClasses()));
        List<Rule> first = bucketPolicy.stream().flatMap(policy -> policy.rules().stream()
                .map(rule -> builder.toBlockingRule(policy, rule)).flatMap(Optional::stream)).toList();
        lifecycle.rules().stream().filter(LifecycleRule::enabled).forEach(builder::add);
        if (builder.expirations.isEmpty() && builder.moves.isEmpty()) {
            return Optional.empty();
        }
        List<Rule> rules = Stream.of(first, builder.expirations, builder.moves.values().stream().flatMap(List::stream)
                .toList()).flatMap(List::stream).toList();
        return Optional.of(
                new Policy(name, bucket, Optional.empty(), /* strict= */ false, new Schedule.Every(Duration.ofDays(1)),
                        bucketPolicy.map(Policy::window).orElse(Window.ALWAYS), Budget.NONE, Duration.ZERO,
                        bucketPolicy.map(Policy::brake).orElse(Policy.DEFAULT_BRAKE_PERCENT), rules));
    }

    /** Converts a rule of the bucket's own policy into one that blocks conflicting lifecycle actions. */
    private Optional<Rule> toBlockingRule(Policy policy, Rule rule) {
        Optional<Action> then = switch (rule.then()) {
            case Action.Hold hold -> Optional.of(hold);
            case Action.Tier _,Action.Store _,Action.Recall _,Action.Leave _ -> Optional.of(new Action.Leave());
            case Action.Retain retain -> Optional.of(retain);
            case Action.Expire _ -> Optional.empty();
        };
        return then.map(action -> new Rule(uniqueName("policy " + policy.name() + ", " + rule.name()), rule.when(),
                action));
    }

    private void add(LifecycleRule rule) {
        Predicate objects = filterCondition(rule.filter());
        rule.expiration().ifPresent(expiration -> {
            Predicate when = switch (expiration) {
                // A delete marker without versions behind it has come of age like any other object.
                case Expiration.Objects(When time) -> when(time);
                case Expiration.LoneMarkers(boolean deleted) ->
                    deleted ? new Predicate.IsSet(FlagFact.DELETE_MARKER) : Predicate.never();
            };
            addExpiration(rule, "expire", Predicate.and(List.of(objects, when)));
        });
        rule.noncurrentExpiration().ifPresent(expiration -> addExpiration(rule, "expire old versions",
                Predicate.and(List.of(objects, noncurrentCondition(expiration.days(), expiration.newer())))));
        for (Transition transition : rule.transitions()) {
            int days = switch (transition.when()) {
                case When.Days(int after) -> after;
                case When.Date(Instant date) ->
                    Math.clamp(ChronoUnit.DAYS.between(Instant.EPOCH, date), 0, Integer.MAX_VALUE);
            };
            addTransition(rule, "", transition.storageClass(), days, Predicate.and(List.of(objects,
                    when(transition.when()))));
        }
        for (NoncurrentTransition transition : rule.noncurrentTransitions()) {
            addTransition(rule, "old versions ", transition.storageClass(), transition.days(),
                    Predicate.and(List.of(objects, noncurrentCondition(transition.days(), transition.newer()))));
        }
    }

    private void addExpiration(LifecycleRule rule, String what, Predicate when) {
        if (!when.equals(Predicate.never())) {
            expirations.add(new Rule(uniqueName(rule.id() + ": " + what), when, new Action.Expire()));
        }
    }

    /**
     * Adds a transition. If several classes are due, S3 chooses the cheapest, which is listed last; otherwise the
     * latest step wins.
     */
    private void addTransition(LifecycleRule rule, String what, String storageClass, int days, Predicate due) {
        Predicate when = rule.filter().hasSize() || small.allowsTransitionTo(storageClass)
                ? due
                : Predicate.and(List.of(due, MIN_SIZE_CONDITION));
        if (!when.equals(Predicate.never())) {
            moves.computeIfAbsent(byTime ? days : Lifecycle.STORAGE_CLASSES.indexOf(storageClass),
                    _ -> new ArrayList<>())
                    .add(new Rule(uniqueName(rule.id() + ": " + what + "to " + storageClass), when,
                            new Action.Tier(targets.apply(storageClass), Duration.ZERO)));
        }
    }

    /**
     * Returns a unique rule name without control characters. Clients choose the IDs, and a line break would start
     * another row in tables and logs.
     */
    private String uniqueName(String wanted) {
        String name = wanted.replaceAll("[\\p{Cntrl}\\u0085\\u2028\\u2029]", "?");
        String unique = name;
        for (int copy = 2; !names.add(unique); copy++) {
            unique = name + " " + copy;
        }
        return unique;
    }

    private Predicate when(When when) {
        return switch (when) {
            case When.Days(int days) -> elapsed(ElapsedFact.AGE, days);
            case When.Date(Instant date) -> date.isAfter(now) ? Predicate.never() : Predicate.always();
        };
    }

    /** The current version has position 1, so the newest noncurrent one has position 2. */
    private static Predicate noncurrentCondition(int days, int newer) {
        return Predicate.and(List.of(elapsed(ElapsedFact.NONCURRENT_AGE, days),
                newer == 0
                        ? Predicate.always()
                        : new Predicate.VersionPositionIs(Relation.GREATER_OR_EQUAL, newer + 2L)));
    }

    private static Predicate elapsed(ElapsedFact fact, int days) {
        return new Predicate.ElapsedIs(fact, Relation.GREATER_OR_EQUAL, Duration.ofDays(days));
    }

    private static Predicate filterCondition(Filter filter) {
        List<Predicate> parts = new ArrayList<>();
        filter.prefix().filter(prefix -> !prefix.isEmpty()).map(Predicate.KeyStartsWith::new).ifPresent(parts::add);
        filter.larger().map(size -> new Predicate.SizeIs(Relation.GREATER, size)).ifPresent(parts::add);
        filter.smaller().map(size -> new Predicate.SizeIs(Relation.LESS, size)).ifPresent(parts::add);
        new TreeMap<>(filter.tags()).forEach((key, value) -> {
            // Without the first part, an object without the tag would be unknown instead of no match.
            parts.add(new Predicate.HasTag(key));
            parts.add(new Predicate.TextIs(new TagFact(key), TextMatch.EQUALS, value));
        });
        return Predicate.and(parts);
    }
}
