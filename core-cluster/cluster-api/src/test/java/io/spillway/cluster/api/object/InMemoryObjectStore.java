package io.spillway.cluster.api.object;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Containers.ContainerStat;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.MultipartUploads.Completion;
import io.spillway.cluster.api.object.MultipartUploads.PartListing;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.policy.lifecycle.Deadlines.Deadline;

/**
 * The object store in the fewest words: maps under one lock, bodies whole in memory. It keeps the contract, so that a
 * front end can be tested without a cluster; nothing of it is durable.
 */
public final class InMemoryObjectStore implements ObjectStore {
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final Authoriser authoriser;
    private final Clock clock;
    private final RandomGenerator random;
    private final List<StoragePolicyName> policies;
    private final NavigableMap<ContainerName, InMemoryContainer> containers = new TreeMap<>();

    /** @param policies that may be asked for; the first is the namespace's */
    public InMemoryObjectStore(Authoriser authoriser, Clock clock, RandomGenerator random,
            List<StoragePolicyName> policies) {
        this.authoriser = authoriser;
        this.clock = clock;
        this.random = random;
        this.policies = List.copyOf(policies);
    }

    @Override
    public synchronized void createContainer(RequestContext context, ContainerName name,
            Optional<StoragePolicyName> storagePolicy) throws ObjectStoreException {
        AccountName owner = account(context);
        authoriser.authorise(context, Action.CREATE_CONTAINER, new Resource.ContainerResource(owner, name));
        requirePolicy(storagePolicy);
        InMemoryContainer taken = containers.get(name);
        if (taken != null) {
            throw new ObjectStoreException.ContainerExists(name, taken.stat.account().equals(owner));
        }
        containers.put(name, new InMemoryContainer(new ContainerStat(owner, name, now(), storagePolicy)));
    }

    @Override
    public synchronized ContainerStat statContainer(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        return enter(context, Action.STAT_CONTAINER, name).stat;
    }

    @Override
    public synchronized List<ContainerStat> listContainers(RequestContext context) throws ObjectStoreException {
        AccountName owner = account(context);
        authoriser.authorise(context, Action.LIST_CONTAINERS, new Resource.AccountResource(owner));
        return containers.values().stream().map(container -> container.stat)
                .filter(stat -> stat.account().equals(owner)).toList();
    }

