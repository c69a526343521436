package io.spillway.cluster.api.location;

/**
 * A Reed-Solomon code and its layout. Cell i of a metachunk is cell i / data of fragment i % data. A parity cell is as
 * long as the first cell of its stripe; shorter cells are padded with zeros only for the computation.
 */
public record ErasureCode(int data, int parity) {
    /** A cell is one checksum block, so that the object's checksums are also those of the data fragments. */
    public static final int CELL_BYTES = 256 << 10;
    /** Each reader and writer holds a stripe in memory, and a repair reads as many fragments. */
    public static final int MAX_DATA = 16;
    public static final int MAX_PARITY = 4;

    public ErasureCode {
        if (data < 2 || data > MAX_DATA || parity < 1 || parity > Math.min(data, MAX_PARITY)) {
            throw new IllegalArgumentException(("erasure(%d+%d) is not supported: use 2 to %d data fragments,"
                    + " and 1 to %d parity fragments but no more than data fragments")
                    .formatted(data, parity, MAX_DATA, MAX_PARITY));
        }
    }

    public int fragments() {
        return data + parity;
    }

    /** The object bytes in a full stripe. */
    public int stripeBytes() {
        return data * CELL_BYTES;
    }

    /** The length of one fragment of a metachunk of the given length. */
    public int fragmentLength(long length, int fragment) {
        int fullStripes = (int) (length / stripeBytes());
        return fullStripes * CELL_BYTES + cellLength(length, fullStripes, fragment);
    }

    /** Returns the length of one cell, which is zero beyond the end of the metachunk. */
    public int cellLength(long length, int stripe, int fragment) {
        return Math.clamp(length - (long) stripe * stripeBytes() - (fragment < data ? (long) fragment * CELL_BYTES : 0),
                0,
                CELL_BYTES);
    }

    @Override
    public String toString() {
        return data + "+" + parity;
    }
}
