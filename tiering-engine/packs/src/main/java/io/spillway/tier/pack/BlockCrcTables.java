package io.spillway.tier.pack;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32C;

import org.jspecify.annotations.Nullable;

/**
 * The tables of block CRCs that follow each pack entry. Tables not known in advance are computed during the upload and
 * checked against the identity, so that a version is read only once.
 */
final class BlockCrcTables {
    private final PackLayout layout;
    private final PackContent content;
    private final @Nullable Entry[] entries;

    /** One entry's precomputed table, or the CRCs of the blocks streamed so far. */
    private static final class Entry {
        private final int[] crcs;
        private final BitSet recordedBlocks = new BitSet();
        private byte @Nullable [] table;

        Entry(int blocks) {
            this.crcs = new int[blocks];
        }
    }

    /** @param known the precomputed tables of all entries, or an empty list */
    BlockCrcTables(PackLayout layout, PackContent content, List<byte[]> known) {
        this.layout = layout;
        this.content = content;
        this.entries = new @Nullable Entry[layout.entries().size()];
        for (int i = 0; i < known.size(); i++) {
            Entry entry = new Entry(0);
            entry.table = known.get(i);
            entries[i] = entry;
        }
    }

    private Entry entry(int index) {
        Entry entry = entries[index];
        if (entry == null) {
            entry = new Entry(PackFormat.blockCount(layout.entries().get(index).identity().length()));
            entries[index] = entry;
        }
        return entry;
    }

    /** Records an entry's CRCs as if its blocks had been streamed, unless its table is precomputed. */
    synchronized void expect(int index, IntBuffer crcs) throws PackContentException {
        Entry entry = entry(index);
        for (int block = 0; block < entry.crcs.length; block++) {
            recordBlockCrc(index, block, crcs.get(block));
        }
    }

    private synchronized void recordBlockCrc(int index, int block, int crc) throws PackContentException {
        Entry entry = entry(index);
        if (entry.recordedBlocks.get(block) && entry.crcs[block] != crc) {
            throw new PackContentException(
                    "block " + block + " of metachunk " + index + " has changed while it was sent", null);
        }
        entry.crcs[block] = crc;
        entry.recordedBlocks.set(block);
    }

    /**
     * Returns an entry's table. Blocks that this upload has not streamed, as after a resume or with concurrent parts,
     * are read outside the lock.
     *
     * @throws PackContentException if the content does not match the identity
     */
    byte[] tableOf(int index) throws IOException {
        PackLayout.Entry layoutEntry = layout.entries().get(index);
        Entry entry;
        BitSet missing;
        synchronized (this) {
            entry = entry(index);
            if (entry.table != null) {
                return entry.table;
            }
            missing = (BitSet) entry.recordedBlocks.clone();
        }
        if (layoutEntry.identity().stored() != layoutEntry.identity().length()) {
            return read(layoutEntry.identity(), content, layoutEntry.contentOffset());
        }
        missing.flip(0, entry.crcs.length);
        for (int first = missing.nextSetBit(0); first >= 0; first = missing.nextSetBit(missing.nextClearBit(first))) {
            long from = (long) first * PackFormat.BLOCK_BYTES;
            try (InputStream in = openRecording(index, from, content)) {
                in.skipNBytes(
                        Math.min(layoutEntry.identity().length(),
                                (long) missing.nextClearBit(first) * PackFormat.BLOCK_BYTES)
                                - from);
            } catch (EOFException _) {
                throw new PackContentException("the version has fewer bytes than its metadata says", null);
            }
        }
        synchronized (this) {
            return PackDigest.encodeVerifiedTable(layoutEntry.identity(), entry.crcs);
        }
    }

    static byte[] read(PackIdentity identity, PackContent content, long offset) throws IOException {
        try (InputStream in = content.open(offset); BlockDecompressor decompressor = new BlockDecompressor()) {
            return PackDigest.readEntry(in, identity, decompressor, ByteBuffer.allocate(PackFormat.BLOCK_BYTES));
        }
    }

    /** Opens an entry at an offset, and records block CRCs as it is read. */
    InputStream openRecording(int index, long from, PackContent opening) throws IOException {
        PackLayout.Entry layoutEntry = layout.entries().get(index);
        boolean known;
        synchronized (this) {
            known = entry(index).table != null;
        }
        if (known || layoutEntry.identity().stored() != layoutEntry.identity().length()) {
            return opening.open(layoutEntry.contentOffset() + from);
        }
        // A block's CRC needs the whole block.
        int block = (int) (from / PackFormat.BLOCK_BYTES);
        long begin = (long) block * PackFormat.BLOCK_BYTES;
        InputStream passing = new CrcRecordingStream(opening.open(layoutEntry.contentOffset() + begin), index, begin);
        passing.skipNBytes(from - begin);
        return passing;
    }

    private final class CrcRecordingStream extends FilterInputStream {
        private final int index;
        private final long length;
        private final CRC32C crc = new CRC32C();
        private long position;
        private byte[] skipped = new byte[0];

        CrcRecordingStream(InputStream in, int index, long position) {
            super(in);
            this.index = index;
            this.length = layout.entries().get(index).identity().length();
            this.position = position;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int wanted) throws IOException {
            long block = position / PackFormat.BLOCK_BYTES;
            long end = Math.min(length, (block + 1) * PackFormat.BLOCK_BYTES);
            int read = in.read(into, offset, (int) Math.min(wanted, end - position));
            if (read > 0) {
                crc.update(into, offset, read);
                position += read;
                if (position == end) {
                    recordBlockCrc(index, (int) block, (int) crc.getValue());
                    crc.reset();
                }
            }
            return read;
        }

        @Override
        public long skip(long count) throws IOException {
            int some = Math.clamp(count, 0, PackFormat.BLOCK_BYTES);
            skipped = skipped.length < some ? new byte[some] : skipped;
            return some == 0 ? 0 : Math.max(0, read(skipped, 0, some));
        }
    }
}
