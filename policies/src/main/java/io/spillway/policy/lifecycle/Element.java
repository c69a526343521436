package io.spillway.policy.lifecycle;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

import io.spillway.policy.lifecycle.LifecycleException.Kind;

/** Holds one element of a small document, with its text and children. Names omit their XML namespaces. */
record Element(String name, String text, List<Element> children) {
    /** No lifecycle configuration nests deeper than six. */
    private static final int MAX_DEPTH = 8;

    /** The prefix of S3's MalformedXML message. */
    static final String MALFORMED = "The XML you provided was not well-formed or did not validate against our"
            + " published schema: ";

    Element {
        children = List.copyOf(children);
    }

    static Element parseRoot(String document) throws LifecycleException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        // A DTD could refer to local files.
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        try {
            XMLStreamReader xml = factory.createXMLStreamReader(new StringReader(document.strip()));
            while (xml.next() != XMLStreamReader.START_ELEMENT) {
                if (xml.getEventType() == XMLStreamReader.DTD) {
                    throw malformed("a document type is not accepted");
                }
            }
            Element root = read(xml, 1);
            while (xml.hasNext()) {
                xml.next();
            }
            return root;
        } catch (XMLStreamException e) {
            throw malformed("it is not XML: " + String.join(" ", String.valueOf(e.getMessage()).lines().toList()));
        }
    }

    private static Element read(XMLStreamReader xml, int depth) throws XMLStreamException, LifecycleException {
        if (depth > MAX_DEPTH) {
            throw malformed("it is nested deeper than " + MAX_DEPTH);
        }
        String name = xml.getLocalName();
        StringBuilder text = new StringBuilder();
        List<Element> children = new ArrayList<>();
        for (int event = xml.next(); event != XMLStreamReader.END_ELEMENT; event = xml.next()) {
            switch (event) {
                case XMLStreamReader.START_ELEMENT -> children.add(read(xml, depth + 1));
                case XMLStreamReader.CHARACTERS, XMLStreamReader.CDATA, XMLStreamReader.SPACE -> text.append(xml
                        .getText());
                case XMLStreamReader.ENTITY_REFERENCE -> throw malformed("an entity is not accepted");
                default -> {
                    // Comments and processing instructions are ignored.
                }
            }
        }
        return new Element(name, text.toString(), children);
    }

    static LifecycleException malformed(String reason) {
        return new LifecycleException(Kind.MALFORMED_XML, MALFORMED + reason);
    }

    /** Refuses children of other names, and a second one of a name that comes once. */
    void requireOnly(Set<String> once, Set<String> repeatable) throws LifecycleException {
        if (!text.isBlank()) {
            throw malformed("there is text where " + name + " has its elements");
        }
        List<String> seen = new ArrayList<>();
        for (Element child : children) {
            if (!once.contains(child.name) && !repeatable.contains(child.name)) {
                throw malformed("unknown element " + child.name + " in " + name);
            }
            if (once.contains(child.name) && seen.contains(child.name)) {
                throw malformed("there is more than one " + child.name + " in " + name);
            }
            seen.add(child.name);
        }
    }

    Optional<Element> child(String wanted) {
        return children.stream().filter(child -> child.name.equals(wanted)).findFirst();
    }

    List<Element> childrenNamed(String wanted) {
        return children.stream().filter(child -> child.name.equals(wanted)).toList();
    }

    Optional<String> textOf(String wanted) throws LifecycleException {
        Optional<Element> child = child(wanted);
        if (child.isPresent() && !child.get().children.isEmpty()) {
            throw malformed("the element " + wanted + " holds more than text");
        }
        return child.map(Element::text);
    }
}
