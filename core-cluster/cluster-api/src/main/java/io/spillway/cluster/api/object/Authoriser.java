package io.spillway.cluster.api.object;

import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/** Makes the one access decision for every call to the store. Whatever it does not allow is denied. */
public interface Authoriser {
    /** Returns if the action is allowed, and throws {@link ObjectStoreException.AccessDenied} if not. */
    void authorise(RequestContext context, Action action, Resource resource, ResourceState stored)
            throws ObjectStoreException;

    /** Authorises an action on a resource without a policy or ACL: an account, or a bucket that is being created. */
    default void authorise(RequestContext context, Action action, Resource resource) throws ObjectStoreException {
        authorise(context, action, resource, () -> BucketAccess.DEFAULT);
    }

    /** Lazily reads a resource's stored settings that affect an access decision. */
    interface ResourceState {
        BucketAccess bucket() throws ObjectStoreException;

        /** The existing version that the action concerns. */
        default Optional<ObjectStat> object() throws ObjectStoreException {
            return Optional.empty();
        }

        /** The version that the call names. */
        default Optional<VersionId> version() {
            return Optional.empty();
        }

        /** Returns who began the multipart upload that the call names. */
        default Optional<Initiator> initiator() throws ObjectStoreException {
            return Optional.empty();
        }

        /** The encoded condition keys of the request that began the multipart upload. */
        default Optional<String> uploadKeys() throws ObjectStoreException {
            return Optional.empty();
        }
    }

    /**
     * What a principal may be allowed to do; each method of {@link ObjectStore} asks for one of these on each resource.
     * Each part of an upload is a {@link #WRITE_OBJECT}. Its completion is not, since it adds no bytes.
     */
    enum Action {
        CREATE_CONTAINER,
        DELETE_CONTAINER,
        TAG_CONTAINER,
        SET_VERSIONING,
        SET_NOTIFICATIONS,
        SET_LIFECYCLE,
        CONFIGURE_CONTAINER,
        LOCK_CONTAINER,
        STAT_CONTAINER,
        LIST_CONTAINERS,
        LIST_OBJECTS,
        READ_OBJECT,
        WRITE_OBJECT,
        TAG_OBJECT,
        LOCK_OBJECT,
        BYPASS_GOVERNANCE,
        RESTORE_OBJECT,
        DELETE_OBJECT,
        BEGIN_UPLOAD,
        COMPLETE_UPLOAD,
        ABORT_UPLOAD,
        LIST_UPLOADS;

        /** Whether the action changes nothing. */
        public boolean isRead() {
            return switch (this) {
                case STAT_CONTAINER, LIST_CONTAINERS, LIST_OBJECTS, READ_OBJECT, LIST_UPLOADS -> true;
                case CREATE_CONTAINER, DELETE_CONTAINER, TAG_CONTAINER, SET_VERSIONING, SET_NOTIFICATIONS,
                        SET_LIFECYCLE, CONFIGURE_CONTAINER,
                        LOCK_CONTAINER, WRITE_OBJECT, TAG_OBJECT, LOCK_OBJECT, BYPASS_GOVERNANCE,
                        RESTORE_OBJECT, DELETE_OBJECT, BEGIN_UPLOAD,
                        COMPLETE_UPLOAD,
                        ABORT_UPLOAD ->
                    false;
            };
        }
    }

    /** Identifies the resource of an action and the account that owns it. */
    sealed interface Resource {
        AccountName owner();

        record AccountResource(AccountName owner) implements Resource {}

        record ContainerResource(AccountName owner, ContainerName container) implements Resource {}

        /** The keys of a container under a listing's prefix. An empty prefix is the whole container. */
        record PrefixResource(AccountName owner, ContainerName container, String prefix) implements Resource {}

        record ObjectResource(AccountName owner, ContainerName container, ObjectKey key) implements Resource {}
    }
}
