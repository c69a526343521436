package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * How a target stands that is emptied into another one, or might be. {@code state} is none, running, paused or done.
 *
 * @param to the other target; null if there is none
 * @param objects that still have their bytes there, or one of two copies; clients notice nothing of the move
 * @param requests to read them there, and as many uploads
 * @param bytes in the target
 * @param archive null if all is read at once
 * @param cost of moving them, as a text; null if nobody knows
 * @param decrypts whether the target is encrypted, and the other one is not
 * @param policies in force with a rule that moves objects there
 * @param waits why some or all of it does not move now, for people; empty unless it is running
 * @param time for the bytes, after any restores; null without another target
 * @param stranded the part of {@code objects} that is in the histories of deleted buckets, and does not move
 */
@Serdeable
public record EvacuationAnswer(String target, String state, @Nullable String to, long objects, long requests,
        long bytes, @Nullable Archive archive, @Nullable String cost, boolean decrypts, List<String> policies,
        List<String> waits, LineAnswer.@Nullable TimeEstimate time, @Nullable Long stranded) {

    /** The constructor of format 25. */
    public EvacuationAnswer(String target, String state, @Nullable String to, long objects, long requests, long bytes,
            @Nullable Archive archive, @Nullable String cost, boolean decrypts, List<String> policies,
            List<String> waits, LineAnswer.@Nullable TimeEstimate time) {
        this(target, state, to, objects, requests, bytes, archive, cost, decrypts, policies, waits, time, null);
    }

    /** Whether all that is left waits for an operator. */
    public boolean needsOperator() {
        return stranded != null && stranded > 0 && stranded == objects;
    }

    /**
     * Objects of an archive class, which are restored before they move.
     *
     * @param restores that this takes
     * @param restoring that the target is at now
     * @param hours that one takes at most; null if nobody knows
     * @param early what those cost besides that leave before the least time of their class, at most; null if that is nothing, or
     *        nobody knows
     */
    @Serdeable
    public record Archive(long restores, long restoring, @Nullable Integer hours, @Nullable String early) {}
}
