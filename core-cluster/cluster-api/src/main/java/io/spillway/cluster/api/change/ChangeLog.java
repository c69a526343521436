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
 * The change logs of all containers. A follower can start at any time, and gets the changes in order and at least once,
 * so it must be idempotent.
 *
 * <p>A log is kept only for its followers, and is trimmed behind the slowest one. If it grows too large, the slowest
 * follower is dropped and has to start again.
 *
 * <p><b>For an initial sync,</b> call {@link #follow} first. Then, for each {@link #listVersions}, apply exactly the
 * changes up to the page's position, and then the page. That order brings no deleted object back.
 */
public interface ChangeLog {
    /** Follows a container from its current position. An existing follower keeps its position. */
    void follow(String follower, ContainerRef container) throws ObjectStoreException;

    /** Stops following a container, so that no more changes are kept for the follower. */
    void unfollow(String follower, ContainerRef container) throws ObjectStoreException;

    /**
     * Lists, in a stable order, at most {@code limit} containers with unread changes for this follower. To serve all
     * fairly, continue after the last one.
     */
    List<ContainerRef> containersWithChanges(String follower, Optional<ContainerRef> after, int limit)
            throws ObjectStoreException;

    /** Returns, in order, at most {@code limit} changes after the last acknowledged one. */
    default Feed<Change> read(String follower, ContainerRef container, int limit) throws ObjectStoreException {
        return read(follower, container, 0, limit);
    }

    /** Returns the changes after a later position, for a follower that reads ahead of its acknowledgements. */
    Feed<Change> read(String follower, ContainerRef container, long after, int limit) throws ObjectStoreException;

    /** Moves the follower's durable position; moving it back is not possible and has no effect. */
    void acknowledge(String follower, ContainerRef container, long position) throws ObjectStoreException;

    /** Lists at most {@code limit} versions after a cursor, ordered by key and newest first. */
    Page listVersions(ContainerRef container, Optional<Mark> after, int limit) throws ObjectStoreException;

    /** The result of reading a change log. */
    sealed interface Feed<T> {
        /** The next changes; the list is empty if there are none. */
        record Changes<T>(List<T> changes) implements Feed<T> {
            public Changes {
                changes = List.copyOf(changes);
            }
        }

        /**
         * The follower was too slow, or the container was restored from a backup. It must follow again and
         * resynchronise.
         */
        record Dropped<T>(long position) implements Feed<T> {}

        /** The caller does not follow this container. */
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

        /** Returns the S3 event for this change; empty if S3 has none of this kind. */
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
                // S3 changes attributes by copying an object onto itself.
                case ATTRIBUTES -> Optional.of(ObjectEvent.COPY);
                case ACL, LOCK, RELEASED, STORED, SETTINGS, MISSED -> Optional.empty();
            };
        }

        public enum Kind {
            PUT,
            /** A delete that left a delete marker. */
            MARKER,
            /** A version or a delete marker was deleted permanently. */
            DELETE,
            /** A client deleted an object that was not here, while a lost site may have had it. */
            MISSED,
            ATTRIBUTES,
            TAGS,
            /** All tags were deleted. */
            UNTAGGED,
            /** A version's retention or legal hold changed. */
            LOCK,
            /**
             * A copy in a target was committed; the local copy was deleted; the data was brought back from the target.
             */
            TIERED,
            RELEASED,
            RECALLED,
            /** A version's storage policy, exemption or time of last read changed. */
            STORED,
            /** The container's tags, quotas, versioning, Object Lock or notifications changed. */
            SETTINGS,
            /** A version's access control list changed, or the change time of its imported file. */
            ACL,
            /**
             * A RestoreObject request was accepted, or is complete. Only notification rules see this event.
             */
            RESTORING,
            RESTORED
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
     * The version that is, or was, stored under a key and a client-visible version ID.
     *
     * @param publicId empty in a container that never had versioning, where it means {@link VersionId#NULL}
     * @param version the internal ID, which is never used twice
     * @param former the version that a PUT or a delete marker replaced as the current one
     * @param size 0 for a delete marker, which has no ETag either
     */
    record Slot(ObjectKey key, Optional<VersionId> publicId, VersionId version, Optional<VersionId> former, long size,
            String etag) {}

    /** A page of a container's versions, all as of one log position. */
    record Page(long position, List<Held> slots, Optional<Mark> next) {
        public Page {
            slots = List.copyOf(slots);
        }
    }

    /** A stored version or delete marker. The one with the highest stamp is the latest of its key. */
    record Held(Slot slot, Stamp stamp, Instant modified, boolean marker) {}

    /** The cursor at which the next page begins. */
    record Mark(ObjectKey key, long position) {}
}
