package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * What policies will move in twelve months, and what that costs. {@code state} is running, done or failed with a
 * {@code problem}. While it is running, {@code looked} objects were looked at, and figures are an estimate, or empty.
 * {@code from} is the beginning of the first month. {@code prices} name the sources of the prices with their days.
 * {@code room} is null where the bill is not of all that is in force. {@code unread} is null unless objects are missing in
 * the bill; the total is not {@code complete} then. {@code finishes} is when all that is due now has moved. {@code upkeep} has the audits,
 * backups and compaction, which are part of the total. {@code comparison} prices a simulated policy at each provider.
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record BillAnswer(@Nullable String simulation, String state, @Nullable String problem, long looked, long objects,
        long bytes,
        Instant from, String currency, List<String> prices, Line total, List<Line> rules, List<Week> weeks,
        List<Standing> targets, @Nullable Room room, List<String> warnings, @Nullable Unread unread,
        @Nullable Instant finishes, List<Line> upkeep, List<Caveat> caveats, List<Offer> comparison) {
    public BillAnswer {
        // Earlier releases send none.
        comparison = comparison == null ? List.of() : comparison;
    }

    /**
     * What the whole policy would cost without upkeep, if {@code target} were at {@code place}. Reads there wait for up to
     * {@code restoreHours}. {@code prices} names their source and day.
     */
    @Serdeable
    public record Offer(String target, String place, double oneOff, double firstYear, int restoreHours, String prices) {
        public String reads() {
            return restoreHours == 0 ? "at once" : "within " + restoreHours + " h";
        }
    }

    /** Objects that rules move, or delete. One that moves and is deleted later counts in both. */
    public record Volume(long objects, long bytes) {}

    /** What the rules move within the year. */
    public Volume moved() {
        return volume(false);
    }

    /** What the rules delete within the year. */
    public Volume deleted() {
        return volume(true);
    }

    private Volume volume(boolean deleting) {
        List<Line> lines = rules.stream().filter(rule -> deletes(rule.action()) == deleting && !protects(rule.action()))
                .toList();
        return new Volume(lines.stream().mapToLong(Line::objects).sum(), lines.stream().mapToLong(Line::bytes).sum());
    }

    /** Whether the action of a line copies objects and moves none. */
    public static boolean protects(@Nullable String action) {
        return action != null && action.startsWith("protect");
    }

    /** Whether the action of a line, of a week or of a planned rule deletes objects. */
    public static boolean deletes(@Nullable String action) {
        return action != null && action.startsWith("expire");
    }

    /** What is missing: so many {@code rows} of an inventory, or buckets, with the first {@code reasons}. */
    @Serdeable
    public record Unread(long rows, List<String> reasons) {}

    /**
     * A sum. {@code oneOff} is for moving the objects, {@code months} for keeping and reading them, {@code firstYear} for
     * both; where not {@code complete}, a price is missing in them, and they are the least that it can be. {@code hours}
     * is null if nobody said how fast bytes may go. {@code staying} is what the same objects would cost where they are;
     * {@code paysAfter} the months after which moving is cheaper, null if that is not known or later than in ten years;
     * {@code never} counts the objects whose move does not pay in ten years. Without a price for staying, these are null.
     */
    @Serdeable
    public record Line(@Nullable String policy, @Nullable String rule, @Nullable String action, @Nullable String target,
            @Nullable String place, long objects, long bytes, long requests, @Nullable Double hours, double oneOff,
            List<Double> months, double firstYear, boolean complete, @Nullable List<Double> staying,
            @Nullable Integer paysAfter, @Nullable Long never, @Nullable Long neverBytes) {}

    /** What is due in a week: 0 at once, 1 within 7 days, and so on to 13. {@code expected} bytes are of objects to come. */
    @Serdeable
    public record Week(String policy, String rule, String action, String target, int week, long objects, long bytes,
            long expected) {}

    /**
     * When the disks here are full, if {@code weekly} bytes go on to come each week: {@code staying} if nothing moved out any
     * more, null if that is more than a year away; {@code moving} with the moves, null if it is later than the weeks tell.
     */
    @Serdeable
    public record Room(long weekly, @Nullable Instant staying, @Nullable Instant moving) {}

    /** What lies in a target already, and what a month of it costs; null if no prices are known. */
    @Serdeable
    public record Standing(String target, @Nullable String place, long bytes, @Nullable Double month) {}
}
