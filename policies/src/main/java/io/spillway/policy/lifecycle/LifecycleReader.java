package io.spillway.policy.lifecycle;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.policy.lifecycle.Lifecycle.Expiration;
import io.spillway.policy.lifecycle.Lifecycle.Filter;
import io.spillway.policy.lifecycle.Lifecycle.Filter.Form;
import io.spillway.policy.lifecycle.Lifecycle.LifecycleRule;
import io.spillway.policy.lifecycle.Lifecycle.NoncurrentExpiration;
import io.spillway.policy.lifecycle.Lifecycle.NoncurrentTransition;
import io.spillway.policy.lifecycle.Lifecycle.Transition;
import io.spillway.policy.lifecycle.Lifecycle.When;
import io.spillway.policy.lifecycle.LifecycleException.Kind;

/**
 * Reads a {@code LifecycleConfiguration} and refuses what S3 refuses, with S3's codes and sentences. Where Amazon's
 * reference and S3's recorded answers differ, the reference decides.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonS3/latest/API/API_PutBucketLifecycleConfiguration.html">S3 API</a>
 */
public final class LifecycleReader {
    private static final int MAX_RULES = 1000;
    private static final int MAX_ID_LENGTH = 255;
    private static final int MAX_PREFIX_BYTES = 1024;
    private static final int MAX_TAG_KEY_LENGTH = 128;
    private static final int MAX_TAG_VALUE_LENGTH = 256;
    /** The upper bound that S3 states in its error responses. */
    private static final long MAX_SIZE_FILTER = 1_099_511_627_776_000L;
    private static final Set<String> PARTS = Set.of("ObjectSizeGreaterThan", "ObjectSizeLessThan", "Prefix");
    private static final String NEWER = "NewerNoncurrentVersions";
    private static final String NONCURRENT_DAYS = "NoncurrentDays";

    private final Supplier<String> names;

    private final boolean anyClass;

    private LifecycleReader(Supplier<String> names, boolean anyClass) {
        this.anyClass = anyClass;
        this.names = names;
    }

    /** @param names gives an id to each rule without one */
    public static Lifecycle read(String document, Supplier<String> names) throws LifecycleException {
        return new LifecycleReader(names, false).read(Element.parseRoot(document));
    }

    /** Reads like {@link #read(String, Supplier)}, but lets a transition name a class that S3 does not have. */
    public static Lifecycle readWithAnyClass(String document, Supplier<String> names) throws LifecycleException {
        return readWithAnyClass(Element.parseRoot(document), names);
    }

    /** Reads the rules of another system, which may name its own tiers in place of S3's storage classes. */
    static Lifecycle readWithAnyClass(Element root, Supplier<String> names) throws LifecycleException {
        return new LifecycleReader(names, true).read(root);
    }

    private Lifecycle read(Element root) throws LifecycleException {
        // Some of Amazon's own examples use a different letter case for the root element.
        if (!root.name().equalsIgnoreCase("LifecycleConfiguration")) {
            throw Element.malformed("the root element must be LifecycleConfiguration");
        }
        root.requireOnly(Set.of(), Set.of("Rule"));
        if (root.children().isEmpty()) {
            throw invalidRequest(
                    "At least one lifecycle rule must be specified. To remove all rules, delete the configuration");
        }
        if (root.children().size() > MAX_RULES) {
            throw invalidRequest("The number of lifecycle rules must not exceed the allowed limit of " + MAX_RULES
                    + " rules. There are " + root.children().size());
        }

        List<LifecycleRule> rules = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        for (Element element : root.children()) {
            LifecycleRule rule = rule(element);
            if (!ids.add(rule.id())) {
                throw invalidArgument("Rule ID must be unique. Found same ID for more than one rule: \"" + rule.id()
                        + "\"");
            }
            rules.add(rule);
        }
        requireOneForm(rules);
        return new Lifecycle(rules);
    }

    private static void requireOneForm(List<LifecycleRule> rules) throws LifecycleException {
        if (rules.stream().map(rule -> rule.filter().form()).distinct().count() > 1) {
            throw invalidRequest(rules.getFirst().filter().form() == Form.PREFIX
                    ? "Filter element can only be used in Lifecycle V2. Write the prefix of each rule into a Filter"
                    : "Base level prefix cannot be used in Lifecycle V2, prefixes are only supported in the Filter.");
        }
    }

