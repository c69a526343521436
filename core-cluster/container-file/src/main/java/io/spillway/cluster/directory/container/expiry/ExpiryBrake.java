package io.spillway.cluster.directory.container.expiry;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Held;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.AllowExpiry;
import io.spillway.cluster.directory.TieringCommand.ExpireVersions;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/**
 * Limits the share of a bucket that all policies together may expire. It records batches of a few hundred expired
 * versions, and the policies that await an operator's approval.
 *
 * <p>Current objects have their own limit, so that a million noncurrent versions cannot mask the expiry of every
 * object.
 */
public final class ExpiryBrake {
    private static final String SELECT_BRAKE = "SELECT policy, number, held, lifted, crc FROM brake ";

    private final ExpireVersions command;
    private final Transaction tx;
    private final Optional<BrakeRow> stored;
    private final long before;
    private final long currentLeft;
    private final long oldLeft;
    private final long bytesLeft;
    private long current;
    private long old;
    private long bytes;

    ExpiryBrake(Transaction tx, ExpireVersions command) {
        Sums lately = recentExpiries(tx, command.kept());
        this.tx = tx;
        this.command = command;
        stored = findBrake(tx.file(), command.rule().policy())
                .filter(row -> row.held.version() == command.rule().version());
        before = lately.current + lately.old;
        Header header = tx.header();
        int part = command.rule().brake();
        currentLeft = (header.currentVersionCount + lately.current) * part / 100 - lately.current;
        oldLeft = (header.objects + before) * part / 100 - lately.old;
        long whole = header.bytes + lately.bytes;
        // Integer arithmetic keeps 100% exact, and this order avoids overflow.
        bytesLeft = whole / 100 * part + whole % 100 * part / 100 - lately.bytes;
    }

    boolean allowsExpiryOf(VersionRow version) {
        if (stored.filter(row -> row.lifted == null || row.lifted > tx.date().toEpochMilli()).isPresent()) {
            return stored.get().lifted != null;
        }
        return before + current + old < Expiry.BRAKE_EXEMPT_OBJECTS
                || (version.isCurrent() ? current < currentLeft : old < oldLeft)
                        && bytes + version.size() <= bytesLeft;
    }

    void countExpired(VersionRow version) {
        current += version.isCurrent() ? 1 : 0;
        old += version.isCurrent() ? 0 : 1;
        bytes += version.size();
    }

    /** Stores the batch under its garbage note's ID, and engages the brake if versions were held back. */
    void store(long batch, boolean waits) {
        if (current + old > 0) {
            tx.file().updateChecked("INSERT INTO expiry VALUES (?,?,?,?,?,?,?,?,?)", batch,
                    tx.date().toEpochMilli(), tx.date().plus(command.kept()).toEpochMilli(), command.rule().policy(),
                    command.rule().rule(), current, old, bytes);
        }
        if (waits && stored.filter(row -> row.lifted == null).isEmpty()) {
            new BrakeRow(new Held(command.rule().policy(), command.rule().version(), tx.date()), null).store(tx);
        }
    }

    private record Sums(long current, long old, long bytes) {}

    /**
     * Sums the recent expiries. The garbage note's elapsed time counts too, so that setting the clock ahead cannot age
     * them out.
     */
    private static Sums recentExpiries(Transaction tx, Duration kept) {
        return tx.file().queryFirst("SELECT coalesce(sum(current),0), coalesce(sum(old),0), coalesce(sum(bytes),0)"
                + " FROM expiry e JOIN garbage g ON g.id=e.id WHERE (e.time>? OR g.ends>?) AND NOT (e."
                + ExpiryBatchTable.IS_DIVERGENT
                + ")",
                row -> new Sums(row.number(1), row.number(2), row.number(3)),
                tx.date().minus(Expiry.BRAKE_WINDOW).toEpochMilli(),
                tx.safeTime() + kept.minus(Expiry.BRAKE_WINDOW).toMillis()).orElseThrow();
    }

    /**
     * The brake's state for one policy.
     *
     * @param lifted until when an operator has released the brake; null while it is engaged
     */
    private record BrakeRow(Held held, @Nullable Long lifted) {
        static BrakeRow read(Row row) throws SQLException {
            row.startChecksum();
            Held held = new Held(row.text(1), row.number(2), Instant.ofEpochMilli(row.number(3)));
            Long lifted = row.numberOrNull(4);
            row.verifyChecksum("brake", 5);
            return new BrakeRow(held, lifted);
        }

        void store(Transaction tx) {
            tx.file().updateChecked("REPLACE INTO brake VALUES (?,?,?,?,?)", held.policy(),
                    held.version(),
                    held.since().toEpochMilli(), lifted);
        }
    }

    private static Optional<BrakeRow> findBrake(Database file, String policy) {
        return file.queryFirst(SELECT_BRAKE + "WHERE policy=?", BrakeRow::read, policy);
    }

    public static List<Held> heldPolicies(Database file) {
        return file.queryAll(SELECT_BRAKE + "ORDER BY policy", BrakeRow::read).stream()
                .filter(row -> row.lifted == null)
                .map(
                        BrakeRow::held)
                .toList();
    }

    public static Outcome release(Transaction tx, AllowExpiry command) {
        long until = tx.date().plus(command.time()).toEpochMilli();
        heldPolicies(tx.file()).forEach(held -> new BrakeRow(held, until).store(tx));
        return new Outcome.Done();
    }
}
