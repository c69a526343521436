package io.spillway.tier.audit;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.transition.RemoteObjects.Cause;

/**
 * The status of a target's current or last audit.
 *
 * @param began when its budget period began; empty before the first audit
 * @param ended when the last audit finished
 * @param waits why the current audit is waiting
 * @param examples the first key that each figure counted
 * @param troubles the current faults in referenced remote objects
 */
public record AuditReport(String target, boolean over, Optional<Instant> began, Optional<Instant> ended,
        Optional<String> waits, Map<Figure, Long> figures, Map<Figure, String> examples, List<FaultSummary> troubles) {
    /** Lists the counters of an audit. */
    public enum Figure {
        /** Calls to the target. */
        REQUESTS,
        BYTES_READ,
        /** Remote objects that versions need. */
        OBJECTS,
        BYTES,
        /** The referenced objects verified by digest, by a sample read, and by a full read. */
        DIGESTS,
        SAMPLES,
        WHOLE,
        /** Objects uploaded again from intact local bytes, because their remote bytes were bad. */
        MOVED_ANEW,
        /** Remote objects that were missing or altered in one target of a pair, and were repaired from the other. */
        REPAIRED,
        /** Backups and wrapped keys that were missing or damaged, and were written again. */
        BACKUPS_REPLACED,
        /** Remote objects that Spillway once wrote and nothing refers to. */
        UNOWNED,
        UNOWNED_BYTES,
        /** Remote objects that somebody else has put there. */
        FOREIGN,
        FOREIGN_BYTES,
        /** Verified remote objects that the target locks for longer than {@code tier.erase-within}. */
        LOCKED,
        /** Remote objects that nobody needs and that the target refuses to remove, such as locked ones. */
        REFUSED,
        /** The remote objects that the last audit had to cover. Listings between audits leave these four alone. */
        DUE,
        /** Those of them that it read in full, or found faulty. */
        COVERED,
        /** Those of them that are in an archive class, so that only their digest could be verified. */
        COLD,
        /** The buckets and remote objects that it could not examine. */
        UNAUDITED
    }

    /**
     * The remote objects that failed verification for one cause.
     *
     * @param versions how many versions refer to them
     * @param example the key of the first one
     * @param remedy how to undelete one of them
     */
    public record FaultSummary(Cause cause, long objects, long versions, String example, Optional<String> remedy) {
        public FaultSummary(Cause cause, long objects, long versions, String example) {
            this(cause, objects, versions, example, Optional.empty());
        }

        FaultSummary withRemedy(Optional<String> found) {
            return new FaultSummary(cause, objects, versions, example, found);
        }

        FaultSummary plus(FaultSummary other) {
            return new FaultSummary(cause, objects + other.objects, versions + other.versions, example,
                    remedy.or(other::remedy));
        }
    }

    AuditReport withWaitReason(String why) {
        return new AuditReport(target, over, began, ended, Optional.of(why), figures, examples, troubles);
    }

    /** The packs are audited, but backups have yet to be replaced. */
    AuditReport asUnfinished(String why) {
        return new AuditReport(target, false, began, ended, Optional.of(why), figures, examples, troubles);
    }

    public long count(Figure figure) {
        return figures.getOrDefault(figure, 0L);
    }
}
