package io.spillway.cluster.directory.container.transaction;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.format.FormatTooNewException;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.sqlite.ConstraintViolationException;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores outcomes by operation ID for an hour of log time, so that a repeated proposal is applied once and gets the
 * same outcome. IDs ascend with time, so the oldest rows come first.
 */
public final class OperationTable {
    /** The retention is far longer than any proposal is retried. */
    private static final Duration RETENTION = Duration.ofHours(1);
    /** Deleting this many rows delays other writes by a few milliseconds. */
    private static final int TRIM_BATCH_SIZE = 2_000;
    /** Each operation prunes more rows than it adds, so that the table shrinks after a burst. */
    private static final int PRUNED_PER_OPERATION = 4;

    private static final Logger LOG = LoggerFactory.getLogger(OperationTable.class);

    private OperationTable() {}

    /**
     * Applies a new operation, rolling it back if refused, or returns the stored outcome of a repeated one.
     *
     * @param undo reverts a refused command's changes in memory
     */
    public static byte[] applyOnce(Database file, Operation operation, long now, Supplier<Outcome> command,
            Runnable undo) {
        return applyOnce(file, operation, now, () -> {
            file.update("SAVEPOINT operation");
            Outcome outcome = runCommand(operation, command);
            if (outcome instanceof Outcome.Refused) {
                file.update("ROLLBACK TO operation");
                undo.run();
            }
            file.update("RELEASE operation");
            return outcome;
        });
    }

    /**
     * Applies an operation of thousands of statements once, without a savepoint. With one, it would take quadratic time
     * in a file with triggers, because SQLite scans all saved pages after each statement.
     *
     * @throws NeedsSavepointException if the command is refused
     */
    public static byte[] applyOnceWithoutSavepoint(Database file, Operation operation, long now,
            Supplier<Outcome> command) {
        return applyOnce(file, operation, now, () -> {
            Outcome outcome = runCommand(operation, command);
            if (outcome instanceof Outcome.Refused) {
                throw new NeedsSavepointException();
            }
            return outcome;
        });
    }

    /** The caller has to roll its whole transaction back, and repeat it with savepoints. */
    public static final class NeedsSavepointException extends RuntimeException {}

    private static byte[] applyOnce(Database file, Operation operation, long now, Supplier<Outcome> applied) {
        Optional<byte[]> known = find(file, operation.id());
        if (known.isPresent()) {
            return known.get();
        }
        byte[] answer = CommandCodec.encode(applied.get());
        insert(file, operation.id(), now, answer);
        return answer;
    }

    /**
     * Runs a command and turns an internal error into a refusal. Otherwise log replay would crash the node at every
     * start.
     */
    private static Outcome runCommand(Operation operation, Supplier<Outcome> command) {
        try {
            return command.get();
        } catch (ConstraintViolationException e) {
            return new Outcome.Refused(new Refusal.WriteMismatch("an id of the command is in use already"));
        } catch (DamagedFileException | VolumeFailedException | FormatTooNewException e) {
            throw e;
        } catch (RuntimeException e) {
            String name = operation.command().getClass().getSimpleName();
            LOG.error("{} {} was refused because of an internal error; please report it", name, operation.id(), e);
            // The exception's message is omitted because it may differ on replay.
            return new Outcome.Refused(new Refusal.Defect("Spillway has a defect that " + name
                    + " met; nothing was changed, and the node's log says more"));
        }
    }

    /** Returns the stored outcome of an operation that the file has already applied. */
    public static byte[] storedOutcome(Database file, Operation operation) {
        return find(file, operation.id()).orElseGet(
                () -> CommandCodec.encode(new Outcome.Unknown(
                        "the operation was already processed, but its result has expired")));
    }

    private static Optional<byte[]> find(Database file, OperationId id) {
        return file.queryFirst("SELECT id, time, outcome, crc FROM operation WHERE id=?", row -> {
            row.startChecksum();
            row.bytes(1);
            row.number(2);
            byte[] outcome = row.bytes(3);
            try {
                row.verifyChecksum("operation", 4);
                return outcome;
            } catch (DamagedRowException e) {
                // The operation was applied all the same, and must not be again.
                return CommandCodec
                        .encode(new Outcome.Unknown(
                                "the operation was already processed, but its result is unreadable: "
                                        + e.getMessage()));
            }
        }, idBytes(id));
    }

    private static void insert(Database file, OperationId id, long now, byte[] outcome) {
        file.updateChecked("INSERT INTO operation VALUES (?,?,?,?)", idBytes(id), now, outcome);
    }

    public static void pruneExpired(Database file, long now, int added) {
        pruneBefore(file, now - RETENTION.toMillis(),
                PRUNED_PER_OPERATION * added);
    }

    /** Whether a trim would remove at least half a page. */
    public static boolean needsTrim(Database file, long now) {
        return file.queryFirst("SELECT count(*) FROM (SELECT time FROM operation ORDER BY id LIMIT ?) WHERE time < ?",
                row -> row.number(1), TRIM_BATCH_SIZE, now - RETENTION.toMillis()).orElse(0L) >= TRIM_BATCH_SIZE / 2;
    }

    public static Outcome deleteExpired(Transaction tx) {
        delete(tx.file(), tx.now() - RETENTION.toMillis(), TRIM_BATCH_SIZE);
        return new Outcome.Done();
    }

    private static void pruneBefore(Database file, long kept, int limit) {
        if (file.queryFirst("SELECT time FROM operation ORDER BY id LIMIT 1", row -> row.number(1))
                .orElse(kept) < kept) {
            delete(file, kept, limit);
        }
    }

    private static void delete(Database file, long before, int limit) {
        file.update("DELETE FROM operation WHERE id IN (SELECT id FROM operation ORDER BY id LIMIT ?) AND time < ?",
                limit, before);
    }

    private static byte[] idBytes(OperationId id) {
        return HexFormat.of().parseHex(id.value());
    }
}
