package io.spillway.cluster.directory.container.version;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.LedgerEntry;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.directory.FileCommand.LockContainer;
import io.spillway.cluster.directory.ObjectCommand.LockObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.history.VersionGaps;

/**
 * A version's stored Object Lock, and the rules for setting and enforcing it. A retention ends only when log time
 * reaches its date and its duration has really elapsed, so setting a clock ahead ends none.
 *
 * @param ends the end of the retention, in time that has certainly passed
 */
public record VersionLock(ObjectLock terms, long ends) {
    public static final VersionLock NONE = new VersionLock(ObjectLock.NONE, Long.MIN_VALUE);
    /** The encoded size of a lock in a version's row, without a ledger entry. */
    private static final int ENCODED_BYTES = 2 + 2 * Long.BYTES;
    /** This bit of the hold's byte means that a ledger entry follows the lock. */
    private static final int FREED_FLAG = 0x10;
    private static final List<Mode> MODES = List.of(Mode.GOVERNANCE, Mode.COMPLIANCE);
    private static final List<LegalHold> HOLDS = List.of(LegalHold.OFF, LegalHold.ON);

    static VersionLock read(ByteBuffer value) {
        int mode = value.get();
        int flags = value.get();
        int hold = flags & ~FREED_FLAG;
        Instant until = Instant.ofEpochMilli(value.getLong());
        long ends = value.getLong();
        return new VersionLock(new ObjectLock(
                mode == 0 ? Optional.empty() : Optional.of(new Retention(MODES.get(mode - 1), until)),
                hold == 0 ? Optional.empty() : Optional.of(HOLDS.get(hold - 1)),
                flags == hold ? Optional.empty() : Optional.of(LedgerEntries.read(value))), ends);
    }

    byte[] encode() {
        int mode = terms.retention().map(retention -> MODES.indexOf(retention.mode()) + 1).orElse(0);
        int hold = terms.hold().map(given -> HOLDS.indexOf(given) + 1).orElse(0);
        byte[] entry = terms.freed().map(LedgerEntries::encode).orElseGet(() -> new byte[0]);
        return ByteBuffer.allocate(ENCODED_BYTES + entry.length).put((byte) mode)
                .put((byte) (hold | (terms.freed().isPresent() ? FREED_FLAG : 0)))
                .putLong(terms.retention().map(retention -> retention.until().toEpochMilli()).orElse(0L))
                .putLong(ends).put(entry).array();
    }

    VersionLock withLedgerEntry(Optional<LedgerEntry> entry) {
        return new VersionLock(terms.withLedgerEntry(entry), ends);
    }

    /** Returns whether the lock forbids deleting the version without a bypass. */
    public boolean isInForce(Transaction tx) {
        return findRefusal(tx, Bypass.NONE).isPresent();
    }

    /** Why the version must not be removed now. */
    Optional<Refusal> findRefusal(Transaction tx, Bypass bypass) {
        if (hasLegalHold()) {
            return Optional.of(new Refusal.Locked("it is under a legal hold"));
        }
        if (terms.guardsFreedFile()) {
            return Optional
                    .of(new Refusal.Locked("it is the only copy of a file that was freed from a share; an operator"
                            + " can put the file back, or run spillway bucket ledger allow-deletion"));
        }
        return activeRetention(tx, bypass).map(retention -> retentionRefusal(tx, retention));
    }

    private boolean hasLegalHold() {
        return terms.hold().filter(LegalHold.ON::equals).isPresent();
    }

    /** Returns whether compliance retention is in force. */
    public boolean hasComplianceRetention(Transaction tx) {
        return activeRetention(tx, Bypass.GOVERNANCE).isPresent();
    }

    private static Refusal retentionRefusal(Transaction tx, Retention retention) {
        return new Refusal.Locked("it is retained until " + retention.until() + " (" + retention.mode() + ")"
                + (retention.until().toEpochMilli() > tx.clock()
                        ? ""
                        : "; the date has come, but less time has passed: the appliance was off, or its"
                                + " clock was set"));
    }

