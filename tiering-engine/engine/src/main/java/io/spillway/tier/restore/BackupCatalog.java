package io.spillway.tier.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

/** Lists the bucket backups that can be restored from a target. It relies on the listing, and verifies no content. */
public record BackupCatalog(ClusterBackups backups) {
    /** @param bytes that a restore downloads for it, including the backups that it builds on */
    public record Entry(Instant made, boolean incremental, long bytes) {}

    /** The name of a bucket that has backups. Those of a deleted bucket serve for the time before its deletion. */
    public record Bucket(ContainerName name, boolean deleted) {}

    /** Reads the names of buckets out of backup files. */
    public interface NameReader extends BackupReader.Merger {
        Map<ContainerRef, Bucket> readNamespace(Path backup) throws UnusableBackupException;

        Bucket readContainer(Path backup, ContainerRef container) throws UnusableBackupException;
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
    public Map<ContainerRef, Bucket> readNames(Target target, Path scratch, NameReader names,
            Consumer<String> problems) throws RestoreException, CloudException, IOException {
        Map<ContainerRef, Bucket> found = new HashMap<>();
        Instant listed = openReader(target, scratch, names, problems)
                .readNewestUsable(backups.namespace(), (file, _, _) -> found.putAll(names.readNamespace(file)))
                .map(backup -> backup.name().createdAt()).orElse(Instant.MIN);
        found.putAll(readOtherNames(found.keySet(), listed, target, scratch, names, problems));
        return found;
    }

    /**
     * Fetches the newest backup of each bucket whose name is not known yet.
     *
     * @param listed when the known buckets were listed; any other bucket with an older backup was deleted by then
     */
    public Map<ContainerRef, Bucket> readOtherNames(Set<ContainerRef> known, Instant listed, Target target,
            Path scratch,
            NameReader names, Consumer<String> problems) throws RestoreException, CloudException, IOException {
        BackupReader reader = openReader(target, scratch, names, problems);
        Map<ContainerRef, Bucket> found = new HashMap<>();
        for (Map.Entry<ContainerRef, List<StoredBackups.Entry>> container : backups.containers().entrySet()) {
            if (!known.contains(container.getKey())) {
                var _ = reader.readNewestUsable(container.getValue(), (file, _, made) -> {
                    Bucket bucket = names.readContainer(file, container.getKey());
                    found.put(container.getKey(), new Bucket(bucket.name(), bucket.deleted() || made.isBefore(listed)));
                });
            }
        }
        return found;
    }

    /** A shredded backup is no problem, because an operator has destroyed it on purpose. */
    private static BackupReader openReader(Target target, Path scratch, NameReader names, Consumer<String> problems) {
        return new BackupReader(target, scratch, Restore.PlainBackups.TRUSTED, names, unusable -> {
            if (!unusable.shredded()) {
                problems.accept("backup " + unusable.key() + " cannot be used: " + unusable.reason());
            }
        });
    }
}
