package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand.Count;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.restore.ContainerImport;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.namespace.NamespaceRestore;
import io.spillway.cluster.directory.sqlite.Database;

/** Builds a directory offline from imported files. The node's first start begins its log. */
public final class DirectoryImport {
    private final Path folder;

    private DirectoryImport(Path folder) {
        this.folder = folder;
    }

    /** Supplies the files of containers. */
    @FunctionalInterface
    public interface ContainerSource {
        /** Creates a container's file with {@link ContainerImport}; returns empty if the source has no such file. */
        Optional<ContainerImport.Imported> importTo(ContainerRef container, Path file) throws IOException;
    }

    /** Deletes whatever an interrupted import has left in the folder, and begins again. */
    public static DirectoryImport begin(Path folder) throws IOException {
        DirectoryImport begun = new DirectoryImport(folder);
        begun.discard();
        Files.createDirectories(folder.resolve("containers"));
        Files.createDirectories(begun.scratch());
        return begun;
    }

    /** Where the caller creates the namespace's file, before it adds containers. */
    public Path namespaceFile() {
        return folder.resolve("directory.db");
    }

    /** A folder for the caller's temporary files; {@link #complete} deletes it. */
    public Path scratch() {
        return folder.resolve("scratch");
    }

    /** Imports every container that the namespace lists, and derives usage and the work index. */
    public void addContainers(ContainerSource source, Instant now) throws IOException {
        // Only names the files; it opens none.
        ContainerFiles files = new ContainerFiles(folder.resolve("containers"), 1, InstantSource.system());
        try (NamespaceRestore namespace = NamespaceRestore.open(namespaceFile());
                WorkIndex index = WorkIndex.open(folder.resolve("group.db"), true)) {
            long time = now.toEpochMilli();
            for (ContainerEntry entry : namespace.entries()) {
                Path path = files.pathOf(entry.ref());
                Files.createDirectories(Objects.requireNonNull(path.getParent()));
                Optional<ContainerImport.Imported> imported = source.importTo(entry.ref(), path);
                if (imported.isPresent()) {
                    ContainerImport.Imported file = imported.get();
                    index.add(file.ref(), Optional.of(file.work()));
                    namespace.storeUsage(new Count(file.ref(), file.account(), file.usage()));
                    time = Math.max(time, file.time().toEpochMilli());
                } else if (entry.state() == ContainerEntry.State.DRAINING) {
                    namespace.remove(entry.ref());
                } else if (!entry.state().isCreating()) {
                    // It stays a damaged bucket, and does not become an empty one.
                    index.add(entry.ref(), Optional.empty());
                }
            }
            index.saveTime(time, now.toEpochMilli(), LogPosition.START.index());
            namespace.commit(0);
        }
    }

    /** Records that the source had been restored from backups. */
    public void markRestored(RestoredMark mark) throws IOException {
        mark.write(folder);
    }

    /** Makes the folder durable. */
    public void complete() throws IOException {
        FileTrees.delete(scratch());
        FileTrees.walk(folder).reversed().forEach(Database::sync);
        Database.syncFolderOf(folder);
    }

    public void discard() throws IOException {
        FileTrees.delete(folder);
    }
}
