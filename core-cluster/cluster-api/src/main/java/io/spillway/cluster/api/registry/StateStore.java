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
public interface StateStore {
    Optional<String> find(String name);

    /** Returns the rows whose names have this prefix. */
    Map<String, String> list(String prefix);

    /** Creates or replaces a row. Once this returns, the row survives the loss of any one node. */
    void save(String name, String text) throws ObjectStoreException;

    /** Deletes a row, if it exists. */
    void delete(String name) throws ObjectStoreException;

    /** Saves the row, or deletes it if {@code text} is empty. */
    default void put(String name, Optional<String> text) throws ObjectStoreException {
        if (text.isPresent()) {
            save(name, text.get());
        } else {
            delete(name);
        }
    }

    /** A state store that lasts only as long as the process. */
    final class InMemoryStateStore implements StateStore {
        private final ConcurrentSkipListMap<String, String> rows = new ConcurrentSkipListMap<>();

        @Override
        public Optional<String> find(String name) {
            return Optional.ofNullable(rows.get(name));
        }

        @Override
        public Map<String, String> list(String prefix) {
            Map<String, String> found = new TreeMap<>(rows);
            found.keySet().removeIf(name -> !name.startsWith(prefix));
            return found;
        }

        @Override
        public void save(String name, String text) {
            rows.put(name, text);
        }

        @Override
        public void delete(String name) {
            rows.remove(name);
        }
    }
}
