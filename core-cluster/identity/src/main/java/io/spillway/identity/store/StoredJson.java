package io.spillway.identity.store;

import java.util.Optional;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
/**
 * The encoding of entities and session tokens. Its mapper is built on first use, so a node without IAM never pays for
 * it.
 */
public final class StoredJson {
    private static final ObjectMapper MAPPER = new ObjectMapper().disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);

    private StoredJson() {}

    public static String encode(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot encode a " + value.getClass().getName(), e);
        }
    }

    /**
     * Refuses unknown fields, which may be restrictions. The parser's message is dropped, since it may quote a secret.
     */
    public static <T> T decode(String json, Class<T> type) {
        try {
            return Optional.ofNullable(MAPPER.readValue(json, type)).orElseThrow(IllegalArgumentException::new);
        } catch (JsonProcessingException _) {
            throw new IllegalArgumentException("the text is no " + type.getSimpleName() + " of this release");
        }
    }
}
