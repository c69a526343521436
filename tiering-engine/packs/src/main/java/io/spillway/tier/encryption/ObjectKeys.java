package io.spillway.tier.encryption;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.tier.pack.PackName.DataKey;

/** The keys of single objects in a target, which an account's key wraps. */
public final class ObjectKeys {
    static final int WRAPPED_BYTES = EncryptionKey.SECRET_BYTES + 8;
    private static final SecureRandom RANDOM = new SecureRandom();

    private ObjectKeys() {}

    /** A random key for one object, wrapped with the account's (RFC 3394). */
    public static DataKey generate(EncryptionKey account) {
        byte[] key = new byte[EncryptionKey.SECRET_BYTES];
        RANDOM.nextBytes(key);
        try {
            return new DataKey(account.id(),
                    Base64.getUrlEncoder().withoutPadding()
                            .encodeToString(newKeyWrapCipher(account, Cipher.ENCRYPT_MODE).doFinal(key)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK can wrap keys with AES", e);
        }
    }

    /**
     * The key of one object.
     *
     * @throws CloudException.Corrupt if the account's key has not wrapped it
     */
    static SecretKey unwrap(EncryptionKey account, DataKey key, CloudKey object) throws CloudException {
        try {
            return new SecretKeySpec(
                    newKeyWrapCipher(account, Cipher.DECRYPT_MODE)
                            .doFinal(Base64.getUrlDecoder().decode(key.wrapped())),
                    "AES");
        } catch (IllegalBlockSizeException | BadPaddingException _) {
            throw EncryptedObject.corruptionError(object);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK can wrap keys with AES", e);
        }
    }

    private static Cipher newKeyWrapCipher(EncryptionKey account, int mode) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/KW/NoPadding");
        cipher.init(mode, new SecretKeySpec(account.secret(), "AES"));
        return cipher;
    }
}
