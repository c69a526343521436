package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.line.timeout.FolderWatch;
import org.jspecify.annotations.Nullable;

/** The folder itself: its identity, its lock between processes, and folders made and removed durably. */
final class TargetFolder {
    private static final String METADATA_FOLDER = ".spillway";
    private static final String IDENTITY = "identity";
    private static final int MAX_IDENTITY_BYTES = 1024;

    private final DirectoryTarget target;
    private final FolderLock lock;
    private final Path metadataFolder;

    TargetFolder(DirectoryTarget target, FolderLock lock) {
        this.target = target;
        this.lock = lock;
        this.metadataFolder = target.root().resolve(METADATA_FOLDER);
    }

    static FolderWatch watch(Path root) {
        return FolderWatch.of(root, METADATA_FOLDER + "/" + IDENTITY);
    }

    /** Marks the folder as a target, unless it is one, and answers its id. Other things may be in it already. */
    static String initializeTarget(Path root) throws IOException {
        Path metadataFolder = root.toAbsolutePath().normalize().resolve(METADATA_FOLDER);
        makeFolders(metadataFolder.resolve("uploads"));
        Path identity = metadataFolder.resolve(IDENTITY);
        Path draft = metadataFolder.resolve(IDENTITY + "." + UUID.randomUUID());
        try {
            Files.writeString(draft, UUID.randomUUID() + "\n", StandardOpenOption.CREATE_NEW);
            sync(draft);
            Files.createLink(identity, draft);
        } catch (FileAlreadyExistsException _) {
            // The folder is already a target, perhaps through a concurrent call, and keeps its ID.
        } finally {
            Files.deleteIfExists(draft);
        }
        sync(metadataFolder);
        return readIdentity(metadataFolder).orElseThrow(
                () -> new IOException(identity + " is empty or damaged; restore it, or take another folder"));
    }

    /** The id of a folder that is a target; empty if it is none, or nothing is there. */
    static Optional<String> idOf(Path root) throws IOException {
        try {
            return readIdentity(root.toAbsolutePath().normalize().resolve(METADATA_FOLDER));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private static Optional<String> readIdentity(Path metadataFolder) throws IOException {
        Path identity = metadataFolder.resolve(IDENTITY);
        if (Files.size(identity) > MAX_IDENTITY_BYTES) {
            return Optional.empty();
        }
        return Optional.of(Files.readString(identity).strip()).filter(id -> !id.isEmpty());
    }

    /** Checks the folder's identity file, so that an empty mount point is not mistaken for an empty target. */
    void verifyIdentity() throws CloudException {
        Optional<String> found;
        try {
            found = readIdentity(metadataFolder);
        } catch (NoSuchFileException _) {
            throw new CloudException.Unavailable("the target folder " + target.root()
                    + " is not mounted: it has no identity file with " + target.id()
                    + "; mount it, or correct the target's path",
                    DirectoryExceptions.RETRY_AFTER);
        } catch (IOException e) {
            throw DirectoryExceptions.translate("reading the identity of " + target.root(), e);
        }
        if (!found.equals(Optional.of(target.id()))) {
            throw new CloudException.Refused("the target folder " + target.root() + " is another one",
                    "its identity is " + found.orElse("empty") + ", not " + target.id());
        }
    }

    Path root() {
        return target.root();
    }

    Path uploads() {
        return metadataFolder.resolve("uploads");
    }

    /** A rename, link or delete that runs under the folder's lock. */
    interface Change<T> {
        T apply() throws IOException, CloudException;
    }

    /**
     * Makes a change under the lock.
     *
     * @throws DirectoryExceptions.AfterChangeException if the change was made and only the lock failed to close
     */
    <T> T withLock(Change<T> change) throws IOException, CloudException {
        boolean made = false;
        try (FolderLock.Held _ = lock.acquire(metadataFolder.resolve("lock"))) {
            T result = change.apply();
            made = true;
            return result;
        } catch (IOException e) {
            throw made ? new DirectoryExceptions.AfterChangeException("done, but its lock failed to close", e) : e;
        }
    }

    /** Makes missing folders, each durable in its parent. */
    static void makeFolders(Path folder) throws IOException {
        if (Files.isDirectory(folder)) {
            return;
        }
        Path parent = folder.getParent();
        if (parent != null) {
            makeFolders(parent);
        }
        try {
            Files.createDirectory(folder);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(folder)) {
                throw e;
            }
        }
        if (parent != null) {
            sync(parent);
        }
    }

    /** Removes a file and the folders that it leaves empty. Under the lock, so that none is in use by a put. */
    void remove(Path file) throws IOException {
        Files.deleteIfExists(file);
        try {
            removeEmptyFolders(file.getParent());
        } catch (IOException e) {
            throw new DirectoryExceptions.AfterChangeException("done, but its folder was not synced", e);
        }
    }

    private void removeEmptyFolders(@Nullable Path lowest) throws IOException {
        Path folder = lowest;
        while (folder != null && !folder.equals(target.root()) && Files.isDirectory(folder) && isEmpty(folder)) {
            Files.delete(folder);
            folder = folder.getParent();
        }
        if (folder != null && Files.isDirectory(folder)) {
            sync(folder);
        }
    }

    private static boolean isEmpty(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.findAny().isEmpty();
        }
    }

    static void replace(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw DirectoryExceptions.classifyRenameError(e);
        }
    }

    /** Syncs a file or folder. A failure must not be retried, because a second fsync may falsely succeed. */
    static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
        // After a shutdown, XFS still reports successful folder syncs, but fails every open.
        FileChannel.open(path, StandardOpenOption.READ).close();
    }
}
