package io.spillway.tier.encryption;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.SecretKey;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.tier.encryption.EncryptedObject.Header;
import io.spillway.tier.encryption.Sections.Block;
import io.spillway.tier.pack.PackName.DataKey;
import org.jspecify.annotations.Nullable;

/**
 * Reads a whole encrypted pack, fetching its table once. A writer to the target can forge a length and a CRC-32C, so
 * each block is authenticated before it is returned. A corrupt block is read from the other mirror, if any.
 */
final class EncryptedPack {
    /** This fits the header and table of a pack of 4,096 objects. */
    static final int USUAL_FRONT = 33 << 10;

    private final CloudReader target;
    private final CloudRef ref;
    private final long length;
    private final DataKey wrapped;
    private final SecretKey key;
    private volatile @Nullable Front front;

    /** @param length the expected stored length */
    EncryptedPack(CloudReader target, CloudRef ref, long length, DataKey wrapped, SecretKey key) {
        this.target = target;
        this.ref = ref;
        this.length = length;
        this.wrapped = wrapped;
        this.key = key;
    }

    /** The stored header and table, and the sections that they describe. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Front(byte[] bytes, Sections sections) {}

    Sections sections() throws CloudException {
        return front().sections();
    }

    private Front front() throws CloudException {
        Front known = front;
        if (known == null) {
            known = fetchFront((int) Math.min(length, USUAL_FRONT), 2);
            front = known;
        }
        return known;
    }

    /** @param longer how often a header may trigger a larger fetch: once per mirror, since one may be forged */
    private Front fetchFront(int wanted, int longer) throws CloudException {
        try (CloudContent content = target.open(ref, ReadRange.of(0, wanted))) {
            while (true) {
                ByteBuffer buffer = ByteBuffer.allocate(wanted);
                Optional<Header> header = content.fill(buffer)
                        ? Header.decode(buffer.array()).filter(read -> read.key().equals(wrapped))
                        : Optional.empty();
                int needed = header.map(Header::front).orElse(0);
                if (needed > wanted && needed < length && longer > 0) {
                    return fetchFront(needed, longer - 1);
                }
                Optional<Sections> sections = header
                        .flatMap(read -> new EncryptedObject(ref.key(), key).sections(read, buffer.array()))
                        .filter(told -> told.end() == length);
                if (sections.isPresent()) {
                    return new Front(Arrays.copyOf(buffer.array(), needed), sections.get());
                }
                if (!content.again(buffer.position())) {
                    throw EncryptedObject.damaged(ref.key());
                }
            }
        }
    }

    /** Returns the authenticated ciphertext, for copying or verification. */
    CloudSource stored(String crc32c) {
        return new CloudSource() {
            @Override
            public long length() {
                return length;
            }

            @Override
            public String crc32c() {
                return crc32c;
            }

            @Override
            public InputStream open(long offset) throws IOException {
                try {
                    return offset == length ? InputStream.nullInputStream() : new Authentic(front(), offset);
                } catch (CloudException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        };
    }

    private final class Authentic extends StoredStream {
        private final EncryptedObject object = new EncryptedObject(ref.key(), key);
        private final byte[] stored;
        private final byte[] clear;
        private final CloudContent content;

        Authentic(Front front, long offset) throws CloudException {
            super(front.bytes(), front.sections(), offset);
            stored = front.sections().storedBuffer();
            clear = front.sections().clearBuffer();
            long begin = front.sections().atStored(Math.max(offset, front.bytes().length)).offset();
            content = target.open(ref, ReadRange.of(begin, length - begin));
        }

        @Override
        void make(Block block, byte[] into, int at) throws IOException {
            try {
                object.read(content, block, stored, clear);
            } catch (CloudException e) {
                throw new IOException(e.getMessage(), e);
            }
            System.arraycopy(stored, 0, into, at, block.stored());
        }

        @Override
        public void close() {
            content.close();
        }
    }
}
