package io.spillway.appliance.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.appliance.configuration.RecoveryTestConfiguration;
import io.spillway.appliance.recovery.RecoveryTestJob.BucketResult;
import io.spillway.appliance.recovery.RecoveryTestJob.Findings;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.read.CloudRemoteChunks;
import io.spillway.tier.restore.BackupCatalog;
import io.spillway.tier.restore.RestoreException;
import io.spillway.tier.restore.RestoreReport;
import io.spillway.tier.restore.RestoreReport.UnusableBackup;
import io.spillway.tier.targets.Target;
import io.spillway.tiering.targets.OpenTargets;

/**
 * Restores a target's backups into scratch space, and reads objects from the target through the restored metadata. The
 * buckets that were tested longest ago come first, so repeated trials cover all in turn. An instance serves one run.
 */
public final class RecoveryTrial {
    /** A restore needs this many times the space of a bucket's file, while it merges increments and builds an index. */
    private static final int SPACE_FACTOR = 2;
    /** The restored store needs this much for its log and its reserve. */
    private static final long STORE_BYTES = 256 << 20;
    /** This bounds the rows that one trial writes. */
    private static final int MAX_BUCKETS = 1000;
    /** A job is one row, so it names only its first failures. */
    private static final int MAX_NAMED_FAILURES = 5;

    private final Ports ports;
    private final String targetName;
    private final Map<String, BucketResult> earlier;
    private final Consumer<Findings> progress;
    private final Map<String, BucketResult> results = new HashMap<>();
    private final List<String> backupFailures = new ArrayList<>();
    private final List<String> objectFailures = new ArrayList<>();
    private List<Backup> backups = List.of();
    private ObjectSample.Totals totals = ObjectSample.Totals.NONE;
    private Optional<Duration> timeToServe = Optional.empty();
    private long backupBytes;
    private int restored;

    /**
     * What a trial uses of the appliance.
     *
     * @param scratch a folder that only trials use
     */
    public record Ports(TieringEngine engine, OpenTargets targets, ClusterId cluster, Path scratch, StoreOpener stores,
            RecoveryTestConfiguration configuration, Graces graces, Clock clock) {}

    /** Opens the restored data directory in a folder. The store has the appliance's keys. */
    @FunctionalInterface
    public interface StoreOpener {
        RestoredStore open(Path data, RemoteChunks remote) throws IOException;
    }

    /** @param storedBytes reads versions without decrypting them */
    public record RestoredStore(RemoteObjects packs, Candidates versions, BatchReads reads, ObjectReader storedBytes,
            SiteDirectory directory, Runnable closer) implements AutoCloseable {
        @Override
        public void close() {
            closer.run();
        }
    }

    /** @param bytes that a restore of the bucket downloads */
    private record Backup(ContainerEntry bucket, long bytes) {}

    /** @param progress is told of each step, and may throw to stop the trial */
    RecoveryTrial(Ports ports, String target, Map<String, BucketResult> earlier, Consumer<Findings> progress) {
        this.ports = ports;
        this.targetName = target;
        this.earlier = earlier;
        this.progress = progress;
    }

    /** Returns the results by the references of the buckets. */
    Map<String, BucketResult> results() {
        return results;
    }

    Set<String> backedUpBuckets() {
        return backups.stream().map(backup -> backup.bucket.ref().value()).collect(Collectors.toSet());
    }

    void run() throws CloudException, IOException, ObjectStoreException, RestoreException {
        Target target = ports.targets.find(targetName)
                .orElseThrow(() -> new IOException("the target cannot be opened; see: spillway target list"));
        backups = listBackups(target);
        try (var scratch = new ScratchRestore(ports, ports.scratch)) {
            List<Backup> chosen = chooseWithinBudgets();
            report();
            if (!chosen.isEmpty()) {
                test(scratch, target, chosen);
            }
        }
    }

