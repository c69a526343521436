package io.spillway.cluster.store;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.placement.DataSecurity;

/** The containers of one node's store. */
abstract class ClusterContainers implements Containers {
    final LocalNode node;
    final Directory directory;
    final AccessCheck access;

    ClusterContainers(LocalNode node, Authoriser authoriser) {
        this.node = node;
        directory = node.directory();
        access = new AccessCheck(directory, authoriser);
    }

    @Override
    public void createContainer(RequestContext context, ContainerName name, Optional<StoragePolicyName> storagePolicy)
            throws ObjectStoreException {
        create(context, name, storagePolicy, /* locking= */ false);
    }

    @Override
    public void createLockingContainer(RequestContext context, ContainerName name,
            Optional<StoragePolicyName> storagePolicy) throws ObjectStoreException {
        create(context, name, storagePolicy, /* locking= */ true);
    }

    private void create(RequestContext context, ContainerName name, Optional<StoragePolicyName> storagePolicy,
            boolean locking) throws ObjectStoreException {
        AccountName account = access.authoriseNewContainer(context, Action.CREATE_CONTAINER, name);
        if (storagePolicy.isPresent()) {
            node.policies(name).get(storagePolicy.get());
        }
        Outcome outcome = directory.createContainer(account, name, storagePolicy, locking);
        if (outcome instanceof Outcome.Refused(Refusal.NameTaken taken)) {
            throw new ObjectStoreException.ContainerExists(name, taken.owner().equals(account));
        }
        CommandSubject.of(name).requireApplied(outcome);
    }

    @Override
    public ContainerStat statContainer(RequestContext context, ContainerName name) throws ObjectStoreException {
        return stat(access.resolveAndAuthorise(context, Action.STAT_CONTAINER, name));
    }

    @Override
    public List<ContainerStat> listContainers(RequestContext context) throws ObjectStoreException {
        AccountName account = access.authoriseAccount(context, Action.LIST_CONTAINERS);
        return directory.containersOf(account).stream()
                .filter(container -> container.state() == ContainerEntry.State.ACTIVE
                        && access.isVisible(context, container))
                .map(ClusterContainers::stat).toList();
    }

