package io.spillway.tier.encryption;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.tier.pack.PackName.DataKey;

/** The key of an account, which wraps the key of each of its objects in a target. */
public final class EncryptionKey {
    /** Of the secret: AES-256. */
    public static final int SECRET_BYTES = 32;
    static final int ID_BYTES = 16;
    static final int WRAPPED_BYTES = SECRET_BYTES + 8;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String id;
    private final byte[] secret;

    /**
     * Takes a key that was made before.
     *
     * @param id 32 hex digits, which tell nothing of whose it is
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

    /** The bytes to be kept safe. */
    public byte[] secret() {
        return secret.clone();
    }

    /** A random key for one object, wrapped with this one (RFC 3394). */
    public DataKey newDataKey() {
        byte[] key = new byte[SECRET_BYTES];
        RANDOM.nextBytes(key);
        try {
            return new DataKey(id,
                    Base64.getUrlEncoder().withoutPadding().encodeToString(wrapping(Cipher.ENCRYPT_MODE).doFinal(key)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK can wrap keys with AES", e);
        }
    }

    /**
     * The key of one object.
     *
     * @throws CloudException.Corrupt if this key has not wrapped it
     */
    SecretKey unwrap(DataKey key, CloudKey object) throws CloudException {
        try {
            return new SecretKeySpec(
                    wrapping(Cipher.DECRYPT_MODE).doFinal(Base64.getUrlDecoder().decode(key.wrapped())), "AES");
        } catch (IllegalBlockSizeException | BadPaddingException _) {
            throw EncryptedObject.damaged(object);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK can wrap keys with AES", e);
        }
    }

    private Cipher wrapping(int mode) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/KW/NoPadding");
        cipher.init(mode, new SecretKeySpec(secret, "AES"));
        return cipher;
    }

    /** Never the secret. */
    @Override
    public String toString() {
        return "encryption key " + id;
    }
}
