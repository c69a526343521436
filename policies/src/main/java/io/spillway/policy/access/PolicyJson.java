package io.spillway.policy.access;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;

/** Reads JSON into maps, lists and strings, within limits. */
public final class PolicyJson {
    /** The grammar needs six levels. */
    private static final int MAX_DEPTH = 8;
    private static final JsonFactory JSON = JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build()).build();

    private PolicyJson() {}

    static Map<?, ?> read(String text) throws MalformedPolicyException {
        if (text.getBytes(StandardCharsets.UTF_8).length > AccessPolicy.MAX_BYTES) {
            throw new MalformedPolicyException("A policy has at most " + AccessPolicy.MAX_BYTES + " bytes");
        }
        try (JsonParser json = parser(text)) {
            if (json.nextToken() != null && value(json) instanceof Map<?, ?> policy && json.nextToken() == null) {
                return policy;
            }
            throw new MalformedPolicyException("A policy must be one JSON object");
        } catch (JsonProcessingException e) {
            throw new MalformedPolicyException("Policies must be valid JSON in UTF-8: "
                    + e.getOriginalMessage().replaceFirst("(?s) \\([^(]*\\[Source: .*", "")
                    + (e.getLocation() == null ? "" : ", in line " + e.getLocation().getLineNr()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether two policies differ only in layout, in order, or in writing one value as a list. */
    public static boolean areEquivalent(String one, String other) {
        try {
            return canonicalize(read(one)).equals(canonicalize(read(other)));
        } catch (MalformedPolicyException _) {
            return false;
        }
    }

    private static Object canonicalize(Object value) {
        return switch (value) {
            case Map<?, ?> fields -> fields.entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, field -> canonicalize(field.getValue())));
            case List<?> items when items.size() == 1 -> canonicalize(items.getFirst());
            case List<?> items -> items.stream().map(PolicyJson::canonicalize).collect(Collectors.toSet());
            default -> value;
        };
    }

    /** The decoded names and values of a document of any size, as far as it is JSON. */
    static Stream<String> strings(String text) {
        Stream.Builder<String> strings = Stream.builder();
        try (JsonParser json = parser(text)) {
            while (json.nextToken() != null) {
                if (json.hasToken(JsonToken.FIELD_NAME) || json.hasToken(JsonToken.VALUE_STRING)) {
                    strings.add(json.getText());
                }
            }
        } catch (IOException _) {
            // No release reads this text as a policy.
        }
        return strings.build();
    }

    private static JsonParser parser(String text) throws IOException {
        return JSON.createParser(text.startsWith("\uFEFF") ? text.substring(1) : text);
    }

    private static Object value(JsonParser json) throws IOException, MalformedPolicyException {
        if (json.hasToken(JsonToken.START_OBJECT)) {
            Map<String, Object> fields = new LinkedHashMap<>();
            while (json.nextValue() != JsonToken.END_OBJECT) {
                fields.put(json.currentName(), value(json));
            }
            return fields;
        }
        if (json.hasToken(JsonToken.START_ARRAY)) {
            List<Object> items = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(json));
            }
            return items;
        }
        if (json.hasToken(JsonToken.VALUE_NULL)) {
            throw new MalformedPolicyException("A policy cannot contain null; leave the element out");
        }
        return json.getText();
    }
}
