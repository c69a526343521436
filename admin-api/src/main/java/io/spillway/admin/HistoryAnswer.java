package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.function.Function;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.transition.Transitions;
import org.jspecify.annotations.Nullable;

/**
 * Why an object's bytes are where they are ({@code last}, null if nothing ever moved them), and what comes next.
 * {@code proof} is null unless a target has them. Rules
 * leave a recalled object here until {@code stays}; the last instant of the year 9999 means for good.
 * {@code lifecycle} is what the bucket's S3 lifecycle
 * rules say, null if it has none; {@code capacity} the same of a capacity policy for all accounts.
 * {@code reading} is the most that it costs to read its bytes from where
 * they are; null where they are here, or no price is known. {@code deleted} is null unless a delete marker hides the
 * object. {@code expired} versions were deleted by rules, and can be brought back. The site {@code keeper} has the last of them too,
 * and keeps it.
 */
@Serdeable
public record HistoryAnswer(@Nullable Transition last, @Nullable Proof proof, @Nullable Instant stays,
        @Nullable Outlook outlook,
        @Nullable Outlook lifecycle, @Nullable Cost reading, @Nullable Deleted deleted,
        List<ExpiredAnswer.Expired> expired, @Nullable String keeper, @Nullable Outlook capacity) {
    /** Whether rules leave the object here for good. */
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

    /** Whether there is something to tell of an object that is not there. */
    public boolean tellsOfDeletion() {
        return deleted != null || !expired.isEmpty();
    }

    /**
     * A delete marker that is the latest of its key.
     *
     * @param by who deleted the object: the id of an access key, or a part of the appliance, such as {@code policy cold}
     * @param behind the version that clients see again once the marker is removed; null if there is none
     */
    @Serdeable
    public record Deleted(String marker, Instant at, String by, @Nullable String behind) {
        /** {@code access key AKIA…}, or the part of the appliance. */
        public String who() {
            return by.matches("[A-Z0-9]+") ? "access key " + by : by;
        }
    }

    /**
     * The last proof of the remote object that holds the bytes.
     *
     * @param grade of the last proof that it passed: {@code digest}, {@code sample} or {@code whole}
     * @param at when it passed that
     * @param failed what a later proof has found: {@code missing}, {@code altered} or {@code archived}; null if none failed
     * @param listed when a listing of the target last found it with its length; null if none has yet, or a proof failed
     */
    @Serdeable
    public record Proof(String grade, Instant at, @Nullable String failed, @Nullable Instant failedSince,
            @Nullable Instant listed) {
        /** For people; {@code when} writes a time. */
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

        /** The same of the last listing; null if a proof has failed. */
        public @Nullable String listing(Function<Instant, String> when) {
            if (listed == null) {
                return failed == null ? "not yet; each target is listed at least once a day" : null;
            }
            return "there with its length, " + when.apply(listed);
        }
    }

    /** A sum of money; without {@code complete}, a price is missing in it, and it is the least that it can be. */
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
     * What the policy that governs the bucket says. The site {@code replicate} gets the object too, if it is there. {@code nextAt} is past if the object is due
     * already, and {@code there} is true if its bytes are where the rule wants them, or it has the storage policy that the rule wants. Where moves of the policy wait,
     * {@code waitsFor} says why, and {@code waitsUntil} for how long; it is null if somebody has to do something.
     * The target {@code protectedBy} gets a copy of every write.
     */
    @Serdeable
    public record Outlook(String policy, long version, @Nullable String replicate, @Nullable String ruleNow,
            @Nullable String nextRule,
            @Nullable Instant nextAt, @Nullable String nextAction, boolean there, @Nullable Instant waitsUntil,
            @Nullable String waitsFor, List<Reason> reasons, @Nullable String protectedBy) {
        /** Whether the next rule is about how the bytes are kept here, and not about where they go. */
        public boolean changesStoragePolicy() {
            return nextAction != null && nextAction.startsWith("store ");
        }
    }

    /** A rule with its condition, part by part, each with its value. */
    @Serdeable
    public record Reason(String rule, String action, String condition) {}
}
