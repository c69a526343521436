package io.spillway.tier.pack;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudSource;

/** A pack ready to be sent: its length is known, and its bytes can be read from any offset, again and again. */
public final class Pack implements CloudSource {
    /** Bytes of a block, which has a checksum. */
    public static final int BLOCK_BYTES = PackFormat.BLOCK_BYTES;

    private final PackLayout layout;
    private final Optional<String> crc32c;
    private final EntryTables tables;
    private final PackContent content;

    private Pack(PackLayout layout, Optional<String> crc32c, EntryTables tables, PackContent content) {
        this.layout = layout;
        this.crc32c = crc32c;
        this.tables = tables;
        this.content = content;
    }

    private static Pack of(PackLayout layout, PackDigest digest, PackContent content) {
        return new Pack(layout, digest.crc32c(), new EntryTables(layout, content, digest.tables()), content);
    }

    /**
     * Reads the whole content once and checks it against the identities.
     *
     * @throws PackContentException if the content is not what the identities say
     */
    public static Pack of(PackLayout layout, PackContent content) throws IOException {
        return of(layout, PackDigest.of(layout, content), content);
    }

    /** The same for a pack that no target gets as it is: once it is encrypted, it has another checksum. */
    public static Pack toEncrypt(PackLayout layout, PackContent content) throws IOException {
        return of(layout, PackDigest.ofEntries(layout, content), content);
    }

    /**
     * The same, but reads nothing yet: the content is checked as it passes by, when the pack is read, and that of each metachunk before
     * the pack goes on behind it. So the end of a pack of wrong content is never there to be sent.
     */
    public static Pack unread(PackLayout layout, PackContent content) {
        return new Pack(layout, Optional.empty(), new EntryTables(layout, content, List.of()), content);
    }

    /** Reads one uncompressed metachunk, and throws {@link PackContentException} unless it matches its identity. */
    public static void verify(PackIdentity identity, PackContent content) throws IOException {
        byte[] _ = EntryTables.read(identity, content, 0);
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

    /** The bytes of the version from this offset of it. */
    InputStream content(long offset) throws IOException {
        return content.open(offset);
    }

    EntryTables tables() {
        return tables;
    }
}
