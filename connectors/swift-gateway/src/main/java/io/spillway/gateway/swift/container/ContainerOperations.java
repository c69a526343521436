package io.spillway.gateway.swift.container;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

/** Creates, describes, changes and deletes containers. */
public final class ContainerOperations {
    public static final String VERSIONS_LOCATION = "x-versions-location";
    public static final String HISTORY_LOCATION = "x-history-location";
    /** Swift clients see one storage policy. */
    public static final String POLICY = "default";
    private static final String VERSIONS_ENABLED = "x-versions-enabled";
    private static final String META = "x-container-meta-";
    private static final List<String> ACLS = List.of(ContainerAcls.READ, ContainerAcls.WRITE);

    private final Containers store;
    private final ContainerNames names;
    private final SwiftDirectory directory;
    private final ContainerAcls acls;

    public ContainerOperations(Containers store, ContainerNames names, SwiftDirectory directory, AccessKeys keys) {
        this.store = store;
        this.names = names;
        this.directory = directory;
        this.acls = new ContainerAcls(store, keys);
    }

    /** The headers of GET and HEAD. */
    public Map<String, String> describe(SwiftCall call, RequestContext context, ContainerName bucket)
            throws ObjectStoreException {
        Instant created = store.statContainer(context, bucket).created();
        Usage usage = directory.usage(bucket);
        Map<String, String> headers = StoredHeaders.of(store, bucket).shownTo(call);
        headers.put("x-container-object-count", Long.toString(usage.objects()));
        headers.put("x-container-bytes-used", Long.toString(usage.bytes()));
        headers.put("x-timestamp", Metadata.timestamp(created));
        headers.put("last-modified", HttpDates.formatForHeader(Metadata.lastModified(created)));
        headers.put("x-storage-policy", POLICY);
        headers.put("x-spillway-bucket", bucket.localName());
        Versioning versioning = store.versioning(call.systemContext(), bucket);
        if (versioning != Versioning.OFF) {
            headers.put(VERSIONS_ENABLED, versioning == Versioning.ENABLED ? "True" : "False");
        }
        return headers;
    }

    public S3Response put(SwiftCall call) throws SwiftException, ObjectStoreException {
        AccountOperations.requireMember(call);
        if (!call.header("x-storage-policy").orElse(POLICY).equalsIgnoreCase(POLICY)) {
            throw new SwiftException(400, "Invalid X-Storage-Policy; the only one is " + POLICY);
        }
        Map<String, String> changes = changes(call);
        Optional<ContainerName> existing = names.find(call.path());
        ContainerName bucket = existing.isPresent() ? existing.get() : create(call);
        RequestContext creating = call.needing("s3:CreateBucket");
        // A repeated PUT completes one that was interrupted here.
        if (store.setting(creating, bucket, ContainerNames.DOCUMENT).isEmpty()
                && !bucket.localName().equals(call.path().container())) {
            store.configure(creating, bucket, ContainerNames.DOCUMENT, Optional.of(call.path().container()));
        }
        if (!changes.isEmpty() || call.header(VERSIONS_ENABLED).isPresent()) {
            update(call, bucket, changes);
        }
        return S3Response.of(existing.isPresent() ? 202 : 201);
    }

    private ContainerName create(SwiftCall call) throws SwiftException, ObjectStoreException {
        String name = call.path().container();
        ContainerName derived = ContainerNames.derived(call.path());
        for (ContainerName bucket : ContainerName.isLegal(name)
                ? List.of(call.path().account().namespace().bucket(name), derived)
                : List.of(derived)) {
            try {
                store.createContainer(call.needing("s3:CreateBucket"), bucket, Optional.empty());
                permitPublicAcls(call, bucket);
                return bucket;
            } catch (ObjectStoreException.ContainerExists taken) {
                if (taken.byCaller()) {
                    return bucket;
                }
            }
        }
        throw new SwiftException(409, "Another account owns the bucket " + derived + "; choose another container name");
    }

    /** Swift has no request that lifts a public access block, so a new container blocks only S3's ACLs. */
    private void permitPublicAcls(SwiftCall call, ContainerName bucket) throws ObjectStoreException {
        try {
            store.configure(call.needing("s3:PutBucketPublicAccessBlock"), bucket, BucketAccess.PUBLIC_ACCESS,
                    Optional.of(BucketAccess
                            .encode(Set.of(BucketAccess.Block.BlockPublicAcls, BucketAccess.Block.IgnorePublicAcls))));
        } catch (ObjectStoreException.AccessDenied _) {
            // The bucket keeps the full block.
        }
    }

