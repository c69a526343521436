package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A rollback, with its plan and its progress.
 *
 * @param state {@code planning}, {@code ready}, {@code running}, {@code paused}, {@code done}, {@code failed} or
 *     {@code cancelled}
 * @param prefix of the keys, or the one key if {@code exact}
 * @param byVersions whether the history does not reach back to {@code to}, so that only the bucket's versions tell
 * @param undo the time to which a rollback undoes this one; absent until it has started
 * @param copyCost of reading the objects that locks force to be copied, if all of them are in the bucket's dearest
 *     target
 * @param reasons the first causes for which keys count as gone
 * @param warning present if a wrong clock makes {@code to} ambiguous
 * @param assessment whether the plan selects any key, and can return all of them; the job has the verdict on the rollback
 */
@Serdeable
public record RollbackAnswer(String id, String bucket, Instant to, String prefix, boolean exact, boolean deletedBucket,
        boolean byVersions, WorkState state, @Nullable String problem, @Nullable Instant undo, Keys planned, Keys done,
        @Nullable String copyCost, @Nullable List<String> reasons, @Nullable String warning,
        @Nullable AssessmentAnswer assessment) {

    /**
     * Counts of keys.
     *
     * @param restored were deleted or renamed
     * @param reverted were overwritten, or their metadata or tags were
     * @param removed did not exist yet
     * @param versionsOnly keep their current object
     * @param copied have a newer locked version, so the earlier one is copied on top
     * @param gone stay, because what they held no longer exists
     * @param skipped stay, because a client has written them since the plan
     * @param bytes of the restored and reverted objects
     */
    @Serdeable
    public record Keys(long restored, long reverted, long removed, long versionsOnly, long copied, long gone,
            long skipped,
            long bytes, long copiedBytes, List<Example> examples) {
        public long changes() {
            return restored + reverted + removed + versionsOnly + copied;
        }
    }

    /**
     * @param action {@code restore}, {@code revert}, {@code remove}, {@code versions}, {@code copy}, {@code gone} or
     *     {@code skipped}
     */
    @Serdeable
    public record Example(String action, String key) {}
}
