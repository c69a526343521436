package io.spillway.policy.yaml;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.spillway.policy.TimeText;
import io.spillway.policy.language.Suggestion;
import io.spillway.policy.yaml.Yaml.Position;

/** Reads the entries of a YAML mapping by name. An invalid entry is reported as a problem, and read as empty. */
public final class Fields {
    /** The {@code apiVersion} that every user-written file declares. */
    private static final String VERSION = "spillway/v1";

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,9}) ?(B|KB|MB|GB|TB|KiB|MiB|GiB|TiB)");
    private static final Map<String, Long> UNITS = Map.of("B", 1L, "KB", 1_000L, "MB", 1_000_000L, "GB",
            1_000_000_000L, "TB", 1_000_000_000_000L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30, "TiB",
            1L << 40);
    private static final String SIZE_REMEDY = "write a size such as 128KiB";
    private static final String INSTANT_REMEDY = "write a day, as in 2026-12-24, or 2026-12-24T18:00:00Z";

    private final String what;
    private final Position at;
    private final Map<String, Yaml.Entry> entries;
    private final Problems problems;

    private Fields(String what, Yaml.Mapping mapping, Problems problems) {
        this.what = what;
        this.at = mapping.at();
        this.problems = problems;
        this.entries = mapping.entries().stream().collect(Collectors.toMap(Yaml.Entry::key, entry -> entry, (a, _) -> a,
                LinkedHashMap::new));
    }

    /**
     * The entries of a mapping that must have no others.
     *
     * @param what how to call the mapping in a problem
     * @param known the keys of this version
     * @param reserved the keys of later versions
     */
    public static Optional<Fields> of(String what, Yaml node, Set<String> known, Set<String> reserved,
            Problems problems) {
        if (!(node instanceof Yaml.Mapping mapping)) {
            problems.add(node.at(), what + " has to be a mapping, this is " + node.kind(), "write \"key: value\" with "
                    + known.stream().sorted().collect(Collectors.joining(", ")));
            return Optional.empty();
        }
        Fields fields = new Fields(what, mapping, problems);
        fields.rejectUnknownKeys(known, reserved);
        return Optional.of(fields);
    }

    private void rejectUnknownKeys(Set<String> known, Set<String> reserved) {
        entries.values().stream().filter(entry -> !known.contains(entry.key())).forEach(entry -> {
            if (reserved.contains(entry.key())) {
                problems.add(entry.at(), "\"" + entry.key() + "\" is not in this version of Spillway",
                        "leave it out; the policy guide lists what this version knows");
            } else {
                problems.add(entry.at(), "unknown key \"" + entry.key() + "\" in " + what,
                        Suggestion.remedyFor(entry.key(),
                                known));
            }
        });
    }

    /** Reports a problem unless the file declares a supported {@code apiVersion}. */
    public void requireVersion() {
        String remedy = "write \"apiVersion: " + VERSION + "\"";
        requiredText("apiVersion", remedy).filter(version -> !version.text().equals(VERSION)).ifPresent(
                version -> problems.add(version.at(), "apiVersion \"" + version.text()
                        + "\" is not known to this version of Spillway", remedy));
    }

    public Position at() {
        return at;
    }

    /** Returns the position of the entry's key, or of the mapping if the entry is absent. */
    public Position at(String key) {
        Yaml.Entry entry = entries.get(key);
        return entry == null ? at : entry.at();
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public boolean has(String key) {
        return entries.containsKey(key);
    }

    public Optional<Yaml> optional(String key) {
        return Optional.ofNullable(entries.get(key)).map(Yaml.Entry::value);
    }

    public Optional<Yaml> required(String key, String remedy) {
        if (!has(key)) {
            problems.add(at, what + " has no \"" + key + "\"", remedy);
        }
        return optional(key);
    }

    public Optional<Yaml.Scalar> requiredText(String key, String remedy) {
        return required(key, remedy).flatMap(node -> text("\"" + key + "\"", node, remedy));
    }

    public Optional<Yaml.Scalar> optionalText(String key, String remedy) {
        return optional(key).flatMap(node -> text("\"" + key + "\"", node, remedy));
    }

    /** A required number of bytes. */
    public Optional<Long> size(String key) {
        return requiredText(key, SIZE_REMEDY).flatMap(written -> {
            Optional<Long> size = parseBytes(written.text());
            if (size.isEmpty()) {
                problems.add(written.at(), "\"" + written.text() + "\" is not a size", SIZE_REMEDY);
            }
            return size;
        });
    }

    /** The number of bytes that a text such as {@code 128 KiB} says. */
    public static Optional<Long> parseBytes(String text) {
        Matcher size = SIZE.matcher(text);
        return size.matches()
                ? Optional.ofNullable(UNITS.get(size.group(2)))
                        .filter(unit -> Long.parseLong(size.group(1)) <= Long.MAX_VALUE / unit)
                        .map(unit -> unit * Long.parseLong(size.group(1)))
                : Optional.empty();
    }

    /** A required instant, or a day, which stands for its midnight in UTC. */
    public Optional<Instant> instant(String key) {
        return requiredText(key, INSTANT_REMEDY).flatMap(this::instant);
    }

    public Optional<Instant> instant(Yaml.Scalar written) {
        Optional<Instant> time = TimeText.parse(written.text(), ZonedDateTime.now(ZoneOffset.UTC));
        if (time.isEmpty()) {
            problems.add(written.at(), "\"" + written.text() + "\" is not a valid time", INSTANT_REMEDY);
        }
        return time;
    }

    public Optional<List<Yaml>> requiredList(String key, String remedy) {
        return required(key, remedy).flatMap(node -> {
            if (node instanceof Yaml.Sequence(_, List<Yaml> items) && !items.isEmpty()) {
                return Optional.of(items);
            }
            problems.add(node.at(), "\"" + key + "\" has to be a list with at least one entry", remedy);
            return Optional.empty();
        });
    }

    public Optional<Yaml.Scalar> text(String name, Yaml node, String remedy) {
        if (node instanceof Yaml.Scalar scalar && !scalar.empty() && !scalar.text().isBlank()) {
            return Optional.of(scalar);
        }
        problems.add(node.at(), name + " has to be a text, this is " + (node instanceof Yaml.Scalar
                ? "nothing"
                : node.kind()), remedy);
        return Optional.empty();
    }
}
