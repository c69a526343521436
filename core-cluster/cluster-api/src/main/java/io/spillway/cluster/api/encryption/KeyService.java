package io.spillway.cluster.api.encryption;

import javax.crypto.SecretKey;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
/**
 * Creates and unwraps data keys. Calls may block and are not retried. They throw
 * {@link ObjectStoreException.Unavailable} if a retry can help, and {@link ObjectStoreException.KeyRefused} if the key
 * is unknown, destroyed or forbidden.
 */
public interface KeyService {
    /** Creates a random key of 32 or 64 bytes. When this returns, the key that wraps it is durable. */
    DataKey generate(AccountName account, String keyId, int bytes) throws ObjectStoreException;

    /** Returns the key of {@link DataKey#wrapped}, and never a wrong one. */
    SecretKey unwrap(String wrapped) throws ObjectStoreException;
}
