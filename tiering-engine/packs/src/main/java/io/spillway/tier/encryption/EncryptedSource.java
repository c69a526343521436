package io.spillway.tier.encryption;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.crypto.SecretKey;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.StretchedCrc32c;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.tier.encryption.Sections.Block;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.pack.PackName.DataKey;

/** Encrypts another source. Every read yields the same ciphertext. */
public final class EncryptedSource implements CloudSource {
    /** The table has four bytes for the length of a section. */
    private static final int MAX_SECTION_BYTES = 1 << 30;

    private final CloudSource plaintext;
    private final CloudKey name;
    private final SecretKey key;
    private final byte[] headerAndTable;
    private final Sections sections;
    /** The checksum is computed during the upload, because a separate encryption pass would cost as much again. */
    private final StretchedCrc32c crc32c;

    private EncryptedSource(CloudKey name, CloudSource plaintext, int[] lengths, EncryptionKey account, DataKey wrapped)
            throws CloudException {
        this.name = name;
        this.plaintext = plaintext;
        this.key = ObjectKeys.unwrap(account, wrapped, name);
        this.headerAndTable = new EncryptedObject(name, key).encodeHeaderAndTable(wrapped, lengths);
        this.sections = EncryptedObject.sections(lengths);
        this.crc32c = new StretchedCrc32c(sections.end());
        if (sections.length() != plaintext.length()) {
            throw new IllegalArgumentException(
                    name + " has " + plaintext.length() + " bytes, not " + sections.length());
        }
    }

    /**
     * Encrypts a pack so that entries can be read singly.
     *
     * @param name contains the wrapped key, and must never be reused for other bytes
     */
    public static CloudSource forPack(CloudKey name, CloudSource pack, PackLayout layout, EncryptionKey account)
            throws CloudException {
        return new EncryptedSource(name, pack, sectionLengths(layout), account,
                PackName.of(name).flatMap(PackName::dataKey).orElseThrow());
    }

    /** Encrypts an object that is always read whole. Its header contains the wrapped key. */
    public static CloudSource forWholeObject(CloudKey name, CloudSource clear, EncryptionKey account)
            throws CloudException {
        int[] lengths = IntStream.range(0, (int) Math.max(1, Math.ceilDiv(clear.length(), MAX_SECTION_BYTES)))
                .map(i -> (int) Math.min(MAX_SECTION_BYTES, clear.length() - (long) i * MAX_SECTION_BYTES)).toArray();
        return new EncryptedSource(name, clear, lengths, account, ObjectKeys.generate(account));
    }

    /** Returns the entries' positions in the encrypted pack, as the directory stores them. */
    public static List<PackEntry> entries(PackLayout layout) {
        int[] lengths = sectionLengths(layout);
        Sections sections = EncryptedObject.sections(lengths);
        return IntStream.range(0, layout.entries().size())
                .mapToObj(i -> new PackEntry(sections.storedOffsetOf(2 * i + 1), lengths[2 * i + 1])).toList();
    }

    /** Returns the section lengths, which alternate between pack metadata and entry data. */
    private static int[] sectionLengths(PackLayout layout) {
        int[] lengths = new int[2 * layout.entries().size() + 1];
        int next = 0;
        long end = 0;
        for (PackLayout.Entry entry : layout.entries()) {
            lengths[next++] = Math.toIntExact(entry.dataOffset() - end);
            lengths[next++] = Math.toIntExact(entry.identity().stored());
            end = entry.dataOffset() + entry.identity().stored();
        }
        lengths[next] = Math.toIntExact(layout.length() - end);
        return lengths;
    }

    @Override
    public long length() {
        return sections.end();
    }

    @Override
    public String crc32c() throws IOException {
        if (crc32c.hex().isEmpty()) {
            try (InputStream in = open(0)) {
                in.transferTo(OutputStream.nullOutputStream());
            }
        }
        return crc32c.hex().orElseThrow(() -> new IllegalStateException("all bytes of " + name + " were read"));
    }

    @Override
    public Optional<byte[]> knownCrc32c(long from, long length) {
        return crc32c.of(from, length);
    }

    @Override
    public boolean isAuthentic() {
        return true;
    }

    @Override
    public InputStream open(long offset) throws IOException {
        return offset == length() ? InputStream.nullInputStream() : new Encrypting(offset);
    }

    private final class Encrypting extends StoredStream {
        private final EncryptedObject object = new EncryptedObject(name, key);
        private final byte[] plain = sections.newPlaintextBuffer();
        private final InputStream in;
        private final StretchedCrc32c.Reading reading;

        Encrypting(long offset) throws IOException {
            super(headerAndTable, sections, offset);
            reading = crc32c.readingFrom(offset);
            in = plaintext
                    .open(offset < headerAndTable.length ? 0 : sections.blockAtStoredOffset(offset).clearOffset());
        }

        @Override
        void produceBlock(Block block, byte[] into, int at) throws IOException {
            if (in.readNBytes(plain, 0, block.length()) < block.length()) {
                throw new EOFException("the source ended before its length of " + plaintext.length() + " bytes");
            }
            object.encrypt(block, plain, 0, into, at);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int read = super.read(target, offset, length);
            reading.update(target, offset, Math.max(0, read));
            return read;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
