package io.spillway.admin;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;

/**
 * A long transfer that runs or has run, summed over all nodes.
 *
 * @param kind policy, move, recall, evacuation, backup, import, export or site
 * @param name of its policy, target or bucket
 * @param run the ID of its job, or the instant {@code at} of its policy run; empty if it has neither
 * @param running whether it has worked within the last seconds
 * @param seconds for which it has run, without pauses
 * @param objects that have arrived
 * @param bytes that have moved, also of unfinished objects, before compression
 * @param bytesPerSecond lately while it runs, and on average afterwards, like {@code limitedBy}
 * @param bytesLeft null if it is not known, like {@code secondsLeft}. A transfer that does not run and has bytes left
 *     is waiting.
 * @param limitedBy line, folder, disk, rate-limit or clients; null before it is measured
 * @param waits the share of its whole time, from 0 to 1, for which it has waited for each of those
 * @param job the kind of an import or export job, which may also be offload or put-back; otherwise null
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record ActivityAnswer(String kind, String name, String run, boolean running, Instant begun, Instant updated,
        double seconds, long objects, long bytes, long bytesPerSecond, @Nullable Long bytesLeft,
        @Nullable Long secondsLeft, @Nullable String limitedBy, Map<String, Double> waits,
        @Nullable String job) {

    /** Whether it has bytes left and does not move them: its target is down, or it is paused or outside its window. */
    public boolean waiting() {
        return !running && bytesLeft != null;
    }

    public String title() {
        return switch (kind) {
            case "move" -> "requested moves to " + name;
            case "recall", "restore" -> kind + " from " + name;
            case "evacuation", "export" -> Objects.requireNonNullElse(job, kind) + " of " + name;
            case "backup", "import" -> Objects.requireNonNullElse(job, kind) + " to " + name;
            case "site" -> "replication to the second site";
            default -> kind + " " + name;
        };
    }

    /** {@code 1 GiB of 3 GiB, 98 MiB/s, 21 s left, limited by the line}, in less than 80 columns. */
    public String progress() {
        if (!running && bytesLeft != null) {
            return "waiting, " + new DataSize(bytesLeft) + " left; see: spillway job list, spillway status";
        }
        return new DataSize(bytes) + (bytesLeft == null ? "" : " of " + new DataSize(bytes + bytesLeft)) + ", "
                + new DataSize(bytesPerSecond) + "/s"
                + (secondsLeft == null || secondsLeft == 0
                        ? ""
                        : ", " + time(secondsLeft).replaceFirst("seconds?", "s").replace("minutes", "min") + " left")
                + (limitedBy == null ? "" : ", limited by " + limit(limitedBy));
    }

    /** {@code moved 12 objects, 3 GiB in 31 seconds at 99 MiB/s, limited by the line}. */
    public String summary() {
        String moved = "moved " + (objects == 0 ? new DataSize(bytes) : new TransferAnswer.Volume(objects, bytes));
        return seconds < 1
                ? moved + " in less than a second"
                : moved + " in " + time(Math.round(seconds)) + " at " + new DataSize((long) (bytes / seconds)) + "/s"
                        + waits.entrySet().stream().max(Map.Entry.comparingByValue())
                                .map(most -> ", limited by " + limit(most.getKey())).orElse("");
    }

    /** A value of {@link #limitedBy}, for people. */
    public static String limit(String wait) {
        return switch (wait) {
            case "disk" -> "disk or CPU";
            case "clients" -> "client traffic";
            default -> "the " + wait.replace('-', ' ');
        };
    }

    /** A duration, as exact as an estimate deserves. */
    public static String time(long seconds) {
        if (seconds < 120) {
            return seconds + (seconds == 1 ? " second" : " seconds");
        }
        if (seconds < 7200) {
            return seconds / 60 + " minutes";
        }
        return seconds < 172_800
                ? "%.1f hours".formatted(seconds / 3600.0)
                : "%,.1f days".formatted(seconds / 86_400.0);
    }
}
