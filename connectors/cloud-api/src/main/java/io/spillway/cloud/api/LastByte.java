package io.spillway.cloud.api;

import java.nio.ByteBuffer;

import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;

/**
 * Detects truncated objects. A service may lose the bytes of a multipart upload that is completed twice, and still
 * report their checksum.
 */
public final class LastByte {
    private static final int ATTEMPTS = 3;

    private LastByte() {}

    /** Opens a range of an object, with the contract of {@link CloudReader#open}. */
    @FunctionalInterface
    public interface Reader {
        CloudContent open(CloudRef ref, ReadRange range) throws CloudException;
    }

    /**
     * Reads the last byte, unless the object is too small for a multipart upload or is archived.
     *
     * @throws CloudException.Corrupt if the service keeps answering without that byte
     */
    public static void require(Reader store, CloudRef object, long length) throws CloudException {
        if (length < CloudStore.MULTIPART_THRESHOLD) {
            return;
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try (CloudContent end = store.open(object, ReadRange.of(length - 1, 1))) {
                if (canReadByte(end)) {
                    return;
                }
            } catch (CloudException.Archived _) {
                return;
            }
        }
        throw new CloudException.Corrupt("the target reports " + length + " bytes for \"" + object.key()
                + "\", but answered " + ATTEMPTS + " reads of the last byte without it");
    }

    private static boolean canReadByte(CloudContent end) throws CloudException {
        try {
            return end.fill(ByteBuffer.allocate(1));
        } catch (CloudException.Unavailable _) {
            // A truncated object looks like a broken connection. In an outage, the next open fails too.
            return false;
        }
    }
}
