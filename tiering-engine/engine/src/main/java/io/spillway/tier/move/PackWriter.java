package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.tier.pack.BlockCompressor;
import io.spillway.tier.pack.BlockTable;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.targets.Target;

/** The pipeline's encode stage: verifies and compresses small objects into the buffer of one pack. Not thread-safe. */
final class PackWriter implements SourceReader.Sink, AutoCloseable {
    /** After this many incompressible blocks in a row, the bucket probably holds media or archives. */
    private static final int INCOMPRESSIBLE_RUN = 16;
    /**
     * After a run of incompressible blocks, only this many bytes of each block are tried first, to detect compressible
     * data.
     */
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

    /** @param worthCompressing whether the object was stored plain for its first block, although later ones shrink */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Encoded(long stored, byte[] crcs, boolean worthCompressing) {
        String digest() {
            return HexFormat.of().formatHex(Digests.sha256().digest(crcs));
        }
    }

    @Override
    public void add(Batch.Item item) throws IOException {
        Encoded encoded = encodeVerified(item, false);
        addEntry(item.identity(), encoded.worthCompressing ? encodeVerified(item, true) : encoded);
        versions.add(item.version());
    }

    /**
     * Adds an object that has no checksums yet and can be read only once, and returns its block checksums.
     *
     * @param identify gives the object's identity for the digest of those checksums
     */
    byte[] addNew(long size, InputStream content, Function<String, PackIdentity> identify) throws IOException {
        Encoded encoded = encode(content, size, false);
        if (encoded.worthCompressing || content.read() >= 0) {
            throw new IOException("the object has to be read again");
        }
        addEntry(identify.apply(encoded.digest()), encoded);
        return encoded.crcs;
    }

    private void addEntry(PackIdentity identity, Encoded encoded) {
        identities.add(identity.withStoredLength(encoded.stored));
        length += encoded.stored;
    }

    private Encoded encodeVerified(Batch.Item item, boolean forceCompression) throws IOException {
        try (InputStream in = item.content().open(0)) {
            Encoded encoded = encode(in, item.identity().length(), forceCompression);
            if (!encoded.digest().equals(item.identity().blocksDigest())) {
                throw new PackContentException("the version does not match the block checksums in its metadata", null);
            }
            return encoded;
        }
    }

    /** Writes an object behind the last entry. Its first block decides on compression. */
    private Encoded encode(InputStream in, long size, boolean forceCompression) throws IOException {
        ByteBuffer crcs = ByteBuffer.allocate((int) Math.ceilDiv(size, block.length) * Integer.BYTES);
        ByteBuffer table = ByteBuffer.allocate(BlockTable.tableBytes(size));
        boolean compressed = forceCompression;
        long end = table.capacity();
        for (long offset = 0; offset < size; offset += block.length) {
            ByteBuffer plain = ByteBuffer.wrap(block, 0, (int) Math.min(block.length, size - offset));
            if (in.readNBytes(block, 0, plain.limit()) < plain.limit()) {
                throw new PackContentException("the version has fewer bytes than its metadata says", null);
            }
            crcs.putInt(Digests.crc32c(plain.duplicate()));
            ByteBuffer frame = forceCompression || mayShrink(plain.limit()) ? compress(plain) : plain;
            int frameBytes = frame.remaining();
            compressed |= offset == 0 && frameBytes + table.capacity() < plain.limit();
            int _ = compressed ? buffer.write(frame, length + end) : buffer.write(plain, length + offset);
            if (table.hasRemaining()) {
                table.putInt(frameBytes);
            }
            end += frameBytes;
        }
        if (compressed) {
            buffer.write(table.flip(), length);
        }
        return new Encoded(compressed ? end : size, crcs.array(), !compressed && BlockCompressor.savesEnough(size,
                end));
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

    VersionId firstVersion() {
        return identities.getFirst().version();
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
