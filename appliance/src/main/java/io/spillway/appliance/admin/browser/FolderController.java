package io.spillway.appliance.admin.browser;

import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.S3Answer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.BucketController;
import io.spillway.appliance.admin.Connections;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.admin.TenantFilter;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.gateway.s3.auth.UrlPresigner.Request;
import io.spillway.tiering.status.BucketIndex;
import io.spillway.tiering.status.ObjectHistory;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNullElse;

/** Lists, searches, downloads and deletes by prefix. */
@Controller(TenantFilter.ROUTE_PREFIX)
@ExecuteOn(TaskExecutors.BLOCKING)
public class FolderController {
    private static final int PAGE_SIZE = 100;
    /** A batch of the longest keys stays below the gateway's limit on a document. */
    private static final int DELETE_BATCH = 250;

    /** Objects that a quick count reads for all folders of a page together, so that browsing stays fast. */
    private static final long QUICK_COUNT = 20_000;
    /** Each takes about 500 bytes of memory until the archive ends. */
    private static final int MAX_ARCHIVED = 20_000;

    private final Clock clock;
    private final Connections connections;
    /** A download mostly waits for its client, and takes up to 10 MB meanwhile. */
    private final ScanSlots downloadSlots = new ScanSlots("download", 16);
    private final S3Relay relay;
    private final ObjectHistory history;
    /** A scan occupies a core. */
    private final ScanSlots scans = new ScanSlots("search", 2);

    FolderController(S3Relay relay, ObjectHistory history, Connections connections, Clock clock) {
        this.connections = connections;
        this.clock = clock;
        this.relay = relay;
        this.history = history;
    }

    /**
     * The objects to delete. With {@code versions}, all their versions and delete markers are deleted permanently. With
     * {@code ifVersioned}, an object is deleted only while versioning is enabled.
     */
    @Serdeable
    public record PrefixDeletion(@Nullable String bucket, @Nullable String prefix, @Nullable Boolean versions,
            @Nullable Boolean ifVersioned, @Nullable String cursor) {}

    /**
     * Lists one page under a prefix.
     *
     * @param view {@code folder} or {@code versions} for one level; {@code name}, {@code largest}, {@code smallest},
     *     {@code newest} or {@code oldest} for all levels in that order
     * @param search text that the keys must contain, or {@code tag:KEY[=VALUE]}, in the views of all levels
     * @param sizes of folders: {@code quick} counts 20,000 objects, and {@code full} counts for up to 100 seconds
     */
    @Get("/objects")
    @Needs(Role.VIEWER)
    FolderAnswer list(HttpRequest<?> caller, @QueryValue String bucket, @Nullable @QueryValue String prefix,
            @QueryValue(defaultValue = "folder") String view, @Nullable @QueryValue String search,
            @Nullable @QueryValue String cursor, @Nullable @QueryValue String sizes,
            @QueryValue(defaultValue = "100") int limit)
            throws ObjectStoreException {
        boolean versions = view.equals("versions");
        boolean tenant = TenantFilter.tenantKey(caller).isPresent();
        var request = new ListRequest(requireNonNullElse(prefix, ""), versions || view.equals("folder") ? "/" : "",
                requireNonNullElse(cursor, ""), Math.max(1, limit));
        BucketIndex index = authorisedIndex(caller, bucket, request, versions);
        BucketIndex.Page page = switch (view) {
            case "folder" -> index.objects(request);
            case "versions" -> index.versions(request);
            case "name", "largest", "smallest", "newest", "oldest" ->
                scan(caller, index, request,
                        requireNonNullElse(search, ""), view);
            default -> throw new IllegalArgumentException(
                    "the view must be folder, versions, name, largest, smallest, newest or oldest");
        };
        List<FolderAnswer.FolderEntry> objects = new ArrayList<>();
        for (BucketIndex.Row row : page.rows()) {
            objects.add(new FolderAnswer.FolderEntry(row.key().value(), row.version(), row.latest(),
                    row.stat().map(ObjectStat::size).orElse(null), row.modified(),
                    row.stat().map(ObjectStat::storageClass).orElse(""), row.stat().map(ObjectStat::etag).orElse(null),
                    tenant || versions || limit > PAGE_SIZE
                            ? null
                            : history.locate(index, row.key()).map(BucketController::toAnswer).orElse(null)));
        }
        ObjectHistory.Keeping keeping = history.keeping(index);
        return new FolderAnswer(index.bucket().account().value(),
                index.bucket().storagePolicy().map(Object::toString).orElse(null), page.folders(), objects,
                page.cursor(),
                sizes == null || versions || page.folders().isEmpty()
                        || !mayGet(caller, bucket,
                                "list-type=2&encoding-type=url&max-keys=1&prefix="
                                        + AdminClient.encode(request.prefix()))
                                                ? null
                                                : computeFolderSizes(caller, index, page.folders(), sizes),
                new FolderAnswer.Keeping(keeping.versioning().name().toLowerCase(Locale.ROOT), keeping.objectLock(),
                        keeping.history().toSeconds(), keeping.versionsExpire()));
    }

