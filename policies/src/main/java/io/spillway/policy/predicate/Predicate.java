package io.spillway.policy.predicate;

import java.text.Normalizer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.FlagFact;
import io.spillway.policy.fact.Facts.NamedFact;
import io.spillway.policy.fact.Facts.TextFact;
import io.spillway.policy.fact.ObjectDate;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.scope.QualifiedName;

/**
 * A checked condition as data, under three-valued logic: a leaf whose fact is missing is unknown, {@code and},
 * {@code or} and {@code not} are Kleene's. Equal conditions written alike give equal trees.
 */
public sealed interface Predicate {
    static Predicate always() {
        return new Constant(true);
    }

    static Predicate never() {
        return new Constant(false);
    }

    <R> R accept(PredicateVisitor<R> visitor);

    /** Specialises the predicate for one container, by evaluating its comparisons of account and container names. */
    default Predicate inContainer(String account, String container) {
        return switch (this) {
            case And(List<Predicate> parts) -> and(parts.stream().map(part -> part.inContainer(account, container))
                    .toList());
            case Or(List<Predicate> parts) -> or(parts.stream().map(part -> part.inContainer(account, container))
                    .toList());
            case Not(Predicate part) -> not(part.inContainer(account, container));
            case TextIs text when text.fact() == NamedFact.ACCOUNT ->
                new Constant(text.match().holds(QualifiedName.local(account), text
                        .text()));
            case TextIs text when text.fact() == NamedFact.CONTAINER ->
                new Constant(text.match().holds(QualifiedName.local(container), text
                        .text()));
            case TextIn in when in.fact() == NamedFact.ACCOUNT ->
                new Constant(in.values().contains(QualifiedName.local(account)));
            case TextIn in when in.fact() == NamedFact.CONTAINER ->
                new Constant(in.values().contains(QualifiedName.local(container)));
            case Constant _,Leaf _ -> this;
        };
    }

    /** Returns the leaves in order, excluding constants. */
    default Stream<Leaf> leaves() {
        return switch (this) {
            case And(List<Predicate> parts) -> parts.stream().flatMap(Predicate::leaves);
            case Or(List<Predicate> parts) -> parts.stream().flatMap(Predicate::leaves);
            case Not(Predicate part) -> part.leaves();
            case Constant _ -> Stream.empty();
            case Leaf leaf -> Stream.of(leaf);
        };
    }

    /** Whether the predicate depends on a version's position among the versions of its key. */
    default boolean dependsOnVersionPosition() {
        return leaves().anyMatch(leaf -> switch (leaf) {
            case VersionPositionIs _ -> true;
            case IsSet(FlagFact fact) -> fact == FlagFact.CURRENT;
            case ElapsedIs(ElapsedFact fact, _, _) -> fact == ElapsedFact.NONCURRENT_AGE;
            case NowIs(_, ObjectDate date) -> date.origin().fact() == ElapsedFact.NONCURRENT_AGE;
            default -> false;
        });
    }

    /** Whether it reads the modification time of the file. */
    default boolean dependsOnMtime() {
        return leaves().anyMatch(leaf -> switch (leaf) {
            case MtimeIs _ -> true;
            case ElapsedIs(ElapsedFact fact, _, _) -> fact == ElapsedFact.FILE_AGE;
            case NowIs(_, ObjectDate date) -> date.origin().fact() == ElapsedFact.FILE_AGE;
            case Residual(Condition condition) -> condition.text().contains(Facts.MTIME);
            default -> false;
        });
    }

    /** Whether it reads user metadata or read counts, which costs one more lookup for each object. */
    default boolean dependsOnMetadata() {
        return leaves().anyMatch(leaf -> switch (leaf) {
            case TextIs(TextFact fact, _, _) -> fact instanceof Facts.MetadataFact;
            case TextIn(TextFact fact, _) -> fact instanceof Facts.MetadataFact;
            case Residual(UnicodeMatch match) -> match.exact().dependsOnMetadata();
            case Residual(Condition condition) -> condition.text().contains(Facts.METADATA);
            case ReadsAtLeast _ -> true;
            default -> false;
        });
    }