    /** Returns the retention if it is in force and not bypassed. */
    private Optional<Retention> activeRetention(Transaction tx, Bypass bypass) {
        return terms.retention()
                .filter(retention -> retention.until().toEpochMilli() > tx.now() || ends > tx.safeTime())
                .filter(retention -> retention.mode() == Mode.COMPLIANCE || bypass == Bypass.NONE);
    }

    /** Returns why the requested lock cannot be set, if it cannot. */
    static Optional<Refusal> findRefusal(Transaction tx, ObjectLock asked) {
        if (!asked.needsObjectLock()) {
            return Optional.empty();
        }
        if (tx.header().locking == null) {
            return Optional.of(new Refusal.NotLocking());
        }
        // An imported version keeps the record of a retention that is over.
        return asked.retention()
                .filter(retention -> tx.imported().isEmpty() && retention.until().toEpochMilli() <= tx.clock())
                .map(_ -> new Refusal.RetentionOver());
    }

    /** Returns a new version's lock: the requested one, with the container's default retention as a fallback. */
    public static VersionLock ofNew(Transaction tx, ObjectLock asked) {
        ObjectLock.Settings settings = tx.header().locking;
        // Only a version that is written again, after a salvage or a failover, brings a ledger entry.
        if (asked.freed().isPresent()) {
            LedgerEntries.keepVersions(tx);
        }
        if (settings == null) {
            return asked.freed().isPresent() ? NONE.withLedgerEntry(asked.freed()) : NONE;
        }
        Optional<Retention> retention = asked.retention().or(() -> settings.retention().map(byDefault -> new Retention(
                byDefault.mode(),
                Instant.ofEpochMilli(tx.clock()).atOffset(ZoneOffset.UTC).plus(byDefault.period()).toInstant())));
        return new VersionLock(new ObjectLock(retention, asked.hold(), asked.freed()),
                retentionEndInSafeTime(tx, retention));
    }

    /** Returns a replicated version's lock. This site measures the elapsed time itself. */
    static VersionLock ofReplicated(Transaction tx, ObjectLock terms) {
        return terms.equals(ObjectLock.NONE)
                ? NONE
                : new VersionLock(terms, retentionEndInSafeTime(tx, terms.retention()));
    }

    /** Returns the weakest lock that honours both: any legal hold and ledger entry, the stricter mode and the later date. */
    public VersionLock withStricterTerms(Transaction tx, ObjectLock other) {
        Optional<Retention> theirs = other.retention().filter(given -> given.until().toEpochMilli() > tx.clock());
        Optional<Retention> retention = theirs
                .map(given -> activeRetention(tx, Bypass.NONE).map(own -> stricterRetention(own, given)).orElse(given))
                .or(terms::retention);
        return new VersionLock(new ObjectLock(retention, other.hold().filter(LegalHold.ON::equals).or(terms::hold),
                terms.freed().or(other::freed)),
                Math.max(ends, retentionEndInSafeTime(tx, theirs)));
    }

    private static Retention stricterRetention(Retention one, Retention other) {
        return new Retention(one.mode() == Mode.COMPLIANCE ? one.mode() : other.mode(),
                one.until().isAfter(other.until()) ? one.until() : other.until());
    }

    private static long retentionEndInSafeTime(Transaction tx, Optional<Retention> retention) {
        return retention.map(given -> tx.safeTime() + given.until().toEpochMilli() - tx.clock()).orElse(Long.MIN_VALUE);
    }

