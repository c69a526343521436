package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;

/**
 * The buckets that a restore has left for the running node to fetch or scan. Each has an empty marker file. Such a
 * bucket takes no command, and is read only once its file has arrived. Thread-safe.
 */
public final class UnfinishedBuckets {
    /** The reason that clients are given. */
    public static final String MESSAGE = "the bucket is still being restored; see: spillway job show restore";

    private final Path folder;
    private final Set<ContainerRef> refs = ConcurrentHashMap.newKeySet();

    /** Reads the markers in a directory's folder. */
    public UnfinishedBuckets(Path directory) {
        this.folder = directory.resolve("unfinished");
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> markers = Files.newDirectoryStream(folder)) {
                markers.forEach(marker -> refs.add(new ContainerRef(String.valueOf(marker.getFileName()))));
            } catch (IOException e) {
                throw new VolumeFailedException("cannot list " + folder + ": " + e.getMessage(), e);
            }
        }
    }

    public boolean contains(ContainerRef ref) {
        return refs.contains(ref);
    }

    public Set<ContainerRef> all() {
        return Set.copyOf(refs);
    }

    /** Marks a bucket in a directory that is not yet published, and so not yet synced. */
    public void add(ContainerRef ref) throws IOException {
        Files.createFile(Files.createDirectories(folder).resolve(ref.value()));
        refs.add(ref);
    }

    /** Lets a bucket take commands. Its marker is durably gone first, or a restart would scan a file that changes. */
    public void remove(ContainerRef ref) throws IOException {
        Files.deleteIfExists(folder.resolve(ref.value()));
        Database.sync(folder);
        refs.remove(ref);
    }
}
