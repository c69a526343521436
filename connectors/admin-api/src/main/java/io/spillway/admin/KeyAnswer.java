package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * An access key, without its secret.
 *
 * @param ends when it stops or has stopped working; null for never
 * @param scanner whether policies ignore its reads
 * @param bucketOwner the other account that owns the key's only bucket; otherwise null
 */
@Serdeable
public record KeyAnswer(String account, String accessKeyId, String rights, String created, @Nullable String ends,
        boolean works, boolean scanner, @Nullable String bucketOwner) {
    /** Describes the key's permissions, with what limits them further. */
    public String describeRights() {
        return rights + (scanner ? "; scanner" : "") + (bucketOwner == null ? "" : "; " + describeLack(bucketOwner));
    }

    private static String describeLack(String bucketOwner) {
        return "no access unless the bucket's owner, account " + bucketOwner + ", grants it";
    }

    /** An access key that was just made; its secret is shown this once. */
    @Serdeable
    public record NewKeyAnswer(String account, String accessKeyId, String secretAccessKey, @Nullable String rights,
            @Nullable String bucketOwner) {
        /** Says why the key may not work, or returns an empty string. */
        public String warning() {
            return bucketOwner == null ? "" : "It has " + describeLack(bucketOwner) + ".";
        }

        @Override
        public String toString() {
            return "key " + accessKeyId + " of account " + account;
        }
    }
}
