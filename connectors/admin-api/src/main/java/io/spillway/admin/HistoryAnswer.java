package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.function.Function;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.transition.Transitions;
import org.jspecify.annotations.Nullable;

/**
 * Explains an object's location and its next transition.
 *
 * @param last the latest transition; null if it has never moved
 * @param proof the last verification; null unless a target has the data
 * @param stays until when rules keep a recalled object local; the last instant of the year 9999 means forever
 * @param lifecycle the forecast of the bucket's S3 lifecycle rules; null if it has none
 * @param reading the maximum cost of a read; null if the data is local or no price is known
 * @param deleted null unless a delete marker hides the object
 * @param expired restorable versions that rules have deleted
 * @param keeper the site that retains the last expired version
 * @param capacity the forecast of a capacity policy for all accounts; null if there is none
 */
@Serdeable
public record HistoryAnswer(@Nullable Transition last, @Nullable Proof proof, @Nullable Instant stays,
        @Nullable Outlook outlook,
        @Nullable Outlook lifecycle, @Nullable Cost reading, @Nullable Deleted deleted,
        List<ExpiredAnswer.Expired> expired, @Nullable String keeper, @Nullable Outlook capacity) {
    /** Returns whether policy rules must leave the object on local storage permanently. */
    public boolean staysForGood() {
        return Transitions.FOREVER.equals(stays);
    }

    /** Returns what the operator has to do if the object's only copy is missing or corrupt, and otherwise null. */
    public @Nullable String remedy(PlacementAnswer placement) {
        if (proof == null || proof.failed() == null || proof.failed().equals("archived")
                || placement.metachunks().stream().anyMatch(part -> part.inline() || !part.chunks().isEmpty())) {
            return null;
        }
        return "its only copy is in a pack that is " + (proof.failed().equals("missing") ? "missing" : "corrupt")
                + ". Put the pack back and run spillway target audit. If you cannot, and the object does not read,"
                + " upload it again or delete it";
    }

    /** Returns whether the key has a delete marker or expired versions. */
    public boolean tellsOfDeletion() {
        return deleted != null || !expired.isEmpty();
    }

    /**
     * A delete marker that is the latest of its key.
     *
     * @param by who deleted the object: the id of an access key, or a part of the appliance, such as
     *     {@code policy cold}
     * @param behind the version that clients see again once the marker is removed; null if there is none
     */
    @Serdeable
    public record Deleted(String marker, Instant at, String by, @Nullable String behind) {
        /** {@code access key AKIA…}, or the part of the appliance. */
        public String who() {
            return Origin.describe(by);
        }
    }

    /**
     * The last verification of the remote object.
     *
     * @param grade the method of the last successful verification: {@code digest}, {@code sample} or {@code whole}
     * @param at when it succeeded
     * @param failed the result of a later failed verification: {@code missing}, {@code altered} or {@code archived};
     *     otherwise null
     * @param listed when a listing last showed the correct length; null if none has, or verification failed
     */
    @Serdeable
    public record Proof(String grade, Instant at, @Nullable String failed, @Nullable Instant failedSince,
            @Nullable Instant listed) {
        /** Describes the verification, formatting times with {@code when}. */
        public String text(Function<Instant, String> when) {
            String passed = switch (grade) {
                case "digest" -> "checksum reported by the target";
                case "sample" -> "a sampled range";
                default -> "a full read";
            } + ", " + when.apply(at);
            if (failed == null || failedSince == null) {
                return passed;
            }
            return "FAILED: the copy in the target is %s. That was found %s. The last successful verification was %s"
                    .formatted(failed.equals("archived") ? "in an archive class" : failed, when.apply(failedSince),
                            passed);
        }

        /** Describes the last listing; returns null if verification has failed. */
        public @Nullable String listing(Function<Instant, String> when) {
            if (listed == null) {
                return failed == null ? "not yet; each target is listed at least once a day" : null;
            }
            return "present with the correct size, " + when.apply(listed);
        }
    }

    /** An amount of money. Unless {@code complete}, a price is missing and the amount is a lower bound. */
    @Serdeable
    public record Cost(double amount, String currency, boolean complete) {}

    /**
     * The latest intent. {@code policy}, {@code version} and {@code rule} are null if a person asked for it;
     * {@code releaseDue} is there while both copies are, {@code reason} if it was given up.
     */
    @Serdeable
    public record Transition(String intent, String movement, String state, @Nullable String policy,
            @Nullable Long version, @Nullable String rule, Instant at, Instant planned, @Nullable String proof,
            @Nullable Instant proven, @Nullable Instant releaseDue, @Nullable String reason) {}

    /**
     * What the bucket's policy will do with an object.
     *
     * @param replicate the site to which the object is replicated, if that site exists
     * @param nextAt in the past if the object is already due
     * @param there whether the object already has the location or storage policy that the rule requires
     * @param waitsUntil when delayed moves resume; null if an operator must act
     * @param waitsFor why the policy's moves are delayed
     * @param protectedBy the target that gets a protection copy of every write
     */
    @Serdeable
    public record Outlook(String policy, long version, @Nullable String replicate, @Nullable String ruleNow,
            @Nullable String nextRule,
            @Nullable Instant nextAt, @Nullable String nextAction, boolean there, @Nullable Instant waitsUntil,
            @Nullable String waitsFor, List<Reason> reasons, @Nullable String protectedBy) {
        /** Returns whether the next rule changes the local storage policy instead of moving the object. */
        public boolean changesStoragePolicy() {
            return nextAction != null && nextAction.startsWith("store ");
        }
    }

    /** A rule with its condition, part by part, each with its value. */
    @Serdeable
    public record Reason(String rule, String action, String condition) {}
}
