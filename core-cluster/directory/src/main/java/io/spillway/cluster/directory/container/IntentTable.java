package io.spillway.cluster.directory.container;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Cohort.Course;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/** Rows of intents: at most one open one of a version, and of those that are over the latest. Their cohorts hold the most of them. */
final class IntentTable {
    private static final String SELECT = """
            SELECT id, version, open, planned, change_sequence, cohort, body, crc FROM intent
            """;

    private IntentTable() {}

    /**
     * A row.
     *
     * @param change that the commit of this intent wrote, which a backup must hold before the release; 0 before it
     */
    record Stored(Intent intent, long change, long cohort) {
        private static Stored read(Row row, Cohorts cohorts) throws SQLException {
            row.begin();
            byte[] id = row.bytes(1);
            byte[] version = row.bytes(2);
            int _ = row.integer(3);
            long planned = row.number(4);
            long change = row.number(5);
            long cohort = row.number(6);
            byte[] body = row.bytes(7);
            row.require("intent", 8);
            Course course = cohorts.get(cohort).course();
            return new Stored(new Intent(new IntentId(Ids.hex(id)), course.container(),
                    IntentCodec.generation(Ids.version(version), body), course.cause(), course.movement(),
                    Instant.ofEpochMilli(planned), course.state()), change, cohort);
        }

        private boolean isOpen() {
            return intent.state() instanceof TransitionState.Open;
        }
    }

    /** Changes rows, and keeps their cohorts and the count of open ones. A command about thousands uses one for all. */
    static final class Writer implements AutoCloseable {
        private final Transaction tx;
        private final Cohorts cohorts;

        Writer(Transaction tx) {
            this.tx = tx;
            this.cohorts = new Cohorts(tx.file());
        }

        Optional<Stored> stored(IntentId id) {
            return rows(tx.file(), cohorts, "WHERE id=?", Ids.raw(id)).stream().findFirst();
        }

        Optional<Stored> open(byte[] version) {
            return of(version).stream().filter(Stored::isOpen).findFirst();
        }

        private List<Stored> of(byte[] version) {
            return rows(tx.file(), cohorts, "WHERE version=?", version);
        }

        void insert(Intent intent) {
            write("INSERT INTO intent VALUES (?,?,?,?,?,?,?,?)", intent, 0);
        }

        /** Stores a commit, with the change that it wrote. A protecting copy has nothing to release, so its intent goes. */
        void commit(Stored former, Intent committed, long change) {
            if (committed.movement() instanceof Movement.Tier tier && tier.copies()) {
                delete(former);
                return;
            }
            leave(former);
            // It stays open, so its index need not be written.
            write("UPDATE intent SET change_sequence=?5, cohort=?6, crc=?8 WHERE id=?1", committed, change);
        }

        /** Stores a state that follows this one. One that is over also replaces what was over before of the same version. */
        void store(Stored former, Intent intent) {
            update(former, intent);
            if (former.isOpen() && !(intent.state() instanceof TransitionState.Open)) {
                boolean abandoned = intent.state() instanceof TransitionState.Abandoned;
                if (abandoned) {
                    VersionTable.touch(tx, intent.generation());
                }
                for (Stored over : rows(tx.file(), cohorts, "WHERE version=? AND open=0 AND id<>?",
                        Ids.raw(intent.generation().version()), Ids.raw(intent.id()))) {
                    // After an abandoned intent, the row that tells why the bytes are where they are stays.
                    if (!abandoned || over.intent.state() instanceof TransitionState.Abandoned) {
                        delete(over);
                    }
                }
            }
        }

        private void update(Stored former, Intent intent) {
            leave(former);
            write("UPDATE intent SET open=?3, cohort=?6, crc=?8 WHERE id=?1", intent, former.change);
        }

        private void delete(Stored stored) {
            leave(stored);
            tx.file().update("DELETE FROM intent WHERE id=?", Ids.raw(stored.intent.id()));
        }

        private void leave(Stored stored) {
            cohorts.leave(stored.cohort, stored.intent);
            tx.header().openIntents -= stored.isOpen() ? 1 : 0;
        }

        private void write(String statement, Intent intent, long change) {
            int open = intent.state() instanceof TransitionState.Open ? 1 : 0;
            tx.file().updateChecked(statement, Ids.raw(intent.id()), Ids.raw(intent.generation().version()), open,
                    intent.planned().toEpochMilli(), change, cohorts.join(intent),
                    IntentCodec.encode(intent.generation()));
            tx.header().openIntents += open;
        }

        /** The row that tells why a version is in a target names the remote object and its class too. */
        void repack(byte[] version, RemoteObject remote, String storageClass, Evidence evidence) {
            for (Stored stored : of(version)) {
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
            cohorts.close();
        }
    }

