package io.spillway.tier.encryption;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;

/** The keys for one target; the appliance keeps them. Without more than {@link #find}, new bytes are plain. */
@FunctionalInterface
public interface EncryptionKeys {
    /** Of a target that has nothing encrypted. */
    EncryptionKeys NONE = _ -> Optional.empty();

    /**
     * What new bytes of the account are encrypted with; empty if they are not. The target holds a wrapped copy of the key
     * when this returns, so that nothing stands there that a restore could not read.
     */
    default Optional<EncryptionKey> of(AccountName account) throws CloudException, IOException {
        return Optional.empty();
    }

    /** The same for what belongs to no account. */
    default Optional<EncryptionKey> ofNamespace() throws CloudException, IOException {
        return Optional.empty();
    }

    /** Makes sure that the target holds a wrapped copy of the account's key, if any is made, though its own bytes may be plain. */
    default void hold(AccountName account) throws CloudException, IOException {
        // Whoever makes no keys has none to bring.
    }

    /** Verifies the wrapped copy of every key in the target, and replaces those that are missing or damaged. */
    default void bringAll() throws CloudException, IOException {}

    /** The wrapped copies in the target that a restore needs for the account's objects: of its key, and of the namespace's. */
    default List<ExactRef> copiesFor(AccountName account) throws CloudException {
        return List.of();
    }

    /** Of two targets that hold the same bytes: encrypted, if either wants it. Each then holds what a restore from there needs. */
    static EncryptionKeys both(EncryptionKeys first, EncryptionKeys second) {
        return new EncryptionKeys() {
            @Override
            public Optional<EncryptionKey> of(AccountName account) throws CloudException, IOException {
                Optional<EncryptionKey> key = first.of(account);
                if (key.isPresent()) {
                    second.hold(account);
                    return key;
                }
                Optional<EncryptionKey> other = second.of(account);
                if (other.isPresent()) {
                    first.hold(account);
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

    /** Whether the account of this key was shredded here. */
    default boolean isDestroyed(String id) {
        return false;
    }

    /** The key of this id; empty if it was destroyed, or is another cluster's. */
    Optional<EncryptionKey> find(String id);
}
