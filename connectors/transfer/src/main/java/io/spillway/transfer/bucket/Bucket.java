package io.spillway.transfer.bucket;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.BucketAsOf;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.FileTimes;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.SystemPrincipal;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.policy.fact.Facts;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.TransferRequest;

/** Reads the bucket of a transfer. These reads are the appliance's own, so they do not reset {@code object.idle}. */
public final class Bucket {
    /** Most keys have few versions, and the rest of a page is wasted. */
    private static final int FIRST_VERSION_PAGE_SIZE = 4;
    private static final RequestContext CONTEXT = new RequestContext(new SystemPrincipal("transfer"), "transfer",
            Instant.MAX);

    private final ObjectStore store;
    private final BatchReads reads;
    private final TransferRequest request;
    private final ContainerName name;
    private final Tiering.Losses losses;
    private final ReadBack readBack;
    /** For an export of an earlier moment, it supplies what the methods below call current objects. */
    private final Optional<BucketAsOf> past;

    public Bucket(ObjectStore store, BatchReads reads, TransferRequest request, Tiering.Losses losses,
            ReadBack readBack) {
        this.readBack = readBack;
        this.reads = reads;
        this.losses = losses;
        this.store = store;
        this.request = request;
        this.name = request.bucket();
        past = request.asOf().map(moment -> reads.asOf(name, moment));
    }

    public Optional<BucketAsOf> past() {
        return past;
    }

    public ReadBack readBack() {
        return readBack;
    }

    public boolean exists() throws ObjectStoreException {
        try {
            store.statContainer(CONTEXT, name);
            return true;
        } catch (ObjectStoreException.NoSuchContainer _) {
            return false;
        }
    }

    public Versioning versioning() throws ObjectStoreException {
        return store.versioning(CONTEXT, name);
    }

    public boolean hasObjectLock() throws ObjectStoreException {
        return store.objectLock(CONTEXT, name).isPresent();
    }

    public Optional<ObjectLock.DefaultRetention> defaultRetention() throws ObjectStoreException {
        return exists() ? store.objectLock(CONTEXT, name).flatMap(ObjectLock.Settings::retention) : Optional.empty();
    }

    /** Whether any current object lies below this name. */
    public boolean hasFolder(String relative) throws ObjectStoreException {
        return key(relative + "/").isPresent() && first(request.prefix() + relative + "/", "").isPresent();
    }

    /** Returns the first object below a folder, given by its full key, apart from the folder's own. */
    public Optional<ObjectStat> firstBelow(String folder) throws ObjectStoreException {
        return first(folder, folder);
    }

    private Optional<ObjectStat> first(String prefix, String after) throws ObjectStoreException {
        return list(prefix, after, 1).objects().stream().findFirst();
    }

