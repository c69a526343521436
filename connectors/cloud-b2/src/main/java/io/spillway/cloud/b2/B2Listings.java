package io.spillway.cloud.b2;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.client.structures.B2ListFileVersionsRequest;
import com.backblaze.b2.client.structures.B2ListUnfinishedLargeFilesRequest;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.UploadJournal.UploadId;

/**
 * Lists B2 file versions and uploads. B2 sorts versions by key, with unfinished files among them, but uploads by start
 * time. A page ends at a key boundary where possible, so that the cursor does not depend on a deleted version.
 */
final class B2Listings {
    /** B2 bills a larger page as several calls. */
    private static final int MAX_VERSIONS_PER_CALL = 1000;
    private static final int MAX_UPLOADS_PER_CALL = 100;
    /**
     * Three extra items are requested: the one at the cursor, one to detect a next page, and one to stop the SDK from
     * prefetching.
     */
    private static final int EXTRA_ITEMS = 3;
    private static final Comparator<UploadListing.Open> BY_KEY = Comparator
            .comparing((UploadListing.Open open) -> open.upload().key()).thenComparing(open -> open.upload().id());

    private final B2BucketContext context;

    B2Listings(B2BucketContext context) {
        this.context = context;
    }

    /** Whether a version has bytes: no hide marker, no folder, none that is only begun. */
    static boolean isContent(B2FileVersion file) {
        return !file.isHide() && !file.isStart() && !file.isFolder();
    }

    Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        Listing.requireLimit(limit);
        return switch (after) {
            case ListCursor.Start _ -> page(prefix, limit, _ -> {}, after);
            case ListCursor.AfterKey key ->
                page(prefix, limit, request -> request.setStartFileName(context.fileName(key.key())), after);
            case ListCursor.AfterItem item -> afterItem(prefix, limit, item);
        };
    }

    /** If B2 rejects the cursor's version because it was deleted, lists that key again from its start. */
    private Listing afterItem(String prefix, int limit, ListCursor.AfterItem item) throws CloudException {
        String file = context.fileName(item.key());
        try {
            return page(prefix, limit, request -> request.setStart(file, item.id()), item);
        } catch (CloudException e) {
            if (B2Exceptions.isBadRequest(e)) {
                return page(prefix, limit, request -> request.setStartFileName(file), item);
            }
            throw e;
        }
    }

    private Listing page(String prefix, int limit, Consumer<B2ListFileVersionsRequest.Builder> start, ListCursor passed)
            throws CloudException {
        int maxItems = Math.min(limit, MAX_VERSIONS_PER_CALL - EXTRA_ITEMS);
        B2ListFileVersionsRequest.Builder request = B2ListFileVersionsRequest.builder(context.bucketId())
                .setPrefix(context.target().prefix() + prefix).setMaxFileCount(maxItems + EXTRA_ITEMS);
        start.accept(request);
        return page(context.call("listing the versions of bucket " + context.bucket(), B2Exceptions.Effect.NONE,
                () -> collectItems(context.client().fileVersions(request.build()).iterator(), passed, maxItems + 1)),
                maxItems);
    }

    private List<Listing.Item> collectItems(Iterator<B2FileVersion> files, ListCursor after, int maxItems) {
        List<Listing.Item> items = new ArrayList<>();
        while (items.size() < maxItems && files.hasNext()) {
            B2FileVersion file = files.next();
            if (!isAtCursor(file, after)) {
                item(file).ifPresent(items::add);
            }
        }
        return items;
    }

    private boolean isAtCursor(B2FileVersion file, ListCursor after) {
        return switch (after) {
            case ListCursor.Start _ -> false;
            case ListCursor.AfterKey key -> file.getFileName().equals(context.fileName(key.key()));
            case ListCursor.AfterItem item -> item.id().equals(file.getFileId());
        };
    }

    private Optional<Listing.Item> item(B2FileVersion file) {
        if (file.isStart() || file.isFolder()) {
            return Optional.empty();
        }
        Instant time = Instant.ofEpochMilli(file.getUploadTimestamp());
        return context.key(file.getFileName()).map(key -> {
            ExactRef ref = new ExactRef(key, new Generation.Version(file.getFileId()));
            return file.isHide()
                    ? new Listing.Marker(ref, time)
                    : new Listing.Stored(ref, file.getContentLength(), time);
        });
    }

    /** Builds a page. An item beyond the page size means that another page follows. */
    private static Listing page(List<Listing.Item> items, int maxItems) {
        if (items.size() <= maxItems) {
            return new Listing(items, Optional.empty());
        }
        List<Listing.Item> page = items.subList(0, maxItems);
        CloudKey cut = items.getLast().key();
        List<Listing.Item> whole = page.stream().filter(item -> !item.key().equals(cut)).toList();
        if (!whole.isEmpty()) {
            return new Listing(whole, Optional.of(new ListCursor.AfterKey(whole.getLast().key())));
        }
        return new Listing(page, Optional.of(new ListCursor.AfterItem(cut, id(page.getLast()))));
    }

    private static String id(Listing.Item item) {
        ExactRef ref = switch (item) {
            case Listing.Stored stored -> stored.ref();
            case Listing.Marker marker -> marker.ref();
        };
        return ((Generation.Version) ref.generation()).id();
    }

    /** Scans all unfinished uploads, and keeps one page of them in key order. */
    UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        Listing.requireLimit(limit);
        String bucketId = context.bucketId();
        TreeSet<UploadListing.Open> first = context.call("listing the uploads of bucket " + context.bucket(),
                B2Exceptions.Effect.NONE, () -> {
                    TreeSet<UploadListing.Open> kept = new TreeSet<>(BY_KEY);
                    for (B2FileVersion file : context.client().unfinishedLargeFiles(
                            B2ListUnfinishedLargeFilesRequest.builder(bucketId).setMaxFileCount(MAX_UPLOADS_PER_CALL)
                                    .setNamePrefix(context.target().prefix() + prefix).build())) {
                        toOpenUpload(file).filter(open -> Listing.isAfter(open.upload(), after)).ifPresent(kept::add);
                        if (kept.size() > limit + 1) {
                            kept.pollLast();
                        }
                    }
                    return kept;
                });
        if (first.size() <= limit) {
            return new UploadListing(List.copyOf(first), Optional.empty());
        }
        first.pollLast();
        UploadId last = first.last().upload();
        return new UploadListing(List.copyOf(first), Optional.of(new ListCursor.AfterItem(last.key(), last.id())));
    }

    private Optional<UploadListing.Open> toOpenUpload(B2FileVersion file) {
        return context.key(file.getFileName()).map(key -> new UploadListing.Open(new UploadId(key, file.getFileId()),
                Instant.ofEpochMilli(file.getUploadTimestamp())));
    }
}
