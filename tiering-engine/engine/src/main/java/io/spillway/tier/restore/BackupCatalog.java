package io.spillway.tier.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.targets.Target;

/** Tells which backups of buckets a target could restore. It goes by the target's listing, and verifies no content. */
public record BackupCatalog(ClusterBackups backups) {
    /** @param bytes that a restore downloads for it, including the backups that it builds on */
    public record Entry(Instant made, boolean incremental, long bytes) {}

    /** Reads the names of buckets out of backup files. */
    public interface NameReader extends BackupReader.Merger {
        Map<ContainerRef, ContainerName> readNamespace(Path backup) throws UnusableBackupException;

        /** Returns empty if the bucket was being deleted. */
        Optional<ContainerName> readContainer(Path backup, ContainerRef container) throws UnusableBackupException;
    }

    public static BackupCatalog list(CloudReader target, ClusterId cluster) throws CloudException {
        return new BackupCatalog(ClusterBackups.list(target, cluster));
    }

    /** Lists only one container's backups. */
    public static BackupCatalog list(CloudReader target, ClusterId cluster, ContainerRef container)
            throws CloudException {
        return new BackupCatalog(ClusterBackups.list(target, cluster, Set.of(container)));
    }

    /** Returns a container's backups whose chains are complete, oldest first. */
    public List<Entry> restorable(ContainerRef container) {
        var stored = new StoredBackups(backups.containers().getOrDefault(container, List.of()));
        return stored.all().reversed().stream().map(backup -> stored.chain(backup.name()))
                .filter(chain -> !chain.isEmpty())
                .map(chain -> new Entry(chain.getLast().name().createdAt(), chain.size() > 1,
                        chain.stream().mapToLong(StoredBackups.Entry::length).sum()))
                .toList();
    }

    /**
     * Finds the buckets' names without their appliance. The newest backup of the settings has most of them, and each
     * other bucket's own backup is fetched.
     *
     * @param problems is told of each backup that cannot be read
     */
    public Map<ContainerRef, ContainerName> readNames(Target target, Path scratch, NameReader names,
            Consumer<String> problems) throws RestoreException, CloudException, IOException {
        var reader = new BackupReader(target, scratch, Restore.PlainBackups.TRUSTED, names,
                unusable -> problems.accept("backup " + unusable.key() + " cannot be used: " + unusable.reason()));
        Map<ContainerRef, ContainerName> found = new HashMap<>();
        var _ = reader.readNewestUsable(backups.namespace(), (file, _, _) -> found.putAll(names.readNamespace(file)));
        for (Map.Entry<ContainerRef, List<StoredBackups.Entry>> container : backups.containers().entrySet()) {
            if (!found.containsKey(container.getKey())) {
                var _ = reader.readNewestUsable(container.getValue(), (file, _, _) -> names
                        .readContainer(file, container.getKey())
                        .ifPresent(name -> found.put(container.getKey(), name)));
            }
        }
        return found;
    }
}
