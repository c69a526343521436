package io.spillway.gateway.swift.object;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.container.ContainerOperations;
import io.spillway.gateway.swift.container.ListingPage;
import io.spillway.gateway.swift.manifest.Expirer;
import io.spillway.gateway.swift.manifest.Manifest;
import io.spillway.gateway.swift.manifest.SwiftFilters;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
/** GET and HEAD of a container. */
public record ObjectListings(ObjectReader store, ContainerNames names, ContainerOperations containers) {
    private static final String EMPTY_MD5 = "d41d8cd98f00b204e9800998ecf8427e";

    public S3Response get(SwiftCall call) throws SwiftException, ObjectStoreException, IOException {
        ContainerName bucket = names.bucket(call.path());
        Optional<String> path = call.head().query().get("path");
        String prefix = path.map(folder -> folder.isEmpty() || folder.endsWith("/") ? folder : folder + "/")
                .orElse(call.parameter("prefix"));
        String delimiter = path.isPresent() ? "/" : call.parameter("delimiter");
        RequestContext context = delimiter.isEmpty()
                ? call.listing(prefix)
                : call.listing(prefix).with(keys -> keys.add("s3:delimiter", delimiter));
        Map<String, String> headers = containers.describe(call, context, bucket);
        ListingPage page = new ListingPage(call);
        Scan scan = new Scan(store, call, context, bucket, prefix, delimiter, page);
        if (!call.isHead() && call.head().query().has("versions")) {
            scan.versions();
        } else if (!call.isHead()) {
            scan.objects();
        }
        return page.response(call, headers);
    }

    static ObjectNode entry(String name, ObjectStat object) {
        return Json.object().put("name", name).put("hash", Manifest.hash(object)).put("bytes", object.size())
                .put("content_type", new String(ObjectMetadata.type(object).getBytes(ISO_8859_1), UTF_8))
                .put("last_modified", ListingPage.time(object.modified()));
    }

    private static ObjectNode entry(ObjectStat stored) {
        ObjectNode entry = entry(stored.ref().key().value(), stored);
        if (Manifest.of(stored.attributes()).orElse(null) instanceof Manifest.Static(long size, String etag)) {
            return entry.put("bytes", size).put("slo_etag", '"' + etag.split("-")[0] + '"');
        }
        return ObjectMetadata.isComposite(stored) ? entry.put("slo_etag", '"' + Manifest.hash(stored) + '"') : entry;
    }

    private record Scan(ObjectReader store, SwiftCall call, RequestContext context, ContainerName bucket, String prefix,
            String delimiter, ListingPage page) {
        void objects() throws SwiftException, ObjectStoreException, IOException {
            boolean byPath = call.head().query().has("path");
            for (Optional<String> after = Optional.of(page.after()); after.isPresent() && page.nextFetchSize() > 0;) {
                ListRequest request = new ListRequest(prefix, delimiter, after.get(), page.nextFetchSize());
                Listing listing = SwiftFilters.unjoined(() -> store.list(context, bucket, request));
                List<ObjectNode> entries = new ArrayList<>();
                listing.objects().stream()
                        .filter(object -> !Expirer.isExpired(object, call::time)
                                && !(byPath && object.ref().key().value().equals(prefix)))
                        .forEach(object -> entries.add(entry(object)));
                for (String folder : listing.prefixes()) {
                    // The path parameter lists a folder only if it is an object too.
                    (byPath
                            ? lookUp(ObjectRef.current(bucket, new ObjectKey(folder)))
                            : Optional.of(ListingPage.subdir(folder))).ifPresent(entries::add);
                }
                page.add(call, entries);
                after = listing.next();
            }
        }

        void versions() throws SwiftException, ObjectStoreException, IOException {
            Optional<VersionId> version = call.parameter("version_marker").isEmpty()
                    ? Optional.empty()
                    : Optional.of(call.version("version_marker"));
            if (version.isPresent() && call.parameter("marker").isEmpty()) {
                throw new SwiftException(400, "version_marker needs marker");
            }
            version = version.filter(_ -> !Metadata.isTrue(call.parameter("reverse")));
            for (Optional<String> after = Optional.of(page.after()); after.isPresent() && page.nextFetchSize() > 0;) {
                VersionListing listing = store.listVersions(context.withRequiredPermissions("s3:ListBucketVersions"),
                        bucket,
                        new VersionListRequest(prefix, delimiter, after.get(), version, page.nextFetchSize()));
                List<ObjectNode> entries = new ArrayList<>(
                        listing.prefixes().stream().map(ListingPage::subdir).toList());
                for (VersionListing.Entry listed : listing.entries()) {
                    describe(listed).ifPresent(entry -> entries
                            .add(entry.put("version_id", listed.id().toString()).put("is_latest", listed.latest())));
                }
                page.add(call, entries);
                after = listing.nextKey();
                version = listing.nextVersion();
            }
        }

        private Optional<ObjectNode> describe(VersionListing.Entry listed) throws ObjectStoreException {
            return switch (listed) {
                case VersionListing.Version version -> lookUp(version.stat().ref());
                case VersionListing.Marker deleted ->
                    Optional.of(Json.object().put("name", deleted.key().value()).put("hash", EMPTY_MD5).put("bytes", 0)
                            .put("content_type", ObjectMetadata.DELETE_MARKER)
                            .put("last_modified", ListingPage.time(deleted.marker().modified())));
            };
        }

        private Optional<ObjectNode> lookUp(ObjectRef ref) throws ObjectStoreException {
            try {
                return Optional.of(entry(store.stat(call.systemContext(), ref)));
            } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.NoSuchVersion _) {
                return Optional.empty();
            }
        }
    }
}
