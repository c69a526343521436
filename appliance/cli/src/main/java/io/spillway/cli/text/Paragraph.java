package io.spillway.cli.text;

import java.util.stream.Collectors;

/** Wraps text for a terminal of 80 columns. */
public final class Paragraph {
    static final int WIDTH = 80;
    private static final String INDENT = "  ";

    private Paragraph() {}

    /** Wraps each line of the text that is too long. */
    public static String wrapLongLines(String text) {
        return text.lines().allMatch(Paragraph::fits)
                ? text
                : text.lines().map(Paragraph::wrapLine).collect(Collectors.joining());
    }

    /**
     * Returns whether a line stays unwrapped. Commands and lines with file paths always do, because people copy them
     * and scripts search for them.
     */
    public static boolean fits(String line) {
        return line.length() <= WIDTH || line.startsWith("  spillway ") || line.startsWith("/")
                || line.contains(" /") || line.contains(" '/");
    }

    private static String wrapLine(String line) {
        int indent = line.length() - line.stripLeading().length();
        return fits(line) ? line + "\n" : of(" ".repeat(indent), " ".repeat(indent) + INDENT, line);
    }

    /** Breaks between words; lines behind the first are indented, and a longer word has a line of its own. */
    public static String of(String text) {
        return of("", INDENT, text);
    }

    /** Wraps text after a prefix, and indents later lines by the prefix's width. */
    public static String of(String prefix, String text) {
        return of(prefix, " ".repeat(prefix.length()), text);
    }

    private static String of(String prefix, String indent, String text) {
        StringBuilder lines = new StringBuilder(prefix);
        int begin = prefix.length();
        int column = begin;
        for (String word : text.strip().split("\\s+", -1)) {
            if (column > begin && column + 1 + word.length() > WIDTH) {
                lines.append('\n').append(indent);
                begin = indent.length();
                column = begin;
            } else if (column > begin) {
                lines.append(' ');
                column++;
            }
            lines.append(word);
            column += word.length();
        }
        return lines.append('\n').toString();
    }
}
