package io.spillway.cluster.api.imports;

import java.io.IOException;
import java.io.InputStream;
import java.nio.IntBuffer;
import java.util.List;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;

/** A new pack for one object of any size, which is uploaded straight from its source. Not thread-safe. */
public interface DirectObject extends AutoCloseable {
    /**
     * Uploads and verifies the stored bytes of a version. A pack that is never committed is collected as garbage.
     *
     * @throws ObjectStoreException.Unavailable if the target failed, or the policy no longer allows the move
     * @throws IOException if the content fails
     */
    DirectPack.Uploaded upload(ObjectKey key, VersionId version, List<Extent> metachunks, Content content)
            throws ObjectStoreException, IOException;

    @Override
    void close();

    /**
     * One metachunk.
     *
     * @param blockCrcs the CRC-32C of each block of 256 KiB
     * @param blocksDigest the SHA-256 of those checksums, in hex
     */
    record Extent(long length, IntBuffer blockCrcs, String blocksDigest) {}

    /** Bytes that several threads may read repeatedly, each from an offset to the end. */
    interface Content {
        InputStream open(long offset) throws IOException;
    }

    /** The source gave other bytes than at its first read. */
    final class ChangedException extends IOException {
        public ChangedException() {
            super("it changed while it was uploaded");
        }
    }

    /** The target cannot take an object of this size. */
    final class TooLargeException extends IOException {
        public TooLargeException(String message) {
            super(message);
        }
    }
}
