package io.spillway.policy.lifecycle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;

/** Lifecycle rules as the AWS CLI and mc print them, turned into the elements that the same rules have in XML. */
public final class LifecycleJson {

    /** The XML has six levels, and mc puts one more around them. */
    private static final int MAX_DEPTH = 10;
    private static final Map<String, String> SINGULAR = Map.of("Rules", "Rule", "Transitions", "Transition",
            "NoncurrentVersionTransitions", "NoncurrentVersionTransition", "Tags", "Tag", "Id", "ID");

    private LifecycleJson() {}

    public static boolean isJson(String text) {
        return Stream.of("{", "[", "//", "/*").anyMatch(text.stripLeading()::startsWith);
    }

    /** The body of a PutBucketLifecycleConfiguration request, and its header for the minimum object size. */
    public record Request(String xml, Optional<String> minimumSize) {}

    /** Converts the JSON to the request that the AWS CLI would send. The rules are not checked. */
    public static Request toRequest(String json) throws LifecycleException {
        Element root = root(json);
        return new Request(toXml(new Element("LifecycleConfiguration", "", root.childrenNamed("Rule"))),
                root.textOf("TransitionDefaultMinimumObjectSize"));
    }

    private static String toXml(Element element) throws LifecycleException {
        if (!element.name().matches("[A-Za-z]+")) {
            throw Element.malformed("unknown field " + element.name());
        }
        var content = new StringBuilder(
                element.text().replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace("\r", "&#13;"));
        for (Element child : element.children()) {
            content.append(toXml(child));
        }
        return "<" + element.name() + ">" + content + "</" + element.name() + ">";
    }

    /** The element that holds the rules, beside whatever else the tool wrote there. */
    static Element root(String text) throws LifecycleException {
        try (JsonParser json = JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .enable(JsonReadFeature.ALLOW_TRAILING_COMMA).enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build()
                .createParser(text)) {
            JsonToken first = json.nextToken();
            if (first == null || first.isScalarValue()) {
                throw Element.malformed("it has no Rules");
            }
            Element root = first == JsonToken.START_ARRAY
                    ? new Element("", "", read(json, "Rule", 1))
                    : read(json, "", 1).getFirst();
            if (json.nextToken() != null) {
                throw Element.malformed("more JSON follows in line " + json.currentLocation().getLineNr()
                        + "; convert the rules of one bucket at a time");
            }
            return root.child("config").or(() -> root.child("LifecycleConfiguration")).orElse(root);
        } catch (JsonProcessingException e) {
            throw Element.malformed(
                    "it is not JSON" + (e.getLocation() == null ? "" : ", in line " + e.getLocation().getLineNr())
                            + ": " + String.valueOf(e.getOriginalMessage())
                                    .replaceFirst("(?s)\\s*\\((start marker|for \\w+ starting).*|: enable `.*", ""));
        } catch (IOException e) {
            throw new UncheckedIOException("a text in memory cannot fail to be read", e);
        }
    }

    /** Returns one element for a JSON object or scalar, one per entry for an array, and none for null. */
    private static List<Element> read(JsonParser json, String name, int depth) throws IOException, LifecycleException {
        if (depth > MAX_DEPTH) {
            throw Element.malformed("it is nested deeper than " + MAX_DEPTH);
        }
        List<Element> found = new ArrayList<>();
        if (json.currentToken() == JsonToken.START_ARRAY) {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                found.addAll(read(json, name, depth + 1));
            }
            return List.copyOf(found);
        }
        if (json.currentToken() != JsonToken.START_OBJECT) {
            // Programs that know only floating-point numbers write 30.0.
            String text = json.currentToken().isNumeric() ? json.getText().replaceFirst("[.]0+$", "") : json.getText();
            return json.currentToken() == JsonToken.VALUE_NULL ? List.of() : List.of(new Element(name, text, found));
        }
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String field = json.currentName();
            json.nextToken();
            found.addAll(read(json, SINGULAR.getOrDefault(field, field), depth + 1));
        }
        return List.of(new Element(name, "", found));
    }
}
