package io.spillway.cluster.api.location;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The immutable bytes of a small metachunk that the directory stores itself. They are empty after a restore from a
 * backup that omitted them.
 */
public final class InlineBytes {
    private final byte[] bytes;

    public InlineBytes(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns a read-only view of a range. */
    public ByteBuffer slice(int offset, int length) {
        return ByteBuffer.wrap(bytes, offset, length).asReadOnlyBuffer();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof InlineBytes inline && Arrays.equals(bytes, inline.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "InlineBytes[" + bytes.length + "]";
    }
}