    private List<Backup> listBackups(Target target) throws CloudException, IOException, ObjectStoreException {
        // Read before the listing, which must then show these backups or newer ones.
        Map<ContainerEntry, Optional<Instant>> recorded = new LinkedHashMap<>();
        for (ContainerEntry bucket : KeptVersions.liveBuckets(ports.engine.directory().candidates())) {
            recorded.put(bucket, ports.engine.directory().backups().latestBackups(bucket.ref()).stream()
                    .map(ContainerBackups.Recorded::object)
                    .filter(backup -> backup.fingerprint().equals(target.fingerprint())
                            && backup.key().contains(ports.cluster + "/"))
                    .flatMap(backup -> BackupName.of(new CloudKey(backup.key())).stream()).map(BackupName::createdAt)
                    .findFirst());
        }
        BackupCatalog catalog = BackupCatalog.list(target.store(), ports.cluster);
        Instant settings = catalog.backups().namespace().stream().map(backup -> backup.name().createdAt())
                .max(Comparator.naturalOrder()).orElse(Instant.MIN);
        List<Backup> found = new ArrayList<>();
        boolean settingsAreOlder = false;
        for (Map.Entry<ContainerEntry, Optional<Instant>> expected : recorded.entrySet()) {
            ContainerEntry bucket = expected.getKey();
            List<BackupCatalog.Entry> entries = catalog.restorable(bucket.ref());
            if (!entries.isEmpty()) {
                found.add(new Backup(bucket, entries.getLast().bytes()));
                settingsAreOlder |= entries.getFirst().made().isAfter(settings);
            }
            if (expected.getValue().filter(made -> entries.stream().allMatch(entry -> entry.made().isBefore(made)))
                    .isPresent()) {
                backupFailures.add("the newest backup of bucket " + bucket.name().localName() + " is missing");
            }
        }
        if (settingsAreOlder && !catalog.backups().namespace().isEmpty()) {
            // A restore of named buckets finds them through the settings, which may not know a new bucket yet.
            ports.engine.backups().backUpSettings(targetName);
        }
        return found;
    }

    /** Backups get half of the download budget, unless the first alone needs more. */
    private List<Backup> chooseWithinBudgets() throws IOException, ObjectStoreException {
        long space = Math.min(ports.configuration.space(),
                Files.getFileStore(ports.scratch).getUsableSpace() / 2 - STORE_BYTES);
        List<Backup> chosen = new ArrayList<>();
        for (Backup backup : backups.stream().sorted(Comparator.comparing(each -> lastTestedAt(each.bucket)))
                .toList()) {
            long needed = SPACE_FACTOR * Math.max(backup.bytes,
                    ports.engine.directory().backups().estimateBackupBytes(backup.bucket.ref()));
            if (chosen.size() < MAX_BUCKETS && needed <= space
                    && backupBytes + backup.bytes <= ports.configuration.bytes() / (chosen.isEmpty() ? 1 : 2)) {
                chosen.add(backup);
                space -= needed;
                backupBytes += backup.bytes;
            }
        }
        return chosen;
    }

    private Instant lastTestedAt(ContainerEntry bucket) {
        // A bucket that has failed stays in every trial until it passes.
        return Optional.ofNullable(earlier.get(bucket.ref().value())).filter(last -> last.failures() == 0)
                .map(BucketResult::at).orElse(Instant.MIN);
    }

