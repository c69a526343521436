package io.spillway.demo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.Shell;

/** Writes commands as the user would type them in the folder that the demo was started in. */
final class CommandText {
    /** Leaves room in 80 columns for the indent, the prompt and a backslash. */
    private static final int WIDTH = 73;
    /** No argument can contain this character. */
    private static final String OPTION_MARK = "\0";

    private final Path here;
    private final String launcher;

    CommandText(Path here, Optional<Path> home) {
        this.here = here;
        this.launcher = home.map(path -> {
            String shown = shortenPath(path.resolve("spillway"));
            return shown.contains("/") ? shown : "./" + shown;
        }).orElse("spillway");
    }

    /** Formats a {@code spillway} command. */
    String formatSpillwayCommand(Object... arguments) {
        List<Object> all = new ArrayList<>(List.of(launcher));
        all.addAll(Arrays.asList(arguments));
        return formatCommand(all.toArray());
    }

    /** Shortens paths, quotes words for the shell, and continues a long command on the next line before an option. */
    String formatCommand(Object... words) {
        String joined = Arrays.stream(words).map(word -> {
            String quoted = Shell.quote(word instanceof Path path ? shortenPath(path) : word.toString());
            return (quoted.startsWith("--") ? OPTION_MARK : " ") + quoted;
        }).collect(Collectors.joining()).substring(1);
        StringBuilder text = new StringBuilder();
        for (String part : joined.split(OPTION_MARK, -1)) {
            if (!text.isEmpty()) {
                text.append(text.length() - text.lastIndexOf("\n") + part.length() > WIDTH ? " \\\n    " : " ");
            }
            text.append(part);
        }
        return text.toString();
    }

    /** Makes a path relative if it is below the current folder. */
    String shortenPath(Path path) {
        return path.startsWith(here) && !path.equals(here) ? here.relativize(path).toString() : path.toString();
    }
}
