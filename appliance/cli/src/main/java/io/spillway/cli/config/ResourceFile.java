package io.spillway.cli.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.ResourceType;
import io.spillway.admin.ResourcesAnswer.DeclaredResource;
import io.spillway.admin.ResourcesAnswer.SettingProblem;
import io.spillway.cli.tiering.PolicyCommand;
import io.spillway.cli.tiering.RecoveryKeyFile;
import io.spillway.policy.yaml.LookalikeCharacters;
import io.spillway.policy.yaml.Yaml;
import io.spillway.policy.yaml.YamlReader;
import io.spillway.policy.yaml.YamlReader.MalformedYamlException;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * The file of one resource: a policy's own text, or flat YAML.
 *
 * @param lines the line number of each key
 */
public record ResourceFile(ResourceType type, String name, Path path, Map<String, String> settings,
        Map<String, Reference> secrets, Map<String, Integer> lines) {
    static final String HEADER = "apiVersion: spillway/v1\n";
    private static final String VERSION_KEY = "apiVersion";

    /** A reference to a secret in an environment variable ({@code env}) or a {@code file}. */
    public record Reference(String source, String name) {}

    static ResourceFile read(ResourceType type, String name, Path path) throws RefusedException {
        String text = PolicyCommand.readText(path, "configuration file");
        var file = new ResourceFile(type, name, path, new TreeMap<>(), new TreeMap<>(), new HashMap<>());
        if (type == ResourceType.POLICY) {
            file.settings.put(ResourceType.POLICY_TEXT, text.replace("\r\n", "\n"));
            return file;
        }
        try {
            if (!text.contains(VERSION_KEY) || !(YamlReader.read(text) instanceof Yaml.Mapping root)) {
                throw file.errorAt(1, "begin the file with \"" + HEADER.strip()
                        + "\", then write a line \"key: value\" for each setting");
            }
            for (Yaml.Entry entry : root.entries()) {
                file.add(entry);
            }
        } catch (MalformedYamlException e) {
            // The error omits the line itself, which may hold a secret.
            throw file.errorAt(e.position().line(), (e.getMessage() + "; " + e.remedy())
                    .replace("policies", "these files").replace("one policy", "one " + type));
        }
        if (!HEADER.equals(VERSION_KEY + ": " + file.settings.remove(VERSION_KEY) + "\n")) {
            throw file.errorAt(file.lines.getOrDefault(VERSION_KEY, 1), "write \"" + HEADER.strip() + "\"");
        }
        return file;
    }

    private void add(Yaml.Entry entry) throws RefusedException {
        lines.put(entry.key(), entry.at().line());
        switch (entry.value()) {
            case Yaml.Scalar value -> settings.put(entry.key(), scalar(entry, value));
            case Yaml.Sequence(_, List<Yaml> items) -> {
                StringJoiner list = new StringJoiner(", ").setEmptyValue("none");
                for (Yaml item : items) {
                    list.add(scalar(entry, item));
                }
                settings.put(entry.key(), list.toString());
            }
            case Yaml.Mapping(_, List<Yaml.Entry> parts) -> {
                if (parts.size() != 1 || !parts.getFirst().key().matches("env|file")) {
                    throw errorAt(entry.at().line(), entry.key()
                            + ": write a text, an XML or JSON document below \"|\","
                            + " or for a secret { env: VARIABLE } or { file: PATH }");
                }
                var reference = new Reference(parts.getFirst().key(), scalar(entry, parts.getFirst().value()));
                // The value may be the secret itself, so the error omits it.
                if (reference.source.equals("env")
                        ? !reference.name.matches("[A-Za-z_]\\w*")
                        : reference.name.matches("(?s).*(://|\n).*")) {
                    throw errorAt(entry.at().line(),
                            entry.key() + ": write the name of a variable or the path of a file, not its content");
                }
                secrets.put(entry.key(), reference);
            }
        }
    }

    private String scalar(Yaml.Entry entry, Yaml node) throws RefusedException {
        if (!(node instanceof Yaml.Scalar scalar) || scalar.empty()) {
            throw errorAt(entry.at().line(),
                    entry.key() + ": this is " + node.kind() + "; write a value, or leave the key out");
        }
        Optional<String> odd = LookalikeCharacters.findAtEnds(entry.key())
                .or(() -> LookalikeCharacters.findAtEnds(scalar.text().strip()));
        if (odd.isPresent()) {
            throw errorAt(entry.at().line(), "the line has " + odd.get());
        }
        return scalar.text();
    }

    /** The values of the secrets. A variable that is unset or empty is left out; a file must be readable. */
    public Map<String, String> resolveSecrets(Path folder, Map<String, String> environment) throws RefusedException {
        Map<String, String> values = new TreeMap<>();
        for (Map.Entry<String, Reference> secret : secrets.entrySet()) {
            Reference at = secret.getValue();
            try {
                if (at.source.equals("file")) {
                    if (secret.getKey().equals("recovery-key")) {
                        RecoveryKeyFile.requireStoredApart(folder.resolve(at.name));
                    }
                    values.put(secret.getKey(),
                            PolicyCommand.readText(folder.resolve(at.name), "secret file").replaceFirst("[\r\n]+$",
                                    ""));
                } else if (!environment.getOrDefault(at.name, "").isEmpty()) {
                    values.put(secret.getKey(), environment.getOrDefault(at.name, ""));
                }
            } catch (RefusedException | InvalidPathException e) {
                throw errorAt(lines.getOrDefault(secret.getKey(), 1), String.valueOf(e.getMessage()));
            }
        }
        return values;
    }

    /** Formats the problem with its file and line number. */
    public String formatProblem(SettingProblem problem) {
        return path + ":" + lines.getOrDefault(problem.key(), Math.max(1, problem.line())) + ": "
                + (problem.key().isEmpty() ? "" : problem.key() + ": ") + problem.message();
    }

    public String id() {
        return type + "/" + name;
    }

    private RefusedException errorAt(int line, String message) {
        return new RefusedException(formatProblem(new SettingProblem("", line, message)));
    }

    /** The file's text. Each secret without a known reference gets a variable of its own. */
    static String write(DeclaredResource resource, Map<String, Reference> known) {
        if (resource.kind().equals(ResourceType.POLICY.toString())) {
            return resource.settings().getOrDefault(ResourceType.POLICY_TEXT, "");
        }
        StringBuilder text = new StringBuilder(HEADER);
        resource.settings().entrySet().stream()
                .sorted(Comparator.comparing((Map.Entry<String, String> setting) -> setting.getValue().contains("\n"))
                        .thenComparing(setting -> !setting.getKey().equals("type")).thenComparing(Map.Entry::getKey))
                .forEach(setting -> text.append(formatEntry(setting.getKey(), setting.getValue())));
        for (String key : resource.secrets()) {
            Reference at = known.getOrDefault(key, new Reference("env", variableName(resource, key)));
            text.append(key).append(":\n  ").append(formatEntry(at.source, at.name));
        }
        return text.toString();
    }

    /** Names that differ only in case or punctuation must not share a variable. */
    private static String variableName(DeclaredResource resource, String key) {
        String name = resource.name().matches("[a-z0-9]+([-~][a-z0-9]+)*")
                ? resource.name()
                : resource.name() + "___" + Integer.toHexString(resource.name().hashCode());
        return String.join("_", "spillway", resource.kind(), name, key).replace("~", "__").replace('-', '_')
                .toUpperCase(Locale.ROOT);
    }

    private static String formatEntry(String key, String value) {
        // The emitter would quote these to keep them text, which they are here anyway.
        if (value.matches("[0-9]+|true")) {
            return key + ": " + value + "\n";
        }
        return new Dump(DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).setSplitLines(false)
                .setSchema(new CoreSchema()).build()).dumpToString(Map.of(key, value));
    }
}
