package io.spillway.cluster.api.registry;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * Small named rows in which background work records its progress. They are replicated to all nodes, so that another
 * node can resume the work. Each row fits one log entry, and none is written many times a second. The directory accepts
 * only the names and writers that {@link io.spillway.cluster.api.state.StateKind} declares.
 */
public interface KeptTexts {
    Optional<String> find(String name);

    /** Returns the rows whose names have this prefix. */
    Map<String, String> all(String prefix);

    /** Creates or replaces a row. Once this returns, the row survives the loss of any one node. */
    void keep(String name, String text) throws ObjectStoreException;

    /** Deletes a row, if it exists. */
    void forget(String name) throws ObjectStoreException;

    /** Saves the row, or deletes it if {@code text} is empty. */
    default void put(String name, Optional<String> text) throws ObjectStoreException {
        if (text.isPresent()) {
            keep(name, text.get());
        } else {
            forget(name);
        }
    }

    /** A state store that lasts only as long as the process. */
    final class InMemoryTexts implements KeptTexts {
        private final ConcurrentSkipListMap<String, String> texts = new ConcurrentSkipListMap<>();

        @Override
        public Optional<String> find(String name) {
            return Optional.ofNullable(texts.get(name));
        }

        @Override
        public Map<String, String> all(String prefix) {
            Map<String, String> found = new TreeMap<>(texts);
            found.keySet().removeIf(name -> !name.startsWith(prefix));
            return found;
        }

        @Override
        public void keep(String name, String text) {
            texts.put(name, text);
        }

        @Override
        public void forget(String name) {
            texts.remove(name);
        }
    }
}
