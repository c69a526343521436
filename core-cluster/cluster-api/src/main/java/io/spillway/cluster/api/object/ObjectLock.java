package io.spillway.cluster.api.object;

import java.time.Instant;
import java.time.Period;
import java.util.Optional;

/**
 * The Object Lock of one version: a retention until a date, a legal hold, or both. Its container has Object Lock, and
 * thus versioning, enabled. It is unrelated to a policy's {@code hold}.
 *
 * @param hold empty if a legal hold was never set
 * @param freed set by the appliance alone, and in buckets without Object Lock too; clients never see it
 */
public record ObjectLock(Optional<Retention> retention, Optional<LegalHold> hold, Optional<LedgerEntry> freed) {
    public static final ObjectLock NONE = new ObjectLock(Optional.empty(), Optional.empty());

    public ObjectLock(Optional<Retention> retention, Optional<LegalHold> hold) {
        this(retention, hold, Optional.empty());
    }

    public ObjectLock withLedgerEntry(Optional<LedgerEntry> entry) {
        return new ObjectLock(retention, hold, entry);
    }

    /** Returns whether it has a term that only a bucket with Object Lock can hold. */
    public boolean needsObjectLock() {
        return retention.isPresent() || hold.isPresent();
    }

    /** Returns whether the ledger forbids destroying the version. */
    public boolean guardsFreedFile() {
        return freed.filter(entry -> !entry.deletable()).isPresent();
    }

    /** Returns when the version can be removed, which is {@link Instant#MAX} under a legal hold or the ledger's guard. */
    public Instant until() {
        return hold.filter(LegalHold.ON::equals).isPresent() || guardsFreedFile()
                ? Instant.MAX
                : retention.map(Retention::until).orElse(Instant.MIN);
    }

    /** @param until in whole milliseconds */
    public record Retention(Mode mode, Instant until) {
        /** Whether it lasts at least as long as the other, and is at least as strict. */
        public boolean covers(Retention other) {
            return !until.isBefore(other.until) && (mode == Mode.COMPLIANCE || other.mode == Mode.GOVERNANCE);
        }
    }

    public enum Mode {
        /** A caller with the bypass permission may shorten or remove the retention, by explicit request. */
        GOVERNANCE,
        /** Nobody can shorten or remove the retention. */
        COMPLIANCE
    }

    public enum LegalHold {
        ON, OFF
    }

    /**
     * Whether a request asks to bypass governance retention. It has no effect without
     * {@link Authoriser.Action#BYPASS_GOVERNANCE}.
     */
    public enum Bypass {
        NONE, GOVERNANCE
    }

    /** A change to the lock of an existing version. */
    public sealed interface Change {
        /** @param retention the new retention; empty to remove it */
        record Retain(Optional<Retention> retention) implements Change {}

        record Hold(LegalHold hold) implements Change {}
    }

    /**
     * A container's Object Lock configuration. Object Lock cannot be disabled again.
     *
     * @param retention the default for new versions
     */
    public record Settings(Optional<DefaultRetention> retention) {
        public static final Settings NO_DEFAULT_RETENTION = new Settings(Optional.empty());
    }

    /** @param period days or years, from when the version is committed */
    public record DefaultRetention(Mode mode, Period period) {}
}
