package io.spillway.gateway.s3.xml;

import java.util.List;
import java.util.Optional;
/** An element that an {@link XmlSchema} has validated. It has either text or children. */
public record XmlElement(String name, String text, List<XmlElement> children) {
    public XmlElement {
        children = List.copyOf(children);
    }

    public List<XmlElement> childrenNamed(String child) {
        return children.stream().filter(element -> element.name.equals(child)).toList();
    }

    public List<String> childTexts(String child) {
        return childrenNamed(child).stream().map(XmlElement::text).toList();
    }

    /** Returns the first descendant along a path of names. */
    public Optional<XmlElement> find(String... path) {
        Optional<XmlElement> found = Optional.of(this);
        for (String step : path) {
            found = found.flatMap(parent -> parent.childrenNamed(step).stream().findFirst());
        }
        return found;
    }

    public Optional<String> findText(String... path) {
        return find(path).map(XmlElement::text);
    }

    /** Returns the text of a descendant that the schema requires. */
    public String requireText(String... path) {
        return findText(path).orElseThrow();
    }

    public XmlOutput document() {
        return writeContent(XmlOutput.inS3Namespace(name));
    }

    public void writeTo(XmlOutput xml) {
        // Grantee is the one element of S3 that has an attribute.
        writeContent(name.equals("Grantee")
                ? xml.openTyped(name, find("URI").isPresent() ? "Group" : "CanonicalUser")
                : xml.open(name)).close();
    }

    private XmlOutput writeContent(XmlOutput xml) {
        children.forEach(child -> child.writeTo(xml));
        return xml.appendText(text);
    }
}
