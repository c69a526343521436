package io.spillway.cluster.directory.container.policy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.IncrementalScan;
import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.version.FileTimeTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Pushdown;
import io.spillway.policy.predicate.Relation;

/**
 * Scans the versions that changed, or crossed an age threshold, since a policy's last evaluation. Each is found through
 * an indexed time:
 * <ul>
 * <li>{@code created}, {@code last_read} and the time in {@link FileTimeTable}: it crossed a rule's threshold;
 * <li>{@code created}: it is new;
 * <li>{@code stays}: its exemption from rules ended;
 * <li>{@code touched}: it was read, moved, recalled or edited, or its move was abandoned.
 * </ul>
 */
public final class ChangedWalk implements RemoteCalls.Cursor {
    private static final byte[] BEFORE_ALL = {};
    /** Each span costs a statement, and SQLite limits the length of the condition that excludes scanned spans. */
    private static final int MAX_SPANS_PER_COLUMN = 32;

    private final CandidateCondition.Text condition;
    private Deque<Stretch> left = new ArrayDeque<>();

    /** A time that has an index. */
    private enum Time {
        CREATED, LAST_READ, STAYS, TOUCHED, FILE;

        /** The table whose index is walked. */
        String table() {
            return this == FILE ? "f" : "v";
        }

        String column() {
            return this == FILE ? "f.time" : "v." + name().toLowerCase(Locale.ROOT);
        }

        String from() {
            return this == FILE
                    ? "FROM file_time f INDEXED BY file_time_order CROSS JOIN version v ON v.key=f.key AND"
                            + " v.version=f.version"
                    : "FROM version v INDEXED BY version_" + name().toLowerCase(Locale.ROOT);
        }

        /** The order of the index. */
        String order() {
            return column() + ", " + table() + ".key";
        }

        String whereAfter() {
            return " WHERE " + column() + " IS NOT NULL AND (" + order() + ")>(?,?) AND ";
        }
    }

    /** A time range that includes both ends. */
    private record Span(long from, long to) {}

    /**
     * The unscanned part of a span.
     *
     * @param after the last scanned key with the time {@code span.from}
     * @param found an SQL condition that matches the versions found by earlier spans
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and the array never leaves this class
    private record Stretch(Time time, Span span, byte[] after, String found) {}

    @JsonCreator
    public ChangedWalk(@JsonProperty("condition") CandidateCondition.Text condition) {
        this.condition = condition;
    }

    /** @param fileTimes whether their index is complete; without it, a policy that asks for them sees every version */
    public ChangedWalk(IncrementalScan changed, boolean fileTimes) {
        Predicate candidates = Pushdown.of(changed.condition()).candidates();
        condition = CandidateCondition.of(candidates, changed.instant(), fileTimes);
        Review since = changed.since();
        long latest = latestMatchingCreation(candidates, changed.instant());
        List<Span> created = new ArrayList<>();
        List<Span> read = new ArrayList<>();
        List<Span> modified = new ArrayList<>();
        created.add(new Span(since.time().toEpochMilli(), Long.MAX_VALUE));
        for (Predicate.ElapsedIs timed : changed.timed()) {
            Span slid = thresholdSpan(since.instant(), changed.instant(), timed.duration());
            created.add(slid);
            if (timed.fact() == ElapsedFact.IDLE) {
                read.add(slid);
            } else if (timed.fact() == ElapsedFact.FILE_AGE && fileTimes) {
                modified.add(slid);
            } else if (timed.fact() == ElapsedFact.FILE_AGE) {
                created.add(new Span(0, Long.MAX_VALUE));
            }
        }
        StringBuilder found = new StringBuilder("0");
        add(Time.CREATED, created.stream().filter(span -> span.from <= latest)
                .map(span -> new Span(span.from, Math.min(span.to, latest))).toList(), found);
        add(Time.LAST_READ, read, found);
        add(Time.STAYS, List.of(thresholdSpan(since.instant(), changed.instant(), Duration.ZERO)), found);
        add(Time.TOUCHED, List.of(new Span(since.time().toEpochMilli(), Long.MAX_VALUE)), found);
        // Last, since the conditions of later stretches could not name its column.
        add(Time.FILE, modified, found);
    }

    /** Returns the range of timestamps that reached the given age between two instants, in either order. */
    private static Span thresholdSpan(Instant then, Instant now, Duration duration) {
        boolean forward = then.isBefore(now);
        return new Span(CandidateCondition.millisBefore(forward ? then : now, duration),
                CandidateCondition.millisBefore(forward ? now : then, duration));
    }

