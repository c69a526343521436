package io.spillway.cluster.directory.container.transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * The context in which one operation is applied to a file.
 *
 * @param now the log time in milliseconds, which never decreases
 * @param safeTime the time that has certainly passed, by which locks and grace periods end; it is at most {@code now},
 *     and setting a clock does not advance it
 * @param clock the proposer's clock, with which new dates are compared
 * @param origin the requester
 * @param imported the date that an imported version or marker had in another system
 */
public record Transaction(Database file, Header header, long now, long safeTime, long clock, Origin origin,
        Optional<Instant> imported) {
    public Transaction(Database file, Header header, long now, long safeTime, long clock, Origin origin) {
        this(file, header, now, safeTime, clock, origin, Optional.empty());
    }

    /** Creates a context for internal work that does not depend on lock expiry. */
    public Transaction(Database file, Header header, long now) {
        this(file, header, now, now, now, Origin.APPLIANCE);
    }

    public Transaction withOrigin(Origin other) {
        return new Transaction(file, header, now, safeTime, clock, other, imported);
    }

    /** Returns this context with a trusted clock time, which must not be ahead of the file's time. */
    public Transaction withTrustedTime(long trusted) {
        return new Transaction(file, header, now, trusted, trusted, origin, imported);
    }

    public Transaction withImportTime(Instant modified) {
        return new Transaction(file, header, now, safeTime, clock, origin, Optional.of(modified));
    }

    public Instant instant() {
        return Instant.ofEpochMilli(now);
    }

    /**
     * Returns the date for a new version. It follows the proposer's clock, since log time may be ahead after a clock
     * fault. It is never before the time that has certainly passed, so a slow clock cannot age new objects.
     */
    public Instant date() {
        long date = Math.min(now, Math.max(clock, safeTime));
        return Instant.ofEpochMilli(imported.isEmpty() ? date : Math.clamp(imported.get().toEpochMilli(), 0, date));
    }

    /** The time of this operation in the history, whatever date its object has. */
    public long commitTime() {
        return replays(ReplayRule.PLAIN_HISTORY) ? date().toEpochMilli() : Operation.commitTime(now, safeTime, clock);
    }

    /** Returns whether this operation is old enough for the rule. */
    public boolean replays(ReplayRule rule) {
        return header.replays(rule);
    }

    /** Returns how far the time that has certainly passed is behind log time. */
    public long lag() {
        return now - safeTime;
    }

    /** Returns when a grace period that starts now ends. It saturates, so an unlimited period is allowed. */
    public long timeAfter(Duration grace) {
        long due = now + grace.toMillis();
        return due < now ? Long.MAX_VALUE : due;
    }

    /** The stamp of what is written now: the number of the change that is recorded next. */
    public long nextStamp() {
        return header.lastChange + 1;
    }

    /** Returns the public ID of a version written now, or empty if versioning was never enabled. */
    public Optional<VersionId> publicId(VersionId version) {
        return switch (header.versioning) {
            case OFF -> Optional.empty();
            case ENABLED -> Optional.of(version);
            case SUSPENDED -> Optional.of(VersionId.NULL);
        };
    }
}
