package io.spillway.cluster.api.object;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalLong;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;

/** An object's content as the body of another write. */
public record ContentSource(ObjectContent content, long bytes) implements ObjectSource {
    @Override
    public OptionalLong length() {
        return OptionalLong.of(bytes);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        try {
            return content.read(target);
        } catch (ObjectStoreException e) {
            throw new Unreadable(e);
        }
    }

    @Override
    public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
        return Map.of();
    }

    /** Carries the store's own exception through the writer. */
    public static final class Unreadable extends IOException {
        private final ObjectStoreException reason;

        Unreadable(ObjectStoreException reason) {
            super(reason);
            this.reason = reason;
        }

        public ObjectStoreException reason() {
            return reason;
        }
    }
}
