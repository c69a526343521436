package io.spillway.policy.lifecycle;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;

/**
 * Lifecycle rules from a file: XML or JSON, of S3 or of MinIO. MinIO takes forms that S3 refuses, and these are brought
 * into S3's form first, so that one reader checks all.
 *
 * @param leftOut actions of MinIO that S3 does not have
 */
record ExportedLifecycle(Lifecycle lifecycle, SmallObjects small, List<String> leftOut) {

    private static final Set<String> MINIO_ONLY_ACTIONS = Set.of("DelMarkerExpiration", "AllVersionsExpiration",
            "ExpiredObjectAllVersions");
    private static final String MARKERS = "ExpiredObjectDeleteMarker";

    static ExportedLifecycle read(String document) throws LifecycleException {
        String text = document.startsWith("\ufeff") ? document.substring(1) : document;
        if (!LifecycleJson.isJson(text) && !text.stripLeading().startsWith("<")) {
            throw Element
                    .malformed(text.isBlank() ? "it is empty" : "it is not XML and not JSON, which begin with < and {");
        }
        Element root = LifecycleJson.isJson(text) ? LifecycleJson.root(text) : Element.parseRoot(text);
        if (root.childrenNamed("Rule").isEmpty()) {
            throw Element.malformed(
                    LifecycleJson.isJson(text) ? "it has no Rules" : "it has no Rule in a LifecycleConfiguration");
        }
        List<String> leftOut = new ArrayList<>();
        List<Element> rules = new ArrayList<>();
        for (Element rule : root.childrenNamed("Rule")) {
            rules.addAll(toS3Form(rule, leftOut));
        }
        int[] unnamed = {0};
        Lifecycle lifecycle = rules.isEmpty()
                ? new Lifecycle(List.of())
                : LifecycleReader.readWithAnyClass(new Element("LifecycleConfiguration", "", rules),
                        () -> "unnamed " + ++unnamed[0]);
        return new ExportedLifecycle(lifecycle,
                root.textOf("TransitionDefaultMinimumObjectSize").flatMap(SmallObjects::of).orElse(SmallObjects.STAY),
                leftOut);
    }

    private static List<Element> toS3Form(Element rule, List<String> leftOut) throws LifecycleException {
        String id = rule.textOf("ID").orElse("");
        List<Element> common = new ArrayList<>(rule.childrenNamed("Status"));
        common.add(filter(rule));
        List<Element> actions = new ArrayList<>();
        List<Element> rules = new ArrayList<>();
        int before = leftOut.size();
        for (Element part : rule.children()) {
            Stream.concat(Stream.of(part), part.children().stream())
                    .filter(one -> MINIO_ONLY_ACTIONS.contains(one.name()) && !one.text().equals("false"))
                    .forEach(one -> leftOut.add("rule \"" + id + "\" has MinIO's " + one.name()));
            if (Set.of("ID", "Status", "Filter", "Prefix").contains(part.name())
                    || MINIO_ONLY_ACTIONS.contains(part.name())) {
                continue;
            }
            List<Element> values = new ArrayList<>(part.children());
            values.removeIf(value -> MINIO_ONLY_ACTIONS.contains(value.name()));
            if (part.name().equals("Expiration") && values.size() > 1
                    && values.removeAll(part.childrenNamed(MARKERS))) {
                rules.add(rule(id.isEmpty() ? id : id + ", markers", common,
                        List.of(new Element("Expiration", "", part.childrenNamed(MARKERS)))));
            }
            if (part.name().endsWith("Transition") && values.size() == 1 && part.child("StorageClass").isPresent()) {
                // mc leaves 0 days out.
                values.add(new Element(part.name().equals("Transition") ? "Days" : "NoncurrentDays", "0", List.of()));
            }
            if (values.size() == 1 && part.child("NewerNoncurrentVersions").isPresent()) {
                values.add(new Element("NoncurrentDays", "1", List.of()));
                leftOut.add("rule \"" + id + "\" deletes surplus versions at once, and here after a day");
            }
            actions.add(new Element(part.name(), part.text(), values));
        }
        if (!actions.isEmpty() || leftOut.size() == before) {
            rules.addFirst(rule(id, common, actions));
        }
        return rules;
    }

    private static Element rule(String id, List<Element> common, List<Element> actions) {
        return new Element("Rule", "", Stream.of(List.of(new Element("ID", id, List.of())), common, actions)
                .flatMap(List::stream).toList());
    }

    /** Gathers all of a rule's conditions into one Filter, dropping empty prefixes and tags. */
    private static Element filter(Element rule) throws LifecycleException {
        for (Element filter : rule.childrenNamed("Filter")) {
            if (!filter.text().isBlank() || filter.childrenNamed("And").stream().anyMatch(and -> !and.text()
                    .isBlank())) {
                throw Element.malformed("there is text where Filter has its elements");
            }
        }
        List<Element> parts = Stream.concat(rule.childrenNamed("Prefix").stream(),
                rule.childrenNamed("Filter").stream().flatMap(filter -> filter.children().stream()))
                .flatMap(part -> part.name().equals("And") ? part.children().stream() : Stream.of(part))
                .filter(part -> !(Set.of("Prefix", "Tag").contains(part.name()) && part.text().isEmpty()
                        && part.children().isEmpty()))
                .toList();
        return new Element("Filter", "", parts.size() > 1 ? List.of(new Element("And", "", parts)) : parts);
    }
}