    /** The key of a name; empty if it would be too long. */
    public Optional<ObjectKey> key(String relative) {
        try {
            return Optional.of(new ObjectKey(request.prefix() + relative));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** The current object. A bucket that is still to be created has none. */
    public Optional<ObjectStat> current(ObjectKey key) throws ObjectStoreException {
        return past.isPresent() ? past.get().find(key) : find(ObjectRef.current(name, key));
    }

    public Optional<ObjectStat> find(ObjectRef ref) throws ObjectStoreException {
        try (var _ = Work.waitFor(Wait.DISK)) {
            return Optional.of(store.stat(CONTEXT, ref));
        } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.NoSuchVersion
                | ObjectStoreException.NoSuchContainer _) {
            return Optional.empty();
        }
    }

    /** Returns whether the object's data is lost, as after a restore, so that it does not count as copied. */
    public boolean isLost(ObjectStat object) throws ObjectStoreException {
        return !findLost(List.of(object)).isEmpty();
    }

    public Set<VersionId> findLost(List<ObjectStat> objects) throws ObjectStoreException {
        return objects.isEmpty() ? Set.of() : losses.findLost(name, objects);
    }

    /** Calls {@link BatchReads#find}. A bucket that is still to be created has no objects. */
    public Map<ObjectKey, BatchReads.Listed> findAll(List<ObjectKey> keys) throws ObjectStoreException {
        try (var _ = Work.waitFor(Wait.DISK)) {
            return reads.find(name, keys);
        } catch (ObjectStoreException.NoSuchContainer _) {
            return Map.of();
        }
    }

    /** Reads small objects together, as {@link BatchReads#fetch} describes. */
    public List<Optional<ObjectContent>> fetch(List<ObjectStat> objects) throws ObjectStoreException {
        try (var _ = Work.waitFor(Wait.DISK)) {
            return reads.fetch(name, objects);
        }
    }

    /** Opens the content that clients uploaded, which for a Swift large object is that of its segments. */
    public ObjectContent open(ObjectKey key) throws ObjectStoreException {
        return past.isPresent()
                ? past.get().open(key)
                : store.get(new RequestContext(ObjectFilters.EXPORT, "export", Instant.MAX),
                        ObjectRef.current(name, key));
    }

    /** Returns the current object of a name below the prefix. */
    public Optional<ObjectStat> find(String relative) throws ObjectStoreException {
        Optional<ObjectKey> key = key(relative);
        return key.isPresent() ? current(key.get()) : Optional.empty();
    }

    public ObjectContent openVersion(ObjectStat version) throws ObjectStoreException {
        return store.get(new RequestContext(ObjectFilters.EXPORT, "export", Instant.MAX), version.ref());
    }

    /** The newest versions and delete markers of one key, about {@code limit} at most, oldest first. */
    public List<VersionListing.Entry> versions(ObjectKey key, int limit) throws ObjectStoreException {
        List<VersionListing.Entry> versions = new ArrayList<>();
        VersionListRequest page = new VersionListRequest(key.value(), "", "", Optional.empty(),
                FIRST_VERSION_PAGE_SIZE);
        try {
            while (true) {
                VersionListing listing = store.listVersions(CONTEXT, name, page);
                listing.entries().stream().filter(entry -> entry.key().equals(key)).forEach(versions::add);
                Optional<VersionId> next = listing.nextVersion();
                if (!listing.nextKey().equals(Optional.of(key.value())) || versions.size() >= limit) {
                    return versions.reversed();
                }
                page = new VersionListRequest(key.value(), "", key.value(), next, ListRequest.MAX_LIMIT);
            }
        } catch (ObjectStoreException.NoSuchContainer _) {
            return List.of();
        }
    }

    /** A page of the current objects under the prefix, behind a key. */
    public BucketAsOf.Page list(String afterKey) throws ObjectStoreException {
        return list(request.prefix(), afterKey, ListRequest.MAX_LIMIT);
    }

    private BucketAsOf.Page list(String prefix, String after, int limit) throws ObjectStoreException {
        if (past.isPresent()) {
            return past.get().list(prefix, after, limit);
        }
        Listing page = store.list(CONTEXT, name, new ListRequest(prefix, "", after, limit));
        return new BucketAsOf.Page(page.objects(), List.of(), List.of(), page.next());
    }

    /** Counts the current objects under the prefix that the source lacks. */
    public void countExtra(Tally compared) throws ObjectStoreException {
        countExtra(compared, _ -> {});
    }

    /** @param clashes gets the name of each object with content that also has keys below it, as a folder would */
    public void countExtra(Tally compared, Consumer<String> clashes) throws ObjectStoreException {
        // Keys are sorted, so this holds the earlier keys that are prefixes of the current one.
        Deque<String> open = new ArrayDeque<>();
        long objects = -compared.get(Count.SHARED).objects();
        long bytes = -compared.get(Count.SHARED).bytes();
        List<BatchReads.KeyAndSize> page = reads.listSizes(name, request.prefix(), "");
        for (; !page.isEmpty(); page = reads.listSizes(name, request.prefix(), page.getLast().key())) {
            for (BatchReads.KeyAndSize object : page) {
                String key = object.key();
                while (!open.isEmpty() && !key.startsWith(open.element())) {
                    open.pop();
                }
                if (!open.isEmpty() && key.charAt(open.element().length()) == '/') {
                    clashes.accept(open.pop().substring(request.prefix().length()));
                }
                if (object.size() > 0 && !key.endsWith("/")) {
                    open.push(key);
                }
                objects++;
                bytes += object.size();
            }
        }
        if (objects > 0) {
            compared.add(Count.EXTRA, new Tally.Amount(objects, Math.max(0, bytes)));
        }
    }

    public Facts facts(ObjectKey key, Map<String, String> metadata) {
        return Facts.of(request.account().value(), name.value(), key.value()).withMetadata(metadata)
                .withMtime(FileTimes.mtime(metadata).orElse(null));
    }

    /** The facts of a current version once an imported one has replaced it; empty if the bucket keeps no versions. */
    public Optional<Facts> factsWhenNoncurrent(ObjectStat current, Instant imported, Instant now)
            throws ObjectStoreException {
        if (versioning() == Versioning.OFF) {
            return Optional.empty();
        }
        return Optional.of(facts(current.ref().key(), current.attributes().metadata()).withSize(current.size())
                .withCreated(current.modified()).withTags(current.tags().pairs())
                .withLockedUntil(current.lock().until())
                .withRank(new Facts.Rank(2, imported.isBefore(current.modified()) ? now : imported, false)));
    }
}
