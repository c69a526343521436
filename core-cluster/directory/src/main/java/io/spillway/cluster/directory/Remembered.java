package io.spillway.cluster.directory;

import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * A node's cache of registry entries, such as keys and targets. Local writers update both the directory and the cache.
 * A change by another node triggers a reload.
 */
public final class Remembered<V> {
    private static final long NEVER = -1;

    private final Proposer directory;
    private final Supplier<Map<String, V>> stored;
    private final ConcurrentNavigableMap<String, V> known = new ConcurrentSkipListMap<>();
    private volatile long seen = NEVER;

    public Remembered(Proposer directory, Supplier<Map<String, V>> stored) {
        this.directory = directory;
        this.stored = stored;
        read();
    }

    /** Returns the current entries by name. */
    public ConcurrentNavigableMap<String, V> now() {
        if (directory.registryChanges() != seen) {
            read();
        }
        return known;
    }

    private synchronized void read() {
        long changes = directory.registryChanges();
        if (changes != seen) {
            Map<String, V> now = stored.get();
            known.keySet().retainAll(now.keySet());
            known.putAll(now);
            seen = changes;
        }
    }
}
