package io.spillway.cluster.store;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BucketAsOf;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.PastVersions;

/** Resolves keys by the bucket's history, and then reads their versions as any other read does. */
record ClusterBucketAsOf(ClusterReads store, ContainerName name, Instant moment) implements BucketAsOf {
    private static final RequestContext CONTEXT = new RequestContext(ObjectFilters.EXPORT, "export", Instant.MAX);

    private ContainerEntry container() throws ObjectStoreException {
        return store.access.find(name);
    }

    @Override
    public Coverage requireCovered() throws ObjectStoreException {
        if (moment.isAfter(store.node.clock().instant())) {
            throw new ObjectStoreException.OutsideHistory(moment + " is in the future; name an earlier time");
        }
        PastVersions.Reach reach = read("", "", 1).reach();
        if (reach.ambiguous()) {
            throw new ObjectStoreException.OutsideHistory(("the clock was wrong around %s, so the state of that moment"
                    + " is not known; for the nearest times that are, run: spillway bucket rollback %s --plan --to %s")
                    .formatted(moment, name.localName(), moment));
        }
        return new Coverage(reach.source() == PastVersions.Source.HISTORY);
    }

    private PastVersions read(String prefix, String after, int limit) throws ObjectStoreException {
        ContainerEntry container = container();
        return requireCovered(container, store.directory.listAsOf(container.ref(), moment, prefix, after, limit));
    }

    private PastVersions requireCovered(ContainerEntry container, PastVersions past) throws ObjectStoreException {
        // An earlier bucket of this name may have had other objects.
        Instant earliest = Collections.max(List.of(past.reach().earliest(), container.created()));
        if (past.reach().covers(moment) && (past.reach().source() == PastVersions.Source.HISTORY
                || !moment.isBefore(earliest))) {
            return past;
        }
        String bucket = "bucket " + name.localName();
        String backups = "; spillway backup export may reach further back";
        throw new ObjectStoreException.OutsideHistory(switch (past.reach().source()) {
            case HISTORY -> "the history of " + bucket + " begins at " + past.reach().earliest() + ", after " + moment
                    + "; name that time or a later one" + backups;
            case VERSIONS -> bucket + " has no history, and its versions are complete only from " + earliest
                    + " on; name that time or a later one" + backups;
            case NONE -> bucket + " has neither a history nor versions; for the future, add"
                    + " \"protect: { history: 7d }\" to its policy" + backups;
            case REPLICA -> bucket + " is a replica; read its past at the primary site";
        });
    }

    @Override
    public Page list(String prefix, String after, int limit) throws ObjectStoreException {
        PastVersions page = read(prefix, after, limit);
        while (page.versions().isEmpty() && page.gone().isEmpty() && page.next().isPresent()) {
            page = read(prefix, page.next().get(), ObjectReader.ListRequest.MAX_LIMIT);
        }
        return new Page(page.versions().stream().map(version -> version.stat(name)).toList(), page.gone(),
                page.maybeDeleted(), page.next());
    }

    @Override
    public Optional<ObjectStat> find(ObjectKey key) throws ObjectStoreException {
        return read(key).versions().stream().findFirst().map(version -> version.stat(name));
    }

    private PastVersions read(ObjectKey key) throws ObjectStoreException {
        ContainerEntry container = container();
        return requireCovered(container, store.directory.findAsOf(container.ref(), moment, key));
    }

    @Override
    public ObjectContent open(ObjectKey key) throws ObjectStoreException {
        for (int attempt = 0; attempt < ClusterReads.MAX_ATTEMPTS; attempt++) {
            PastVersions past = read(key);
            if (!past.gone().isEmpty()) {
                throw new ObjectStoreException.OutsideHistory(
                        "the version that " + name.localName() + "/" + key + " had at " + moment + " no longer exists");
            }
            ObjectVersion version = past.versions().stream().findFirst()
                    .orElseThrow(() -> new ObjectStoreException.NoSuchKey(name, key));
            Optional<ObjectContent> content = store.openVersion(CONTEXT, container(), version.stat(name),
                    new SegmentReader(this));
            if (content.isPresent()) {
                return content.get();
            }
            // Encryption gives a version another ID, and the history then names that one.
        }
        throw new ObjectStoreException.OutsideHistory(
                "the bytes that " + name.localName() + "/" + key + " had at " + moment + " no longer exist");
    }

    /** Reads the segments of Swift large objects as of the same moment. They are often in another bucket. */
    private record SegmentReader(ClusterBucketAsOf manifests) implements ObjectReader {
        private ClusterBucketAsOf bucket(ContainerName name) {
            return new ClusterBucketAsOf(manifests.store, name, manifests.moment);
        }

        /** The manifest verifies a segment's ETag, so a bucket without a history may supply its current object. */
        @Override
        public ObjectContent get(RequestContext context, ObjectRef ref) throws ObjectStoreException {
            try {
                return bucket(ref.container()).open(ref.key());
            } catch (ObjectStoreException.OutsideHistory _) {
                return manifests.store.get(context, ref);
            }
        }

        @Override
        public ObjectStat stat(RequestContext context, ObjectRef ref) throws ObjectStoreException {
            try (ObjectContent content = get(context, ref)) {
                return content.stat();
            }
        }

        @Override
        public Listing list(RequestContext context, ContainerName container, ListRequest request)
                throws ObjectStoreException {
            Page page = bucket(container).list(request.prefix(), request.after(), request.limit());
            if (!page.gone().isEmpty()) {
                throw new ObjectStoreException.InvalidPart(1, "the segment " + page.gone().getFirst() + " is gone");
            }
            return new Listing(page.objects().stream()
                    .map(segment -> manifests.store.filters().describeInListing(context, segment)).toList(), List.of(),
                    page.next());
        }

        @Override
        public VersionListing listVersions(RequestContext context, ContainerName container, VersionListRequest request)
                throws ObjectStoreException {
            throw new ObjectStoreException.OutsideHistory("an earlier moment has only one version of each key");
        }
    }
}
