package io.spillway.tier.recall;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;

/**
 * Selects the objects to recall; all conditions must match.
 *
 * @param bucket empty for the whole namespace
 * @param policy the policy that moved them
 * @param rule the rule that moved them
 * @param since the earliest time of the move, inclusive
 * @param before the latest time of the move, exclusive
 * @param tags required tags, each {@code key} or {@code key=value}
 * @param staying whether a stay was given explicitly. Only then does it replace a longer one and, when selecting by key
 *     or tag, apply to local objects that have one
 * @param rollbackTo a policy version; selects what later versions moved and this one would keep local
 */
public record RecallSelection(NamespaceName namespace, Optional<ContainerEntry> bucket, String prefix,
        Optional<String> policy,
        Optional<String> rule, Optional<Instant> since, Optional<Instant> before, List<String> tags, boolean staying,
        Optional<Long> rollbackTo) {
    /** A timeline's steps are named after its rule, followed by this text. */
    private static final String TIMELINE_STEP = ", after ";

    public RecallSelection {
        tags = List.copyOf(tags);
        if (rule.isPresent() && policy.isEmpty()) {
            throw new IllegalArgumentException("rule " + rule.get() + " needs its policy: write POLICY/RULE");
        }
        if (since.isPresent() && before.isPresent() && !since.get().isBefore(before.get())) {
            throw new IllegalArgumentException("nothing moved since " + since.get() + " and before " + before.get());
        }
        if (tags.stream().anyMatch(tag -> tag.isEmpty() || tag.startsWith("="))) {
            throw new IllegalArgumentException("a tag has a key: write project, or project=apollo");
        }
        if (bucket.isEmpty() && policy.isEmpty() && since.isEmpty() && before.isEmpty() && tags.isEmpty()) {
            throw new IllegalArgumentException(
                    "name a bucket, a policy, a time or a tag, since this selects every object");
        }
    }

    public RecallSelection(NamespaceName namespace, Optional<ContainerEntry> bucket, String prefix,
            Optional<String> policy,
            Optional<String> rule, Optional<Instant> since, Optional<Instant> before, List<String> tags,
            boolean staying) {
        this(namespace, bucket, prefix, policy, rule, since, before, tags, staying, Optional.empty());
    }

    /** Returns whether the selection depends on an object's move history. */
    boolean filtersByMove() {
        return policy.isPresent() || since.isPresent() || before.isPresent();
    }

    /** Returns whether the intent is a committed or released move that matches the selection. */
    boolean matchesMove(Intent intent) {
        boolean there = intent.movement() instanceof Movement.Tier
                && (intent.state() instanceof TransitionState.Committed
                        || intent.state() instanceof TransitionState.Released);
        return there && intent.generation().key().value().startsWith(prefix)
                && (policy.isEmpty() || matchesRule(intent.cause()))
                && since.map(instant -> !intent.planned().isBefore(instant)).orElse(true)
                && before.map(intent.planned()::isBefore).orElse(true);
    }

    /** Whether an object has all the tags. A key may hold an equals sign too, so the pairs are compared whole. */
    boolean matchesTags(Tags object) {
        return tags.stream().allMatch(tag -> object.pairs().containsKey(tag)
                || object.pairs().entrySet().stream()
                        .anyMatch(pair -> tag.equals(pair.getKey() + "=" + pair.getValue())));
    }

    private boolean matchesRule(Cause cause) {
        return cause instanceof Cause.ByRule by && policy.equals(Optional.of(by.policy()))
                && by.policyVersion() > rollbackTo.orElse(Long.MIN_VALUE)
                && (rule.isEmpty() || rule.get().equals(by.rule()) || by.rule().startsWith(rule.get() + TIMELINE_STEP));
    }
}
