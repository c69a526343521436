package io.spillway.tier.encryption;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.SecretKey;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.StoredSource;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.tier.encryption.EncryptedObject.Header;
import io.spillway.tier.encryption.Sections.Block;
import io.spillway.tier.pack.BlockInput;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.pack.PackName.DataKey;

/** Reads a target's objects, decrypting those that are encrypted. */
public final class DecryptingReader {
    /** The bytes that {@link #openPack} fetches for the table of a typical encrypted pack. */
    public static final int TABLE_BYTES = EncryptedPack.TYPICAL_HEADER_AND_TABLE_BYTES;

    private final CloudReader target;
    private final EncryptionKeys keys;

    public DecryptingReader(CloudReader target, EncryptionKeys keys) {
        this.target = target;
        this.keys = keys;
    }

    /**
     * Fetches the blocks of an entry that a range touches, in one request.
     *
     * @param range in the entry, whose first byte is 0
     */
    public CloudContent open(CloudRef ref, PackEntry entry, ReadRange.Part range) throws CloudException {
        Optional<DataKey> wrapped = dataKey(ref.key());
        return wrapped.isEmpty()
                ? target.open(ref, ReadRange.of(entry.offset() + range.offset(), range.length()))
                : new Decrypted(ref, unwrapDataKey(wrapped.get(), ref.key()), section(entry), range);
    }

    /** Returns whether the pack is encrypted, so that {@link #open} authenticates its bytes. */
    public static boolean isEncryptedPack(CloudKey pack) {
        return dataKey(pack).isPresent();
    }

    /** Returns an entry's byte range in the stored pack. */
    public static ReadRange.Part storedRange(CloudKey pack, PackEntry entry) {
        return new ReadRange.Part(entry.offset(),
                dataKey(pack).isEmpty() ? entry.length() : section(entry).end() - entry.offset());
    }

    /** Decrypts entries of one pack. For one thread. */
    public interface EntryDecrypter {
        /** @param fetched the entry's bytes in the target */
        InputStream decrypt(PackEntry entry, InputStream fetched);
    }

    /** Unwraps a pack's key once for many entries. */
    public EntryDecrypter entryDecrypter(CloudKey pack) throws CloudException {
        Optional<DataKey> wrapped = dataKey(pack);
        if (wrapped.isEmpty()) {
            return (_, fetched) -> fetched;
        }
        EncryptedObject object = new EncryptedObject(pack, unwrapDataKey(wrapped.get(), pack));
        return (entry, fetched) -> decrypt(pack, object, section(entry), fetched);
    }

    private static InputStream decrypt(CloudKey pack, EncryptedObject object, Sections section, InputStream fetched) {
        byte[] stored = section.newCiphertextBuffer();
        byte[] clear = section.newPlaintextBuffer();
        return new BlockInput() {
            private long position;

            @Override
            protected ByteBuffer nextBlock() throws IOException {
                if (position == section.length()) {
                    return ByteBuffer.allocate(0);
                }
                Block block = section.blockAtPlaintextOffset(position);
                if (fetched.readNBytes(stored, 0, block.storedLength()) < block.storedLength()
                        || !object.decrypt(block, stored, 0, clear, 0)) {
                    throw new IOException(EncryptedObject.corruptionError(pack));
                }
                position += block.length();
                return ByteBuffer.wrap(clear, 0, block.length());
            }
        };
    }

    /** The offset behind an entry of an encrypted pack. */
    public static long encryptedEnd(PackEntry entry) {
        return section(entry).end();
    }

    private static Sections section(PackEntry entry) {
        return new Sections(entry.offset(), Math.toIntExact(entry.length()));
    }

    /** The plaintext of a whole pack, including its own metadata. */
    public record ClearPack(long length, Ranges ranges) {
        /** Opens byte ranges, with one request each. */
        public interface Ranges {
            CloudContent open(ReadRange.Part range) throws CloudException;
        }
    }

    /**
     * Opens a whole pack, fetching its table if it is encrypted.
     *
     * @param length the expected stored length
     */
    public ClearPack openPack(CloudRef ref, long length) throws CloudException {
        Optional<DataKey> wrapped = dataKey(ref.key());
        if (wrapped.isEmpty()) {
            return new ClearPack(length, range -> target.open(ref, range));
        }
        SecretKey key = unwrapDataKey(wrapped.get(), ref.key());
        Sections sections = new EncryptedPack(target, ref, length, wrapped.get(), key).sections();
        return new ClearPack(sections.length(), range -> new Decrypted(ref, key, sections, range));
    }

    /**
     * Returns an object's stored bytes for copying or verification. Encrypted bytes are authenticated as they are read.
     *
     * @param length the expected stored length
     */
    public CloudSource storedSource(CloudRef ref, long length, String crc32c) throws CloudException {
        Optional<DataKey> wrapped = dataKey(ref.key());
        return wrapped.isEmpty()
                ? new StoredSource(target, ref, length, crc32c)
                : new EncryptedPack(target, ref, length, wrapped.get(), unwrapDataKey(wrapped.get(), ref.key()))
                        .storedSource(crc32c);
    }

