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
    private final long beginning = System.nanoTime();
    private int steps;

    Narration(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    interface Work {
        void run() throws Exception;
    }

    void step(String title, Work work) throws Exception {
        step(title, () -> {
            work.run();
            return title;
        });
    }

    /** Runs a step, and prints its duration if it succeeds. */
    <T> T step(String title, Callable<T> work) throws Exception {
        steps++;
        long begun = System.nanoTime();
        out.println();
        out.println(steps + ". " + title);
        out.flush();
        T result = work.call();
        line("(" + since(begun) + ")");
        return result;
    }

    /** For the progress and the errors of commands that the demo runs. */
    PrintWriter err() {
        return err;
    }

    String elapsed() {
        return since(beginning);
    }

    private static String since(long begun) {
        return "%.1f s".formatted(Duration.ofNanos(System.nanoTime() - begun).toMillis() / 1000.0);
    }

    void line(String text) {
        text.lines().forEach(line -> out.println(line.isEmpty() ? "" : INDENT + line));
        out.flush();
    }

    /** Prints sentences, wrapped to fit a terminal. */
    void printParagraph(String sentences) {
        out.print(Paragraph.of(INDENT, sentences));
        out.flush();
    }

    /** The command that does by hand what is done next. */
    void command(String text) {
        line("$ " + text);
    }

    Count count(String what, long total) {
        return new Count(what, total);
    }

    /** A thread-safe progress counter. */
    final class Count implements AutoCloseable {
        private final Progress progress = new Progress(err);
        private final String what;
        private final long total;
        private long done;

        private Count(String what, long total) {
            this.what = what;
            this.total = total;
        }

        synchronized void set(long count) {
            done = count;
            progress.update("%s%s: %,d of %,d".formatted(INDENT, what, done, total));
        }

        synchronized void step() {
            set(done + 1);
        }

        @Override
        public synchronized void close() {
            progress.close();
        }
    }
}