    public S3Response post(SwiftCall call) throws SwiftException, ObjectStoreException {
        update(call, names.bucket(call.path()), changes(call));
        return S3Response.of(204);
    }

    public S3Response delete(SwiftCall call, SwiftPath path) throws SwiftException, ObjectStoreException {
        store.deleteContainer(call.needing("s3:DeleteBucket"), names.bucket(path));
        return S3Response.of(204);
    }

    private static Map<String, String> changes(SwiftCall call) throws SwiftException {
        Map<String, String> changes = Metadata.changes(call, META);
        var _ = Metadata.merge(Map.of(), changes, META);
        for (String header : ACLS) {
            String acl = Metadata.changes(call, header).get(header);
            if (acl != null) {
                changes.put(header, ContainerAcls.normalise(header, acl));
            }
        }
        for (String header : List.of(VERSIONS_LOCATION, HISTORY_LOCATION)) {
            String location = Metadata.changes(call, header).get(header);
            if (location != null) {
                String archive = SwiftPath.decode(Metadata.encodeHeaderValue(location));
                if (archive.contains("/") || archive.equals(call.path().container())) {
                    throw new SwiftException(412, header + " must name another container, without slashes");
                }
                changes.putIfAbsent(VERSIONS_LOCATION, "");
                changes.putIfAbsent(HISTORY_LOCATION, "");
                changes.put(header, location);
            }
        }
        return changes;
    }

    /** Synchronized so that the requests of one node do not make each other retry. */
    private synchronized void update(SwiftCall call, ContainerName bucket, Map<String, String> changes)
            throws SwiftException, ObjectStoreException {
        for (int attempt = 0; attempt < StoredHeaders.MAX_ATTEMPTS; attempt++) {
            if (tryUpdate(call, bucket, changes)) {
                return;
            }
        }
        throw new SwiftException(503, "Other requests keep changing this container; try again");
    }

    /** Returns false if another request has changed the container's settings meanwhile. */
    private boolean tryUpdate(SwiftCall call, ContainerName bucket, Map<String, String> changes)
            throws SwiftException, ObjectStoreException {
        List<String> changedAcls = ACLS.stream().filter(changes::containsKey).toList();
        // An archive location makes other callers copy objects, which can disclose them as a policy can.
        RequestContext context = changes.containsKey(VERSIONS_LOCATION)
                ? call.needing("s3:PutBucketTagging", "s3:PutBucketVersioning", "s3:PutBucketPolicy")
                : changedAcls.isEmpty()
                        ? call.needing("s3:PutBucketTagging")
                        : call.needing("s3:PutBucketTagging", "s3:PutBucketPolicy");
        Versioning versioning = store.versioning(context, bucket);
        Map<String, String> stored = store.configuration(bucket).documents();
        StoredHeaders changed = StoredHeaders.of(stored).with(call, changes, META);
        boolean enabled = call.header(VERSIONS_ENABLED).map(Metadata::isTrue).orElse(versioning == Versioning.ENABLED);
        if (Stream.of(VERSIONS_LOCATION, HISTORY_LOCATION).filter(changed.values()::containsKey)
                .count() > (enabled ? 0 : 1)) {
            throw new SwiftException(400,
                    "Use only one of X-Versions-Enabled, X-Versions-Location and X-History-Location");
        }
        Map<String, String> documents = new TreeMap<>(
                Map.of(StoredHeaders.DOCUMENT, changed.values().isEmpty() ? "" : Json.write(changed.values())));
        for (String header : changedAcls) {
            String policy = documents.getOrDefault(BucketAccess.POLICY, stored.getOrDefault(BucketAccess.POLICY, ""));
            documents.put(BucketAccess.POLICY, acls.apply(call, bucket, policy, header, changed.get(header)));
        }
        if (enabled != (versioning == Versioning.ENABLED)) {
            store.setVersioning(call.needing("s3:PutBucketVersioning"), bucket,
                    enabled ? Versioning.ENABLED : Versioning.SUSPENDED);
        }
        return store.configureIfUnchanged(context, bucket, stored, documents);
    }
}
