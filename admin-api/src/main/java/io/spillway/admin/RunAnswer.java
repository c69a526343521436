package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A run of a policy. {@code by} is clock or person, {@code asked} is when it was due or asked for, {@code at} the instant
 * that decides. {@code state} is waiting, running, done or failed, with the {@code problem} that ended it.
 * {@code settled} tells whether nothing is open and nothing due any more at the run's instant; it is null until that was
 * asked, and {@code waitsFor} names what is known to hold it back. Of all {@code objects}, a run after the first passes
 * over those that had not changed nor come of age since the last one: {@code passed}.
 */
@Serdeable
public record RunAnswer(String policy, long run, long version, String by, Instant asked, Instant at,
        @Nullable Instant ended, String state, @Nullable String problem, long containers, long objects, long passed,
        long staying, List<Rule> rules, List<String> problems, @Nullable Boolean settled, List<String> waitsFor) {

    /**
     * What one rule decided. {@code givenUp} counts the moves of this run that were abandoned, as explain tells.
     * {@code states} counts all intents that it has brought about, in this run and before, as the journal has them: how
     * many are planned, uploading, uploaded, verified, committed, released, fetching, fetched, recalled, abandoned; states
     * without any are left out.
     */
    @Serdeable
    public record Rule(String rule, String action, long matched, long bytes, long due, long dueBytes, long planned,
            long unknown, long givenUp, Map<String, Long> states) {}

    /** Objects that the run looked at. */
    public long looked() {
        return objects - passed;
    }

    /** Whether it waits for its turn, or looks at objects. */
    public boolean isOpen() {
        return state.equals("waiting") || state.equals("running");
    }

    /** The run that was asked for. */
    @Serdeable
    public record AskedAnswer(RunAnswer run, @Nullable String note) {}
}
