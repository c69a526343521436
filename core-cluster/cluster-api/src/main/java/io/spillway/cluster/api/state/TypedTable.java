package io.spillway.cluster.api.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;

/**
 * The rows of one family as typed values, by ID. A read that meets an unreadable row throws
 * {@link UnreadableRowException}. It never skips the row, which may be a fence, a budget or the record of a loss.
 */
public record TypedTable<T>(StateStore store, RowCodec<T> codec) {
    public Optional<T> find(String id) {
        return store.find(codec.prefix() + id).map(text -> codec.decode(id, text));
    }

    /** Returns all values, sorted by ID. */
    public Map<String, T> all() {
        Map<String, T> values = new TreeMap<>();
        forEach(values::put);
        return values;
    }

    /** Decodes one row at a time, which saves memory in a large family. */
    public void forEach(BiConsumer<String, T> action) {
        store.list(codec.prefix()).forEach((name, text) -> action.accept(idOf(name), codec.decode(idOf(name), text)));
    }

    /** Lists the IDs without decoding the rows. */
    public List<String> ids() {
        return store.list(codec.prefix()).keySet().stream().map(this::idOf).toList();
    }

    /** Returns whether the row exists, without decoding it. */
    public boolean contains(String id) {
        return store.find(codec.prefix() + id).isPresent();
    }

    public void put(String id, T value) throws ObjectStoreException {
        store.save(codec.prefix() + id, codec.encode(value));
    }

    public void delete(String id) throws ObjectStoreException {
        store.delete(codec.prefix() + id);
    }

    private String idOf(String name) {
        return name.substring(codec.prefix().length());
    }
}
