package io.spillway.cli.common;

import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.text.Paragraph;

/**
 * Reports the rate, remaining time and bottleneck of the transfers that a command waits for, and their totals
 * afterwards.
 */
public final class ActivityWatch {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm z")
            .withZone(ZoneId.systemDefault());
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Waiting.Poll<ActivityAnswer[]> activity;
    private final Predicate<ActivityAnswer> filter;
    private List<ActivityAnswer> running = List.of();
    private long lastPollNanos = System.nanoTime();

    public ActivityWatch(AdminClient client, Predicate<ActivityAnswer> filter) {
        this(() -> client.call(TransferCalls.activity()), filter);
    }

    public ActivityWatch(Waiting.Poll<ActivityAnswer[]> activity, Predicate<ActivityAnswer> filter) {
        this.activity = activity;
        this.filter = filter;
    }

    /**
     * Returns progress lines, each preceded by a line break. Stalled transfers have none, so that the reason for the
     * stall stays visible.
     */
    public String progress() {
        if (System.nanoTime() - lastPollNanos >= POLL_INTERVAL.toNanos()) {
            running = fetchActivities().filter(ActivityAnswer::running).toList();
            lastPollNanos = System.nanoTime();
        }
        return running.stream().filter(one -> one.bytesPerSecond() > 0 || "clients".equals(one.limitedBy()))
                .map(one -> "\n" + one.progress()).collect(Collectors.joining());
    }

    /** Returns the remaining time as of the last {@link #progress}, or zero if it is unknown. */
    public Duration remainingTime() {
        return Duration.ofSeconds(
                running.stream().mapToLong(one -> Objects.requireNonNullElse(one.secondsLeft(), 0L)).max().orElse(0));
    }

    public String summary() {
        return fetchActivities().filter(one -> one.bytes() > 0).map(one -> Paragraph.of(one.summary()))
                .collect(Collectors.joining());
    }

    /** Describes the running transfers, for commands that do not wait. */
    public String formatRunning() {
        return fetchActivities().filter(ActivityAnswer::running).map(ActivityWatch::formatActivity)
                .collect(Collectors.joining());
    }

    private Stream<ActivityAnswer> fetchActivities() {
        try {
            return Stream.of(activity.fetch()).filter(filter);
        } catch (UnreachableException | RefusedException _) {
            // Failures show in the command's own requests.
            return Stream.empty();
        }
    }

    public static String formatActivity(ActivityAnswer one) {
        return one.running() || one.waiting()
                ? one.title() + "\n" + Paragraph.of("  ", one.progress())
                : one.title() + ", last active " + TIME_FORMAT.format(one.updated()) + "\n"
                        + Paragraph.of("  ", one.summary());
    }
}
