package io.spillway.cluster.directory.container.policy;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.stream.Stream;

import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.TieringCommand.NoteReads;
import io.spillway.cluster.directory.TieringCommand.ReadNote;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ReadTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.policy.fact.Facts;

/** Records the reads of versions, by which policies tell how idle or how busy a version is. */
public final class ReadCommands {
    /** A range request within this time of a read counts as part of that read. */
    private static final Duration SAME_READ_WINDOW = Duration.ofHours(1);

    private ReadCommands() {}

    public static Outcome noteReads(Transaction tx, NoteReads command) {
        for (ReadNote read : command.reads()) {
            VersionTable.findRow(tx.file(), read.key(), read.version()).ifPresent(row -> noteRead(tx, row, read.at()));
        }
        return new Outcome.Done();
    }

    /** Returns whether the row has changed. */
    static boolean noteRead(Transaction tx, VersionRow row, Instant read) {
        long at = read.toEpochMilli();
        boolean due = row.lastRead() == null || row.lastRead() <= at - ReadTable.LAST_READ_GRANULARITY.toMillis();
        if (due) {
            // The reader's clock may have been set back since the version was written.
            Exemptions.update(tx, row.withLastRead(tx, Math.max(at, row.created())));
        }
        return due;
    }

    public static Outcome countReads(Transaction tx, TieringCommand.CountReads command) {
        for (TieringCommand.ReadCount read : command.reads()) {
            VersionTable.findRow(tx.file(), read.key(), read.version()).ifPresent(version -> countReads(tx, version,
                    read));
        }
        return new Outcome.Done();
    }

    private static void countReads(Transaction tx, VersionRow version, TieringCommand.ReadCount read) {
        ReadTable.Reads before = ReadTable.load(tx.file(), version).orElse(ReadTable.Reads.NONE);
        boolean continues = Duration.between(before.latest(), read.at()).abs().compareTo(SAME_READ_WINDOW) < 0;
        if (read.starts() == 0 && continues) {
            return;
        }
        // The parts of one download can reach several nodes, which report them in any order.
        Stream<Instant> earlier = before.times().stream().skip(continues && before.ranged() ? 1 : 0);
        ReadTable.store(tx, version,
                new ReadTable.Reads(Stream
                        .concat(earlier,
                                Collections.nCopies(Math.clamp(read.starts(), 1, Facts.MAX_READS), read.at()).stream())
                        .sorted(Comparator.reverseOrder()).limit(Facts.MAX_READS).toList(), read.starts() == 0));
        // The second site gets a busy version once an hour, not once a minute.
        if (!noteRead(tx, version, read.at())
                && !before.latest().truncatedTo(ChronoUnit.HOURS).equals(read.at().truncatedTo(ChronoUnit.HOURS))) {
            Exemptions.replicate(tx, version);
        }
    }
}
