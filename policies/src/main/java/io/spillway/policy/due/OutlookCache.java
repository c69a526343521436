package io.spillway.policy.due;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.spillway.policy.Policy;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Folder;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate.ElapsedIs;
import io.spillway.policy.predicate.Predicate.Leaf;
import io.spillway.policy.predicate.Predicate.NowIs;
import io.spillway.policy.predicate.Predicate.ReadsAtLeast;
import org.jspecify.annotations.Nullable;

/**
 * Caches outlooks for millions of objects under one policy. Objects that differ only in time share one outlook, shifted
 * by the difference between their creation times. Not thread-safe.
 */
public final class OutlookCache {
    /** Bounds the memory; the objects of further groups have their outlooks worked out one by one. */
    private static final int MAX_NODES = 50_000;

    private final Policy policy;
    private final List<Leaf> timeless;
    private final boolean asksForReads;
    private final boolean asksForLocks;
    private final boolean asksForMtime;
    /** Whether dates are no fixed time after the upload, so that each object has an outlook of its own. */
    private final boolean asksForDates;
    private final DecisionNode root = new DecisionNode();
    /** Objects with an mtime of their own share no outlook, and must not be the example of a group that does. */
    private final DecisionNode rootWithMtime = new DecisionNode();
    private int paths;

    public OutlookCache(Policy policy) {
        this.policy = policy;
        List<Leaf> leaves = policy.rules().stream().flatMap(rule -> rule.when().leaves()).distinct().toList();
        timeless = leaves.stream().filter(leaf -> !(leaf instanceof ElapsedIs || leaf instanceof ReadsAtLeast))
                .toList();
        asksForDates = policy.retains() || leaves.stream().anyMatch(NowIs.class::isInstance);
        asksForLocks = policy.dependsOnLocks();
        asksForMtime = leaves.stream().anyMatch(Leaf::dependsOnMtime);
        asksForReads = leaves.stream().anyMatch(leaf -> leaf.dependsOn(ElapsedFact.IDLE));
    }

    /** Returns the group of an object, whose creation time must be known. */
    public ObjectGroup of(Facts facts) {
        MemoryEvaluation evaluation = new MemoryEvaluation(facts, Instant.EPOCH);
        DecisionNode path = hasOwnMtime(facts) ? rootWithMtime : root;
        for (Leaf leaf : timeless) {
            path = path.next(leaf.accept(evaluation));
        }
        if (path.end == null) {
            path.end = new ObjectGroup(hasExpiringLock(facts) ? facts.withLockedUntil(Instant.MAX) : facts,
                    facts.createdKnown().orElseThrow());
        }
        return path.end;
    }

    private boolean hasOwnMtime(Facts facts) {
        return asksForMtime && facts.mtime() != null && !facts.mtime().equals(facts.created());
    }

    /** Whether the object has a lock that ends at a time of its own, and that matters. */
    private boolean hasExpiringLock(Facts facts) {
        Instant until = facts.lockedUntil();
        return asksForLocks && until != null && !until.equals(Instant.MIN) && !until.equals(Instant.MAX);
    }

    /** A node of the decision tree that maps the values of an object's conditions to its group. */
    private final class DecisionNode {
        private final Map<Truth, DecisionNode> children = new EnumMap<>(Truth.class);
        private @Nullable ObjectGroup end;

        DecisionNode next(Truth truth) {
            DecisionNode way = children.get(truth);
            if (way == null) {
                way = new DecisionNode();
                if (paths < MAX_NODES) {
                    paths++;
                    children.put(truth, way);
                }
            }
            return way;
        }
    }

    /** Objects that the policy tells apart only by time. */
    public final class ObjectGroup {
        private final Facts example;
        private final Instant created;
        private final List<Outlook.RuleInterval> terms;

        private ObjectGroup(Facts example, Instant created) {
            this.example = example;
            this.created = created;
            this.terms = outlookIfWritten(created).intervals();
        }

        /** The {@link Outlook#intervals} of an object of this group. */
        public List<Outlook.RuleInterval> intervals(Facts facts) {
            // Old versions count from when they were replaced, too.
            if (asksForDates || asksForReads && facts.latestRead(1).isPresent() || hasExpiringLock(facts)
                    || hasOwnMtime(facts)
                    || !facts.place().isCurrent()) {
                return Outlook.of(policy, facts).intervals();
            }
            Instant written = facts.createdKnown().orElseThrow();
            List<Outlook.RuleInterval> own = new ArrayList<>(terms.size());
            for (Outlook.RuleInterval term : terms) {
                own.add(new Outlook.RuleInterval(shift(term.from(), created, written), shift(term.until(), created,
                        written),
                        term.rule()));
            }
            return own;
        }

        /** Shifts an instant by {@code to - from}. Using Duration here would take a fifth of an estimate's time. */
        private static Instant shift(Instant instant, Instant from, Instant to) {
            return instant.equals(Instant.MIN) || instant.equals(Instant.MAX)
                    ? instant
                    : Instant.ofEpochSecond(instant.getEpochSecond() + to.getEpochSecond() - from.getEpochSecond(),
                            (long) instant.getNano() + to.getNano() - from.getNano());
        }

        /**
         * The outlook of such an object if it is written at this instant, and never read, and its folder is left alone
         * from then on.
         */
        public Outlook outlookIfWritten(Instant instant) {
            return Outlook.of(policy, factsIfWritten(instant));
        }

        public Facts factsIfWritten(Instant instant) {
            Map<Integer, Folder> folders = new HashMap<>(example.folders());
            folders.replaceAll((_, folder) -> new Folder(folder.prefix(), folder.size(), instant, instant));
            return new Facts(example.account(), example.container(), example.key(), example.size(),
                    instant, null, example.tags()).withLockedUntil(example.lockedUntil())
                    .withMetadata(example.metadata()).withFolders(folders);
        }
    }
}
