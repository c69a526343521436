package io.spillway.functions.runtime;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
/** The arguments or the result of a host call, as application/x-www-form-urlencoded. */
final class Form {
    private final Map<String, String> fields = new LinkedHashMap<>();

    static Form parse(String text) {
        Form form = new Form();
        for (String field : text.split("&")) {
            String[] pair = field.split("=", 2);
            form.with(URLDecoder.decode(pair[0], StandardCharsets.UTF_8),
                    pair.length == 1 ? "" : URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
        }
        return form;
    }

    Form with(String name, Object value) {
        fields.put(name, value.toString());
        return this;
    }

    Form withGroup(String prefix, Map<String, String> group) {
        group.forEach((name, value) -> fields.put(prefix + name, value));
        return this;
    }

    String get(String name, String fallback) {
        return fields.getOrDefault(name, fallback);
    }

    String require(String name) {
        String value = get(name, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException("the argument " + name + " is missing");
        }
        return value;
    }

    Map<String, String> group(String prefix) {
        Map<String, String> group = new TreeMap<>();
        fields.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                group.put(name.substring(prefix.length()), value);
            }
        });
        return group;
    }

    /** Checks text that will become an HTTP header. */
    static String header(String name, String value) {
        if (!name.matches("[A-Za-z0-9_.-]{1,128}") || !value.matches("[ -~]{0,4096}")) {
            throw new IllegalArgumentException("the header " + name + " must be printable ASCII of at most 4 KiB");
        }
        return value;
    }

    byte[] bytes() {
        StringJoiner text = new StringJoiner("&");
        fields.forEach((name, value) -> text.add(URLEncoder.encode(name, StandardCharsets.UTF_8) + "="
                + URLEncoder.encode(value, StandardCharsets.UTF_8)));
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }
}
