package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Tags;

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
 * @param stays the end of an operator's exemption. It travels as a {@link Kind#LOCK} without terms, which earlier
 *     releases can read.
 */
public record DivergentChange(long id, Kind kind, long position, Instant time, Optional<ObjectKey> key,
        VersionId version, Optional<ObjectHead> head, Optional<Section.Settings> settings, boolean unmerged,
        Optional<Instant> stays) {
    /** The origin, in the change log, of what is recovered from a former primary. */
    public static final String ORIGIN = "site";
    /** The position of a difference whose time is unknown, so that it may conflict with any change at the primary. */
    public static final long UNKNOWN_POSITION = -1;

    public static final Section.Settings UNCONFIGURED = new Section.Settings(Versioning.OFF, Optional.empty(),
            Tags.NONE, Optional.empty(), List.of(), Optional.empty(), Optional.empty(), Optional.empty());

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

    public DivergentChange(long id, Kind kind, long position, Instant time, Optional<ObjectKey> key, VersionId version,
            Optional<ObjectHead> head, Optional<Section.Settings> settings, boolean unmerged) {
        this(id, kind, position, time, key, version, head, settings, unmerged, Optional.empty());
    }

    public static DivergentChange ofExemption(long id, long position, Instant time, VersionId version, ObjectHead head,
            Instant until) {
        var unlocked = new ObjectHead(head.key(), head.size(), head.etag(), head.attributes(), List.of(),
                head.storagePolicy(), List.of());
        return new DivergentChange(id, Kind.LOCK, position, time, Optional.of(head.key()), version,
                Optional.of(unlocked), Optional.empty(), /* unmerged= */ true, Optional.of(until));
    }

    /** The settings of a bucket that the primary never had. No lock waits there for a merge. */
    public static DivergentChange ofNewBucket(long id, Instant time, Section.Settings settings) {
        return new DivergentChange(id, Kind.SETTINGS, 0, time, Optional.empty(), VersionId.NULL, Optional.empty(),
                Optional.of(settings), /* unmerged= */ false);
    }

    /** Returns whether a version already has the tags, attributes or ACL that this change would give it. */
    public boolean isInEffectAt(ObjectHead other) {
        return head.filter(own -> switch (kind) {
            case TAGS -> own.tags().equals(other.tags());
            case ATTRIBUTES -> own.attributes().visible().equals(other.attributes().visible());
            case ACL -> own.attributes().system(Acl.NAME).equals(other.attributes().system(Acl.NAME));
            case LOCK, MARKER, DELETE, SETTINGS -> false;
        }).isPresent();
    }

    public DivergentChange merged() {
        return new DivergentChange(id, kind, position, time, key, version, head, settings, /* unmerged= */ false);
    }
}
