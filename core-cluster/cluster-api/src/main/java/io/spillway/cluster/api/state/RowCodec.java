package io.spillway.cluster.api.state;

import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

import io.spillway.cluster.api.registry.StateStore;

/**
 * Converts the rows of one family to typed values and back. A {@link RowLayout} creates it.
 *
 * @param prefix precedes the ID in each row's name
 * @param decoder takes the ID and the text, and throws any unchecked exception if the text is malformed
 */
public record RowCodec<T>(String prefix, BiFunction<String, String, T> decoder, Function<T, String> encoder) {
    /** @throws UnreadableRowException if the text is malformed */
    public T decode(String id, String text) {
        try {
            return Objects.requireNonNull(decoder.apply(id, text));
        } catch (RuntimeException e) {
            throw new UnreadableRowException(prefix + id, e);
        }
    }

    public String encode(T value) {
        return encoder.apply(value);
    }

    /** Narrows the codec to the rows whose IDs begin with a path, and removes that path from their IDs. */
    public RowCodec<T> under(String path) {
        return new RowCodec<>(prefix + path, decoder, encoder);
    }

    public TypedTable<T> in(StateStore store) {
        return new TypedTable<>(store, this);
    }
}
