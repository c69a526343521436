package io.spillway.functions.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How an invocation ended, and what it used.
 *
 * @param reason empty if it succeeded
 * @param contentType of the output, if the function set one
 * @param effects one line for each write, tag and HTTP call of a dry run
 */
public record Outcome(Status status, String reason, Optional<String> contentType, List<String> log,
        List<String> effects, Duration time, long memoryBytes, long readBytes, long writtenBytes) {
    public enum Status {
        SUCCEEDED,
        /** The function refused its input. A retry would not help. */
        REJECTED,
        /** It returned an error, trapped or passed a limit. */
        FAILED,
        /** A quota is used up, or the node or the store was unavailable. This does not count as an attempt. */
        DEFERRED
    }
}
