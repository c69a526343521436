package io.spillway.cluster.datadirectory;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.format.FormatLevel;

/**
 * A data directory locked by this process. It is complete once it has its identity file. Until then the identity has a
 * provisional name, so that an interrupted initialisation resumes with the same IDs.
 */
public final class DataDirectory implements AutoCloseable {
    /** The folder that keeps the metadata of format 1 from its migration until {@code upgrade finish}. */
    public static final String FORMAT_1_FILES = "directory.format-1";
    private static final String IDENTITY = "identity";
    private static final String PROVISIONAL_IDENTITY = "identity.new";
    private static final String LOCK = "lock";
    /** The marker file of an unfinished restore. */
    private static final String RESTORING = "restoring";
    /** A newly formatted file system has this folder, which only root may read. */
    private static final String LOST_AND_FOUND = "lost+found";
    /** The files that this class manages in the root. Metadata and volumes have their own folders. */
    private static final Set<String> OWN_NAMES = Set.of(IDENTITY, PROVISIONAL_IDENTITY, LOCK);
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private final Path path;
    private final DirectoryLock lock;
    private Optional<NodeIdentity> identity;

    private DataDirectory(Path path, DirectoryLock lock, Optional<NodeIdentity> identity) {
        this.path = path;
        this.lock = lock;
        this.identity = identity;
    }

    /**
     * Locks the folder for this process, creating it if necessary.
     *
     * @throws DataDirectoryException if it is in use, holds unrelated files, or was written by a newer release
     */
    public static DataDirectory claim(Path path) throws DataDirectoryException {
        try {
            refuseUnfinishedRestore(path);
            refuseForeign(path);
            makePrivateAgain(path);
            return createAndLock(path);
        } catch (IOException e) {
            throw unusableError(path, e);
        }
    }

    /**
     * Undoes a recursive change of permissions, as Kubernetes makes for {@code fsGroup}. The root stays as it is, or
     * Kubernetes would repeat that change at each start. The identity comes last, because it tells whether work is left.
     */
    private static void makePrivateAgain(Path path) throws IOException {
        Path identity = path.resolve(IDENTITY);
        if (isComplete(path) && !OWNER_ONLY.containsAll(Files.getPosixFilePermissions(identity))) {
            for (Path entry : listEntries(path, Set.of(IDENTITY))) {
                makePrivate(entry);
            }
            makePrivate(identity);
        }
    }

    private static void makePrivate(Path entry) throws IOException {
        try {
            if (!Files.isSymbolicLink(entry)) {
                Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(entry);
                permissions.retainAll(OWNER_ONLY);
                Files.setPosixFilePermissions(entry, permissions);
            }
        } catch (FileSystemException _) {
            // It belongs to another user. If it is the master key, the start fails with that file's name.
        }
    }

