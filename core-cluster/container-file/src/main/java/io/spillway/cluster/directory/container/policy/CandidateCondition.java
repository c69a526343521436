package io.spillway.cluster.directory.container.policy;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.version.FileTimeTable;
import io.spillway.cluster.directory.container.version.ReadTable;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Predicate.PredicateVisitor;
import io.spillway.policy.predicate.Relation;

/**
 * Translates a pushed-down predicate into SQL over a version's columns. No operand is ever NULL ({@code last_read}
 * defaults to the creation time), so the SQL result is never unknown.
 *
 * <p>Columns hold whole milliseconds. A finer bound is rounded in the direction that preserves the comparison.
 */
final class CandidateCondition implements PredicateVisitor<String> {
    private static final BigInteger NANOS_PER_SECOND = BigInteger.valueOf(1_000_000_000);
    private static final BigInteger NANOS_PER_MILLI = BigInteger.valueOf(1_000_000);
    /**
     * A condition with more bind values is filtered by key range only, because such long SQL costs more than it saves.
     */
    private static final int MAX_BIND_VALUES = 2_000;
    private static final String FALSE_SQL = "0";
    private static final String TRUE_SQL = "1";

    private final Instant now;
    private final boolean fileTimes;
    private final List<Object> boundValues = new ArrayList<>();

    private CandidateCondition(Instant now, boolean fileTimes) {
        this.fileTimes = fileTimes;
        this.now = now;
    }

    /** An SQL condition and its bind values, in order. */
    record Text(String sql, List<Object> values) {}

    /**
     * @param fileTimes whether their index is complete; without it, a comparison with a file's age lets every version
     *     through
     */
    static Text of(Predicate candidates, Instant now, boolean fileTimes) {
        var condition = new CandidateCondition(now, fileTimes);
        String sql = candidates.accept(condition);
        return condition.boundValues.size() <= MAX_BIND_VALUES
                ? new Text(sql, List.copyOf(condition.boundValues))
                : new Text(TRUE_SQL, List.of());
    }

    /** Returns the instant minus the duration, rounded down to milliseconds. */
    static long millisBefore(Instant instant, Duration before) {
        return floorToMillis(toNanos(instant).subtract(toNanos(before)));
    }

    @Override
    public String constant(Predicate.Constant node) {
        return node.value() ? TRUE_SQL : FALSE_SQL;
    }

    @Override
    public String and(Predicate.And node) {
        return joinBalanced(" AND ", node.parts());
    }

    @Override
    public String or(Predicate.Or node) {
        List<Predicate> prefixes = node.parts().stream().filter(Predicate.KeyStartsWith.class::isInstance).toList();
        if (prefixes.isEmpty()) {
            return joinBalanced(" OR ", node.parts());
        }
        List<byte[]> bounds = KeyRange.of(Predicate.or(prefixes)).stream()
                .flatMap(range -> Stream.of(range.low(), range.high())).toList();
        Predicate others = Predicate
                .or(node.parts().stream().filter(part -> !(part instanceof Predicate.KeyStartsWith)).toList());
        return "(" + binarySearchSql(bounds, 0, bounds.size()) + " OR " + others.accept(this) + ")";
    }

    /**
     * Builds a binary search, since a rule on folders names hundreds of prefixes. A key is in a range if an odd number
     * of bounds are at or below it.
     */
    private String binarySearchSql(List<byte[]> bounds, int from, int to) {
        if (from == to) {
            return from % 2 == 1 ? TRUE_SQL : FALSE_SQL;
        }
        int middle = (from + to) / 2;
        boundValues.add(bounds.get(middle));
        return "iif(v.key<?," + binarySearchSql(bounds, from, middle) + "," + binarySearchSql(bounds, middle + 1, to)
                + ")";
    }

    /** Joins the parts as a balanced tree, because a flat list could exceed SQLite's expression depth limit. */
    private String joinBalanced(String operator, List<Predicate> parts) {
        if (parts.size() == 1) {
            return parts.getFirst().accept(this);
        }
        int half = parts.size() / 2;
        return "(" + joinBalanced(operator, parts.subList(0, half)) + operator
                + joinBalanced(operator, parts.subList(half, parts.size())) + ")";
    }

    @Override
    public String size(Predicate.SizeIs node) {
        return comparisonSql("v.size", node.relation(), node.bytes());
    }

