package io.spillway.cluster.api.account;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;

/**
 * Creates, disables and deletes the access keys of a namespace. Each change is durable, and visible to {@link #find},
 * when the call returns.
 *
 * <p>An unknown key or a duplicate ID causes an {@link IllegalArgumentException}.
 */
public interface AccessKeyRegister extends AccessKeys {
    /**
     * Stores a key, and creates its account if necessary.
     *
     * @param expires when the key expires; empty for never
     */
    void add(AccessKey key, Optional<Instant> expires);

    /**
     * Rotates a key. The old key keeps working until {@code end}, and the new one inherits its expiry. An expired key
     * cannot be rotated.
     */
    void replace(String id, AccessKey successor, Instant end);

    /**
     * Disables a key from the given time, or enables it again if {@code end} is empty. Enabling an expired key causes
     * an {@link IllegalArgumentException}.
     */
    void disableAt(String id, Optional<Instant> end);

    void remove(String id);

    /**
     * Removes an account with all its keys.
     *
     * @return the number of keys removed
     * @throws IllegalArgumentException if the account does not exist, has buckets, or owns the root key
     */
    int removeAccount(AccountName account);

    /** Lists all keys, without their secrets, ordered by account and ID. */
    List<KeyEntry> list();

    /**
     * An access key without its secret.
     *
     * @param expires when the key expires permanently; empty for never
     * @param stopped from when the key is disabled or replaced, which can be undone
     */
    record KeyEntry(String id, AccountName account, KeyRights rights, Instant created, Optional<Instant> expires,
            Optional<Instant> stopped) {
        /** Returns the earlier of the times at which the key expires and is disabled; empty for never. */
        public Optional<Instant> validUntil() {
            return Stream.concat(expires.stream(), stopped.stream()).min(Comparator.naturalOrder());
        }
    }
}
