package io.spillway.cluster.directory.container;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent;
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

/** Rows of intents: at most one open one of a version, and of those that are over the latest. */
final class IntentTable {
    private static final String SELECT = """
            SELECT id, version, open, planned, change_sequence, body, crc FROM intent
            """;

    private IntentTable() {}

    /**
     * A row.
     *
     * @param change that the commit of this intent wrote, which a backup must hold before the release; 0 before it
     */
    record Stored(Intent intent, boolean open, long planned, long change) {
        static Stored read(Row row) throws SQLException {
            row.begin();
            byte[] id = row.bytes(1);
            byte[] version = row.bytes(2);
            boolean open = row.integer(3) == 1;
            long planned = row.number(4);
            long change = row.number(5);
            byte[] body = row.bytes(6);
            row.require("intent", 7);
            return new Stored(IntentCodec.decode(new IntentId(Ids.hex(id)), Ids.version(version),
                    Instant.ofEpochMilli(planned), body), open, planned, change);
        }

        void insert(Transaction tx) {
            store(tx, "INSERT INTO intent VALUES (?,?,?,?,?,?,?)");
        }

        /** For a row that is there already. */
        void update(Transaction tx) {
            store(tx, "UPDATE intent SET open=?3, change_sequence=?5, body=?6, crc=?7 WHERE id=?1");
        }

        private void store(Transaction tx, String statement) {
            tx.file().updateChecked(statement, Ids.raw(intent.id()), Ids.raw(intent.generation().version()),
                    open ? 1 : 0, planned, change, IntentCodec.encode(intent));
        }
    }

    static Optional<Stored> stored(Database file, IntentId id) {
        return file.one(SELECT + "WHERE id=?", Stored::read, Ids.raw(id));
    }

    private static List<Intent> intents(Database file, String condition, @Nullable Object... values) {
        return file.all(SELECT + condition, Stored::read, values).stream().map(Stored::intent).toList();
    }

    static Optional<Intent> find(Database file, IntentId id) {
        return stored(file, id).map(Stored::intent);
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
        return tx.header().openIntents > 0 && intents(tx.file(), "WHERE open=1 AND instr(body, ?)>0",
                write.value().getBytes(StandardCharsets.UTF_8)).stream().map(Intent::state)
                .anyMatch(state -> (state instanceof TransitionState.Fetching(var _, String id)
                        && id.equals(write.value()))
                        || (state instanceof TransitionState.Fetched(var _, String other, var _)
                                && other.equals(write.value())));
    }

    static void insert(Transaction tx, Intent intent) {
        new Stored(intent, true, tx.now(), 0).insert(tx);
        tx.header().openIntents++;
    }

    /** Stores a move that is over, and was another site's. */
    static void arrive(Transaction tx, Intent intent) {
        Stored over = new Stored(intent, false, intent.planned().toEpochMilli(), 0);
        if (stored(tx.file(), intent.id()).isPresent()) {
            over.update(tx);
        } else {
            over.insert(tx);
        }
    }

    /** Stores a state that follows. */
    static void store(Transaction tx, Intent intent) {
        stored(tx.file(), intent.id()).ifPresent(former -> store(tx, former, intent));
    }

    /** Stores a state that follows this one. One that is over also replaces what was over before of the same version. */
    static void store(Transaction tx, Stored former, Intent intent) {
        boolean open = intent.state() instanceof TransitionState.Open;
        new Stored(intent, open, former.planned, former.change).update(tx);
        if (!open && former.open) {
            tx.header().openIntents--;
            if (intent.state() instanceof TransitionState.Abandoned) {
                VersionTable.touch(tx, intent.generation());
            }
            forgetOver(tx, Ids.raw(intent.generation().version()), Ids.raw(intent.id()),
                    intent.state() instanceof TransitionState.Abandoned);
        }
    }

    /** After an abandoned intent, the row that tells why the bytes are where they are stays. */
    private static void forgetOver(Transaction tx, byte[] version, byte[] except, boolean abandoned) {
        if (!abandoned) {
            tx.file().update("DELETE FROM intent WHERE version=? AND open=0 AND id<>?", version, except);
            return;
        }
        for (Intent over : intents(tx.file(), "WHERE version=? AND open=0 AND id<>?", version, except)) {
            if (over.state() instanceof TransitionState.Abandoned) {
                tx.file().update("DELETE FROM intent WHERE id=?", Ids.raw(over.id()));
            }
        }
    }

    /** Stores a commit, with the change that it wrote. */
    static void commit(Transaction tx, Intent committed, long change) {
        // It stays open, so its index need not be written.
        new Stored(committed, true, committed.planned().toEpochMilli(), change).store(tx,
                "UPDATE intent SET change_sequence=?5, body=?6, crc=?7 WHERE id=?1");
    }

    /** The row that tells why a version is in a target names the remote object and its class too. */
    static void repack(Transaction tx, byte[] version, RemoteObject remote, String storageClass, Evidence evidence) {
        for (Stored stored : tx.file().all(SELECT + "WHERE version=?", Stored::read, version)) {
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
                new Stored(new Intent(intent.id(), intent.container(), intent.generation(), intent.cause(), movement,
                        intent.planned(), there), stored.open, stored.planned, stored.change).update(tx);
            }
        }
    }

    /** The latest such change; those whose versions have gone need no backup. */
    static long lastCommit(Database file, List<IntentId> intents) {
        long last = 0;
        for (IntentId intent : intents) {
            last = Math.max(last, stored(file, intent).map(Stored::change).orElse(0L));
        }
        return last;
    }

    static long committedAt(Database file, IntentId id) {
        return stored(file, id).map(Stored::change).orElse(Long.MAX_VALUE);
    }

    /**
     * What was committed or over goes with its version, whose bytes have become notes. An open attempt stays: its owner
     * finds it superseded and leaves its remote bytes as a note.
     */
    static void versionRemoved(Transaction tx, byte[] version, Graces graces) {
        for (Intent intent : intents(tx.file(), "WHERE version=?", version)) {
            boolean committed = false;
            if (intent.state() instanceof TransitionState.Committed there) {
                committed = true;
                tx.header().openIntents--;
                there.former().ifPresent(
                        former -> GarbageTable.noteFormer(tx, former.pack(), 1, tx.after(graces.remote())));
            }
            if (committed || !(intent.state() instanceof TransitionState.Open)) {
                tx.file().update("DELETE FROM intent WHERE id=?", Ids.raw(intent.id()));
            }
        }
    }
}
