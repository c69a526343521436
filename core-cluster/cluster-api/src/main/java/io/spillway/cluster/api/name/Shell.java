package io.spillway.cluster.api.name;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Quotes keys, paths and names for the commands that messages and pages print, so that a pasted command does what it
 * shows.
 */
public final class Shell {

    /** zsh expands a word that begins with {@code =}. */
    private static final Pattern SAFE_WORD = Pattern.compile("[A-Za-z0-9@%_+:,./-][A-Za-z0-9@%_+=:,./-]*");

    private Shell() {}

    /** The words as one command line, each quoted where it needs it. */
    public static String command(Object... words) {
        return Arrays.stream(words).map(Shell::quote).collect(Collectors.joining(" "));
    }

    /**
     * One word that a POSIX shell reads back as exactly this text. A harmless word stays as it is. Characters that a
     * terminal or a browser would drop or change are escaped in {@code $'...'}, so the result is always one printable
     * line.
     */
    public static String quote(Object word) {
        String text = word.toString();
        if (SAFE_WORD.matcher(text).matches()) {
            return text;
        }
        if (text.codePoints().noneMatch(Shell::isInvisible)) {
            return "'" + text.replace("'", "'\\''") + "'";
        }
        StringBuilder escaped = new StringBuilder("$'");
        text.codePoints().forEach(point -> {
            // The quote is escaped in octal too: a shell without $'...' then still sees one quoted word.
            if (isInvisible(point) || point == '\'' || point == '\\' || point == '!') {
                for (byte part : Character.toString(point).getBytes(UTF_8)) {
                    escaped.append("\\%03o".formatted(part & 0xff));
                }
            } else {
                escaped.appendCodePoint(point);
            }
        });
        return escaped.append('\'').toString();
    }

    /** An option with its value; a value that begins with a dash is attached, or it would be read as another option. */
    public static String option(String name, Object value) {
        return name + (value.toString().startsWith("-") ? "=" : " ") + quote(value);
    }

    private static boolean isInvisible(int point) {
        return Character.isISOControl(point) || Character.getType(point) == Character.FORMAT
                || (point != ' ' && Character.isSpaceChar(point));
    }
}
