package io.spillway.tier.targets;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;

/** The targets that this node has been given; the appliance implements it. */
@FunctionalInterface
public interface Targets {
    /** The open target of this name; empty if there is none, or it cannot be opened now. */
    Optional<Target> find(String name);

    /** Returns a target that belongs to another site and is read-only here. {@link #find} does not return it. */
    default Optional<Target> findReadOnly(String name) {
        return Optional.empty();
    }

    /** Why and until when no new move to a target may start. Running moves continue. */
    record MovePause(String reason, Instant until) {}

    /** Returns the target's current pause; empty if moves may start. */
    default Optional<MovePause> movePause(String target) {
        return Optional.empty();
    }

    /** Whether an encrypted target receives backups of the account's buckets. */
    default boolean encryptsBackupsOf(AccountName account) {
        return false;
    }

    /** Returns whether the target, or each of a pair, would be lost with this site. */
    default boolean isAtSite(String name) {
        return false;
    }

    /** Returns the names of the targets that periodic tasks check. */
    default List<String> names() {
        return List.of();
    }

    /** Returns the target's evacuation, if any. An evacuating target accepts no new objects. */
    default Optional<Evacuation> evacuation(String name) {
        return Optional.empty();
    }

    /** A target is to be emptied into another one. */
    record Evacuation(String to, boolean paused) {
        private static final String REQUEST_PREFIX = "target evacuate ";

        /** Returns the request ID that marks an evacuation's moves. */
        public static String requestId(String from, String to) {
            return REQUEST_PREFIX + from + " --to " + to;
        }

        /** Extracts the source target from an evacuation's request ID. */
        public static String sourceTargetOfRequest(String request) {
            return request.substring(REQUEST_PREFIX.length(), request.indexOf(' ', REQUEST_PREFIX.length()));
        }

        public static boolean isRequest(String request) {
            return request.startsWith(REQUEST_PREFIX);
        }
    }

    /** Whether so little of a budget is left that many concurrent moves would overrun it. */
    default boolean isNearBudget(String name) {
        return false;
    }

    /** Whether a target is open, and is not being evacuated. */
    default boolean acceptsObjects(String target) {
        return find(target).isPresent() && evacuation(target).isEmpty();
    }
}
