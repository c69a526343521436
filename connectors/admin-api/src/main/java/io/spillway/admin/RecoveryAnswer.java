package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/**
 * The status of the recovery key.
 *
 * @param recoveryKey a new key, returned only once; otherwise null
 * @param confirmed whether an operator has confirmed having the key
 * @param left failed target updates, which the next backup to each target completes
 */
@Serdeable
public record RecoveryAnswer(@Nullable String recoveryKey, boolean confirmed, List<String> left,
        @Nullable AssessmentAnswer assessment) {
    /** @param checked whether an operator has shown a stored copy of the key, or has supplied it */
    @Serdeable
    public record Status(boolean exists, boolean checked) {}

    /**
     * A master key that was renewed.
     *
     * @param file where it is
     * @param left targets that no backup has begun to, a sentence each
     * @param vaultKey the Vault key that wraps it; null if it is stored as plaintext
     */
    @Serdeable
    public record MasterKeyAnswer(String file, List<String> left, @Nullable String vaultKey,
            @Nullable AssessmentAnswer assessment) {
        /** Assesses whether a backup to every target has begun. */
        public MasterKeyAnswer(String file, List<String> left, @Nullable String vaultKey) {
            this(file, left, vaultKey, AssessmentAnswer
                    .of(CommandClaims.change(left.isEmpty(), "not every target gets a backup under the new key")));
        }
    }

    /**
     * An account whose encryption key was destroyed.
     *
     * @param left what may still have a copy of the key, a sentence each; the next backup to it removes that
     * @param plain targets without encryption: what the account has there stays readable
     */
    @Serdeable
    public record ShredAnswer(String account, List<String> left, List<String> plain,
            @Nullable AssessmentAnswer assessment) {}
}
