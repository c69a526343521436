package io.spillway.transfer.export;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Posix;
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
        destination.guards().protect(file);
        if (file.type() == FileStatus.FOLDER) {
            destination.createFolders(file.path(), file);
            return true;
        }
        if (!unpublished.containsKey(file.folder())) {
            destination.createFolders(file.folder(), file);
            // A file of another import may have created the folder since the first call.
            destination.guards().protect(file);
        }
        OpenFolder folder = enter(file.folder());
        Path temporary = folder.handle().resolve(file.temporaryName());
        // Another file system may be mounted below the destination.
        // Another batch may publish a hard link to this file before this batch syncs.
        boolean sync = file.linkIdentity().isPresent() || syncRoot.isEmpty()
                || !syncRoot.get().device().equals(folder.device());
        boolean owned;
        try {
            owned = file.write(temporary, content, throttle, sync);
            boolean _ = destination.links().linkToTwin(file, temporary, temporary, throttle);
        } catch (IOException | ObjectStoreException | RuntimeException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
        unpublished.computeIfAbsent(file.folder(), _ -> new ArrayList<>()).add(file);
        return owned;
    }

    /** Indexes an existing file. If it is separate from its other names, {@link #publish} replaces it by a link. */
    boolean relink(ExportedFile file, Throttle throttle) throws IOException {
        Path folder = enter(file.folder()).handle();
        boolean separate = destination.links().linkToTwin(file, folder.resolve(file.path().getFileName()),
                folder.resolve(file.temporaryName()), throttle);
        if (separate) {
            unpublished.computeIfAbsent(file.folder(), _ -> new ArrayList<>()).add(file);
        }
        return separate;
    }

    /**
     * Gives all files their names, durably. After a failure, none of them counts as written. A put-back fails
     * rather than replace any file.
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
                if (destination.additions().isPresent()) {
                    enter(files.getKey()).renameWithoutReplacing(file.temporaryName(), file.path());
                    continue;
                }
                if (tryPublishAsNew(folder, file)) {
                    continue;
                }
                if (keepNewer && file.existing(realFolders).filter(file::isOlderThan).isPresent()) {
                    throw new IOException("it was modified during the export; --overwrite replaces it");
                }
                Files.move(folder.resolve(file.temporaryName()), folder.resolve(file.path().getFileName()),
                        StandardCopyOption.ATOMIC_MOVE);
                if (file.linkIdentity().isPresent()) {
                    // Renaming one name of a file to another of its names leaves both.
                    Files.deleteIfExists(folder.resolve(file.temporaryName()));
                }
            }
            FileTrees.sync(folder);
        }
        unpublished.clear();
    }

    /** Most files are new, and this spares them the search for a newer file of their name. */
    private static boolean tryPublishAsNew(Path folder, ExportedFile file) throws IOException {
        try {
            return Posix.renameWithoutReplacing(folder.resolve(file.temporaryName()),
                    folder.resolve(file.path().getFileName()));
        } catch (FileAlreadyExistsException _) {
            return false;
        }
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
