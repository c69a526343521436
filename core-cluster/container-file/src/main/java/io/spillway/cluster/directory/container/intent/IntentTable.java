package io.spillway.cluster.directory.container.intent;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Cohort.Course;
import io.spillway.cluster.api.transition.DueIntents;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.location.PackShares;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;
import org.jspecify.annotations.Nullable;

/**
 * The intent table. A version has at most one open intent, plus its latest finished ones. Fields that intents share are
 * stored in their cohorts.
 */
public final class IntentTable {
    private static final String SELECT_SQL = """
            SELECT id, version, open, planned, change_sequence, cohort, body, crc FROM intent
            """;
    private static final String COLUMNS = "id version open planned change_sequence cohort body crc";
    private static final RowWrite INSERT = RowWrite.insertInto("INSERT", "intent", 8);
    private static final RowWrite COMMIT = RowWrite.update("intent", COLUMNS, "id", "change_sequence cohort crc");
    private static final RowWrite UPDATE = RowWrite.update("intent", COLUMNS, "id", "open cohort crc");
    private static final RowWrite DELETE = RowWrite.delete("intent", "id");

    private IntentTable() {}

    /**
     * A row of the intent table.
     *
     * @param change the position of the intent's commit, which a backup must include before the release; 0 before the
     *     commit
     */
    public record IntentRow(Intent intent, long change, long cohort) {
        private static IntentRow read(Row row, Cohorts cohorts) throws SQLException {
            row.startChecksum();
            byte[] id = row.bytes(1);
            byte[] version = row.bytes(2);
            int _ = row.integer(3);
            long planned = row.number(4);
            long change = row.number(5);
            long cohort = row.number(6);
            byte[] body = row.bytes(7);
            row.verifyChecksum("intent", 8);
            Course course = cohorts.get(cohort).course();
            return new IntentRow(new Intent(new IntentId(Ids.toHex(id)), course.container(),
                    IntentCodec.decodeGeneration(Ids.toVersionId(version), body), course.cause(), course.movement(),
                    Instant.ofEpochMilli(planned), course.state()), change, cohort);
        }

        private boolean isOpen() {
            return intent.state() instanceof TransitionState.Open;
        }
    }

    /**
     * Writes intent rows, and maintains their cohorts and the count of open intents. A batch command uses one writer
     * for all its rows.
     */
    public static final class Writer implements AutoCloseable {
        private final Transaction tx;
        private final Cohorts cohorts;
        /** The intents that have ended, and whose predecessors are yet to be deleted. */
        private final Map<VersionId, Intent> endedIntents = new LinkedHashMap<>();
        /** Their versions are looked up together at the end, so none may be set aside or restored meanwhile. */
        private final List<SetAsideTotals.Change> releasedChanges = new ArrayList<>();

        public Writer(Transaction tx) {
            this.tx = tx;
            this.cohorts = new Cohorts(tx.file());
        }

        public Optional<IntentRow> load(IntentId id) {
            return selectRows(tx.file(), cohorts, "WHERE id=?", Ids.toBytes(id)).stream().findFirst();
        }

        List<IntentRow> load(List<IntentId> ids) {
            return rowsIn(tx.file(), cohorts, "WHERE id IN", ids.stream().map(Ids::toBytes).toList());
        }

        public Optional<IntentRow> findOpen(byte[] version) {
            return of(version).stream().filter(IntentRow::isOpen).findFirst();
        }

        private List<IntentRow> of(byte[] version) {
            return selectRows(tx.file(), cohorts, "WHERE version=?", version);
        }

        public void insert(Intent intent) {
            write(INSERT, intent, 0);
        }

        /**
         * Stores a commit and its change position. A protection copy has nothing to release, so its intent is deleted.
         */
        public void commit(IntentRow former, Intent committed, long change) {
            if (committed.movement() instanceof Movement.Tier tier && tier.makesProtectionCopy()) {
                delete(former);
                return;
            }
            subtractFromCounts(former);
            // It stays open, so its index need not be written.
            write(COMMIT, committed, change);
        }

