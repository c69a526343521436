package io.spillway.mount.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

import static java.nio.charset.StandardCharsets.UTF_8;
/** An element of a response. */
record Xml(String name, String text, List<Xml> children) {
    static final Xml EMPTY = new Xml("", "", List.of());

    static Xml parse(InputStream body) throws IOException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
        try {
            XMLStreamReader reader = factory.createXMLStreamReader(new ByteArrayInputStream(body.readAllBytes()));
            reader.nextTag();
            return element(reader);
        } catch (XMLStreamException e) {
            throw new IOException("the response is not XML; check that the endpoint is the S3 port", e);
        }
    }

    private static Xml element(XMLStreamReader reader) throws XMLStreamException {
        String name = reader.getLocalName();
        String text = "";
        List<Xml> children = new ArrayList<>();
        while (reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.isStartElement()) {
                children.add(element(reader));
            } else if (reader.isCharacters()) {
                text = text.isEmpty() ? reader.getText() : text + reader.getText();
            }
        }
        return new Xml(name, text, children);
    }

    /** The first child of this name, or {@link #EMPTY}. */
    Xml child(String wanted) {
        for (Xml child : children) {
            if (child.name.equals(wanted)) {
                return child;
            }
        }
        return EMPTY;
    }

    boolean has(String child) {
        return !child(child).name.isEmpty();
    }

    String text(String child) {
        return child(child).text;
    }

    String decoded(String child) {
        return URLDecoder.decode(text(child), UTF_8);
    }
}
