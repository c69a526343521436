package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A page of a bucket's open intents, without the committed ones whose release is not due.
 *
 * @param intents in the order of their ids; may be empty although more pages follow
 * @param next the intent after which the next page begins; empty on the last page
 * @param nextRelease the earliest release among the intents that this page leaves out
 */
public record DueIntents(List<Intent> intents, Optional<Intent.IntentId> next, Optional<Instant> nextRelease) {
    public DueIntents {
        intents = List.copyOf(intents);
    }
}
