package io.spillway.tier.backup;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.tier.targets.Target;

/** Reads the listing of all buckets' backups in a target once, in the order of their references, a page at a time. */
final class BackupListing {
    private final Target target;
    private final ClusterId cluster;
    private final Set<ContainerRef> containersWithUploads;
    private final Deque<Listing.Item> page = new ArrayDeque<>();
    private Optional<ListCursor> nextCursor = Optional.of(ListCursor.START);

    BackupListing(Target target, ClusterId cluster) throws CloudException {
        this.target = target;
        this.cluster = cluster;
        this.containersWithUploads = target.openUploads(BackupKeys.clusterPrefix(cluster)).stream()
                .flatMap(open -> BackupKeys.container(open.upload().key()).stream()).collect(Collectors.toSet());
    }

    boolean hasOpenUpload(ContainerRef container) {
        return containersWithUploads.contains(container);
    }

    /** Skips the buckets before this one. */
    StoredBackups advanceTo(ContainerRef container) throws CloudException {
        String folder = BackupKeys.folder(cluster, container);
        List<StoredBackups.Entry> found = new ArrayList<>();
        while (hasMore()) {
            String key = page.getFirst().key().value();
            if (key.startsWith(folder)) {
                StoredBackups.Entry.of(page.getFirst()).ifPresent(found::add);
            } else if (key.compareTo(folder) > 0) {
                break;
            }
            page.removeFirst();
        }
        return new StoredBackups(found);
    }

    private boolean hasMore() throws CloudException {
        while (page.isEmpty() && nextCursor.isPresent()) {
            Listing listing = target.store().list(BackupKeys.clusterPrefix(cluster), nextCursor.get(),
                    CloudRemover.MAX_DELETES);
            page.addAll(listing.items());
            nextCursor = listing.next();
        }
        return !page.isEmpty();
    }
}
