package io.spillway.share.server;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;

/**
 * An open folder of a share, on this machine or on an SMB server. It was reached without following any symbolic link. A
 * name is one segment of a path, and both folders of a move belong to the same share.
 */
public sealed interface ShareFolder extends Closeable permits Descriptor, SmbFolder {
    interface OpenFile extends Closeable {
        FileStatus status() throws IOException;

        /** Returns a text that is equal for the files and folders of one user. */
        String owner() throws IOException;

        /** Fills the buffer, except at the end of the file, and flips it. */
        ByteBuffer fill(ByteBuffer buffer) throws IOException;

        /** Returns whether another program has the file open in a way that forbids its removal. */
        boolean hasWriter() throws IOException;

        /** Makes the file readable for no more users than may list its folder, which the caller passes. */
        void admitReadersOf(ShareFolder folder) throws IOException;

        /** Appends the text durably. */
        void append(String text) throws IOException;
    }

    /** Returns the files below this folder, for reading while it is open. */
    FileTree tree();

    FileStatus status() throws IOException;

    String owner() throws IOException;

    FileStatus stat(String name) throws IOException;

    default boolean has(String name) throws IOException {
        try {
            var _ = stat(name);
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Returns when a file was created, or its modification time if that is unknown. */
    Instant readBirthTime(String name) throws IOException;

    long readAllocatedBytes(String name) throws IOException;

    OpenFile openFile(String name) throws IOException;

    /** Opens a folder below this one. The empty path opens this folder again. */
    ShareFolder openFolder(String relative) throws IOException;

    /** Opens a folder below this private one, and creates the missing ones, which are private too. */
    ShareFolder createFolder(String relative) throws IOException;

    /** Opens or creates a folder, and fails unless it belongs to the service and admits no user. */
    ShareFolder createPrivateFolder(String name) throws IOException;

    /** @param owner the service's own user, as {@link #owner} names it */
    void createFile(String name, String owner) throws IOException;

    /** Moves a checked file into a private folder that lacks its name. The caller then checks what has arrived. */
    void moveChecked(String name, FileStatus checked, ShareFolder destination) throws IOException;

    /**
     * Moves an entry out of this folder, in which no user may write, to the same name in another folder.
     *
     * @throws java.nio.file.FileAlreadyExistsException if another file has that name there
     */
    void moveWithoutReplacing(String name, ShareFolder destination) throws IOException;

    /** Deletes a file that the caller has just checked. */
    void deleteChecked(String name, FileStatus checked) throws IOException;

    /** Deletes a folder, unless it is missing or has entries. */
    void deleteIfEmpty(String name) throws IOException;

    /** Returns a test of a file's stored attributes: whether all who may list this folder saw the file's name. */
    default Predicate<Map<String, String>> newVisibilityTest() throws IOException {
        return _ -> true;
    }

    /** Returns the recycle bin in which the server keeps the files that are deleted in this folder. */
    default Optional<String> findRecycleBin() throws IOException {
        return Optional.empty();
    }

    /** Fails if this folder, or one above it, was renamed since it was opened, possibly out of the share. */
    void requireInPlace() throws IOException;

    /** Makes the names in this folder durable. */
    void sync() throws IOException;
}
