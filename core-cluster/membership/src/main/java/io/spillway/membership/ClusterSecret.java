package io.spillway.membership;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.digest.Digests;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The secret that peers share. It is never sent: it yields the AES-GCM key of the messages by which they find each
 * other.
 */
public final class ClusterSecret {
    /** Anyone who captures a message can try guesses offline, so a password is not enough. */
    private static final int MIN_LENGTH = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKeySpec key;

    /** @param text white space around it is ignored */
    public ClusterSecret(String text) {
        String secret = text.strip();
        if (secret.length() < MIN_LENGTH) {
            throw new IllegalArgumentException(
                    "the cluster secret has " + secret.length() + " characters and needs at least " + MIN_LENGTH
                            + "; generate one with: openssl rand -hex 32");
        }
        Mac mac = Digests.hmac(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
        key = new SecretKeySpec(mac.doFinal("spillway peer discovery 1".getBytes(UTF_8)), "AES");
    }

    /** @param context authenticated, but not part of the result */
    byte[] encrypt(String text, byte[] context) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, nonce, context).doFinal(text.getBytes(UTF_8));
            return ByteBuffer.allocate(NONCE_BYTES + encrypted.length).put(nonce).put(encrypted).array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has AES-GCM", e);
        }
    }

    /** Decrypts a message, or returns empty unless it was encrypted with this secret and context. */
    Optional<String> decrypt(byte[] message, byte[] context) {
        if (message.length < NONCE_BYTES + TAG_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(new String(cipher(Cipher.DECRYPT_MODE, message, context).doFinal(message, NONCE_BYTES,
                    message.length - NONCE_BYTES), UTF_8));
        } catch (AEADBadTagException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has AES-GCM", e);
        }
    }

    private Cipher cipher(int mode, byte[] nonce, byte[] context) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(context);
        return cipher;
    }
}
