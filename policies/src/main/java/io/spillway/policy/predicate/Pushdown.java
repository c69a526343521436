package io.spillway.policy.predicate;

import java.util.List;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.ObjectDate;
import io.spillway.policy.predicate.Predicate.PredicateVisitor;

/**
 * What a container's file can answer of a predicate: a tree of {@link Predicate.ColumnLeaf} leaves, constants,
 * {@code and} and {@code or} that is true for every object for which the predicate is true (and maybe for more). A
 * query selects by {@code candidates}; the predicate itself is then evaluated for each row, which {@code exact} makes
 * needless.
 *
 * <p>Negations are first pushed down to the leaves, which Kleene's logic allows; what is left is monotone, so that
 * replacing a leaf that no column answers by "true" can only widen it. A candidate tree therefore holds no {@code not}.
 *
 * <p>The query is one for current versions, so what depends on the place of a version is decided here.
 */
public record Pushdown(Predicate candidates, boolean exact) {

    public static Pushdown of(Predicate predicate) {
        return predicate.accept(new Widening(false));
    }

    private static final Facts CURRENT = new Facts(null, null, null, null, null, null, null);

    private record Widening(boolean negated) implements PredicateVisitor<Pushdown> {
        @Override
        public Pushdown constant(Predicate.Constant node) {
            return decided(node.value());
        }

        @Override
        public Pushdown and(Predicate.And node) {
            return negated ? any(node.parts()) : all(node.parts());
        }

        @Override
        public Pushdown or(Predicate.Or node) {
            return negated ? all(node.parts()) : any(node.parts());
        }

        @Override
        public Pushdown not(Predicate.Not node) {
            return node.part().accept(new Widening(!negated));
        }

        @Override
        public Pushdown size(Predicate.SizeIs node) {
            return stored(new Predicate.SizeIs(applyNegation(node.relation()), node.bytes()));
        }

        @Override
        public Pushdown elapsed(Predicate.ElapsedIs node) {
            if (node.fact() == ElapsedFact.NONCURRENT_AGE) {
                // The noncurrent age of a current version is unknown, so neither this nor its negation matches.
                return new Pushdown(Predicate.never(), true);
            }

            return stored(new Predicate.ElapsedIs(node.fact(), applyNegation(node.relation()), node.duration()));
        }

        @Override
        public Pushdown created(Predicate.CreatedIs node) {
            return stored(new Predicate.CreatedIs(applyNegation(node.relation()), node.instant()));
        }

        @Override
        public Pushdown mtime(Predicate.MtimeIs node) {
            return stored(new Predicate.MtimeIs(applyNegation(node.relation()), node.instant()));
        }

        @Override
        public Pushdown keyPrefix(Predicate.KeyStartsWith node) {
            return negated ? notPushedDown() : stored(node);
        }

        @Override
        public Pushdown place(Predicate.VersionPositionIs node) {
            return decided(node.relation().holds(Long.compare(Rank.CURRENT.number(), node.number())));
        }

        @Override
        public Pushdown flag(Predicate.IsSet node) {
            return decided(CURRENT.flag(node.fact()));
        }

        private Pushdown decided(boolean value) {
            return new Pushdown(new Predicate.Constant(value != negated), true);
        }

        @Override
        public Pushdown text(Predicate.TextIs node) {
            return notPushedDown();
        }

        @Override
        public Pushdown textIn(Predicate.TextIn node) {
            return notPushedDown();
        }

        @Override
        public Pushdown hasTag(Predicate.HasTag node) {
            return notPushedDown();
        }

        @Override
        public Pushdown date(Predicate.NowIs node) {
            ObjectDate date = node.date();
            ElapsedFact fact = date.origin().fact();
            Relation relation = applyNegation(node.relation());
            if (fact == ElapsedFact.NONCURRENT_AGE) {
                return new Pushdown(Predicate.never(), true);
            }
            // Every object is at least as old and as idle as its folder, but a young folder may have old objects.
            if (!relation.holds(-1)) {
                return new Pushdown(new Predicate.ElapsedIs(fact, Relation.GREATER_OR_EQUAL, date.minOffset()), false);
            }
            return !relation.holds(1) && date.origin() instanceof ObjectDate.Origin.OfObject
                    ? new Pushdown(new Predicate.ElapsedIs(fact, Relation.LESS_OR_EQUAL, date.maxOffset()), false)
                    : notPushedDown();
        }

        @Override
        public Pushdown folderSize(Predicate.FolderSizeIs node) {
            return notPushedDown();
        }

        @Override
        public Pushdown reads(Predicate.ReadsAtLeast node) {
            return negated ? notPushedDown() : stored(node);
        }

        @Override
        public Pushdown locked(Predicate.IsLocked node) {
            return notPushedDown();
        }

        @Override
        public Pushdown residual(Predicate.Residual node) {
            return !negated && node.condition() instanceof UnicodeMatch match
                    ? new Pushdown(match.keyRange(), false)
                    : notPushedDown();
        }

        private Relation applyNegation(Relation relation) {
            return negated ? relation.negated() : relation;
        }

        private static Pushdown stored(Predicate.ColumnLeaf leaf) {
            return new Pushdown(leaf, true);
        }

        private static Pushdown notPushedDown() {
            return new Pushdown(Predicate.always(), false);
        }

        private Pushdown all(List<Predicate> parts) {
            List<Pushdown> widened = widen(parts);
            Predicate whole = Predicate.and(widened.stream().map(Pushdown::candidates).toList());
            return new Pushdown(whole, isExact(whole, widened));
        }

        private Pushdown any(List<Predicate> parts) {
            List<Pushdown> widened = widen(parts);
            Predicate whole = Predicate.or(widened.stream().map(Pushdown::candidates).toList());
            return new Pushdown(whole, isExact(whole, widened));
        }

        private List<Pushdown> widen(List<Predicate> parts) {
            return parts.stream().map(part -> part.accept(this)).toList();
        }

        /** A tree that widening left false is false whatever the unanswered leaves say. */
        private static boolean isExact(Predicate whole, List<Pushdown> parts) {
            return whole.equals(Predicate.never()) || parts.stream().allMatch(Pushdown::exact);
        }
    }
}