    private static List<Path> listEntries(Path path, Set<String> except) throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(entry -> !entry.endsWith(LOST_AND_FOUND)
                    && !except.contains(entry.getFileName().toString())).toList();
        }
    }

    /**
     * Locks an empty or new folder for a restore, and removes the leftovers of an interrupted one.
     *
     * @throws DataDirectoryException if it holds anything else or is in use
     */
    public static DataDirectory claimForRestore(Path path) throws DataDirectoryException {
        try {
            boolean again = Files.exists(path.resolve(RESTORING)) && !isComplete(path);
            if (!again) {
                requireEmpty(path);
            }
            DataDirectory directory = createAndLock(path);
            try {
                directory.removeAllBut(Set.of(LOCK, RESTORING));
                PrivateFile.write(path.resolve(RESTORING), "A restore into this folder is not complete.\n");
                return directory;
            } catch (IOException e) {
                directory.close();
                throw e;
            }
        } catch (IOException e) {
            throw unusableError(path, e);
        }
    }

    private static DataDirectory createAndLock(Path path) throws DataDirectoryException, IOException {
        Files.createDirectories(path, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        DirectoryLock lock = DirectoryLock.acquire(path.resolve(LOCK));
        try {
            Optional<NodeIdentity> identity = identityOf(path);
            // Remove the run file that a killed process may have left.
            RunFile.remove(path);
            return new DataDirectory(path, lock, identity);
        } catch (DataDirectoryException | IOException e) {
            lock.close();
            throw e;
        }
    }

    private static DataDirectoryException unusableError(Path path, IOException e) {
        return new DataDirectoryException("the data directory " + path + " cannot be used: " + e
                + "; check its permissions, or name another with --data", e);
    }

    /** Whether the folder is a complete data directory, without taking it. */
    public static boolean isComplete(Path path) {
        return Files.exists(path.resolve(IDENTITY));
    }

    /** The other process that last claimed the folder, if it is still running. */
    public static Optional<Long> lockHolder(Path path) {
        return DirectoryLock.lastHolder(path.resolve(LOCK));
    }

    public Path path() {
        return path;
    }

    /** The identity of a complete data directory. */
    public Optional<NodeIdentity> identity() {
        return identity;
    }

    /** Starts initialisation, and returns the identity of an interrupted attempt or else a new one. */
    public NodeIdentity begin(Supplier<NodeIdentity> fresh) throws DataDirectoryException {
        Path provisional = path.resolve(PROVISIONAL_IDENTITY);
        try {
            if (!Files.exists(provisional)) {
                fresh.get().write(provisional);
            }
            return NodeIdentity.read(provisional);
        } catch (IOException e) {
            throw new DataDirectoryException(
                    "the data directory " + path + " cannot be written: " + FileErrors.describe(e), e);
        }
    }

    /** Removes what an interrupted initialisation or join has left. Such a directory has never served. */
    public void discardUnfinished() throws IOException {
        if (identity.isEmpty() && Files.exists(path.resolve(PROVISIONAL_IDENTITY))) {
            removeAllBut(Set.of(LOCK, PROVISIONAL_IDENTITY));
            Files.delete(path.resolve(PROVISIONAL_IDENTITY));
        }
    }

    /** Completes initialisation by making the provisional identity permanent. */
    public void complete() throws DataDirectoryException {
        try {
            FileTrees.move(path.resolve(PROVISIONAL_IDENTITY), path.resolve(IDENTITY));
            identity = identityOf(path);
            // The marker is ignored once the identity exists, so a crash before this line is harmless.
            Files.deleteIfExists(path.resolve(RESTORING));
        } catch (IOException e) {
            throw new DataDirectoryException(
                    "the data directory " + path + " cannot be completed: " + FileErrors.describe(e), e);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    /** Records that the data directory at this path, which this process holds, has reached a format. */
    public static void raiseFormat(Path path, NodeIdentity identity, FormatLevel level) throws IOException {
        identity.withFormat(level.number()).write(path.resolve(IDENTITY));
    }

    /** The metadata that a migration from format 1 has left in the data directory at a path, if it is still there. */
    public static Optional<Path> format1Files(Path path) {
        return Optional.of(path.resolve(FORMAT_1_FILES)).filter(Files::exists);
    }

    /** Deletes {@link #format1Files}. After a crash, another call deletes the rest. */
    public static void deleteFormat1Files(Path path) throws IOException {
        if (format1Files(path).isPresent()) {
            FileTrees.delete(path.resolve(FORMAT_1_FILES));
        }
    }

    /** The identity of the data directory at a path, if a complete one is there, without taking it. */
    public static Optional<NodeIdentity> identityOf(Path path) throws DataDirectoryException {
        return isComplete(path) ? Optional.of(NodeIdentity.read(path.resolve(IDENTITY))) : Optional.empty();
    }

    private static void refuseUnfinishedRestore(Path path) throws DataDirectoryException {
        if (Files.exists(path.resolve(RESTORING)) && !isComplete(path)) {
            throw new DataDirectoryException("a restore into " + path
                    + " was interrupted, or was a rehearsal; run the restore, or remove the folder");
        }
    }

    private static void requireEmpty(Path path) throws DataDirectoryException, IOException {
        if (isComplete(path)) {
            throw new DataDirectoryException("there is a node in " + path
                    + ", which a restore would replace; name an empty folder with --data");
        }
        if (Files.exists(path) && !listEntries(path, Set.of(LOCK)).isEmpty()) {
            throw new DataDirectoryException(
                    "the folder " + path + " is not empty; name an empty one with --data to restore into");
        }
    }

    /** Ends a rehearsal: the folder is free for a restore again, and one file of the rehearsal stays. */
    public void leaveOnly(String file) throws IOException {
        removeAllBut(Set.of(LOCK, RESTORING, file));
    }

    private void removeAllBut(Set<String> names) throws IOException {
        for (Path entry : listEntries(path, names)) {
            FileTrees.delete(entry);
        }
    }

    /** Rejects a folder with unrelated files, which suggests a mistyped path or the wrong disk. */
    private static void refuseForeign(Path path) throws DataDirectoryException, IOException {
        if (!Files.exists(path)) {
            return;
        }
        if (!Files.isDirectory(path)) {
            throw new DataDirectoryException(
                    "the data directory " + path + " is not a folder; name another with --data");
        }
        if (isComplete(path) || Files.exists(path.resolve(PROVISIONAL_IDENTITY))) {
            return;
        }
        List<String> foreign = listEntries(path, OWN_NAMES).stream().map(entry -> entry.getFileName().toString())
                .filter(name -> !name.endsWith(PrivateFile.TEMPORARY_SUFFIX)).sorted().limit(3).toList();
        if (!foreign.isEmpty()) {
            throw new DataDirectoryException("the folder " + path + " has no identity file but other files ("
                    + String.join(", ", foreign) + "); name an empty folder with --data, or mount the right disk");
        }
    }

    /** The data directory cannot be used. The message names the folder or file and what the operator can do. */
    public static final class DataDirectoryException extends Exception {
        public DataDirectoryException(String message) {
            super(message);
        }

        public DataDirectoryException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
