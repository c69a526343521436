package io.spillway.policy.due;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Predicate.PredicateVisitor;
import io.spillway.policy.predicate.Relation;

/** When a predicate is true and when it is false, the facts being fixed; at all other instants it is unknown. */
record TruthOverTime(InstantSet whenTrue, InstantSet whenFalse) {

    static TruthOverTime of(Predicate predicate, Facts facts) {
        return of(predicate, facts, InstantSet.NONE);
    }

    /** @param locks when the object is locked besides what its facts say */
    static TruthOverTime of(Predicate predicate, Facts facts, InstantSet locks) {
        return predicate.accept(new Visitor(facts, locks));
    }

    private static TruthOverTime constant(Truth truth) {
        return switch (truth) {
            case TRUE -> new TruthOverTime(InstantSet.ALL, InstantSet.NONE);
            case FALSE -> new TruthOverTime(InstantSet.NONE, InstantSet.ALL);
            case UNKNOWN -> new TruthOverTime(InstantSet.NONE, InstantSet.NONE);
        };
    }

    private TruthOverTime and(TruthOverTime other) {
        return new TruthOverTime(whenTrue.and(other.whenTrue), whenFalse.or(other.whenFalse));
    }

    private TruthOverTime or(TruthOverTime other) {
        return new TruthOverTime(whenTrue.or(other.whenTrue), whenFalse.and(other.whenFalse));
    }

    private TruthOverTime not() {
        return new TruthOverTime(/* whenTrue= */ whenFalse, /* whenFalse= */ whenTrue);
    }

    private record Visitor(Facts facts, InstantSet locks) implements PredicateVisitor<TruthOverTime> {
        @Override
        public TruthOverTime constant(Predicate.Constant node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime and(Predicate.And node) {
            return each(node.parts()).stream().reduce(TruthOverTime.constant(Truth.TRUE), TruthOverTime::and);
        }

        @Override
        public TruthOverTime or(Predicate.Or node) {
            return each(node.parts()).stream().reduce(TruthOverTime.constant(Truth.FALSE), TruthOverTime::or);
        }

        @Override
        public TruthOverTime not(Predicate.Not node) {
            return node.part().accept(this).not();
        }

        @Override
        public TruthOverTime size(Predicate.SizeIs node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime elapsed(Predicate.ElapsedIs node) {
            Optional<Instant> start = facts.start(node.fact());
            if (start.isEmpty()) {
                return TruthOverTime.constant(Truth.UNKNOWN);
            }
            InstantSet matching = around(start.get().plus(node.duration()), node.relation());
            return new TruthOverTime(matching, matching.complement());
        }

        @Override
        public TruthOverTime created(Predicate.CreatedIs node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime mtime(Predicate.MtimeIs node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime keyPrefix(Predicate.KeyStartsWith node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime place(Predicate.VersionPositionIs node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime flag(Predicate.IsSet node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime text(Predicate.TextIs node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime textIn(Predicate.TextIn node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime hasTag(Predicate.HasTag node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime date(Predicate.NowIs node) {
            return node.date().of(facts).map(date -> around(date, node.relation()))
                    .map(matching -> new TruthOverTime(matching, matching.complement()))
                    .orElse(TruthOverTime.constant(Truth.UNKNOWN));
        }

        @Override
        public TruthOverTime folderSize(Predicate.FolderSizeIs node) {
            return timeless(node);
        }

        @Override
        public TruthOverTime reads(Predicate.ReadsAtLeast node) {
            InstantSet hot = facts.latestRead(node.count())
                    .map(read -> InstantSet.between(Instant.MIN, read.plus(node.period())))
                    .orElse(InstantSet.NONE);
            return new TruthOverTime(hot, hot.complement());
        }

        @Override
        public TruthOverTime locked(Predicate.IsLocked node) {
            Instant until = facts.lockedUntil();
            if (until == null) {
                return TruthOverTime.constant(Truth.UNKNOWN);
            }
            InstantSet locked = InstantSet.between(Instant.MIN, until).or(locks);
            return new TruthOverTime(locked, locked.complement());
        }

        @Override
        public TruthOverTime residual(Predicate.Residual node) {
            return timeless(node);
        }

        private List<TruthOverTime> each(List<Predicate> parts) {
            return parts.stream().map(part -> part.accept(this)).toList();
        }

        /** Evaluates a leaf that does not depend on time, at an arbitrary instant. */
        private TruthOverTime timeless(Predicate leaf) {
            return TruthOverTime.constant(leaf.accept(new MemoryEvaluation(facts, Instant.EPOCH)));
        }

        /** Returns the instants that satisfy the relation when compared with the pivot. */
        private static InstantSet around(Instant pivot, Relation relation) {
            Instant after = pivot.plusNanos(1);
            InstantSet matching = InstantSet.NONE;
            if (relation.holds(-1)) {
                matching = matching.or(InstantSet.between(Instant.MIN, pivot));
            }
            if (relation.holds(0)) {
                matching = matching.or(InstantSet.between(pivot, after));
            }
            if (relation.holds(1)) {
                matching = matching.or(InstantSet.between(after, Instant.MAX));
            }
            return matching;
        }
    }
}
