package io.spillway.cluster.directory.container;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.sqlite.LoggedFile;

/**
 * Counts a bucket's versions exactly while it is written, without a long read transaction. Pages are counted between
 * two commits, and temporary triggers keep the tally right for the keys that have been passed.
 */
final class Recount {
    /** Counting this many rows blocks writers for about a millisecond. */
    private static final int PAGE_SIZE = 2000;
    /** Sorts after every key in UTF-8. */
    private static final String AFTER_ALL_KEYS_SQL = "x'ff'";
    private static final AtomicLong RECOUNTS = new AtomicLong();

    private final LoggedFile file;
    private final String tally = "recount" + RECOUNTS.incrementAndGet();

    Recount(LoggedFile file) {
        this.file = file;
    }

    /** Returns the actual usage minus the usage stored in the header. */
    Usage computeCorrection() {
        try {
            int _ = file.write(writer -> {
                writer.execute("CREATE TEMP TABLE " + tally + " (tbl, passed, objects, bytes)");
                return 0;
            });
            count("version");
            count("former");
            return file.write(writer -> writer.allUncached("""
                    SELECT v.objects, v.bytes, f.objects, f.bytes FROM %1$s v, %1$s f
                    WHERE v.tbl='version' AND f.tbl='former'""".formatted(tally),
                    row -> new Usage(row.number(1), row.number(2), row.number(3), row.number(4)), List.of()).getFirst()
                    .minus(Header.load(writer).usage()));
        } finally {
            file.dropTemporary(tally);
        }
    }

    private void count(String table) {
        String adjust = "UPDATE " + tally + " SET objects=objects%1$s1, bytes=bytes%1$s%2$s.size WHERE tbl='" + table
                + "' AND %2$s.key<=passed;";
        String add = adjust.formatted("+", "new");
        String subtract = adjust.formatted("-", "old");
        boolean more = file.write(writer -> {
            writer.execute("INSERT INTO %s VALUES ('%s',x'',0,0)".formatted(tally, table));
            Map.of("INSERT", add, "DELETE", subtract, "UPDATE", subtract + add).forEach((event, body) -> writer.execute(
                    "CREATE TEMP TRIGGER %1$s_%2$s_%3$s AFTER %3$s ON %2$s BEGIN %4$s END".formatted(tally, table,
                            event, body)));
            return true;
        });
        byte[] passed = new byte[0];
        while (more) {
            byte[] after = passed;
            // A reader finds the page's end, so the writer never waits for the disk.
            Optional<byte[]> end = file.read(reader -> reader.queryFirst(
                    "SELECT key FROM " + table + " WHERE key>? ORDER BY key LIMIT 1 OFFSET ?", row -> row.bytes(1),
                    after, PAGE_SIZE));
            more = file.write(writer -> {
                writer.execute("""
                        UPDATE %1$s SET passed=%3$s, (objects, bytes)=(
                          SELECT objects+count(*), bytes+coalesce(sum(size),0) FROM %2$s WHERE key>passed AND key<=%3$s)
                        WHERE tbl='%2$s'""".formatted(tally, table,
                        end.map(key -> "x'" + HexFormat.of().formatHex(key) + "'").orElse(AFTER_ALL_KEYS_SQL)));
                return end.isPresent();
            });
            passed = end.orElse(passed);
        }
    }
}
