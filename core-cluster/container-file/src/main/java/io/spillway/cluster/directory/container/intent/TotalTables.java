package io.spillway.cluster.directory.container.intent;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.api.transition.TierTotals.Moves;
import io.spillway.cluster.api.transition.TierTotals.Packs;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Keeps the {@link TierTotals} of a bucket, so that reports read no row for each pack. In a file from before level 26,
 * the sums cover only the cohorts and packs whose ids {@link #backfill} has passed.
 */
public final class TotalTables {
    /** One command adds at most this many cohorts, and as many packs. Writers wait for it. */
    private static final int PAGE_SIZE = 500;
    /** Bounds one answer. Only abandoned moves with many different reasons make more groups. */
    private static final int MAX_GROUPS = 2000;

    private TotalTables() {}

    /** Returns nothing if the sums are incomplete or too many. */
    public static Optional<TierTotals> read(Database file) {
        if (needsFill(file)) {
            return Optional.empty();
        }
        List<Moves> moves = file.queryAll("SELECT id, intents, bytes FROM move_total LIMIT ?",
                row -> new Moves(Cbor.decode(row.bytes(1), TierTotals.Group.class), row.number(2), row.number(3)),
                MAX_GROUPS + 1);
        List<Packs> packs = file.queryAll(
                "SELECT target, versions, live, dead FROM pack_total WHERE versions>0 OR dead>0",
                row -> new Packs(row.text(1), row.number(2), row.number(3), row.number(4)));
        return moves.size() > MAX_GROUPS ? Optional.empty() : Optional.of(new TierTotals(moves, packs));
    }

    public static boolean needsFill(Database file) {
        return backfillPosition(file).isPresent();
    }

    /** Adds the next page of older cohorts and packs, and of the versions that are set aside. */
    public static Outcome backfill(Transaction tx) {
        Database file = tx.file();
        backfillPosition(file).ifPresent(after -> {
            List<Cohort> cohorts = Cohorts.listAfter(file, after, PAGE_SIZE);
            List<PackTable.PackRow> packs = PackTable.listAfter(file, after, PAGE_SIZE);
            long end = Math.min(cohorts.size() < PAGE_SIZE ? Long.MAX_VALUE : cohorts.getLast().number(),
                    packs.size() < PAGE_SIZE ? Long.MAX_VALUE : packs.getLast().id());
            if (end == Long.MAX_VALUE) {
                file.update("DELETE FROM fill WHERE name='totals'");
            } else {
                file.update("UPDATE fill SET position=? WHERE name='totals'", Ids.toSortableBytes(end));
            }
            // The statements skip the rows beyond the new position.
            cohorts.forEach(cohort -> Cohorts.addToTotals(file, cohort));
            packs.forEach(pack -> PackTable.addToTotals(file, pack, 1));
        });
        SetAsideTotals.backfill(tx);
        return new Outcome.Done();
    }

    private static Optional<Long> backfillPosition(Database file) {
        return file.queryFirst("SELECT position FROM fill WHERE name='totals'",
                row -> ByteBuffer.wrap(row.bytes(1)).getLong());
    }
}