    private Map<String, FolderAnswer.FolderSize> computeFolderSizes(HttpRequest<?> caller, BucketIndex index,
            List<String> folders,
            String depth) throws ObjectStoreException {
        Optional<AccountName> tenant = TenantFilter.tenantKey(caller).map(AccessKey::account);
        boolean full = depth.equals("full");
        if (full) {
            scans.acquire(tenant);
        } else if (!depth.equals("quick")) {
            throw new IllegalArgumentException("sizes must be quick or full");
        }
        try {
            Instant deadline = clock.instant().plus(BucketIndex.SCAN_TIMEOUT);
            long left = full ? Long.MAX_VALUE : QUICK_COUNT;
            Map<String, FolderAnswer.FolderSize> sizes = new HashMap<>();
            for (String folder : folders) {
                ObjectHistory.Total total = history.total(index, folder, left / (folders.size() - sizes.size()),
                        deadline);
                left -= total.objects();
                Map<String, Long> locations = new TreeMap<>(total.bytes());
                if (total.lostBytes() > 0) {
                    locations.put(FolderAnswer.FolderSize.LOST, total.lostBytes());
                }
                sizes.put(folder,
                        new FolderAnswer.FolderSize(total.objects(),
                                locations.values().stream().mapToLong(Long::longValue).sum(),
                                tenant.isPresent() ? Map.of() : locations, total.complete()));
            }
            return sizes;
        } finally {
            if (full) {
                scans.release(tenant);
            }
        }
    }

    /**
     * Objects and folders by their full names. They all begin with {@code prefix}, which the archive's names leave out.
     */
    @Serdeable
    public record ArchiveRequest(@Nullable String bucket, @Nullable String prefix, @Nullable List<String> keys,
            @Nullable List<String> folders) {}

    /**
     * Streams up to 20,000 current objects as a ZIP file. If one cannot be read, the connection breaks and the file has
     * no directory.
     */
    @Post(value = "/endpoint/archives", produces = {"application/zip", MediaType.APPLICATION_JSON})
    @Needs(Role.OPERATOR)
    HttpResponse<InputStream> archive(HttpRequest<?> caller, @Body ArchiveRequest wanted)
            throws ObjectStoreException, IOException {
        ContainerName bucket = RequestNamespace.qualifyBucket(wanted.bucket());
        String prefix = requireNonNullElse(wanted.prefix(), "");
        AccountName owner = history.index(bucket).bucket().account();
        AccessKey signer = TenantFilter.tenantKey(caller).orElseGet(
                () -> relay.keyOf(owner, Action.READ_OBJECT, new Resource.PrefixResource(owner, bucket, prefix)));
        Optional<AccountName> tenant = TenantFilter.tenantKey(caller).map(AccessKey::account);
        downloadSlots.acquire(tenant);
        ZipDownload zip;
        try {
            zip = new ZipDownload(prefix, selectedKeys(caller, bucket.value(), prefix, wanted).iterator(),
                    key -> relay.open(caller, signer, bucket + "/" + key), () -> downloadSlots.release(tenant));
        } catch (ObjectStoreException | IOException | RuntimeException e) {
            downloadSlots.release(tenant);
            throw e;
        }
        // The connection holds on to the download, so it is not reused.
        connections.closeWith(caller.getRemoteAddress(), zip);
        return HttpResponse.<InputStream>ok(zip).contentType("application/zip").header("Connection", "close");
    }

    private Set<String> selectedKeys(HttpRequest<?> caller, String bucket, String prefix, ArchiveRequest wanted)
            throws ObjectStoreException {
        Set<String> keys = new TreeSet<>(requireNonNullElse(wanted.keys(), List.of()));
        for (String folder : new TreeSet<>(requireNonNullElse(wanted.folders(), List.<String>of()))) {
            String cursor = "";
            do {
                var request = new ListRequest(folder, "", cursor, ListRequest.MAX_LIMIT);
                BucketIndex.Page page = authorisedIndex(caller, bucket, request, /* versions= */ false)
                        .objects(request);
                page.rows().forEach(row -> keys.add(row.key().value()));
                cursor = page.cursor();
            } while (!cursor.isEmpty() && keys.size() <= MAX_ARCHIVED);
            if (keys.size() > MAX_ARCHIVED) {
                break;
            }
        }
        if (keys.size() > MAX_ARCHIVED) {
            throw new IllegalArgumentException("a ZIP download holds at most " + Plural.count(MAX_ARCHIVED, "object")
                    + "; select fewer, or use: aws s3 sync");
        }
        if (keys.isEmpty() || keys.stream().anyMatch(key -> key.isEmpty() || !key.startsWith(prefix))) {
            throw new IllegalArgumentException("select at least one object, and none outside the prefix");
        }
        return keys;
    }

