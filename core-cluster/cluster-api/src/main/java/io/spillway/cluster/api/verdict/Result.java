package io.spillway.cluster.api.verdict;

import java.time.Instant;

/** The outcome of one check. A reason is a clause for operators that names the cause and, if there is one, the remedy. */
public sealed interface Result {
    /** The check found nothing wrong in {@code checked} of the {@code total} items of its scope. */
    record Passed(Instant at, long checked, long total) implements Result {}

    record Failed(String reason) implements Result {}

    /** The check did not run, did not finish, or its evidence is too old or too thin. */
    record Unknown(String reason) implements Result {}

    /** The check has failed, and an operator has accepted that loss by name. */
    record Accepted(String reason) implements Result {}
}
