package io.spillway.functions.api;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One immutable version of a function: its module and its settings.
 *
 * @param sha256 of the module, in hex
 * @param role the IAM role whose permissions its host calls have; without one, it reaches only its triggers' buckets
 * @param hosts that it may call over HTTP, as far as the operator allows them
 * @param retries of a failed asynchronous invocation, before it becomes a dead letter
 */
public record Deployment(FunctionId id, int version, Instant created, String sha256, List<Trigger> triggers,
        Optional<String> role, Map<String, String> environment, List<String> hosts, Limits limits, int retries) {
    /** Bounds of one invocation. Output counts the response and all objects that it writes. */
    public record Limits(long memoryBytes, Duration timeout, long outputBytes) {}

    /** Leaves out the environment, which may hold secrets. */
    @Override
    public String toString() {
        return id + " version " + version;
    }
}
