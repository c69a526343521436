package io.spillway.cluster.store;

import java.util.Set;
import java.util.function.Supplier;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.StateKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The access keys of backup tools, virus scanners and indexers, whose reads neither heat an object nor end its idle
 * time.
 */
public final class ScannerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(ScannerKeys.class);

    private final StateStore stateStore;
    private final Supplier<Object> stamp;
    private volatile Cached cached = new Cached(new Object(), Set.of());

    private record Cached(Object stamp, Set<String> ids) {}

    /** @param stamp is replaced whenever a setting has changed, on any node */
    public ScannerKeys(StateStore stateStore, Supplier<Object> stamp) {
        this.stamp = stamp;
        this.stateStore = stateStore;
    }

    public void markAsScanner(AccountName account, String id) throws ObjectStoreException {
        stateStore.save(row(account, id), id);
    }

    public void unmark(AccountName account, String id) throws ObjectStoreException {
        if (isMarked(account, id)) {
            stateStore.delete(row(account, id));
        }
    }

    public boolean isMarked(AccountName account, String id) {
        return stateStore.find(row(account, id)).isPresent();
    }

    /** Checks a key like {@link #isMarked}, but from a cache, since every GET calls it. */
    boolean contains(String id) {
        Object now = stamp.get();
        Cached known = cached;
        if (!known.stamp().equals(now)) {
            try {
                known = new Cached(now, Set.copyOf(stateStore.list(StateKind.SCANNER_KEYS.prefix()).values()));
            } catch (RuntimeException e) {
                // No GET may fail for its statistics.
                LOG.warn("The scanner keys could not be read, so the former list stays in use: {}", e.getMessage());
                known = new Cached(now, known.ids());
            }
            cached = known;
        }
        return known.ids().contains(id);
    }

    private static String row(AccountName account, String id) {
        return StateKind.SCANNER_KEYS.prefix() + account.value() + "/" + id;
    }
}
