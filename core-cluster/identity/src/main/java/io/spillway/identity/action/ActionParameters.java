package io.spillway.identity.action;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.identity.store.EntityKind;
/** The parameters of a request. It tracks which were read, so that none is accepted and ignored. */
final class ActionParameters {
    static final String NAME = "[\\w+=,.@-]";
    private static final int MAX_TAGS = 50;
    private static final String TAG = "[\\p{L}\\p{Z}\\p{N}_.:/=+@-]";

    private final Map<String, String> values;
    private final Set<String> unread;

    ActionParameters(Map<String, String> values) {
        this.values = values;
        this.unread = new TreeSet<>(values.keySet());
    }

    Optional<String> optional(String name, String pattern) throws IamException {
        unread.remove(name);
        String value = values.get(name);
        if (value != null && !Pattern.compile(pattern, Pattern.DOTALL).matcher(value).matches()) {
            throw invalid("The value of " + name + " must match " + pattern);
        }
        return Optional.ofNullable(value);
    }

    String required(String name, String pattern) throws IamException {
        return optional(name, pattern).orElseThrow(() -> invalid("The parameter " + name + " is required."));
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    String name(EntityKind kind) throws IamException {
        return required(kind.title() + "Name", NAME + "{1,128}");
    }

    String arn(String name) throws IamException {
        return required(name, "arn:[!-~]{16,2044}");
    }

    String document(String name) throws IamException {
        return required(name, "\\uFEFF?[\\t\\n\\r\\x20-\\xFF]+").replace("\uFEFF", "");
    }

    Optional<String> path(String name) throws IamException {
        return optional(name, "/|/[!-~]{1,510}/");
    }

    String pathPrefix() throws IamException {
        return optional("PathPrefix", "/[!-~]{0,511}").orElse("/");
    }

    Optional<String> description() throws IamException {
        return optional("Description", "[\\t\\n\\r\\P{C}]{0,1000}");
    }

    boolean flag(String name) throws IamException {
        return optional(name, "true|false").map(Boolean::parseBoolean).orElse(false);
    }

    int number(String name, int min, int max, int fallback) throws IamException {
        int number = optional(name, "\\d{1,9}").map(Integer::parseInt).orElse(fallback);
        if (number < min || number > max) {
            throw invalid("The value of " + name + " must be from " + min + " to " + max + ".");
        }
        return number;
    }

    /** @param field of each member, with its dot; empty for a list of texts */
    List<String> list(String name, String field, String pattern) throws IamException {
        // SDKs send an empty list as its name without a value.
        Optional<String> _ = optional(name, "");
        List<String> members = new ArrayList<>();
        for (int i = 1; has(name + ".member." + i + field); i++) {
            members.add(required(name + ".member." + i + field, pattern));
        }
        return members;
    }

    /** Adds the request's tags to these. Keys are compared without regard to case, as conditions do. */
    Map<String, String> tags(Map<String, String> existing) throws IamException {
        Map<String, String> tags = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List<String> keys = list("Tags", ".Key", "(?!(?i)aws:)" + TAG + "{1,128}");
        for (int i = 0; i < keys.size(); i++) {
            if (tags.put(keys.get(i), required("Tags.member." + (i + 1) + ".Value", TAG + "{0,256}")) != null) {
                throw invalid("The tag " + keys.get(i) + " is given twice.");
            }
        }
        existing.forEach(tags::putIfAbsent);
        ActionCall.requireAtMost(tags.size(), MAX_TAGS, "tags of one entity");
        return tags;
    }

    /** One page of a listing, in the order of a unique name without regard to case. */
    <T> Map<String, Object> page(String element, Stream<T> items, Function<T, String> name, Function<T, Object> view)
            throws IamException {
        Comparator<String> order = String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());
        String marker = optional("Marker", ".{1,1024}").orElse("");
        int size = number("MaxItems", 1, 1000, 100);
        List<T> rest = items.filter(item -> order.compare(name.apply(item), marker) > 0)
                .sorted(Comparator.comparing(name, order)).toList();
        Map<String, Object> page = new LinkedHashMap<>();
        page.put(element, rest.stream().limit(size).map(view).toList());
        page.put("IsTruncated", rest.size() > size);
        if (rest.size() > size) {
            page.put("Marker", name.apply(rest.get(size - 1)));
        }
        return page;
    }

    void requireAllRead() throws IamException {
        if (!unread.isEmpty()) {
            throw invalid("The parameter " + unread.iterator().next() + " is not supported; leave it out.");
        }
    }

    static IamException invalid(String message) {
        return new IamException(Code.VALIDATION, message);
    }
}