    private BucketIndex.Page scan(HttpRequest<?> caller, BucketIndex index, ListRequest request, String text,
            String order) throws ObjectStoreException {
        Optional<AccountName> tenant = TenantFilter.tenantKey(caller).map(AccessKey::account);
        // Key order without a filter reads only its own page, so an export never waits for a slot.
        boolean needsSlot = !text.isEmpty() || !order.equals("name");
        if (needsSlot) {
            scans.acquire(tenant);
        }
        try {
            return index.search(request, text, BucketIndex.Order.valueOf(order.toUpperCase(Locale.ROOT)),
                    key -> mayGet(caller, index.bucket().name() + "/" + key, "tagging"));
        } catch (TimeoutException e) {
            throw new HttpStatusException(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        } finally {
            if (needsSlot) {
                scans.release(tenant);
            }
        }
    }

    /** The permission to list one level reveals neither tags nor the levels below. */
    private boolean mayGet(HttpRequest<?> caller, String path, String query) {
        try {
            TenantFilter.tenantKey(caller)
                    .ifPresent(key -> relay.send(caller, key, new Request("GET", path, query, Map.of()), ""));
            return true;
        } catch (HttpStatusException e) {
            if (e.getStatus() == HttpStatus.FORBIDDEN || e.getStatus() == HttpStatus.NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Deletes the next 250 objects under a prefix. If only some are deleted, the status is 207 and {@code error} names
     * the first refusal.
     */
    @Post("/deletions")
    @Needs(Role.OPERATOR)
    HttpResponse<S3Answer.DeletedBatch> delete(HttpRequest<?> caller, @Body PrefixDeletion wanted)
            throws ObjectStoreException {
        if (wanted.prefix() == null || wanted.prefix().isEmpty()) {
            throw new IllegalArgumentException("name the prefix to delete");
        }
        boolean versions = requireNonNullElse(wanted.versions(), false);
        String bucket = requireNonNullElse(wanted.bucket(), "");
        var request = new ListRequest(wanted.prefix(), "", requireNonNullElse(wanted.cursor(), ""), DELETE_BATCH);
        BucketIndex index = authorisedIndex(caller, bucket, request, versions);
        AccountName owner = index.bucket().account();
        AccessKey key = TenantFilter.tenantKey(caller).orElseGet(() -> relay.keyOf(owner, Action.WRITE_OBJECT,
                new Resource.PrefixResource(owner, index.bucket().name(), request.prefix())));
        BucketIndex.Page page = versions ? index.versions(request) : index.objects(request);
        var headers = Map.of("x-spillway-if-versioned", requireNonNullElse(wanted.ifVersioned(), false).toString());
        StringBuilder batch = new StringBuilder();
        int deleted = 0;
        try {
            for (BucketIndex.Row row : page.rows()) {
                String name = row.key().value();
                if (name.chars().anyMatch(c -> Character.isISOControl(c) || c >= 0xfffe)) {
                    // XML cannot carry these characters unchanged.
                    relay.send(caller, key, new Request("DELETE", bucket + "/" + name,
                            versions ? "versionId=" + row.version() : "", headers), "");
                    deleted++;
                } else {
                    batch.append("<Object>").append(S3Answer.element("Key", name))
                            .append(versions ? S3Answer.element("VersionId", row.version()) : "").append("</Object>");
                }
            }
            if (!batch.isEmpty()) {
                S3Answer result = relay.exchange(caller, key, new Request("POST", bucket, "delete", headers),
                        "<Delete><Quiet>true</Quiet>" + batch + "</Delete>");
                deleted = page.rows().size() - result.texts("Code").size();
                S3Relay.requireNoError(result);
            }
        } catch (HttpStatusException e) {
            if (deleted == 0) {
                throw e;
            }
            return HttpResponse.status(HttpStatus.MULTI_STATUS)
                    .body(new S3Answer.DeletedBatch(deleted, "", e.getMessage()));
        }
        return HttpResponse.ok(new S3Answer.DeletedBatch(deleted, page.cursor(), null));
    }

    /** A tenant reads the index only if the gateway allows it the same listing. */
    private BucketIndex authorisedIndex(HttpRequest<?> caller, String bucket, ListRequest request, boolean versions)
            throws ObjectStoreException {
        BucketIndex index = history.index(RequestNamespace.qualifyBucket(bucket));
        String query = (versions ? "versions" : "list-type=2") + "&encoding-type=url&max-keys=1&prefix="
                + AdminClient.encode(request.prefix()) + (request.delimiter().isEmpty() ? "" : "&delimiter=%2F");
        TenantFilter.tenantKey(caller)
                .ifPresent(key -> relay.send(caller, key, new Request("GET", bucket, query, Map.of()), ""));
        return index;
    }

    @Error
    HttpResponse<ErrorAnswer> invalid(IllegalArgumentException e) {
        return HttpResponse.badRequest(new ErrorAnswer(String.valueOf(e.getMessage())));
    }
}
