package io.spillway.cluster.directory.container.policy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Pushdown;

/**
 * Scans the versions that a condition may match, in key order and in short steps. One long read would block WAL
 * checkpoints. Not thread-safe.
 */
public final class CandidateWalk implements RemoteCalls.Cursor {
    /** Scanning this many rows takes a few milliseconds. */
    private static final int ROWS_PER_STEP = 10_000;

    private final CandidateCondition.Text condition;
    /** The key ranges that remain to be scanned. */
    private Deque<KeyRange> left = new ArrayDeque<>();

    @JsonCreator
    public CandidateWalk(@JsonProperty("condition") CandidateCondition.Text condition) {
        this.condition = condition;
    }

    public CandidateWalk(CandidateFilter.Matching filter, Optional<ObjectKey> after, boolean fileTimes) {
        Predicate candidates = Pushdown.of(filter.condition()).candidates();
        condition = CandidateCondition.of(candidates, filter.instant(), fileTimes);
        for (KeyRange range : KeyRange.of(candidates)) {
            after.map(key -> range.after(key.utf8())).orElse(Optional.of(range)).ifPresent(left::add);
        }
    }

    /** Returns whether no key range remains. It does not read the file. */
    public boolean isOver() {
        return left.isEmpty();
    }

    /** Scans one step, and returns between zero and {@code limit} candidates. */
    List<Candidate> nextPage(Database file, int limit) {
        KeyRange range = left.removeFirst();
        if (keyAtOffset(file, range, 0).isEmpty()) {
            // Skip an empty range: a policy may name hundreds of prefixes, and the long statement below is prepared
            // each time.
            return List.of();
        }
        Optional<byte[]> end = keyAtOffset(file, range, ROWS_PER_STEP - 1);
        KeyRange step = end.map(range::upTo).orElse(range);
        List<Candidate> found = CandidatePage.listMatching(file, step, condition.sql(), condition.values(), limit);
        Optional<byte[]> reached = found.size() == limit
                ? Optional.of(found.getLast().generation().key().utf8())
                : end;
        reached.flatMap(range::after).ifPresent(left::addFirst);
        return found;
    }

    private static Optional<byte[]> keyAtOffset(Database file, KeyRange range, int skipped) {
        return file.queryFirst("SELECT key FROM version WHERE key>=? AND key<? ORDER BY key LIMIT 1 OFFSET ?",
                row -> row.bytes(1), range.low(), range.high(), skipped);
    }
}
