package io.spillway.functions.registry;

import java.util.Optional;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.FunctionRows;

/** Encodes records and run reports. The mapper is built on first use, so a node without functions never pays for it. */
final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    static String encode(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot encode a " + value.getClass().getName(), e);
        }
    }

    /** Empty if the text is not of this type. The parser's message is dropped, since it may quote a secret. */
    static <T> Optional<T> decode(String json, Class<T> type) {
        try {
            return Optional.ofNullable(MAPPER.readValue(json, type));
        } catch (JsonProcessingException _) {
            return Optional.empty();
        }
    }

    /** Empty if the row is missing or damaged. The directory reports the damage. */
    static <T> Optional<T> read(FunctionRows rows, String name, Class<T> type) {
        try {
            return rows.find(name).flatMap(json -> decode(json, type));
        } catch (ObjectStoreException.Damaged _) {
            return Optional.empty();
        }
    }
}
