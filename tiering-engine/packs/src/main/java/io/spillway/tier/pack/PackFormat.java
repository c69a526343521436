package io.spillway.tier.pack;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.ClusterId;

/** The constants and fixed records of pack format 2. All numbers are big-endian. */
final class PackFormat {
    static final long HEADER_MAGIC = asciiToLong("SPILPACK");
    static final long FOOTER_MAGIC = asciiToLong("KCAPLIPS");
    static final int ENTRY_MAGIC = 0x454e_5452;
    static final int INDEX_MAGIC = 0x494e_4458;
    static final short VERSION = 2;
    /** Read only: its identities have a SHA-256 of the bytes and no stored length, and its footer has a SHA-256 too. */
    static final short FIRST_VERSION = 1;

    static final int HEADER_BYTES = 36;
    static final int FOOTER_BYTES = 32;
    static final int INDEX_ENTRY_BYTES = 24;
    static final int SHA256_BYTES = 32;
    /** This equals the block size of chunk files, so that both have the same checksums. */
    static final int BLOCK_BYTES = 256 * 1024;
    /** A metachunk is at most 64 MiB by default and may be configured; its CRCs are read into memory at once. */
    static final long MAX_ENTRY_BYTES = 1L << 30;
    /** 5 TiB in metachunks of 64 MiB are 81,920; a reader takes up to this many into memory. */
    static final int MAX_ENTRIES = 1 << 20;
    /** This exceeds the combined maximum lengths of the names and the key. */
    static final int MAX_IDENTITY_BYTES = 2048;

    private PackFormat() {}

    static int blockCount(long length) {
        return Math.toIntExact((length + BLOCK_BYTES - 1) / BLOCK_BYTES);
    }

    /** Bytes of the table of block CRCs that follows an entry's bytes, with the table's own CRC. */
    static int tableBytes(long length) {
        return 4 * blockCount(length) + 4;
    }

    static int crc(byte[] bytes, int offset, int length) {
        return Digests.crc32c(ByteBuffer.wrap(bytes, offset, length));
    }

    /** Appends the CRC of the buffer's content, and returns all its bytes. */
    static byte[] appendCrc(ByteBuffer buffer) {
        buffer.putInt(Digests.crc32c(buffer.duplicate().flip())).flip();
        var sealed = new byte[buffer.remaining()];
        buffer.get(sealed);
        return sealed;
    }

    static byte[] encodeHeader(ClusterId cluster, int entries) {
        return appendCrc(ByteBuffer.allocate(HEADER_BYTES).putLong(HEADER_MAGIC).putShort(VERSION).putShort((short) 0)
                .putInt(entries).putLong(cluster.value().getMostSignificantBits())
                .putLong(cluster.value().getLeastSignificantBits()));
    }

    static byte[] encodeCrcTable(int[] crcs) {
        ByteBuffer table = ByteBuffer.allocate(4 * crcs.length + 4);
        for (int crc : crcs) {
            table.putInt(crc);
        }
        return appendCrc(table);
    }

    /** Returns the SHA-256 of the block checksums in lower-case hex, as an identity stores it. */
    static String digestOfCrcs(int[] crcs) {
        ByteBuffer bytes = ByteBuffer.allocate(4 * crcs.length);
        bytes.asIntBuffer().put(crcs);
        return HexFormat.of().formatHex(Digests.sha256().digest(bytes.array()));
    }

    static byte[] encodeFooter(long indexOffset, int indexBytes, long packBytes) {
        ByteBuffer footer = ByteBuffer.allocate(FOOTER_BYTES).putLong(indexOffset).putInt(indexBytes)
                .putLong(packBytes);
        footer.putInt(crc(footer.array(), 0, footer.position()));
        return footer.putLong(FOOTER_MAGIC).array();
    }

    private static long asciiToLong(String eight) {
        return ByteBuffer.wrap(eight.getBytes(StandardCharsets.US_ASCII)).getLong();
    }
}
