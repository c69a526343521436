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
public final class Outlooks {
    /** Bounds the memory; the objects of further groups have their outlooks worked out one by one. */
    private static final int MOST = 50_000;

    private final Policy policy;
    private final List<Leaf> timeless;
    private final boolean asksForReads;
    private final boolean asksForLocks;
    private final boolean asksForMtime;
    /** Whether dates are no fixed time after the upload, so that each object has an outlook of its own. */
    private final boolean asksForDates;
    private final Path first = new Path();
    /** Objects with an mtime of their own share no outlook, and must not be the example of a group that does. */
    private final Path firstWithMtime = new Path();
    private int paths;

    public Outlooks(Policy policy) {
        this.policy = policy;
        List<Leaf> leaves = policy.rules().stream().flatMap(rule -> rule.when().leaves()).distinct().toList();
        timeless = leaves.stream().filter(leaf -> !(leaf instanceof ElapsedIs || leaf instanceof ReadsAtLeast))
                .toList();
        asksForDates = policy.retains() || leaves.stream().anyMatch(NowIs.class::isInstance);
        asksForLocks = policy.asksForLocks();
        asksForMtime = leaves.stream().anyMatch(Leaf::asksForMtime);
        asksForReads = leaves.stream().anyMatch(leaf -> leaf.asksFor(ElapsedFact.IDLE));
    }

    /** Returns the group of an object, whose creation time must be known. */
    public Alike of(Facts facts) {
        MemoryEvaluation evaluation = new MemoryEvaluation(facts, Instant.EPOCH);
        Path path = hasOwnMtime(facts) ? firstWithMtime : first;
        for (Leaf leaf : timeless) {
            path = path.next(leaf.accept(evaluation));
        }
        if (path.end == null) {
            path.end = new Alike(endsLocked(facts) ? facts.withLockedUntil(Instant.MAX) : facts,
                    facts.createdKnown().orElseThrow());
        }
        return path.end;
    }

    private boolean hasOwnMtime(Facts facts) {
        return asksForMtime && facts.mtime() != null && !facts.mtime().equals(facts.created());
    }

    /** Whether the object has a lock that ends at a time of its own, and that matters. */
    private boolean endsLocked(Facts facts) {
        Instant until = facts.lockedUntil();
        return asksForLocks && until != null && !until.equals(Instant.MIN) && !until.equals(Instant.MAX);
    }

    /** A node of the decision tree that maps the values of an object's conditions to its group. */
    private final class Path {
        private final Map<Truth, Path> ways = new EnumMap<>(Truth.class);
        private @Nullable Alike end;

        Path next(Truth truth) {
            Path way = ways.get(truth);
            if (way == null) {
                way = new Path();
                if (paths < MOST) {
                    paths++;
                    ways.put(truth, way);
                }
            }
            return way;
        }
    }

    /** Objects that the policy tells apart only by time. */
    public final class Alike {
        private final Facts example;
        private final Instant created;
        private final List<Outlook.Term> terms;

        private Alike(Facts example, Instant created) {
            this.example = example;
            this.created = created;
            this.terms = written(created).terms();
        }

        /** The {@link Outlook#terms} of an object of this group. */
        public List<Outlook.Term> terms(Facts facts) {
            // Old versions count from when they were replaced, too.
            if (asksForDates || asksForReads && facts.latestRead(1).isPresent() || endsLocked(facts)
                    || hasOwnMtime(facts)
                    || !facts.place().isCurrent()) {
                return Outlook.of(policy, facts).terms();
            }
            Instant written = facts.createdKnown().orElseThrow();
            List<Outlook.Term> own = new ArrayList<>(terms.size());
            for (Outlook.Term term : terms) {
                own.add(new Outlook.Term(moved(term.from(), created, written), moved(term.until(), created, written),
                        term.rule()));
            }
            return own;
        }

        /** Shifts an instant by {@code to - from}. Using Duration here would take a fifth of an estimate's time. */
        private static Instant moved(Instant instant, Instant from, Instant to) {
            return instant.equals(Instant.MIN) || instant.equals(Instant.MAX)
                    ? instant
                    : Instant.ofEpochSecond(instant.getEpochSecond() + to.getEpochSecond() - from.getEpochSecond(),
                            (long) instant.getNano() + to.getNano() - from.getNano());
        }

        /** The outlook of such an object if it is written at this instant, and never read, and its folder is left alone from then on. */
        public Outlook written(Instant instant) {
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
