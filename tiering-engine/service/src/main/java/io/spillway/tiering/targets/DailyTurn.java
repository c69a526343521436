package io.spillway.tiering.targets;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;

/**
 * Selects the packs that a rehearsal reads. It has no state, so the day decides: of each group of consecutive packs one
 * is read, and each day it is the next.
 *
 * @param groupSize also the number of daily or weekly rehearsals that read every pack
 */
record DailyTurn(int groupSize, long day) {
    private static final int WEEK = 7;

    static DailyTurn of(long bytes, long budget, Instant now) {
        int size = Math.clamp(Math.ceilDiv(bytes, budget), 1, Integer.MAX_VALUE);
        // Weekly rehearsals would only ever reach a seventh of such a group.
        return new DailyTurn(size % WEEK == 0 ? size + 1 : size, LocalDate.ofInstant(now, ZoneOffset.UTC).toEpochDay());
    }

    /** Returns the position of today's pack in a group. The last group of a bucket may be short. */
    int positionAmong(int packs) {
        return Math.floorMod(day, groupSize) % packs;
    }
}
