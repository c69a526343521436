package io.spillway.format1.replay;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.directory.command.Cbor;

/** The CBOR of format 1 as trees, which keep every field whatever becomes of the current records. */
final class CborTrees {
    private CborTrees() {}

    static JsonNode decode(byte[] cbor) {
        return Cbor.decode(cbor, JsonNode.class);
    }

    static byte[] encode(JsonNode tree) {
        return Cbor.encode(tree);
    }

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** The name of a sealed type's alternative. */
    static String kind(JsonNode tree) {
        return text(tree, "@");
    }

    static String text(JsonNode tree, String field) {
        return tree.required(field).asText();
    }

    static byte[] bytes(JsonNode tree, String field) {
        return ((BinaryNode) tree.required(field)).binaryValue();
    }

    /** The field {@code key} as columns store it. */
    static byte[] key(JsonNode tree) {
        return text(tree, "key").getBytes(StandardCharsets.UTF_8);
    }

    /** Reads an instant as milliseconds since 1970. */
    static long millis(JsonNode tree, String field) {
        ByteBuffer stored = ByteBuffer.wrap(bytes(tree, field));
        return Instant.ofEpochSecond(stored.getLong(), stored.getInt()).toEpochMilli();
    }

    static byte[] instant(long millis) {
        Instant time = Instant.ofEpochMilli(millis);
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(time.getEpochSecond()).putInt(time.getNano())
                .array();
    }
}
