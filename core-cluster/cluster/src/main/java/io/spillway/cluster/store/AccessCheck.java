package io.spillway.cluster.store;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.access.StoredAccess;
import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;

/** Finds the container that a call names, and has the call authorised on it before anything else is done. */
final class AccessCheck {
    private final Directory containers;
    private final Authoriser authoriser;

    AccessCheck(Directory containers, Authoriser authoriser) {
        this.containers = containers;
        this.authoriser = authoriser;
    }

    ContainerEntry enter(RequestContext context, Action action, ContainerName name) throws ObjectStoreException {
        ContainerEntry container = find(name);
        authoriser.authorise(context, action, new Resource.ContainerResource(container.account(), name),
                stored(container));
        return container;
    }

    /** For listings, which are allowed to a key of one prefix if they ask for no more than that. */
    ContainerEntry enter(RequestContext context, Action action, ContainerName name, String prefix)
            throws ObjectStoreException {
        ContainerEntry container = find(name);
        authoriser.authorise(context, action, new Resource.PrefixResource(container.account(), name, prefix),
                stored(container));
        return container;
    }

    /** Whether the caller may know of this container of its account. */
    boolean shows(RequestContext context, ContainerEntry container) {
        return !(context.principal() instanceof Principal.AccountPrincipal caller) || caller.rights()
                .allow(Action.STAT_CONTAINER, new Resource.ContainerResource(container.account(), container.name()));
    }

    StoredAccess stored(ContainerEntry container) {
        return new StoredAccess(containers, container);
    }

    /** For an existing object, whose ACL and tags can decide. */
    StoredAccess enter(RequestContext context, Action action, ObjectRef ref) throws ObjectStoreException {
        return enter(context, action, ref.key(), new StoredAccess(containers, find(ref.container()), ref));
    }

    ContainerEntry enter(RequestContext context, Action action, UploadRef upload) throws ObjectStoreException {
        return enter(context, action, upload.key(), new StoredAccess(containers, find(upload.container()), upload))
                .container();
    }

    private StoredAccess enter(RequestContext context, Action action, ObjectKey key, StoredAccess target)
            throws ObjectStoreException {
        authoriser.authorise(context, action,
                new Resource.ObjectResource(target.container().account(), target.container().name(), key), target);
        return target;
    }

    ContainerEntry enter(RequestContext context, Action action, ContainerName name, ObjectKey key)
            throws ObjectStoreException {
        ContainerEntry container = find(name);
        authoriser.authorise(context, action, new Resource.ObjectResource(container.account(), name, key),
                stored(container));
        return container;
    }

    /** For one of many keys of a container that the call has entered. The object is the one that the call found there. */
    void authorise(RequestContext context, Action action, ContainerEntry container, ObjectKey key,
            Optional<ObjectStat> found) throws ObjectStoreException {
        authoriser.authorise(context, action, new Resource.ObjectResource(container.account(), container.name(), key),
                new Found(stored(container), found));
    }

    private record Found(StoredAccess container, Optional<ObjectStat> object) implements Authoriser.Stored {
        @Override
        public BucketAccess bucket() throws ObjectStoreException {
            return container.bucket();
        }
    }

    /** For a PUT, which reads no objects: its condition is checked when its commit is applied. */
    ContainerEntry enterToPut(RequestContext context, ContainerName name, ObjectKey key) throws ObjectStoreException {
        ContainerEntry container = containers.findForWrite(name)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
        authoriser.authorise(context, Action.WRITE_OBJECT, new Resource.ObjectResource(container.account(), name, key),
                stored(container));
        return container;
    }

    /** A copy that keeps its source's tags reads and writes them. */
    void inheritTags(RequestContext context, CopyRequest copy, Tags tags) throws ObjectStoreException {
        AccessRequest asked = context.access();
        if (!tags.pairs().isEmpty() && !asked.isOperator()) {
            RequestContext tagging = new RequestContext(context.principal(), context.requestId(), context.client(),
                    context.deadline(),
                    new AccessRequest(List.of("s3:PutObject", "s3:PutObjectTagging"),
                            asked.source().map(read -> read + "Tagging"), asked.keys(), asked.acl()));
            enter(tagging, Action.READ_OBJECT, copy.source());
            enter(tagging.with(keys -> keys.addRequestTags(tags.pairs())), Action.WRITE_OBJECT, copy.container(),
                    copy.key());
        }
    }

    /** What the caller may pass over of what it asks to. One without the right is not refused before a lock binds it, as in S3. */
    Bypass bypass(RequestContext context, Bypass asked, StoredAccess target, ObjectKey key) {
        if (asked == Bypass.NONE) {
            return Bypass.NONE;
        }
        try {
            authoriser.authorise(context, Action.BYPASS_GOVERNANCE,
                    new Resource.ObjectResource(target.container().account(), target.container().name(), key), target);
            return asked;
        } catch (ObjectStoreException _) {
            return Bypass.NONE;
        }
    }

    /** The caller's account, allowed to do this to a container that may not exist yet. */
    AccountName enterNew(RequestContext context, Action action, ContainerName name) throws ObjectStoreException {
        AccountName account = account(context, action, new Resource.ContainerResource(new AccountName("system"), name));
        authoriser.authorise(context, action, new Resource.ContainerResource(account, name));
        return account;
    }

    /** The caller's account, allowed to do this to itself. */
    AccountName enterAccount(RequestContext context, Action action) throws ObjectStoreException {
        containers.awaitCurrent();
        AccountName account = account(context, action, new Resource.AccountResource(new AccountName("system")));
        authoriser.authorise(context, action, new Resource.AccountResource(account));
        return account;
    }

    private static AccountName account(RequestContext context, Action action, Resource without)
            throws ObjectStoreException.AccessDenied {
        return switch (context.principal()) {
            case Principal.AccountPrincipal principal -> principal.account();
            case Principal.SystemPrincipal _ -> throw new ObjectStoreException.AccessDenied(action, without);
        };
    }

    /** Whatever the call reads afterwards is as new as this. */
    ContainerEntry find(ContainerName name) throws ObjectStoreException {
        return containers.findCurrent(name).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
    }
}
