package io.spillway.cluster.store;

import java.time.Duration;
import java.util.Optional;

import io.spillway.cluster.access.StoredAccess;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ArchivedObjects;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.SystemPrincipal;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.ContainerRows.VersionPage;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.tiered.ReadCache;
import io.spillway.cluster.tiered.TieredReads;
import io.spillway.policy.lifecycle.Deadlines;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The reads of one node's store. Each asks the directory where the bytes are. */
abstract class ClusterReads extends ClusterContainers implements ObjectReader, ArchivedObjects {
    /** A read retries this often if the key is overwritten between its two metadata lookups. */
    static final int MAX_ATTEMPTS = 10;
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReads.class);

    private final ReadTracker readNotes;
    private final TieredReads tiered;
    private final ObjectEncryption encryption;
    private volatile ObjectFilters filters = ObjectFilters.NONE;
    private volatile Optional<RestoreEvents> restoreEvents = Optional.empty();

    ClusterReads(LocalNode node, Authoriser authoriser, ReadTracker readNotes, ObjectEncryption encryption) {
        super(node, authoriser);
        this.readNotes = readNotes;
        this.encryption = encryption;
        tiered = new TieredReads(node.directory(), node.remote(), node.settings().readBuffers());
    }

    ObjectFilters filters() {
        return filters;
    }

    public void setCache(ReadCache cache) {
        tiered.setCache(cache);
    }

    public void setRestoreEvents(RestoreEvents events) {
        restoreEvents = Optional.of(events);
    }

    public void setFilters(ObjectFilters installed) {
        filters = installed;
    }

    @Override
    public ObjectContent get(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        return decryptAndFilter(context, open(context, ref), filters);
    }

    private ObjectContent decryptAndFilter(RequestContext context, OpenedObject opened, ObjectFilters applied)
            throws ObjectStoreException {
        ObjectContent content = encryption.decrypt(opened.content(), context.encryption().key(),
                () -> node.conscience().reportSuspect(new Conscience.SuspectMetachunk(opened.container().ref(),
                        opened.content().stat().version().value(), Conscience.SuspectMetachunk.TAMPERED)));
        Optional<ObjectFilters.ReadFilter> filter = applied.onRead(context, opened.container().account(),
                content.stat());
        return filter.isPresent() ? filter.get().apply(content) : content;
    }

    /**
     * Opens a version that the caller has resolved. Returns empty if it has gone since.
     *
     * @param segments reads the segments, if the version is a manifest
     */
    Optional<ObjectContent> openVersion(RequestContext context, ContainerEntry container, ObjectStat version,
            ObjectReader segments) throws ObjectStoreException {
        Optional<StoredContent> stored = StoredContent.open(node, container.ref(), version);
        return stored.isEmpty()
                ? Optional.empty()
                : Optional.of(decryptAndFilter(context,
                        new OpenedObject(container, stored.get().withTieredReads(tiered, context.principal())),
                        filters.readingFrom(segments)));
    }

    public BatchReads batchReads() {
        return new ClusterBatchReads(this, node, access, encryption);
    }

    public Ledger ledger() {
        return new ClusterLedger(node, access);
    }

    public ObjectReader storedBytes() {
        return new StoredBytesReader(this);
    }

    ObjectContent getStored(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        return open(context, ref).content();
    }

    private record OpenedObject(ContainerEntry container, ObjectContent content) {}

    private OpenedObject open(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            StoredAccess target = access.resolveAndAuthorise(context, Action.READ_OBJECT, ref);
            ContainerEntry container = target.container();
            ObjectVersion version = resolve(context, target, ref);
            ObjectStat stat = version.stat(ref.container());
            Optional<StoredContent> content = StoredContent.open(node, container.ref(),
                    ref.version().isEmpty() ? withExpiration(directory, container, stat) : stat);
            if (content.isPresent()) {
                if (ref.version().isEmpty()) {
                    content.get().markRequestedByKey();
                }
                readNotes.recordRead(context, container.ref(), version, content.get());
                readNotes.flushIfFilling(node.directory(), node.threads());
                return new OpenedObject(container, content.get().withTieredReads(tiered, context.principal()));
            }
        }
        throw new ObjectStoreException.Unavailable(ref + " keeps being overwritten; try again", Duration.ofSeconds(1));
    }

    @Override
    public ObjectStat stat(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        StoredAccess target = access.resolveAndAuthorise(context, Action.READ_OBJECT, ref);
        ContainerEntry container = target.container();
        ObjectStat stat = resolve(target, ref).stat(ref.container());
        if ((context.access().readsContent() || context.access().source().isPresent())
                && filters.onRead(context, container.account(), stat).isPresent()) {
            // Clients size their range requests by HEAD, so it must describe the function's output. A copy is refused
            // here.
            try (ObjectContent filtered = get(context, ref)) {
                return filtered.stat();
            }
        }
        return ref.version().isEmpty() ? withExpiration(directory, container, stat) : stat;
    }

    /** Adds the object's lifecycle expiration time. */
    static ObjectStat withExpiration(ContainerRows rows, ContainerEntry container, ObjectStat stat) {
        return deadlines(rows, container).map(stat::withExpiry).orElse(stat);
    }

    /** Returns the bucket's lifecycle deadlines. Unreadable rules are logged, and never fail a read or write. */
    static Optional<Deadlines> deadlines(ContainerRows rows, ContainerEntry container) {
        try {
            return rows.lifecycleDeadlines(container.ref());
        } catch (ObjectStoreException | IllegalStateException e) {
            LOG.warn("cannot report expiration dates for objects of bucket {}: {}", container.name(), e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public Listing list(RequestContext context, ContainerName name, ListRequest request) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.LIST_OBJECTS, name, request.prefix());
        VersionPage page = directory.list(container.ref(), request);
        return new Listing(
                page.versions().stream().map(version -> filters.describeInListing(context, version.stat(name)))
                        .toList(),
                page.prefixes(),
                page.next());
    }

    @Override
    public VersionListing listVersions(RequestContext context, ContainerName name, VersionListRequest request)
            throws ObjectStoreException {
        return directory.versions(access.resolveAndAuthorise(context, Action.LIST_OBJECTS, name, request.prefix())
                .ref(), request);
    }

    @Override
    public Optional<Restoration> restoration(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        StoredAccess target = access.resolveAndAuthorise(context, Action.READ_OBJECT, ref);
        ContainerEntry container = target.container();
        return findRemoteCopy(container, resolve(target, ref)).flatMap(node.remote()::restoration);
    }

    /** Requires write permission, because a restore costs money. */
    @Override
    public Optional<Restoration> restore(RequestContext context, ObjectRef ref, int days, Speed speed)
            throws ObjectStoreException {
        StoredAccess target = access.resolveAndAuthorise(context, Action.RESTORE_OBJECT, ref);
        ContainerEntry container = target.container();
        ObjectVersion version = resolve(target, ref);
        ObjectStat stat = version.stat(ref.container());
        Optional<RemoteCopy> copy = findRemoteCopy(container, version);
        if (copy.isEmpty() || !(stat.isArchived() || node.remote().needsRestore(copy.get()))) {
            throw new ObjectStoreException.NotArchived(ref, stat.storageClass());
        }
        if (restoreEvents.isPresent()) {
            restoreEvents.get().requireCapacity(container, version);
        }
        Optional<Restoration> before = node.remote().restore(copy.get(), days, speed);
        if (restoreEvents.isPresent()) {
            restoreEvents.get().recordRequest(context, container, version);
        }
        return before;
    }

    /**
     * Returns the remote location of a version without local data. Any metachunk will do, since all are in one remote
     * object.
     */
    private Optional<RemoteCopy> findRemoteCopy(ContainerEntry container, ObjectVersion version)
            throws ObjectStoreException {
        return directory.metachunks(container.ref(), version.version(), 0, 1).stream().map(Metachunk::location)
                .filter(Location.Remote.class::isInstance).map(location -> ((Location.Remote) location).copy())
                .findFirst();
    }

    /** Resolves a version. Internal callers also see expired versions, which can still be undeleted. */
    private ObjectVersion resolve(RequestContext context, StoredAccess target, ObjectRef ref)
            throws ObjectStoreException {
        Optional<ObjectVersion> kept = context.principal() instanceof SystemPrincipal && ref.version().isPresent()
                ? directory.findIncludingExpired(target.container().ref(), ref.key(), ref.version().get())
                : Optional.empty();
        return kept.isPresent() ? kept.get() : resolve(target, ref);
    }

    /** The version that a reference means now. */
    ObjectVersion resolve(StoredAccess target, ObjectRef ref) throws ObjectStoreException {
        Optional<ObjectVersion> found = target.find();
        if (found.isEmpty()) {
            throw notFoundError(target.container(), ref);
        }
        return found.get();
    }

    /** Builds the error for a missing object, naming its delete marker if there is one. */
    ObjectStoreException notFoundError(ContainerEntry container, ObjectRef ref) throws ObjectStoreException {
        Optional<DeleteMarker> marker = directory.findDeleteMarker(container.ref(), ref.key(), ref.version());
        return ref.version().isEmpty()
                ? new ObjectStoreException.NoSuchKey(ref.container(), ref.key(), marker)
                : marker.<ObjectStoreException>map(there -> new ObjectStoreException.IsDeleteMarker(ref, there))
                        .orElse(new ObjectStoreException.NoSuchVersion(ref));
    }
}
