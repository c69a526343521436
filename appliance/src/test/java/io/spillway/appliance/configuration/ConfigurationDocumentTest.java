package io.spillway.appliance.configuration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.appliance.text.GeneratedDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Keeps {@code docs/reference/configuration.md} true: its table is made from the keys, and its example is loaded. */
class ConfigurationDocumentTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "reference", "configuration.md");
    private static final Pattern EXAMPLE = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    @Test
    void theTableOfKeysIsTheOneThatTheCodeMakes() throws IOException {
        new GeneratedDocument("configuration.md", getClass()).checkTable("table of keys", table());
    }

    @Test
    void theExampleSetsEveryKey(@TempDir Path folder) throws Exception {
        Matcher example = EXAMPLE.matcher(Files.readString(DOCUMENT));
        assertThat(example.find()).isTrue();
        Path file = Files.writeString(folder.resolve("example.yaml"), example.group(1));

        new Configuration.Builder().file(file).build();

        assertThat(Keys.ALL).allSatisfy(
                key -> assertThat(ConfigurationFile.read(file)).anyMatch(setting -> key.matchesName(setting.key())));
    }

    private static String table() {
        StringBuilder table = new StringBuilder("| key | value | default | meaning |\n|---|---|---|---|\n");
        for (Key<?> key : Keys.ALL) {
            String value = key.type().name() + (key.shape() == Key.Shape.LIST ? ", a list" : "");
            String fallback = key.defaultValue().isEmpty() ? "–" : "`" + key.defaultValue() + "`";
            table.append("| `%s` | %s | %s | %s |\n".formatted(key.name(), value, fallback, key.description()));
        }
        return table.toString();
    }
}