    private static List<Stored> rows(Database file, Cohorts cohorts, String condition, @Nullable Object... values) {
        return file.all(SELECT + condition, row -> Stored.read(row, cohorts), values);
    }

    private static List<Intent> intents(Database file, String condition, @Nullable Object... values) {
        return rows(file, new Cohorts(file), condition, values).stream().map(Stored::intent).toList();
    }

    static Optional<Intent> find(Database file, IntentId id) {
        return intents(file, "WHERE id=?", Ids.raw(id)).stream().findFirst();
    }

    static Optional<Intent> latest(Database file, VersionId version) {
        return intents(file, "WHERE version=? ORDER BY open DESC, planned DESC, id DESC LIMIT 1", Ids.raw(version))
                .stream().findFirst();
    }

    static boolean hasOpen(Database file, VersionId version) {
        return file.one("SELECT 1 FROM intent WHERE version=? AND open=1", row -> true, Ids.raw(version))
                .orElse(false);
    }

    static List<Intent> all(Database file, @Nullable IntentId after, int limit) {
        return intents(file, "WHERE id>? ORDER BY id LIMIT ?", after == null ? new byte[0] : Ids.raw(after), limit);
    }

    static List<Intent> open(Database file, @Nullable IntentId after, int limit) {
        return intents(file, "WHERE open=1 AND id>? ORDER BY id LIMIT ?",
                after == null ? new byte[0] : Ids.raw(after), limit);
    }

    /** Whether an open recall writes its chunks under this id; only rows that mention the id are taken apart. */
    static boolean isRecalledBy(Transaction tx, WriteId write) {
        return tx.header().openIntents > 0
                && intents(tx.file(), "WHERE open=1 AND instr((SELECT course FROM cohort c WHERE c.id=cohort), ?)>0",
                        write.value().getBytes(StandardCharsets.UTF_8)).stream().map(Intent::state)
                        .anyMatch(state -> (state instanceof TransitionState.Fetching(var _, String id)
                                && id.equals(write.value()))
                                || (state instanceof TransitionState.Fetched(var _, String other, var _)
                                        && other.equals(write.value())));
    }

    /**
     * Gives the intents of a renamed version its key. A transfer in flight keeps the old one until it ends: the key is part of the
     * pack that it sends, and a resumed upload must send the same bytes.
     */
    static void rekey(Transaction tx, VersionRow version) {
        for (Stored stored : rows(tx.file(), new Cohorts(tx.file()), "WHERE version=?", version.raw())) {
            Intent intent = stored.intent;
            if (!stored.isOpen() || intent.state() instanceof TransitionState.Planned
                    || intent.state() instanceof TransitionState.Committed) {
                tx.file().updateChecked("UPDATE intent SET body=?7, crc=?8 WHERE id=?1", Ids.raw(intent.id()),
                        version.raw(),
                        stored.isOpen() ? 1 : 0, intent.planned().toEpochMilli(), stored.change, stored.cohort,
                        IntentCodec.encode(
                                new Generation(version.key(), version.version(), version.size(), version.digest())));
            }
        }
    }

    /** Stores a move that is over, and was another site's. */
    static void arrive(Transaction tx, Intent intent) {
        try (Writer writer = new Writer(tx)) {
            writer.stored(intent.id()).ifPresent(writer::delete);
            writer.insert(intent);
        }
    }

    /** As {@link Writer#store}, of one alone. */
    static void store(Transaction tx, Intent intent) {
        try (Writer writer = new Writer(tx)) {
            writer.stored(intent.id()).ifPresent(former -> writer.store(former, intent));
        }
    }

    /** The latest change that a commit of these wrote; those whose versions have gone need no backup. */
    static long lastCommit(Database file, List<IntentId> intents) {
        Cohorts cohorts = new Cohorts(file);
        return intents.stream().flatMap(id -> rows(file, cohorts, "WHERE id=?", Ids.raw(id)).stream())
                .mapToLong(Stored::change).max().orElse(0);
    }

    /**
     * What was committed or over goes with its version, whose bytes have become notes. An open attempt stays: its owner
     * finds it superseded and leaves its remote bytes as a note.
     */
    static void versionRemoved(Transaction tx, byte[] version, Graces graces) {
        try (Writer writer = new Writer(tx)) {
            for (Stored stored : writer.of(version)) {
                if (stored.intent.state() instanceof TransitionState.Committed there) {
                    there.former().ifPresent(
                            former -> GarbageTable.noteFormer(tx, former.pack(), 1, tx.after(graces.remote())));
                    writer.delete(stored);
                } else if (!stored.isOpen()) {
                    writer.delete(stored);
                }
            }
        }
    }
}
