package io.spillway.cluster.directory.container;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * One operation's view of the file while it is applied.
 *
 * @param now the operation's time in milliseconds, never before that of an earlier one
 * @param passed the time that locks and graces end by: no later than the operation's, and no clock moves it on
 * @param clock what the proposer's clock said, with which new dates are compared
 * @param origin who asked for it
 * @param imported the date that an imported version or marker had in another system
 */
record Transaction(Database file, Header header, long now, long passed, long clock, Origin origin,
        Optional<Instant> imported) {
    Transaction(Database file, Header header, long now, long passed, long clock, Origin origin) {
        this(file, header, now, passed, clock, origin, Optional.empty());
    }

    /** Of the appliance's own work, which has nothing to do with locks. */
    Transaction(Database file, Header header, long now) {
        this(file, header, now, now, now, Origin.APPLIANCE);
    }

    Transaction by(Origin other) {
        return new Transaction(file, header, now, passed, clock, other, imported);
    }

    /** The same operation by a clock that is trusted, and that is not ahead of the file's time. */
    Transaction at(long trusted) {
        return new Transaction(file, header, now, trusted, trusted, origin, imported);
    }

    Transaction importing(Instant modified) {
        return new Transaction(file, header, now, passed, clock, origin, Optional.of(modified));
    }

    /**
    * Applies a command with multi-row statements. They change the order of the backup journal, so below level 26 each
    * row is written by itself, as members of the previous release do.
    */
    Outcome inBatch(Supplier<Outcome> command) {
        if (!header.level.isAtLeast(FormatLevel.V26)) {
            return command.get();
        }
        var holdings = new HeldTable.Pending();
        header.pendingHoldings = holdings;
        try {
            return file.inBatch(() -> {
                Outcome outcome = command.get();
                holdings.flush(this);
                return outcome;
            });
        } finally {
            header.pendingHoldings = null;
        }
    }

    Instant instant() {
        return Instant.ofEpochMilli(now);
    }

    /**
     * The date of what is written now. The clock gives it, though the operations' time may still be ahead from a clock that was
     * wrong; but a clock that shows an earlier time than has certainly passed must not make new objects old.
     */
    Instant date() {
        long date = Math.min(now, Math.max(clock, passed));
        return Instant.ofEpochMilli(imported.isEmpty() ? date : Math.clamp(imported.get().toEpochMilli(), 0, date));
    }

    /** The time of this operation in the history, whatever date its object has. */
    long commitTime() {
        return header.level.isAtLeast(FormatLevel.V26)
                ? Operation.commitTime(now, passed, clock)
                : date().toEpochMilli();
    }

    /** How much less time than that of the operations has certainly passed. */
    long lag() {
        return now - passed;
    }

    /** Saturates, so that a grace of "for ever" is a legal one. */
    long after(Duration grace) {
        long due = now + grace.toMillis();
        return due < now ? Long.MAX_VALUE : due;
    }

    /** The stamp of what is written now: the number of the change that is recorded next. */
    long stamp() {
        return header.lastChange + 1;
    }

    /** What clients call a version that is written now; empty in a container that never had versions. */
    Optional<VersionId> publicId(VersionId version) {
        return switch (header.versioning) {
            case OFF -> Optional.empty();
            case ENABLED -> Optional.of(version);
            case SUSPENDED -> Optional.of(VersionId.NULL);
        };
    }

    /** Counts a change of a version, tells the followers, and answers its number. */
    long record(Change.Kind kind, VersionRow version) {
        return record(kind, version, Optional.empty());
    }

    /** @param former what was current until now */
    long record(Change.Kind kind, VersionRow version, Optional<VersionRow> former) {
        HistoryLog.changed(this, kind, version, former.isPresent());
        header.lastChange++;
        if (header.followers > 0) {
            ChangeTable.append(this, kind, version, former);
        }
        return header.lastChange;
    }

    /** Counts a change of the container itself, or the next backup would leave it out. */
    void recordSettings() {
        header.lastChange++;
        if (header.followers > 0) {
            ChangeTable.append(this, Change.Kind.SETTINGS, null, Optional.empty());
        }
    }
}
