package io.spillway.appliance.command;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.appliance.text.Progress;
import io.spillway.policy.DurationText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Whether a command waits for what the appliance does in the background, and how long at most. */
final class Waiting {
    /** Work on a small bucket is over in a blink, and nobody sees more than a few steps a second. */
    private static final long FIRST_POLL_MILLIS = 100;
    private static final long LAST_POLL_MILLIS = 1_000;

    @Option(names = "--wait", description = "Wait for completion and show the progress.")
    private boolean wanted;

    @Option(names = "--limit", paramLabel = "DURATION", defaultValue = "1h", converter = DurationConverter.class, description = "The timeout for waiting, such as 30m (default: ${DEFAULT-VALUE}).")
    private Duration limit = Duration.ZERO;

    boolean wanted() {
        return wanted;
    }

    /** The most time, as people write it. */
    String limit() {
        return DurationText.written(limit);
    }

    /** When patience ends, by {@link System#nanoTime}. */
    long end() {
        return System.nanoTime() + limit.toNanos();
    }

    /** Asks the appliance how far its work is. */
    interface Question<T> {
        T ask() throws UnreachableException, RefusedException;
    }

    /** Asks until the work is over or patience ends, and says meanwhile how far it is; answers what it heard last. */
    static <T> T until(Predicate<T> over, long end, T first, Question<T> next, Function<T, String> howFar,
            PrintWriter err) throws UnreachableException, RefusedException, InterruptedException {
        T heard = first;
        long pause = FIRST_POLL_MILLIS;
        try (Progress progress = new Progress(err)) {
            while (!over.test(heard) && System.nanoTime() - end < 0) {
                progress.say(howFar.apply(heard));
                TimeUnit.MILLISECONDS.sleep(pause);
                pause = Math.min(LAST_POLL_MILLIS, 2 * pause);
                heard = next.ask();
            }
        }
        return heard;
    }

    /** Durations on the command line are written as in policies. */
    static final class DurationConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return DurationText.parse(text).orElseThrow(
                    () -> new TypeConversionException("\"" + text + "\" is no duration; " + DurationText.REMEDY));
        }
    }
}
