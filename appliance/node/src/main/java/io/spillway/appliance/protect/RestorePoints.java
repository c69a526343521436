package io.spillway.appliance.protect;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.spillway.admin.RestorePointsAnswer;
import io.spillway.admin.RestorePointsAnswer.BucketPoints;
import io.spillway.admin.RestorePointsAnswer.RestorePoint;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.container.backup.BackupIncrement;
import io.spillway.cluster.directory.container.restore.ContainerRestore;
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

    /** Adds a bucket with its backups in the targets added so far, unless it is deleted and nothing is left. */
    public void addBucket(String name, ContainerRef container, boolean deleted, Optional<Instant> historySince) {
        List<RestorePoint> backups = catalogs.entrySet().stream()
                .flatMap(target -> target.getValue().restorable(container).stream()
                        .map(backup -> new RestorePoint(backup.made(), target.getKey(), backup.incremental(),
                                backup.bytes())))
                .sorted(Comparator.comparing(RestorePoint::made)).toList();
        if (!deleted || !backups.isEmpty() || historySince.isPresent()) {
            buckets.add(new BucketPoints(name, deleted, historySince.orElse(null), backups));
        }
    }

    public RestorePointsAnswer toAnswer() {
        return new RestorePointsAnswer(
                buckets.stream().sorted(Comparator.comparing(BucketPoints::bucket).thenComparing(BucketPoints::deleted))
                        .toList(),
                problems);
    }

    /** Lists a target without its appliance. The names of the buckets are in its backups, which go through scratch. */
    public static RestorePointsAnswer readFrom(Target target, ClusterId cluster, Optional<String> bucket, Path scratch)
            throws CloudException, RestoreException, IOException {
        var points = new RestorePoints();
        BackupCatalog catalog = BackupCatalog.list(target.store(), cluster);
        points.addTarget(target.name(), catalog);
        catalog.readNames(target, scratch, new BackupNames(), points::addProblem).forEach((container, found) -> {
            String name = found.name().value();
            if (bucket.orElse(name).equals(name)) {
                points.addBucket(name, container, found.deleted(), Optional.empty());
            }
        });
        return points.toAnswer();
    }

    /** Reads the names of the deleted buckets that only a target's backups still know. */
    public Map<ContainerRef, BackupCatalog.Bucket> readDeletedBuckets(Target target, BackupCatalog catalog,
            Set<ContainerRef> known, Path scratch)
            throws CloudException, RestoreException, IOException {
        Path folder = Files.createTempDirectory(Files.createDirectories(scratch), "names-");
        try {
            return catalog.readOtherNames(known, Instant.MAX, target, folder, new BackupNames(), this::addProblem);
        } finally {
            FileTrees.delete(folder);
        }
    }

    private record BackupNames() implements BackupCatalog.NameReader {
        @Override
        public Map<ContainerRef, BackupCatalog.Bucket> readNamespace(Path backup) throws UnusableBackupException {
            NamespaceRestore.verifyBackup(backup);
            try (NamespaceRestore namespace = NamespaceRestore.open(backup)) {
                return namespace.entries().stream().collect(Collectors.toMap(ContainerEntry::ref,
                        entry -> new BackupCatalog.Bucket(entry.name(),
                                entry.state() == ContainerEntry.State.DRAINING)));
            }
        }

        @Override
        public BackupCatalog.Bucket readContainer(Path backup, ContainerRef container)
                throws UnusableBackupException {
            ContainerRestore.BackupSummary summary = ContainerRestore.verifyBackup(backup, container);
            return new BackupCatalog.Bucket(summary.name(), !summary.open());
        }

        @Override
        public void merge(Path full, Path increment) throws UnusableBackupException {
            BackupIncrement.apply(full, increment);
        }
    }
}
