package io.spillway.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Properties;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.keys.RecoveryKey.RecoveryPublicKey;

/**
 * An account key and its wrapped form for targets.
 *
 * @param recovery the public recovery key that wraps it
 */
public record StoredKey(String owner, EncryptionKey key, RecoveryPublicKey recovery, String wrapped) {
    /** The owner suffix of server-side encryption keys. Keys without it encrypt data in targets. */
    static final String SSE_OWNER_SUFFIX = "/sse";

    boolean isSse() {
        return owner.endsWith(SSE_OWNER_SUFFIX);
    }

    public String account() {
        return isSse() ? owner.substring(0, owner.length() - SSE_OWNER_SUFFIX.length()) : owner;
    }

    /** Wraps a key for a recovery key. */
    static StoredKey wrap(String owner, EncryptionKey key, RecoveryPublicKey current, SecureRandom random) {
        String secret = HexFormat.of().formatHex(key.secret());
        String wrapped = HexFormat.of().formatHex(
                current.wrap((owner + "\n" + secret).getBytes(StandardCharsets.US_ASCII), key.id(), random));
        return new StoredKey(owner, key, current, wrapped);
    }

    static StoredKey read(KeyFolder folder, String id, Path file) throws IOException {
        Properties lines = KeyFolder.readProperties(file);
        String owner = lines.getProperty("owner", "");
        RecoveryPublicKey wrappedFor = new RecoveryPublicKey(lines.getProperty("recovery", ""));
        String wrapped = lines.getProperty("wrapped", "");
        Secret secret = folder.decrypt(lines.getProperty("sealed", ""), associatedData(id, owner, wrappedFor, wrapped));
        return new StoredKey(owner, new EncryptionKey(id, HexFormat.of().parseHex(secret.reveal())), wrappedFor,
                wrapped);
    }

    void write(KeyFolder folder) throws IOException {
        String id = key.id();
        String purpose = associatedData(id, owner, recovery, wrapped);
        folder.create();
        PrivateFile.write(folder.resolve(id + SecretFiles.KEY_SUFFIX),
                """
                        # An encryption key, sealed with the master key. Never copy this file: "spillway account \
                        shred" destroys it.
                        owner=%s
                        sealed=%s
                        recovery=%s
                        wrapped=%s
                        """
                        .formatted(owner,
                                folder.encrypt(new Secret(HexFormat.of().formatHex(key.secret())), purpose),
                                recovery, wrapped));
    }

    /** Builds associated data from every field of the file, so that any corruption is detected. */
    private static String associatedData(String id, String owner, RecoveryPublicKey wrappedFor, String wrapped) {
        return String.join(" ", "encryption key", id, "of", owner, "for", wrappedFor.hex(), "as", wrapped);
    }
}
