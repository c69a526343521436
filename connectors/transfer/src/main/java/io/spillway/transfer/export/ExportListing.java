package io.spillway.transfer.export;

import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BucketAsOf;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.Bucket;

/** Lists the objects of an export in pages: all under its prefix, or one file or folder there. */
public final class ExportListing {
    private final Bucket bucket;
    private final String folder;
    /** A listing starts behind a key, so the named file and the folder's own object are looked up. */
    private List<String> exactNames;
    private Optional<String> next;

    /**
     * @param path the only file or folder to list; empty for all
     * @param after the last name that is done; empty for the beginning
     */
    public ExportListing(Bucket bucket, TransferRequest request, String path, String after) {
        this.bucket = bucket;
        // The object whose key is the prefix represents the export's folder, and is skipped.
        exactNames = Stream.of(path, path + "/").filter(name -> !path.isEmpty() && name.length() > after.length())
                .toList();
        folder = request.prefix() + (path.isEmpty() ? "" : path + "/");
        next = Optional.of(exactNames.isEmpty() ? request.prefix() + after : folder);
    }

    boolean hasNext() {
        return next.isPresent();
    }

    /** Returns the next keys in order. The object is empty if it was there at the export's moment, and is gone. */
    public SequencedMap<ObjectKey, Optional<ObjectStat>> nextPage() throws ObjectStoreException {
        SequencedMap<ObjectKey, Optional<ObjectStat>> page = new TreeMap<>();
        for (ObjectKey key : exactNames.stream().flatMap(name -> bucket.key(name).stream()).toList()) {
            bucket.current(key).ifPresent(object -> page.put(key, Optional.of(object)));
        }
        exactNames = List.of();
        BucketAsOf.Page listing = bucket.list(next.orElseThrow());
        listing.objects().stream().filter(object -> object.ref().key().value().startsWith(folder))
                .forEach(object -> page.put(object.ref().key(), Optional.of(object)));
        listing.gone().forEach(key -> page.put(key, Optional.empty()));
        next = listing.next().filter(key -> key.startsWith(folder));
        return page;
    }
}
