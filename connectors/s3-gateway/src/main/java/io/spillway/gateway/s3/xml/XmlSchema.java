package io.spillway.gateway.s3.xml;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.gateway.s3.error.S3Exception;
/**
 * The grammar of a configuration document, one rule per line, the root first. {@code Parent: A B? C* D+} lists
 * children, in any order, with the quantifiers of a DTD. {@code Leaf = regex} restricts a text. An element without a
 * rule holds any text.
 */
public final class XmlSchema {
    /** XML 1.1 can carry these characters, but the stored form is XML 1.0. */
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0b\\x0c\\x0e-\\x1f]");

    private final SequencedMap<String, List<Child>> parents = new LinkedHashMap<>();
    private final Map<String, Pattern> leafPatterns = new HashMap<>();

    private record Child(String name, boolean optional, boolean repeated) {
        static Child parse(String term) {
            return new Child(term.replaceFirst("[?*+]", ""), term.matches(".*[?*]"), term.matches(".*[+*]"));
        }
    }

    public XmlSchema(String grammar) {
        for (String rule : grammar.lines().toList()) {
            String[] sides = rule.split(" = |: ?", 2);
            if (rule.contains(" = ")) {
                leafPatterns.put(sides[0], Pattern.compile(sides[1]));
            } else {
                parents.put(sides[0],
                        Stream.of(sides[1].split(" ")).filter(term -> !term.isEmpty()).map(Child::parse).toList());
            }
        }
    }

    /** @throws S3Exception MalformedXML if the document breaks a rule */
    public XmlElement parse(byte[] document) throws S3Exception {
        return read(XmlInput.open(document, parents.firstEntry().getKey()));
    }

    private XmlElement read(XmlInput xml) throws S3Exception {
        String name = xml.name();
        List<Child> allowed = parents.get(name);
        if (allowed == null) {
            return validateLeaf(name, xml.text());
        }
        List<XmlElement> children = new ArrayList<>();
        while (xml.nextChild()) {
            if (allowed.stream().noneMatch(child -> child.name.equals(xml.name()))) {
                throw XmlInput.malformed("unknown element " + xml.name() + " in " + name);
            }
            children.add(read(xml));
        }
        XmlElement element = new XmlElement(name, "", children);
        for (Child child : allowed) {
            int count = element.childrenNamed(child.name).size();
            if ((count == 0 && !child.optional) || (count > 1 && !child.repeated)) {
                throw XmlInput.malformed(name + (count == 0 ? " lacks " : " repeats ") + child.name);
            }
        }
        return element;
    }

    private XmlElement validateLeaf(String name, String text) throws S3Exception {
        Pattern values = leafPatterns.get(name);
        if (values != null && !values.matcher(text).matches()) {
            throw XmlInput.malformed(name + " must match " + values);
        }
        if (CONTROL.matcher(text).find()) {
            throw XmlInput.malformed(name + " contains a control character");
        }
        return new XmlElement(name, text, List.of());
    }
}
