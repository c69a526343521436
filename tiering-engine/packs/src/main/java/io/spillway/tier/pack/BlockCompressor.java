package io.spillway.tier.pack;

import java.nio.ByteBuffer;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.util.ZstdVersion;

/** Compresses blocks with Zstandard, and leaves incompressible ones unchanged. Not thread-safe. */
public final class BlockCompressor implements AutoCloseable {
    /** Higher levels take at least twice as long, and save less than a further tenth. */
    private static final int COMPRESSION_LEVEL = 1;
    /** Compression must save a sixteenth, because decompression also takes time. */
    private static final int MIN_SAVING_DIVISOR = 16;

    private final ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(COMPRESSION_LEVEL);
    private byte[] frame = new byte[0];

    /** Returns the compressed block, or the input if it barely shrinks. The next call overwrites the result. */
    public ByteBuffer compress(byte[] bytes, int offset, int length) {
        int bound = (int) Zstd.compressBound(length);
        if (frame.length < bound) {
            frame = new byte[bound];
        }
        int compressed = zstd.compressByteArray(frame, 0, frame.length, bytes, offset, length);
        return savesEnough(length, compressed)
                ? ByteBuffer.wrap(frame, 0, compressed)
                : ByteBuffer.wrap(bytes, offset, length);
    }

    /** Identifies the library version and level, since others may compress the same block differently. */
    static String version() {
        return ZstdVersion.VERSION + " " + COMPRESSION_LEVEL;
    }

    public static boolean savesEnough(long length, long compressed) {
        return compressed < length - length / MIN_SAVING_DIVISOR;
    }

    @Override
    public void close() {
        zstd.close();
    }
}
