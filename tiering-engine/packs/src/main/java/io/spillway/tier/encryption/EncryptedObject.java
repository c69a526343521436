package io.spillway.tier.encryption;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.tier.encryption.Sections.Block;
import io.spillway.tier.pack.PackName.DataKey;

/**
 * The cipher of one encrypted object, as docs/internals/formats/encrypted-object.md has it: a header, a table of its
 * sections, then blocks that can each be decrypted alone. For one thread.
 */
final class EncryptedObject {
    static final int HEADER_BYTES = 76;

    private static final long MAGIC = 0x5350_494c_4352_5950L; // SPILCRYP
    private static final int FORMAT_VERSION = 2;
    /** The largest pack has this many sections. */
    private static final int MAX_SECTIONS = (2 << 20) + 1;

    private final CloudKey name;
    private final SecretKey key;
    private final Cipher cipher;
    /** The associated data: the object's name, then the section and the block number. */
    private final ByteBuffer associatedData;

    EncryptedObject(CloudKey name, SecretKey key) {
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES in GCM", e);
        }
        this.name = name;
        this.key = key;
        byte[] text = name.value().getBytes(StandardCharsets.UTF_8);
        this.associatedData = ByteBuffer.allocate(text.length + Long.BYTES + Integer.BYTES).put(text);
    }

    record Header(int sections, DataKey key) {
        byte[] encode() {
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).putInt(FORMAT_VERSION).putInt(sections)
                    .put(HexFormat.of().parseHex(key.id())).put(Base64.getUrlDecoder().decode(key.wrapped()));
            return header.putInt(crc(header.array())).array();
        }

        /** Decodes an encrypted object's header, or returns empty if this release does not recognise it. */
        static Optional<Header> decode(byte[] bytes) {
            try {
                ByteBuffer header = ByteBuffer.wrap(bytes);
                if (header.getLong() != MAGIC || header.getInt() != FORMAT_VERSION) {
                    return Optional.empty();
                }
                int sections = header.getInt();
                byte[] id = new byte[EncryptionKey.ID_BYTES];
                byte[] wrapped = new byte[ObjectKeys.WRAPPED_BYTES];
                header.get(id).get(wrapped);
                return header.getInt() == crc(bytes) && sections >= 1 && sections <= MAX_SECTIONS
                        ? Optional.of(new Header(sections, new DataKey(HexFormat.of().formatHex(id),
                                Base64.getUrlEncoder().withoutPadding().encodeToString(wrapped))))
                        : Optional.empty();
            } catch (BufferUnderflowException _) {
                return Optional.empty();
            }
        }

        private static int crc(byte[] header) {
            return Digests.crc32c(ByteBuffer.wrap(header, 0, HEADER_BYTES - Integer.BYTES));
        }

        int headerAndTableBytes() {
            return (int) sectionTableLayout(sections).end();
        }
    }

    /** Lays out the table of section lengths, which is encrypted as a section of its own. */
    private static Sections sectionTableLayout(int sections) {
        return new Sections(HEADER_BYTES, sections * Integer.BYTES);
    }

    /** Lays out sections of these lengths after the header and table. */
    static Sections sections(int[] lengths) {
        return new Sections(sectionTableLayout(lengths.length).end(), lengths);
    }

    byte[] encodeHeaderAndTable(DataKey wrapped, int[] lengths) {
        Header header = new Header(lengths.length, wrapped);
        byte[] front = ByteBuffer.allocate(header.headerAndTableBytes()).put(header.encode()).array();
        ByteBuffer clear = ByteBuffer.allocate(lengths.length * Integer.BYTES);
        clear.asIntBuffer().put(lengths);
        Sections table = sectionTableLayout(lengths.length);
        for (int at = 0; at < clear.capacity(); at += Sections.BLOCK_BYTES) {
            Block block = table.blockAtPlaintextOffset(at);
            encrypt(block, clear.array(), at, front, (int) block.offset());
        }
        return front;
    }

    /** Decrypts the table of sections; empty if it is truncated or fails authentication. */
    Optional<Sections> decryptSectionTable(Header header, byte[] front) {
        Sections table = sectionTableLayout(header.sections());
        byte[] clear = new byte[(int) table.length()];
        for (int at = 0; at < clear.length; at += Sections.BLOCK_BYTES) {
            Block block = table.blockAtPlaintextOffset(at);
            if (block.end() > front.length || !decrypt(block, front, (int) block.offset(), clear, at)) {
                return Optional.empty();
            }
        }
        int[] lengths = new int[header.sections()];
        ByteBuffer.wrap(clear).asIntBuffer().get(lengths);
        return Optional.of(sections(lengths));
    }

    void encrypt(Block block, byte[] clear, int from, byte[] into, int at) {
        try {
            initCipher(Cipher.ENCRYPT_MODE, block);
            int _ = cipher.doFinal(clear, from, block.length(), into, at);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a block cannot be encrypted", e);
        }
    }

    /** False if the bytes are not this block, or damaged. */
    boolean decrypt(Block block, byte[] stored, int from, byte[] into, int at) {
        try {
            initCipher(Cipher.DECRYPT_MODE, block);
            return cipher.doFinal(stored, from, block.storedLength(), into, at) == block.length();
        } catch (AEADBadTagException _) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a block cannot be decrypted", e);
        }
    }

    /** Reads and decrypts the next block, falling back to the other mirror if it is corrupt. */
    void read(CloudContent content, Block block, byte[] stored, byte[] clear) throws CloudException {
        while (true) {
            ByteBuffer buffer = ByteBuffer.wrap(stored, 0, block.storedLength());
            if (content.fill(buffer) && decrypt(block, stored, 0, clear, 0)) {
                return;
            }
            if (!content.again(buffer.position())) {
                throw corruptionError(name);
            }
        }
    }

    static CloudException corruptionError(CloudKey name) {
        return new CloudException.Corrupt("\"" + name + "\" is damaged: it cannot be decrypted with its own key");
    }

    /** Nonces are unique, because each object has its own key and each block its own offset. */
    private void initCipher(int mode, Block block) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(8 * Sections.TAG_BYTES,
                ByteBuffer.allocate(12).putInt(0).putLong(block.offset()).array()));
        cipher.updateAAD(associatedData.putLong(associatedData.position(), block.section())
                .putInt(associatedData.position() + Long.BYTES, block.number()).array());
    }
}