        /** Stores an intent's next state. A finished intent replaces the version's earlier finished ones. */
        public void store(IntentRow former, Intent intent) {
            update(former, intent);
            if (former.isOpen() && !(intent.state() instanceof TransitionState.Open)) {
                if (intent.state() instanceof TransitionState.Abandoned) {
                    VersionTable.touch(tx, intent.generation());
                }
                endedIntents.put(intent.generation().version(), intent);
                if (!tx.file().isInBatch()) {
                    deletePredecessors();
                }
            }
        }

        private void deletePredecessors() {
            // Most versions have only the row that has just ended, which the index shows without reading it.
            List<byte[]> others = new ArrayList<>(tx.file().allIn("SELECT id FROM intent WHERE version IN",
                    row -> row.bytes(1), endedIntents.keySet().stream().map(Ids::toBytes).toList()));
            Set<String> own = endedIntents.values().stream().map(intent -> intent.id().value())
                    .collect(Collectors.toSet());
            others.removeIf(id -> own.contains(Ids.toHex(id)));
            List<IntentRow> older = rowsIn(tx.file(), cohorts, "WHERE open=0 AND id IN", others);
            older.sort(Comparator.comparing(stored -> stored.intent.planned()));
            for (IntentRow over : older) {
                Intent successor = endedIntents.get(over.intent.generation().version());
                // An abandoned intent does not replace the row that explains the version's location.
                if (successor != null && (!(successor.state() instanceof TransitionState.Abandoned)
                        || over.intent.state() instanceof TransitionState.Abandoned)) {
                    delete(over);
                }
            }
            endedIntents.clear();
        }

        /** The version and the planning time must not change, since the statement does not write them. */
        private void update(IntentRow former, Intent intent) {
            subtractFromCounts(former);
            write(UPDATE, intent, former.change);
        }

        private void delete(IntentRow stored) {
            subtractFromCounts(stored);
            tx.file().write(DELETE, Ids.toBytes(stored.intent.id()));
        }

        private void subtractFromCounts(IntentRow stored) {
            cohorts.removeIntent(stored.cohort, stored.intent);
            noteIfReleased(stored.intent, -1);
            tx.header().openIntents -= stored.isOpen() ? 1 : 0;
        }

        private void write(RowWrite statement, Intent intent, long change) {
            int open = intent.state() instanceof TransitionState.Open ? 1 : 0;
            tx.file().writeChecked(statement, Ids.toBytes(intent.id()), Ids.toBytes(intent.generation().version()),
                    open,
                    intent.planned().toEpochMilli(), change, cohorts.addIntent(intent),
                    IntentCodec.encode(intent.generation()));
            tx.header().openIntents += open;
            noteIfReleased(intent, 1);
        }

        private void noteIfReleased(Intent intent, int sign) {
            if (SetAsideTotals.counts(intent)) {
                releasedChanges.add(new SetAsideTotals.Change(intent, sign));
            }
        }

        /** Updates the remote object and storage class in a version's committed and released intents. */
        public void repack(byte[] version, RemoteObject remote, String storageClass, Evidence evidence) {
            for (IntentRow stored : of(version)) {
                Intent intent = stored.intent;
                TransitionState there = switch (intent.state()) {
                    case TransitionState.Committed committed -> new TransitionState.Committed(remote, evidence,
                            committed.releaseDue(), committed.former());
                    case TransitionState.Released _ -> new TransitionState.Released(remote, evidence);
                    case TransitionState other -> other;
                };
                if (!there.equals(intent.state()) && intent.movement() instanceof Movement.Tier tier) {
                    Movement movement = new Movement.Tier(remote.target(), remote.fingerprint(), storageClass,
                            tier.keepLocal(), tier.from());
                    update(stored, new Intent(intent.id(), intent.container(), intent.generation(), intent.cause(),
                            movement, intent.planned(), there));
                }
            }
        }

        @Override
        public void close() {
            if (!endedIntents.isEmpty()) {
                deletePredecessors();
            }
            cohorts.store();
            SetAsideTotals.addChanges(tx, releasedChanges);
        }
    }

    static List<Intent> listFinished(Database file, byte[] version) {
        return selectIntents(file, "WHERE version=? AND open=0", version);
    }

