package io.spillway.cluster.encryption;

import java.util.Optional;

import io.spillway.cluster.api.encryption.KeyService;
/**
 * How a node encrypts objects.
 *
 * @param vaultKey the Vault key for objects that name none; without it they use the built-in key store
 * @param always whether SSE-S3 is the default of buckets that have none
 * @param existing whether a background job applies the defaults to existing objects
 */
public record EncryptionSettings(Optional<KeyService> builtIn, Optional<KeyService> vault, Optional<String> vaultKey,
        boolean always, boolean existing) {
    /** A node without key services, which supports only SSE-C. */
    public static final EncryptionSettings NONE = new EncryptionSettings(Optional.empty(), Optional.empty(),
            Optional.empty(), false, false);
}
