package io.spillway.cluster.directory.engine.protocol;

import java.nio.ByteBuffer;
import java.time.Duration;

/** The log indexes that a node must have applied to read everything, or only the settings. */
public record ReadIndex(long everything, long settings) {
    /** Bounds the wait for a leader that may be frozen. */
    public static final Duration TIMEOUT = Duration.ofSeconds(1);

    public static ReadIndex decode(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new ReadIndex(buffer.getLong(), buffer.getLong());
    }

    public byte[] encode() {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(everything).putLong(settings).array();
    }
}
