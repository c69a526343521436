package io.spillway.cluster.directory.container.policy;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.site.Exemptions;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.policy.fact.Facts;

/** The times of the latest reads of each version that has been read, for {@code object.reads}.  */
public final class ReadTable {
    public static final String SCHEMA = """
            CREATE TABLE heat (
              version BLOB PRIMARY KEY, times BLOB NOT NULL, ranged INTEGER NOT NULL, crc INTEGER NOT NULL) STRICT, \
            WITHOUT ROWID""";
    /** A range request within this time of a read counts as part of that read. */
    private static final Duration SAME_READ_WINDOW = Duration.ofHours(1);

    /**
     * A version's read times, newest first.
     *
     * @param ranged whether the latest read has not yet requested the first byte
     */
    private record Reads(List<Instant> times, boolean ranged) {
        static final Reads NONE = new Reads(List.of(), false);

        Instant latest() {
            return times.isEmpty() ? Instant.EPOCH : times.getFirst();
        }
    }

    private ReadTable() {}

    /**
     * SQL for whether a read of version {@code v}, the latest being 1, came after a {@link #encodeTime} that is bound
     * to it.
     */
    static String readAfterSql(int rank) {
        return "EXISTS (SELECT 1 FROM heat WHERE version=v.version AND substr(times," + ((rank - 1) * Long.BYTES + 1)
                + ",8)>?)";
    }

    /**
     * Returns a query prefix that supplies an empty {@code heat} table if needed. A file gets the table only with its
     * first change after an upgrade.
     */
    static String missingTablePrefix(Database file) {
        return file.hasTable("heat") ? "" : "WITH heat (version, times) AS (VALUES (NULL, NULL)) ";
    }

    static byte[] encodeTime(long millis) {
        return ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    }

    /** Returns a version's read times, newest first. */
    public static Optional<List<Instant>> find(Database file, VersionRow version) {
        return version.lastRead() == null || !file.hasTable("heat")
                ? Optional.empty()
                : load(file, version).map(Reads::times);
    }

    public static Outcome countReads(Transaction tx, TieringCommand.CountReads command) {
        for (TieringCommand.ReadCount read : command.reads()) {
            VersionTable.findRow(tx.file(), read.key(), read.version()).ifPresent(version -> countReads(tx, version,
                    read));
        }
        return new Outcome.Done();
    }

    private static void countReads(Transaction tx, VersionRow version, TieringCommand.ReadCount read) {
        Reads before = load(tx.file(), version).orElse(Reads.NONE);
        boolean continues = Duration.between(before.latest(), read.at()).abs().compareTo(SAME_READ_WINDOW) < 0;
        if (read.starts() == 0 && continues) {
            return;
        }
        // The parts of one download can reach several nodes, which report them in any order.
        Stream<Instant> earlier = before.times().stream().skip(continues && before.ranged() ? 1 : 0);
        store(tx, version,
                new Reads(Stream
                        .concat(earlier,
                                Collections.nCopies(Math.clamp(read.starts(), 1, Facts.MAX_READS), read.at()).stream())
                        .sorted(Comparator.reverseOrder()).limit(Facts.MAX_READS).toList(), read.starts() == 0));
        // The second site gets a busy version once an hour, not once a minute.
        if (!VersionTable.noteRead(tx, version, read.at())
                && !before.latest().truncatedTo(ChronoUnit.HOURS).equals(read.at().truncatedTo(ChronoUnit.HOURS))) {
            Exemptions.replicate(tx, version);
        }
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

    private static Optional<Reads> load(Database file, VersionRow version) {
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

    private static void store(Transaction tx, VersionRow version, Reads reads) {
        ByteBuffer times = ByteBuffer.allocate(reads.times().size() * Long.BYTES);
        reads.times().forEach(time -> times.putLong(time.toEpochMilli()));
        tx.file().updateChecked("REPLACE INTO heat VALUES (?,?,?,?)", version.rawId(), times.array(),
                reads.ranged() ? 1 : 0);
    }
}
