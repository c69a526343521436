package io.spillway.appliance.configuration;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.appliance.configuration.Settings.Setting;
import io.spillway.cluster.api.text.TextFile;
import io.spillway.policy.yaml.LookalikeCharacters;
import io.spillway.policy.yaml.YamlReader;
import io.spillway.policy.yaml.YamlReader.MalformedYamlException;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Reads the configuration file. Values stay text, as {@code --set} gives them, so that one reader decides what they
 * mean; {@code a: {b: c}} and {@code a.b: c} are the same key.
 */
final class ConfigurationFile {
    /** No key has more words than this; it also ends a file whose aliases point back at themselves. */
    private static final int MAX_DEPTH = 6;

    private final Path path;
    private final List<Setting> settings = new ArrayList<>();
    private final Map<String, Integer> lineNumbersByKey = new HashMap<>();

    private ConfigurationFile(Path path) {
        this.path = path;
    }

    static List<Setting> read(Path path) throws ConfigurationException {
        ConfigurationFile file = new ConfigurationFile(path);
        Optional<Node> root = file.compose();
        if (root.isPresent()) {
            file.collectSettings("", root.get(), 0);
        }
        return file.settings;
    }

    private Optional<Node> compose() throws ConfigurationException {
        try {
            String text = TextFile.read(path, "configuration file");
            requireWellFormed(text);
            LoadSettings settings = LoadSettings.builder().setLabel(path.toString()).setUseMarks(true).build();
            return new Compose(settings).composeString(text);
        } catch (TextFile.UnreadableException e) {
            throw new ConfigurationException(e.getMessage() + (Files.exists(path) ? "" : "; check --config"), e);
        } catch (YamlEngineException e) {
            throw new ConfigurationException("the configuration file " + path + " is not YAML: " + e.getMessage(), e);
        }
    }

    private void requireWellFormed(String text) throws ConfigurationException {
        try {
            YamlReader.requireWellFormed(text);
        } catch (MalformedYamlException e) {
            // Without the line itself, which may be long or hold a secret.
            throw new ConfigurationException("%s line %d, column %d: %s; %s".formatted(path, e.position().line(),
                    e.position().column(), String.valueOf(e.getMessage()).replace("not valid YAML", "it is not YAML"),
                    e.remedy()), e);
        }
    }

    /**
     * An unquoted word must not begin or end with a character that only looks like a blank or a quote. After a colon,
     * it hides a key.
     */
    private String scalarText(ScalarNode scalar) throws ConfigurationException {
        Optional<String> odd = LookalikeCharacters.findAtEnds(scalar.getValue())
                .or(() -> LookalikeCharacters.findAsSeparator(scalar.getValue())).filter(_ -> scalar.isPlain());
        if (odd.isPresent()) {
            throw new ConfigurationException(describeLocation(scalar) + " has " + odd.get());
        }
        return scalar.getValue();
    }

    private void collectSettings(String key, Node node, int depth) throws ConfigurationException {
        switch (node) {
            case MappingNode mapping when depth < MAX_DEPTH -> {
                for (NodeTuple entry : mapping.getValue()) {
                    String name = requireScalar(entry.getKeyNode(), "the name of a key");
                    collectSettings(key.isEmpty() ? name : key + "." + name, entry.getValueNode(), depth + 1);
                }
            }
            case SequenceNode sequence when !key.isEmpty() -> {
                List<String> values = new ArrayList<>();
                for (Node value : sequence.getValue()) {
                    values.add(requireScalar(value, "an entry of " + key));
                }
                add(key, values, node);
            }
            case ScalarNode scalar when !key.isEmpty() -> add(key, List.of(scalarText(scalar)), node);
            case ScalarNode scalar when scalarText(scalar).isEmpty() -> {
                // A document with nothing but its marker and comments.
            }
            case null, default -> throw new ConfigurationException(
                    describeLocation(node) + ": write KEY: VALUE pairs, nested at most " + MAX_DEPTH + " deep");
        }
    }

    private void add(String key, List<String> values, Node node) throws ConfigurationException {
        Integer earlier = lineNumbersByKey.putIfAbsent(key, lineNumber(node));
        if (earlier != null) {
            throw new ConfigurationException(
                    describeLocation(node) + ": " + key + " was given on line " + earlier + " already");
        }
        settings.add(new Setting(key, values, describeLocation(node)));
    }

    private String requireScalar(Node node, String what) throws ConfigurationException {
        if (node instanceof ScalarNode scalar) {
            return scalarText(scalar);
        }
        throw new ConfigurationException(
                describeLocation(node) + ": " + what + " is one word or text in quotes, not a list or map");
    }

    private String describeLocation(Node node) {
        return path + " line " + lineNumber(node);
    }

    private static int lineNumber(Node node) {
        return node.getStartMark().map(Mark::getLine).orElse(0) + 1;
    }
}
