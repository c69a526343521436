package io.spillway.gateway.swift.container;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;

/** GET, HEAD and POST of an account. */
public record AccountOperations(Containers store, ContainerNames names, SwiftDirectory directory) {
    private static final String META = "x-account-meta-";

    public S3Response get(SwiftCall call) throws SwiftException, ObjectStoreException, IOException {
        requireMember(call);
        ListingPage page = new ListingPage(call);
        Map<String, ObjectNode> entries = new HashMap<>();
        List<Containers.ContainerStat> buckets = store.listContainers(call.needing("s3:ListAllMyBuckets"));
        String prefix = call.parameter("prefix");
        String delimiter = call.parameter("delimiter");
        Usage total = Usage.NONE;
        for (Containers.ContainerStat bucket : buckets) {
            try {
                String name = names.container(bucket.account(), bucket.name());
                Usage usage = directory.usage(bucket.name());
                total = total.plus(usage);
                if (name.startsWith(prefix) && ListingPage.ORDER.compare(name, page.after()) > 0) {
                    int fold = delimiter.isEmpty() ? -1 : name.indexOf(delimiter, prefix.length());
                    String shown = fold < 0 ? name : name.substring(0, fold + delimiter.length());
                    entries.put(shown,
                            fold >= 0
                                    ? ListingPage.subdir(shown)
                                    : Json.object().put("name", name).put("count", usage.objects())
                                            .put("bytes", usage.bytes())
                                            .put("last_modified", ListingPage.time(bucket.created()))
                                            .put("storage_policy", ContainerOperations.POLICY));
                }
            } catch (ObjectStoreException.NoSuchContainer _) {
                // It was deleted during the listing.
            }
        }
        entries.remove(page.after());
        page.add(call, List.copyOf(entries.values()));
        Map<String, String> headers = StoredHeaders.of(directory, call.path().account()).shownTo(call);
        headers.put("x-account-container-count", Integer.toString(buckets.size()));
        headers.put("x-account-object-count", Long.toString(total.objects()));
        headers.put("x-account-bytes-used", Long.toString(total.bytes()));
        headers.put("x-timestamp", Metadata.timestamp(buckets.stream().map(Containers.ContainerStat::created)
                .min(Comparator.naturalOrder()).orElse(call.time())));
        return page.response(call, headers);
    }

    /** S3 has no permission for this, so it is reserved for owners. */
    public synchronized S3Response post(SwiftCall call) throws SwiftException, ObjectStoreException {
        if (!call.isOwner()) {
            throw new SwiftException(403, "Changing account metadata needs an unrestricted key of the account");
        }
        for (int attempt = 0; attempt < StoredHeaders.MAX_ATTEMPTS; attempt++) {
            Optional<String> stored = directory.accountMetadata(call.path().account());
            var old = new StoredHeaders(stored.map(Json::fields).orElse(Map.of()));
            StoredHeaders changed = old.with(call, Metadata.changes(call, META), META);
            if (changed.equals(old)
                    || directory.swapAccountMetadata(call.path().account(), stored, Json.write(changed.values()))) {
                return S3Response.of(204);
            }
        }
        throw new SwiftException(503, "Other requests keep changing this account; try again");
    }

    /** The store lists and creates buckets in the caller's account, whichever the path names. */
    static void requireMember(SwiftCall call) throws SwiftException {
        if (call.caller().isAnonymous() || !call.caller().account().equals(call.path().account())) {
            throw new SwiftException(403, "This request needs a token of the account " + call.path().account());
        }
    }
}
