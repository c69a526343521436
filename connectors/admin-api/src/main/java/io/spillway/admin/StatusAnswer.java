package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.Plural;
import org.jspecify.annotations.Nullable;

/**
 * Reports the status of the appliance.
 *
 * @param swift the URL at which Swift clients log in; null while Swift is off
 * @param bytesHere of objects that are here, whether or not a target has them too
 * @param counted when the objects of the targets were counted; null while the first count takes long. Until then,
 *     {@code bytesHere}, {@code recalling} and the targets' objects, bytes and queues are null, and a last backup may be
 *     missing
 * @param recalling objects on their way back
 * @param recalledToday objects that came back
 * @param redundancy null on a single volume, while no object has chunk files, and until repair has counted
 * @param namespace whose accounts, objects and targets are shown; null while the cluster has only the default one
 * @param protection null until the buckets have first been checked
 */
@Serdeable
public record StatusAnswer(String version, String cluster, String node, String s3, @Nullable String swift,
        String dataDirectory,
        String defaultStoragePolicy, @Nullable Long bytesHere, List<Volume> volumes, List<Account> accounts,
        @Nullable Instant counted, List<Target> targets, @Nullable Long recalling, long recalledToday,
        @Nullable RedundancyAnswer redundancy,
        List<Warning> alarms, List<Paused> paused, @Nullable String namespace, @Nullable Protection protection) {
    /** Returns a counted figure, for a client that has checked {@link #counted} or shows nothing for zero. */
    public static long orZero(@Nullable Long figure) {
        return figure == null ? 0 : figure;
    }

    /**
     * What the loss of this site would cost.
     *
     * @param buckets those with a history or a target, the most exposed first
     * @param more how many of them are left out
     * @param unprotected how many buckets no target protects
     */
    @Serdeable
    public record Protection(Instant checked, List<ProtectionAnswer> buckets, long more, long unprotected) {
        /** The sentence on the buckets that no target protects; empty if there are none. */
        public String exposed() {
            return unprotected == 0
                    ? ""
                    : Plural.count(unprotected, "bucket") + (unprotected == 1 ? " is" : " are")
                            + " not protected, and would lose all that is not tiered or replicated."
                            + (buckets.isEmpty() ? "" : " Only buckets with a history or a target are listed.");
        }
    }

    /**
     * An alarm.
     *
     * @param severity {@code critical} or {@code warning}
     * @param link the path of the dashboard's page on which to act
     */
    @Serdeable
    public record Warning(String subject, String message, Instant since, long times, String severity, String effect,
            String remedy, String cause, String link) {}

    /** A policy or S3 lifecycle scope that is paused until an operator resumes it. */
    @Serdeable
    public record Paused(String what, Instant since) {
        public static final String EFFECT = "It starts no run, but the moves that it has planned still finish.";
    }

    /** A volume; {@code score} is 0 where nothing new is placed, up to 100. */
    @Serdeable
    public record Volume(String node, String volume, int score, long capacityBytes, long freeBytes, String state) {}

    /**
     * What an account holds, as far as its changes have been counted. {@code objects} include the {@code noncurrent}
     * versions and delete markers.
     */
    @Serdeable
    public record Account(String account, long containers, long objects, long bytes, long noncurrent) {}

    /**
     * The usage and status of a target.
     *
     * @param bytesOnlyThere bytes with no local replica, except those of expired versions and of histories
     * @param waiting objects queued to move to it
     * @param releasing uploaded objects whose local data awaits release
     * @param lastBackup the last full metadata backup; before the first, the last backup for moved objects
     * @param shredded objects that are unreadable because their account's key was destroyed
     * @param deadBytes bytes still stored after deletion, a move or compaction
     * @param restsUntil when its exhausted budget resets and moves resume
     * @param lastRestoreCheck when it last held everything needed to restore with the current recovery key
     * @param windowOpens when the next closed window opens of a policy that moves objects to it
     */
    @Serdeable
    public record Target(String target, @Nullable Long objects, @Nullable Long bytes, @Nullable Long bytesOnlyThere,
            long movedToday, long bytesToday, long givenUpToday, @Nullable Long waiting, @Nullable Long releasing,
            TargetState state, String owner, @Nullable Instant lastBackup,
            Instant nextBackup, @Nullable Long shredded, @Nullable Long deadBytes, @Nullable Instant restsUntil,
            @Nullable Instant lastRestoreCheck, @Nullable Instant windowOpens) {}
}
