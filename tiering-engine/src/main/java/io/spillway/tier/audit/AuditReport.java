package io.spillway.tier.audit;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.transition.RemoteObjects.Cause;

/**
 * How the audit of a target stands, or how its last one ended.
 *
 * @param began when its budget began; empty if there was no audit yet
 * @param ended when the last audit came to its end
 * @param waits why the present one does not go on now
 * @param examples the first one of what a figure counts
 * @param troubles with what versions need, as they stand now
 */
public record AuditReport(String target, boolean over, Optional<Instant> began, Optional<Instant> ended,
        Optional<String> waits, Map<Figure, Long> figures, Map<Figure, String> examples, List<Trouble> troubles) {
    /** What an audit counts. */
    public enum Figure {
        /** Calls to the target. */
        REQUESTS, BYTES_READ,
        /** Remote objects that versions need. */
        OBJECTS, BYTES,
        /** Those of them whose digest was asked for, of which a part was read, and that were read whole. */
        DIGESTS, SAMPLES, WHOLE,
        /** Objects of users that were moved anew, since their copy was not in order and their local bytes were. */
        MOVED_ANEW,
        /** Remote objects of a pair that were missing or altered in one target, and were written anew from the other. */
        REPAIRED,
        /** Remote objects that Spillway once wrote and nothing refers to. */
        UNOWNED, UNOWNED_BYTES,
        /** Remote objects that somebody else has put there. */
        FOREIGN, FOREIGN_BYTES,
        /** Remote objects that were proven, and that the target keeps locked for longer than {@code tier.erase-within}. */
        LOCKED,
        /** Remote objects that nobody needs and that the target refuses to remove, such as locked ones. */
        REFUSED
    }

    /**
     * Remote objects that are not in order, for one cause.
     *
     * @param versions that need them
     * @param example the key of the first one
     * @param remedy how to undelete one of them
     */
    public record Trouble(Cause cause, long objects, long versions, String example, Optional<String> remedy) {
        public Trouble(Cause cause, long objects, long versions, String example) {
            this(cause, objects, versions, example, Optional.empty());
        }

        Trouble withRemedy(Optional<String> found) {
            return new Trouble(cause, objects, versions, example, found);
        }

        Trouble plus(Trouble other) {
            return new Trouble(cause, objects + other.objects, versions + other.versions, example,
                    remedy.or(other::remedy));
        }
    }

    AuditReport waiting(String why) {
        return new AuditReport(target, over, began, ended, Optional.of(why), figures, examples, troubles);
    }

    /** The packs are audited, but backups have yet to be replaced. */
    AuditReport unfinished(String why) {
        return new AuditReport(target, false, began, ended, Optional.of(why), figures, examples, troubles);
    }

    public long count(Figure figure) {
        return figures.getOrDefault(figure, 0L);
    }
}
