package io.spillway.cluster.erasure;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location.Fragment;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.erasure.ReedSolomon;
/**
 * Encodes one metachunk, a stripe at a time.
 *
 * @param <E> what the sink throws
 */
public final class StripeEncoder<E extends Exception> implements AutoCloseable {
    private final ErasureCode code;
    private final BlockBuffers pool;
    private final Sink<E> sink;
    private final List<List<Integer>> checksums;
    private ByteBuffer[] cells;
    private int filledBytes;

    /** Receives the cells of each fragment in order. It must not keep the buffer. */
    @FunctionalInterface
    public interface Sink<E extends Exception> {
        void write(int fragment, ByteBuffer cell) throws E;
    }

    public StripeEncoder(ErasureCode code, StripeBuffers buffers, Sink<E> sink) throws ChunkException.TooManyReads {
        this.code = code;
        this.pool = buffers.writing();
        this.sink = sink;
        this.checksums = Stream.<List<Integer>>generate(ArrayList::new).limit(code.fragments()).toList();
        this.cells = pool.borrow(code.fragments()).orElseThrow(ChunkException.TooManyReads::new);
    }

    /** Appends the remaining bytes, and leaves the buffer unchanged. */
    public void write(ByteBuffer bytes) throws E {
        for (int at = bytes.position(); at < bytes.limit();) {
            int length = Math.min(bytes.limit() - at, ErasureCode.CELL_BYTES - filledBytes % ErasureCode.CELL_BYTES);
            cells[filledBytes / ErasureCode.CELL_BYTES].put(filledBytes % ErasureCode.CELL_BYTES, bytes, at, length);
            at += length;
            filledBytes += length;
            if (filledBytes == code.stripeBytes()) {
                flush();
            }
        }
    }

    private void flush() throws E {
        int width = code.cellLength(filledBytes, 0, 0);
        for (int fragment = 1; fragment < code.data(); fragment++) {
            pad(cells[fragment], code.cellLength(filledBytes, 0, fragment), width);
        }
        ReedSolomon.of(code.data(), code.parity()).encode(cells, width);
        for (int fragment = 0; fragment < cells.length; fragment++) {
            ByteBuffer cell = cells[fragment].slice(0, code.cellLength(filledBytes, 0, fragment));
            if (fragment >= code.data()) {
                checksums.get(fragment).add(Digests.crc32c(cell.duplicate()));
            }
            if (cell.hasRemaining()) {
                sink.write(fragment, cell);
            }
        }
        filledBytes = 0;
    }

    static void pad(ByteBuffer cell, int length, int width) {
        MemorySegment.ofBuffer(cell.slice(length, width - length)).fill((byte) 0);
    }

    /** Writes the last stripe, frees the buffers, and returns all fragments in order. */
    public List<Fragment> finish() throws E {
        if (filledBytes > 0) {
            flush();
        }
        close();
        return IntStream.range(0, code.fragments()).mapToObj(index -> new Fragment(code, index, checksums.get(index)))
                .toList();
    }

    @Override
    public void close() {
        Arrays.stream(cells).forEach(pool::release);
        cells = new ByteBuffer[0];
    }
}
