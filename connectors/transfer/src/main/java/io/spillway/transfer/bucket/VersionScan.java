package io.spillway.transfer.bucket;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import org.jspecify.annotations.Nullable;

/** Lists the versions below a prefix, a page at a time, and never splits those of one key. For one thread. */
public final class VersionScan {
    public static final RequestContext CONTEXT = new RequestContext(
            new RequestContext.Principal.SystemPrincipal("transfer"),
            "transfer", Instant.MAX);
    /** Many scans need only their first keys. */
    private static final int FIRST_PAGE_SIZE = 8;

    private final ObjectStore store;
    private final ContainerName bucket;
    private final Predicate<VersionListing.Version> wanted;
    private final Optional<String> onlyKey;
    private final SequencedMap<ObjectKey, List<VersionListing.Version>> pending = new LinkedHashMap<>();
    private @Nullable VersionListRequest next;
    private String position;

    private VersionScan(ObjectStore store, ContainerName bucket, VersionListRequest first, Optional<String> onlyKey,
            Predicate<VersionListing.Version> wanted) {
        this.store = store;
        this.bucket = bucket;
        this.next = first;
        this.position = first.afterKey();
        this.onlyKey = onlyKey;
        this.wanted = wanted;
    }

    /** @param after the key to continue behind; empty for the beginning */
    public static VersionScan below(ObjectStore store, ContainerName bucket, String prefix, String after,
            Predicate<VersionListing.Version> wanted) {
        return new VersionScan(store, bucket,
                new VersionListRequest(prefix, "", after, Optional.empty(), FIRST_PAGE_SIZE),
                Optional.empty(), wanted);
    }

    /** Leaves out the subfolders. */
    public static VersionScan inFolder(ObjectStore store, ContainerName bucket, String prefix, String after,
            Predicate<VersionListing.Version> wanted) {
        return new VersionScan(store, bucket,
                new VersionListRequest(prefix, "/", after, Optional.empty(), FIRST_PAGE_SIZE),
                Optional.empty(), wanted);
    }

    public static VersionScan ofKey(ObjectStore store, ContainerName bucket, String key,
            Predicate<VersionListing.Version> wanted) {
        return new VersionScan(store, bucket, new VersionListRequest(key, "", "", Optional.empty(), FIRST_PAGE_SIZE),
                Optional.of(key), wanted);
    }

    public boolean hasNext() {
        return next != null;
    }

    /** Returns the wanted versions of the next keys, newest first within a key. A page may be empty, though more follow. */
    public List<List<VersionListing.Version>> nextPage() throws ObjectStoreException {
        VersionListRequest request = Objects.requireNonNull(next);
        VersionListing page = store.listVersions(CONTEXT, bucket, request);
        for (VersionListing.Entry entry : page.entries()) {
            if (entry instanceof VersionListing.Version version && isInScope(version.key().value())
                    && wanted.test(version)) {
                pending.computeIfAbsent(version.key(), _ -> new ArrayList<>()).add(version);
            }
        }
        Optional<String> last = page.nextKey().filter(this::isInScope);
        next = last.map(key -> new VersionListRequest(request.prefix(), request.delimiter(), key, page.nextVersion(),
                page.nextPosition(), Math.min(ListRequest.MAX_LIMIT, 16 * request.limit()))).orElse(null);
        page.entries().reversed().stream().map(entry -> entry.key().value())
                .filter(key -> !last.equals(Optional.of(key)))
                .findFirst().ifPresent(key -> position = key);
        List<List<VersionListing.Version>> whole = new ArrayList<>();
        while (!pending.isEmpty() && !last.equals(Optional.of(pending.firstEntry().getKey().value()))) {
            whole.add(pending.pollFirstEntry().getValue());
        }
        return whole;
    }

    /** Reads on until it knows whether a wanted version is left. */
    public boolean isEmpty() throws ObjectStoreException {
        while (hasNext()) {
            if (!nextPage().isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the key behind which another scan would continue this one. */
    public String position() {
        return position;
    }

    private boolean isInScope(String key) {
        return onlyKey.map(key::equals).orElse(true);
    }
}
