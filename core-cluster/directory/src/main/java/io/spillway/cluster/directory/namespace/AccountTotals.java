package io.spillway.cluster.directory.namespace;

import java.util.Optional;

import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.directory.OpenUploads;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Each account's sums over its buckets, kept by triggers, so that quotas cost the same for any number of buckets.
 */
final class AccountTotals {
    private static final String COUNT_BUCKET_SQL = """
            INSERT INTO account_total (account, named, listed)
            SELECT %2$s.account, %1$s(%2$s.state<>'DRAINING'), %1$s(%2$s.state IN ('ACTIVE','CLOSING')) %3$s WHERE true
            ON CONFLICT DO UPDATE SET named=named+excluded.named, listed=listed+excluded.listed;""";
    private static final String ADD_USAGE_SQL = """
            INSERT INTO account_total SELECT %2$s.account, 0, 0, %1$s%2$s.objects, %1$s%2$s.bytes, %1$s%2$s.former,
              %1$s%2$s.former_bytes, %1$s%2$s.uploads, %1$s%2$s.part_bytes %3$s WHERE true
            ON CONFLICT DO UPDATE SET objects=objects+excluded.objects, bytes=bytes+excluded.bytes,
              former=former+excluded.former, former_bytes=former_bytes+excluded.former_bytes,
              uploads=uploads+excluded.uploads, part_bytes=part_bytes+excluded.part_bytes;""";

    /** The SQL script that creates and fills the totals. */
    static final String MIGRATION_SQL = """
            ALTER TABLE usage ADD uploads INTEGER NOT NULL DEFAULT 0;
            ALTER TABLE usage ADD part_bytes INTEGER NOT NULL DEFAULT 0;
            DROP INDEX usage_account;
            CREATE TABLE account_total (
              account TEXT PRIMARY KEY, named INTEGER, listed INTEGER, objects INTEGER DEFAULT 0, bytes INTEGER \
            DEFAULT 0,
              former INTEGER DEFAULT 0, former_bytes INTEGER DEFAULT 0, uploads INTEGER DEFAULT 0,
              part_bytes INTEGER DEFAULT 0) STRICT, WITHOUT ROWID;
            """
            + summingTriggersSql("meta1", COUNT_BUCKET_SQL) + summingTriggersSql("usage", ADD_USAGE_SQL);

    private AccountTotals() {}

    /**
     * Adds up the existing rows, and follows later changes. The template takes a sign, a row's name and a FROM clause.
     */
    private static String summingTriggersSql(String table, String template) {
        return template.formatted("+", table, "FROM " + table) + """
                CREATE TRIGGER %1$s_insert AFTER INSERT ON %1$s BEGIN %2$s END;
                CREATE TRIGGER %1$s_delete AFTER DELETE ON %1$s BEGIN %3$s END;
                CREATE TRIGGER %1$s_update AFTER UPDATE ON %1$s BEGIN %3$s %2$s END;
                """.formatted(table, template.formatted("+", "new", ""), template.formatted("-", "old", ""));
    }

    /** Counts the account's buckets that reserve a name.  */
    static long countBuckets(Database file, AccountName account) {
        return file.queryFirst("SELECT named FROM account_total WHERE account=?", row -> row.number(1),
                account.value())
                .orElse(0L);
    }

    static Optional<AccountUsage> usage(Database file, AccountName account) {
        return file.queryFirst("""
                SELECT listed, objects, bytes, former, former_bytes
                FROM account a LEFT JOIN account_total t ON t.account=a.name WHERE a.name=?""",
                row -> new AccountUsage(account, row.number(1),
                        new Usage(row.number(2), row.number(3), row.number(4), row.number(5))),
                account.value());
    }

    static OpenUploads openUploads(Database file, AccountName account) {
        return file.queryFirst("SELECT uploads, part_bytes FROM account_total WHERE account=?",
                row -> new OpenUploads(row.number(1), row.number(2)), account.value()).orElse(OpenUploads.NONE);
    }
}