    /** Whether it compares this time of the object or of its folder. */
    default boolean dependsOn(ElapsedFact wanted) {
        return leaves().anyMatch(leaf -> switch (leaf) {
            case ElapsedIs(ElapsedFact fact, _, _) -> fact == wanted;
            case NowIs(_, ObjectDate date) -> date.origin().fact() == wanted;
            case ReadsAtLeast _ -> wanted == ElapsedFact.IDLE;
            default -> false;
        });
    }

    /** The depth of each folder that it asks for, once for each leaf. */
    default Stream<Integer> folderDepths() {
        return leaves().flatMap(leaf -> switch (leaf) {
            case FolderSizeIs(int depth, _, _) -> Stream.of(depth);
            case NowIs(_, ObjectDate(ObjectDate.Origin.OfFolder(int depth, _), _, _)) -> Stream.of(depth);
            default -> Stream.<Integer>empty();
        });
    }

    /**
     * Whether it asks for a folder, read counts or the calendar, none of which changes a fixed time after a column of
     * the object.
     */
    default boolean dependsOnDerivedFacts() {
        return leaves().anyMatch(
                leaf -> leaf instanceof NowIs || leaf instanceof FolderSizeIs || leaf instanceof ReadsAtLeast);
    }

    /** Returns the predicate's comparisons of the object's own times with a fixed duration. */
    default Stream<ElapsedIs> timeConditions() {
        return leaves().filter(ElapsedIs.class::isInstance).map(ElapsedIs.class::cast);
    }

    /** A node with no node under it. */
    sealed interface Leaf extends Predicate {}

    /** A leaf over what a container's file keeps in columns, so that a query there can answer it exactly. */
    sealed interface ColumnLeaf extends Leaf {}

