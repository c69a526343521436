package io.spillway.cluster.api.object;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;

/**
 * An object opened for reading. It stays on the version that it was opened on: a later overwrite, delete or move to a
 * target does not show, or ends the read with an error, never with other bytes. If the caller named no version, that
 * error is {@link ObjectStoreException.Unavailable}. Not for use by two threads at once.
 */
public interface ObjectContent extends AutoCloseable {
    /** The buffer size in bytes that lets data be read and verified without an extra copy. */
    int PREFERRED_BUFFER = 256 * 1024;

    ObjectStat stat();

    /** The target that reading will probably wait for; empty if the bytes are local or cached. */
    default Optional<String> target() {
        return Optional.empty();
    }

    /**
     * Starts reading at this range; without it the whole object is read. Called before the first {@link #read} or
     * {@link #nextFileRegion}.
     *
     * @throws IllegalArgumentException if the range is not inside the object
     */
    void select(ByteRange range);

    /**
     * Reads at least one byte of the range into the buffer, or returns -1 at its end. Every byte has been verified
     * against a stored checksum. Blocks; call it on a virtual thread.
     */
    int read(ByteBuffer target) throws IOException, ObjectStoreException;

    /**
     * Consumes the next bytes of the range, at most {@value #PREFERRED_BUFFER}, as a file region for zero-copy
     * transfer. The caller closes it. Returns empty at the end of the range, or if no verified bytes are available in a
     * file; the caller then uses {@link #read}, which reports any error. Blocks; call it on a virtual thread.
     *
     * @throws ObjectStoreException if the data's location cannot be read from the directory
     */
    default Optional<VerifiedRegion> nextFileRegion() throws ObjectStoreException {
        return Optional.empty();
    }

    /**
     * Reads the selected range, or the whole object, only to have it verified.
     *
     * @param progress runs after each buffer, and may throw to stop
     */
    default void verify(Runnable progress) throws IOException, ObjectStoreException {
        ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(stat().size(), 1, PREFERRED_BUFFER));
        while (read(buffer.clear()) >= 0) {
            progress.run();
        }
    }

    @Override
    void close();

    /**
     * A region of a file with checksum-verified object data, for zero-copy transfer. It stays valid until it is closed,
     * independently of its {@link ObjectContent}. Any thread may use it, but only one at a time.
     */
    public interface VerifiedRegion extends AutoCloseable {
        /** Returns a channel that other regions share. Use only positional reads, and never close it. */
        FileChannel file();

        /** Where the bytes begin in the file. */
        long offset();

        /** Returns the length in bytes, which is at least 1. */
        int length();

        @Override
        void close();
    }

    /**
     * Bytes {@code offset} (from 0) to {@code offset + length}, all inside the object; an empty object has one, empty.
     */
    record ByteRange(long offset, long length) {
        public ByteRange {
            if (offset < 0 || length < 0 || offset + length < 0) {
                throw new IllegalArgumentException("a range of " + length + " bytes at " + offset);
            }
        }

        public long end() {
            return offset + length;
        }
    }
}
