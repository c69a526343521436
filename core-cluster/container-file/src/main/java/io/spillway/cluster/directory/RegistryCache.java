package io.spillway.cluster.directory;

import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * A node's cache of registry entries, such as keys and targets. Local writers update both the directory and the cache.
 * A change by another node triggers a reload.
 */
public final class RegistryCache<V> {
    private static final long NEVER = -1;

    private final Proposer proposer;
    private final Supplier<Map<String, V>> loader;
    private final ConcurrentNavigableMap<String, V> cached = new ConcurrentSkipListMap<>();
    private volatile long loadedChangeCount = NEVER;

    public RegistryCache(Proposer proposer, Supplier<Map<String, V>> loader) {
        this.proposer = proposer;
        this.loader = loader;
        reload();
    }

    /** Returns the current entries by name. */
    public ConcurrentNavigableMap<String, V> entries() {
        if (proposer.registryChanges() != loadedChangeCount) {
            reload();
        }
        return cached;
    }

    private synchronized void reload() {
        long changes = proposer.registryChanges();
        if (changes != loadedChangeCount) {
            Map<String, V> now = loader.get();
            cached.keySet().retainAll(now.keySet());
            cached.putAll(now);
            loadedChangeCount = changes;
        }
    }
}