    /** Returns the latest creation time at which an untouched version can match the condition. */
    private static long latestMatchingCreation(Predicate condition, Instant now) {
        return switch (condition) {
            case Predicate.And(List<Predicate> parts) ->
                parts.stream().mapToLong(part -> latestMatchingCreation(part, now)).min().orElse(Long.MAX_VALUE);
            case Predicate.Or(List<Predicate> parts) ->
                parts.stream().mapToLong(part -> latestMatchingCreation(part, now)).max().orElse(Long.MIN_VALUE);
            case Predicate.Constant(boolean value) -> value ? Long.MAX_VALUE : Long.MIN_VALUE;
            case Predicate.ElapsedIs(ElapsedFact fact, _, _) when fact == ElapsedFact.FILE_AGE -> Long.MAX_VALUE;
            case Predicate.ElapsedIs(var _, Relation relation, Duration duration) when relation == Relation.GREATER
                    || relation == Relation.GREATER_OR_EQUAL || relation == Relation.EQUAL ->
                CandidateCondition.millisBefore(now, duration);
            case Predicate.Not _,Predicate.Leaf _ -> Long.MAX_VALUE;
        };
    }

    private void add(Time time, List<Span> spans, StringBuilder found) {
        List<Span> joined = mergeSpans(spans.stream().sorted(Comparator.comparingLong(Span::from)).toList(), 1);
        // A policy may name thousands of ages. Scanning the gaps between nearby spans is cheaper than a statement for
        // each.
        for (long maxGap = 2; joined.size() > MAX_SPANS_PER_COLUMN; maxGap *= 2) {
            joined = mergeSpans(joined, maxGap);
        }
        String before = found.toString();
        for (Span span : joined) {
            left.add(new Stretch(time, span, BEFORE_ALL, before));
            found.append(" OR coalesce(%s BETWEEN %d AND %d,0)".formatted(time.column(), span.from, span.to));
        }
    }

    /**
     * Merges overlapping spans, so that no version is found twice, and spans at most {@code maxGap} milliseconds apart.
     */
    private static List<Span> mergeSpans(List<Span> sorted, long maxGap) {
        List<Span> joined = new ArrayList<>();
        for (Span span : sorted) {
            if (!joined.isEmpty() && (span.from <= joined.getLast().to || span.from - joined.getLast().to <= maxGap)) {
                Span former = joined.removeLast();
                joined.add(new Span(former.from, Math.max(former.to, span.to)));
            } else {
                joined.add(span);
            }
        }
        return joined;
    }

    public boolean isOver() {
        return left.isEmpty();
    }

    /** Scans up to {@code limit} index entries, and returns the versions that may match. */
    List<Candidate> nextPage(Database file, int limit) {
        // Skip empty spans: most are empty, and the long statement below is prepared each time.
        while (!left.isEmpty() && remainderAfter(file, left.getFirst(), 0).isEmpty()) {
            left.removeFirst();
        }
        if (left.isEmpty()) {
            return List.of();
        }
        Stretch stretch = left.removeFirst();
        Optional<Stretch> rest = remainderAfter(file, stretch, limit - 1);
        rest.ifPresent(left::addFirst);
        List<Object> values = new ArrayList<>(List.of(stretch.span.from, stretch.after,
                rest.map(next -> next.span.from).orElse(stretch.span.to),
                rest.map(Stretch::after).orElse(KeyRange.afterAllKeys())));
        values.addAll(condition.values());
        Time time = stretch.time;
        return CandidatePage.select(file, time.from(), time.whereAfter() + "(" + time.order() + ")<=(?,?) AND +("
                + condition.sql() + ") AND NOT (" + stretch.found + ") ORDER BY " + time.order(), values);
    }

    /** Returns the rest of a span after {@code skipped + 1} entries, or empty if it has fewer. */
    private static Optional<Stretch> remainderAfter(Database file, Stretch stretch, int skipped) {
        Time time = stretch.time;
        return file.queryFirst("SELECT " + time.order() + " " + time.from() + time.whereAfter() + time.column()
                + "<=? ORDER BY "
                + time.order() + " LIMIT 1 OFFSET ?",
                row -> new Stretch(stretch.time, new Span(row.number(1), stretch.span.to), row.bytes(2), stretch.found),
                stretch.span.from, stretch.after, stretch.span.to, skipped);
    }
}
