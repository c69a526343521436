package io.spillway.appliance.configuration;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

import io.spillway.admin.ConfigurationAnswer;
import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.policy.language.Suggestion;

/** The supplied configuration values. Later values override earlier ones, and unknown keys are rejected. */
final class Settings {
    /** The keys of earlier releases, each with its remedy. The package's check-format.sh refuses the same keys. */
    static final Map<String, String> REMOVED_KEYS = Map.of(
            "store.kept-changes", "rename it to store.max-change-backlog",
            "store.longest-retention", "rename it to store.max-retention",
            "store.readers-grace", "delete it",
            "tier.beside-clients", "rename it to tier.busy-rate-limit",
            "tier.longest-upload", "rename it to tier.max-upload-time");

    private final SequencedMap<String, Setting> givenSettings = new LinkedHashMap<>();

    Settings(Collection<Setting> inOrder) throws ConfigurationException {
        for (Setting setting : inOrder) {
            if (REMOVED_KEYS.containsKey(setting.key())) {
                throw new ConfigurationException(setting.origin() + ": the key " + setting.key() + " was removed; "
                        + REMOVED_KEYS.get(setting.key()));
            }
            if (Keys.ALL.stream().noneMatch(key -> key.matchesName(setting.key()))) {
                throw new ConfigurationException(describeUnknownKey(setting));
            }
            givenSettings.put(setting.key(), setting);
        }
    }

    <T> T get(Key<T> key) throws ConfigurationException {
        Setting setting = givenSettings.getOrDefault(key.name(),
                new Setting(key.name(), key.defaultValue(), "the default"));
        if (setting.values().size() != 1) {
            throw new ConfigurationException(
                    setting.origin() + ": " + key.name() + " takes one value, not a list of "
                            + setting.values().size());
        }
        return read(key, setting, setting.values().getFirst());
    }

    <T> List<T> list(Key<T> key) throws ConfigurationException {
        Setting setting = givenSettings.get(key.name());
        if (setting == null) {
            return List.of();
        }
        List<T> values = new ArrayList<>();
        for (String value : setting.values().stream().flatMap(text -> Stream.of(text.split(","))).toList()) {
            values.add(read(key, setting, value.strip()));
        }
        return List.copyOf(values);
    }

    /** Returns the values of a key family, indexed by the NAME part of each key. */
    <T> SequencedMap<String, T> valuesByKeySuffix(Key<T> key) throws ConfigurationException {
        SequencedMap<String, T> values = new LinkedHashMap<>();
        for (Map.Entry<String, Setting> entry : givenSettings.entrySet()) {
            if (key.matchesName(entry.getKey())) {
                Setting setting = entry.getValue();
                values.put(entry.getKey().substring(key.prefix().length()),
                        read(key, setting, String.join(",", setting.values())));
            }
        }
        return values;
    }

    /**
     * Every key in the order of the table; a family has an entry for each of its keys that was given, or its default.
     */
    List<ConfigurationAnswer.Setting> all() {
        List<ConfigurationAnswer.Setting> all = new ArrayList<>();
        for (Key<?> key : Keys.ALL) {
            List<Setting> set = givenSettings.values().stream().filter(setting -> key.matchesName(setting.key()))
                    .toList();
            if (set.isEmpty()) {
                all.add(new ConfigurationAnswer.Setting(key.name(), key.defaultValue(), "", key.defaultValue(),
                        key.description()));
            }
            set.forEach(setting -> all.add(new ConfigurationAnswer.Setting(setting.key(),
                    String.join(", ", setting.values()), setting.origin(), key.defaultValue(), key.description())));
        }
        return all;
    }

    private static <T> T read(Key<T> key, Setting setting, String text) throws ConfigurationException {
        try {
            return key.type().reader().apply(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    "%s: %s is \"%s\"; %s".formatted(setting.origin(), setting.key(), text, e.getMessage()), e);
        }
    }

    private static String describeUnknownKey(Setting setting) {
        Optional<String> meant = Suggestion.nearest(setting.key(), Keys.ALL.stream().map(Key::name).toList());
        return "%s: there is no key %s%s; docs/reference/configuration.md lists all".formatted(setting.origin(),
                setting.key(),
                meant.map(key -> " (did you mean " + key + "?)").orElse(""));
    }

    /**
     * A value as it was given.
     *
     * @param origin where, for messages: {@code spillway.yaml line 3}, {@code --set}, {@code --s3}
     */
    record Setting(String key, List<String> values, String origin) {
        Setting {
            values = List.copyOf(values);
        }

        Setting(String key, String value, String origin) {
            this(key, List.of(value), origin);
        }
    }
}
