package io.spillway.tier.pack;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import io.spillway.cluster.api.name.ClusterId;

/**
 * Header, footer and index of a pack, checked against each other.
 */
record PackFrame(short version, ClusterId cluster, long indexOffset, List<IndexEntry> indexEntries) {
    /** An entry's position according to the pack's index. */
    record IndexEntry(long offset, long dataOffset, long length) {}

    static PackFrame read(PackBytes bytes) throws IOException {
        byte[] header = read(bytes, 0, PackFormat.HEADER_BYTES, "the header");
        ByteBuffer head = ByteBuffer.wrap(header);
        if (head.getLong() != PackFormat.HEADER_MAGIC) {
            throw new MalformedPackException("this object is not a Spillway pack: it does not begin with SPILPACK");
        }
        short version = head.getShort();
        verifyTrailingCrc(header, "the header");
        if (version != PackFormat.VERSION && version != PackFormat.FIRST_VERSION) {
            // The header is intact, so this is no damage.
            throw new IOException("this pack has format " + Short.toUnsignedInt(version)
                    + ", which a newer release of Spillway wrote; this one reads up to format " + PackFormat.VERSION);
        }
        head.getShort();
        int entries = head.getInt();
        var cluster = new ClusterId(new UUID(head.getLong(), head.getLong()));
        return readFooter(bytes, version, cluster, entries);
    }

    private static PackFrame readFooter(PackBytes bytes, short version, ClusterId cluster, int entries)
            throws IOException {
        int digestBytes = version == PackFormat.FIRST_VERSION ? PackFormat.SHA256_BYTES : 0;
        long footerOffset = bytes.length() - PackFormat.FOOTER_BYTES - digestBytes;
        byte[] footer = read(bytes, footerOffset, PackFormat.FOOTER_BYTES + digestBytes, "the footer");
        ByteBuffer foot = ByteBuffer.wrap(footer);
        if (foot.getLong(footer.length - 8) != PackFormat.FOOTER_MAGIC) {
            throw new MalformedPackException("the pack is cut off: it does not end with its footer");
        }
        long indexOffset = foot.getLong();
        int indexBytes = foot.getInt();
        long packBytes = foot.getLong();
        foot.position(foot.position() + digestBytes);
        if (PackFormat.crc(footer, 0, foot.position()) != foot.getInt()) {
            throw new MalformedPackException("the footer is damaged: its CRC32C is not that of its bytes");
        }
        if (packBytes != bytes.length()) {
            throw new MalformedPackException(
                    "the footer declares " + packBytes + " bytes, the object has " + bytes.length());
        }
        if (entries <= 0 || entries > PackFormat.MAX_ENTRIES
                || indexBytes != 8 + PackFormat.INDEX_ENTRY_BYTES * entries + 4
                || indexOffset != footerOffset - indexBytes || indexOffset < PackFormat.HEADER_BYTES) {
            throw new MalformedPackException("header and footer do not agree on an index of "
                    + Integer.toUnsignedString(entries) + " entries at offset " + indexOffset);
        }
        return new PackFrame(version, cluster, indexOffset,
                parseIndex(read(bytes, indexOffset, indexBytes, "the index"), entries));
    }

    private static List<IndexEntry> parseIndex(byte[] index, int entries) throws MalformedPackException {
        verifyTrailingCrc(index, "the index");
        ByteBuffer buffer = ByteBuffer.wrap(index);
        if (buffer.getInt() != PackFormat.INDEX_MAGIC || buffer.getInt() != entries) {
            throw new MalformedPackException("the index is not one of " + entries + " entries");
        }
        var indexEntries = new ArrayList<IndexEntry>(entries);
        for (int i = 0; i < entries; i++) {
            indexEntries.add(new IndexEntry(buffer.getLong(), buffer.getLong(), buffer.getLong()));
        }
        return indexEntries;
    }

    /** Reads exactly these bytes, which must lie inside the pack. */
    static byte[] read(PackBytes bytes, long offset, int length, String what) throws IOException {
        if (offset < 0 || length < 0 || offset > bytes.length() - length) {
            throw new MalformedPackException(what + " would lie outside the pack, at offset " + offset);
        }
        try (InputStream in = bytes.open(offset, length)) {
            byte[] read = in.readNBytes(length);
            if (read.length < length) {
                throw new MalformedPackException("the pack ended inside " + what);
            }
            return read;
        }
    }

    /** Checks the CRC32C in the last four bytes. */
    static void verifyTrailingCrc(byte[] sealed, String what) throws MalformedPackException {
        int length = sealed.length - 4;
        if (PackFormat.crc(sealed, 0, length) != ByteBuffer.wrap(sealed).getInt(length)) {
            throw new MalformedPackException(what + " is damaged: its CRC32C is not that of its bytes");
        }
    }
}
