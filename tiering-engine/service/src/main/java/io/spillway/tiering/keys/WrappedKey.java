package io.spillway.tiering.keys;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Properties;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.keys.RecoveryKey.RecoveryPublicKey;
import io.spillway.tiering.keys.TargetKeys.Encryption;

/**
 * A key file in a target, named by key ID and recovery key. It is signed, so that write access to the bucket cannot
 * make a restored node adopt a key, destroy one, or stop encrypting.
 *
 * @param target the target's name, so that a file cannot be replayed in another target
 * @param targetEncryption whether new data in this target is encrypted
 * @param wrapped the wrapped key in hex; empty for a destroyed key's tombstone
 */
public record WrappedKey(String id, RecoveryPublicKey recovery, String target, Encryption targetEncryption,
        String wrapped) {
    /** Real key files are far smaller, so larger objects are not read. */
    public static final int MAX_BYTES = 16 << 10;
    static final String TOMBSTONE_PREFIX = "destroyed-";

    boolean isDestroyed() {
        return wrapped.isEmpty();
    }

    /** Extracts the key ID from a key file's name. */
    static String id(CloudKey name) {
        String file = name.value().substring(name.value().lastIndexOf('/') + 1).replaceFirst("^" + TOMBSTONE_PREFIX,
                "");
        return file.substring(0, Math.max(0, file.indexOf('-')));
    }

    /** Returns the prefix of a cluster's key files. */
    public static String folder(ClusterId cluster) {
        return cluster + "/keys/";
    }

    /** Returns the prefix of one key's files. */
    public static String folder(ClusterId cluster, String id) {
        return folder(cluster) + id + "-";
    }

    CloudKey name(ClusterId cluster) {
        return new CloudKey(folder(cluster, isDestroyed() ? TOMBSTONE_PREFIX + id : id) + recovery.fingerprint());
    }

    byte[] encode(byte[] signing) {
        return "target=%s%nencryption=%s%nrecovery=%s%nkey=%s%nsigned=%s%n"
                .formatted(target, targetEncryption, recovery, wrapped, signature(signing))
                .getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Parses a key file.
     *
     * @param signing the signing key; empty to skip verification
     * @return empty if the file is malformed, forged, or for another recovery key
     */
    static Optional<WrappedKey> decode(CloudKey name, String text, Optional<byte[]> signing) {
        try {
            Properties lines = new Properties();
            lines.load(new StringReader(text));
            WrappedKey copy = new WrappedKey(id(name), new RecoveryPublicKey(lines.getProperty("recovery", "")),
                    lines.getProperty("target", ""),
                    "on".equals(lines.getProperty("encryption")) ? Encryption.ON : Encryption.OFF,
                    lines.getProperty("key", ""));
            return Optional.of(copy).filter(read -> signing.isEmpty() || MessageDigest.isEqual(
                    read.signature(signing.get()).getBytes(StandardCharsets.US_ASCII),
                    lines.getProperty("signed", "").getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private String signature(byte[] signing) {
        Mac mac = Digests.hmac(new SecretKeySpec(signing, "HmacSHA256"));
        return HexFormat.of().formatHex(mac.doFinal(
                String.join("\n", id, target, targetEncryption.toString(),
                        wrapped).getBytes(StandardCharsets.US_ASCII)));
    }
}
