package io.spillway.cluster.api.registry;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * Small texts by name, in which work keeps how far it is. All nodes of an appliance have them, so that another one can go on with
 * the work. Each fits one log entry, and none is written many times a second. The directory accepts only the names that
 * {@link io.spillway.cluster.api.state.StateKind} declares, and from the nodes that it names.
 */
public interface KeptTexts {
    Optional<String> find(String name);

    /** Those whose names begin so. */
    Map<String, String> all(String prefix);

    /** Keeps a text in place of the former one. When this returns, no loss of one node takes it along. */
    void keep(String name, String text) throws ObjectStoreException;

    /** Forgets a text, if there is one. */
    void forget(String name) throws ObjectStoreException;

    /** Keeps a text, or forgets it if there is none. */
    default void put(String name, Optional<String> text) throws ObjectStoreException {
        if (text.isPresent()) {
            keep(name, text.get());
        } else {
            forget(name);
        }
    }

    /** For as long as the process lives. */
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
