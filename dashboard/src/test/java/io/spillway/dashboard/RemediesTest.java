package io.spillway.dashboard;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RemediesTest {
    /** A concatenation within a message: the end of a literal, perhaps an expression, and the next literal's start. */
    private static final Pattern JOINT = Pattern.compile("\"\\s*\\+\\s*(?:([^\";]+?)\\s*\\+\\s*)?\"");
    private static final Pattern SERVER_SOURCE = Pattern
            .compile("(?!\\.\\./(dashboard|localstack-tests|appliance/(cli|demo))/).*/src/main/java/.*\\.java");

    /** The messages belong to modules that the dashboard must not depend on, so the tests read their sources. */
    private static String messages;

    @BeforeAll
    static void readMessages() throws IOException {
        messages = JOINT.matcher(read("..", SERVER_SOURCE)).replaceAll(joint -> joint.group(1) == null ? "" : "VALUE")
                .replace("\\\"", "\"");
    }

    private static String read(String folder, Pattern paths) throws IOException {
        var text = new StringBuilder();
        Files.walkFileTree(Path.of(folder), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                // Other modules change their build folders while this test runs.
                return directory.endsWith(".git") || directory.endsWith("target")
                        && Files.exists(directory.resolveSibling("pom.xml"))
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (paths.matcher(file.toString()).matches()) {
                    text.append(Files.readString(file));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return text.toString();
    }

    @Test
    void eachWordingMatchesAMessageOfTheProduct() {
        List<String> advice = messages.lines().filter(line -> line.contains("\"")).toList();

        assertThat(Remedies.WORDINGS).filteredOn(wording -> advice.stream().noneMatch(wording.option().asPredicate()))
                .as("wordings that no message contains").isEmpty();
    }

    @Test
    void eachOptionAndItsControlExist() throws IOException {
        String commands = Files.readString(Path.of("../docs/reference/commands.md"));
        // The providers of targets describe their own forms.
        String labels = read("src/main/jte", Pattern.compile(".*"))
                + read("../connectors", Pattern.compile(".*/src/main/.*TargetProvider\\.java"));

        assertThat(Remedies.CONTROLS.keySet())
                .filteredOn(option -> !Pattern.compile("--" + option + "(?![a-z-])").matcher(commands).find())
                .as("options that no command has").isEmpty();
        assertThat(Remedies.CONTROLS.values()).filteredOn(label -> !labels.contains(label))
                .as("controls that no page has").isEmpty();
    }

    @Test
    void adviceAboutRepeatedOptionsIsDropped() {
        assertThat(Remedies
                .forPage("--strict \"A\" is not a bucket pattern; use a-z; for several, give --strict several times"))
                .isEqualTo("\"A\" is not a bucket pattern; use a-z");
    }

    @Test
    void anOptionBecomesItsControl() {
        assertThat(Remedies.forPage("newer at the destination: kept; --overwrite replaces them"))
                .isEqualTo("newer at the destination: kept; \"Overwrite newer data\" replaces them");
    }

    @Test
    void wholeCommandsAndNamesStay() {
        String advice = "\"a --path b\" and a--prefix differ; run: spillway key create --account lab";

        assertThat(Remedies.forPage(advice)).isEqualTo(advice);
    }
}
