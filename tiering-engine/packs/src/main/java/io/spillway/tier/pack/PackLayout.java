package io.spillway.tier.pack;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.ClusterId;

/** The offsets of all parts of a pack, computed without reading its objects. */
public final class PackLayout {
    private final ClusterId cluster;
    private final List<Entry> entries;
    private final long indexOffset;
    private final int indexBytes;

    /**
     * An entry and its offsets.
     *
     * @param offset the identity record's offset in the pack
     * @param dataOffset the metachunk's offset in the pack
     * @param contentOffset its offset in the concatenated stored metachunks
     */
    public record Entry(PackIdentity identity, long offset, long dataOffset, long contentOffset) {
        long tableOffset() {
            return dataOffset + identity.stored();
        }

        long end() {
            return tableOffset() + PackFormat.tableBytes(identity.length());
        }
    }

    private PackLayout(ClusterId cluster, List<Entry> entries, long indexOffset) {
        this.cluster = cluster;
        this.entries = List.copyOf(entries);
        this.indexOffset = indexOffset;
        this.indexBytes = 8 + PackFormat.INDEX_ENTRY_BYTES * entries.size() + 4;
    }

    /**
     * Lays out a pack.
     *
     * @param metachunks of one version, all and in order, or of many versions, one each
     */
    public static PackLayout of(List<PackIdentity> metachunks) {
        if (metachunks.isEmpty() || metachunks.size() > PackFormat.MAX_ENTRIES) {
            throw new IllegalArgumentException(
                    "a pack has 1 to " + PackFormat.MAX_ENTRIES + " entries, not " + metachunks.size());
        }
        var entries = new ArrayList<Entry>(metachunks.size());
        long offset = PackFormat.HEADER_BYTES;
        long contentOffset = 0;
        for (PackIdentity identity : metachunks) {
            var entry = new Entry(identity, offset, offset + IdentityCodec.encode(identity).length, contentOffset);
            entries.add(entry);
            offset = entry.end();
            contentOffset += identity.stored();
        }
        return new PackLayout(metachunks.getFirst().cluster(), entries, offset);
    }

    public List<Entry> entries() {
        return entries;
    }

    /** Returns whether another pack has the same metachunks, ignoring compression. */
    public boolean hasSameMetachunks(PackLayout other) {
        return uncompressedIdentities().equals(other.uncompressedIdentities());
    }

    private List<PackIdentity> uncompressedIdentities() {
        return entries.stream().map(Entry::identity).map(identity -> identity.withStoredLength(identity.length()))
                .toList();
    }

    public boolean isCompressed() {
        return entries.stream().anyMatch(entry -> entry.identity().stored() != entry.identity().length());
    }

    /** Returns 32 hex digits that distinguish differently compressed packs of the same metachunks. */
    public String fingerprint() {
        MessageDigest digest = Digests.sha256();
        digest.update(index());
        if (isCompressed()) {
            digest.update(BlockCompressor.version().getBytes(StandardCharsets.UTF_8));
        }
        return HexFormat.of().formatHex(digest.digest(), 0, 16);
    }

    /** Bytes of the whole pack. */
    public long length() {
        return footerOffset() + PackFormat.FOOTER_BYTES;
    }

    long indexOffset() {
        return indexOffset;
    }

    long footerOffset() {
        return indexOffset + indexBytes;
    }

    byte[] header() {
        return PackFormat.encodeHeader(cluster, entries.size());
    }

    byte[] index() {
        ByteBuffer index = ByteBuffer.allocate(indexBytes).putInt(PackFormat.INDEX_MAGIC).putInt(entries.size());
        for (Entry entry : entries) {
            index.putLong(entry.offset()).putLong(entry.dataOffset()).putLong(entry.identity().stored());
        }
        return PackFormat.appendCrc(index);
    }

    byte[] footer() {
        return PackFormat.encodeFooter(indexOffset, indexBytes, length());
    }

    /** The index of the entry that holds this offset, which lies between the header and the index. */
    int entryAt(long offset) {
        int low = 0;
        int high = entries.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (entries.get(middle).offset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
