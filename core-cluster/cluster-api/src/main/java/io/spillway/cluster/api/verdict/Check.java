package io.spillway.cluster.api.verdict;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * One condition of a claim.
 *
 * @param id its name in the REST API, and after {@code --accept}
 * @param title the condition as a statement, such as "every pack was read"
 * @param maxAge how long a pass counts as evidence
 */
public record Check(String id, String title, Kind kind, Duration maxAge) {
    public enum Kind {
        /** The check must cover its whole scope. */
        COMPLETE,
        /** A sample of the scope is enough, if it is not empty. The verdict states its size. */
        SAMPLE,
        /** A failure is a loss that an operator may accept by name. */
        ACCEPTABLE,
        /** Without a pass, the work has failed altogether, and not only in part. */
        ESSENTIAL
    }

    public static Check of(String id, String title) {
        return of(id, title, Kind.COMPLETE);
    }

    public static Check of(String id, String title, Kind kind) {
        return new Check(id, title, kind, ChronoUnit.FOREVER.getDuration());
    }

    /** Returns this check with a limit on the age of its evidence. */
    public Check freshWithin(Duration limit) {
        return new Check(id, title, kind, limit);
    }
}
