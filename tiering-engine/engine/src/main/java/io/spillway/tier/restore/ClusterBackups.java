package io.spillway.tier.restore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.tier.backup.BackgroundRequest;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.StoredBackups;

/**
 * One cluster's backups in a target, newest first.
 *
 * @param containers the backups of each container
 */
public record ClusterBackups(List<StoredBackups.Entry> namespace,
        Map<ContainerRef, List<StoredBackups.Entry>> containers) {
    private static final int PAGE_SIZE = 1000;
    /** Beyond this many folders, one listing of all backups takes fewer requests. */
    private static final int MAX_FOLDER_LISTINGS = 32;

    public static ClusterBackups list(CloudReader target, ClusterId cluster) throws CloudException {
        return of(cluster, target.listAll(BackupKeys.clusterPrefix(cluster), PAGE_SIZE));
    }

    /** Lists only the backups of the namespace and of these containers. */
    public static ClusterBackups list(CloudReader target, ClusterId cluster, Set<ContainerRef> containers)
            throws CloudException {
        List<String> folders = containers.size() > MAX_FOLDER_LISTINGS
                ? List.of(BackupKeys.clusterPrefix(cluster))
                : Stream.concat(Stream.of(BackupKeys.namespaceFolder(cluster)),
                        containers.stream().map(container -> BackupKeys.folder(cluster, container))).toList();
        List<BackgroundRequest<List<Listing.Item>>> listings = folders.stream()
                .map(folder -> new BackgroundRequest<>(() -> target.listAll(folder, PAGE_SIZE))).toList();
        listings.forEach(BackgroundRequest::close);
        List<Listing.Item> items = new ArrayList<>();
        for (BackgroundRequest<List<Listing.Item>> listing : listings) {
            try {
                items.addAll(listing.get());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        ClusterBackups found = of(cluster, items);
        found.containers.keySet().retainAll(containers);
        return found;
    }

    /** Returns whether the cluster has left any backup, usually with one request. */
    public static boolean exist(CloudReader target, ClusterId cluster) throws CloudException {
        Listing first = target.list(BackupKeys.clusterPrefix(cluster), ListCursor.START, 1);
        return !of(cluster, first.items()).isEmpty() || (first.next().isPresent() && !list(target, cluster).isEmpty());
    }

    private static ClusterBackups of(ClusterId cluster, List<Listing.Item> items) {
        List<StoredBackups.Entry> namespace = new ArrayList<>();
        Map<ContainerRef, List<StoredBackups.Entry>> containers = new LinkedHashMap<>();
        for (Listing.Item item : items) {
            StoredBackups.Entry.of(item).ifPresent(copy -> {
                if (item.key().value().startsWith(BackupKeys.namespaceFolder(cluster))) {
                    add(namespace, copy);
                } else {
                    BackupKeys.container(item.key()).ifPresent(
                            container -> add(containers.computeIfAbsent(container, _ -> new ArrayList<>()), copy));
                }
            });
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
