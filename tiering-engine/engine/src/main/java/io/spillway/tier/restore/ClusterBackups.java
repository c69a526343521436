package io.spillway.tier.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.StoredBackups;

/**
 * One cluster's backups in a target, newest first.
 *
 * @param containers the backups of each container
 */
public record ClusterBackups(List<StoredBackups.Entry> namespace,
        Map<ContainerRef, List<StoredBackups.Entry>> containers) {
    private static final int PAGE_SIZE = 1000;

    public static ClusterBackups list(CloudReader target, ClusterId cluster) throws CloudException {
        List<StoredBackups.Entry> namespace = new ArrayList<>();
        Map<ContainerRef, List<StoredBackups.Entry>> containers = new LinkedHashMap<>();
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = target.list(BackupKeys.clusterPrefix(cluster), at.get(), PAGE_SIZE);
            for (Listing.Item item : page.items()) {
                // Ignore delete markers: in a versioned target, the backups behind them still exist.
                Optional<BackupName> name = BackupName.of(item.key());
                if (item instanceof Listing.Stored stored && name.isPresent()) {
                    StoredBackups.Entry copy = new StoredBackups.Entry(name.get(), stored.ref(), stored.length());
                    if (stored.key().value().startsWith(BackupKeys.namespaceFolder(cluster))) {
                        add(namespace, copy);
                    } else {
                        BackupKeys.container(stored.key()).ifPresent(
                                container -> add(containers.computeIfAbsent(container, _ -> new ArrayList<>()), copy));
                    }
                }
            }
            at = page.next();
        }
        Comparator<StoredBackups.Entry> newestFirst = Comparator.comparing(StoredBackups.Entry::name).reversed();
        namespace.sort(newestFirst);
        containers.values().forEach(copies -> copies.sort(newestFirst));
        return new ClusterBackups(namespace, containers);
    }

    /**
     * Versions of one key are listed newest first. The oldest is Spillway's own, and the others have overwritten it.
     */
    private static void add(List<StoredBackups.Entry> copies, StoredBackups.Entry copy) {
        if (!copies.isEmpty() && copies.getLast().ref().key().equals(copy.ref().key())) {
            copies.removeLast();
        }
        copies.add(copy);
    }

    public boolean isEmpty() {
        return namespace.isEmpty() && containers.isEmpty();
    }

    /** Returns the highest term among the backups. */
    long newestTerm() {
        long newest = namespace.stream().mapToLong(copy -> copy.name().term()).max().orElse(0);
        for (List<StoredBackups.Entry> copies : containers.values()) {
            newest = Math.max(newest, copies.getFirst().name().term());
        }
        return newest;
    }
}