    record Constant(boolean value) implements Predicate {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.constant(this);
        }
    }

    record And(List<Predicate> parts) implements Predicate {
        public And {
            parts = List.copyOf(parts);
        }

        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.and(this);
        }
    }

    record Or(List<Predicate> parts) implements Predicate {
        public Or {
            parts = List.copyOf(parts);
        }

        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.or(this);
        }
    }

    record Not(Predicate part) implements Predicate {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.not(this);
        }
    }

    record SizeIs(Relation relation, long bytes) implements ColumnLeaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.size(this);
        }
    }

    /**
     * Time since something happened, compared to the nanosecond. A query over a column that is kept coarser turns
     * {@code now - column > duration} into a bound on the column and rounds that bound outwards.
     */
    record ElapsedIs(ElapsedFact fact, Relation relation, Duration duration) implements ColumnLeaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.elapsed(this);
        }
    }

    record CreatedIs(Relation relation, Instant instant) implements ColumnLeaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.created(this);
        }
    }

    /** When the file was last modified, else when the version was written. */
    record MtimeIs(Relation relation, Instant instant) implements ColumnLeaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.mtime(this);
        }
    }

    /** The whole key begins with the prefix: a range of the key's index. */
    record KeyStartsWith(String prefix) implements ColumnLeaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.keyPrefix(this);
        }
    }

    /** The place of the version among those of its key; 1 is the current one. */
    record VersionPositionIs(Relation relation, long number) implements Leaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.place(this);
        }
    }

    /** The fact is true. */
    record IsSet(FlagFact fact) implements Leaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.flag(this);
        }
    }

    record TextIs(TextFact fact, TextMatch match, String text) implements Leaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.text(this);
        }
    }

    record TextIn(TextFact fact, List<String> values) implements Leaf {
        public TextIn {
            values = values.stream().distinct().sorted().toList();
        }

        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.textIn(this);
        }
    }

    /** The object has a tag with this key, whatever its value. */
    record HasTag(String key) implements Leaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.hasTag(this);
        }
    }

    /** S3's object lock keeps the object from being removed: there is a legal hold, or a retention that is not over. */
    record IsLocked() implements Leaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.locked(this);
        }
    }

    /** The instant of the evaluation, compared with a date of the object or of its folder. */
    record NowIs(Relation relation, ObjectDate date) implements Leaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.date(this);
        }
    }

    /** The bytes of all current objects in the object's folder at this depth. */
    record FolderSizeIs(int depth, Relation relation, long bytes) implements Leaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.folderSize(this);
        }
    }

    /**
     * The version was read at least {@code count} times, from 1 to {@link Facts#MAX_READS}, within the period before
     * now.
     */
    record ReadsAtLeast(int count, Duration period) implements ColumnLeaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.reads(this);
        }
    }

    record Residual(Condition condition) implements Leaf {
        @Override
        public <R> R accept(PredicateVisitor<R> visitor) {
            return visitor.residual(this);
        }
    }

    /** The conjunction, with nested ones and constants folded away. */
    static Predicate and(List<Predicate> parts) {
        List<Predicate> kept = new ArrayList<>();
        for (Predicate part : parts) {
            switch (part) {
                case Constant(boolean value) when value -> {
                }
                case Constant _ -> {
                    return never();
                }
                case And(List<Predicate> inner) -> kept.addAll(inner);
                default -> kept.add(part);
            }
        }
        return switch (kept.size()) {
            case 0 -> always();
            case 1 -> kept.getFirst();
            default -> new And(kept);
        };
    }

    /** The disjunction, with nested ones and constants folded away. */
    static Predicate or(List<Predicate> parts) {
        List<Predicate> kept = new ArrayList<>();
        for (Predicate part : parts) {
            switch (part) {
                case Constant(boolean value) when !value -> {
                }
                case Constant _ -> {
                    return always();
                }
                case Or(List<Predicate> inner) -> kept.addAll(inner);
                default -> kept.add(part);
            }
        }
        return switch (kept.size()) {
            case 0 -> never();
            case 1 -> kept.getFirst();
            default -> new Or(kept);
        };
    }

    static Predicate not(Predicate part) {
        return switch (part) {
            case Constant(boolean value) -> new Constant(!value);
            case Not(Predicate inner) -> inner;
            default -> new Not(part);
        };
    }

    /**
     * A part of a condition that the tree cannot express, kept in the expression language itself. It does not depend on
     * time: the checker refuses time in such a part, so that the instant at which an object becomes due can always be
     * computed.
     */
    interface Condition {
        /**
         * The value for these facts; unknown when a fact that decides it is missing, or when it fails (a division by
         * zero).
         */
        Truth test(Facts facts);

        /** The part as a policy would write it. Two conditions of equal text are equal. */
        String text();

        /** Returns the Unicode forms (NFC, then NFD) in which all string constants are normalized. */
        default List<Normalizer.Form> unicodeForms() {
            return List.of(Normalizer.Form.NFC, Normalizer.Form.NFD);
        }
    }

    /** How a string fact is matched with a constant; by characters, with no folding of case. */
    public enum TextMatch {
        EQUALS, STARTS_WITH, ENDS_WITH, CONTAINS;

        public boolean holds(String fact, String constant) {
            return switch (this) {
                case EQUALS -> fact.equals(constant);
                case STARTS_WITH -> fact.startsWith(constant);
                case ENDS_WITH -> fact.endsWith(constant);
                case CONTAINS -> fact.contains(constant);
            };
        }
    }

    /** Has one method per node type, so that adding a type deliberately breaks every visitor at compile time. */
    interface PredicateVisitor<R> {
        R constant(Predicate.Constant node);

        R and(Predicate.And node);

        R or(Predicate.Or node);

        R not(Predicate.Not node);

        R size(Predicate.SizeIs node);

        R elapsed(Predicate.ElapsedIs node);

        R created(Predicate.CreatedIs node);

        R mtime(Predicate.MtimeIs node);

        R keyPrefix(Predicate.KeyStartsWith node);

        R place(Predicate.VersionPositionIs node);

        R flag(Predicate.IsSet node);

        R text(Predicate.TextIs node);

        R textIn(Predicate.TextIn node);

        R hasTag(Predicate.HasTag node);

        R date(Predicate.NowIs node);

        R folderSize(Predicate.FolderSizeIs node);

        R reads(Predicate.ReadsAtLeast node);

        R locked(Predicate.IsLocked node);

        R residual(Predicate.Residual node);
    }
}
