package io.spillway.replication.stream;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.Coverage;

/**
 * The primary's buckets, sorted for an announcement.
 *
 * @param sent the replicated buckets
 * @param others all other buckets
 * @param accounts those of which the other site has a bucket, or is about to
 * @param readable whether no bucket is damaged
 */
record AnnouncedBuckets(List<ContainerEntry> sent, List<ContainerRef> others, Set<AccountName> accounts,
        Coverage coverage, boolean readable) {
    static AnnouncedBuckets collect(SiteContext siteContext, ReplicatedBuckets replicatedBuckets, Site site)
            throws ObjectStoreException {
        SiteDirectory directory = siteContext.directory();
        DirectoryStream stream = directory.stream();
        List<ContainerEntry> sent = new ArrayList<>();
        List<ContainerRef> others = new ArrayList<>();
        List<ContainerEntry> unreadable = new ArrayList<>();
        List<ContainerEntry> unselected = new ArrayList<>();
        List<ContainerEntry> excluded = new ArrayList<>();
        Set<AccountName> there = new HashSet<>();
        for (AccountName account : siteContext.accounts()) {
            for (ContainerEntry container : directory.containersOf(account)) {
                // A bucket received from the peer is replicated back until an operator changes the selection.
                if (isDamaged(stream, container)) {
                    // The other site keeps its copy, and the remaining buckets are not held up.
                    others.add(container.ref());
                    there.add(account);
                    unreadable.add(container);
                } else if (replicatedBuckets.isReplicated(site, container)) {
                    sent.add(container);
                    there.add(account);
                } else {
                    others.add(container.ref());
                    // A read-only replica is not reported as unreplicated: the other site has the original.
                    if (stream.isWriting(container.ref())) {
                        (replicatedBuckets.isReplicaRetained(container) ? excluded : unselected).add(container);
                    }
                    if (replicatedBuckets.isExcludedWithCopy(container)
                            || replicatedBuckets.isRetainedAtPeer(container.ref())) {
                        there.add(account);
                    }
                }
            }
        }
        Map<Boolean, List<ContainerEntry>> damaged = unreadable.stream()
                .collect(Collectors
                        .partitioningBy(container -> siteContext.isSelected(site, site.buckets(), container)));
        unselected.addAll(damaged.getOrDefault(false, List.of()));
        Coverage covered = new Coverage(names(unselected.stream()), names(excluded.stream()), List.of(),
                names(damaged.getOrDefault(true, List.of()).stream()),
                names(sent.stream()
                        .filter(bucket -> siteContext.selector().isGoverned(bucket.account(), bucket.name()))));
        return new AnnouncedBuckets(sent, others, there, covered, unreadable.isEmpty());
    }

    private static List<String> names(Stream<ContainerEntry> containers) {
        return containers.map(container -> container.name().value()).sorted().toList();
    }

    static boolean isDamaged(DirectoryStream stream, ContainerEntry container) throws ObjectStoreException {
        try {
            boolean _ = stream.isWriting(container.ref());
            return false;
        } catch (ObjectStoreException.Damaged _) {
            return true;
        }
    }
}
