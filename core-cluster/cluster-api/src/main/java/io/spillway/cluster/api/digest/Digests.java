package io.spillway.cluster.api.digest;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.SecretKey;

/** The JDK's hashes and HMACs, without the checked exceptions that no JDK throws for them. */
public final class Digests {
    private Digests() {}

    public static MessageDigest sha256() {
        return forAlgorithm("SHA-256");
    }

    public static MessageDigest md5() {
        return forAlgorithm("MD5");
    }

    public static MessageDigest forAlgorithm(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no " + algorithm, e);
        }
    }

    /** Returns an initialised HMAC of the key's algorithm. */
    public static Mac hmac(SecretKey key) {
        try {
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no " + key.getAlgorithm(), e);
        }
    }

    /** Returns the CRC-32C of the buffer's remaining bytes, and consumes them. */
    public static int crc32c(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
