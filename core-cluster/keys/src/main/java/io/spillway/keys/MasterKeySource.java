package io.spillway.keys;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;

import io.spillway.cluster.api.encryption.DataKey;
import io.spillway.cluster.api.encryption.KeyService;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.keys.MasterKeyFile.Entry;
import io.spillway.keys.MasterKeyFile.Plain;
import io.spillway.keys.MasterKeyFile.Wrapped;

/** Creates master keys, locally or in Vault, and unwraps those of Vault. */
public final class MasterKeySource {
    /** This source serves a node that does not use Vault. */
    public static final MasterKeySource LOCAL = new MasterKeySource(Optional.empty(), Optional.empty());

    private final Optional<KeyService> vault;
    private final Optional<String> vaultKey;
    /** Caches each unwrapped key, one per rotation, so that a running node survives a Vault outage. */
    private final Map<Wrapped, SecretKey> unwrapped = new ConcurrentHashMap<>();

    /** @param vaultKey wraps new master keys; empty to store them as plaintext */
    public MasterKeySource(Optional<KeyService> vault, Optional<String> vaultKey) {
        this.vault = vault;
        this.vaultKey = vaultKey;
    }

    Optional<String> vaultKey() {
        return vaultKey;
    }

    /** Fails unless this node can unwrap every key in the content of a master.key. */
    public void requireUsable(byte[] content) throws IOException {
        var _ = keys(MasterKeyFile.parse(content));
    }

    /** Drops the plaintext that Vault returns, so a key is used only after Vault has shown that it unwraps it. */
    Entry create(SecureRandom random) throws IOException {
        if (vaultKey.isEmpty()) {
            byte[] key = new byte[MasterKeyFile.KEY_BYTES];
            random.nextBytes(key);
            return Plain.of(key);
        }
        try {
            return new Wrapped(
                    vault.orElseThrow().generate(AccountName.DEFAULT, vaultKey.get(), DataKey.BYTES).wrapped());
        } catch (ObjectStoreException e) {
            throw new IOException("a master key cannot be created: " + e.getMessage(), e);
        }
    }

    List<SecretKey> keys(List<Entry> entries) throws IOException {
        List<SecretKey> keys = new ArrayList<>();
        for (Entry entry : entries) {
            keys.add(switch (entry) {
                case Plain plain -> plain.key();
                case Wrapped wrapped -> unwrap(wrapped);
            });
        }
        return List.copyOf(keys);
    }

    private SecretKey unwrap(Wrapped wrapped) throws IOException {
        if (vault.isEmpty()) {
            throw new IOException("the master key is wrapped by the Vault key " + wrapped.vaultKey()
                    + "; set encryption.vault.address and encryption.vault.token-file");
        }
        try {
            SecretKey key = unwrapped.get(wrapped);
            if (key == null) {
                key = vault.get().unwrap(wrapped.text());
                unwrapped.put(wrapped, key);
            }
            return key;
        } catch (ObjectStoreException e) {
            throw new IOException("the master key cannot be unwrapped: " + e.getMessage(), e);
        }
    }
}