    @Override
    public String elapsed(Predicate.ElapsedIs node) {
        if (node.fact() == ElapsedFact.FILE_AGE && !fileTimes) {
            return TRUE_SQL;
        }
        String start = switch (node.fact()) {
            case FILE_AGE -> FileTimeTable.FILE_TIME_SQL;
            case AGE -> "v.created";
            case IDLE -> "coalesce(v.last_read, v.created)";
            case NONCURRENT_AGE -> throw unsupportedPredicate(node);
        };
        // now - start > duration where start < now - duration.
        return timeComparison(start, node.relation().mirrored(), toNanos(now).subtract(toNanos(node.duration())));
    }

    @Override
    public String created(Predicate.CreatedIs node) {
        return timeComparison("v.created", node.relation(), toNanos(node.instant()));
    }

    private static BigInteger toNanos(Instant instant) {
        return BigInteger.valueOf(instant.getEpochSecond()).multiply(NANOS_PER_SECOND)
                .add(BigInteger.valueOf(instant.getNano()));
    }

    private static BigInteger toNanos(Duration duration) {
        return BigInteger.valueOf(duration.getSeconds()).multiply(NANOS_PER_SECOND)
                .add(BigInteger.valueOf(duration.getNano()));
    }

    private String timeComparison(String column, Relation relation, BigInteger bound) {
        long below = floorToMillis(bound);
        boolean between = !BigInteger.valueOf(below).multiply(NANOS_PER_MILLI).equals(bound);
        if (!between) {
            return comparisonSql(column, relation, below);
        }
        return switch (relation) {
            case LESS, LESS_OR_EQUAL -> comparisonSql(column, Relation.LESS_OR_EQUAL, below);
            case GREATER, GREATER_OR_EQUAL -> comparisonSql(column, Relation.GREATER, below);
            case EQUAL -> FALSE_SQL;
            case NOT_EQUAL -> TRUE_SQL;
        };
    }

    /** Rounds nanoseconds down to milliseconds, clamped to the range of a long. */
    private static long floorToMillis(BigInteger bound) {
        BigInteger[] parts = bound.divideAndRemainder(NANOS_PER_MILLI);
        BigInteger floor = parts[1].signum() < 0 ? parts[0].subtract(BigInteger.ONE) : parts[0];
        return floor.min(BigInteger.valueOf(Long.MAX_VALUE)).max(BigInteger.valueOf(Long.MIN_VALUE)).longValueExact();
    }

    private String comparisonSql(String column, Relation relation, long value) {
        boundValues.add(value);
        return column + switch (relation) {
            case LESS -> "<?";
            case LESS_OR_EQUAL -> "<=?";
            case EQUAL -> "=?";
            case NOT_EQUAL -> "<>?";
            case GREATER_OR_EQUAL -> ">=?";
            case GREATER -> ">?";
        };
    }

    @Override
    public String mtime(Predicate.MtimeIs node) {
        return fileTimes
                ? timeComparison(FileTimeTable.FILE_TIME_SQL, node.relation(), toNanos(node.instant()))
                : TRUE_SQL;
    }

    @Override
    public String keyPrefix(Predicate.KeyStartsWith node) {
        KeyRange range = KeyRange.of(node).getFirst();
        boundValues.add(range.low());
        boundValues.add(range.high());
        return "(v.key>=? AND v.key<?)";
    }

    @Override
    public String not(Predicate.Not node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String place(Predicate.VersionPositionIs node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String flag(Predicate.IsSet node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String text(Predicate.TextIs node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String textIn(Predicate.TextIn node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String hasTag(Predicate.HasTag node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String date(Predicate.NowIs node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String folderSize(Predicate.FolderSizeIs node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String reads(Predicate.ReadsAtLeast node) {
        long since = millisBefore(now, node.period());

        // The last read is less than a step behind the latest counted one, which spares most rows the lookup.
        String lately = comparisonSql("coalesce(v.last_read, 0)", Relation.GREATER,
                since - ReadTable.LAST_READ_GRANULARITY.toMillis());
        String last = node.count() == 1 ? comparisonSql("v.last_read", Relation.GREATER, since) + " OR " : "";
        boundValues.add(ReadTable.encodeTime(Math.max(0, since)));
        return "(" + lately + " AND (" + last + ReadTable.readAfterSql(node.count()) + "))";
    }

    @Override
    public String locked(Predicate.IsLocked node) {
        throw unsupportedPredicate(node);
    }

    @Override
    public String residual(Predicate.Residual node) {
        throw unsupportedPredicate(node);
    }

    private static IllegalStateException unsupportedPredicate(Predicate node) {
        return new IllegalStateException("a pushed-down condition holds " + node);
    }
}
