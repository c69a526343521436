package io.spillway.cluster.api.encryption;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
/**
 * The key of one object or multipart upload.
 *
 * @param wrapped the form that is stored; it contains no spaces
 */
public record DataKey(SecretKey key, String wrapped) {
    public static final int BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Creates a random key and wraps it (RFC 3394). */
    public static DataKey generate(SecretKey wrapping, int bytes) {
        byte[] key = new byte[bytes];
        RANDOM.nextBytes(key);
        try {
            return new DataKey(new SecretKeySpec(key, "AES"),
                    Base64.getEncoder().encodeToString(cipher(Cipher.ENCRYPT_MODE, wrapping).doFinal(key)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK can wrap keys with AES", e);
        }
    }

    /** Reverses {@link #generate}; empty if another key has wrapped it. */
    public static Optional<SecretKey> unwrap(SecretKey wrapping, String wrapped) {
        try {
            return Optional.of(new SecretKeySpec(
                    cipher(Cipher.DECRYPT_MODE, wrapping).doFinal(Base64.getDecoder().decode(wrapped)), "AES"));
        } catch (IllegalBlockSizeException | BadPaddingException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK can wrap keys with AES", e);
        }
    }

    private static Cipher cipher(int mode, SecretKey wrapping) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/KW/NoPadding");
        cipher.init(mode, wrapping);
        return cipher;
    }
}
