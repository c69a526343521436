package io.spillway.cluster.api.change;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.event.ObjectEvent;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * The change logs of the namespace's containers. Whoever wants to know what happens in a container follows it from any time
 * on. Changes come in order, at least once, so followers have to be idempotent.
 *
 * <p>A log is kept for its followers only. It is trimmed behind the slowest one; if that takes too much room, the slowest is
 * dropped and has to begin anew.
 *
 * <p><b>To begin with what a container holds:</b> {@link #follow} first. Then, for each {@link #page}, carry out all changes
 * up to the page's position and none behind it, and take over the page. Nothing that was deleted comes back this way.
 */
public interface ChangeLog {
    /** Follows a container from its present position on. One that follows already goes on where it is. */
    void follow(String follower, ContainerRef container) throws ObjectStoreException;

    /** Ends this; nothing more is kept for the follower. */
    void leave(String follower, ContainerRef container) throws ObjectStoreException;

    /**
     * Containers in which something waits for this follower, at most {@code limit}, in an order that stays. To give each its
     * turn, go on behind the last one.
     */
    List<ContainerRef> pending(String follower, Optional<ContainerRef> after, int limit) throws ObjectStoreException;

    /** What comes behind the last acknowledged change, in order, at most {@code limit}. */
    default Feed<Change> read(String follower, ContainerRef container, int limit) throws ObjectStoreException {
        return read(follower, container, 0, limit);
    }

    /** The same behind a later change, for one who leaves some open and goes on. */
    Feed<Change> read(String follower, ContainerRef container, long after, int limit) throws ObjectStoreException;

    /** Moves the follower's durable position; moving it back is not possible and has no effect. */
    void acknowledge(String follower, ContainerRef container, long position) throws ObjectStoreException;

    /** What the container holds behind a mark, by key, and of each key the latest first; at most {@code limit} slots. */
    Page page(ContainerRef container, Optional<Mark> after, int limit) throws ObjectStoreException;

    /** What a follower gets to read. */
    sealed interface Feed<T> {
        /** Empty if there is nothing new. */
        record Changes<T>(List<T> changes) implements Feed<T> {
            public Changes {
                changes = List.copyOf(changes);
            }
        }

        /** It was too slow, or the container was restored from a backup. It has to follow and begin anew. */
        record Dropped<T>(long position) implements Feed<T> {}

        /** It does not follow. */
        record Stranger<T>() implements Feed<T> {}
    }

    /**
     * One mutation of a container, written in the mutation's own transaction.
     *
     * @param site where the change was made
     * @param slot empty if the container itself changed
     */
    record Change(Stamp stamp, ClusterId site, Instant time, Kind kind, Origin origin, AccountName account,
            ContainerName container, Optional<Slot> slot) {
        public long position() {
            return stamp.position();
        }

        /** The event that a change is; empty if S3 knows none of this kind. */
        public Optional<ObjectEvent> event() {
            Origin.Way way = origin.way();
            return switch (kind) {
                case PUT -> Optional.of(switch (way) {
                    case DIRECT, RULE -> ObjectEvent.PUT;
                    case FORM -> ObjectEvent.POST;
                    case COPY -> ObjectEvent.COPY;
                    case UPLOAD -> ObjectEvent.COMPLETE;
                });
                case MARKER -> Optional.of(way == Origin.Way.RULE ? ObjectEvent.EXPIRED_MARKER : ObjectEvent.MARKER);
                case DELETE -> Optional.of(way == Origin.Way.RULE ? ObjectEvent.EXPIRED : ObjectEvent.DELETE);
                case TAGS -> Optional.of(ObjectEvent.TAGS);
                case UNTAGGED -> Optional.of(ObjectEvent.UNTAGGED);
                case TIERED -> Optional.of(ObjectEvent.MOVED);
                case RECALLED -> Optional.of(ObjectEvent.BACK);
                case RESTORING -> Optional.of(ObjectEvent.RESTORING);
                case RESTORED -> Optional.of(ObjectEvent.RESTORED);
                // The same object copied onto itself.
                case ATTRIBUTES -> Optional.of(ObjectEvent.COPY);
                case ACL, LOCK, RELEASED, STORED, SETTINGS, MISSED -> Optional.empty();
            };
        }

        /** What happened. */
        public enum Kind {
            PUT,
            /** A delete that left a delete marker. */
            MARKER,
            /** A version, or a marker, is gone for good. */
            DELETE,
            /** A client deleted an object that was not here, while a lost site may have had it. */
            MISSED, ATTRIBUTES, TAGS,
            /** All tags were deleted. */
            UNTAGGED,
            /** Its retention or legal hold. */
            LOCK,
            /** The bytes are in a target too; the local ones are gone; they are back, and the target has them no more. */
            TIERED, RELEASED, RECALLED,
            /** It has another storage policy, exemption or time of its last read. */
            STORED,
            /** The container's own tags, limits, versioning, locks or notifications. */
            SETTINGS,
            /** A version's access control list. */
            ACL,
            /** A RestoreObject request was accepted, or is complete. From format level 25, for notification rules only. */
            RESTORING, RESTORED
        }
    }

    /**
     * The order of changes: by epoch, then by position. Clocks decide nothing.
     *
     * @param epoch grows when another site begins to write, and when a container is restored from a backup
     * @param position counts the changes of a container, from 1, without gaps
     */
    record Stamp(long epoch, long position) {}

    /**
     * What stands, or stood, under a key and the version id that clients use.
     *
     * @param publicId empty in a container that never had versions; such a slot is {@link VersionId#NULL}
     * @param version never used twice
     * @param former the version that was current until a put or a marker; empty if there was none
     * @param size 0 for a delete marker, which has no ETag either
     */
    record Slot(ObjectKey key, Optional<VersionId> publicId, VersionId version, Optional<VersionId> former, long size,
            String etag) {}

    /** Some slots of a container, all as of one position. */
    record Page(long position, List<Held> slots, Optional<Mark> next) {
        public Page {
            slots = List.copyOf(slots);
        }
    }

    /** What a slot holds. The highest stamp of a key is its latest. */
    record Held(Slot slot, Stamp stamp, Instant modified, boolean marker) {}

    /** Where a page ends. */
    record Mark(ObjectKey key, long position) {}
}