    private LifecycleRule rule(Element rule) throws LifecycleException {
        rule.requireOnly(Set.of("ID", "Status", "Filter", "Prefix", "Expiration", "NoncurrentVersionExpiration",
                "AbortIncompleteMultipartUpload"), Set.of("Transition", "NoncurrentVersionTransition"));
        String id = rule.textOf("ID").filter(text -> !text.isEmpty()).orElseGet(names);
        if (id.length() > MAX_ID_LENGTH) {
            throw invalidArgument("ID length should not exceed allowed limit of " + MAX_ID_LENGTH + ". That of \""
                    + id.substring(0, 32) + "...\" is " + id.length());
        }
        String status = rule.textOf("Status").orElse("");
        if (!status.equals("Enabled") && !status.equals("Disabled")) {
            throw Element.malformed("the Status of rule \"" + id + "\" must be Enabled or Disabled");
        }
        Filter filter = filter(rule, id);
        LifecycleRule read = new LifecycleRule(id, status.equals("Enabled"), filter, expiration(rule, id),
                transitions(rule, id), readNoncurrentExpiration(rule, id), readNoncurrentTransitions(rule, id),
                readAbortDays(rule, id));
        if (read.expiration().isEmpty() && read.transitions().isEmpty() && read.noncurrentExpiration().isEmpty()
                && read.noncurrentTransitions().isEmpty() && read.abortAfter().isEmpty()) {
            throw invalidRequest("At least one action needs to be specified in a rule. Rule \"" + id + "\" has none");
        }
        requireCompatibleFilter(read);
        requireOrder(read);
        return read;
    }

    private static Filter filter(Element rule, String id) throws LifecycleException {
        Optional<String> old = rule.textOf("Prefix");
        Optional<Element> filter = rule.child("Filter");
        if (old.isPresent() == filter.isPresent()) {
            throw Element.malformed("rule \"" + id + "\" needs a Filter, and no Prefix beside it");
        }
        if (filter.isEmpty()) {
            return readFilterParts(Form.PREFIX, rule, id);
        }
        Element element = filter.get();
        element.requireOnly(Stream.concat(PARTS.stream(), Stream.of("And", "Tag"))
                .collect(Collectors.toSet()), Set.of());
        if (element.children().size() > 1) {
            throw Element.malformed("the Filter of rule \"" + id + "\" has more than one part; write them into an And");
        }
        if (element.child("And").isEmpty()) {
            return readFilterParts(Form.FILTER, element, id);
        }
        Element and = element.child("And").get();
        and.requireOnly(PARTS, Set.of("Tag"));
        if (and.children().size() < 2) {
            throw Element.malformed("the And of rule \"" + id + "\" needs two parts or more");
        }
        return readFilterParts(Form.FILTER, and, id);
    }

    private static Filter readFilterParts(Form form, Element parent, String id) throws LifecycleException {
        Optional<String> prefix = parent.textOf("Prefix");
        if (prefix.orElse("").getBytes(StandardCharsets.UTF_8).length > MAX_PREFIX_BYTES) {
            throw invalidRequest("The maximum size of a prefix is " + MAX_PREFIX_BYTES + ". That of rule \"" + id
                    + "\" is longer");
        }
        Map<String, String> tags = new LinkedHashMap<>();
        for (Element tag : parent.childrenNamed("Tag")) {
            tag.requireOnly(Set.of("Key", "Value"), Set.of());
            String key = tag.textOf("Key").orElse("");
            String value = tag.textOf("Value").orElse("");
            if (key.isEmpty() || key.length() > MAX_TAG_KEY_LENGTH || value.length() > MAX_TAG_VALUE_LENGTH) {
                throw invalidRequest("The tag \"" + key + "\" of rule \"" + id + "\" is invalid: a key has 1 to "
                        + MAX_TAG_KEY_LENGTH + " characters, a value up to " + MAX_TAG_VALUE_LENGTH);
            }
            if (tags.put(key, value) != null) {
                throw invalidRequest("Duplicate Tag Keys are not allowed. Rule \"" + id + "\" has \"" + key
                        + "\" twice");
            }
        }
        Optional<Long> larger = size(parent, "ObjectSizeGreaterThan", 0, id);
        Optional<Long> smaller = size(parent, "ObjectSizeLessThan", 1, id);
        if (larger.isPresent() && smaller.isPresent() && larger.get() >= smaller.get()) {
            throw invalidRequest("'ObjectSizeLessThan' has to be a value greater than 'ObjectSizeGreaterThan'. Rule \""
                    + id
                    + "\" concerns no object");
        }
        return new Filter(form, prefix, tags, larger, smaller);
    }

    private static Optional<Long> size(Element parent, String name, int min, String id) throws LifecycleException {
        Optional<Long> size = number(parent, name);
        if (size.isPresent() && (size.get() < min || size.get() > MAX_SIZE_FILTER)) {
            throw invalidRequest("'" + name + "' should be between " + min + " and " + MAX_SIZE_FILTER + ". In rule \""
                    + id
                    + "\" it is " + size.get());
        }
        return size;
    }

