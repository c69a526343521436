package io.spillway.demo;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;

import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.Progress;

/** What the demo prints: numbered steps with their times, the commands that do the same by hand, and progress. */
final class Narration {
    private static final String INDENT = "   ";

    private final PrintWriter out;
    private final PrintWriter err;
    private final long startNanos = System.nanoTime();
    private int stepCount;

    Narration(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    interface StepAction {
        void run() throws Exception;
    }

    void runStep(String title, StepAction work) throws Exception {
        runStep(title, () -> {
            work.run();
            return title;
        });
    }

    /** Runs a step, and prints its duration if it succeeds. */
    <T> T runStep(String title, Callable<T> work) throws Exception {
        stepCount++;
        long begun = System.nanoTime();
        out.println();
        out.println(stepCount + ". " + title);
        out.flush();
        T result = work.call();
        printLine("(" + formatElapsed(begun) + ")");
        return result;
    }

    /** For the progress and the errors of commands that the demo runs. */
    PrintWriter err() {
        return err;
    }

    String elapsed() {
        return formatElapsed(startNanos);
    }

    private static String formatElapsed(long begun) {
        return "%.1f s".formatted(Duration.ofNanos(System.nanoTime() - begun).toMillis() / 1000.0);
    }

    void printLine(String text) {
        text.lines().forEach(line -> out.println(line.isEmpty() ? "" : INDENT + line));
        out.flush();
    }

    /** Prints sentences, wrapped to fit a terminal. */
    void printParagraph(String sentences) {
        out.print(Paragraph.of(INDENT, sentences));
        out.flush();
    }

    /** The command that does by hand what is done next. */
    void printCommand(String text) {
        printLine("$ " + text);
    }

    ProgressCounter startCounter(String what, long total) {
        return new ProgressCounter(what, total);
    }

    /** A thread-safe progress counter. */
    final class ProgressCounter implements AutoCloseable {
        private final Progress progress = new Progress(err);
        private final String what;
        private final long total;
        private long done;

        private ProgressCounter(String what, long total) {
            this.what = what;
            this.total = total;
        }

        synchronized void set(long count) {
            done = count;
            progress.update("%s%s: %,d of %,d".formatted(INDENT, what, done, total));
        }

        synchronized void runStep() {
            set(done + 1);
        }

        @Override
        public synchronized void close() {
            progress.close();
        }
    }
}
