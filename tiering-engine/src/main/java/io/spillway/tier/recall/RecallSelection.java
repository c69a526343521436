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
 * Which objects are to come back: those that fulfil all of this.
 *
 * @param bucket empty for all of the namespace
 * @param prefix of their keys
 * @param policy one of whose rules moved them
 * @param rule that moved them
 * @param since the run that moved them was then or later
 * @param before the run that moved them was earlier than that
 * @param tags that they have: each a key, or a key, {@code =} and its value
 * @param staying whether a stay was named. Only then it replaces a longer one, and those that are here already with a stay get it too;
 *        only keys and tags find such
 * @param rollbackTo a version of the policy: only what later ones have moved, and it would keep local
 */
public record RecallSelection(NamespaceName namespace, Optional<ContainerEntry> bucket, String prefix,
        Optional<String> policy,
        Optional<String> rule, Optional<Instant> since, Optional<Instant> before, List<String> tags, boolean staying,
        Optional<Long> rollbackTo) {
    /** A step of a timeline is called after it. */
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

    /** Whether it matters what moved an object. */
    boolean asksForMoves() {
        return policy.isPresent() || since.isPresent() || before.isPresent();
    }

    /** Whether this is the move of such an object that is in its target now. */
    boolean isMoved(Intent intent) {
        boolean there = intent.movement() instanceof Movement.Tier
                && (intent.state() instanceof TransitionState.Committed
                        || intent.state() instanceof TransitionState.Released);
        return there && intent.generation().key().value().startsWith(prefix)
                && (policy.isEmpty() || isOfRule(intent.cause()))
                && since.map(instant -> !intent.planned().isBefore(instant)).orElse(true)
                && before.map(intent.planned()::isBefore).orElse(true);
    }

    /** Whether an object has all the tags. A key may hold an equals sign too, so the pairs are compared whole. */
    boolean isTagged(Tags object) {
        return tags.stream().allMatch(tag -> object.pairs().containsKey(tag)
                || object.pairs().entrySet().stream()
                        .anyMatch(pair -> tag.equals(pair.getKey() + "=" + pair.getValue())));
    }

    private boolean isOfRule(Cause cause) {
        return cause instanceof Cause.ByRule by && policy.equals(Optional.of(by.policy()))
                && by.policyVersion() > rollbackTo.orElse(Long.MIN_VALUE)
                && (rule.isEmpty() || rule.get().equals(by.rule()) || by.rule().startsWith(rule.get() + TIMELINE_STEP));
    }
}
