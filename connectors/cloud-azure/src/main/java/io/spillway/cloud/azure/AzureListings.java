package io.spillway.cloud.azure;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.rest.PagedIterable;
import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobItemProperties;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.ListBlobsOptions;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.azure.AzureExceptions.Effect;

/** Lists blobs with their previous versions, which an attacker, a mistake or an interrupted delete may have left. */
record AzureListings(AzureContainer container) {
    private static final int VERSION_PAGE_SIZE = 16;

    Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        Listing.requireLimit(limit);
        return AzureExceptions.call(container.describeOperation("listing", prefix), Effect.NONE, () -> page(prefix,
                after, limit));
    }

    private Listing page(String prefix, ListCursor after, int limit) {
        String from = switch (after) {
            case ListCursor.Start _ -> "";
            case ListCursor.AfterKey last -> last.key().value();
            case ListCursor.AfterItem last -> last.key().value();
        };
        String below = after instanceof ListCursor.AfterItem last ? last.id() : "";
        List<BlobItem> found = new ArrayList<>();
        for (BlobItem item : items(prefix, from, limit + VERSION_PAGE_SIZE)) {
            // Azure gives a name's oldest version first, so a page needs all of them.
            if (found.size() > limit && !item.getName().equals(found.getLast().getName())) {
                break;
            }
            int order = name(item).compareTo(from);
            if ((order > 0 || order == 0 && versionSortKey(item).compareTo(below) < 0)
                    && isOurs(item, prefix)) {
                found.add(item);
            }
        }
        found.sort(
                Comparator.comparing(BlobItem::getName).thenComparing(AzureListings::versionSortKey,
                        Comparator.reverseOrder()));
        List<BlobItem> page = found.subList(0, Math.min(limit, found.size()));
        return new Listing(page.stream().map(this::toListingItem).toList(), found.size() > limit
                ? Optional.of(new ListCursor.AfterItem(new CloudKey(name(page.getLast())),
                        versionSortKey(page.getLast())))
                : Optional.empty());
    }

    /** Lists a blob's previous versions, which exist only if the account has or had versioning. */
    List<BlobItem> previousVersions(CloudKey key) throws CloudException {
        return AzureExceptions.call(container.describeOperation("listing the versions of", key), Effect.NONE,
                () -> items(key.value(), "", VERSION_PAGE_SIZE).stream().takeWhile(item -> name(item)
                        .equals(key.value()))
                        .filter(item -> !isCurrent(item)).toList());
    }

    /** Returns until when a soft-deleted blob is sure to stay. Azure tells only the whole days that remain. */
    Optional<Instant> softDeletedUntil(CloudKey key) throws CloudException {
        var options = new ListBlobsOptions().setPrefix(container.prefix() + key).setMaxResultsPerPage(VERSION_PAGE_SIZE)
                .setDetails(new BlobListDetails().setRetrieveVersions(true).setRetrieveDeletedBlobs(true));
        return AzureExceptions.call(container.describeOperation("listing the deleted versions of", key), Effect.NONE,
                () -> {
                    for (var page : container.client().listBlobs(options, null).iterableByPage()) {
                        for (BlobItem item : page.getValue()) {
                            if (!name(item).equals(key.value())) {
                                return Optional.empty();
                            }
                            if (item.isDeleted()) {
                                Instant now = DateTimeFormatter.RFC_1123_DATE_TIME
                                        .parse(page.getHeaders().getValue(HttpHeaderName.DATE), Instant::from);
                                return Optional.of(now.plus(Duration.ofDays(
                                        Objects.requireNonNullElse(item.getProperties().getRemainingRetentionDays(),
                                                0))));
                            }
                        }
                    }
                    return Optional.empty();
                });
    }

    private PagedIterable<BlobItem> items(String prefix, String from, int pageSize) {
        var options = new ListBlobsOptions().setMaxResultsPerPage(pageSize).setDetails(
                new BlobListDetails().setRetrieveVersions(true).setRetrieveImmutabilityPolicy(true)
                        .setRetrieveLegalHold(true));
        if (!(container.prefix() + prefix).isEmpty()) {
            options.setPrefix(container.prefix() + prefix);
        }
        if (!from.isEmpty() && from.startsWith(prefix)) {
            options.setStartFrom(container.prefix() + from);
        }
        return container.client().listBlobs(options, null);
    }

    private String name(BlobItem item) {
        return item.getName().substring(container.prefix().length());
    }

    private boolean isOurs(BlobItem item, String prefix) {
        try {
            return !new CloudKey(name(item)).value().startsWith(AzureRestores.FOLDER)
                    || prefix.equals(AzureRestores.FOLDER);
        } catch (IllegalArgumentException _) {
            // Another program's name, such as a folder's.
            return false;
        }
    }

    /** Version IDs are timestamps. A blob without one is newer than all. */
    private static String versionSortKey(BlobItem item) {
        return Objects.requireNonNullElse(item.getVersionId(), "~");
    }

    private static boolean isCurrent(BlobItem item) {
        return item.getVersionId() == null || Boolean.TRUE.equals(item.isCurrentVersion());
    }

    static boolean wasLocked(BlobItem item) {
        return item.getProperties().getImmutabilityPolicy().getExpiryTime() != null
                || Boolean.TRUE.equals(item.getProperties().hasLegalHold());
    }

    static String etag(BlobItem item) {
        return AzureContainer.unquoted(item.getProperties().getETag());
    }

    private Listing.Item toListingItem(BlobItem item) {
        BlobItemProperties blob = item.getProperties();
        return new Listing.Stored(new ExactRef(new CloudKey(name(item)), new Generation.Tagged(etag(item))),
                blob.getContentLength(),
                blob.getLastModified().toInstant(), AccessTier.ARCHIVE.equals(blob.getAccessTier()));
    }
}
