package io.spillway.cluster.api.object;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;

/**
 * The bytes of a write, read once and in order by the thread that called the store. Reading may block, so the store
 * is called on a virtual thread.
 */
public interface ObjectSource {
    /** Returns the length in bytes, if it is known in advance. */
    OptionalLong length();

    /**
     * Reads at least one byte into the buffer, or answers -1 at the end and at every later call. An {@link IOException}
     * (the client went away, a chunk's signature is wrong) passes through the store unchanged, and nothing of the write
     * is kept.
     */
    int read(ByteBuffer target) throws IOException;

    /**
     * Returns the client's checksums as raw bytes. Called after {@link #read} has returned -1, because some arrive in a
     * trailer. A mismatch fails the write with {@link ObjectStoreException.ChecksumMismatch}.
     */
    Map<ChecksumAlgorithm, byte[]> expectedChecksums();

    /**
     * Whether the client sends a checksum, which is known before the body arrives. As in S3, a locked object needs one.
     */
    default boolean hasChecksum() {
        return true;
    }

    /** Whether the body comes from a browser's POST form, which has its own event type. */
    default boolean isForm() {
        return false;
    }

    /** The checksum that the client wants stored and returned, known before the bytes arrive. */
    default Optional<ChecksumAlgorithm> announcedAlgorithm() {
        return Optional.empty();
    }
}
