package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A recall of many objects. Its {@code state} is {@code counting}, {@code ready} (it begins when it is resumed),
 * {@code running}, {@code paused}, {@code cancelling}, {@code cancelled} or {@code done}. Its objects are those of
 * {@code bucket} (null for all) with the {@code prefix} that a {@code rule} of a {@code policy} moved, by a run at
 * {@code since} or later and earlier than {@code before}, and that have all the {@code tags}; what is null does not
 * matter. Rules leave them here until {@code stays}, an instant or {@code forever}. Of {@code objects}, {@code left}
 * are not here yet. Besides them, {@code staying} are here already, and only get the new stay.
 */
@Serdeable
public record RecallJobAnswer(String recall, WorkState state, @Nullable String bucket, String prefix,
        @Nullable String policy, @Nullable String rule, @Nullable String since, @Nullable String before,
        List<String> tags, String stays, String speed, String begun, long objects, long bytes, long staying, long left,
        @Nullable String problem,
        List<Part> targets) {
    /** The value of {@code stays} that keeps recalled objects local indefinitely. */
    public static final String FOREVER = "forever";

    /**
     * The part of a recall that comes from one target.
     *
     * @param restores the archive restore requests; 0 if none are needed
     * @param hours the maximum restore time; 0 without restores, null if unknown
     * @param cost the provider's charge, a lower bound unless {@code complete}; null without prices
     * @param leastDays the minimum storage duration of the class
     * @param early the maximum early deletion fee
     * @param download the transfer that follows the restores
     */
    @Serdeable
    public record Part(String target, long objects, long bytes, long restores, @Nullable Integer hours,
            @Nullable Double cost, boolean complete, @Nullable String currency, int leastDays,
            @Nullable Double early, Download download) {}

    /**
     * An estimate of fetching the bytes.
     *
     * @param leastRequests if the objects lie side by side in their packs
     * @param mostRequests if each needs its own
     * @param pace what {@code seconds} rests on, for people
     */
    @Serdeable
    public record Download(long leastRequests, long mostRequests, long seconds, String pace) {}

    public boolean isOver() {
        return state.isOver();
    }
}
