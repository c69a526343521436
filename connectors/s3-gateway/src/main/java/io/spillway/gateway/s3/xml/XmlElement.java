package io.spillway.gateway.s3.xml;

import java.util.List;
import java.util.Optional;
/** An element that an {@link XmlSchema} has validated. It has either text or children. */
public record XmlElement(String name, String text, List<XmlElement> children) {
    public XmlElement {
        children = List.copyOf(children);
    }

    public List<XmlElement> all(String child) {
        return children.stream().filter(element -> element.name.equals(child)).toList();
    }

    public List<String> texts(String child) {
        return all(child).stream().map(XmlElement::text).toList();
    }

    /** Returns the first descendant along a path of names. */
    public Optional<XmlElement> find(String... path) {
        Optional<XmlElement> found = Optional.of(this);
        for (String step : path) {
            found = found.flatMap(parent -> parent.all(step).stream().findFirst());
        }
        return found;
    }

    public Optional<String> optional(String... path) {
        return find(path).map(XmlElement::text);
    }

    /** Returns the text of a descendant that the schema requires. */
    public String required(String... path) {
        return optional(path).orElseThrow();
    }

    public XmlOutput document() {
        return writeContent(XmlOutput.result(name));
    }

    public void writeTo(XmlOutput xml) {
        // Grantee is the one element of S3 that has an attribute.
        writeContent(name.equals("Grantee")
                ? xml.openTyped(name, find("URI").isPresent() ? "Group" : "CanonicalUser")
                : xml.open(name)).close();
    }

    private XmlOutput writeContent(XmlOutput xml) {
        children.forEach(child -> child.writeTo(xml));
        return xml.characters(text);
    }
}
