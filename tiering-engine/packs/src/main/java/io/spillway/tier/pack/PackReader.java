package io.spillway.tier.pack;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ClusterId;

/**
 * Reads a pack without any external metadata. Every size is checked against the pack's length before it is allocated or
 * requested.
 */
public final class PackReader {
    private final PackBytes bytes;
    private final ClusterId cluster;
    private final List<PackLayout.Entry> entries;

    private PackReader(PackBytes bytes, ClusterId cluster, List<PackLayout.Entry> entries) {
        this.bytes = bytes;
        this.cluster = cluster;
        this.entries = List.copyOf(entries);
    }

    /**
     * Reads header, footer, index and identities; no metachunk.
     *
     * @throws MalformedPackException if they are not those of a whole pack of a known format
     */
    public static PackReader open(PackBytes bytes) throws IOException {
        int smallest = PackFormat.HEADER_BYTES + PackFormat.FOOTER_BYTES;
        if (bytes.length() < smallest) {
            throw new MalformedPackException(
                    "a pack has at least " + smallest + " bytes, this object has " + bytes.length());
        }
        PackFrame frame = PackFrame.read(bytes);
        var entries = new ArrayList<PackLayout.Entry>();
        long expected = PackFormat.HEADER_BYTES;
        long contentOffset = 0;
        for (PackFrame.IndexEntry indexEntry : frame.indexEntries()) {
            PackIdentity identity = readIdentity(bytes, frame, indexEntry, expected);
            entries.add(new PackLayout.Entry(identity, indexEntry.offset(), indexEntry.dataOffset(), contentOffset));
            contentOffset += identity.stored();
            expected = entries.getLast().end();
        }
        if (expected != frame.indexOffset()) {
            throw new MalformedPackException("the entries end at offset " + expected + ", but the index begins at "
                    + frame.indexOffset());
        }
        return new PackReader(bytes, frame.cluster(), entries);
    }

    public ClusterId cluster() {
        return cluster;
    }

    public List<PackLayout.Entry> entries() {
        return entries;
    }

    /** Writes the bytes of one metachunk to {@code out}, each block only after its CRC was found right. */
    public void copy(PackLayout.Entry entry, OutputStream out) throws IOException {
        copy(bytes, entry, out);
    }

    /** Reads only the first identity, which names the bucket of all entries. */
    public static PackIdentity firstIdentity(PackBytes bytes) throws IOException {
        PackFrame frame = PackFrame.read(bytes);
        return readIdentity(bytes, frame, frame.indexEntries().getFirst(), PackFormat.HEADER_BYTES);
    }

    /** Writes the verified bytes of an entry whose place is known. */
    public static void copy(PackBytes bytes, PackLayout.Entry entry, OutputStream out) throws IOException {
        int[] crcs = readCrcTable(bytes, entry.tableOffset(), entry.identity().length(), describe(entry));
        if (!PackFormat.digestOfCrcs(crcs).equals(entry.identity().blocksDigest())) {
            throw new MalformedPackException(describe(entry) + " does not have the block checksums of its identity");
        }
        PackIdentity identity = entry.identity();
        ByteBuffer clear = ByteBuffer.allocate((int) Math.min(PackFormat.BLOCK_BYTES, identity.length()));
        try (InputStream in = bytes.open(entry.dataOffset(), identity.stored());
                BlockDecompressor decompressor = new BlockDecompressor()) {
            BlockStream blocks = new BlockStream(in, identity.length(), identity.stored(), decompressor);
            for (int block = 0; blocks.readNextBlock(clear.clear()); block++) {
                if (PackFormat.crc(clear.array(), 0, clear.position()) != crcs[block]) {
                    throw new MalformedPackException("block " + block + " of " + describe(entry) + " is damaged");
                }
                out.write(clear.array(), 0, clear.position());
            }
        } catch (EOFException e) {
            throw new EOFException("the pack ended inside " + describe(entry));
        }
    }

    private static int[] readCrcTable(PackBytes bytes, long offset, long metachunkBytes, String entry)
            throws IOException {
        int length = PackFormat.tableBytes(metachunkBytes);
        byte[] table = PackFrame.read(bytes, offset, length, "the block checksums of " + entry);
        PackFrame.verifyTrailingCrc(table, "the block checksums of " + entry);
        var crcs = new int[length / 4 - 1];
        ByteBuffer.wrap(table).asIntBuffer().get(crcs);
        return crcs;
    }

    private static PackIdentity readIdentity(PackBytes bytes, PackFrame frame, PackFrame.IndexEntry indexEntry,
            long expected)
            throws IOException {
        if (indexEntry.offset() != expected) {
            throw new MalformedPackException(
                    "the index puts an entry at offset " + indexEntry.offset() + " where " + expected
                            + " was expected");
        }
        byte[] prefix = PackFrame.read(bytes, indexEntry.offset(), IdentityCodec.PREFIX_BYTES, "an entry");
        int fields = IdentityCodec.fieldBytes(ByteBuffer.wrap(prefix), indexEntry.offset());
        int record = IdentityCodec.PREFIX_BYTES + fields + 4;
        if (indexEntry.offset() + record != indexEntry.dataOffset()) {
            throw new MalformedPackException(
                    "the identity at offset " + indexEntry.offset() + " does not end where the index"
                            + " says that the bytes begin, at " + indexEntry.dataOffset());
        }
        byte[] whole = PackFrame.read(bytes, indexEntry.offset(), record, "an identity");
        PackFrame.verifyTrailingCrc(whole, "the identity at offset " + indexEntry.offset());
        var own = new byte[fields];
        System.arraycopy(whole, IdentityCodec.PREFIX_BYTES, own, 0, fields);
        PackIdentity identity = IdentityCodec.decode(own, indexEntry.offset(),
                frame.version() == PackFormat.FIRST_VERSION && indexEntry.length() > 0
                        && indexEntry.length() <= PackFormat.MAX_ENTRY_BYTES
                                ? Optional.of(PackFormat.digestOfCrcs(readCrcTable(bytes, indexEntry.dataOffset()
                                        + indexEntry.length(),
                                        indexEntry.length(), "the entry at offset " + indexEntry.offset())))
                                : Optional.empty());
        if (identity.stored() != indexEntry.length()) {
            throw new MalformedPackException(
                    "the identity and the index have different lengths for the entry at offset "
                            + indexEntry.offset() + ": " + identity.stored() + " and " + indexEntry.length());
        }
        return identity;
    }

    private static String describe(PackLayout.Entry entry) {
        PackIdentity identity = entry.identity();
        return "metachunk " + identity.metachunk() + " of " + identity.container() + "/" + identity.key();
    }
}
