package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatTooNewException;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.restore.DirectoryRebuild;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand.Count;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.container.UnfinishedBuckets;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.restore.ChunkRelink;
import io.spillway.cluster.directory.container.restore.ContainerRestore;
import io.spillway.cluster.directory.container.restore.ContainerRestore.BackupSummary;
import io.spillway.cluster.directory.container.restore.ContainerRestore.RestoreOptions;
import io.spillway.cluster.directory.container.restore.ContainerRestore.RestoreResult;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.namespace.NamespaceRestore;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;

/**
 * Builds the directory's files in a sibling folder, syncs them, and renames the folder into place. The node's first
 * start creates the log; every file is marked as having applied none of it.
 */
public final class DirectoryRebuilder implements DirectoryRebuild {
    /** An unscanned file may name later Raft terms than any backup's key, but by fewer than this margin. */
    private static final long UNSEEN_TERMS = 1_000_000;

    private final Settings settings;
    private final InstantSource clock;
    private final Path scratchPath;
    private final StagedContainers files;
    /** The containers that the restored node will fetch or scan. */
    private volatile Set<ContainerRef> deferred = Set.of();
    private final InheritedBuckets inheritance;
    private Optional<ChunkRelink.Locator> locator = Optional.empty();

    private Predicate<ContainerName> isKept = _ -> true;
    private boolean readOnly;

    /** What is done with access keys and credentials of targets, which are sealed by the node's master key. */
    public sealed interface Secrets {
        /**
         * The master key is available.
         *
         * @param opener verifies the key before the former node is fenced
         */
        record Kept(Opener opener) implements Secrets {}

        /** The master key is lost, so the secrets are dropped. */
        record Dropped() implements Secrets {}

        /** Opens sealed secrets. */
        @FunctionalInterface
        interface Opener {
            /**
             * Decrypts all the secrets.
             *
             * @throws IOException if one was sealed with another master key
             */
            void open(List<NamespaceFile.SealedKey> keys, List<SealedTarget> targets) throws IOException;
        }
    }

    /**
     * The settings of a restore.
     *
     * @param folder the directory's folder, which must not exist yet
     * @param volumes the former node's volumes that are available
     * @param graces the grace periods for the garbage of deleted containers
     */
    public record Settings(Path folder, Set<VolumeId> volumes, Graces graces, Secrets secrets) {
        public Settings {
            folder = folder.toAbsolutePath();
            volumes = Set.copyOf(volumes);
        }
    }

    private DirectoryRebuilder(Settings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.scratchPath = RestoredMark.stagingFolder(settings.folder());
        this.files = new StagedContainers(scratchPath.resolve("containers"), container -> deferred.contains(container));
        this.inheritance = new InheritedBuckets(scratchPath.resolve("directory.db"), files.summaries());
    }

    /**
     * Starts a rebuild from scratch, discarding any interrupted one.
     *
     * @throws FileAlreadyExistsException if there is a directory already
     */
    public static DirectoryRebuilder begin(Settings settings, InstantSource clock) throws IOException {
        if (Files.exists(settings.folder())) {
            throw new FileAlreadyExistsException(settings.folder().toString(), null,
                    "a node's directory already exists, and a restore would replace it; restore into an empty one");
        }
        DirectoryRebuilder rebuilder = new DirectoryRebuilder(settings, clock);
        FileTrees.delete(rebuilder.scratchPath);
        Files.createDirectories(rebuilder.scratchPath.resolve("containers"));
        Database.syncFolderOf(rebuilder.scratchPath);
        return rebuilder;
    }

    /** Makes the rebuild search for chunk files that have moved since the backup. */
    public void relinkWith(ChunkRelink.Locator chunks) {
        locator = Optional.of(chunks).filter(_ -> !settings.volumes().isEmpty());
    }

    /**
     * Leaves out what a read-only view must not have: an old backup revives revoked keys, and its jobs are the owner's.
     */
    public void dropAccessAndWork() {
        readOnly = true;
    }

    @Override
    public void addNamespaceBackup(Path copy) throws UnusableBackupException, IOException {
        checkNamespace(copy);
        Database.deleteWithCompanions(scratchPath.resolve("directory.db"));
        Files.move(copy, scratchPath.resolve("directory.db"));
    }

    private static void checkNamespace(Path copy) throws UnusableBackupException, IOException {
        try {
            NamespaceRestore.verifyBackup(copy);
        } catch (FormatTooNewException e) {
            throw StagedContainers.tooNew(e);
        }
    }

    /** The targets that the namespace's copy lists; none without one. */
    public List<SealedTarget> targets() {
        try (NamespaceRestore namespace = NamespaceRestore.open(scratchPath.resolve("directory.db"))) {
            return namespace.targets();
        }
    }

    @Override
    public void keepOnly(Set<ContainerName> buckets) {
        isKept = Set.copyOf(buckets)::contains;
    }

    @Override
    public Set<ContainerRef> findContainers(Set<ContainerName> buckets) {
        Set<ContainerRef> found = new HashSet<>();
        forEachNamespace(namespace -> {
            listBuckets(namespace).filter(row -> buckets.contains(row.name())).forEach(row -> found.add(row.ref()));
            buckets.forEach(name -> found.addAll(namespace.nextContainers(name)));
        });
        return found;
    }

