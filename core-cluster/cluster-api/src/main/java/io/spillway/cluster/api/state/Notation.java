package io.spillway.cluster.api.state;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ways in which a row's fields become text. Released formats use each of them, so none may change. */
public enum Notation {
    /** A single value, such as a time or a number. */
    VALUE,
    /** Fields separated by spaces, without escapes. */
    WORDS,
    /** URL-encoded fields separated by spaces. */
    ENCODED_WORDS,
    /** Fields separated by tabs, without escapes. */
    TABS,
    /** One field on each line, without escapes. */
    LINES,
    /** One field on each line. Line feeds and percent signs are percent-encoded. */
    ESCAPED_LINES,
    /** Lines of {@code name=value}, with URL-encoded values. */
    PROPERTIES,
    /** A record in Base64-encoded CBOR. The owner supplies the mapper, which this module does not have. */
    CBOR,
    /** A record in JSON. The owner supplies the mapper. */
    JSON;

    public String join(Collection<?> fields) {
        return fields.stream().map(field -> escape(field.toString())).collect(Collectors.joining(separator()));
    }

    public List<String> split(String text) {
        return split(text, -1);
    }

    List<String> split(String text, int limit) {
        return Stream.of(text.split(separator(), limit)).map(this::unescape).toList();
    }

    /** Encodes one line of {@link #PROPERTIES}. */
    public static String property(String name, Object value) {
        return name + "=" + ENCODED_WORDS.escape(value.toString());
    }

    /** Decodes all lines of {@link #PROPERTIES}. */
    public static Map<String, String> properties(String text) {
        return text.lines().map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> ENCODED_WORDS.unescape(pair[1]), (_, last) -> last));
    }

    private String separator() {
        return switch (this) {
            case WORDS, ENCODED_WORDS -> " ";
            case TABS -> "\t";
            case LINES, ESCAPED_LINES -> "\n";
            case VALUE, PROPERTIES, CBOR, JSON -> throw new IllegalStateException(this + " has no positional fields");
        };
    }

    private String escape(String field) {
        if (this == ENCODED_WORDS) {
            return URLEncoder.encode(field, StandardCharsets.UTF_8);
        }
        return this == ESCAPED_LINES ? field.replace("%", "%25").replace("\n", "%0A") : field;
    }

    private String unescape(String field) {
        if (this == ENCODED_WORDS) {
            return URLDecoder.decode(field, StandardCharsets.UTF_8);
        }
        return this == ESCAPED_LINES ? field.replace("%0A", "\n").replace("%25", "%") : field;
    }
}
