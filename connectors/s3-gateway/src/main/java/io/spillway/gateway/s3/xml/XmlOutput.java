package io.spillway.gateway.s3.xml;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Writes an XML response into a single buffer, because escaping can make a listing's keys six times as long. */
public final class XmlOutput {
    private static final String DECLARATION = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>";
    private static final String NAMESPACE = " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"";

    private final StringBuilder text = new StringBuilder();
    private final Deque<String> open = new ArrayDeque<>();

    private XmlOutput(String prolog, String root, String attributes) {
        text.append(prolog).append('<').append(root).append(attributes).append('>');
        open.push(root);
    }

    /** A result, in S3's namespace. */
    public static XmlOutput inS3Namespace(String root) {
        return new XmlOutput(DECLARATION, root, NAMESPACE);
    }

    /** Starts a document in another service's namespace. */
    public static XmlOutput inNamespace(String namespace, String root) {
        return new XmlOutput(DECLARATION, root, " xmlns=\"" + namespace + "\"");
    }

    /** An error, which has no namespace. */
    public static XmlOutput error() {
        return withoutNamespace("Error");
    }

    /** A document without a namespace. */
    public static XmlOutput withoutNamespace(String root) {
        return new XmlOutput(DECLARATION, root, "");
    }

    public static XmlOutput html() {
        return new XmlOutput("<!DOCTYPE html>", "html", "");
    }

    public XmlOutput open(String element) {
        text.append('<').append(element).append('>');
        open.push(element);
        return this;
    }

    /** Opens an element with an {@code xsi:type}, which must be a constant. */
    public XmlOutput openTyped(String element, String type) {
        text.append('<').append(element).append(" xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\"")
                .append(type).append("\">");
        open.push(element);
        return this;
    }

    public XmlOutput close() {
        text.append("</").append(open.pop()).append('>');
        return this;
    }

    public XmlOutput element(String name, String value) {
        return open(name).appendText(value).close();
    }

    public XmlOutput element(String name, long value) {
        return element(name, Long.toString(value));
    }

    public XmlOutput element(String name, boolean value) {
        return element(name, Boolean.toString(value));
    }

    public XmlOutput element(String name, Optional<String> value) {
        return value.map(present -> element(name, present)).orElse(this);
    }

    /**
     * Writes escaped text. Like S3, it writes characters that XML 1.0 forbids as character references, so such keys are
     * readable only with {@code encoding-type=url}.
     */
    public XmlOutput appendText(String value) {
        int start = 0;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (isEscaped(c)) {
                text.append(value, start, i);
                escape(c);
                start = i + 1;
            }
        }
        text.append(value, start, value.length());
        return this;
    }

    /** Closes all open elements and returns the document. */
    public byte[] bytes() {
        while (!open.isEmpty()) {
            close();
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Estimates the length of a text after escaping. */
    public static long escapedLength(String value) {
        return value.length() + 5 * value.chars().filter(c -> isEscaped((char) c)).count();
    }

    private void escape(char c) {
        switch (c) {
            case '<' -> text.append("&lt;");
            case '>' -> text.append("&gt;");
            case '&' -> text.append("&amp;");
            default -> text.append("&#x").append(Integer.toHexString(c)).append(';');
        }
    }

    private static boolean isEscaped(char c) {
        return (c < 0x20 && c != '\t' && c != '\n') || c == '<' || c == '>' || c == '&' || c == 0x7f || c >= 0xfffe;
    }
}
