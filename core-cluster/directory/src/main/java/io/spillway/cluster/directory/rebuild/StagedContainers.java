package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatTooNewException;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.restore.ContainerRebuild;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.backup.BackupIncrement;
import io.spillway.cluster.directory.container.backup.InlineBodies;
import io.spillway.cluster.directory.container.backup.MissingBodies;
import io.spillway.cluster.directory.container.restore.ContainerRestore;
import io.spillway.cluster.directory.container.restore.ContainerRestore.BackupSummary;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;

/** The container files that a restore has made from backups, in a folder that no node reads. */
final class StagedContainers implements ContainerRebuild {
    /** Verification is bound by the processor. */
    private static final Semaphore VERIFICATIONS = new Semaphore(Runtime.getRuntime().availableProcessors(), true);

    private final Path folder;
    private final Predicate<ContainerRef> isScannedLater;
    private final Map<ContainerRef, BackupSummary> summaries = new ConcurrentSkipListMap<>(
            Comparator.comparing(ContainerRef::value));
    private final Map<ContainerRef, Backup> backups = new ConcurrentHashMap<>();
    private final Map<ContainerRef, List<MissingBodies>> missingBodies = new ConcurrentHashMap<>();

    record Backup(RemoteObject object, Instant made) {}

    /** @param isScannedLater whether a container's backup is accepted before its pages and rows are verified */
    StagedContainers(Path folder, Predicate<ContainerRef> isScannedLater) {
        this.folder = folder;
        this.isScannedLater = isScannedLater;
    }

    Path pathOf(ContainerRef container) {
        return ContainerFiles.pathOf(folder, container);
    }

    /** Returns a live view of the files, by reference. */
    Map<ContainerRef, BackupSummary> summaries() {
        return summaries;
    }

    Backup backupOf(ContainerRef container) {
        return Objects.requireNonNull(backups.get(container), "every file came from a backup");
    }

    Stream<Instant> backupTimes() {
        return backups.values().stream().map(Backup::made);
    }

    @Override
    public void merge(Path full, Path increment) throws UnusableBackupException, IOException {
        try {
            BackupIncrement.apply(full, increment);
        } catch (FormatTooNewException e) {
            throw tooNew(e);
        } catch (VolumeFailedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void addContainerBackup(ContainerRef container, Path copy, RemoteObject backup, Instant made)
            throws UnusableBackupException, IOException {
        add(verify(container, copy, backup), copy, backup, made);
    }

    BackupSummary verify(ContainerRef container, Path copy, RemoteObject backup)
            throws UnusableBackupException, IOException {
        VERIFICATIONS.acquireUninterruptibly();
        try {
            BackupSummary found = isScannedLater.test(container)
                    ? ContainerRestore.verifyHeader(copy, container)
                    : ContainerRestore.verifyBackup(copy, container);
            NamespaceName namespace = NamespaceName.of(backup.target());
            if (!namespace.isDefault() && !namespace.contains(found.account())) {
                throw new UnusableBackupException(
                        "a target of namespace " + namespace + " gets no backups of bucket " + found.name());
            }
            return found;
        } catch (FormatTooNewException e) {
            throw tooNew(e);
        } finally {
            VERIFICATIONS.release();
        }
    }

    void add(BackupSummary found, Path copy, RemoteObject backup, Instant made) throws IOException {
        ContainerRef container = found.ref();
        Path place = pathOf(container);
        Files.createDirectories(Objects.requireNonNull(place.getParent(), "a container's file has a folder"));
        Files.move(copy, place);
        backups.put(container, new Backup(backup, made));
        summaries.put(container, found);
    }

    @Override
    public boolean mayFillInline(ContainerRef container, String fingerprint, long sequence, Instant made) {
        return summaries.containsKey(container) && missingBodiesOf(container).stream()
                .allMatch(missing -> missing.mayBeIn(fingerprint, sequence, made));
    }

    private List<MissingBodies> missingBodiesOf(ContainerRef container) {
        return missingBodies.computeIfAbsent(container,
                _ -> new ArrayList<>(List.of(MissingBodies.of(pathOf(container)))));
    }

    @Override
    public void fillInline(ContainerRef container, Path copy) throws UnusableBackupException {
        BackupSummary _ = ContainerRestore.verifyBackup(copy, container);
        InlineBodies.fillMissing(pathOf(container), copy);
        missingBodiesOf(container).add(MissingBodies.asKnownTo(copy, pathOf(container)));
    }

    /** Ends the restore: falling back to an older backup would silently lose what was written since. */
    static IOException tooNew(FormatTooNewException e) {
        return new IOException("a backup cannot be restored: " + e.getMessage(), e);
    }
}
