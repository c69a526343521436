package io.spillway.admin;

import java.util.List;
import java.util.Objects;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/**
 * The read caches of all nodes that answer.
 *
 * @param capacityBytes what they may hold now; 0 if they are off or their disks are nearly full
 * @param silentNodes how many nodes did not answer
 * @param targets of the request's namespace that clients have read from, since each node started
 */
@Serdeable
public record CacheAnswer(long bytes, long capacityBytes, int silentNodes, List<TargetReads> targets,
        @Nullable AssessmentAnswer assessment) {
    /** Assesses whether all nodes have answered. */
    public CacheAnswer(long bytes, long capacityBytes, int silentNodes, List<TargetReads> targets) {
        this(bytes, capacityBytes, silentNodes, targets, AssessmentAnswer
                .of(CommandClaims.change(silentNodes == 0, Plural.count(silentNodes, "node") + " did not answer")));
    }

    public CacheAnswer {
        // The default mapper omits an empty list.
        targets = List.copyOf(Objects.requireNonNullElse(targets, List.of()));
    }

    /**
     * Client reads of one target's objects. A read that was partly cached is a hit and a miss.
     *
     * @param savedBytes of egress, which is less than {@code hitBytes} for compressed objects
     * @param saved the price of the hits' requests, retrieval and egress, without free allowances; null if it is not
     *     known
     */
    @Serdeable
    public record TargetReads(String target, long hits, long hitBytes, long misses, long missBytes, long savedBytes,
            @Nullable Double saved,
            @Nullable String currency) {}
}
