package io.spillway.erasure;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

/** Plain Java: one table lookup per input byte yields its products for all rows, packed into an int. */
final class TableMultiplier implements Multiplier {
    /** The sums of one block and the tables fit into the L1 cache. */
    private static final int BLOCK = 1024;

    private final int[][] products;

    TableMultiplier(int[][] matrix) {
        products = new int[matrix[0].length][256];
        for (int row = 0; row < matrix.length; row++) {
            for (int column = 0; column < products.length; column++) {
                for (int value = 0; value < 256; value++) {
                    products[column][value] |= GaloisField.multiply(matrix[row][column], value) << row * Byte.SIZE;
                }
            }
        }
    }

    @Override
    public void multiply(MemorySegment[] inputs, MemorySegment[] outputs) {
        long length = inputs[0].byteSize();
        byte[] bytes = new byte[(int) Math.min(BLOCK, length)];
        int[] sums = new int[bytes.length];
        for (long offset = 0; offset < length; offset += BLOCK) {
            int count = (int) Math.min(BLOCK, length - offset);
            Arrays.fill(sums, 0);
            for (int column = 0; column < inputs.length; column++) {
                MemorySegment.copy(inputs[column], JAVA_BYTE, offset, bytes, 0, count);
                accumulate(products[column], bytes, sums);
            }
            for (int row = 0; row < outputs.length; row++) {
                unpack(sums, row * Byte.SIZE, bytes);
                MemorySegment.copy(bytes, 0, outputs[row], JAVA_BYTE, offset, count);
            }
        }
    }

    private static void accumulate(int[] table, byte[] bytes, int[] sums) {
        for (int i = 0; i < bytes.length; i++) {
            // Masking with the table's own length lets the JIT drop the bounds check.
            sums[i] ^= table[bytes[i] & table.length - 1];
        }
    }

    private static void unpack(int[] sums, int shift, byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (sums[i] >>> shift);
        }
    }
}
