package io.spillway.tier.pack;

import java.nio.ByteBuffer;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.util.ZstdVersion;

/** Makes blocks smaller, where that pays: what a film or a zip file has is left as it is. For one thread. */
public final class BlockCompressor implements AutoCloseable {
    /** The next ones take twice the time and more, and save less than a tenth of what is left. */
    private static final int LEVEL = 1;
    /** A block has to save a sixteenth: to read it takes time too. */
    private static final int LEAST_SAVED = 16;

    private final ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(LEVEL);
    private byte[] frame = new byte[0];

    /** Answers what the block is to be in a pack: as long as it was if it is the block itself. It is overwritten by the next. */
    public ByteBuffer compress(byte[] bytes, int offset, int length) {
        int bound = (int) Zstd.compressBound(length);
        if (frame.length < bound) {
            frame = new byte[bound];
        }
        int compressed = zstd.compressByteArray(frame, 0, frame.length, bytes, offset, length);
        return pays(length, compressed)
                ? ByteBuffer.wrap(frame, 0, compressed)
                : ByteBuffer.wrap(bytes, offset, length);
    }

    /** Another one may make other bytes of the same block. */
    static String version() {
        return ZstdVersion.VERSION + " " + LEVEL;
    }

    /** Whether so many bytes instead of those are worth it. */
    public static boolean pays(long length, long compressed) {
        return compressed < length - length / LEAST_SAVED;
    }

    @Override
    public void close() {
        zstd.close();
    }
}
