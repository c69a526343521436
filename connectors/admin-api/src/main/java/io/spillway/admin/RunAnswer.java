package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A policy run.
 *
 * @param by clock (scheduled) or person (manual)
 * @param asked when it was due or requested
 * @param at the time at which rules are evaluated
 * @param state waiting, running, done, or failed with a {@code problem}
 * @param passed the {@code objects} skipped because they have neither changed nor become due since the last run
 * @param settled whether no move is pending or due as of {@code at}; null until requested
 * @param waitsFor the known reasons why the run has not settled
 * @param copiedFirst the abandoned moves that gave way to a protection copy, which the next run plans again
 * @param assessment covers the scan, and also the moves if {@code settled} is known
 */
@Serdeable
public record RunAnswer(String policy, long run, long version, String by, Instant asked, Instant at,
        @Nullable Instant ended, WorkState state, @Nullable String problem, long containers, long objects, long passed,
        long staying, List<Rule> rules, List<String> problems, @Nullable Boolean settled, List<String> waitsFor,
        @Nullable Long copiedFirst, @Nullable AssessmentAnswer assessment) {
    /**
     * What one rule decided. {@code givenUp} counts the moves of this run that were abandoned, as explain tells.
     * {@code states} counts all intents that it has brought about, in this run and before, as the journal has them: how
     * many are planned, uploading, uploaded, verified, committed, released, fetching, fetched, recalled, abandoned;
     * states without any are left out.
     */
    @Serdeable
    public record Rule(String rule, String action, long matched, long bytes, long due, long dueBytes, long planned,
            long unknown, long givenUp, Map<String, Long> states) {}

    /** Returns the number of objects that the run evaluated. */
    public long looked() {
        return objects - passed;
    }

    /** Returns whether the run has settled, but another one has to plan some of its moves again. */
    public boolean needsRepetition() {
        return Boolean.TRUE.equals(settled) && copiedFirst != null && copiedFirst > 0;
    }

    /** Returns whether the run is queued or running. */
    public boolean isOpen() {
        return state == WorkState.WAITING || state == WorkState.RUNNING;
    }

    /** The run that was asked for. */
    @Serdeable
    public record AskedAnswer(RunAnswer run, @Nullable String note) {}

}
