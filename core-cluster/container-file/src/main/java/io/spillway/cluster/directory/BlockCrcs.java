package io.spillway.cluster.directory;

import java.util.Arrays;
import java.util.HexFormat;

import io.spillway.cluster.api.digest.Digests;

/** The CRC32C of each 256 KiB block of a metachunk, as four big-endian bytes per block. */
public final class BlockCrcs {
    private final byte[] bytes;

    public BlockCrcs(byte[] bytes) {
        if (bytes.length % Integer.BYTES != 0) {
            throw new IllegalArgumentException("block checksums have 4 bytes each; these are " + bytes.length);
        }
        this.bytes = bytes.clone();
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the SHA-256 of the checksums in lower-case hex, which a pack records for the metachunk. */
    public String digest() {
        return HexFormat.of().formatHex(Digests.sha256().digest(bytes));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BlockCrcs crcs && Arrays.equals(bytes, crcs.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "BlockCrcs[" + bytes.length / Integer.BYTES + " blocks]";
    }
}