    private static List<IntentRow> selectRows(Database file, Cohorts cohorts, String condition,
            @Nullable Object... values) {
        return file.queryAll(SELECT_SQL + condition, row -> IntentRow.read(row, cohorts), values);
    }

    private static List<IntentRow> rowsIn(Database file, Cohorts cohorts, String condition, List<byte[]> keys) {
        return file.allIn(SELECT_SQL + condition, row -> IntentRow.read(row, cohorts), keys);
    }

    /** Returns those of the versions that have no open intent. */
    public static Set<VersionId> withoutOpen(Database file, List<VersionId> versions) {
        Set<VersionId> free = new HashSet<>(versions);
        file.allIn("SELECT version FROM intent WHERE open=1 AND version IN", row -> Ids.toVersionId(row.bytes(1)),
                versions.stream().map(Ids::toBytes).toList()).forEach(free::remove);
        return free;
    }

    private static List<Intent> selectIntents(Database file, String condition, @Nullable Object... values) {
        return selectRows(file, new Cohorts(file), condition, values).stream().map(IntentRow::intent).toList();
    }

    public static Optional<Intent> find(Database file, IntentId id) {
        return selectIntents(file, "WHERE id=?", Ids.toBytes(id)).stream().findFirst();
    }

    public static Optional<Intent> findLatestForVersion(Database file, VersionId version) {
        return selectIntents(file, "WHERE version=? ORDER BY open DESC, planned DESC, id DESC LIMIT 1",
                Ids.toBytes(version))
                .stream().findFirst();
    }

    public static boolean hasOpen(Database file, VersionId version) {
        return file.queryFirst("SELECT 1 FROM intent WHERE version=? AND open=1", row -> true, Ids.toBytes(version))
                .orElse(false);
    }

    public static List<Intent> listAfter(Database file, @Nullable IntentId after, int limit) {
        return selectIntents(file, "WHERE id>? ORDER BY id LIMIT ?", after == null ? new byte[0] : Ids.toBytes(after),
                limit);
    }

    public static List<Intent> listOpen(Database file, @Nullable IntentId after, int limit) {
        return selectIntents(file, "WHERE open=1 AND id>? ORDER BY id LIMIT ?",
                after == null ? new byte[0] : Ids.toBytes(after), limit);
    }

    /** Examines a page of open intents, and decodes only those that do not wait for a later release. */
    public static DueIntents listDue(Database file, @Nullable IntentId after, int limit, Instant releasedBy) {
        var page = file.queryAll("SELECT id, cohort FROM intent WHERE open=1 AND id>? ORDER BY id LIMIT ?",
                row -> Map.entry(row.bytes(1), row.number(2)), after == null ? new byte[0] : Ids.toBytes(after), limit);
        Cohorts cohorts = new Cohorts(file);
        List<byte[]> due = new ArrayList<>();
        Set<Instant> later = new HashSet<>();
        for (var row : page) {
            if (cohorts.get(row.getValue()).course().state() instanceof TransitionState.Committed committed
                    && committed.releaseDue().isAfter(releasedBy)) {
                later.add(committed.releaseDue());
            } else {
                due.add(row.getKey());
            }
        }
        return new DueIntents(rowsIn(file, cohorts, "WHERE id IN", due).stream().map(IntentRow::intent)
                .sorted(Comparator.comparing(intent -> intent.id().value())).toList(),
                page.size() < limit ? Optional.empty() : Optional.of(new IntentId(Ids.toHex(page.getLast().getKey()))),
                later.stream().min(Comparator.naturalOrder()));
    }

    /** Adds up the inline bytes that have no pack yet, among the open intents that were planned last. */
    public static long unpackedInlineBytes(Database file) {
        return file.queryFirst("""
                SELECT coalesce(sum(m.length), 0) FROM metachunk m WHERE m.body IS NOT NULL AND m.pack IS NULL
                  AND m.owner IN (SELECT version FROM intent WHERE open=1 ORDER BY id DESC LIMIT 4096)""",
                row -> row.number(1)).orElseThrow();
    }

