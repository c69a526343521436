package io.spillway.appliance.admin.browser;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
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
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.admin.TenantFilter;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.auth.PresignedAddress.Request;
import io.spillway.tiering.status.BucketIndex;
import io.spillway.tiering.status.ObjectHistory;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNullElse;

/** Lists, searches and deletes by prefix. */
@Controller(TenantFilter.ROUTES)
@ExecuteOn(TaskExecutors.BLOCKING)
public class FolderController {
    private static final int PAGE = 100;
    /** A batch of the longest keys stays below the gateway's limit on a document. */
    private static final int DELETE_BATCH = 250;

    private final S3Relay relay;
    private final ObjectHistory history;
    private final ScanSlots scans = new ScanSlots();

    FolderController(S3Relay relay, ObjectHistory history) {
        this.relay = relay;
        this.history = history;
    }

    /** The objects to delete. With {@code versions}, all their versions and delete markers are deleted permanently. */
    @Serdeable
    public record PrefixDeletion(@Nullable String bucket, @Nullable String prefix, @Nullable Boolean versions,
            @Nullable String cursor) {}

    /**
     * Lists one page under a prefix.
     *
     * @param view {@code folder} or {@code versions} for one level; {@code name}, {@code largest}, {@code smallest}, {@code newest} or {@code oldest} for all levels in that order
     * @param search text that the keys must contain, or {@code tag:KEY[=VALUE]}, in the views of all levels
     */
    @Get("/objects")
    @Needs(Role.VIEWER)
    FolderAnswer list(HttpRequest<?> caller, @QueryValue String bucket, @Nullable @QueryValue String prefix,
            @QueryValue(defaultValue = "folder") String view, @Nullable @QueryValue String search,
            @Nullable @QueryValue String cursor, @QueryValue(defaultValue = "100") int limit)
            throws ObjectStoreException {
        boolean versions = view.equals("versions");
        boolean tenant = TenantFilter.tenant(caller).isPresent();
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
                    tenant || versions || limit > PAGE
                            ? null
                            : history.locate(index, row.key()).map(BucketController::answer).orElse(null)));
        }
        return new FolderAnswer(index.bucket().account().value(),
                index.bucket().storagePolicy().map(Object::toString).orElse(null), page.folders(), objects,
                page.cursor());
    }

    private BucketIndex.Page scan(HttpRequest<?> caller, BucketIndex index, ListRequest request, String text,
            String order) throws ObjectStoreException {
        Optional<AccountName> tenant = TenantFilter.tenant(caller).map(AccessKey::account);
        // Key order without a filter reads only its own page, so an export never waits for a slot.
        boolean needsSlot = !text.isEmpty() || !order.equals("name");
        if (needsSlot) {
            scans.acquire(tenant);
        }
        try {
            return index.search(request, text, BucketIndex.Order.valueOf(order.toUpperCase(Locale.ROOT)),
                    key -> mayReadTags(caller, index.bucket().name() + "/" + key));
        } catch (TimeoutException e) {
            throw new HttpStatusException(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        } finally {
            if (needsSlot) {
                scans.release(tenant);
            }
        }
    }

    /** The permission to list does not reveal tags. */
    private boolean mayReadTags(HttpRequest<?> caller, String path) {
        try {
            TenantFilter.tenant(caller)
                    .ifPresent(key -> relay.send(caller, key, new Request("GET", path, "tagging", Map.of()), ""));
            return true;
        } catch (HttpStatusException e) {
            if (e.getStatus() == HttpStatus.FORBIDDEN || e.getStatus() == HttpStatus.NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    /** Deletes the next 250 objects under a prefix. If only some are deleted, the status is 207 and {@code error} names the first refusal. */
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
        AccessKey key = TenantFilter.tenant(caller).orElseGet(() -> relay.keyOf(owner, Action.WRITE_OBJECT,
                new Resource.PrefixResource(owner, index.bucket().name(), request.prefix())));
        BucketIndex.Page page = versions ? index.versions(request) : index.objects(request);
        StringBuilder batch = new StringBuilder();
        int deleted = 0;
        try {
            for (BucketIndex.Row row : page.rows()) {
                String name = row.key().value();
                if (name.chars().anyMatch(c -> Character.isISOControl(c) || c >= 0xfffe)) {
                    // XML cannot carry these characters unchanged.
                    relay.send(caller, key, new Request("DELETE", bucket + "/" + name,
                            versions ? "versionId=" + row.version() : "", Map.of()), "");
                    deleted++;
                } else {
                    batch.append("<Object>").append(S3Answer.element("Key", name))
                            .append(versions ? S3Answer.element("VersionId", row.version()) : "").append("</Object>");
                }
            }
            if (!batch.isEmpty()) {
                S3Answer result = relay.exchange(caller, key, new Request("POST", bucket, "delete", Map.of()),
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
        BucketIndex index = history.index(RequestNamespace.bucket(bucket));
        String query = (versions ? "versions" : "list-type=2") + "&encoding-type=url&max-keys=1&prefix="
                + AdminClient.encode(request.prefix()) + (request.delimiter().isEmpty() ? "" : "&delimiter=%2F");
        TenantFilter.tenant(caller)
                .ifPresent(key -> relay.send(caller, key, new Request("GET", bucket, query, Map.of()), ""));
        return index;
    }

    @Error
    HttpResponse<ErrorAnswer> invalid(IllegalArgumentException e) {
        return HttpResponse.badRequest(new ErrorAnswer(String.valueOf(e.getMessage())));
    }
}
