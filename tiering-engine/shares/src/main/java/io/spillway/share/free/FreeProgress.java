package io.spillway.share.free;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.transfer.Tally.Amount;

/**
 * The checkpoint of a job.
 *
 * @param cursor the last name that the phase has handled
 * @param tally that of the plan until the job starts, and then that of all later phases
 * @param graceEnd when the deletion may begin, once all files are in the quarantine
 */
public record FreeProgress(Phase phase, String cursor, FreeTally tally, Map<Total, Amount> totals,
        Optional<Instant> graceEnd, List<String> notices, Doubts doubts) {
    static final FreeProgress NONE = new FreeProgress(Phase.PLAN, "", FreeTally.EMPTY, Map.of(), Optional.empty(),
            List.of(), Doubts.NONE);

    /** The names are stored. A job that only lists ends after {@code VERIFY}, and a cancelled one skips to the end. */
    public enum Phase {
        /** Checks the metadata, and changes nothing. */
        PLAN,
        /** Reads each file back from its target, and moves it to the quarantine. */
        VERIFY,
        GRACE,
        /** Checks the files in the quarantine again, and deletes those that are still safe. */
        DELETE,
        /** Moves what is left in the quarantine back into place. */
        RETURN
    }

    /** The names are stored. */
    public enum Total {
        PLANNED,
        /** The files that are in the quarantine now. */
        QUARANTINED,
        DELETED,
        /** The bytes of the deleted files that occupied no space. This total counts no files. */
        HOLES,
        RETURNED,
        /** The files in the quarantine that the plan found of jobs that have ended or are unknown. */
        LEFT_OVER,
        /** The names in the list of safe files, and the bytes of that list. */
        LISTED,
        /** The bytes that the notes and the quarantine need on the share. From format level 27. */
        ROOM
    }

    public Amount get(Total total) {
        return totals.getOrDefault(total, Amount.NONE);
    }

    FreeProgress with(Total total, Amount amount) {
        Map<Total, Amount> all = new TreeMap<>(totals);
        all.put(total, amount);
        return new FreeProgress(phase, cursor, tally, all, graceEnd, notices, doubts);
    }

    FreeProgress plus(Total total, Amount amount) {
        return with(total, get(total).plus(amount));
    }

    FreeProgress begin(Phase next) {
        return new FreeProgress(next, "", next == Phase.VERIFY ? FreeTally.EMPTY : tally, totals, graceEnd, notices,
                doubts);
    }

    FreeProgress advanceTo(String name, List<CheckedFile> counted) {
        return new FreeProgress(phase, name, tally.plus(counted), totals, graceEnd, notices, doubts);
    }

    FreeProgress withGraceEnd(Instant end) {
        return new FreeProgress(phase, cursor, tally, totals, Optional.of(end), notices, doubts);
    }

    FreeProgress withNotices(List<String> sentences) {
        return new FreeProgress(phase, cursor, tally, totals, graceEnd, sentences, doubts);
    }

    FreeProgress withDoubts(Doubts found) {
        return new FreeProgress(phase, cursor, tally, totals, graceEnd, notices, found);
    }
}