    @Override
    public synchronized void deleteContainer(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.DELETE_CONTAINER, name);
        if (!container.objects.isEmpty() || !container.former.isEmpty()) {
            throw new ObjectStoreException.ContainerNotEmpty(name);
        }
        containers.remove(name);
    }

    @Override
    public Capacity capacity(ContainerName name) {
        // It has no disks.
        return new Capacity(0, 0);
    }

    @Override
    public synchronized Tags containerTags(RequestContext context, ContainerName name) throws ObjectStoreException {
        return enter(context, Action.STAT_CONTAINER, name).tags;
    }

    @Override
    public synchronized void tagContainer(RequestContext context, ContainerName name, Tags tags)
            throws ObjectStoreException {
        enter(context, Action.TAG_CONTAINER, name).tags = tags;
    }

    @Override
    public synchronized List<NotificationRule> notifications(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        return enter(context, Action.STAT_CONTAINER, name).notifications;
    }

    /** Knows every webhook but {@code absent}. */
    @Override
    public synchronized void setNotifications(RequestContext context, ContainerName name,
            List<NotificationRule> rules) throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.SET_NOTIFICATIONS, name);
        if (rules.stream().anyMatch(rule -> rule.webhook().equals("absent"))) {
            throw new ObjectStoreException.NoSuchWebhook("absent");
        }
        container.notifications = List.copyOf(rules);
    }

    @Override
    public synchronized Optional<StoredLifecycle> lifecycle(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        return enter(context, Action.STAT_CONTAINER, name).lifecycle;
    }

    @Override
    public synchronized void setLifecycle(RequestContext context, ContainerName name,
            Optional<StoredLifecycle> lifecycle) throws ObjectStoreException {
        enter(context, Action.SET_LIFECYCLE, name).lifecycle = lifecycle;
    }

    @Override
    public synchronized Optional<String> setting(RequestContext context, ContainerName name, String kind)
            throws ObjectStoreException {
        return Optional.ofNullable(enter(context, Action.STAT_CONTAINER, name).settings.get(kind));
    }

    @Override
    public synchronized void configure(RequestContext context, ContainerName name, String kind,
            Optional<String> document) throws ObjectStoreException {
        enter(context, Action.CONFIGURE_CONTAINER, name).settings.compute(kind, (_, _) -> document.orElse(null));
    }

    @Override
    public synchronized Versioning versioning(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        return enter(context, Action.STAT_CONTAINER, name).versioning;
    }

    @Override
    public synchronized void setVersioning(RequestContext context, ContainerName name, Versioning versioning)
            throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.SET_VERSIONING, name);
        if (container.locking.isPresent() && versioning != Versioning.ENABLED) {
            throw new ObjectStoreException.WrongVersioning("objects are locked");
        }
        container.versioning = versioning;
    }

    @Override
    public synchronized void createLockingContainer(RequestContext context, ContainerName name,
            Optional<StoragePolicyName> storagePolicy) throws ObjectStoreException {
        createContainer(context, name, storagePolicy);
        InMemoryContainer container = container(name);
        container.versioning = Versioning.ENABLED;
        container.locking = Optional.of(ObjectLock.Settings.NO_DEFAULT_RETENTION);
    }

    @Override
    public synchronized Optional<ObjectLock.Settings> objectLock(RequestContext context, ContainerName name)
            throws ObjectStoreException {
        return enter(context, Action.STAT_CONTAINER, name).locking;
    }

    @Override
    public synchronized void setObjectLock(RequestContext context, ContainerName name, ObjectLock.Settings settings)
            throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.LOCK_CONTAINER, name);
        if (container.versioning != Versioning.ENABLED) {
            throw new ObjectStoreException.WrongVersioning("versioning is not enabled");
        }
        if (settings.retention().filter(byDefault -> byDefault.period().getYears() > 100).isPresent()) {
            throw new ObjectStoreException.RetentionTooLong(LONGEST);
        }
        container.locking = Optional.of(settings);
    }

    @Override
    public synchronized void changeLock(RequestContext context, ObjectRef ref, ObjectLock.Change change, Bypass bypass)
            throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.LOCK_OBJECT, ref.container(), ref.key());
        if (container.locking.isEmpty()) {
            throw new ObjectStoreException.NotLocking();
        }
        InMemoryContainer.StoredObject object = container.find(ref);
        ObjectLock lock = object.stat().lock();
        ObjectLock after = switch (change) {
            case ObjectLock.Change.Hold(ObjectLock.LegalHold hold) -> {
                if (hold == ObjectLock.LegalHold.OFF && lock.until().equals(Instant.MAX) && !mayBypass(context, ref)) {
                    throw new ObjectStoreException.Locked(ref, "held");
                }
                yield new ObjectLock(lock.retention(), Optional.of(hold));
            }
            case ObjectLock.Change.Retain(Optional<Retention> retention) -> {
                requireFuture(retention);
                Optional<Retention> bound = binding(context, ref, lock, bypass);
                if (bound.isPresent() && retention.filter(next -> next.mode() == bound.get().mode()
                        && !next.until().isBefore(bound.get().until())).isEmpty()) {
                    throw new ObjectStoreException.Locked(ref, "retained");
                }
                yield new ObjectLock(retention, lock.hold());
            }
        };
        container.replace(ref.key(), new InMemoryContainer.StoredObject(locked(object.stat(), after), object.bytes(),
                object.completed()));
    }

    private static ObjectStat locked(ObjectStat stat, ObjectLock lock) {
        return new ObjectStat(stat.ref(), stat.publicId(), stat.size(), stat.etag(), stat.modified(),
                stat.attributes(), stat.tags(), stat.checksums(), stat.storagePolicy(), stat.storageClass(),
                stat.partSizes(), lock);
    }

    private void requireFuture(Optional<Retention> retention) throws ObjectStoreException {
        if (retention.filter(given -> !given.until().isAfter(now())).isPresent()) {
            throw new ObjectStoreException.RetentionOver();
        }
        if (retention.filter(given -> given.until().isAfter(now().plus(LONGEST))).isPresent()) {
            throw new ObjectStoreException.RetentionTooLong(LONGEST);
        }
    }

    private Optional<Retention> binding(RequestContext context, ObjectRef ref, ObjectLock lock, Bypass bypass) {
        return lock.retention().filter(retention -> retention.until().isAfter(now()))
                .filter(retention -> retention.mode() == ObjectLock.Mode.COMPLIANCE || bypass == Bypass.NONE
                        || !mayBypass(context, ref));
    }

    private boolean mayBypass(RequestContext context, ObjectRef ref) {
        try {
            enter(context, Action.BYPASS_GOVERNANCE, ref.container(), ref.key());
            return true;
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    private void requireLockable(ContainerName name, ObjectLock lock, boolean checked) throws ObjectStoreException {
        Optional<ObjectLock.Settings> locking = container(name).locking;
        if (lock.equals(ObjectLock.NONE) && (checked || locking.flatMap(ObjectLock.Settings::retention).isEmpty())) {
            return;
        }
        if (locking.isEmpty()) {
            throw new ObjectStoreException.NotLocking();
        }
        if (!checked) {
            throw new ObjectStoreException.ChecksumMissing();
        }
        requireFuture(lock.retention());
    }

    @Override
    public synchronized ObjectContent get(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.READ_OBJECT, ref.container(), ref.key());
        InMemoryContainer.StoredObject object = container.find(ref);
        ObjectStat stat = container.named(object.stat());
        return new InMemoryContent(ref.version().isEmpty() ? container.current(stat) : stat, object.bytes());
    }

    @Override
    public synchronized ObjectStat stat(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.READ_OBJECT, ref.container(), ref.key());
        ObjectStat stat = container.named(container.find(ref).stat());
        return ref.version().isEmpty() ? container.current(stat) : stat;
    }

    @Override
    public synchronized Listing list(RequestContext context, ContainerName container, ListRequest request)
            throws ObjectStoreException {
        return enter(context, Action.LIST_OBJECTS, container, request.prefix()).list(request);
    }

    @Override
    public synchronized VersionListing listVersions(RequestContext context, ContainerName container,
            VersionListRequest request) throws ObjectStoreException {
        return enter(context, Action.LIST_OBJECTS, container, request.prefix()).list(request);
    }

    @Override
    public ObjectStat put(RequestContext context, PutRequest request, ObjectSource source)
            throws ObjectStoreException, IOException {
        synchronized (this) {
            enter(context, Action.WRITE_OBJECT, request.container(), request.key());
            requirePolicy(request.storagePolicy());
            requireLockable(request.container(), request.lock(), source.hasChecksum());
        }
        ReceivedBody body = ReceivedBody.receive(source, request.checksums());
        synchronized (this) {
            ObjectStat stat = describe(request, body.bytes().length, body.etag(), body.checksums(), List.of());
            return commit(request.condition(), new InMemoryContainer.StoredObject(stat, body.bytes(),
                    Optional.empty()));
        }
    }

    @Override
    public synchronized ObjectStat copy(RequestContext context, CopyRequest request) throws ObjectStoreException {
        InMemoryContainer from = enter(context, Action.READ_OBJECT, request.source().container(),
                request.source().key());
        enter(context, Action.WRITE_OBJECT, request.container(), request.key());
        requirePolicy(request.storagePolicy());
        InMemoryContainer.StoredObject source = from.find(request.source());
        List<Checksum> checksums = request.checksums().isEmpty()
                ? source.stat().checksums()
                : request.checksums().stream().sorted()
                        .map(algorithm -> Digests.checksum(algorithm, source.bytes())).toList();
        PutRequest written = new PutRequest(request.container(), request.key(),
                request.replacement().orElse(source.stat().attributes()),
                request.tags().orElse(source.stat().tags()), request.checksums(),
                request.storagePolicy(), request.condition(), request.lock());
        requireLockable(request.container(), request.lock(), true);
        ObjectStat stat = describe(written, source.stat().size(), source.stat().etag(), checksums,
                source.stat().partSizes());
        return commit(request.condition(),
                new InMemoryContainer.StoredObject(stat, source.bytes(), Optional.empty()));
    }

    @Override
    public synchronized void authorise(RequestContext context, Action action, ObjectRef ref)
            throws ObjectStoreException {
        enter(context, action, ref.container(), ref.key());
    }

    @Override
    public synchronized void setTags(RequestContext context, ObjectRef ref, Tags tags) throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.TAG_OBJECT, ref.container(), ref.key());
        InMemoryContainer.StoredObject object = container.find(ref);
        ObjectStat stat = object.stat();
        container.replace(ref.key(), new InMemoryContainer.StoredObject(new ObjectStat(stat.ref(), stat.publicId(),
                stat.size(),
                stat.etag(), stat.modified(), stat.attributes(), tags, stat.checksums(), stat.storagePolicy(),
                stat.storageClass(), stat.partSizes(), stat.lock()), object.bytes(), object.completed()));
    }

    @Override
    public synchronized Deletion delete(RequestContext context, ObjectRef ref, WriteCondition condition, Bypass bypass)
            throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.DELETE_OBJECT, ref.container(), ref.key());
        container.require(ref, condition);
        if (ref.version().isPresent()) {
            Optional<ObjectLock> lock = container.history(ref.key()).stream()
                    .filter(one -> one.is(ref.version().get())).flatMap(one -> one.object().stream())
                    .map(object -> object.stat().lock()).findFirst();
            if (lock.flatMap(ObjectLock::hold).equals(Optional.of(ObjectLock.LegalHold.ON))
                    || lock.flatMap(found -> binding(context, ref, found, bypass)).isPresent()) {
                throw new ObjectStoreException.Locked(ref, "locked");
            }
            return new Deletion(ref.version(), container.remove(ref.key(), ref.version().get())
                    .filter(gone -> gone.object().isEmpty()).isPresent());
        }
        if (container.versioning == Versioning.OFF) {
            container.objects.remove(ref.key());
            return new Deletion(Optional.empty(), false);
        }
        InMemoryContainer.Former marker = new InMemoryContainer.Former(VersionId.next(clock.millis(), random),
                container.versioning == Versioning.ENABLED, now(), switch (context.principal()) {
                    case Principal.AccountPrincipal client -> client.accessKeyId();
                    case Principal.SystemPrincipal(String component) -> component;
                }, Optional.empty());
        container.add(ref.key(), marker);
        return new Deletion(Optional.of(marker.publicId()), true);
    }

    @Override
    public synchronized UploadId createUpload(RequestContext context, PutRequest request, Checksum.Kind kind)
            throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.BEGIN_UPLOAD, request.container(), request.key());
        requirePolicy(request.storagePolicy());
        requireLockable(request.container(), request.lock(), true);
        UploadId id = new UploadId(VersionId.next(clock.millis(), random).value());
        container.uploads.put(id.value(), new InMemoryUpload(id, request, kind, now()));
        return id;
    }

    @Override
    public PartStat putPart(RequestContext context, UploadRef ref, int number, ObjectSource source)
            throws ObjectStoreException, IOException {
        Set<ChecksumAlgorithm> asked;
        synchronized (this) {
            PutRequest begun = enter(context, Action.WRITE_OBJECT, ref.container(), ref.key()).find(ref).request();
            asked = begun.checksums();
            requireLockable(ref.container(), begun.lock(), source.hasChecksum());
        }
        ReceivedBody body = ReceivedBody.receive(source, asked);
        synchronized (this) {
            PartStat stat = new PartStat(number, body.bytes().length, body.etag(), now(), body.checksums());
            container(ref.container()).find(ref).parts().put(number, new InMemoryUpload.Part(stat, body.bytes()));
            return stat;
        }
    }

    @Override
    public PartStat copyPart(RequestContext context, UploadRef ref, int number, ObjectRef source,
            Optional<ByteRange> range) throws ObjectStoreException {
        try (ObjectContent content = get(context, source)) {
            ObjectStat stat = content.stat();
            ByteRange wanted = range.orElse(new ByteRange(0, stat.size()));
            if (wanted.end() > stat.size()) {
                throw new ObjectStoreException.RangeOutsideObject(wanted, stat);
            }
            content.select(wanted);
            return putPart(context, ref, number, BytesSource.of(Tenant.drain(content, 64 * 1024)));
        } catch (IOException e) {
            throw new UncheckedIOException("memory does not fail", e);
        }
    }

    @Override
    public synchronized PartListing listParts(RequestContext context, UploadRef ref, int after, int limit)
            throws ObjectStoreException {
        return enter(context, Action.LIST_UPLOADS, ref.container(), ref.key()).find(ref).list(after, limit);
    }

    @Override
    public synchronized Optional<Deadline> deadline(RequestContext context, UploadRef ref)
            throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.LIST_UPLOADS, ref.container(), ref.key());
        Instant begun = container.find(ref).begun();
        return container.lifecycle.flatMap(stored -> stored.deadlines().abort(ref.key().value(), begun));
    }

    @Override
    public synchronized UploadListing listUploads(RequestContext context, ContainerName container,
            UploadListRequest request) throws ObjectStoreException {
        return enter(context, Action.LIST_UPLOADS, container, request.prefix()).list(request);
    }

    @Override
    public synchronized ObjectStat completeUpload(RequestContext context, UploadRef ref, Completion completion)
            throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.COMPLETE_UPLOAD, ref.container(), ref.key());
        Optional<InMemoryContainer.StoredObject> made = container.history(ref.key()).stream()
                .flatMap(one -> one.object().stream())
                .filter(one -> one.completed().equals(Optional.of(ref.id()))).findFirst();
        if (made.isPresent()) {
            return made.get().stat();
        }
        InMemoryUpload upload = container.find(ref);
        List<InMemoryUpload.Part> chosen = upload.chosen(completion.parts());
        byte[][] bodies = chosen.stream().map(InMemoryUpload.Part::bytes).toArray(byte[][]::new);
        byte[] whole = Digests.concatenation(bodies);
        ObjectStat stat = describe(upload.request(), whole.length, Digests.multipartEtag(bodies),
                upload.checksums(bodies), chosen.stream().map(part -> part.stat().size()).toList());
        upload.require(completion.claim(), stat);
        container.require(ObjectRef.current(ref.container(), ref.key()), upload.request().condition());
        ObjectStat written = commit(completion.condition(),
                new InMemoryContainer.StoredObject(stat, whole, Optional.of(ref.id())));
        container.uploads.remove(ref.id().value());
        return written;
    }

    @Override
    public synchronized void abortUpload(RequestContext context, UploadRef ref) throws ObjectStoreException {
        InMemoryContainer container = enter(context, Action.ABORT_UPLOAD, ref.container(), ref.key());
        container.find(ref);
        container.uploads.remove(ref.id().value());
    }

    /** Everything is in memory. */
    @Override
    public Optional<Restoration> restoration(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        ObjectStat _ = stat(context, ref);
        return Optional.empty();
    }

    @Override
    public Optional<Restoration> restore(RequestContext context, ObjectRef ref, int days, Speed speed)
            throws ObjectStoreException {
        enter(context, Action.RESTORE_OBJECT, ref.container(), ref.key());
        throw new ObjectStoreException.NotArchived(ref, stat(context, ref).storageClass());
    }

    private InMemoryContainer enter(RequestContext context, Action action, ContainerName name)
            throws ObjectStoreException {
        InMemoryContainer container = container(name);
        authoriser.authorise(context, action, new Resource.ContainerResource(container.stat.account(), name));
        return container;
    }

    private InMemoryContainer enter(RequestContext context, Action action, ContainerName name, String prefix)
            throws ObjectStoreException {
        InMemoryContainer container = container(name);
        authoriser.authorise(context, action, new Resource.PrefixResource(container.stat.account(), name, prefix));
        return container;
    }

    private InMemoryContainer enter(RequestContext context, Action action, ContainerName name, ObjectKey key)
            throws ObjectStoreException {
        InMemoryContainer container = container(name);
        authoriser.authorise(context, action, new Resource.ObjectResource(container.stat.account(), name, key));
        return container;
    }

    private InMemoryContainer container(ContainerName name) throws ObjectStoreException {
        InMemoryContainer container = containers.get(name);
        if (container == null) {
            throw new ObjectStoreException.NoSuchContainer(name);
        }
        return container;
    }

    private ObjectStat commit(WriteCondition condition, InMemoryContainer.StoredObject object)
            throws ObjectStoreException {
        ObjectRef ref = object.stat().ref();
        InMemoryContainer container = container(ref.container());
        container.require(ObjectRef.current(ref.container(), ref.key()), condition);
        ObjectStat stat = object.stat();
        // Whether clients know it by its id is decided now, and not when its write began.
        InMemoryContainer.StoredObject made = container.versioning == Versioning.ENABLED
                ? new InMemoryContainer.StoredObject(new ObjectStat(stat.ref(), ref.version(), stat.size(), stat.etag(),
                        stat.modified(), stat.attributes(), stat.tags(), stat.checksums(), stat.storagePolicy(),
                        stat.storageClass(), stat.partSizes(), lock(container, stat.lock())), object.bytes(),
                        object.completed())
                : object;
        container.add(ref.key(), InMemoryContainer.Former.of(made));
        return container.current(container.named(made.stat()));
    }

    private ObjectLock lock(InMemoryContainer container, ObjectLock asked) {
        return new ObjectLock(asked.retention().or(() -> container.locking.flatMap(ObjectLock.Settings::retention)
                .map(byDefault -> new Retention(byDefault.mode(),
                        now().atOffset(ZoneOffset.UTC).plus(byDefault.period()).toInstant()))),
                asked.hold());
    }

    private ObjectStat describe(PutRequest request, long size, String etag, List<Checksum> checksums,
            List<Long> partSizes) throws ObjectStoreException {
        ObjectRef ref = ObjectRef.current(request.container(), request.key())
                .atVersion(VersionId.next(clock.millis(), random));
        StoragePolicyName policy = request.storagePolicy()
                .or(() -> containers.get(request.container()).stat.storagePolicy()).orElse(policies.getFirst());
        return new ObjectStat(ref, Optional.empty(), size, etag, now(), request.attributes(), request.tags(), checksums,
                policy,
                ObjectStat.STANDARD,
                partSizes, request.lock());
    }

    private void requirePolicy(Optional<StoragePolicyName> policy) throws ObjectStoreException {
        if (policy.isPresent() && !policies.contains(policy.get())) {
            throw new ObjectStoreException.UnknownStoragePolicy(
                    "there is no storage policy " + policy.get() + "; there are " + policies);
        }
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    private static AccountName account(RequestContext context) {
        return switch (context.principal()) {
            case Principal.AccountPrincipal principal -> principal.account();
            case Principal.SystemPrincipal system -> throw new IllegalArgumentException(
                    system.component() + " has no account, so it neither makes nor lists containers");
        };
    }

    @Override
    public synchronized BucketConfiguration configuration(ContainerName name) throws ObjectStoreException {
        InMemoryContainer container = Optional.ofNullable(containers.get(name))
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
        return new BucketConfiguration(container.stat.account(), Map.copyOf(container.settings),
                BucketAccess.of(container.settings));
    }

    @Override
    public synchronized boolean hasAccount(AccountName account) {
        return containers.values().stream().anyMatch(container -> container.stat.account().equals(account));
    }

    @Override
    public void setAcl(RequestContext context, ObjectRef version, Acl acl) throws ObjectStoreException {
        throw new ObjectStoreException.AclsDisabled();
    }

    @Override
    public Optional<Encryption> encryption(RequestContext context, UploadRef upload) {
        return Optional.empty();
    }

    @Override
    public void rename(RequestContext context, RenameRequest request) throws ObjectStoreException {
        throw new ObjectStoreException.CopyRequired("this store changes nothing in place");
    }

    @Override
    public RenamedPage renamePrefix(RequestContext context, PrefixRename request) throws ObjectStoreException {
        throw new ObjectStoreException.CopyRequired("this store changes nothing in place");
    }

    @Override
    public <E extends Exception> ObjectStat updateAttributes(RequestContext context, ContainerName container,
            ObjectKey key, AttributeEdit<E> edit) throws ObjectStoreException {
        throw new ObjectStoreException.CopyRequired("this store changes nothing in place");
    }

    @Override
    public DetailedListing listDetails(RequestContext context, ContainerName container, ListRequest request) {
        throw new UnsupportedOperationException("only the real store has file operations");
    }
}
