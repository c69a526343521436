package io.spillway.cluster.directory.container.protection;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.history.LaterWrites;
import io.spillway.cluster.api.history.LaterWrites.Kind;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.HistoryNotes;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Returns a restored bucket to its recovery point, and keeps the {@link LaterWrites}. Their versions are rows of
 * {@link ExpiredTable} in a batch that has no garbage note, so nothing collects them. Each key has a note.
 */
public final class LaterWriteTable {
    /** No garbage note has this ID. */
    private static final long BATCH = -1;
    private static final HistoryNotes<Note> NOTES = new HistoryNotes<>("later-write", Note.class);

    /**
     * @param versions the versions to bring back, oldest first; none if the key was only edited or deleted
     * @param restored the key's current version after the restore, with its metadata
     */
    record Note(long id, ObjectKey key, long time, List<VersionId> versions, Optional<Edit> edit,
            Optional<Edit> restored) {
        boolean isDelete() {
            return versions.isEmpty() && edit.isEmpty();
        }
    }

    record Edit(VersionId version, HistoryTable.Editable value) {}

    private LaterWriteTable() {}

    /**
     * Notes the deletes after a moment that the restore has undone. A renamed key is noted under its new name instead.
     *
     * @param absent keys that the backup did not have
     */
    public static void noteDeletes(Transaction tx, List<ObjectKey> absent, long moment) {
        for (ObjectKey key : absent) {
            KeyAsOf state = KeyAsOf.of(tx.file(), key, moment, true);
            if (state.current().isPresent() || state.object()
                    .filter(row -> row.key().equals(key) || row.table() instanceof RowTable.Expired).isPresent()) {
                addNote(tx, state, moment, List.of(), Optional.empty());
            }
        }
    }

    /**
     * Returns these keys to a moment, whatever is locked, and reports those that changed.
     *
     * @param keep how long the history keeps the versions that cannot be taken, in milliseconds
     */
    public static void returnTo(Transaction tx, List<ObjectKey> keys, long moment, Predicate<VersionRow> isLost,
            long keep, Consumer<ObjectKey> changed) {
        Predicate<VersionRow> canBeTaken = row -> !row.isMarker() && !isLost.test(row);
        // All notes come first, because undoing a rename changes two keys.
        for (ObjectKey key : keys) {
            KeyAsOf state = KeyAsOf.of(tx.file(), key, moment, true);
            List<VersionId> versions = state.extra().stream().filter(canBeTaken)
                    .sorted(Comparator.comparingLong(row -> row.value().stamp())).map(VersionRow::version).toList();
            Optional<Edit> edit = state.current().filter(canBeTaken)
                    .map(row -> new Edit(row.version(), HistoryTable.Editable.of(tx.file(), row)))
                    .filter(now -> HistoryTable.editableAt(tx.file(), Ids.toBytes(now.version), moment)
                            .filter(before -> !before.equals(now.value)).isPresent());
            if (!versions.isEmpty() || edit.isPresent()) {
                addNote(tx, state, moment, versions, edit);
            }
            if (state.chooseRollbackAction(_ -> false).isPresent()) {
                changed.accept(key);
            }
        }
        for (ObjectKey key : keys) {
            KeyAsOf state = KeyAsOf.of(tx.file(), key, moment, true);
            for (VersionRow row : state.extra()) {
                if (canBeTaken.test(row)) {
                    VersionWriter.delete(tx, row);
                    VersionWriter.insert(tx, row.inTable(new RowTable.Expired(BATCH, RowTable.Kind.VERSION)));
                } else {
                    VersionRetirement.setAside(tx, row, keep);
                }
                ChangeTable.recordChange(tx, Change.Kind.DELETE, row);
            }
            Rollbacks.rollBack(tx, new KeyAsOf(key, List.of(), state.missing(), state.gone(), state.then(),
                    state.current(), state.edit(), false, state.position()), VersionId.NULL, keep);
        }
    }

    private static void addNote(Transaction tx, KeyAsOf state, long moment, List<VersionId> versions,
            Optional<Edit> edit) {
        long id = NOTES.findAtOrBefore(tx.file(), Long.MAX_VALUE).map(Note::id).orElse(0L) + 1;
        long time = HistoryTable.eventsOfKeyAfter(tx.file(), state.key().utf8(), moment).stream()
                .filter(event -> event.position() > 0).mapToLong(HistoryTable.Event::time).max().orElse(moment + 1);
        NOTES.put(tx, id,
                new Note(id, state.key(), time, versions, edit, state.object().map(row -> new Edit(row.version(),
                        state.edit().orElseGet(() -> HistoryTable.Editable.of(tx.file(), row))))));
    }

