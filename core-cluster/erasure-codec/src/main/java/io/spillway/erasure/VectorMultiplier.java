package io.spillway.erasure;

import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.util.Arrays;

import com.sun.management.HotSpotDiagnosticMXBean;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/**
 * The Vector API: the product of a byte is the sum of two table lookups, one for each nibble, done by byte shuffles.
 */
final class VectorMultiplier implements Multiplier {
    /** Byte shuffles of 512 bits are slow without AVX-512 VBMI. */
    private static final VectorSpecies<Byte> SPECIES = ByteVector.SPECIES_PREFERRED.vectorBitSize() >= 256
            ? ByteVector.SPECIES_256
            : ByteVector.SPECIES_128;
    private static final int LANES = SPECIES.length();
    private static final ByteOrder ORDER = ByteOrder.nativeOrder();
    private static final byte NIBBLE = 0x0f;
    /** A block of two inputs and of one output fits into the L1 cache. */
    private static final int BLOCK = 4096;

    /**
     * About the time that plain Java needs per input and output cell. If vectors take longer, plain Java does the rest.
     */
    private static final long TABLE_NANOS = 250_000;

    /** By row and column: a vector of the products of low nibbles, then one of high nibbles. */
    private final byte[][][] tables;
    private final Multiplier tail;

    VectorMultiplier(int[][] matrix) {
        tail = new TableMultiplier(matrix);
        tables = new byte[matrix.length][matrix[0].length][2 * LANES];
        for (int row = 0; row < matrix.length; row++) {
            for (int column = 0; column < matrix[row].length; column++) {
                for (int lane = 0; lane < LANES; lane++) {
                    tables[row][column][lane] = (byte) GaloisField.multiply(matrix[row][column], lane & NIBBLE);
                    tables[row][column][LANES + lane] = (byte) GaloisField.multiply(matrix[row][column],
                            (lane & NIBBLE) << 4);
                }
            }
        }
    }

    /**
     * Without AVX2 or NEON, or without the optimising compiler, vectors may be emulated, which is slower than plain
     * Java.
     */
    static boolean isAccelerated() {
        return (LANES > 16 || "aarch64".equals(System.getProperty("os.arch")))
                && ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).getVMOption("TieredStopAtLevel")
                        .getValue().equals("4");
    }

    @Override
    public void multiply(MemorySegment[] inputs, MemorySegment[] outputs) {
        int whole = SPECIES.loopBound((int) inputs[0].byteSize());
        long deadline = System.nanoTime() + TABLE_NANOS * inputs.length * outputs.length;
        for (int from = 0; from < whole; from += BLOCK) {
            // Until the JIT compiler has reached them, vectors are so slow that they would starve the node's
            // heartbeats.
            if (Integer.bitCount(from) == 1 && System.nanoTime() - deadline > 0) {
                whole = from;
                break;
            }
            int to = Math.min(whole, from + BLOCK);
            for (MemorySegment output : outputs) {
                output.asSlice(from, to - from).fill((byte) 0);
            }
            for (int row = 0; row < outputs.length; row++) {
                int column = inputs.length % 2;
                if (column == 1) {
                    add(tables[row][0], inputs[0], outputs[row], from, to);
                }
                for (; column < inputs.length; column += 2) {
                    addTwo(tables[row], inputs, column, outputs[row], from, to);
                }
            }
        }
        if (whole < inputs[0].byteSize()) {
            tail.multiply(slices(inputs, whole), slices(outputs, whole));
        }
    }

    private static void add(byte[] table, MemorySegment input, MemorySegment output, long from, long to) {
        ByteVector low = ByteVector.fromArray(SPECIES, table, 0);
        ByteVector high = ByteVector.fromArray(SPECIES, table, LANES);
        for (long at = from; at < to; at += LANES) {
            ByteVector bytes = ByteVector.fromMemorySegment(SPECIES, input, at, ORDER);
            // x86 has no byte shift. No mask is needed, since selectFrom wraps its indexes and the tables repeat.
            ByteVector shifted = bytes.reinterpretAsInts().lanewise(VectorOperators.LSHR, 4).reinterpretAsBytes();
            bytes.selectFrom(low).lanewise(VectorOperators.XOR, shifted.selectFrom(high))
                    .lanewise(VectorOperators.XOR, ByteVector.fromMemorySegment(SPECIES, output, at, ORDER))
                    .intoMemorySegment(output, at, ORDER);
        }
    }

    /**
     * Halves the loads and stores of the output. No method is shared with {@link #add}: vectors that cross a call may
     * be boxed.
     */
    private static void addTwo(byte[][] row, MemorySegment[] inputs, int column, MemorySegment output, long from,
            long to) {
        MemorySegment inputA = inputs[column];
        MemorySegment inputB = inputs[column + 1];
        ByteVector lowA = ByteVector.fromArray(SPECIES, row[column], 0);
        ByteVector highA = ByteVector.fromArray(SPECIES, row[column], LANES);
        ByteVector lowB = ByteVector.fromArray(SPECIES, row[column + 1], 0);
        ByteVector highB = ByteVector.fromArray(SPECIES, row[column + 1], LANES);
        for (long at = from; at < to; at += LANES) {
            ByteVector a = ByteVector.fromMemorySegment(SPECIES, inputA, at, ORDER);
            ByteVector b = ByteVector.fromMemorySegment(SPECIES, inputB, at, ORDER);
            ByteVector shiftedA = a.reinterpretAsInts().lanewise(VectorOperators.LSHR, 4).reinterpretAsBytes();
            ByteVector shiftedB = b.reinterpretAsInts().lanewise(VectorOperators.LSHR, 4).reinterpretAsBytes();
            a.selectFrom(lowA).lanewise(VectorOperators.XOR, shiftedA.selectFrom(highA))
                    .lanewise(VectorOperators.XOR, b.selectFrom(lowB))
                    .lanewise(VectorOperators.XOR, shiftedB.selectFrom(highB))
                    .lanewise(VectorOperators.XOR, ByteVector.fromMemorySegment(SPECIES, output, at, ORDER))
                    .intoMemorySegment(output, at, ORDER);
        }
    }

    private static MemorySegment[] slices(MemorySegment[] cells, long from) {
        return Arrays.stream(cells).map(cell -> cell.asSlice(from)).toArray(MemorySegment[]::new);
    }
}
