package io.spillway.tier.pack;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * The checksums of a pack, computed in a first pass because a target needs them before the upload.
 *
 * @param tables each entry's encoded table of block CRCs
 * @param crc32c the whole pack's CRC-32C in lower-case hex; empty if not requested
 */
record PackDigest(List<byte[]> tables, Optional<String> crc32c) {
    /** Computes the block CRCs and the whole pack's checksum. */
    static PackDigest of(PackLayout layout, PackContent content) throws IOException {
        var pack = new CRC32C();
        List<byte[]> tables = computeTables(layout, content, Optional.of(pack));
        return new PackDigest(tables, Optional.of(HexFormat.of().toHexDigits((int) pack.getValue())));
    }

    static PackDigest ofEntries(PackLayout layout, PackContent content) throws IOException {
        return new PackDigest(computeTables(layout, content, Optional.empty()), Optional.empty());
    }

    private static List<byte[]> computeTables(PackLayout layout, PackContent content, Optional<CRC32C> pack)
            throws IOException {
        update(pack, layout.header());
        var tables = new ArrayList<byte[]>(layout.entries().size());
        ByteBuffer block = ByteBuffer.allocate(PackFormat.BLOCK_BYTES);
        try (InputStream in = content.open(0); BlockDecompressor decompressor = new BlockDecompressor()) {
            for (PackLayout.Entry entry : layout.entries()) {
                update(pack, IdentityCodec.encode(entry.identity()));
                byte[] table = readEntry(pack.isPresent() ? new CheckedInputStream(in, pack.get()) : in,
                        entry.identity(), decompressor, block);
                update(pack, table);
                tables.add(table);
            }
            if (in.read() >= 0) {
                throw new PackContentException("the version has more bytes than its metadata says", null);
            }
        }
        update(pack, layout.index());
        update(pack, layout.footer());
        return tables;
    }

    private static void update(Optional<CRC32C> pack, byte[] bytes) {
        pack.ifPresent(crc -> crc.update(bytes));
    }

    /**
     * Verifies an entry and returns its CRC table. Compressed blocks are decompressed, so that nothing unreadable is
     * uploaded.
     */
    static byte[] readEntry(InputStream in, PackIdentity identity, BlockDecompressor decompressor,
            ByteBuffer clear) throws IOException {
        int[] crcs = new int[PackFormat.blockCount(identity.length())];
        try {
            BlockStream blocks = new BlockStream(in, identity.length(), identity.stored(), decompressor);
            for (int block = 0; blocks.readNextBlock(clear.clear()); block++) {
                crcs[block] = PackFormat.crc(clear.array(), clear.arrayOffset(), clear.position());
            }
        } catch (EOFException _) {
            throw new PackContentException("the version has fewer bytes than its metadata says", null);
        }
        return encodeVerifiedTable(identity, crcs);
    }

    /** Encodes a table of block checksums, after checking them against the identity. */
    static byte[] encodeVerifiedTable(PackIdentity identity, int[] crcs) throws PackContentException {
        if (!PackFormat.digestOfCrcs(crcs).equals(identity.blocksDigest())) {
            throw new PackContentException("metachunk " + identity.metachunk()
                    + " does not match the block checksums in its metadata; run a verification of its volume",
                    null);
        }
        return PackFormat.encodeCrcTable(crcs);
    }
}
