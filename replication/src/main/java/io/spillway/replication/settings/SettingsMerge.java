package io.spillway.replication.settings;

import java.util.List;

import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.state.StateKind;

/**
 * Decides an entry's fate from three digests: the primary's, the secondary's, and the base, which is what the two last
 * agreed on. The base tells a deletion from an entry that the peer never had. Only the site that received last knows it
 * for certain, since the sender may have missed an acknowledgement.
 */
final class SettingsMerge {
    static final String ABSENT = "-";
    static final String UNREADABLE = "?";
    /** A base: both sites changed the entry as primaries. Each keeps its own until an operator chooses. */
    static final String CONFLICT = "conflict";
    /** A base: the secondary's operator removed the entry there. */
    static final String DECLINED = "declined";
    /** Begins a base, followed by a site: that site configured the entry for itself. */
    static final String OWN = "own:";

    private final String ownOfPrimary;
    private final String ownOfSecondary;

    /** @param copy whether the entry travels; otherwise it gets this base */
    record Verdict(boolean copy, String base) {
        static final Verdict COPY = new Verdict(true, "");

        static Verdict keep(String base) {
            return new Verdict(false, base);
        }
    }

    SettingsMerge(ClusterId primary, ClusterId secondary) {
        ownOfPrimary = OWN + primary;
        ownOfSecondary = OWN + secondary;
    }

    /** Whether the secondary gets the primary's entry. */
    Verdict push(StateKind kind, String primary, String secondary, String base) {
        if (primary.equals(UNREADABLE)) {
            return Verdict.keep(base);
        }
        if (kind.site() == StateKind.Site.COUNTERS) {
            return primary.equals(ABSENT) || primary.equals(base) ? Verdict.keep(primary) : Verdict.COPY;
        }
        if (primary.equals(secondary)) {
            return Verdict.keep(primary);
        }
        if (secondary.equals(UNREADABLE) || matches(secondary, base)
                || base.equals(ownOfSecondary) && secondary.equals(ABSENT)) {
            return Verdict.COPY;
        }
        if (base.equals(CONFLICT) && primary.equals(ABSENT) && isCredential(kind)) {
            return Verdict.COPY;
        }
        if (isSettled(base) && !(base.equals(ownOfPrimary) && primary.equals(ABSENT))) {
            return Verdict.keep(base);
        }
        if (kind.site() == StateKind.Site.MIRRORED) {
            return primary.equals(ABSENT) && base.equals(ABSENT) ? Verdict.keep(base) : Verdict.COPY;
        }
        if (kind == StateKind.LIFECYCLE_PAUSES && primary.equals(ABSENT)) {
            // Its bucket may be replicated later, and then the pause has to travel too.
            return Verdict.keep(base);
        }
        // A key that was deleted at the secondary keeps its base, so that a promotion deletes it at the other site too.
        return Verdict.keep(secondary.equals(ABSENT) ? isCredential(kind) ? base : DECLINED : ownOfSecondary);
    }

    /**
     * Whether the primary takes an entry that the former primary had not sent. A deleted key stays deleted, whichever
     * did it.
     */
    Verdict pull(StateKind kind, String primary, String former, String base) {
        if (kind.site() == StateKind.Site.COUNTERS || former.equals(UNREADABLE) || isSettled(base)) {
            return Verdict.keep(base);
        }
        if (primary.equals(former) || matches(former, base)) {
            return Verdict.keep(former);
        }
        if (matches(primary, base) || isCredential(kind) && former.equals(ABSENT)) {
            return Verdict.COPY;
        }
        return Verdict.keep(isCredential(kind) && primary.equals(ABSENT) ? former : CONFLICT);
    }

    /**
     * Like {@link #pull}, for a former primary that was reverted or cloned. Its entry may be older than the base or
     * newer, so the primary takes nothing without an operator. A key that the primary lacks counts as deleted.
     */
    Verdict pullFromDiverged(StateKind kind, String primary, String former, String base) {
        Verdict usual = pull(kind, primary, former, base);
        // The name of a module's page determines its content, and a page alone changes nothing.
        if (!usual.copy() || kind == StateKind.FUNCTION_MODULES && !former.equals(ABSENT)) {
            return usual;
        }
        // To send what the former primary lacks overwrites nothing, but could undo a revocation.
        boolean harmless = former.equals(ABSENT) && !isCredential(kind) && kind != StateKind.IDENTITIES;
        return Verdict.keep(harmless ? ABSENT : CONFLICT);
    }

    /** While an entry is being written, its base names the digests before and after. */
    static boolean matches(String digest, String base) {
        return List.of(base.split(" ")).contains(digest);
    }

    private static boolean isSettled(String base) {
        return base.equals(CONFLICT) || base.equals(DECLINED) || base.startsWith(OWN);
    }

    private static boolean isCredential(StateKind kind) {
        return kind == StateKind.ACCESS_KEYS || kind == StateKind.ADMIN_KEYS;
    }
}
