package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

import io.spillway.transfer.TransferException;

/**
 * The files below one folder, on a file system of this machine or on a file server. A name is relative to that folder,
 * which has the empty name. The name of a folder may end in a slash. No method follows a symbolic link in the last
 * element of a name, and a missing entry is a {@link java.nio.file.NoSuchFileException}. Nothing is retried here.
 * Thread-safe.
 */
public interface FileTree extends AutoCloseable {
    /** Another program has the file open in a way that excludes this use. */
    final class InUseException extends FileSystemException {
        public InUseException(String name) {
            super(name, null, "another program has it open");
        }
    }

    /** @param attributes what {@link #readAttributes} would have returned at the same time, if it was read */
    record Stat(FileStatus status, Optional<SortedMap<String, String>> attributes) {}

    interface NameVisitor {
        /** Returns whether the listing should continue. */
        boolean visit(String segment) throws IOException;
    }

    /** Fails if the whole tree is out of reach. Callers ask before they blame a failure on one file. */
    void requireReachable() throws TransferException;

    /** Lists a folder in no order, without "." and "..". */
    void list(String folder, NameVisitor visitor) throws IOException;

    default boolean isEmpty(String folder) throws IOException {
        var empty = new AtomicBoolean(true);
        list(folder, _ -> {
            empty.set(false);
            return false;
        });
        return empty.get();
    }

    FileStatus stat(String name) throws IOException;

    /** Also reads the attributes of a file whose status passes the test, where that saves requests to a server. */
    default Stat statWithAttributes(String name, Predicate<FileStatus> isWanted) throws IOException {
        return new Stat(stat(name), Optional.empty());
    }

    /** Returns false also for an entry that cannot be examined. */
    default boolean exists(String name) {
        try {
            var _ = stat(name);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Reads the ACLs and all other attributes that a status lacks, in the form of {@link Xattrs}. */
    SortedMap<String, String> readAttributes(String name, FileStatus status) throws IOException;

    /** Opens an entry for reading, and leaves its access time alone where the account may. */
    SourceFile open(String name, FileStatus listed) throws IOException;

    boolean mayRead(String name);

    /** Returns whether every write to a file moves its change time. Samba reports the modification time in its place. */
    boolean hasChangeTimes();

    /** @param depth the number of folders in the prefix of the import */
    TopFolder readTopFolder(int depth) throws IOException;

    /** Returns whether a folder holds the appliance's own data, so that no walk may enter it. */
    boolean isOwnFolder(String name);

    @Override
    void close();
}
