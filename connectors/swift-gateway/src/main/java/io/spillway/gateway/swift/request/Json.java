package io.spillway.gateway.swift.request;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
/** Reads and writes JSON. */
public final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    public static JsonNode parse(byte[] json) throws IOException {
        return MAPPER.readTree(json);
    }

    /** Parses a document that was validated before it was stored. */
    public static JsonNode stored(String json) {
        try {
            return MAPPER.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException("a stored document is not JSON", e);
        }
    }

    /** Returns a mutable map of a stored object's fields. */
    public static Map<String, String> fields(String json) {
        Map<String, String> fields = new TreeMap<>();
        stored(json).properties().forEach(field -> fields.put(field.getKey(), field.getValue().asText()));
        return fields;
    }

    public static String write(Object value) {
        return MAPPER.valueToTree(value).toString();
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }
}