    @Override
    public void deleteContainer(RequestContext context, ContainerName name) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.DELETE_CONTAINER, name);
        Outcome outcome = directory.deleteContainer(container.ref());
        while (outcome instanceof Outcome.Refused(Refusal.ContainerNotEmpty _)
                && node.clock().instant().isBefore(context.deadline()) && abortUploadsIfEmpty(context, container)) {
            outcome = directory.deleteContainer(container.ref());
        }
        CommandSubject.of(name).requireApplied(outcome);
    }

    /** Aborts one page of uploads, unless the container has versions. Returns whether it aborted any. */
    private boolean abortUploadsIfEmpty(RequestContext context, ContainerEntry container) throws ObjectStoreException {
        if (directory.countDivergentVersions(container.ref()) > 0 || !directory
                .versions(container.ref(), new VersionListRequest("", "", "", Optional.empty(), 1)).entries()
                .isEmpty()) {
            return false;
        }
        boolean aborted = false;
        for (var upload : directory
                .listUploads(container.ref(),
                        new UploadListRequest("", "", "", Optional.empty(), ListRequest.MAX_LIMIT))
                .uploads()) {
            aborted |= node.propose(context, new ObjectCommand.AbortUpload(container.ref(), upload.id(),
                    Optional.empty())) instanceof Outcome.Applied;
        }
        return aborted;
    }

    @Override
    public Capacity capacity(ContainerName name) throws ObjectStoreException {
        ContainerEntry container = directory.findContainer(name)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
        DataSecurity security = node.choosePolicy(container, Optional.empty()).policy().security();
        long free = node.conscience().scores().stream().filter(volume -> volume.score() > 0)
                .mapToLong(volume -> volume.status().freeBytes()).sum();
        Capacity quota = directory.capacityByQuota(container);
        return new Capacity(quota.used(), Math.min(quota.available(),
                free / security.volumes() * security.minFilesToRead()));
    }

    @Override
    public Tags containerTags(RequestContext context, ContainerName name) throws ObjectStoreException {
        return directory.tags(access.resolveAndAuthorise(context, Action.STAT_CONTAINER, name).ref());
    }

    @Override
    public void tagContainer(RequestContext context, ContainerName name, Tags tags) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.TAG_CONTAINER, name);
        node.apply(context, new FileCommand.TagContainer(container.ref(), tags), CommandSubject.of(name));
    }

    @Override
    public List<NotificationRule> notifications(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        return directory.notificationRules(access.resolveAndAuthorise(context, Action.STAT_CONTAINER, name).ref());
    }

    @Override
    public void setNotifications(RequestContext context, ContainerName name, List<NotificationRule> rules)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.SET_NOTIFICATIONS, name);
        for (NotificationRule rule : rules) {
            if (!directory.hasWebhook(container.account(), rule.webhook())) {
                throw new ObjectStoreException.NoSuchWebhook(rule.webhook());
            }
        }
        node.apply(context, new FileCommand.SetNotifications(container.ref(), rules),
                CommandSubject.of(name));
    }

    @Override
    public Versioning versioning(RequestContext context, ContainerName name) throws ObjectStoreException {
        return directory.versioning(access.resolveAndAuthorise(context, Action.STAT_CONTAINER, name).ref());
    }

    @Override
    public void setVersioning(RequestContext context, ContainerName name, Versioning versioning)
            throws ObjectStoreException {
        if (versioning == Versioning.OFF) {
            throw new IllegalArgumentException("versioning can be suspended, but not turned off once enabled");
        }
        ContainerEntry container = access.resolveAndAuthorise(context, Action.SET_VERSIONING, name);
        node.apply(context, new FileCommand.SetVersioning(container.ref(), versioning),
                CommandSubject.of(name));
    }

    @Override
    public Optional<ObjectLock.Settings> objectLock(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        return directory.objectLockSettings(access.resolveAndAuthorise(context, Action.STAT_CONTAINER, name).ref());
    }

    @Override
    public void setObjectLock(RequestContext context, ContainerName name, ObjectLock.Settings settings)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.LOCK_CONTAINER, name);
        if (settings.retention().isPresent()) {
            node.requireRetentionWithinLimit(settings.retention().get());
        }
        node.apply(context, new FileCommand.LockContainer(container.ref(), settings),
                CommandSubject.of(name));
    }

    @Override
    public Optional<StoredLifecycle> lifecycle(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        return directory.findLifecycle(access.resolveAndAuthorise(context, Action.STAT_CONTAINER, name).ref());
    }

    @Override
    public void setLifecycle(RequestContext context, ContainerName name, Optional<StoredLifecycle> lifecycle)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.SET_LIFECYCLE, name);
        node.apply(context, new FileCommand.SetLifecycle(container.ref(), lifecycle),
                CommandSubject.of(name));
    }

    @Override
    public Optional<String> setting(RequestContext context, ContainerName name, String kind)
            throws ObjectStoreException {
        return Optional.ofNullable(
                directory.documents().documents(access.resolveAndAuthorise(context, Action.STAT_CONTAINER, name).ref())
                        .get(kind));
    }

    @Override
    public void configure(RequestContext context, ContainerName name, String kind, Optional<String> document)
            throws ObjectStoreException {
        ContainerRef bucket = access.resolveAndAuthorise(context, Action.CONFIGURE_CONTAINER, name).ref();
        Optional<Authorship> authors = Authorship.BUCKET_KINDS.contains(kind)
                ? authorsAfter(context, directory.documents().documents(bucket), kind, document.orElse(""))
                : Optional.empty();
        if (authors.isPresent()) {
            directory.documents().setDocument(bucket, kind, document, authors.get());
        } else {
            directory.documents().setDocument(bucket, kind, document);
        }
    }

    @Override
    public boolean configureIfUnchanged(RequestContext context, ContainerName name, Map<String, String> expected,
            Map<String, String> changes) throws ObjectStoreException {
        ContainerRef bucket = access.resolveAndAuthorise(context, Action.CONFIGURE_CONTAINER, name).ref();
        Map<String, String> recorded = new LinkedHashMap<>();
        changes.forEach((kind, document) -> authorsAfter(context, expected, kind, document)
                .ifPresent(authors -> recorded.put(kind + Authorship.SUFFIX, authors.encode())));
        recorded.putAll(changes);
        try {
            return directory.documents().swapDocuments(bucket, expected, recorded);
        } catch (ObjectStoreException.TooLarge _) {
            // Access must stay revocable at the limit. The author then shows as unknown.
            return directory.documents().swapDocuments(bucket, expected, changes);
        }
    }

    /** Returns the record of who wrote a document, if it can grant access and a client changes it. */
    private Optional<Authorship> authorsAfter(RequestContext context, Map<String, String> stored, String kind,
            String document) {
        if (!Authorship.BUCKET_KINDS.contains(kind) || document.equals(stored.getOrDefault(kind, ""))
                || !(context.principal() instanceof RequestContext.Principal.AccountPrincipal caller)) {
            return Optional.empty();
        }
        long now = node.clock().instant().getEpochSecond();
        Authorship former = stored.containsKey(kind) ? Authorship.of(stored, kind, now) : Authorship.NONE;
        return Optional.of(former.withNewValue(document, caller.lineage(now)));
    }

    @Override
    public BucketConfiguration configuration(ContainerName name) throws ObjectStoreException {
        ContainerEntry container = directory.findForWrite(name)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
        return new BucketConfiguration(container.account(), directory.documents().appliedDocuments(container.ref()),
                access.stored(container).bucket());
    }

    @Override
    public boolean hasAccount(AccountName account) {
        return directory.hasAccount(account);
    }

    private static ContainerStat stat(ContainerEntry entry) {
        return new ContainerStat(entry.account(), entry.name(), entry.created(), entry.storagePolicy());
    }

    @Override
    public Namespaces namespaces() {
        return directory.namespaces();
    }
}
