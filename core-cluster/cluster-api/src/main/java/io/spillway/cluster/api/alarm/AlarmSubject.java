package io.spillway.cluster.api.alarm;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.name.NamespaceName;

/**
 * What an alarm concerns. {@link AlarmKind#of} makes it, and {@link #toString} is the text that users match.
 *
 * @param names the things that the kind's subject names, in its order
 * @param namespace empty for the default namespace, and for what belongs to none
 */
public record AlarmSubject(AlarmKind kind, List<String> names, String namespace) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$[0-9N]");

    public AlarmSubject {
        names = List.copyOf(names);
        if (PLACEHOLDER.matcher(kind.subjectTemplate()).results().count() != names.size()) {
            throw new IllegalArgumentException("the subject \"" + kind.subjectTemplate() + "\" does not take " + names);
        }
    }

    /** Returns whether the text of a subject is about this target, on all nodes or on one. */
    public static boolean concernsTarget(String subject, String target) {
        return subject.matches("(.* )?target " + Pattern.quote(target) + "( on node .*)?");
    }

    public AlarmSubject in(NamespaceName other) {
        return new AlarmSubject(kind, names, other.isDefault() ? "" : other.value());
    }

    String expand(String template) {
        return PLACEHOLDER.matcher(template).replaceAll(found -> Matcher.quoteReplacement(switch (found.group()) {
            case "$0" -> toString();
            case "$N" -> namespace.isEmpty() ? "" : ", namespace " + namespace;
            default -> names.get(found.group().charAt(1) - '1');
        }));
    }

    @Override
    public String toString() {
        return expand(kind.subjectTemplate() + "$N");
    }
}
