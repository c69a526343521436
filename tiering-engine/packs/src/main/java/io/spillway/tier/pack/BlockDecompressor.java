package io.spillway.tier.pack;

import java.nio.ByteBuffer;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import org.jspecify.annotations.Nullable;

/** Decompresses blocks, without trusting the size in a frame's header. Not thread-safe. */
public final class BlockDecompressor implements AutoCloseable {
    /** The context is created lazily, because incompressible data never needs it. */
    private @Nullable ZstdDecompressCtx zstd;
    private byte[] frame = new byte[0];

    /** Returns a reused input buffer of at least this size. */
    public byte[] frameBuffer(int bytes) {
        if (frame.length < bytes) {
            frame = new byte[bytes];
        }
        return frame;
    }

    /**
     * Decompresses a block into a buffer that has space for it.
     *
     * @param stored the frame's length, at the start of the array from {@link #frameBuffer}
     * @param length the uncompressed length
     * @throws MalformedPackException if the frame is damaged
     */
    public void decompress(int stored, int length, ByteBuffer into) throws MalformedPackException {
        ZstdDecompressCtx context = zstd;
        if (context == null) {
            context = new ZstdDecompressCtx();
            zstd = context;
        }
        int begin = into.position();
        try {
            int made = into.hasArray()
                    ? context.decompressByteArray(into.array(), into.arrayOffset() + begin, length, frame, 0, stored)
                    : context.decompressByteArrayToDirectByteBuffer(into, begin, length, frame, 0, stored);
            if (made != length) {
                throw new MalformedPackException("a compressed block has " + made + " bytes, and not " + length);
            }
        } catch (ZstdException e) {
            throw new MalformedPackException("a compressed block is damaged: " + e.getMessage(), e);
        }
        into.position(begin + length);
    }

    @Override
    public void close() {
        if (zstd != null) {
            zstd.close();
        }
    }
}
