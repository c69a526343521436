package io.spillway.functions.registry;

import java.util.Optional;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.UnreadableRowException;

/** Encodes records and run reports. The mapper is built on first use, so a node without functions never pays for it. */
final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    static final RowCodec<FunctionVersion> CURRENT = codec(RowLayout.FUNCTION, FunctionVersion.class);
    static final RowCodec<FunctionVersion[]> VERSIONS = codec(RowLayout.FUNCTION_VERSIONS, FunctionVersion[].class);
    static final RowCodec<FunctionQuota> QUOTA = codec(RowLayout.FUNCTION_QUOTA, FunctionQuota.class);

    private Json() {}

    private static <T> RowCodec<T> codec(RowLayout layout, Class<T> type) {
        return layout.of((_, json) -> decode(json, type).orElseThrow(), Json::encode);
    }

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
    static <T> Optional<T> read(FunctionRows rows, String name, RowCodec<T> codec) {
        try {
            return rows.find(name).map(json -> codec.decode(name, json));
        } catch (ObjectStoreException.Damaged | UnreadableRowException _) {
            return Optional.empty();
        }
    }
}
