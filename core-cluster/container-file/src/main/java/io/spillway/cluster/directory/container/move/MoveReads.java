package io.spillway.cluster.directory.container.move;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.DueIntents;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TierTotals;

/**
 * The queries on the intents of moves and recalls, and their totals. Method names, parameter types and record
 * components are the protocol between nodes.
 */
public interface MoveReads {
    Optional<Intent> intent(IntentId id);

    Optional<Intent> latestIntent(VersionId version);

    List<Intent> intents(Optional<IntentId> after, int limit);

    List<Intent> openIntents(Optional<IntentId> after, int limit);

    DueIntents dueIntents(Optional<IntentId> after, int limit, Instant releasedBy);

    long lastCommit(List<IntentId> committed);

    long unpackedInlineBytes();

    List<Cohort> cohorts(long after, int limit);

    List<Cohort> openCohorts(long after, int limit);

    Optional<TierTotals> tierTotals();

    boolean tierTotalsNeedFill();

    List<TierTotals.Moves> setAsideMoves();

    boolean setAsideMovesNeedFill();
}
