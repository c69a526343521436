package io.spillway.cluster.directory.engine.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.namespace.NamespaceFile;

/** The files that the log's entries are applied to. */
public record GroupFiles(ContainerFiles containers, WorkIndex index, NamespaceFile namespace) implements AutoCloseable {
    // Members also request the files by these names.
    public static final String WORK_INDEX_FILE = "group.db";
    public static final String NAMESPACE_FILE = "directory.db";
    public static final String RESTORED_MARK_FILE = "restored";

    public static GroupFiles open(DirectorySettings settings, InstantSource clock) throws IOException {
        Path folder = settings.folder();
        Path containers = folder.resolve("containers");
        // Once the log exists, a missing file is damage: recreating it would yield an empty namespace.
        boolean fresh = !Files.exists(folder.resolve("raft"));
        Files.createDirectories(containers);
        NamespaceFile namespace = NamespaceFile.open(folder.resolve(NAMESPACE_FILE), fresh, clock);
        try {
            if (fresh && namespace.hasApplied()) {
                throw new IOException("the Raft log " + folder.resolve("raft")
                        + " is missing although its files have been written; restore the folder");
            }
            return new GroupFiles(new ContainerFiles(containers, settings.openFiles(), clock),
                    WorkIndex.open(folder.resolve(WORK_INDEX_FILE), fresh), namespace);
        } catch (IOException | RuntimeException e) {
            namespace.close();
            throw e;
        }
    }

    /** Writes a consistent copy of a bucket's file, and gives up once {@code wanted} is false. */
    public void copyBucket(ContainerRef ref, Path copy, BooleanSupplier wanted) {
        boolean _ = containers.withOpenFile(ref, file -> {
            file.logged().copyTo(copy, wanted);
            return true;
        });
    }

    @Override
    public void close() {
        containers.close();
        index.close();
        namespace.close();
    }
}
