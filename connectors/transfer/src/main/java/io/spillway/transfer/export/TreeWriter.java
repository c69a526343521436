package io.spillway.transfer.export;

import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.folder.FileStatus;

/**
 * Adds the missing files of a tree from their objects, with their attributes. It replaces nothing, and writes through no
 * link. What it writes counts as just read. An instance serves one attempt of a job, and is thread-safe.
 */
public interface TreeWriter {
    /** Finds the object that holds a folder's attributes, by a relative name that ends in a slash. */
    interface FolderObjects {
        Optional<ObjectStat> find(String name) throws ObjectStoreException;
    }

    /** Returns how many files a {@link Batch} should take. */
    int batchSize();

    long readFreeBytes() throws TransferException;

    /** @param name relative to the root, and accepted by {@link ExportedFile#invalidPathReason} */
    Entry entryOf(String name, ObjectStat object) throws TransferException, ObjectStoreException;

    /** Returns whether this writer has created a folder, whose name ends in a slash. */
    boolean hasCreated(String folder);

    /** @param files how many will be written */
    Batch begin(int files) throws IOException, TransferException;

    /** Makes the names in a folder durable. */
    void sync(String folder) throws IOException;

    /** The file, link or folder that one object becomes. */
    interface Entry {
        /** Returns one of the types of {@link FileStatus}. */
        int type();

        /** Returns why it must not or cannot be written here. */
        Optional<String> findObstacle();

        Optional<FileStatus> find() throws IOException;

        /** Creates the folders above a file. Each has its owner and its ACL before it gets its name. */
        void createFolders() throws IOException, ObjectStoreException;

        void markRead() throws IOException;

        /** Names the first attribute that shows the existing entry to be another one. */
        Optional<String> findDifference(FileStatus existing) throws IOException;

        /** Returns what an entry without a difference lacks, with the detail of each finding. */
        Map<Kind, String> findOmissions(FileStatus existing) throws IOException;

        /** Returns a warning if the object is too old to say whether the file had an ACL. */
        default Optional<String> findUnknownAcl() {
            return Optional.empty();
        }

        /** Gives a folder that this writer has created and filled its final time and mode. */
        void completeFolder() throws IOException, ObjectStoreException;

        /** Sets the attributes of a file again, unless it has changed or no longer belongs to the service's user. */
        void repair(FileStatus checked) throws IOException;

        /** Returns the space that the written file occupies. */
        long occupiedBytes();

        /** Makes an existing file the one to which its other names are linked. Only a file system has such names. */
        default void offerAsLinkTarget() {}
    }

    /** Files that become durable together. For one thread. */
    interface Batch extends Closeable {
        /** @param entry one of this batch's writer */
        void write(Entry entry, ObjectContent content) throws IOException, ObjectStoreException;

        /** Returns when all have their names. After a failure, any of them may be missing. */
        void publish() throws IOException;
    }

    /** Removes what the writing has needed. It is called before each comparison. */
    default void finishWriting() throws IOException {}
}