    @Override
    public SortedSet<ContainerName> bucketNames() {
        SortedSet<ContainerName> names = new TreeSet<>();
        try (NamespaceRestore namespace = NamespaceRestore.open(scratchPath.resolve("directory.db"))) {
            listBuckets(namespace).forEach(row -> names.add(row.name()));
            files.summaries().values().stream().filter(file -> file.open() && NamespaceRestore
                    .incarnationOf(file.ref(), file.account(), file.name())
                    .orElse(0L) > namespace.lastIncarnation(file.account(), file.name()))
                    .forEach(file -> names.add(file.name()));
        }
        return names;
    }

    private void forEachNamespace(Consumer<NamespaceRestore> reader) {
        for (Path path : Stream.concat(Stream.of(scratchPath.resolve("directory.db")),
                inheritance.formerNamespaces().stream()).toList()) {
            try (NamespaceRestore namespace = NamespaceRestore.open(path)) {
                reader.accept(namespace);
            }
        }
    }

    private static Stream<ContainerEntry> listBuckets(NamespaceRestore namespace) {
        return namespace.entries().stream().filter(row -> row.state() != ContainerEntry.State.DRAINING);
    }

    @Override
    public void addContainerBackup(ContainerRef container, Path copy, RemoteObject backup, Instant made)
            throws UnusableBackupException, IOException {
        BackupSummary found = files.verify(container, copy, backup);
        if (isKept.test(found.name())) {
            files.add(found, copy, backup, made);
        }
    }

    @Override
    public boolean mayFillInline(ContainerRef container, String fingerprint, long sequence, Instant made) {
        return files.mayFillInline(container, fingerprint, sequence, made);
    }

    @Override
    public void fillInline(ContainerRef container, Path copy) throws UnusableBackupException {
        files.fillInline(container, copy);
    }

    /**
     * A bucket's file is needed before the start if it may raise the format level, or has chunk files to relink, or if
     * only its pointers tell the target's name, or if another bucket's file claims its name.
     */
    @Override
    public Set<ContainerRef> findDeferrable(String target, String fingerprint) {
        Set<ContainerName> claimed = files.summaries().values().stream().map(BackupSummary::name)
                .collect(Collectors.toSet());
        try (NamespaceRestore namespace = NamespaceRestore.open(scratchPath.resolve("directory.db"))) {
            if (namespace.level() != FormatLevel.NEWEST || !settings.volumes().isEmpty() || namespace.targets().stream()
                    .noneMatch(known -> known.name().equals(target) && known.fingerprint().equals(fingerprint))) {
                return Set.of();
            }
            return namespace.entries().stream()
                    .filter(row -> row.state() == ContainerEntry.State.ACTIVE && !claimed.contains(row.name()))
                    .map(ContainerEntry::ref).collect(Collectors.toSet());
        }
    }

    @Override
    public void defer(Set<ContainerRef> containers) {
        deferred = Set.copyOf(containers);
    }

    @Override
    public FormerOwner formerOwner(ClusterId cluster) {
        return new FormerOwner() {
            @Override
            public void addNamespaceBackup(Path copy) throws UnusableBackupException, IOException {
                checkNamespace(copy);
                inheritance.addNamespace(cluster, copy);
            }

            @Override
            public void offerContainer(ContainerRef container, Path copy, RemoteObject backup, Instant made)
                    throws UnusableBackupException, IOException {
                BackupSummary found = files.verify(container, copy, backup);
                if (isKept.test(found.name()) && inheritance.accept(cluster, found)) {
                    files.add(found, copy, backup, made);
                }
            }
        };
    }

    @Override
    public void merge(Path full, Path increment) throws UnusableBackupException, IOException {
        files.merge(full, increment);
    }

