package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.tier.pack.BlockCompressor;
import io.spillway.tier.pack.BlockTable;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;

/**
 * A single version, compressed once into a temporary file. Its upload reads it two or three times, because the checksum
 * is sent first.
 */
record CompressedVersion(PackLayout layout, Spool bytes) {
    /** Samples are spread over the whole object, because a header may compress when the rest does not. */
    private static final int SAMPLES = 4;

    /**
     * Compresses a version, unless it would barely shrink or scratch space is short.
     *
     * @param clear the uncompressed layout
     */
    static Optional<CompressedVersion> of(Path folder, PackLayout clear, PackContent content) throws IOException {
        long length = clear.entries().stream().mapToLong(entry -> entry.identity().length()).sum();
        try (BlockCompressor compressor = new BlockCompressor()) {
            Optional<Spool> room = isWorthCompressing(content, length, compressor)
                    ? Spool.tryCreate(folder, length)
                    : Optional.empty();
            if (room.isEmpty()) {
                return Optional.empty();
            }
            Spool spool = room.get();
            try (InputStream in = content.open(0)) {
                List<PackIdentity> identities = new ArrayList<>();
                byte[] block = new byte[Pack.BLOCK_BYTES];
                long position = 0;
                for (PackLayout.Entry entry : clear.entries()) {
                    long stored = compress(in, entry.identity().length(), block, compressor, spool, position);
                    identities.add(entry.identity().withStoredLength(stored));
                    position += stored;
                }
                return Optional.of(new CompressedVersion(PackLayout.of(identities), spool));
            } catch (IOException e) {
                spool.close();
                throw e;
            }
        }
    }

    private static boolean isWorthCompressing(PackContent content, long length, BlockCompressor compressor)
            throws IOException {
        long read = 0;
        long stored = 0;
        long step = Math.max(Pack.BLOCK_BYTES, Math.ceilDiv(length, SAMPLES));
        for (long offset = 0; offset < length; offset += step) {
            try (InputStream in = content.open(offset)) {
                byte[] sample = in.readNBytes((int) Math.min(Pack.BLOCK_BYTES, length - offset));
                read += sample.length;
                stored += compressor.compress(sample, 0, sample.length).remaining();
            }
        }
        return BlockCompressor.savesEnough(read, stored);
    }

    /** Compresses one metachunk, and returns its stored length. */
    private static long compress(InputStream in, long length, byte[] block, BlockCompressor compressor, Spool spool,
            long position) throws IOException {
        ByteBuffer lengths = ByteBuffer.allocate(BlockTable.tableBytes(length));
        long end = lengths.capacity();
        for (long read = 0; read < length; read += Pack.BLOCK_BYTES) {
            int wanted = (int) Math.min(Pack.BLOCK_BYTES, length - read);
            if (in.readNBytes(block, 0, wanted) < wanted) {
                throw new PackContentException("the version has fewer bytes than its metadata says", null);
            }
            ByteBuffer stored = compressor.compress(block, 0, wanted);
            if (lengths.hasRemaining()) {
                lengths.putInt(stored.remaining());
            }
            end += spool.write(stored, position + end);
        }
        spool.write(lengths.flip(), position);
        long all = BlockTable.paddedLength(length, end);
        spool.write(ByteBuffer.allocate((int) (all - end)), position + end);
        return all;
    }
}
