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
import io.spillway.cluster.directory.container.intent.Cohorts;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.intent.SetAsideTotals;
import io.spillway.cluster.directory.container.intent.TotalTables;
import io.spillway.cluster.directory.sqlite.Database;

/** Answers the {@link MoveReads} from a container's file. */
public interface FileMoveReads extends MoveReads {
    Database file();

    @Override
    default Optional<Intent> intent(IntentId id) {
        return IntentTable.find(file(), id);
    }

    @Override
    default Optional<Intent> latestIntent(VersionId version) {
        return IntentTable.findLatestForVersion(file(), version);
    }

    @Override
    default List<Intent> intents(Optional<IntentId> after, int limit) {
        return IntentTable.listAfter(file(), after.orElse(null), limit);
    }

    @Override
    default List<Intent> openIntents(Optional<IntentId> after, int limit) {
        return IntentTable.listOpen(file(), after.orElse(null), limit);
    }

    @Override
    default DueIntents dueIntents(Optional<IntentId> after, int limit, Instant releasedBy) {
        return IntentTable.listDue(file(), after.orElse(null), limit, releasedBy);
    }

    @Override
    default long lastCommit(List<IntentId> committed) {
        return IntentTable.lastCommit(file(), committed);
    }

    @Override
    default long unpackedInlineBytes() {
        return IntentTable.unpackedInlineBytes(file());
    }

    @Override
    default List<Cohort> cohorts(long after, int limit) {
        return Cohorts.listAfter(file(), after, limit);
    }

    @Override
    default List<Cohort> openCohorts(long after, int limit) {
        return Cohorts.listOpen(file(), after, limit);
    }

    @Override
    default Optional<TierTotals> tierTotals() {
        return TotalTables.read(file());
    }

    @Override
    default boolean tierTotalsNeedFill() {
        return TotalTables.needsFill(file());
    }

    @Override
    default List<TierTotals.Moves> setAsideMoves() {
        return SetAsideTotals.read(file());
    }

    @Override
    default boolean setAsideMovesNeedFill() {
        return SetAsideTotals.needsFill(file());
    }
}
