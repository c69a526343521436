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
    static final int TYPICAL_HEADER_AND_TABLE_BYTES = 33 << 10;

    private final CloudReader target;
    private final CloudRef ref;
    private final long length;
    private final DataKey wrapped;
    private final SecretKey key;
    private volatile @Nullable HeaderAndTable headerAndTable;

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
    private record HeaderAndTable(byte[] bytes, Sections sections) {}

    Sections sections() throws CloudException {
        return headerAndTable().sections();
    }

    private HeaderAndTable headerAndTable() throws CloudException {
        HeaderAndTable known = headerAndTable;
        if (known == null) {
            known = fetchHeaderAndTable((int) Math.min(length, TYPICAL_HEADER_AND_TABLE_BYTES), 2);
            headerAndTable = known;
        }
        return known;
    }

    /** @param refetchesLeft how often a header may trigger a larger fetch: once per mirror, since one may be forged */
    private HeaderAndTable fetchHeaderAndTable(int wanted, int refetchesLeft) throws CloudException {
        try (CloudContent content = target.open(ref, ReadRange.of(0, wanted))) {
            while (true) {
                ByteBuffer buffer = ByteBuffer.allocate(wanted);
                Optional<Header> header = content.fill(buffer)
                        ? Header.decode(buffer.array()).filter(read -> read.key().equals(wrapped))
                        : Optional.empty();
                int needed = header.map(Header::headerAndTableBytes).orElse(0);
                if (needed > wanted && needed < length && refetchesLeft > 0) {
                    return fetchHeaderAndTable(needed, refetchesLeft - 1);
                }
                Optional<Sections> sections = header
                        .flatMap(read -> new EncryptedObject(ref.key(), key).decryptSectionTable(read, buffer.array()))
                        .filter(told -> told.end() == length);
                if (sections.isPresent()) {
                    return new HeaderAndTable(Arrays.copyOf(buffer.array(), needed), sections.get());
                }
                if (!content.again(buffer.position())) {
                    throw EncryptedObject.corruptionError(ref.key());
                }
            }
        }
    }

    /** Returns the authenticated ciphertext, for copying or verification. */
    CloudSource storedSource(String crc32c) {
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
                    return offset == length
                            ? InputStream.nullInputStream()
                            : new AuthenticatingStream(headerAndTable(),
                                    offset);
                } catch (CloudException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        };
    }

    private final class AuthenticatingStream extends StoredStream {
        private final EncryptedObject object = new EncryptedObject(ref.key(), key);
        private final byte[] stored;
        private final byte[] clear;
        private final CloudContent content;

        AuthenticatingStream(HeaderAndTable headerAndTable, long offset) throws CloudException {
            super(headerAndTable.bytes(), headerAndTable.sections(), offset);
            stored = headerAndTable.sections().newCiphertextBuffer();
            clear = headerAndTable.sections().newPlaintextBuffer();
            long begin = headerAndTable.sections().blockAtStoredOffset(Math.max(offset, headerAndTable.bytes().length))
                    .offset();
            content = target.open(ref, ReadRange.of(begin, length - begin));
        }

        @Override
        void produceBlock(Block block, byte[] into, int at) throws IOException {
            try {
                object.read(content, block, stored, clear);
            } catch (CloudException e) {
                throw new IOException(e.getMessage(), e);
            }
            System.arraycopy(stored, 0, into, at, block.storedLength());
        }

        @Override
        public void close() {
            content.close();
        }
    }
}
