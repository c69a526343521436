package io.spillway.cluster.directory.container.version;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.LedgerEntry;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;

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
    /** These are the flags of a ledger entry. */
    private static final int DOUBTFUL_FLAG = 1;
    private static final int DELETABLE_FLAG = 2;

    static VersionLock read(ByteBuffer value) {
        int mode = value.get();
        int flags = value.get();
        int hold = flags & ~FREED_FLAG;
        Instant until = Instant.ofEpochMilli(value.getLong());
        long ends = value.getLong();
        return new VersionLock(new ObjectLock(
                mode == 0 ? Optional.empty() : Optional.of(new Retention(MODES.get(mode - 1), until)),
                hold == 0 ? Optional.empty() : Optional.of(HOLDS.get(hold - 1)),
                flags == hold ? Optional.empty() : Optional.of(readLedgerEntry(value))), ends);
    }

    byte[] encode() {
        int mode = terms.retention().map(retention -> MODES.indexOf(retention.mode()) + 1).orElse(0);
        int hold = terms.hold().map(given -> HOLDS.indexOf(given) + 1).orElse(0);
        byte[] entry = terms.freed().map(VersionLock::encodeLedgerEntry).orElseGet(() -> new byte[0]);
        return ByteBuffer.allocate(ENCODED_BYTES + entry.length).put((byte) mode)
                .put((byte) (hold | (terms.freed().isPresent() ? FREED_FLAG : 0)))
                .putLong(terms.retention().map(retention -> retention.until().toEpochMilli()).orElse(0L))
                .putLong(ends).put(entry).array();
    }

    public VersionLock withLedgerEntry(Optional<LedgerEntry> entry) {
        return new VersionLock(terms.withLedgerEntry(entry), ends);
    }

    /** Returns whether the lock forbids deleting the version without a bypass. */
    public boolean isInForce(Transaction tx) {
        return findRefusal(tx, Bypass.NONE).isPresent();
    }

    /** Why the version must not be removed now. */
    public Optional<Refusal> findRefusal(Transaction tx, Bypass bypass) {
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

    public boolean hasLegalHold() {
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
    public Optional<Retention> activeRetention(Transaction tx, Bypass bypass) {
        return terms.retention()
                .filter(retention -> retention.until().toEpochMilli() > tx.now() || ends > tx.safeTime())
                .filter(retention -> retention.mode() == Mode.COMPLIANCE || bypass == Bypass.NONE);
    }

    /** Returns why the requested lock cannot be set, if it cannot. */
    public static Optional<Refusal> findRefusal(Transaction tx, ObjectLock asked) {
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
    public static VersionLock ofReplicated(Transaction tx, ObjectLock terms) {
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

    public static long retentionEndInSafeTime(Transaction tx, Optional<Retention> retention) {
        return retention.map(given -> tx.safeTime() + given.until().toEpochMilli() - tx.clock()).orElse(Long.MIN_VALUE);
    }

    /** Refuses to shorten or remove an active retention, or to change its mode. */
    public Optional<Refusal> refuseWeakening(Transaction tx, Optional<Retention> other, Bypass bypass) {
        return activeRetention(tx, bypass)
                .filter(bound -> other.filter(next -> next.mode() == bound.mode()
                        && !next.until().isBefore(bound.until())).isEmpty())
                .map(bound -> retentionRefusal(tx, bound));
    }

    public static byte[] encodeLedgerEntry(LedgerEntry entry) {
        byte[] share = Ids.utf8(entry.share());
        byte[] job = Ids.utf8(entry.job());
        return ByteBuffer.allocate(1 + 3 * Short.BYTES + share.length + job.length)
                .put((byte) ((entry.doubtful() ? DOUBTFUL_FLAG : 0) | (entry.deletable() ? DELETABLE_FLAG : 0)))
                .putShort((short) entry.prefixLength()).putShort((short) share.length).put(share)
                .putShort((short) job.length).put(job).array();
    }

    static LedgerEntry readLedgerEntry(ByteBuffer value) {
        int flags = value.get();
        int prefixLength = value.getShort();
        return new LedgerEntry(Ids.readText(value), prefixLength, Ids.readText(value),
                (flags & DOUBTFUL_FLAG) != 0, (flags & DELETABLE_FLAG) != 0);
    }
}
