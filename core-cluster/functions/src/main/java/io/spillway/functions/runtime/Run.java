package io.spillway.functions.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.api.Outcome.Status;
import io.spillway.functions.sandbox.Abort;
import org.jspecify.annotations.Nullable;
/** What one invocation has used and reported, held to its limits. */
final class Run {
    /** Bytes that a host call copies at a time. */
    static final int CHUNK = 64 * 1024;
    static final int MAX_LINE = 1024;
    private static final int MAX_LINES = 100;
    private static final int MAX_TEXT = 16 * 1024;

    final Deployment function;
    final Invocation invocation;
    final Lines log = new Lines();
    final Lines effects = new Lines();
    Optional<String> contentType = Optional.empty();
    long memoryBytes;
    long readBytes;
    private long writtenBytes;
    private OptionalLong began = OptionalLong.empty();
    private long throttled;

    /** Keeps the first lines, and the last one, which usually explains a failure. */
    static final class Lines {
        private final List<String> kept = new ArrayList<>();
        private long count;
        private long length;
        private String last = "";

        void add(String text) {
            last = line(text);
            count++;
            length += last.length();
            if (count <= MAX_LINES && length <= MAX_TEXT) {
                kept.add(last);
            }
        }

        String last() {
            return last;
        }

        private List<String> all() {
            List<String> all = new ArrayList<>(kept);
            if (count > kept.size() + 1L) {
                all.add("(lines dropped: " + (count - kept.size() - 1) + ")");
            }
            if (count > kept.size()) {
                all.add(last);
            }
            return List.copyOf(all);
        }
    }

    Run(Deployment function, Invocation invocation) {
        this.function = function;
        this.invocation = invocation;
    }

    /** Starts the clock. Compiling and waiting for the node's resources do not count. */
    void begin() {
        began = OptionalLong.of(System.nanoTime());
    }

    void throttled(long nanos) {
        throttled += nanos;
    }

    private Duration elapsed() {
        return began.isEmpty() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - began.getAsLong() - throttled);
    }

    Duration remaining() {
        return function.limits().timeout().minus(elapsed());
    }

    void checkTime() {
        if (!remaining().isPositive()) {
            throw timedOut();
        }
    }

    Abort timedOut() {
        return Abort.failed("the function exceeded its timeout of " + function.limits().timeout().toMillis()
                + " ms; raise --timeout, or do less in one call");
    }

    /** Called before the bytes are written. */
    void chargeOutput(long bytes) {
        if (bytes > function.limits().outputBytes() - writtenBytes) {
            throw Abort
                    .failed("the function exceeded its output limit of " + new DataSize(function.limits().outputBytes())
                            + "; raise the limit, or write less");
        }
        writtenBytes += bytes;
    }

    Outcome outcome(Status status, @Nullable String reason) {
        return new Outcome(status, line(String.valueOf(reason)), contentType, log.all(), effects.all(), elapsed(),
                memoryBytes,
                readBytes, writtenBytes);
    }

    private static String line(String text) {
        return PrintableWriter.line(text.substring(0, Math.min(text.length(), MAX_LINE)));
    }
}
