package io.spillway.appliance.admin.request;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import org.jspecify.annotations.Nullable;

/**
 * Reads a body into maps, lists, strings, BigDecimals and booleans. Unlike Micronaut, it refuses repeated fields and
 * trailing text.
 */
final class JsonBody {
    /** Far deeper than any route's body, and safe for the stack. */
    private static final int MAX_DEPTH = 64;
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build()).build();

    private JsonBody() {}

    /** An empty body has no fields. Messages never quote a value, which may be a secret. */
    static Map<?, ?> parseFields(byte[] body) throws BadRequestException {
        try (JsonParser parser = JSON.createParser(body)) {
            Object value = parser.nextToken() == null ? null : parseValue(parser);
            if (parser.nextToken() != null) {
                throw new BadRequestException("text follows the body's JSON; send one object");
            }
            return switch (value) {
                case null -> Map.of();
                case Map<?, ?> fields -> fields;
                default -> throw new BadRequestException("the body must be a JSON object");
            };
        } catch (IOException | NumberFormatException e) {
            throw new BadRequestException("the body is not valid JSON"
                    + (e instanceof JsonProcessingException json && json.getLocation() != null
                            ? " at line " + json.getLocation().getLineNr() + ", column "
                                    + json.getLocation().getColumnNr()
                            : ", or is nested too deeply"));
        }
    }

    private static @Nullable Object parseValue(JsonParser parser) throws IOException, BadRequestException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                    if (fields.containsKey(name)) {
                        throw BadRequestException.forDuplicateField(name);
                    }
                    parser.nextToken();
                    fields.put(name, parseValue(parser));
                }
                yield fields;
            }
            case START_ARRAY -> {
                List<@Nullable Object> elements = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    elements.add(parseValue(parser));
                }
                yield elements;
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getDecimalValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> parser.getValueAsString();
        };
    }
}
