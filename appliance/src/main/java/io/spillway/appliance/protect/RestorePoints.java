package io.spillway.appliance.protect;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.spillway.admin.RestorePointsAnswer;
import io.spillway.admin.RestorePointsAnswer.BucketPoints;
import io.spillway.admin.RestorePointsAnswer.RestorePoint;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.container.backup.BackupIncrement;
import io.spillway.cluster.directory.container.backup.ContainerRestore;
import io.spillway.cluster.directory.namespace.NamespaceRestore;
import io.spillway.tier.restore.BackupCatalog;
import io.spillway.tier.restore.RestoreException;
import io.spillway.tier.targets.Target;

/** Collects the backups of buckets from the catalogues of targets, with or without their appliance. */
public final class RestorePoints {
    private final Map<String, BackupCatalog> catalogs = new TreeMap<>();
    private final List<BucketPoints> buckets = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    public void addTarget(String name, BackupCatalog catalog) {
        catalogs.put(name, catalog);
    }

    public void addProblem(String problem) {
        problems.add(problem);
    }

    /** Adds a bucket with its backups in the targets added so far. */
    public void addBucket(String name, ContainerRef container, Optional<Instant> historySince) {
        buckets.add(new BucketPoints(name, historySince.orElse(null), catalogs.entrySet().stream()
                .flatMap(target -> target.getValue().restorable(container).stream()
                        .map(backup -> new RestorePoint(backup.made(), target.getKey(), backup.incremental(),
                                backup.bytes())))
                .sorted(Comparator.comparing(RestorePoint::made)).toList()));
    }

    public RestorePointsAnswer toAnswer() {
        return new RestorePointsAnswer(buckets.stream().sorted(Comparator.comparing(BucketPoints::bucket)).toList(),
                problems);
    }

    /** Lists a target without its appliance. The names of the buckets are in its backups, which go through scratch. */
    public static RestorePointsAnswer readFrom(Target target, ClusterId cluster, Optional<String> bucket, Path scratch)
            throws CloudException, RestoreException, IOException {
        var points = new RestorePoints();
        BackupCatalog catalog = BackupCatalog.list(target.store(), cluster);
        points.addTarget(target.name(), catalog);
        catalog.readNames(target, scratch, new BackupNames(), points::addProblem).forEach((container, name) -> {
            if (bucket.orElse(name.value()).equals(name.value())) {
                points.addBucket(name.value(), container, Optional.empty());
            }
        });
        return points.toAnswer();
    }

    private record BackupNames() implements BackupCatalog.NameReader {
        @Override
        public Map<ContainerRef, ContainerName> readNamespace(Path backup) throws UnusableBackupException {
            NamespaceRestore.verifyBackup(backup);
            try (NamespaceRestore namespace = NamespaceRestore.open(backup)) {
                return namespace.entries().stream().filter(entry -> entry.state() != ContainerEntry.State.DRAINING)
                        .collect(Collectors.toMap(ContainerEntry::ref, ContainerEntry::name));
            }
        }

        @Override
        public Optional<ContainerName> readContainer(Path backup, ContainerRef container)
                throws UnusableBackupException {
            return Optional.of(ContainerRestore.verifyBackup(backup, container))
                    .filter(ContainerRestore.BackupSummary::open).map(ContainerRestore.BackupSummary::name);
        }

        @Override
        public void merge(Path full, Path increment) throws UnusableBackupException {
            BackupIncrement.apply(full, increment);
        }
    }
}
