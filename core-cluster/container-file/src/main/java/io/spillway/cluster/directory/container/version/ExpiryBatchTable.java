package io.spillway.cluster.directory.container.version;

import java.sql.SQLException;
import java.util.List;
import java.util.LongSummaryStatistics;

import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * The {@code expiry} table, which counts each batch of versions that a rule expired or a failover set aside as
 * divergent.
 */
public final class ExpiryBatchTable {
    /** The pseudo rule name of divergent versions. */
    private static final String DIVERGENT_RULE = "left behind";
    /** An SQL condition that matches the {@code expiry} rows of divergent versions. */
    public static final String IS_DIVERGENT = "policy='" + Section.SITE_FOLLOWER + "' AND rule IN ('" + DIVERGENT_RULE
            + "','"
            + Section.EARLIER_DIVERGENCE_RULE
            + "')";
    private static final String SELECT_EXPIRY = "SELECT id, time, until, policy, rule, current, old, bytes, crc"
            + " FROM expiry ";

    private ExpiryBatchTable() {}

    /** Records a batch of divergent versions, which do not count against any policy. */
    public static void recordDivergentBatch(Transaction tx, long batch, LongSummaryStatistics sizes) {
        tx.file().updateChecked("INSERT INTO expiry VALUES (?,?,?,?,?,?,?,?,?)", batch,
                tx.date().toEpochMilli(), tx.date().plus(Section.DIVERGENT_RETENTION).toEpochMilli(),
                Section.SITE_FOLLOWER,
                DIVERGENT_RULE, 0, sizes.getCount(), sizes.getSum());
    }

    /** Subtracts one version from its batch's counts. */
    public static void subtractVersion(Transaction tx, long id, boolean current, long bytes) {
        tx.file().queryFirst(SELECT_EXPIRY + "WHERE id=?", Batch::read, id)
                .ifPresent(batch -> new Batch(id, batch.time, batch.until, batch.policy, batch.rule,
                        batch.current - (current ? 1 : 0), batch.old - (current ? 0 : 1), batch.bytes - bytes)
                        .store(tx));
    }

    /** Marks all existing divergent versions as belonging to an earlier failover. */
    public static void markEarlierDivergence(Transaction tx) {
        tx.file().queryAll(SELECT_EXPIRY + "WHERE " + IS_DIVERGENT, Batch::read)
                .forEach(batch -> new Batch(batch.id, batch.time, batch.until, batch.policy,
                        Section.EARLIER_DIVERGENCE_RULE,
                        batch.current, batch.old, batch.bytes).store(tx));
    }

    /** The counts of versions that were expired or set aside together. */
    private record Batch(long id, long time, long until, String policy, String rule, long current, long old,
            long bytes) {
        static Batch read(Row row) throws SQLException {
            row.startChecksum();
            Batch batch = new Batch(row.number(1), row.number(2), row.number(3), row.text(4), row.text(5),
                    row.number(6), row.number(7), row.number(8));
            row.verifyChecksum("expiry", 9);
            return batch;
        }

        void store(Transaction tx) {
            tx.file().updateChecked("REPLACE INTO expiry VALUES (?,?,?,?,?,?,?,?,?)", id, time, until, policy, rule,
                    current, old, bytes);
        }
    }

    /** Counts the divergent versions that failovers have set aside. */
    public static long countDivergent(Database file) {
        return file.queryFirst("SELECT coalesce(sum(old),0) FROM expiry WHERE " + IS_DIVERGENT, row -> row.number(1))
                .orElse(0L);
    }

    static boolean isDivergent(Database file, long batch) {
        return file.queryFirst("SELECT 1 FROM expiry WHERE id=? AND " + IS_DIVERGENT, _ -> true, batch).isPresent();
    }

    public static boolean isOfRule(Database file, long batch) {
        return file.queryFirst("SELECT 1 FROM expiry WHERE id=?", _ -> true, batch).isPresent();
    }

    public static List<Long> batches(Database file) {
        return file.queryAll("SELECT id FROM expiry", row -> row.number(1));
    }

    public static void deleteBatch(Transaction tx, long id) {
        tx.file().update("DELETE FROM expiry WHERE id=?", id);
    }
}
