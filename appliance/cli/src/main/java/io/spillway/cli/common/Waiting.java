package io.spillway.cli.common;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.cli.text.Progress;
import io.spillway.policy.DurationText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The --wait and --timeout options, and the polling loop behind them. */
public final class Waiting {
    private static final long MIN_POLL_MILLIS = 20;
    /** More requests would take CPU time from the work itself. */
    private static final long USUAL_POLL_MILLIS = 100;
    private static final long MAX_POLL_MILLIS = 1_000;
    /** A restart of the appliance or a change of its leader is over within this time. */
    private static final Duration MAX_OUTAGE = Duration.ofSeconds(30);
    private static final int UNAVAILABLE = 503;
    /** A longer time would overflow the {@link System#nanoTime} clock. */
    private static final Duration NO_LIMIT = Duration.ofDays(36_500);

    @Option(names = "--wait", description = "Wait for completion and show the progress.")
    private boolean wanted;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "1h", converter = DurationConverter.class,
            description = "The timeout for waiting, such as 30m (default: ${DEFAULT-VALUE}).")
    private Duration limit = Duration.ZERO;

    public boolean isRequested() {
        return wanted;
    }

    /** Returns the timeout as text, such as 30m. */
    public String timeoutText() {
        return DurationText.format(limit);
    }

    /** Returns the deadline on the {@link System#nanoTime} clock. */
    public long deadlineNanos() {
        return deadlineNanos(Optional.of(limit));
    }

    /** Returns the deadline for a timeout that may be absent. */
    public static long deadlineNanos(Optional<Duration> timeout) {
        return System.nanoTime() + timeout.filter(time -> time.compareTo(NO_LIMIT) < 0).orElse(NO_LIMIT).toNanos();
    }

    /** Fetches the current state of background work. */
    public interface Poll<T> {
        T fetch() throws UnreachableException, RefusedException;
    }

    /**
     * Polls and shows progress until the work finishes or the deadline passes, also through a short outage of the
     * appliance. Returns the last state, which is no verdict.
     */
    public static <T> T until(Predicate<T> isDone, long deadlineNanos, T first, Poll<T> next,
            Function<T, String> progressText,
            PrintWriter err) throws UnreachableException, RefusedException, InterruptedException {
        return until(isDone, deadlineNanos, first, next, progressText, new ActivityWatch(() -> new ActivityAnswer[0],
                _ -> true), err);
    }

    /** Waits for work that moves bytes, and also shows how fast they move. */
    public static <T> T until(Predicate<T> isDone, long deadlineNanos, T first, Poll<T> next,
            Function<T, String> progressText,
            ActivityWatch watch, PrintWriter err) throws UnreachableException, RefusedException, InterruptedException {
        return until(isDone, deadlineNanos, first, next, now -> progressText.apply(now) + watch.progress(),
                watch::remainingTime, err);
    }

    /** @param remaining the expected time to the end; the longer it is, the rarer are the polls */
    public static <T> T until(Predicate<T> isDone, long deadlineNanos, T first, Poll<T> next,
            Function<T, String> progressText, Supplier<Duration> remaining, PrintWriter err)
            throws UnreachableException, RefusedException, InterruptedException {
        T latest = first;
        long begun = System.nanoTime();
        long asked = begun;
        long answered = begun;
        try (Progress progress = new Progress(err)) {
            while (!isDone.test(latest) && System.nanoTime() - deadlineNanos < 0) {
                progress.update(progressText.apply(latest));
                TimeUnit.NANOSECONDS.sleep(asked
                        + pollInterval(Duration.ofNanos(asked - begun), remaining.get()).toNanos() - System.nanoTime());
                asked = System.nanoTime();
                try {
                    latest = next.fetch();
                    answered = System.nanoTime();
                } catch (UnreachableException | RefusedException e) {
                    if ((e instanceof RefusedException refused && refused.status() != UNAVAILABLE)
                            || System.nanoTime() - answered > MAX_OUTAGE.toNanos()) {
                        throw e;
                    }
                }
            }
        }
        return latest;
    }

    /** Returns the delay between polls. Completion is noticed within 100 ms, or a hundredth of the time waited. */
    public static Duration pollInterval(Duration waited, Duration left) {
        long early = Math.min(waited.toMillis() / 4, USUAL_POLL_MILLIS);
        return Duration.ofMillis(Math.clamp(Math.max(early, Math.max(waited.toMillis() / 100, left.toMillis() / 20)),
                MIN_POLL_MILLIS, MAX_POLL_MILLIS));
    }

    /** Durations on the command line are written as in policies. */
    public static final class DurationConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return DurationText.parse(text).orElseThrow(
                    () -> new TypeConversionException("\"" + text + "\" is not a duration; "
                            + DurationText.SYNTAX_HINT));
        }
    }
}
