package io.spillway.tier.encryption;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.StoredSource;
import io.spillway.tier.pack.PackName;

/**
 * Reads a target's objects as they were before they were encrypted. Plain ones are read as they are, and what is told of
 * an object, such as its length, is of its encrypted bytes.
 */
public final class DecryptingReader implements CloudReader {
    private final CloudReader target;
    private final EncryptionKeys keys;

    public DecryptingReader(CloudReader target, EncryptionKeys keys) {
        this.target = target;
        this.keys = keys;
    }

    /** Fetches the blocks that the range touches, in one request. */
    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        Optional<String> id = PackName.of(ref.key()).flatMap(PackName::keyId);
        if (id.isEmpty()) {
            return target.open(ref, range);
        }
        EncryptedObject object = EncryptedObject.pack(key(id.get(), ref.key()), ref.key());
        return switch (range) {
            case ReadRange.Whole _ -> whole(ref, object);
            case ReadRange.Part part -> {
                long first = part.offset() / EncryptedObject.CLEAR_BLOCK;
                long blocks = (part.end() - 1) / EncryptedObject.CLEAR_BLOCK - first + 1;
                CloudContent content = target.open(ref,
                        ReadRange.of(EncryptedObject.HEADER_BYTES + first * EncryptedObject.BLOCK,
                                blocks * EncryptedObject.BLOCK));
                yield new Decrypted(ref.key(), content, object, part);
            }
        };
    }

    /** Up to where ranges of a pack can be read that has this length in its target. */
    public static long readable(CloudKey pack, long stored) {
        return PackName.of(pack).flatMap(PackName::keyId).isEmpty()
                ? stored
                : (stored - EncryptedObject.HEADER_BYTES) / EncryptedObject.BLOCK * EncryptedObject.CLEAR_BLOCK;
    }

    private CloudContent whole(CloudRef ref, EncryptedObject object) throws CloudException {
        CloudContent content = target.open(ref, ReadRange.WHOLE);
        ByteBuffer header = ByteBuffer.allocate(EncryptedObject.HEADER_BYTES);
        try {
            fill(content, header);
        } catch (CloudException e) {
            content.close();
            throw e;
        }
        Optional<EncryptedObject.Header> read = EncryptedObject.Header.decode(header.array());
        if (read.isEmpty() || EncryptedObject.length(read.get().length()) != content.length()) {
            content.close();
            throw damaged(ref.key());
        }
        return new Decrypted(ref.key(), content, object, new ReadRange.Part(0, read.get().length()));
    }

    /**
     * An object as it stands in the target, to be copied or proven. Encrypted bytes are given only if they are those that were
     * written.
     *
     * @param length and CRC-32C that it should have there
     */
    public CloudSource stored(CloudRef ref, long length, String crc32c) throws CloudException {
        Optional<String> id = PackName.of(ref.key()).flatMap(PackName::keyId);
        return id.isEmpty()
                ? new StoredSource(target, ref, length, crc32c)
                : new AuthenticSource(target, ref, length, crc32c, key(id.get(), ref.key()));
    }

    private EncryptionKey key(String id, CloudKey name) throws CloudException {
        return keys.find(id).orElseThrow(() -> new CloudException.Refused("reading \"" + name + "\"",
                keys.isDestroyed(id)
                        ? "nobody can read it any more, because the encryption key of its account was destroyed"
                        : "it is encrypted with key " + id + ", which is not here; its file in the data directory is"
                                + " missing or damaged, its account was shredded before a restore, or it is another node's"));
    }

    static CloudException damaged(CloudKey name) {
        return new CloudException.Corrupt("\"" + name + "\" is damaged: it cannot be decrypted with its own key");
    }

    /** Whether an object that is read whole is plain, or its key is here. A restored node lacks those that were destroyed before. */
    public static boolean canDecrypt(CloudReader target, CloudRef ref, EncryptionKeys keys) throws CloudException {
        return header(target, ref).filter(read -> keys.find(read.keyId()).isEmpty()).isEmpty();
    }

    /** Whether an object that is read whole is encrypted. */
    public static boolean isEncrypted(CloudReader target, CloudRef ref) throws CloudException {
        return header(target, ref).isPresent();
    }

    private static Optional<EncryptedObject.Header> header(CloudReader target, CloudRef ref) throws CloudException {
        try (CloudContent content = target.open(ref, ReadRange.of(0, EncryptedObject.HEADER_BYTES))) {
            ByteBuffer header = ByteBuffer.allocate(EncryptedObject.HEADER_BYTES);
            fill(content, header);
            return EncryptedObject.Header.decode(header.array());
        }
    }

    /** A backup is good, and nobody here can read it; an older one that can be read does not stand for it. */
    public static final class MissingKeyException extends IOException {
        MissingKeyException(CloudKey name) {
            super("\"" + name
                    + "\" is encrypted with a key that was destroyed, or that the recovery key does not open");
        }
    }

    /** Less only where the content ends. */
    static void fill(CloudContent content, ByteBuffer buffer) throws CloudException {
        while (buffer.hasRemaining() && content.read(buffer) >= 0) {
            // Until it is full.
        }
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return target.stat(ref);
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return target.recorded(ref);
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return target.list(prefix, after, limit);
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return target.uploads(prefix, after, limit);
    }

    /**
     * Decrypts a file that was fetched whole, in its place; a plain one stays as it is.
     *
     * @param name of the object that it is a copy of, for errors
     * @throws MissingKeyException if its key is not here
     */
    public static void decrypt(Path file, CloudKey name, EncryptionKeys keys) throws CloudException, IOException {
        Path clear = file.resolveSibling(file.getFileName() + ".clear");
        try (InputStream in = Files.newInputStream(file)) {
            Optional<EncryptedObject.Header> header = EncryptedObject.Header
                    .decode(in.readNBytes(EncryptedObject.HEADER_BYTES));
            if (header.isEmpty()) {
                return;
            }
            EncryptionKey key = keys.find(header.get().keyId()).orElseThrow(() -> new MissingKeyException(name));
            EncryptedObject object = new EncryptedObject(key, name, HexFormat.of().parseHex(header.get().salt()));
            byte[] block = new byte[EncryptedObject.BLOCK];
            byte[] plain = new byte[EncryptedObject.CLEAR_BLOCK];
            long left = header.get().length();
            long blocks = EncryptedObject.blocks(left);
            try (OutputStream out = Files.newOutputStream(clear)) {
                for (long number = 0; number < blocks; number++) {
                    if (in.readNBytes(block, 0, block.length) < block.length
                            || !object.decrypt(number, block, plain)) {
                        throw damaged(name);
                    }
                    int length = (int) Math.min(left, plain.length);
                    out.write(plain, 0, length);
                    left -= length;
                }
            }
            if (ByteBuffer.wrap(plain).getLong(plain.length - Long.BYTES) != header.get().length()) {
                throw damaged(name);
            }
            Files.move(clear, file, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(clear);
        }
    }

    /** Clear bytes of a range, out of its blocks. */
    private static final class Decrypted implements CloudContent {
        private final CloudKey name;
        private final CloudContent content;
        private final EncryptedObject object;
        private final long length;
        private final byte[] block = new byte[EncryptedObject.BLOCK];
        private final byte[] plain = new byte[EncryptedObject.CLEAR_BLOCK];
        private long next;
        private int position;
        private long left;

        Decrypted(CloudKey name, CloudContent content, EncryptedObject object, ReadRange.Part range) {
            this.name = name;
            this.content = content;
            this.object = object;
            this.length = range.length();
            this.left = range.length();
            this.next = range.offset() / EncryptedObject.CLEAR_BLOCK;
            this.position = plain.length + (int) (range.offset() % EncryptedObject.CLEAR_BLOCK);
        }

        @Override
        public long length() {
            return length;
        }

        @Override
        public int read(ByteBuffer target) throws CloudException {
            if (left == 0) {
                return -1;
            }
            if (position >= plain.length) {
                ByteBuffer buffer = ByteBuffer.wrap(block);
                fill(content, buffer);
                if (buffer.hasRemaining() || !object.decrypt(next++, block, plain)) {
                    throw damaged(name);
                }
                position -= plain.length;
            }
            int read = (int) Math.min(Math.min(left, plain.length - position), target.remaining());
            target.put(plain, position, read);
            position += read;
            left -= read;
            return read;
        }

        @Override
        public void close() {
            content.close();
        }
    }
}
