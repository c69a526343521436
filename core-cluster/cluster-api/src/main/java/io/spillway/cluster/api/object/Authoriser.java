package io.spillway.cluster.api.object;

import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/** The one decision at the store's door. What it does not allow is denied. */
public interface Authoriser {
    /** Returns if the action is allowed, and throws {@link ObjectStoreException.AccessDenied} if not. */
    void authorise(RequestContext context, Action action, Resource resource, Stored stored) throws ObjectStoreException;

    /** For a resource that has no policy or ACL: an account, or a bucket that is being created. */
    default void authorise(RequestContext context, Action action, Resource resource) throws ObjectStoreException {
        authorise(context, action, resource, () -> BucketAccess.DEFAULT);
    }

    /** What is stored with a resource and bears on the decision. It is read only when asked for. */
    interface Stored {
        BucketAccess bucket() throws ObjectStoreException;

        /** The existing version that the action concerns. */
        default Optional<ObjectStat> object() throws ObjectStoreException {
            return Optional.empty();
        }

        /** The version that the call names. */
        default Optional<VersionId> version() {
            return Optional.empty();
        }

        /** Of the multipart upload that the call names. */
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
        CREATE_CONTAINER, DELETE_CONTAINER, TAG_CONTAINER, SET_VERSIONING, SET_NOTIFICATIONS, SET_LIFECYCLE, CONFIGURE_CONTAINER, LOCK_CONTAINER, STAT_CONTAINER, LIST_CONTAINERS, LIST_OBJECTS, READ_OBJECT, WRITE_OBJECT, TAG_OBJECT, LOCK_OBJECT, BYPASS_GOVERNANCE, RESTORE_OBJECT, DELETE_OBJECT, BEGIN_UPLOAD, COMPLETE_UPLOAD, ABORT_UPLOAD, LIST_UPLOADS;

        /** Whether it changes nothing. */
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

    /** What an action is done to, with the account that owns it. */
    sealed interface Resource {
        AccountName owner();

        record AccountResource(AccountName owner) implements Resource {}

        record ContainerResource(AccountName owner, ContainerName container) implements Resource {}

        /** All keys of a container that begin so, as a listing asks for them; an empty prefix is the whole container. */
        record PrefixResource(AccountName owner, ContainerName container, String prefix) implements Resource {}

        record ObjectResource(AccountName owner, ContainerName container, ObjectKey key) implements Resource {}
    }
}
