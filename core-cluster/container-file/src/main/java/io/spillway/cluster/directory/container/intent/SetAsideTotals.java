package io.spillway.cluster.directory.container.intent;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.api.transition.TierTotals.Moves;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Sums the released moves of the versions in the table {@code expired}, so that reports need not read those rows. In a
 * file from before level 27, the sums cover only the versions that {@link #backfill} has passed.
 */
public final class SetAsideTotals {
    /** One command adds at most this many versions. Writers wait for it. */
    private static final int PAGE_SIZE = 500;

    private SetAsideTotals() {}

    /** An intent that was written, with the sign 1, or replaced or deleted, with the sign -1. */
    record Change(Intent intent, int sign) {}

    public static boolean needsFill(Database file) {
        return !file.hasTable("aside_total") || backfillPosition(file).isPresent();
    }

    /** Returns the sums. Until they are complete, it reads every version that is set aside. */
    public static List<Moves> read(Database file) {
        return needsFill(file)
                ? scan(file)
                : file.queryAll("SELECT id, intents, bytes FROM aside_total", row -> new Moves(
                        Cbor.decode(row.bytes(1), TierTotals.Group.class), row.number(2), row.number(3)));
    }

    /** Computes the sums from the rows. */
    public static List<Moves> scan(Database file) {
        record Share(long cohort, long intents, long bytes) {}
        Cohorts cohorts = new Cohorts(file);
        Map<TierTotals.Group, Moves> sums = new HashMap<>();
        for (Share share : file.queryAll("""
                SELECT i.cohort, count(*), sum(v.size) FROM expired v CROSS JOIN intent i ON i.version=v.version
                WHERE v.marked<>1 GROUP BY i.cohort""",
                row -> new Share(row.number(1), row.number(2), row.number(3)))) {
            TierTotals.Group group = Moves.of(cohorts.get(share.cohort)).group();
            sums.merge(group, new Moves(group, share.intents, share.bytes),
                    (one, other) -> new Moves(group, one.intents() + other.intents(), one.bytes() + other.bytes()));
        }
        return sums.values().stream().filter(sum -> sum.group().stage() == TierTotals.Stage.RELEASED).toList();
    }

    /** @param sign 1 for a version that is set aside, or -1 for one that is restored or purged */
    public static void addVersion(Transaction tx, byte[] version, int sign) {
        if (isKept(tx)) {
            IntentTable.listFinished(tx.file(), version).stream().filter(SetAsideTotals::counts)
                    .forEach(intent -> add(tx.file(), new Change(intent, sign)));
        }
    }

    static boolean counts(Intent intent) {
        return intent.state() instanceof TransitionState.Released;
    }

    /** Adds those of the changes whose versions are set aside. */
    static void addChanges(Transaction tx, List<Change> changes) {
        if (isKept(tx) && !changes.isEmpty()) {
            Set<VersionId> aside = new HashSet<>(tx.file().allIn(
                    "SELECT version FROM expired WHERE marked<>1 AND version IN", row -> Ids.toVersionId(row.bytes(1)),
                    changes.stream().map(change -> Ids.toBytes(change.intent.generation().version())).toList()));
            changes.stream().filter(change -> aside.contains(change.intent.generation().version()))
                    .forEach(change -> add(tx.file(), change));
        }
    }

    private static void add(Database file, Change change) {
        Intent intent = change.intent;
        byte[] group = Cbor.encode(Moves.of(new Cohort(0, Cohort.Course.of(intent), 0, 0)).group());
        file.update("""
                INSERT INTO aside_total SELECT ?1, ?2, ?3
                  WHERE NOT EXISTS (SELECT 1 FROM fill WHERE name='aside' AND position<?4)
                  ON CONFLICT DO UPDATE SET intents=intents+?2, bytes=bytes+?3""", group, change.sign,
                change.sign * intent.generation().length(), Ids.toBytes(intent.generation().version()));
        if (change.sign < 0) {
            file.update("DELETE FROM aside_total WHERE id=? AND intents=0", group);
        }
    }

    /** Adds the next page of the versions that were set aside before level 27. */
    static void backfill(Transaction tx) {
        Database file = tx.file();
        backfillPosition(file).ifPresent(after -> {
            List<byte[]> page = file.queryAll(
                    "SELECT version FROM expired WHERE version>? AND marked<>1 ORDER BY version LIMIT ?",
                    row -> row.bytes(1), after, PAGE_SIZE);
            if (page.size() < PAGE_SIZE) {
                file.update("DELETE FROM fill WHERE name='aside'");
            } else {
                file.update("UPDATE fill SET position=? WHERE name='aside'", page.getLast());
            }
            page.forEach(version -> addVersion(tx, version, 1));
        });
    }

    private static boolean isKept(Transaction tx) {
        return tx.header().level.has(FormatFeature.SET_ASIDE_TOTALS);
    }

    private static Optional<byte[]> backfillPosition(Database file) {
        return file.queryFirst("SELECT position FROM fill WHERE name='aside'", row -> row.bytes(1));
    }
}