    /** Returns whether an open recall writes its chunks under this ID. Only rows that contain the ID are decoded. */
    public static boolean isRecalledBy(Transaction tx, WriteId write) {
        return tx.header().openIntents > 0
                && selectIntents(tx.file(),
                        "WHERE open=1 AND instr((SELECT course FROM cohort c WHERE c.id=cohort), ?)>0",
                        write.value().getBytes(StandardCharsets.UTF_8)).stream().map(Intent::state)
                        .anyMatch(state -> (state instanceof TransitionState.Fetching(var _, String id)
                                && id.equals(write.value()))
                                || (state instanceof TransitionState.Fetched(var _, String other, var _)
                                        && other.equals(write.value())));
    }

    /**
     * Gives the intents of a renamed version its key. A transfer in flight keeps the old one until it ends: the key is
     * part of the pack that it sends, and a resumed upload must send the same bytes.
     */
    public static void updateObjectKey(Transaction tx, VersionRow version) {
        for (IntentRow stored : selectRows(tx.file(), new Cohorts(tx.file()), "WHERE version=?", version.rawId())) {
            Intent intent = stored.intent;
            if (!stored.isOpen() || intent.state() instanceof TransitionState.Planned
                    || intent.state() instanceof TransitionState.Committed) {
                tx.file().updateChecked("UPDATE intent SET body=?7, crc=?8 WHERE id=?1", Ids.toBytes(intent.id()),
                        version.rawId(),
                        stored.isOpen() ? 1 : 0, intent.planned().toEpochMilli(), stored.change, stored.cohort,
                        IntentCodec.encode(
                                new Generation(version.key(), version.version(), version.size(), version.digest())));
            }
        }
    }

    /** Stores a finished move that was replicated from the other site. */
    public static void insertReplicated(Transaction tx, Intent intent) {
        try (Writer writer = new Writer(tx)) {
            writer.load(intent.id()).ifPresent(writer::delete);
            writer.insert(intent);
        }
    }

    /** Stores the next state of a single intent; see {@link Writer#store}. */
    public static void store(Transaction tx, Intent intent) {
        try (Writer writer = new Writer(tx)) {
            writer.load(intent.id()).ifPresent(former -> writer.store(former, intent));
        }
    }

    /** Turns a version's finished recall into a released move, by which reports count it as tiered again. */
    public static void revertRecall(Transaction tx, byte[] version, RemoteObjects.Held pack, String storageClass) {
        RemoteObject remote = pack.object();
        var movement = new Movement.Tier(remote.target(), remote.fingerprint(), storageClass, Duration.ZERO);
        try (Writer writer = new Writer(tx)) {
            for (IntentRow stored : writer.of(version)) {
                Intent recall = stored.intent;
                if (recall.state() instanceof TransitionState.Recalled) {
                    writer.store(stored, new Intent(recall.id(), recall.container(), recall.generation(),
                            new Intent.Cause.ByRequest(Intent.Cause.ByRequest.RESTORE, tx.instant()), movement,
                            recall.planned(), new TransitionState.Released(remote, pack.first())));
                }
            }
        }
    }

    /** Returns the highest commit position of these intents. Deleted versions need no backup, and are ignored. */
    public static long lastCommit(Database file, List<IntentId> intents) {
        return rowsIn(file, new Cohorts(file), "WHERE id IN", intents.stream().map(Ids::toBytes).toList()).stream()
                .mapToLong(IntentRow::change).max().orElse(0);
    }

    /**
     * Deletes a removed version's committed and finished intents. An open attempt stays, so that its owner finds it
     * superseded and records its upload as garbage.
     */
    public static void versionRemoved(Transaction tx, byte[] version, Graces graces) {
        try (Writer writer = new Writer(tx)) {
            for (IntentRow stored : writer.of(version)) {
                if (stored.intent.state() instanceof TransitionState.Committed there) {
                    there.former().ifPresent(
                            former -> PackShares.notePreviousLocation(tx, former.pack(), 1,
                                    tx.timeAfter(graces.remote())));
                    writer.delete(stored);
                } else if (!stored.isOpen()) {
                    writer.delete(stored);
                }
            }
        }
    }

    public static Intent withState(Intent intent, TransitionState state) {
        return new Intent(intent.id(), intent.container(), intent.generation(), intent.cause(), intent.movement(),
                intent.planned(), state);
    }
}
