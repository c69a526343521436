package io.spillway.transfer.export;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.Bucket;

/** Lists the objects of an export in pages: all under its prefix, or the file or folder that a put-back names. */
final class ExportListing {
    private final Bucket bucket;
    private final String folder;
    /** A listing starts behind a key, so the named file and the folder's own object are looked up. */
    private List<String> exactNames;
    private Optional<String> next;

    /** @param after the last name that is done; empty for the beginning */
    ExportListing(Bucket bucket, TransferRequest request, String after) {
        this.bucket = bucket;
        String path = request.putBackPath().orElse("");
        // The object whose key is the prefix represents the export's folder, and is skipped.
        exactNames = Stream.of(path, path + "/").filter(name -> !path.isEmpty() && name.length() > after.length())
                .toList();
        folder = request.prefix() + (path.isEmpty() ? "" : path + "/");
        next = Optional.of(exactNames.isEmpty() ? request.prefix() + after : folder);
    }

    boolean hasNext() {
        return next.isPresent();
    }

    List<ObjectStat> nextPage() throws ObjectStoreException {
        List<ObjectStat> page = new ArrayList<>();
        for (ObjectKey key : exactNames.stream().flatMap(name -> bucket.key(name).stream()).toList()) {
            bucket.current(key).ifPresent(page::add);
        }
        exactNames = List.of();
        Listing listing = bucket.list(next.orElseThrow());
        listing.objects().stream().filter(object -> object.ref().key().value().startsWith(folder)).forEach(page::add);
        next = listing.next().filter(key -> key.startsWith(folder));
        return page;
    }
}