    public static long count(Database file) {
        return NOTES.count(file);
    }

    static List<LaterWrites.LaterWrite> list(Database file, long after, int limit) {
        return NOTES.listAfter(file, after, limit).stream().map(note -> new LaterWrites.LaterWrite(note.id, note.key,
                note.isDelete() ? Kind.DELETED : hasConflict(file, note) ? Kind.CONFLICT : Kind.WRITTEN,
                Instant.ofEpochMilli(note.time), findAbsentVersions(file, note).stream()
                        .map(row -> new Generation(row.key(), row.version(), row.size(), row.digest())).toList()))
                .toList();
    }

    /** Returns the note's versions that its key lacks. A rollback may have brought some back. */
    private static List<VersionRow> findAbsentVersions(Database file, Note note) {
        return note.versions.stream().filter(version -> VersionTable.findRow(file, note.key, version).isEmpty())
                .flatMap(version -> VersionTable.findRowAnywhere(file, note.key, version).stream()).toList();
    }

    /** Returns the null version that the note's own would replace. */
    private static Optional<VersionRow> findReplaced(Database file, Note note) {
        return VersionTable.findRow(file, note.key, VersionId.NULL)
                .filter(_ -> findAbsentVersions(file, note).stream().anyMatch(row -> !row.value().named()));
    }

    /** Returns whether a client has written, edited or deleted the key since the restore. */
    private static boolean hasConflict(Database file, Note note) {
        Optional<VersionRow> current = VersionTable.findRow(file, note.key, null);
        if (note.isDelete() || current.filter(row -> note.versions.contains(row.version())).isPresent()) {
            return false;
        }
        if (current.isEmpty()) {
            // Taking a rename moves the restored version to another key.
            return note.restored.isPresent()
                    && VersionTable.findRowAnywhere(file, note.key, note.restored.get().version)
                            .filter(row -> !row.key().equals(note.key) && !(row.table() instanceof RowTable.Expired))
                            .isEmpty();
        }
        HistoryTable.Editable now = HistoryTable.Editable.of(file, current.get());
        return note.restored.filter(restored -> restored.version.equals(current.get().version())
                && restored.value.tags().equals(now.tags()) && restored.value.attributes().equals(now.attributes()))
                .isEmpty();
    }

    public static Outcome settle(Transaction by, HistoryCommand.SettleLaterWrites command) {
        Transaction tx = by.withOrigin(HistoryLog.ROLLBACK);
        for (long id : command.ids()) {
            NOTES.find(tx.file(), id).filter(note -> switch (command.decision()) {
                case TAKE -> !hasConflict(tx.file(), note) && take(tx, note);
                case REPLACE -> take(tx, note);
                case DISCARD -> discard(tx, note, command.graces());
            }).ifPresent(_ -> NOTES.remove(tx, id));
        }
        // The next backup must not bring the notes back.
        ChangeTable.recordSettings(tx);
        return new Outcome.Done();
    }

    private static boolean take(Transaction tx, Note note) {
        if (findReplaced(tx.file(), note).filter(row -> row.value().lock().isInForce(tx)).isPresent()) {
            return false;
        }
        findAbsentVersions(tx.file(), note)
                .forEach(row -> Rollbacks.restoreVersion(tx, note.key, row, Rollbacks.UNDO_WINDOW_MILLIS));
        VersionWriter.resolveCurrent(tx, note.key);
        note.edit.ifPresent(edit -> VersionTable.findRow(tx.file(), note.key, edit.version).ifPresent(row -> {
            VersionWriter.restoreAttributes(tx, row, edit.value);
            ChangeTable.recordChange(tx, Change.Kind.ATTRIBUTES, row);
        }));
        return true;
    }

    private static boolean discard(Transaction tx, Note note, Graces graces) {
        List<VersionRow> aside = findAbsentVersions(tx.file(), note).stream()
                .filter(row -> row.table() instanceof RowTable.Expired(long batch, var _) && batch == BATCH).toList();
        if (aside.stream().anyMatch(row -> row.value().lock().isInForce(tx))) {
            return false;
        }
        aside.forEach(row -> VersionRetirement.remove(tx, row, graces));
        return true;
    }

    /** Discards everything, because the bucket was deleted at the primary site. */
    public static void clear(Transaction tx, Graces graces) {
        if (count(tx.file()) > 0) {
            ExpiredTable.ofBatch(tx.file(), BATCH).forEach(row -> VersionRetirement.remove(tx, row, graces));
            NOTES.removeFrom(tx, 0);
        }
    }
}
