package io.spillway.tier.audit;

import io.spillway.tier.audit.AuditBudget.Totals;

/**
 * Selects the packs that one audit reads in full. Audits take them in the order of their keys: each continues where the
 * budget of the one before ended, and starts over after the last key. A pack that exceeds the budget is read alone.
 */
final class ReadingTurn {
    /** If not everything can be read, one part in this many of the bytes is left for samples of the rest. */
    private static final int SAMPLE_SHARE = 10;

    private final AuditState state;
    private final String start;
    /** The packs after the start, if the budget covers them all. They come first in turn, but last in the listing. */
    private final Totals reserved;
    private final boolean wraps;
    /** A resumed audit has passed packs whose turn must not be lost. */
    private final boolean advances;
    private final long maxObjects;
    private final long maxBytes;
    private Totals taken;
    private String reached = "";
    private boolean spent;

    /**
     * Plans the reads of an audit.
     *
     * @param all the packs that the audit has yet to pass
     * @param ahead those of them whose keys follow {@link AuditState#turn}
     * @param verifications how many packs the requests of the budget pay for
     */
    ReadingTurn(AuditState state, Totals all, Totals ahead, long verifications, long bytes) {
        this.state = state;
        this.start = state.turn();
        this.advances = ReferenceSorter.compare(state.cursor(), start) <= 0;
        this.maxBytes = all.bytes() <= bytes ? bytes : bytes - bytes / SAMPLE_SHARE;
        // Where requests are scarce too, the samples get those that reads of the usual size cannot use.
        this.maxObjects = all.objects() <= verifications
                ? all.objects()
                : Math.min(verifications, 1 + (long) (2.0 * maxBytes / Math.max(1, all.bytes() / all.objects())));
        this.wraps = ahead.objects() <= maxObjects && ahead.bytes() <= maxBytes;
        this.reserved = wraps ? ahead : Totals.NONE;
        this.taken = reserved;
    }

    long maxObjects() {
        return maxObjects;
    }

    /** Returns whether it is this pack's turn. The audit asks in the order of the keys. */
    boolean takes(String key, long length) {
        boolean isAhead = ReferenceSorter.compare(key, start) > 0;
        // Packs ahead are paid for if the turn wraps, and the others have to wait if it does not.
        if (isAhead == wraps) {
            return wraps;
        }
        spent |= maxBytes <= 0 || taken.objects() >= maxObjects
                || (taken.objects() > 0 && taken.bytes() + length > maxBytes);
        if (!spent) {
            taken = taken.plus(length);
            reached = key;
        }
        return !spent;
    }

    /** Returns the bytes that samples must leave for the reads to come. */
    long bytesToKeep() {
        return reserved.bytes() + (spent ? 0 : Math.max(0, maxBytes - taken.bytes()));
    }

    /** Records where the next audit continues, once all keys have been passed. */
    void finish() {
        if (advances && (wraps || !reached.isEmpty())) {
            state.setTurn(reached);
        }
    }
}
