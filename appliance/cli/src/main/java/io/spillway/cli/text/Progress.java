package io.spillway.cli.text;

import java.io.Console;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;

/**
 * Shows a command's progress as one updating line on a terminal, and as occasional lines elsewhere. It writes to
 * standard error, so that the output can be piped.
 */
public final class Progress implements AutoCloseable {
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(15);
    /** A command that finishes sooner logs no progress. */
    private static final Duration FIRST_LOG_DELAY = Duration.ofSeconds(3);

    private final PrintWriter err;
    private final boolean terminal;
    private String shown = "";
    private long lastLoggedNanos = System.nanoTime() - LOG_INTERVAL.minus(FIRST_LOG_DELAY).toNanos();

    public Progress(PrintWriter err) {
        this(err, Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent());
    }

    Progress(PrintWriter err, boolean terminal) {
        this.err = err;
        this.terminal = terminal;
    }

    /** Shows the text if it has changed. A terminal shows only its last line; a log gets all lines joined. */
    public void update(String lines) {
        String text = terminal ? lines.substring(lines.lastIndexOf('\n') + 1) : lines.replace("\n", "; ");
        if (text.equals(shown)) {
            return;
        }
        if (terminal) {
            err.print("\r" + text + " ".repeat(Math.max(0, shown.length() - text.length())));
        } else if (System.nanoTime() - lastLoggedNanos >= LOG_INTERVAL.toNanos()) {
            err.println(text);
            lastLoggedNanos = System.nanoTime();
        } else {
            return;
        }
        shown = text;
        err.flush();
    }

    /** Clears the line for what comes next. */
    @Override
    public void close() {
        if (terminal && !shown.isEmpty()) {
            err.print("\r" + " ".repeat(shown.length()) + "\r");
            err.flush();
            shown = "";
        }
    }
}
