package io.spillway.cloud.directory;

import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;

/** Cuts a whole list of uploads to a page. */
final class UploadPaging {
    private UploadPaging() {}

    static UploadListing page(List<UploadListing.Open> sorted, String prefix, ListCursor after, int limit) {
        List<UploadListing.Open> wanted = sorted.stream()
                .filter(open -> open.upload().key().value().startsWith(prefix) && Listing.isAfter(open.upload(), after))
                .limit(limit + 1L).toList();
        if (wanted.size() <= limit) {
            return new UploadListing(wanted, Optional.empty());
        }
        UploadListing.Open last = wanted.get(limit - 1);
        return new UploadListing(wanted.subList(0, limit),
                Optional.of(new ListCursor.AfterItem(last.upload().key(), last.upload().id())));
    }
}
