package io.spillway.appliance.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks the manual's command lines against the real parser, and its links against the files. */
class ManualTest {
    private static final Path ROOT = Path.of("..");
    private static final String PROGRAM = "(?:sudo (?:-u \\w+ )?)?(?:[^\\s`]*/)?spillway ";
    private static final Pattern EXAMPLE = Pattern.compile("(?m)^ *" + PROGRAM + "(.*)");
    private static final Pattern MENTION = Pattern.compile("`" + PROGRAM + "([^`]*)`");
    private static final Pattern WORD = Pattern.compile("((?:'[^']*'|\"[^\"]*\"|\\S)+)");
    /** A comment, remark, redirection, further command or ellipsis. */
    private static final Pattern END_OF_ARGUMENTS = Pattern.compile("[#(<>|&;].*|\\.\\.\\.");
    private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

    private final PrintWriter nowhere = new PrintWriter(Writer.nullWriter());

    @Test
    void everyCommandLineParses() throws IOException {
        CommandLine parser = SpillwayCommand.commandLine(nowhere, nowhere);
        List<String> errors = new ArrayList<>();
        int examples = 0;
        for (Path page : pages()) {
            String text = Files.readString(page).replace("\\\n", " ");
            if (page.endsWith("commands.md")) {
                // The help wraps long examples without a backslash.
                text = text.replaceAll("(?m)^(  spillway .*)\n(?=[^\\s`])", "$1 ");
            } else if (page.endsWith("CHANGELOG.md")) {
                // Earlier releases keep their spellings.
                text = text.split("\n## ", 3)[1];
            } else if (page.getParent().endsWith("formats")) {
                // Labels for key derivation begin with the program's name too.
                text = MENTION.matcher(text).replaceAll("");
            }
            for (String line : find(EXAMPLE, text)) {
                examples++;
                parse(parser, line).forEach(error -> errors.add(page + ": " + line + ": " + error.getMessage()));
            }
            for (String line : find(MENTION, text)) {
                parse(parser, line).filter(error -> !isOnlyIncomplete(error))
                        .forEach(error -> errors.add(page + ": " + line + ": " + error.getMessage()));
            }
        }
        assertThat(errors).isEmpty();
        assertThat(examples).isGreaterThan(100);
    }

    @Test
    void everyRelativeLinkAndAnchorExists() throws IOException {
        List<String> broken = new ArrayList<>();
        int links = 0;
        for (Path page : pages()) {
            for (String link : find(LINK, prose(page))) {
                links++;
                String[] parts = link.split("#", 2);
                Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
                if (!Files.exists(file) || (parts.length == 2 && !anchors(file).contains(parts[1]))) {
                    broken.add(page + ": " + link);
                }
            }
        }
        assertThat(broken).isEmpty();
        assertThat(links).isGreaterThan(100);
    }

    @Test
    void guidesAndOperationsCanBeReadInAnEvening() throws IOException {
        int words = 0;
        for (Path page : pages()) {
            if (page.getParent().endsWith("guides") || page.getParent().endsWith("operations")) {
                words += Files.readString(page).split("\\s+").length;
            }
        }
        assertThat(words).as("words in guides and operations; move edge cases to docs/reference").isBetween(1, 30_000);
    }

    private static Stream<ParameterException> parse(CommandLine parser, String line) {
        // The demo is a separate program that depends on this module.
        if (line.matches("demo\\b.*")) {
            return Stream.empty();
        }
        try {
            parser.parseArgs(find(WORD, line).stream().takeWhile(word -> !END_OF_ARGUMENTS.matcher(word).matches())
                    .map(word -> word.replaceAll("['\"]", ""))
                    // A guide keeps a time in this variable.
                    .map(word -> word.equals("$before") ? "2h" : word).toArray(String[]::new));
            return Stream.empty();
        } catch (ParameterException e) {
            return Stream.of(e);
        }
    }

    /** A sentence may name a command without its required arguments. */
    private static boolean isOnlyIncomplete(ParameterException error) {
        return error instanceof MissingParameterException && error.getCommandLine().getUnmatchedArguments().isEmpty();
    }

    private static List<String> anchors(Path page) throws IOException {
        return find(HEADING, prose(page)).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-')).toList();
    }

    private static String prose(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?s)```.*?```", "");
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(ROOT); Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(Stream.concat(top, docs), Stream.of(ROOT.resolve("localstack-tests/bench/README.md")))
                    .filter(file -> file.toString().endsWith(".md")).sorted().toList();
        }
    }
}
