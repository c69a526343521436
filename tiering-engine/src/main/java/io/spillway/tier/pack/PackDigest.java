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
 * What only reading the version can tell: the block CRCs of each entry, and the checksum of the pack. Made by a first
 * pass over the bytes, because a target wants the checksum before the first byte is sent.
 *
 * @param tables the CRC table of each entry as it stands in the pack
 * @param crc32c CRC-32C of the whole pack, lower-case hex; empty if nobody wants it
 */
record PackDigest(List<byte[]> tables, Optional<String> crc32c) {
    /** With the checksum of the whole. */
    static PackDigest of(PackLayout layout, PackContent content) throws IOException {
        var pack = new CRC32C();
        List<byte[]> tables = tables(layout, content, Optional.of(pack));
        return new PackDigest(tables, Optional.of(HexFormat.of().toHexDigits((int) pack.getValue())));
    }

    static PackDigest ofEntries(PackLayout layout, PackContent content) throws IOException {
        return new PackDigest(tables(layout, content, Optional.empty()), Optional.empty());
    }

    private static List<byte[]> tables(PackLayout layout, PackContent content, Optional<CRC32C> pack)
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

    /** What was compressed is made what it was, so that nothing leaves which cannot come back. */
    static byte[] readEntry(InputStream in, PackIdentity identity, BlockDecompressor decompressor,
            ByteBuffer clear) throws IOException {
        int[] crcs = new int[PackFormat.blocks(identity.length())];
        try {
            BlockStream blocks = new BlockStream(in, identity.length(), identity.stored(), decompressor);
            for (int block = 0; blocks.next(clear.clear()); block++) {
                crcs[block] = PackFormat.crc(clear.array(), clear.arrayOffset(), clear.position());
            }
        } catch (EOFException _) {
            throw new PackContentException("the version has fewer bytes than its metadata says", null);
        }
        return table(identity, crcs);
    }

    /** The table of an entry with these block checksums, if it may have them. */
    static byte[] table(PackIdentity identity, int[] crcs) throws PackContentException {
        if (!PackFormat.digest(crcs).equals(identity.blocksDigest())) {
            throw new PackContentException("metachunk " + identity.metachunk()
                    + " does not match the block checksums in its metadata; run a verification of its volume",
                    null);
        }
        return PackFormat.table(crcs);
    }
}
