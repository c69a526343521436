package io.spillway.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The primary's backups that have changes which the secondary lacks.
 *
 * @param cluster the primary's cluster ID, by which a restore selects its backups
 * @param backups for each bucket, the newest one in each target
 * @param unknown the targets that could not be compared
 */
@Serdeable
public record NewerBackupsAnswer(String cluster, List<NewerBackup> backups, List<UnknownTarget> unknown) {
    public static final NewerBackupsAnswer NONE = new NewerBackupsAnswer("", List.of(), List.of());
    /** A question has to fit on a screen. */
    private static final int MAX_LISTED = 10;

    /**
     * @param bucket null if the secondary does not have the bucket, and so does not know its name
     * @param aheadMillis the time from the secondary's recovery point to the backup; null without a recovery point
     * @param changes that the secondary lacks: writes, deletes, settings and moves to a target
     */
    @Serdeable
    public record NewerBackup(String target, @Nullable String bucket, Instant made, @Nullable Long aheadMillis,
            long changes) {
        private String describe() {
            String lead = changes + (changes == 1 ? " change" : " changes")
                    + (aheadMillis == null ? "" : " and " + Duration.ofMillis(aheadMillis).toSeconds() + " s");
            return "Target " + target + " is newer than this site: its backup of "
                    + (bucket == null ? "a bucket that this site lacks" : "bucket " + bucket) + " is " + lead
                    + " ahead.";
        }
    }

    @Serdeable
    public record UnknownTarget(String target, String reason) {}

    /** The job that fetches the difference. */
    @Serdeable
    public record CatchUpAnswer(String job) {}

    /** Returns the sentences for an operator who forces a promotion; none if no target is newer. */
    public List<String> describe() {
        List<String> sentences = new ArrayList<>(
                backups.stream().limit(MAX_LISTED).map(NewerBackup::describe).toList());
        if (backups.size() > MAX_LISTED) {
            sentences.add("Further backups that are newer: " + (backups.size() - MAX_LISTED) + ".");
        }
        if (!backups.isEmpty()) {
            sentences.add("After the promotion, this command fetches the difference: spillway site catch-up");
        }
        unknown.forEach(target -> sentences
                .add("It is unknown whether target " + target.target() + " is newer than this site: "
                        + target.reason()));
        return sentences;
    }
}