    private static Optional<Expiration> expiration(Element rule, String id) throws LifecycleException {
        Optional<Element> found = rule.child("Expiration");
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Element expiration = found.get();
        expiration.requireOnly(Set.of("Days", "Date", "ExpiredObjectDeleteMarker"), Set.of());
        if (expiration.children().size() != 1) {
            throw Element.malformed("the Expiration of rule \"" + id
                    + "\" needs one of Days, Date and ExpiredObjectDeleteMarker, and no other beside it");
        }
        Optional<String> marker = expiration.textOf("ExpiredObjectDeleteMarker").map(String::strip);
        if (marker.isPresent()) {
            if (!Set.of("true", "false").contains(marker.get())) {
                throw Element.malformed("ExpiredObjectDeleteMarker of rule \"" + id + "\" is true or false");
            }
            return Optional.of(new Expiration.LoneMarkers(marker.get().equals("true")));
        }
        return Optional.of(new Expiration.Objects(when(expiration, "Expiration", 1, id)));
    }

    private static When when(Element action, String name, int min, String id) throws LifecycleException {
        Optional<String> date = action.textOf("Date");
        if (date.isPresent() == action.child("Days").isPresent()) {
            throw Element.malformed("the " + name + " of rule \"" + id + "\" needs Days or a Date, and not both");
        }
        return date.isPresent()
                ? new When.Date(midnight(date.get().strip(), id))
                : new When.Days(days(action, "Days", name, min, id));
    }

    private static Instant midnight(String text, String id) throws LifecycleException {
        Instant instant;
        try {
            instant = text.length() == 10
                    ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeException _) {
            throw Element.malformed("the Date \"" + text + "\" of rule \"" + id
                    + "\" is not written as 2027-01-31T00:00:00Z");
        }
        if (!instant.equals(instant.truncatedTo(ChronoUnit.DAYS))) {
            throw invalidArgument("'Date' must be at midnight GMT. In rule \"" + id + "\" it is " + text);
        }
        return instant;
    }

    private static int days(Element action, String name, String of, int min, String id) throws LifecycleException {
        long days = number(action, name).orElseThrow(() -> Element.malformed("the " + of + " of rule \"" + id
                + "\" needs " + name));
        if (days < min || days > Integer.MAX_VALUE) {
            throw invalidArgument("'" + name + "' for " + of + " action must be a " + (min > 0
                    ? "positive"
                    : "nonnegative")
                    + " integer. In rule \"" + id + "\" it is " + days);
        }
        return (int) days;
    }

    private static Optional<Long> number(Element parent, String name) throws LifecycleException {
        Optional<String> text = parent.textOf(name).map(String::strip);
        if (text.isPresent() && !text.get().matches("[+-]?[0-9]{1,18}")) {
            throw Element.malformed(name + " is a whole number, not \"" + text.get() + "\"");
        }
        return text.map(Long::valueOf);
    }

    private List<Transition> transitions(Element rule, String id) throws LifecycleException {
        List<Transition> transitions = new ArrayList<>();
        for (Element transition : rule.childrenNamed("Transition")) {
            transition.requireOnly(Set.of("Days", "Date", "StorageClass"), Set.of());
            transitions.add(new Transition(when(transition, "Transition", 0, id), storageClass(transition, id)));
        }
        requireDistinct(transitions.stream().map(Transition::storageClass).toList(), "Transition", id);
        return transitions;
    }

    private String storageClass(Element transition, String id) throws LifecycleException {
        String name = transition.textOf("StorageClass").map(String::strip).orElse("");
        if (anyClass ? !name.matches("[A-Za-z0-9][A-Za-z0-9_+-]{0,127}") : !Lifecycle.STORAGE_CLASSES.contains(name)) {
            throw Element.malformed("the StorageClass of a " + transition.name() + " is one of "
                    + String.join(", ", Lifecycle.STORAGE_CLASSES) + "; in rule \"" + id + "\" it is \"" + name
                    + "\"");
        }
        return name;
    }

    private static void requireDistinct(List<String> classes, String action, String id) throws LifecycleException {
        if (classes.stream().distinct().count() < classes.size()) {
            throw invalidArgument("'StorageClass' must be different for '" + action
                    + "' actions in same 'Rule'. See rule \""
                    + id + "\"");
        }
    }

    private static Optional<NoncurrentExpiration> readNoncurrentExpiration(Element rule, String id)
            throws LifecycleException {
        Optional<Element> found = rule.child("NoncurrentVersionExpiration");
        if (found.isEmpty()) {
            return Optional.empty();
        }
        found.get().requireOnly(Set.of(NONCURRENT_DAYS, NEWER), Set.of());
        return Optional.of(new NoncurrentExpiration(days(found.get(), NONCURRENT_DAYS, found.get().name(), 1, id),
                readNewerVersions(
                        rule, found.get(), id)));
    }

