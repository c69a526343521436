package io.spillway.erasure;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * A systematic Reed-Solomon code with a Cauchy matrix, as docs/internals/formats/reed-solomon.md defines it.
 * Thread-safe.
 *
 * <p>
 * A stripe is an array of direct buffers: the data cells, then the parity cells. Access is absolute from index 0;
 * positions and limits are ignored and left unchanged.
 */
public final class ReedSolomon {
    private static final int MAX_DATA = 16;
    private static final int MAX_PARITY = 4;
    /** A decoder takes up to 16 KiB, and a 16+4 code has thousands of loss patterns. */
    private static final int MAX_DECODERS = 128;
    private static final Map<Shape, ReedSolomon> CODES = new ConcurrentHashMap<>();

    private record Shape(int data, int parity) {}

    private record Loss(BitSet present, int wanted) {}

    private final int[] dataCells;
    private final int[] parityCells;
    private final Backend backend;
    private final Multiplier encoder;
    private final Map<Loss, Multiplier> decoders = new ConcurrentHashMap<>();

    /** Creates a code of its own on a given back end, for comparisons. */
    public ReedSolomon(int data, int parity, Backend backend) {
        if (!backend.isAvailable()) {
            throw new IllegalArgumentException("The back end " + backend + " is unavailable on this machine.");
        }
        this.backend = backend;
        if (data < 2 || data > MAX_DATA || parity < 1 || parity > MAX_PARITY) {
            throw new IllegalArgumentException("The code %d+%d is not supported. Use 2 to %d data and 1 to %d parity."
                    .formatted(data, parity, MAX_DATA, MAX_PARITY));
        }
        dataCells = IntStream.range(0, data).toArray();
        parityCells = IntStream.range(data, data + parity).toArray();
        encoder = backend.multiplier(rows(parityCells));
    }

    /** Returns the shared code for 2 to 16 data cells and 1 to 4 parity cells. */
    public static ReedSolomon of(int data, int parity) {
        return CODES.computeIfAbsent(new Shape(data, parity), _ -> new ReedSolomon(data, parity, Backend.selected()));
    }

    /** Overwrites the first {@code length} bytes of each parity cell. */
    public void encode(ByteBuffer[] cells, int length) {
        encoder.multiply(segments(cells, length, dataCells), segments(cells, length, parityCells));
    }

    /**
     * Overwrites the first {@code length} bytes of cell {@code wanted}, data or parity. Other absent cells are not
     * accessed. Corrupt input is not detected.
     *
     * @param present must name as many cells besides {@code wanted} as the code has data cells, or more
     */
    public void reconstruct(ByteBuffer[] cells, BitSet present, int wanted, int length) {
        int width = dataCells.length + parityCells.length;
        Objects.checkIndex(wanted, width);
        int[] sources = present.stream().filter(cell -> cell != wanted && cell < width).limit(dataCells.length)
                .toArray();
        if (sources.length < dataCells.length) {
            throw new IllegalArgumentException(
                    "Decoding needs " + dataCells.length + " cells, but only " + sources.length + " are present.");
        }
        if (decoders.size() > MAX_DECODERS) {
            decoders.clear();
        }
        Multiplier decoder = decoders.computeIfAbsent(new Loss(present.get(0, width), wanted),
                _ -> backend.multiplier(new int[][]{GaloisField.solve(rows(sources), row(wanted))}));
        decoder.multiply(segments(cells, length, sources), segments(cells, length, wanted));
    }

    private int[][] rows(int[] cells) {
        return Arrays.stream(cells).mapToObj(this::row).toArray(int[][]::new);
    }

    private int[] row(int cell) {
        int[] row = new int[dataCells.length];
        if (cell < row.length) {
            row[cell] = 1;
        } else {
            Arrays.setAll(row, column -> GaloisField.inverse(cell ^ column));
        }
        return row;
    }

    private static MemorySegment[] segments(ByteBuffer[] cells, int length, int... indexes) {
        var segments = new MemorySegment[indexes.length];
        for (int i = 0; i < indexes.length; i++) {
            ByteBuffer cell = cells[indexes[i]];
            if (!cell.isDirect() || cell.capacity() < length) {
                throw new IllegalArgumentException(
                        "Cell " + indexes[i] + " must be a direct buffer of at least " + length + " bytes.");
            }
            segments[i] = MemorySegment.ofBuffer(cell.duplicate().clear().limit(length));
        }
        return segments;
    }
}