    private void test(ScratchRestore scratch, Target target, List<Backup> chosen)
            throws CloudException, IOException, ObjectStoreException, RestoreException {
        long begun = System.nanoTime();
        Instant now = ports.clock.instant();
        RestoreReport report = scratch.prepare(List.of(target), (_, _) -> report())
                .withBuckets(chosen.stream().map(backup -> backup.bucket.name()).toList())
                .restoreReadOnly(Instant.MAX, scratch.beginRebuild(ports.cluster), _ -> {});
        List<ContainerEntry> buckets = new ArrayList<>();
        for (Backup backup : chosen) {
            String folder = BackupKeys.folder(ports.cluster, backup.bucket.ref());
            List<UnusableBackup> unusable = report.unusable().stream().filter(copy -> copy.key().startsWith(folder))
                    .toList();
            if (unusable.isEmpty() && !report.notBrought().contains(backup.bucket.ref())) {
                buckets.add(backup.bucket);
            } else if (unusable.stream().noneMatch(UnusableBackup::shredded)) {
                backupFailures.add("the backup of bucket " + backup.bucket.name().localName() + " cannot be used"
                        + unusable.stream().findFirst().map(copy -> ": " + copy.reason()).orElse(""));
                results.put(backup.bucket.ref().value(), new BucketResult(now, 0, 0, 1, ObjectSample.Cursor.START));
            }
        }
        if (report.namespace().isEmpty() || report.unusable().stream()
                .anyMatch(copy -> copy.key().startsWith(BackupKeys.namespaceFolder(ports.cluster)))) {
            backupFailures.addFirst("the newest backup of the settings is missing or cannot be used");
        }
        restored = buckets.size();
        try (RestoredStore store = scratch.open(
                new CloudRemoteChunks(name -> ports.targets.readableThrough(targetName, name), this::noteCorruption))) {
            timeToServe = Optional.of(Duration.ofMillis((System.nanoTime() - begun) / 1_000_000));
            readObjects(new ObjectSample(store, target, failure -> {
                if (objectFailures.size() < MAX_NAMED_FAILURES) {
                    objectFailures.add(failure);
                }
            }, this::report), buckets, now);
        }
        report();
    }

    /** Gives the finding the effect of a client's read. Only an audit can record the damage of one mirror. */
    private void noteCorruption(ContainerRef bucket, VersionId version, RemoteCopy copy) {
        if (copy.target().equals(targetName)) {
            ports.engine.auditor().noteCorruptRead(bucket, version, copy);
        }
    }

    /** Shares the rest of the budget evenly. Of the buckets whose turn it is, the smallest leave theirs to the others. */
    private void readObjects(ObjectSample sample, List<ContainerEntry> buckets, Instant now)
            throws IOException, ObjectStoreException {
        Map<ContainerEntry, RemoteObjects.RemoteUsage> usage = new HashMap<>();
        for (ContainerEntry bucket : buckets) {
            usage.put(bucket, sample.usageOf(bucket));
        }
        buckets.sort(Comparator.comparing(this::lastTestedAt)
                .thenComparingLong(bucket -> Objects.requireNonNull(usage.get(bucket)).bytes()));
        for (int i = 0; i < buckets.size(); i++) {
            ContainerEntry bucket = buckets.get(i);
            int sharers = buckets.size() - i;
            ObjectSample.Cursor cursor = Optional.ofNullable(earlier.get(bucket.ref().value()))
                    .map(BucketResult::cursor)
                    .orElse(ObjectSample.Cursor.START);
            ObjectSample.Result read = sample.read(bucket, cursor,
                    (ports.configuration.bytes() - backupBytes - totals.bytes()) / sharers,
                    Math.max(1, (ObjectSample.MAX_VERSIONS - totals.read()) / sharers));
            totals = totals.plus(read.totals());
            if (read.totals().bytes() + read.totals().failures() == 0
                    && read.totals().versions() > read.totals().archived()) {
                // The budget was spent before its turn, which it keeps for the next trial.
                continue;
            }
            // A bucket that has failed repeats the same packs, so that no later trial passes by missing them.
            results.put(bucket.ref().value(), new BucketResult(now, read.totals().versions(), read.totals().read(),
                    read.totals().failures(), read.totals().failures() == 0 ? read.cursor() : cursor));
        }
    }

    private synchronized void report() {
        progress.accept(new Findings(backups.size(), restored, totals.versions(), totals.read(), totals.partial(),
                totals.archived(),
                backupBytes + totals.bytes(), timeToServe, backupFailures.size() + totals.failures(),
                backupFailures.stream().limit(MAX_NAMED_FAILURES).toList(), List.copyOf(objectFailures)));
    }
}