    private List<NoncurrentTransition> readNoncurrentTransitions(Element rule, String id) throws LifecycleException {
        List<NoncurrentTransition> transitions = new ArrayList<>();
        for (Element transition : rule.childrenNamed("NoncurrentVersionTransition")) {
            transition.requireOnly(Set.of(NONCURRENT_DAYS, NEWER, "StorageClass"), Set.of());
            transitions.add(new NoncurrentTransition(days(transition, NONCURRENT_DAYS, transition.name(), 0, id),
                    readNewerVersions(rule, transition, id), storageClass(transition, id)));
        }
        requireDistinct(transitions.stream().map(NoncurrentTransition::storageClass).toList(),
                "NoncurrentVersionTransition", id);
        return transitions;
    }

    /** Amazon documents a maximum of 100 newer versions, but S3 accepts more. */
    private static int readNewerVersions(Element rule, Element action, String id) throws LifecycleException {
        if (action.child(NEWER).isEmpty()) {
            return 0;
        }
        if (rule.child("Filter").isEmpty()) {
            throw invalidRequest(NEWER + " element can only be used in Lifecycle V2. Write the prefix of rule \"" + id
                    + "\" into a Filter");
        }
        return days(action, NEWER, action.name(), 1, id);
    }

    private static Optional<Integer> readAbortDays(Element rule, String id) throws LifecycleException {
        Optional<Element> found = rule.child("AbortIncompleteMultipartUpload");
        if (found.isEmpty()) {
            return Optional.empty();
        }
        found.get().requireOnly(Set.of("DaysAfterInitiation"), Set.of());
        return Optional.of(days(found.get(), "DaysAfterInitiation", found.get().name(), 1, id));
    }

    /** Uploads and delete markers have neither tags nor a size. */
    private static void requireCompatibleFilter(LifecycleRule rule) throws LifecycleException {
        Optional<String> action = rule.abortAfter().isPresent()
                ? Optional.of("AbortIncompleteMultipartUpload")
                : rule.expiration().filter(Expiration.LoneMarkers.class::isInstance)
                        .map(_ -> "ExpiredObjectDeleteMarker");
        if (action.isPresent() && !rule.filter().tags().isEmpty()) {
            throw invalidRequest(action.get()
                    + " cannot be specified with Tags. Write it into a rule of its own, not into \""
                    + rule.id() + "\"");
        }
        if (action.isPresent() && rule.filter().hasSize()) {
            throw invalidRequest(action.get()
                    + " cannot be specified with Object Size. Write it into a rule of its own, not"
                    + " into \"" + rule.id() + "\"");
        }
    }

    /** Requires expiration to come after transitions, and a rule to use either days or dates. */
    private static void requireOrder(LifecycleRule rule) throws LifecycleException {
        Optional<When> expires = rule.expiration().filter(Expiration.Objects.class::isInstance)
                .map(expiration -> ((Expiration.Objects) expiration).when());
        List<When> moves = rule.transitions().stream().map(Transition::when).toList();
        if (Stream.concat(expires.stream(), moves.stream()).map(Object::getClass).distinct().count() > 1) {
            throw invalidRequest("Found mixed 'Date' and 'Days' based " + (expires.isPresent() ? "Expiration and " : "")
                    + "Transition actions in lifecycle rule \"" + rule.id() + "\"; write two rules");
        }
        for (When move : moves) {
            if (expires.isPresent() && !isLater(expires.get(), move)) {
                String unit = move instanceof When.Days ? "Days" : "Date";
                throw invalidArgument("'" + unit + "' in the Expiration action must be greater than '" + unit
                        + "' in the Transition action. In rule \"" + rule.id() + "\" it is not");
            }
        }
        int last = rule.noncurrentTransitions().stream().mapToInt(NoncurrentTransition::days).max().orElse(-1);
        if (rule.noncurrentExpiration().isPresent() && rule.noncurrentExpiration().get().days() <= last) {
            throw invalidArgument("'NoncurrentDays' in the NoncurrentVersionExpiration action must be greater than"
                    + " 'NoncurrentDays' in the NoncurrentVersionTransition action. In rule \"" + rule.id()
                    + "\" it is not");
        }
    }

    private static boolean isLater(When one, When other) {
        return switch (one) {
            case When.Days(int days) -> other instanceof When.Days(int before) && days > before;
            case When.Date(Instant date) -> other instanceof When.Date(Instant before) && date.isAfter(before);
        };
    }

    private static LifecycleException invalidArgument(String message) {
        return new LifecycleException(Kind.INVALID_ARGUMENT, message);
    }

    private static LifecycleException invalidRequest(String message) {
        return new LifecycleException(Kind.INVALID_REQUEST, message);
    }
}
