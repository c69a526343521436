package io.spillway.cluster.directory.container.object;

import java.time.Duration;
import java.util.Optional;

import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.transaction.Transaction;

/** The client tokens of successful renames. Without them, a retry could rename a newer object of the same key. */
final class TokenTable {
    private static final Duration RETENTION = Duration.ofHours(1);

    /** Each rename prunes more rows than it adds, so that the table shrinks after a burst. */
    private static final int TRIM_BATCH_SIZE = 16;

    private TokenTable() {}

    /** The answer to a request whose token is known. */
    static Optional<Outcome> findRecordedOutcome(Transaction tx, FileOperations.ClientToken token) {
        return tx.file().queryFirst("SELECT id, request, time, crc FROM token WHERE id=?", row -> {
            row.startChecksum();
            row.text(1);
            String request = row.text(2);
            row.number(3);
            row.verifyChecksum("token", 4);
            return request.equals(token.request())
                    ? new Outcome.Done()
                    : new Outcome.Refused(new Refusal.TokenReused());
        }, token.id());
    }

    static void insert(Transaction tx, FileOperations.ClientToken token) {
        tx.file().update("DELETE FROM token WHERE id IN (SELECT id FROM token WHERE time<? ORDER BY time, id LIMIT ?)",
                tx.now() - RETENTION.toMillis(), TRIM_BATCH_SIZE);
        tx.file().updateChecked("INSERT INTO token VALUES (?,?,?,?)", token.id(), token.request(), tx.now());
    }
}
