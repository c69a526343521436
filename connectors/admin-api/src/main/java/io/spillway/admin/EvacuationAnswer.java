package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The progress or estimate of a target's evacuation, which is transparent to clients.
 *
 * @param state none, running, paused or done
 * @param to the destination target; null if there is none
 * @param objects the objects whose data or mirror is still in the target
 * @param requests the downloads needed, and as many uploads
 * @param bytes the bytes still in the target
 * @param archive null if no object needs an archive restore
 * @param cost the formatted cost; null if unknown
 * @param decrypts whether the target is encrypted and the destination is not
 * @param policies the active policies that move objects to the target
 * @param waits why objects are not moving; empty unless running
 * @param time the transfer time after any restores; null without a destination
 * @param stranded the part of {@code objects} that does not move: the histories of deleted buckets, the off-site copies that a protected bucket would lose, and the
 *     objects of shredded accounts
 */
@Serdeable
public record EvacuationAnswer(String target, WorkState state, @Nullable String to, long objects, long requests,
        long bytes, @Nullable Archive archive, @Nullable String cost, boolean decrypts, List<String> policies,
        List<String> waits, LineAnswer.@Nullable TimeEstimate time, @Nullable Long stranded,
        @Nullable AssessmentAnswer assessment) {

    /** Whether waiting would not move anything. */
    public boolean isAtRest() {
        return state != WorkState.RUNNING || (stranded != null && stranded > 0 && stranded == objects);
    }

    /**
     * Archived objects, which must be restored before they move.
     *
     * @param restores the restore requests needed
     * @param restoring the restores in progress
     * @param hours the maximum time of a restore; null if unknown
     * @param early the maximum early deletion fee; null if zero or unknown
     */
    @Serdeable
    public record Archive(long restores, long restoring, @Nullable Integer hours, @Nullable String early) {}
}
