package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * How the recovery key stands.
 *
 * @param recoveryKey a new one, shown this once; null in other answers
 * @param confirmed whether somebody has shown to have it
 * @param left what could not be done in a target, a sentence each; the next backup to it does it
 */
@Serdeable
public record RecoveryAnswer(@Nullable String recoveryKey, boolean confirmed, List<String> left) {
    /**
     * A master key that was renewed.
     *
     * @param file where it is
     * @param left targets that no backup has begun to, a sentence each
     * @param vaultKey the Vault key that wraps it; null if it is stored as plaintext
     */
    @Serdeable
    public record MasterKeyAnswer(String file, List<String> left, @Nullable String vaultKey) {}

    /**
     * An account whose encryption key was destroyed.
     *
     * @param left what may still have a copy of the key, a sentence each; the next backup to it removes that
     * @param plain targets without encryption: what the account has there stays readable
     */
    @Serdeable
    public record ShredAnswer(String account, List<String> left, List<String> plain) {}
}
