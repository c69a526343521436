package io.spillway.tier.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.restore.ContainerRebuild;
import io.spillway.tier.restore.BackupSources.LocatedBackup;
import io.spillway.tier.restore.RestoreReport.UnusableBackup;

/** Fetches, for a running node, the backups of the buckets that its restore has deferred. */
public final class LateFetch {
    private LateFetch() {}

    /** Receives the outcomes, on several threads. */
    public interface Listener {
        void onUnusable(UnusableBackup backup);

        /** The rebuild has taken a backup of the container. */
        void onFetched(ContainerRef container) throws IOException;

        /** The container has no usable backup. */
        void onMissing(ContainerRef container) throws IOException;
    }

    /**
     * Fetches the newest usable backup of each container, smallest first. Unlike a restore, it needs all targets,
     * because nobody is there to accept an older backup in place of one that cannot be read now.
     */
    public static void run(List<Restore.Source> targets, ClusterId cluster, Set<ContainerRef> containers,
            ContainerRebuild rebuild, Path scratch, Listener listener)
            throws RestoreException, CloudException, IOException {
        var sources = new BackupSources(targets.getFirst().target().name(), Instant.MAX, scratch, rebuild::merge);
        sources.listNoContainers();
        sources.setScope(cluster, Optional.of(containers));
        for (Restore.Source target : targets) {
            sources.addOwn(target, cluster);
        }
        var fetcher = new ContainerFetcher(sources, cluster, rebuild);
        fetcher.forEach(fetcher.smallestFirst(containers, Set.of()), (container, _) -> {
            Optional<LocatedBackup> taken = sources.readFirstUsable(sources.backupsOf(cluster, container),
                    (file, backup, made) -> rebuild.addContainerBackup(container, file, backup, made),
                    listener::onUnusable);
            if (taken.isPresent()) {
                fetcher.fillInline(container, taken.get());
            }
            if (!sources.unread().isEmpty()) {
                throw new IOException("a target cannot be read: " + sources.unread());
            }
            if (taken.isPresent()) {
                listener.onFetched(container);
            } else {
                listener.onMissing(container);
            }
        });
    }
}
