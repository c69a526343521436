package io.spillway.gateway.s3.form;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;

/** The signed policy document of a form. Its grammar is three levels deep, and the limit on fields bounds its size. */
final class PostPolicy {
    /** S3 documents the escape {@code \$}, and its examples have trailing commas. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER, JsonReadFeature.ALLOW_TRAILING_COMMA)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
    /** Fields that need no condition. A checksum can only make an upload fail. */
    private static final Pattern EXEMPT = Pattern
            .compile("policy|signature|awsaccesskeyid|x-amz-signature|x-ignore-.*|x-amz-checksum-.*");

    private final List<Condition> conditions = new ArrayList<>();
    private Optional<Instant> expiration = Optional.empty();
    private SizeRange size = SizeRange.ANY;

    /** Inclusive limits of the file's size in bytes. */
    record SizeRange(long min, long max) {
        static final SizeRange ANY = new SizeRange(0, ObjectWriter.MAX_PUT_BYTES);
    }

    private record Condition(String operator, String field, String value) {
        boolean isSatisfiedBy(String actual) {
            if (operator.equals("eq")) {
                return actual.equals(value);
            }
            // Browsers use the last of several types, so each must match.
            return field.equals("content-type")
                    ? Stream.of(actual.split(",", -1)).allMatch(type -> type.strip().startsWith(value))
                    : actual.startsWith(value);
        }
    }

    private PostPolicy() {}

    static PostPolicy parse(String base64) throws S3Exception {
        try (JsonParser json = JSON
                .createParser(new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.UTF_8))) {
            PostPolicy policy = new PostPolicy();
            policy.read(json);
            return policy;
        } catch (IOException | IllegalArgumentException _) {
            throw invalid("Invalid JSON or base64.");
        } catch (DateTimeException _) {
            throw invalid("Invalid 'expiration' value; write it like 2030-01-31T12:00:00Z.");
        }
    }

    /** Checks the fields, among them {@code bucket}, and returns the limits that remain to be checked on the file. */
    SizeRange enforce(Map<String, String> fields, Instant now) throws S3Exception {
        if (!now.isBefore(expiration.orElseThrow())) {
            throw denied("Policy expired.");
        }
        Set<String> uncovered = new TreeSet<>(fields.keySet());
        for (Condition condition : conditions) {
            if (!condition.isSatisfiedBy(fields.getOrDefault(condition.field, ""))) {
                throw denied("Policy Condition failed: [\"%s\", \"$%s\", \"%s\"]".formatted(condition.operator,
                        condition.field, condition.value));
            }
            uncovered.remove(condition.field);
        }
        uncovered.removeIf(EXEMPT.asMatchPredicate());
        if (!uncovered.isEmpty()) {
            throw denied("Extra input fields: " + String.join(", ", uncovered));
        }
        return size;
    }

    private void read(JsonParser json) throws S3Exception, IOException {
        require(json.nextToken() == JsonToken.START_OBJECT, "The policy must be a JSON object.");
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            JsonToken value = json.nextToken();
            switch (name) {
                case "expiration" -> expiration = Optional.of(Instant.parse(readScalar(json)));
                case "conditions" -> {
                    require(value == JsonToken.START_ARRAY, "Invalid 'conditions' value: must be a List.");
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        readCondition(json);
                    }
                }
                default -> throw invalid("Unexpected: '" + name + "'");
            }
        }
        require(json.nextToken() == null, "Text follows the JSON object.");
        require(expiration.isPresent(), "Policy missing expiration.");
        require(!conditions.isEmpty(), "Policy missing conditions.");
    }

    private void readCondition(JsonParser json) throws S3Exception, IOException {
        JsonToken start = json.currentToken();
        require(start.isStructStart(), "Invalid condition test: must be a List or Object.");
        List<String> terms = new ArrayList<>();
        while (!json.nextToken().isStructEnd()) {
            terms.add(readScalar(json));
        }
        if (start == JsonToken.START_OBJECT) {
            require(terms.size() == 2, "Simple-Conditions must have exactly one property specified.");
            terms = List.of("eq", "$" + terms.get(0), terms.get(1));
        }
        require(terms.size() == 3, "A condition has an operator and two arguments.");
        String operator = terms.get(0).toLowerCase(Locale.ROOT);
        switch (operator) {
            case "eq", "starts-with" -> {
                if (!terms.get(1).startsWith("$")) {
                    throw denied("Policy Condition failed: the field name in " + terms + " must start with $");
                }
                conditions
                        .add(new Condition(operator, terms.get(1).substring(1).toLowerCase(Locale.ROOT), terms.get(2)));
            }
            case "content-length-range" ->
                size = new SizeRange(/* min= */ Math.max(size.min, parseByteCount(terms.get(1))),
                        /* max= */ Math.min(size.max, parseByteCount(terms.get(2))));
            default -> throw invalid("Invalid Condition: unknown operation '" + operator + "'.");
        }
    }

    private static String readScalar(JsonParser json) throws S3Exception, IOException {
        require(!json.currentToken().isStructStart(), "A value must be a string or a number.");
        return json.getText();
    }

    private static long parseByteCount(String text) throws S3Exception {
        require(text.matches("[0-9]{1,19}"), "content-length-range takes two numbers of bytes.");
        return Long.parseLong(text);
    }

    private static void require(boolean valid, String reason) throws S3Exception {
        if (!valid) {
            throw invalid(reason);
        }
    }

    private static S3Exception invalid(String reason) {
        return new S3Exception(S3ErrorCode.INVALID_POLICY_DOCUMENT, "Invalid Policy: " + reason);
    }

    private static S3Exception denied(String reason) {
        return new S3Exception(S3ErrorCode.ACCESS_DENIED, "Invalid according to Policy: " + reason);
    }
}
