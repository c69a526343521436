package io.spillway.keys;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.encryption.DataKey;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.encryption.KeyService;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectStoreException.KeyRefused;
import io.spillway.cluster.datadirectory.SecretFiles;

/** Wraps data keys with a key of the bucket's account. Every key ID names that key. */
public final class BuiltInKeyService implements KeyService {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    private final Supplier<AccountKeys> keys;
    /** For each account, the ID of a key that this process has seen on a majority of the nodes. */
    private final Map<AccountName, String> replicated = new ConcurrentHashMap<>();

    /** @param keys opened after the store that uses this service */
    public BuiltInKeyService(Supplier<AccountKeys> keys) {
        this.keys = keys;
    }

    @Override
    public DataKey generate(AccountName account, String keyId, int bytes) throws ObjectStoreException {
        Optional<EncryptionKey> known = findReplicatedKey(account);
        EncryptionKey key = known.isPresent() ? known.get() : replicate(account);
        DataKey made = DataKey.generate(new SecretKeySpec(key.secret(), "AES"), bytes);
        return new DataKey(made.key(), key.id() + ":" + made.wrapped());
    }

    private Optional<EncryptionKey> findReplicatedKey(AccountName account) {
        return Optional.ofNullable(replicated.get(account)).filter(id -> !keys.get().isSuperseded(id))
                .flatMap(keys.get()::find);
    }

    private synchronized EncryptionKey replicate(AccountName account) throws ObjectStoreException {
        try {
            Optional<EncryptionKey> known = findReplicatedKey(account);
            EncryptionKey key = known.isPresent() ? known.get() : keys.get().replicatedSseKey(account);
            replicated.put(account, key.id());
            return key;
        } catch (IOException e) {
            throw new ObjectStoreException.Unavailable(
                    "the account's encryption key cannot be stored: " + e.getMessage(), RETRY_AFTER, e);
        }
    }

    @Override
    public SecretKey unwrap(String wrapped) throws ObjectStoreException {
        String[] fields = wrapped.split(":", 2);
        String id = fields[0];
        EncryptionKey key = keys.get().find(id).orElseThrow(() -> missingKeyError(id));
        return DataKey.unwrap(new SecretKeySpec(key.secret(), "AES"), fields[1])
                .orElseThrow(() -> new ObjectStoreException.Damaged(
                        "encryption key " + id + " does not open the object's data key"));
    }

    private ObjectStoreException missingKeyError(String id) {
        return keys.get().destroyedIds().contains(id)
                ? new KeyRefused(KeyRefused.Reason.DENIED,
                        "the object's encryption key was destroyed by spillway account shred")
                : new ObjectStoreException.Unavailable(
                        "this node lacks encryption key " + id + "; if that lasts, put back the folder "
                                + SecretFiles.ACCOUNT_KEYS + " of its data directory, or restore with the recovery key",
                        RETRY_AFTER);
    }
}