    private static Optional<DataKey> dataKey(CloudKey name) {
        return PackName.of(name).flatMap(PackName::dataKey);
    }

    private SecretKey unwrapDataKey(DataKey wrapped, CloudKey name) throws CloudException {
        String id = wrapped.id();
        return ObjectKeys.unwrap(keys.find(id).orElseThrow(() -> new CloudException.Refused("reading \"" + name + "\"",
                keys.isDestroyed(id)
                        ? "it is permanently unreadable, because the encryption key of its account was destroyed"
                        : "it is encrypted with key " + id + ", which is not here; its file in the data directory is"
                                + " missing or damaged, its account was shredded before a restore, or it is"
                                + " another node's")),
                wrapped, name);
    }

    /**
     * Whether an object that is read whole is plain, or its key is here. A restored node lacks those that were
     * destroyed before.
     */
    public boolean canDecrypt(CloudRef ref) throws CloudException {
        return readHeader(ref).filter(read -> keys.find(read.key().id()).isEmpty()).isEmpty();
    }

    /** Whether an object that is read whole is encrypted. */
    public boolean isEncrypted(CloudRef ref) throws CloudException {
        return readHeader(ref).isPresent();
    }

    private Optional<Header> readHeader(CloudRef ref) throws CloudException {
        try (CloudContent content = target.open(ref, ReadRange.of(0, EncryptedObject.HEADER_BYTES))) {
            ByteBuffer header = ByteBuffer.allocate(EncryptedObject.HEADER_BYTES);
            return content.fill(header) ? Header.decode(header.array()) : Optional.empty();
        }
    }

    /** A backup is intact, but its key is unavailable. An older, readable backup must not be used in its place. */
    public static final class MissingKeyException extends IOException {
        private final boolean shredded;

        MissingKeyException(CloudKey name, boolean shredded) {
            super("\"" + name
                    + "\" is encrypted with a key that was destroyed, or that the recovery key does not open");
            this.shredded = shredded;
        }

        public boolean isShredded() {
            return shredded;
        }
    }

    /**
     * Decrypts an object that is read whole. The returned stream wraps corruption in an {@link IOException}.
     *
     * @param stored the object's bytes, of which there are {@code length}
     * @return empty if the object is plain; {@code stored} is then at its start again
     * @throws MissingKeyException if its key is not here
     */
    public static Optional<InputStream> decrypt(BufferedInputStream stored, long length, CloudKey name,
            EncryptionKeys keys) throws CloudException, IOException {
        stored.mark(EncryptedObject.HEADER_BYTES);
        byte[] front = stored.readNBytes(EncryptedObject.HEADER_BYTES);
        Optional<Header> header = Header.decode(front);
        if (header.isEmpty()) {
            stored.reset();
            return Optional.empty();
        }
        DataKey wrapped = header.get().key();
        EncryptedObject object = new EncryptedObject(name,
                ObjectKeys.unwrap(keys.find(wrapped.id())
                        .orElseThrow(() -> new MissingKeyException(name, keys.isDestroyed(wrapped.id()))), wrapped,
                        name));
        front = Arrays.copyOf(front, header.get().headerAndTableBytes());
        int _ = stored.readNBytes(front, EncryptedObject.HEADER_BYTES, front.length - EncryptedObject.HEADER_BYTES);
        Sections sections = object.decryptSectionTable(header.get(), front).filter(told -> told.end() == length)
                .orElseThrow(() -> EncryptedObject.corruptionError(name));
        return Optional.of(decrypt(name, object, sections, stored));
    }

    /** Streams the plaintext of a range, block by block. */
    private final class Decrypted implements CloudContent {
        private final EncryptedObject object;
        private final Sections sections;
        private final ReadRange.Part range;
        private final CloudContent content;
        private final byte[] stored;
        private final byte[] plain;
        /** Where the block that was decrypted last begins and ends. */
        private long blockBegin;
        private long blockEnd;
        private long position;

        Decrypted(CloudRef ref, SecretKey key, Sections sections, ReadRange.Part range) throws CloudException {
            this.object = new EncryptedObject(ref.key(), key);
            this.sections = sections;
            this.range = range;
            this.stored = sections.newCiphertextBuffer();
            this.plain = sections.newPlaintextBuffer();
            this.position = range.offset();
            this.content = target.open(ref, sections.storedRangeOf(range));
        }

        @Override
        public long length() {
            return range.length();
        }

        @Override
        public int read(ByteBuffer into) throws CloudException {
            if (position == range.end()) {
                return -1;
            }
            if (position >= blockEnd) {
                Block block = sections.blockAtPlaintextOffset(position);
                object.read(content, block, stored, plain);
                blockBegin = block.clearOffset();
                blockEnd = blockBegin + block.length();
            }
            int read = (int) Math.min(Math.min(range.end(), blockEnd) - position, into.remaining());
            into.put(plain, (int) (position - blockBegin), read);
            position += read;
            return read;
        }

        @Override
        public void close() {
            content.close();
        }
    }
}
