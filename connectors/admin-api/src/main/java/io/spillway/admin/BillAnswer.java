package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/**
 * A twelve-month estimate of what policies will move and cost.
 *
 * @param state running, done, or failed with a {@code problem}; while running, the figures are provisional or empty
 * @param looked the objects scanned so far
 * @param from the start of the first month
 * @param prices the sources and dates of the prices
 * @param room the capacity forecast; null unless the estimate covers all active policies
 * @param unread null unless objects are missing from the estimate, which makes the total incomplete
 * @param finishes when all objects that are due now will have moved
 * @param upkeep audits, backups and compaction, which the total includes
 * @param comparison the cost of a simulated policy at each provider
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record BillAnswer(@Nullable String simulation, WorkState state, @Nullable String problem, long looked,
        long objects,
        long bytes,
        Instant from, String currency, List<String> prices, Line total, List<Line> rules, List<Week> weeks,
        List<Standing> targets, @Nullable Room room, List<String> warnings, @Nullable Unread unread,
        @Nullable Instant finishes, List<Line> upkeep, List<Caveat> caveats, List<Offer> comparison,
        @Nullable AssessmentAnswer assessment) {
    /**
     * What the whole policy would cost without upkeep, if {@code target} were at {@code place}. Reads there wait for up
     * to {@code restoreHours}. {@code prices} names their source and day.
     */
    @Serdeable
    public record Offer(String target, String place, double oneOff, double firstYear, int restoreHours, String prices) {
        public String reads() {
            return restoreHours == 0 ? "at once" : "within " + restoreHours + " h";
        }
    }

    /** Objects that rules move, or delete. One that moves and is deleted later counts in both. */
    public record Volume(long objects, long bytes) {}

    /** Returns the objects and bytes that the rules move within the year. */
    public Volume moved() {
        return volume(false);
    }

    /** Returns the objects and bytes that the rules delete within the year. */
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

    /** The number of inventory {@code rows} or buckets that could not be read, with the first {@code reasons}. */
    @Serdeable
    public record Unread(long rows, List<String> reasons) {}

    /**
     * One line of a cost estimate. The last four fields are null if the current location has no price.
     *
     * @param hours the transfer time; null if no rate is known
     * @param oneOff the cost of moving the objects
     * @param months the monthly costs of storing and reading them
     * @param firstYear the sum of both costs
     * @param complete false if a price is missing, so that the costs are lower bounds
     * @param staying the cost of leaving the objects in place
     * @param paysAfter the months to break even; null if unknown or more than ten years
     * @param never the objects whose move does not break even in ten years
     */
    @Serdeable
    public record Line(@Nullable String policy, @Nullable String rule, @Nullable String action, @Nullable String target,
            @Nullable String place, long objects, long bytes, long requests, @Nullable Double hours, double oneOff,
            List<Double> months, double firstYear, boolean complete, @Nullable List<Double> staying,
            @Nullable Integer paysAfter, @Nullable Long never, @Nullable Long neverBytes) {}

    /**
     * What is due in a week: 0 at once, 1 within 7 days, and so on to 13. {@code expected} bytes are of objects to
     * come.
     */
    @Serdeable
    public record Week(String policy, String rule, String action, String target, int week, long objects, long bytes,
            long expected) {}

    /**
     * When the local disks fill up at a growth of {@code weekly} bytes a week.
     *
     * @param staying the date without further moves; null if more than a year away
     * @param moving the date with the moves; null if beyond the forecast weeks
     */
    @Serdeable
    public record Room(long weekly, @Nullable Instant staying, @Nullable Instant moving) {}

    /** The bytes already in a target and their monthly cost, which is null without prices. */
    @Serdeable
    public record Standing(String target, @Nullable String place, long bytes, @Nullable Double month) {}

    /** Assesses whether the estimate covers every row of its inventory. */
    public Assessment verdict() {
        return AssessmentAnswer.read(CommandClaims.REPORT_COMPLETE, assessment);
    }
}