    @Override
    public RebuildResult assemble(long newestTerm, LostObjectListener lost) throws IOException {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        RestoreOptions manner = new RestoreOptions(now, settings.graces(),
                new AvailableVolumes(settings.volumes()));
        RebuildTally tally = new RebuildTally(manner.volumes());
        try (NamespaceRestore namespace = NamespaceRestore.open(scratchPath.resolve("directory.db"));
                WorkIndex index = WorkIndex.open(scratchPath.resolve("group.db"), true)) {
            List<RebuildResult.Finding> findings = new ArrayList<>(inheritance.registerAccepted(namespace, now));
            findings.removeIf(finding -> !isKept.test(finding.name()));
            namespace.entries().stream().filter(row -> !isKept.test(row.name()))
                    .forEach(row -> namespace.remove(row.ref()));
            NameClaims.Decision names = NameClaims.decide(namespace, files.summaries());
            names.findings().stream().filter(finding -> !(finding instanceof RebuildResult.Finding.WithoutFile absent
                    && deferred.contains(absent.container()))).forEach(findings::add);
            namespace.clearUsage();
            files.summaries().values().forEach(file -> namespace.raiseLevel(file.level()));
            Instant oldest = files.backupTimes().filter(now::isAfter)
                    .min(Comparator.naturalOrder()).orElse(Instant.EPOCH);
            for (ContainerRef ref : files.summaries().keySet()) {
                if (!names.fates().containsKey(ref)) {
                    Database.deleteWithCompanions(files.pathOf(ref));
                } else if (locator.isPresent()) {
                    ChunkRelink.apply(files.pathOf(ref), locator.get(), oldest);
                }
            }
            Map<ContainerRef, RebuildResult.Container> unscanned = new HashMap<>();
            for (Prepared each : prepareAll(names.fates(), manner)) {
                BackupSummary file = each.file();
                namespace.storeUsage(new Count(file.ref(), file.account(), each.result().usage()));
                var arrival = RebuildTally.Arrival.of(file, each.fate(), each.result(), files.backupOf(file.ref()));
                if (deferred.contains(file.ref())) {
                    UnfinishedRestore.noteArrival(scratchPath, file.ref(), arrival);
                    arrival.container().ifPresent(container -> unscanned.put(file.ref(), container));
                    // Without work in the index, no background task looks at the bucket.
                    index.add(file.ref(), Optional.empty());
                } else {
                    index.add(file.ref(), Optional.of(each.result().work()));
                    tally.add(arrival,
                            RebuildTally.Scan.of(files.pathOf(file.ref()), file.name(), manner.volumes(), lost));
                }
            }
            List<RebuildResult.Unfinished> unfinished = markUnfinished(namespace, unscanned);
            names.missing().forEach(ref -> index.add(ref, Optional.empty()));
            // No operation of the new log is to seem older than one of the former, or than a backup that lacks it.
            index.saveTime(Stream.concat(files.summaries().values().stream().map(BackupSummary::latest),
                    files.backupTimes()).reduce(now, DirectoryRebuilder::later)
                    .toEpochMilli(), now.toEpochMilli(), LogPosition.START.index());
            if (readOnly) {
                namespace.dropAccessAndWork();
            }
            RebuildResult.Dropped dropped = verifyOrDropSecrets(namespace);
            namespace.commit(Math.max(newestTerm, tally.newestTerm()) + (deferred.isEmpty() ? 0 : UNSEEN_TERMS));
            RebuildResult rebuilt = tally.toReport(findings, dropped, unfinished);
            new RestoredMark(now, rebuilt.lostVolumes()).write(scratchPath);
            return rebuilt;
        } catch (DamagedFileException | VolumeFailedException e) {
            throw new IOException("the metadata could not be rebuilt: " + e.getMessage(), e);
        }
    }

    private RebuildResult.Dropped verifyOrDropSecrets(NamespaceRestore namespace) throws IOException {
        return switch (settings.secrets()) {
            case Secrets.Kept(var opener) -> {
                opener.open(namespace.keys(), namespace.targets());
                namespace.fence();
                yield RebuildResult.Dropped.NOTHING;
            }
            case Secrets.Dropped _ -> namespace.dropSecrets();
        };
    }

    private record Prepared(BackupSummary file, ContainerRestore.Fate fate, RestoreResult result) {}

    /** Building a file's index takes a core, so the files are prepared in parallel. */
    private List<Prepared> prepareAll(Map<ContainerRef, ContainerRestore.Fate> fates, RestoreOptions manner) {
        return List.copyOf(files.summaries().values()).parallelStream().filter(file -> fates.containsKey(file.ref()))
                .map(file -> {
                    ContainerRestore.Fate fate = Objects.requireNonNull(fates.get(file.ref()));
                    Path path = files.pathOf(file.ref());
                    StagedContainers.Backup backup = files.backupOf(file.ref());
                    return new Prepared(file, fate, deferred.contains(file.ref())
                            ? ContainerRestore.prepareForReads(path, backup.object(), backup.made(), manner)
                            : ContainerRestore.prepareForNewLog(path, backup.object(), backup.made(), fate, manner));
                }).toList();
    }

    private List<RebuildResult.Unfinished> markUnfinished(NamespaceRestore namespace,
            Map<ContainerRef, RebuildResult.Container> fetched) throws IOException {
        var markers = new UnfinishedBuckets(scratchPath);
        List<RebuildResult.Unfinished> unfinished = new ArrayList<>();
        for (ContainerEntry row : namespace.entries()) {
            if (deferred.contains(row.ref())) {
                markers.add(row.ref());
                unfinished.add(new RebuildResult.Unfinished(row.name(), Optional.ofNullable(fetched.get(row.ref()))));
            }
        }
        unfinished.sort(Comparator.comparing(RebuildResult.Unfinished::name));
        return unfinished;
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    @Override
    public void discard() throws IOException {
        FileTrees.delete(scratchPath);
    }

    @Override
    public void publish() throws IOException {
        try {
            for (Path path : FileTrees.walk(scratchPath).reversed()) {
                Database.sync(path);
            }
            Files.move(scratchPath, settings.folder(), StandardCopyOption.ATOMIC_MOVE);
            Database.syncFolderOf(settings.folder());
        } catch (VolumeFailedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
