package io.spillway.cli.config;

import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.ResourcesAnswer.Differences;
import io.spillway.admin.ResourcesAnswer.ResourceChange;
import io.spillway.admin.ResourcesAnswer.SettingChange;
import io.spillway.cli.text.Paragraph;

/**
 * Prints differences with + for what is added, ~ for what changes, - for what goes, and ? for what only the appliance
 * has.
 */
final class ConfigText {
    private static final String INDENT = "    ";

    private ConfigText() {}

    static String format(Differences found) {
        StringBuilder text = new StringBuilder();
        for (ResourceChange change : found.changes()) {
            text.append("%s %s %s%n".formatted(change.created() ? "+" : change.changes() ? "~" : "?", change.kind(),
                    change.name()));
            change.settings().forEach(setting -> text.append(formatSetting(setting).indent(INDENT.length())));
            change.undeclared()
                    .forEach(key -> text
                            .append(INDENT + "? " + key + " is not in the file, and STAYS without --prune\n"));
            text.append(formatNotes(change.notes())).append(formatPolicyEffect(found, change.kind(), change.name()))
                    .append('\n');
        }
        found.removed().forEach(one -> text
                .append("- %s %s%n%s%n".formatted(one.kind(), one.name(), formatPolicyEffect(found, one.kind(),
                        one.name()))));
        found.kept().forEach(
                one -> text.append(Paragraph.of("? %s %s is not in the folder; describe it, or remove it with %s"
                        .formatted(one.kind(), one.name(), Objects.requireNonNullElse(one.removal(), "--prune")))));
        if (!found.unsetVariables().isEmpty()) {
            text.append(
                    Paragraph.of("Secrets that are neither compared nor changed, because their variables are not set: "
                            + String.join(", ", new TreeSet<>(found.unsetVariables()))));
        }
        long added = found.changes().stream().filter(ResourceChange::created).count();
        return text + (found.matches()
                ? "The appliance matches the folder.\n"
                : "Plan: %d to add, %d to change, %d to remove.%n".formatted(added,
                        found.steps() - added - found.removed().size(), found.removed().size()));
    }

    static String formatNotes(List<String> notes) {
        return notes.stream().map(note -> Paragraph.of(INDENT, note)).collect(Collectors.joining());
    }

    private static String formatPolicyEffect(Differences found, String kind, String name) {
        return kind.equals("policy")
                ? Paragraph.wrapLongLines(found.effects().getOrDefault(name, "").indent(INDENT.length()))
                : "";
    }

    private static String formatSetting(SettingChange change) {
        String before = Objects.requireNonNullElse(change.before(), "");
        String after = Objects.requireNonNullElse(change.after(), "");
        String head = (before.isEmpty() ? "+ " : after.isEmpty() ? "- " : "~ ") + change.key() + ":";
        if ((before + after).contains("\n")) {
            return head + "\n" + diffLines(before.lines().toList(), after.lines().toList()).indent(INDENT.length());
        }
        return head + " " + before + (before.isEmpty() || after.isEmpty() ? "" : " -> ") + after;
    }

    /** Returns one diff hunk, from the first line that differs to the last. */
    private static String diffLines(List<String> before, List<String> after) {
        int shorter = Math.min(before.size(), after.size());
        int head = 0;
        while (head < shorter && before.get(head).equals(after.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter && before.reversed().get(tail).equals(after.reversed().get(tail))) {
            tail++;
        }
        return Stream
                .of(before.subList(Math.max(0, head - 2), head).stream().map(line -> "  " + line),
                        before.subList(head, before.size() - tail).stream().map(line -> "- " + line),
                        after.subList(head, after.size() - tail).stream().map(line -> "+ " + line))
                .flatMap(part -> part).collect(Collectors.joining("\n"));
    }
}
