package io.spillway.cluster.account;

import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateLocation;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.keys.MasterKey;

/**
 * Seals the rows of secret kinds with the master key, with the row's name as associated data; other rows pass through.
 * A row that the key does not open reads as absent.
 */
public final class SealedStateStore implements StateStore, SecretStore {
    /** Sealed kinds with log commands of their own, whose stores re-encrypt them. */
    private static final Set<StateKind> OWN_COMMANDS = Set.of(StateKind.IDENTITIES, StateKind.FUNCTIONS,
            StateKind.NAMESPACE_PAIRINGS);

    private final StateStore stored;
    private final MasterKey master;

    public SealedStateStore(StateStore stored, MasterKey master) {
        this.stored = stored;
        this.master = master;
    }

    /** The stored form of a row. */
    static String seal(MasterKey master, String name, String text) {
        return isSealed(name) ? Base64.getEncoder().encodeToString(master.seal(new Secret(text), name).bytes()) : text;
    }

    /** @throws IllegalStateException if the master key does not open it */
    static String open(MasterKey master, String name, String value) {
        return isSealed(name) ? master.open(new SealedSecret(Base64.getDecoder().decode(value)), name).reveal() : value;
    }

    private static boolean isSealed(String name) {
        return StateKind.ofRow(name).filter(StateKind::isSealed).isPresent();
    }

    private Optional<String> tryDecrypt(String name, String value) {
        try {
            return Optional.of(open(master, name, value));
        } catch (IllegalStateException _) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<String> find(String name) {
        return stored.find(name).flatMap(value -> tryDecrypt(name, value));
    }

    @Override
    public Map<String, String> list(String prefix) {
        Map<String, String> texts = new TreeMap<>();
        stored.list(prefix).forEach((name, value) -> tryDecrypt(name, value).ifPresent(text -> texts.put(name, text)));
        return texts;
    }

    /** Lists the row names with the prefix, including rows that the master key cannot decrypt. */
    public Set<String> names(String prefix) {
        return stored.list(prefix).keySet();
    }

    @Override
    public synchronized void save(String name, String text) throws ObjectStoreException {
        stored.save(name, seal(master, name, text));
    }

    @Override
    public synchronized void delete(String name) throws ObjectStoreException {
        stored.delete(name);
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.copyOf(StateKind.where(
                kind -> kind.isSealed() && kind.place() instanceof StateLocation.Rows && !OWN_COMMANDS.contains(kind)));
    }

    @Override
    public synchronized void reseal() throws IOException {
        for (String prefix : sealedKinds().stream().flatMap(kind -> kind.rows().prefixes().stream()).toList()) {
            for (Map.Entry<String, String> row : list(prefix).entrySet()) {
                try {
                    save(row.getKey(), row.getValue());
                } catch (ObjectStoreException e) {
                    throw new IOException(row.getKey() + " cannot be re-encrypted: " + e.getMessage(), e);
                }
            }
        }
    }
}
