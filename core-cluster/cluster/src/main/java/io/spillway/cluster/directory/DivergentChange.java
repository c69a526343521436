package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/**
 * A change of metadata that the former primary had not replicated at failover.
 *
 * @param id ascends within a container
 * @param position the last change that both sites had
 * @param time when the change was made
 * @param key empty for {@link Kind#SETTINGS}
 * @param head the version after a change of its lock, tags or attributes
 * @param settings the container's settings after the change
 * @param unmerged whether it has a lock that the primary has yet to merge with its own
 */
public record DivergentChange(long id, Kind kind, long position, Instant time, Optional<ObjectKey> key,
        VersionId version, Optional<ObjectHead> head, Optional<Section.Settings> settings, boolean unmerged) {
    /** The origin, in the change log, of what is recovered from a former primary. */
    public static final String ORIGIN = "site";

    /** {@code ATTRIBUTES} includes the tags. {@code MARKER} adds a delete marker; {@code DELETE} is permanent. */
    public enum Kind {
        LOCK, TAGS, ATTRIBUTES, MARKER, DELETE, SETTINGS, ACL
    }

    /** How much of a change is applied or settled. */
    public enum Scope {
        LOCKS, ALL
    }

    /** How many changes are kept, and how many of those are unmerged. */
    public record Count(long all, long unmerged) {
        public static final Count NONE = new Count(0, 0);

        public Count plus(Count other) {
            return new Count(all + other.all, unmerged + other.unmerged);
        }
    }

    /** The settings of a bucket that the primary never had. No lock waits there for a merge. */
    public static DivergentChange ofNewBucket(long id, Instant time, Section.Settings settings) {
        return new DivergentChange(id, Kind.SETTINGS, 0, time, Optional.empty(), VersionId.NULL, Optional.empty(),
                Optional.of(settings), /* unmerged= */ false);
    }

    public DivergentChange merged() {
        return new DivergentChange(id, kind, position, time, key, version, head, settings, /* unmerged= */ false);
    }
}
