package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The file operations that a volume's durability depends on. Tests implement it to inject failures. */
interface Disk {
    FileChannel create(Path file) throws IOException;

    void write(FileChannel file, ByteBuffer bytes) throws IOException;

    /**
     * Writes to an existing file past the page cache. The offset, and each buffer's address and length, are multiples
     * of a page.
     */
    void writeDirectly(Path file, long offset, ByteBuffer[] blocks) throws IOException;

    void writeAttribute(Path file, String name, byte[] value) throws IOException;

    /** Makes a file's bytes and attributes durable. */
    void sync(FileChannel file) throws IOException;

    /** Whether {@link #syncFileSystem} is reliable here, and would not wait for what the whole machine writes. */
    default boolean maySyncFileSystem(Path folder) throws IOException {
        return false;
    }

    /**
     * Writes out all files of the file system that holds the folder. False if it could not ask, such as for lack of
     * descriptors.
     */
    default boolean syncFileSystem(Path folder) throws IOException {
        return CachedPages.syncFileSystem(folder);
    }

    /**
     * Fails if the kernel could not write a page of this file, which must have been open ever since. It flushes
     * nothing. False if it could not ask.
     */
    default boolean confirmWritten(Path file) throws IOException {
        return CachedPages.confirmWritten(file);
    }

    void rename(Path from, Path to) throws IOException;

    /**
     * Whether {@link #sync} makes a file's name durable as well, if the file was renamed before. ext4 and XFS write all
     * that their journal holds of the file, and the rename is part of that; no standard asks for it.
     */
    boolean syncKeepsName(Path folder) throws IOException;

    void delete(Path file) throws IOException;

    /** Makes the names in a folder durable. */
    void syncFolder(Path folder) throws IOException;

    /** Bytes free in the file system that this path is on. */
    long freeBytes(Path path) throws IOException;
}
