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

/** Resolves a request's container and authorises the request, before any other work. */
final class AccessCheck {
    private final Directory containers;
    private final Authoriser authoriser;

    AccessCheck(Directory containers, Authoriser authoriser) {
        this.containers = containers;
        this.authoriser = authoriser;
    }

    ContainerEntry resolveAndAuthorise(RequestContext context, Action action, ContainerName name)
            throws ObjectStoreException {
        ContainerEntry container = find(name);
        authoriser.authorise(context, action, new Resource.ContainerResource(container.account(), name),
                stored(container));
        return container;
    }

    /** Authorises a listing. An access key limited to a prefix may list within that prefix. */
    ContainerEntry resolveAndAuthorise(RequestContext context, Action action, ContainerName name, String prefix)
            throws ObjectStoreException {
        ContainerEntry container = find(name);
        authoriser.authorise(context, action, new Resource.PrefixResource(container.account(), name, prefix),
                stored(container));
        return container;
    }

    /** Returns whether the caller may see this container in its account's listing. */
    boolean isVisible(RequestContext context, ContainerEntry container) {
        return !(context.principal() instanceof Principal.AccountPrincipal caller) || caller.rights()
                .allow(Action.STAT_CONTAINER, new Resource.ContainerResource(container.account(), container.name()));
    }

    StoredAccess stored(ContainerEntry container) {
        return new StoredAccess(containers, container);
    }

    /** Authorises access to an existing object, taking its ACL and tags into account. */
    StoredAccess resolveAndAuthorise(RequestContext context, Action action, ObjectRef ref) throws ObjectStoreException {
        return resolveAndAuthorise(context, action, ref.key(), new StoredAccess(containers, find(ref.container()),
                ref));
    }

    ContainerEntry resolveAndAuthorise(RequestContext context, Action action, UploadRef upload)
            throws ObjectStoreException {
        return resolveAndAuthorise(context, action, upload.key(), new StoredAccess(containers, find(upload.container()),
                upload))
                .container();
    }

    private StoredAccess resolveAndAuthorise(RequestContext context, Action action, ObjectKey key, StoredAccess target)
            throws ObjectStoreException {
        authoriser.authorise(context, action,
                new Resource.ObjectResource(target.container().account(), target.container().name(), key), target);
        return target;
    }

    ContainerEntry resolveAndAuthorise(RequestContext context, Action action, ContainerName name, ObjectKey key)
            throws ObjectStoreException {
        ContainerEntry container = find(name);
        authoriser.authorise(context, action, new Resource.ObjectResource(container.account(), name, key),
                stored(container));
        return container;
    }

    /** Authorises access to one key of an already resolved container, using the object that the caller looked up. */
    void authorise(RequestContext context, Action action, ContainerEntry container, ObjectKey key,
            Optional<ObjectStat> found) throws ObjectStoreException {
        authoriser.authorise(context, action, new Resource.ObjectResource(container.account(), container.name(), key),
                new ResolvedObject(stored(container), found));
    }

    private record ResolvedObject(StoredAccess container, Optional<ObjectStat> object)
            implements
                Authoriser.ResourceState {
        @Override
        public BucketAccess bucket() throws ObjectStoreException {
            return container.bucket();
        }
    }

    /** Authorises a PUT without reading the object, since its condition is checked at commit. */
    ContainerEntry authorisePut(RequestContext context, ContainerName name, ObjectKey key) throws ObjectStoreException {
        ContainerEntry container = containers.findForWrite(name)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
        authoriser.authorise(context, Action.WRITE_OBJECT, new Resource.ObjectResource(container.account(), name, key),
                stored(container));
        return container;
    }

    /** Authorises a copy to read its source's tags and write them to the destination. */
    void authoriseTagCopy(RequestContext context, CopyRequest copy, Tags tags) throws ObjectStoreException {
        AccessRequest asked = context.access();
        if (!tags.pairs().isEmpty() && !asked.isOperator()) {
            RequestContext tagging = new RequestContext(context.principal(), context.requestId(), context.client(),
                    context.deadline(),
                    new AccessRequest(List.of("s3:PutObject", "s3:PutObjectTagging"),
                            asked.source().map(read -> read + "Tagging"), asked.keys(), asked.acl()));
            resolveAndAuthorise(tagging, Action.READ_OBJECT, copy.source());
            resolveAndAuthorise(tagging.with(keys -> keys.addRequestTags(tags.pairs())), Action.WRITE_OBJECT,
                    copy.container(),
                    copy.key());
        }
    }

    /**
     * Returns the requested governance bypass if it is permitted, or else none. As in S3, the request fails only if a
     * lock then applies.
     */
    Bypass permittedBypass(RequestContext context, Bypass asked, StoredAccess target, ObjectKey key) {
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

    /** Authorises an action on a container that may not exist yet, and returns the caller's account. */
    AccountName authoriseNewContainer(RequestContext context, Action action, ContainerName name)
            throws ObjectStoreException {
        AccountName account = account(context, action, new Resource.ContainerResource(new AccountName("system"), name));
        authoriser.authorise(context, action, new Resource.ContainerResource(account, name));
        return account;
    }

    /** Authorises an action on the caller's own account, and returns that account. */
    AccountName authoriseAccount(RequestContext context, Action action) throws ObjectStoreException {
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

    /** Finds the container with a linearizable read. Later reads of the request are at least as fresh. */
    ContainerEntry find(ContainerName name) throws ObjectStoreException {
        return containers.findCurrent(name).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
    }
}