    public static Outcome changeLock(Transaction tx, LockObject command) {
        if (tx.header().locking == null) {
            return new Outcome.Refused(new Refusal.NotLocking());
        }
        Optional<VersionRow> version = VersionTable.findRow(tx.file(), command.key(), command.version().orElse(null));
        if (version.filter(found -> !found.isMarker()).isEmpty()) {
            VersionTable.verifyAbsent(tx.file(), command.key().utf8());
            return new Outcome.Refused(
                    command.version().isPresent() ? new Refusal.NoSuchVersion() : new Refusal.NoSuchKey());
        }
        VersionLock before = version.get().value().lock();
        VersionLock after;
        switch (command.change()) {
            case ObjectLock.Change.Hold(LegalHold hold) -> {
                if (before.hasLegalHold() && hold == LegalHold.OFF && command.bypass() == Bypass.NONE) {
                    return new Outcome.Refused(new Refusal.Locked(
                            "it is under a legal hold, which only a key that may bypass governance takes away"));
                }
                after = new VersionLock(
                        new ObjectLock(before.terms.retention(), Optional.of(hold), before.terms.freed()), before.ends);
            }
            case ObjectLock.Change.Retain(Optional<Retention> retention) -> {
                ObjectLock terms = new ObjectLock(retention, before.terms.hold(), before.terms.freed());
                Optional<Refusal> refusal = findRefusal(tx, terms)
                        .or(() -> before.refuseWeakening(tx, retention, command.bypass()));
                if (refusal.isPresent()) {
                    return new Outcome.Refused(refusal.get());
                }
                // With a clock set ahead, a later date must not shorten the remaining duration.
                long least = before.activeRetention(tx, command.bypass()).isPresent() ? before.ends : Long.MIN_VALUE;
                after = new VersionLock(terms, Math.max(least, retentionEndInSafeTime(tx, retention)));
            }
        }
        version.get().withValue(tx, version.get().value().withLock(after)).update(tx);
        tx.recordChange(Change.Kind.LOCK, version.get());
        return new Outcome.Done();
    }

    public static Outcome retainVersions(Transaction tx, TieringCommand.RetainVersions command) {
        if (tx.header().locking == null) {
            return new Outcome.Refused(new Refusal.NotLocking());
        }
        long locked = 0;
        for (Expiry.Retaining wanted : command.versions()) {
            Retention retention = wanted.retention();
            Optional<VersionRow> version = VersionTable.findRow(tx.file(), wanted.key(), wanted.version())
                    .filter(row -> !row.isMarker() && retention.until().toEpochMilli() > tx.clock()
                            && Optional.ofNullable(row.touched()).equals(wanted.touched().map(Instant::toEpochMilli))
                            && row.value().lock().activeRetention(tx, Bypass.NONE).map(retention::covers).orElse(true));
            if (version.isPresent()) {
                VersionRow row = version.get();
                row.withValue(tx, row.value().withLock(
                        row.value().lock().withStricterTerms(tx,
                                new ObjectLock(Optional.of(retention), Optional.empty()))))
                        .update(tx);
                tx.recordChange(Change.Kind.LOCK, row);
                locked++;
            }
        }
        return new Outcome.Moved(locked);
    }

    /** Refuses to shorten or remove an active retention, or to change its mode. */
    private Optional<Refusal> refuseWeakening(Transaction tx, Optional<Retention> other, Bypass bypass) {
        return activeRetention(tx, bypass)
                .filter(bound -> other.filter(next -> next.mode() == bound.mode()
                        && !next.until().isBefore(bound.until())).isEmpty())
                .map(bound -> retentionRefusal(tx, bound));
    }

    public static Outcome configureBucketLock(Transaction tx, LockContainer command) {
        if (tx.header().versioning != Versioning.ENABLED) {
            return new Outcome.Refused(new Refusal.WrongVersioning(
                    "Versioning must be 'Enabled' on the bucket to apply a Object Lock configuration"));
        }
        tx.header().locking = command.settings();
        tx.recordSettings();
        return new Outcome.Done();
    }

    public static Outcome setVersioning(Transaction tx, Versioning versioning) {
        if (tx.header().locking != null && versioning != Versioning.ENABLED) {
            return new Outcome.Refused(new Refusal.WrongVersioning("An Object Lock configuration is present on this"
                    + " bucket, so the versioning state cannot be changed."));
        }
        if (versioning != Versioning.ENABLED && LedgerEntries.mustKeepVersions(tx)) {
            return new Outcome.Refused(new Refusal.WrongVersioning("Files were freed from a share into this bucket, and"
                    + " an overwrite would destroy their only copies, so the versioning state cannot be changed."));
        }
        VersionGaps.noteVersioning(tx, versioning);
        tx.recordSettings();
        tx.header().versioning = versioning;
        return new Outcome.Done();
    }
}
