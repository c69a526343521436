package io.spillway.tier.encryption;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;

/** Supplies the encryption keys for one target. If only {@link #find} is implemented, new objects are not encrypted. */
@FunctionalInterface
public interface EncryptionKeys {
    /** The keys of a target without encryption. */
    EncryptionKeys NONE = _ -> Optional.empty();

    /**
     * Returns the key for the account's new objects; empty if they are not encrypted. The wrapped key is in the target
     * when this returns, so a restore can always decrypt them.
     */
    default Optional<EncryptionKey> keyForAccount(AccountName account) throws CloudException, IOException {
        return Optional.empty();
    }

    /** Returns the key for data that belongs to no account, with the guarantee of {@link #keyForAccount}. */
    default Optional<EncryptionKey> keyForNamespace() throws CloudException, IOException {
        return Optional.empty();
    }

    /**
     * Makes sure that the target holds a wrapped copy of the account's key, if any is made, though its own bytes may be
     * plain.
     */
    default void ensureWrappedKey(AccountName account) throws CloudException, IOException {
        // Without encryption, there is no key to upload.
    }

    /** Verifies the wrapped copy of every key in the target, and replaces those that are missing or damaged. */
    default void syncAllKeys() throws CloudException, IOException {}

    /**
     * The wrapped copies in the target that a restore needs for the account's objects: of its key, and of the
     * namespace's.
     */
    default List<ExactRef> wrappedKeysFor(AccountName account) throws CloudException {
        return List.of();
    }

    /** Combines the keys of a pair, which encrypts if either member does. Both members receive the wrapped keys. */
    static EncryptionKeys forPair(EncryptionKeys first, EncryptionKeys second) {
        return new EncryptionKeys() {
            @Override
            public Optional<EncryptionKey> keyForAccount(AccountName account) throws CloudException, IOException {
                Optional<EncryptionKey> key = first.keyForAccount(account);
                if (key.isPresent()) {
                    second.ensureWrappedKey(account);
                    return key;
                }
                Optional<EncryptionKey> other = second.keyForAccount(account);
                if (other.isPresent()) {
                    first.ensureWrappedKey(account);
                }
                return other;
            }

            @Override
            public boolean isDestroyed(String id) {
                return first.isDestroyed(id) || second.isDestroyed(id);
            }

            @Override
            public Optional<EncryptionKey> find(String id) {
                return first.find(id).or(() -> second.find(id));
            }
        };
    }

    /** Whether new objects and backups are encrypted. */
    default boolean encrypts() {
        return false;
    }

    /** Returns the accounts whose objects may need the recovery key even in a plaintext target. */
    default Set<AccountName> sseAccounts() {
        return Set.of();
    }

    /** Returns how well the recovery key is kept, without which no restore reads what is encrypted here. */
    default KeyCustody custody() {
        return KeyCustody.UNCONFIRMED;
    }

    /** Whether the account of this key was shredded here. */
    default boolean isDestroyed(String id) {
        return false;
    }

    /** The key of this id; empty if it was destroyed, or is another cluster's. */
    Optional<EncryptionKey> find(String id);
}
