package io.spillway.cluster.api.object;

import java.time.Instant;
import java.time.Period;
import java.util.Optional;

/**
 * What keeps a version from being removed: a retention until a date, a legal hold without one, or both. It belongs to one
 * version, in a container that locks objects and therefore keeps all versions. A policy's {@code hold} is something else.
 *
 * @param hold empty if nobody ever said anything about it
 */
public record ObjectLock(Optional<Retention> retention, Optional<LegalHold> hold) {
    public static final ObjectLock NONE = new ObjectLock(Optional.empty(), Optional.empty());

    /** When the version can be removed as far as its dates say; {@link Instant#MAX} while there is a legal hold. */
    public Instant until() {
        return hold.filter(LegalHold.ON::equals).isPresent()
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
        /** May be shortened or ended by who has the right to, and says so. */
        GOVERNANCE,
        /** Nobody can shorten or end it. */
        COMPLIANCE
    }

    public enum LegalHold {
        ON, OFF
    }

    /** What a request asks to pass over. It needs {@link Authoriser.Action#BYPASS_GOVERNANCE}, or nothing is passed over. */
    public enum Bypass {
        NONE, GOVERNANCE
    }

    /** A change to the lock of a version that is there. */
    public sealed interface Change {
        /** @param retention instead of the one that the version has; empty to end it */
        record Retain(Optional<Retention> retention) implements Change {}

        record Hold(LegalHold hold) implements Change {}
    }

    /**
     * How a container locks its objects. There is no way back from having any.
     *
     * @param retention of new versions for which nobody asks for another
     */
    public record Settings(Optional<DefaultRetention> retention) {
        public static final Settings PLAIN = new Settings(Optional.empty());
    }

    /** @param period days or years, from when the version is committed */
    public record DefaultRetention(Mode mode, Period period) {}
}
