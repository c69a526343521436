package io.spillway.cluster.directory.container.change;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.ObjectCommand.StageMetachunks;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Epoch;
import io.spillway.cluster.directory.StreamCommand.Arrived;
import io.spillway.cluster.directory.StreamCommand.TakeSection;
import io.spillway.cluster.directory.container.history.HistoryNotes;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * The sections that a secondary has received and does not show yet, see {@link Section#showAt}. They are durable, with
 * their data, so a broken transfer resumes after them. They never exceed {@code store.max-change-backlog} changes,
 * because the primary keeps those changes until they are applied.
 */
public final class DeferredSections {
    private static final HistoryNotes<Chain> CHAIN = new HistoryNotes<>("deferred", Chain.class);
    /** The ID of a note is the position at which its section starts. */
    private static final HistoryNotes<Deferred> SECTIONS = new HistoryNotes<>("deferred-section", Deferred.class);

    /** The deferred sections end at {@code to}, and wait for a section that reaches {@code showAt}. */
    record Chain(List<Epoch> epochs, long to, long showAt) {}

    public record Deferred(Section section, List<Arrived> arrived) {}

    private DeferredSections() {}

    /** Returns the position at which the deferred sections end, if there are any. */
    public static Optional<Long> end(Database file) {
        return CHAIN.find(file, 0).map(Chain::to);
    }

    /** Returns whether a section follows the deferred ones. They are discarded if its sender never wrote them. */
    public static boolean areContinuedBy(Transaction tx, Section section) {
        Optional<Chain> chain = CHAIN.find(tx.file(), 0).filter(known -> known.to == section.from());
        if (chain.filter(known -> Section.lastCommonPosition(known.epochs, section.epochs()) < known.to).isPresent()) {
            discard(tx);
            return false;
        }
        return chain.isPresent();
    }

    /** Stores a section if the bucket could not be shown after it, and returns whether it did. */
    public static boolean defer(Transaction tx, TakeSection command) {
        Section section = command.section();
        long showAt = Math.max(section.showAt().orElse(0L), CHAIN.find(tx.file(), 0).map(Chain::showAt).orElse(0L));
        if (showAt <= section.to()) {
            return false;
        }
        if (section.to() > section.from()) {
            SECTIONS.put(tx, section.from(),
                    new Deferred(section, command.arrived().stream().map(data -> stage(tx, command, data)).toList()));
            CHAIN.put(tx, 0, new Chain(section.epochs(), section.to(), showAt));
        }
        return true;
    }

    /** Records data in an open write, because the receiver forgets what it keeps in memory. */
    private static Arrived stage(Transaction tx, TakeSection command, Arrived data) {
        if (WriteTable.state(tx.file(), data.write()) == WriteState.UNKNOWN) {
            WriteTable.insert(tx, data.write(), WriteState.OPEN, 0);
        }
        // Staging the same files twice would make them garbage.
        if (MetachunkTable.extentOf(tx.file(), Ids.toBytes(data.write())).count() == 0) {
            Outcome _ = WriteTable.stageMetachunks(tx,
                    new StageMetachunks(command.container(), data.write(), data.unstaged()));
        }
        return new Arrived(data.version(), data.write(), List.of());
    }

    /** Returns the deferred section that starts at a position. */
    public static Optional<Deferred> find(Database file, long from) {
        return SECTIONS.find(file, from);
    }

    /** Forgets the deferred sections. The orphan sweep removes their data, unless it is asked for again. */
    public static void discard(Transaction tx) {
        if (end(tx.file()).isPresent()) {
            CHAIN.removeFrom(tx, 0);
            SECTIONS.removeFrom(tx, 0);
        }
    }

    /** Removes the deferred sections from a backup, because they contain the bytes of inline objects. */
    public static void stripFromBackup(Path backup) {
        String rows = " FROM history_note WHERE kind IN ('" + CHAIN.kind() + "','" + SECTIONS.kind() + "')";
        try (Database file = Database.open(backup, ContainerSchema.FORMAT)) {
            if (file.hasTable("history_note") && file.queryFirst("SELECT 1" + rows, _ -> true).isPresent()) {
                // The bytes would stay readable in free pages.
                file.execute("PRAGMA journal_mode=OFF; DELETE" + rows + "; VACUUM");
            }
        }
    }
}
