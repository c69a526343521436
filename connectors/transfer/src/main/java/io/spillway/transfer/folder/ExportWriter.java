package io.spillway.transfer.folder;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import org.jspecify.annotations.Nullable;

/**
 * Writes files under temporary names, makes them durable together, and then renames them, so that a crash leaves each
 * old file or the new one. Each folder is used through a descriptor, so a user who replaces it by a symbolic link
 * redirects nothing. For one thread.
 */
final class ExportWriter implements Closeable {
    /** A sync of the file system also waits for its other writers, which does not pay for fewer files. */
    private static final int MIN_FILES_TO_SHARE_SYNC = 16;

    private final Destination destination;
    /** The export's folder for syncfs, opened before the first write so that the sync reports every write error. */
    private final Optional<OpenFolder> syncRoot;
    private final Map<Path, List<ExportedFile>> unpublished = new LinkedHashMap<>();
    private @Nullable OpenFolder current;

    /**
     * The folder of an export.
     *
     * @param own the appliance's own folders, which may lie inside it
     * @param sharesSyncs whether a sync of its file system is as reliable as a sync of each file
     */
    record Destination(Path root, int permissions, Set<Path> own, boolean sharesSyncs) {
        static Destination of(Path root, Set<Path> own) throws IOException {
            return new Destination(root, FileStatus.of(root).mode() & 0777, own,
                    Set.of("ext4", "xfs").contains(Files.getFileStore(root).type())
                            && !System.getProperty("os.version").matches("([2-4]|5\\.[0-7])\\..*"));
        }
    }

    /** @param handle leads to the open folder, whatever happens to its name */
    private record OpenFolder(Path path, int descriptor, Path handle, Object device) implements Closeable {
        static OpenFolder open(Path path) throws IOException {
            int descriptor = Posix.open(path);
            try {
                Path handle = Path.of("/proc/self/fd/" + descriptor);
                // A share that ignores case may spell the folder differently.
                Path real = Files.readSymbolicLink(handle);
                if (!real.equals(path) && !FileNames.text(real).equalsIgnoreCase(FileNames.text(path))) {
                    throw new IOException("its folder was replaced by a symbolic link");
                }
                return new OpenFolder(path, descriptor, handle, Files.getAttribute(handle, "unix:dev"));
            } catch (IOException e) {
                Posix.close(descriptor, path);
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            Posix.close(descriptor, path);
        }
    }

    /** @param files how many will be written */
    ExportWriter(Destination destination, int files) throws IOException {
        this.destination = destination;
        syncRoot = destination.sharesSyncs() && files >= MIN_FILES_TO_SHARE_SYNC
                ? Optional.of(OpenFolder.open(destination.root()))
                : Optional.empty();
    }

    /**
     * Writes a file or link that {@link #publish} will rename, or creates a folder.
     *
     * @return whether the owner could be set
     */
    boolean write(ExportedFile file, ObjectContent content, Throttle throttle)
            throws IOException, ObjectStoreException {
        if (file.type() == FileStatus.FOLDER) {
            createFolders(file.path());
            return true;
        }
        if (!unpublished.containsKey(file.folder())) {
            createFolders(file.folder());
        }
        OpenFolder folder = enter(file.folder());
        Path temporary = folder.handle().resolve(file.temporaryName());
        // Another file system may be mounted below the destination.
        boolean sync = syncRoot.isEmpty() || !syncRoot.get().device().equals(folder.device());
        boolean owned;
        try {
            owned = file.write(temporary, content, throttle, sync);
        } catch (IOException | ObjectStoreException | RuntimeException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
        unpublished.computeIfAbsent(file.folder(), _ -> new ArrayList<>()).add(file);
        return owned;
    }

    /**
     * Gives all files their names, durably. After a failure, none of them counts as written.
     *
     * @param keepNewer whether to fail rather than replace a file that a user has changed while the batch was written
     */
    void publish(boolean keepNewer) throws IOException {
        if (syncRoot.isPresent()) {
            Posix.syncFileSystem(syncRoot.get().descriptor(), destination.root());
            // Older kernels report success for a failed journal, and ext4 without one flushes before its last writes.
            FileTrees.sync(syncRoot.get().handle());
        }
        for (Map.Entry<Path, List<ExportedFile>> files : unpublished.entrySet()) {
            Path folder = enter(files.getKey()).handle();
            Map<Path, Boolean> realFolders = new HashMap<>(Map.of(files.getKey(), true));
            for (ExportedFile file : files.getValue()) {
                if (keepNewer && file.existing(realFolders).filter(file::isOlderThan).isPresent()) {
                    throw new IOException("it was modified during the export; --overwrite replaces it");
                }
                Files.move(folder.resolve(file.temporaryName()), folder.resolve(file.path().getFileName()),
                        StandardCopyOption.ATOMIC_MOVE);
            }
            FileTrees.sync(folder);
        }
        unpublished.clear();
    }

    private OpenFolder enter(Path folder) throws IOException {
        if (current == null || !current.path().equals(folder)) {
            leave();
            current = OpenFolder.open(folder);
        }
        return current;
    }

    private void leave() throws IOException {
        OpenFolder open = current;
        current = null;
        if (open != null) {
            open.close();
        }
    }

    private void createFolders(Path folder) throws IOException {
        if (folder.equals(destination.root())) {
            return;
        }
        Path parent = Objects.requireNonNull(folder.getParent());
        createFolders(parent);
        if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            try {
                Files.createDirectory(folder);
                Files.setAttribute(folder, "unix:mode", destination.permissions(), LinkOption.NOFOLLOW_LINKS);
                FileTrees.sync(parent);
            } catch (FileAlreadyExistsException e) {
                if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
                    throw new IOException(FileNames.name(folder) + " is a file or a symbolic link, not a folder", e);
                }
            }
        }
    }

    /** Deletes the files that were not published. */
    @Override
    public void close() throws IOException {
        try (Closeable _ = syncRoot.orElse(null); Closeable _ = this::leave) {
            for (List<ExportedFile> files : unpublished.values()) {
                for (ExportedFile file : files) {
                    Files.deleteIfExists(enter(file.folder()).handle().resolve(file.temporaryName()));
                }
            }
        }
    }
}
