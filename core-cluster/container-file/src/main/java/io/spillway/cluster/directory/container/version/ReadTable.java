package io.spillway.cluster.directory.container.version;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/** The times of the latest reads of each version that has been read, for {@code object.reads}.  */
public final class ReadTable {
    /** The last read time has this granularity, so that most reads cause no write. */
    public static final Duration LAST_READ_GRANULARITY = Duration.ofHours(24);

    /**
     * A version's read times, newest first.
     *
     * @param ranged whether the latest read has not yet requested the first byte
     */
    public record Reads(List<Instant> times, boolean ranged) {
        public static final Reads NONE = new Reads(List.of(), false);

        public Instant latest() {
            return times.isEmpty() ? Instant.EPOCH : times.getFirst();
        }
    }

    private ReadTable() {}

    /**
     * SQL for whether a read of version {@code v}, the latest being 1, came after a {@link #encodeTime} that is bound
     * to it.
     */
    public static String readAfterSql(int rank) {
        return "EXISTS (SELECT 1 FROM heat WHERE version=v.version AND substr(times," + ((rank - 1) * Long.BYTES + 1)
                + ",8)>?)";
    }

    /**
     * Returns a query prefix that supplies an empty {@code heat} table if needed. A file gets the table only with its
     * first change after an upgrade.
     */
    public static String missingTablePrefix(Database file) {
        return file.hasTable("heat") ? "" : "WITH heat (version, times) AS (VALUES (NULL, NULL)) ";
    }

    public static byte[] encodeTime(long millis) {
        return ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    }

    /** Returns a version's read times, newest first. */
    public static Optional<List<Instant>> find(Database file, VersionRow version) {
        return version.lastRead() == null || !file.hasTable("heat")
                ? Optional.empty()
                : load(file, version).map(Reads::times);
    }

    /** Takes the other site's reads of a version, unless this site has later ones. */
    public static void applyReplicated(Transaction tx, VersionRow version, List<Instant> times) {
        Reads theirs = new Reads(times, false);
        if (!theirs.latest().isBefore(load(tx.file(), version).orElse(Reads.NONE).latest())) {
            store(tx, version, theirs);
        }
    }

    public static void remove(Transaction tx, VersionRow version) {
        if (version.lastRead() != null) {
            tx.file().update("DELETE FROM heat WHERE version=?", version.rawId());
        }
    }

    public static Optional<Reads> load(Database file, VersionRow version) {
        return file.queryFirst("SELECT version, times, ranged, crc FROM heat WHERE version=?", row -> {
            row.startChecksum();
            byte[] _ = row.bytes(1);
            LongBuffer times = ByteBuffer.wrap(row.bytes(2)).asLongBuffer();
            boolean ranged = row.number(3) != 0;
            row.verifyChecksum("heat", 4);
            return new Reads(
                    IntStream.range(0, times.limit()).mapToObj(at -> Instant.ofEpochMilli(times.get(at))).toList(),
                    ranged);
        }, version.rawId());
    }

    public static void store(Transaction tx, VersionRow version, Reads reads) {
        ByteBuffer times = ByteBuffer.allocate(reads.times().size() * Long.BYTES);
        reads.times().forEach(time -> times.putLong(time.toEpochMilli()));
        tx.file().updateChecked("REPLACE INTO heat VALUES (?,?,?,?)", version.rawId(), times.array(),
                reads.ranged() ? 1 : 0);
    }
}
