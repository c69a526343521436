package io.spillway.tier.pack;

import java.io.IOException;
import java.io.InputStream;
import java.nio.IntBuffer;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudSource;

/** A pack ready for upload. Its length is known, and it can be read repeatedly from any offset. */
public final class Pack implements CloudSource {
    /** The size of a checksummed block. */
    public static final int BLOCK_BYTES = PackFormat.BLOCK_BYTES;

    private final PackLayout layout;
    private final Optional<String> crc32c;
    private final BlockCrcTables tables;
    private final PackContent content;

    private Pack(PackLayout layout, Optional<String> crc32c, BlockCrcTables tables, PackContent content) {
        this.layout = layout;
        this.crc32c = crc32c;
        this.tables = tables;
        this.content = content;
    }

    private static Pack of(PackLayout layout, PackDigest digest, PackContent content) {
        return new Pack(layout, digest.crc32c(), new BlockCrcTables(layout, content, digest.tables()), content);
    }

    /**
     * Reads the whole content once and checks it against the identities.
     *
     * @throws PackContentException if the content is not what the identities say
     */
    public static Pack of(PackLayout layout, PackContent content) throws IOException {
        return of(layout, PackDigest.of(layout, content), content);
    }

    /** Verifies the content, but skips the whole-pack checksum, which encryption would change. */
    public static Pack forEncryption(PackLayout layout, PackContent content) throws IOException {
        return of(layout, PackDigest.ofEntries(layout, content), content);
    }

    /**
     * Creates a pack without reading the content. Each metachunk is verified as it streams, before any later bytes, so
     * the upload of a corrupt pack can never complete.
     */
    public static Pack verifiedOnRead(PackLayout layout, PackContent content) {
        return new Pack(layout, Optional.empty(), new BlockCrcTables(layout, content, List.of()), content);
    }

    /** Reads one uncompressed metachunk, and throws {@link PackContentException} unless it matches its identity. */
    public static void verify(PackIdentity identity, PackContent content) throws IOException {
        byte[] _ = BlockCrcTables.read(identity, content, 0);
    }

    /**
     * Gives the block checksums of each metachunk in advance. Otherwise, the part of an upload that holds a metachunk's
     * table reads all those blocks itself that the concurrent parts before it have not sent yet.
     */
    public void expectBlockCrcs(List<IntBuffer> crcs) throws PackContentException {
        for (int index = 0; index < crcs.size(); index++) {
            tables.expect(index, crcs.get(index));
        }
    }

    public PackLayout layout() {
        return layout;
    }

    @Override
    public long length() {
        return layout.length();
    }

    @Override
    public String crc32c() {
        return crc32c.orElseThrow(() -> new IllegalStateException("this pack was made to be encrypted"));
    }

    @Override
    public InputStream open(long offset) {
        if (offset < 0 || offset > length()) {
            throw new IllegalArgumentException("offset " + offset + " is outside a pack of " + length() + " bytes");
        }
        return new PackStream(this, offset);
    }

    /** Opens the objects' content at an offset. */
    InputStream content(long offset) throws IOException {
        return content.open(offset);
    }

    BlockCrcTables tables() {
        return tables;
    }
}
