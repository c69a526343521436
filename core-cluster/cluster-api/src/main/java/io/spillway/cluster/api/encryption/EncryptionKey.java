package io.spillway.cluster.api.encryption;

import java.security.SecureRandom;
import java.util.HexFormat;

/** The key of an account, which wraps the key of each of its objects in a target. */
public final class EncryptionKey {
    /** The secret is an AES-256 key. */
    public static final int SECRET_BYTES = 32;
    public static final int ID_BYTES = 16;

    private final String id;
    private final byte[] secret;

    /**
     * Wraps an existing key.
     *
     * @param id 32 hex digits, which do not reveal the key's account
     */
    public EncryptionKey(String id, byte[] secret) {
        if (HexFormat.of().parseHex(id).length != ID_BYTES || secret.length != SECRET_BYTES) {
            throw new IllegalArgumentException("an encryption key has an id of " + ID_BYTES + " bytes and "
                    + SECRET_BYTES + " secret ones");
        }
        this.id = id;
        this.secret = secret.clone();
    }

    public static EncryptionKey create(SecureRandom random) {
        byte[] id = new byte[ID_BYTES];
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(id);
        random.nextBytes(secret);
        return new EncryptionKey(HexFormat.of().formatHex(id), secret);
    }

    public String id() {
        return id;
    }

    public byte[] secret() {
        return secret.clone();
    }

    /** Returns only the ID, so that logs never contain the secret. */
    @Override
    public String toString() {
        return "encryption key " + id;
    }
}
