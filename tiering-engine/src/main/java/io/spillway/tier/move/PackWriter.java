package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.tier.pack.BlockCompressor;
import io.spillway.tier.pack.BlockTable;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.target.Target;

/** The pipeline's encode stage: verifies and compresses small objects into the buffer of one pack. Not thread-safe. */
final class PackWriter implements SourceReader.Sink, AutoCloseable {
    /** After this many incompressible blocks in a row, the bucket probably holds media or archives. */
    private static final int INCOMPRESSIBLE_RUN = 16;
    /** Of further blocks only this many bytes are tried first, to notice when that changes. */
    private static final int SAMPLE_BYTES = 16 << 10;

    private final PackBuffer buffer;
    private final Optional<BlockCompressor> compressor;
    private final List<Generation> versions = new ArrayList<>();
    private final List<PackIdentity> identities = new ArrayList<>();
    private final byte[] block = new byte[Pack.BLOCK_BYTES];
    private long length;
    private int incompressibleBlocks;

    /** Creates a writer that owns the buffer. */
    PackWriter(Target target, PackBuffer buffer) {
        this.buffer = buffer;
        this.compressor = target.compression().isOn() ? Optional.of(new BlockCompressor()) : Optional.empty();
    }

    @Override
    public void add(Batch.Item item) throws IOException {
        long stored = encode(item, false);
        versions.add(item.version());
        identities.add(item.identity().taking(stored));
        length += stored;
    }

    /**
     * Appends an object and returns its stored length. The first block decides on compression; if only later blocks
     * shrink, the object is encoded again.
     */
    private long encode(Batch.Item item, boolean forceCompression) throws IOException {
        long size = item.identity().length();
        int[] crcs = new int[(int) Math.ceilDiv(size, block.length)];
        ByteBuffer table = ByteBuffer.allocate(BlockTable.bytes(size));
        boolean compressed = forceCompression;
        long end = table.capacity();
        try (InputStream in = item.content().open(0)) {
            for (int i = 0; i < crcs.length; i++) {
                long offset = (long) i * block.length;
                ByteBuffer plain = ByteBuffer.wrap(block, 0,
                        in.readNBytes(block, 0, (int) Math.min(block.length, size - offset)));
                crcs[i] = Digests.crc32c(plain.duplicate());
                ByteBuffer frame = forceCompression || mayShrink(plain.limit()) ? compress(plain) : plain;
                int frameBytes = frame.remaining();
                compressed |= i == 0 && frameBytes + table.capacity() < plain.limit();
                int _ = compressed ? buffer.write(frame, length + end) : buffer.write(plain, length + offset);
                if (table.hasRemaining()) {
                    table.putInt(frameBytes);
                }
                end += frameBytes;
            }
        }
        if (!Pack.holds(item.identity(), crcs)) {
            throw new PackContentException("the version does not match the block checksums in its metadata", null);
        }
        if (compressed) {
            buffer.write(table.flip(), length);
            return end;
        }
        return BlockCompressor.pays(size, end) ? encode(item, true) : size;
    }

    private boolean mayShrink(int size) {
        return incompressibleBlocks < INCOMPRESSIBLE_RUN || size <= 2 * SAMPLE_BYTES
                || compress(ByteBuffer.wrap(block, size / 2, SAMPLE_BYTES)).remaining() < SAMPLE_BYTES;
    }

    private ByteBuffer compress(ByteBuffer plain) {
        ByteBuffer frame = compressor.map(zstd -> zstd.compress(block, plain.position(), plain.remaining()))
                .orElse(plain);
        incompressibleBlocks = frame.remaining() < plain.remaining() ? 0 : incompressibleBlocks + 1;
        return frame;
    }

    /** Returns the versions that were added, in the order of the pack. */
    List<Generation> versions() {
        return versions;
    }

    PackLayout layout() {
        return PackLayout.of(identities);
    }

    /** Drops what a failed object left behind, and returns the stored bytes of all entries. */
    PackContent finish() throws IOException {
        buffer.truncate(length);
        return buffer::open;
    }

    @Override
    public void close() throws IOException {
        compressor.ifPresent(BlockCompressor::close);
        buffer.close();
    }
}
