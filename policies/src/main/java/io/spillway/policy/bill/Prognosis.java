package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.policy.forecast.Replay;
import io.spillway.policy.forecast.TrafficLog;
import io.spillway.policy.price.Tariff;

/**
 * How a policy's work will go, besides the sums of its rules.
 *
 * @param finish when all that is due now has moved; empty if nothing is due, or a caveat says why it never does
 * @param soon by rule, what the runs after the next one do with what is due within {@link #SOON}
 * @param upkeep the cost of background work in the policy's targets
 * @param offers the comparison of providers; empty in a bill of several policies
 * @param traffic what the targets will count; empty in a bill of several policies
 */
public record Prognosis(Optional<Instant> finish, Map<String, Replay.Amount> soon, List<Caveat> caveats,
        List<UpkeepBill> upkeep, List<Offer> offers, Optional<TrafficLog> traffic) {
    public static final Duration SOON = Duration.ofDays(30);
    public static final Prognosis NONE = new Prognosis(Optional.empty(), Map.of(), List.of(), List.of(), List.of(),
            Optional.empty());

    public enum Figure {
        MOVED, DELETED, FINISH, COST
    }

    /** What a figure assumes or leaves out. Every output shows it beside that figure. */
    public record Caveat(Figure figure, String text) {}

    public record UpkeepBill(TrafficLog.Purpose purpose, String target, Bill.CostSummary sum) {}

    /** What the whole policy would cost without upkeep, if one target had these prices. */
    public record Offer(String target, Tariff prices, Bill.CostSummary sum) {}

    /** Policies share a target's audits and scheduled backups, so those count once, as the busiest policy has them. */
    static Prognosis combine(List<Prognosis> all) {
        Map<List<Object>, UpkeepBill> upkeep = new LinkedHashMap<>();
        all.stream().flatMap(one -> one.upkeep.stream())
                .forEach(bill -> upkeep.merge(List.of(bill.purpose, bill.target), bill,
                        (one, other) -> one.purpose == TrafficLog.Purpose.COMPACTION
                                ? new UpkeepBill(one.purpose, one.target, Bill.CostSummary.of(List.of(one.sum,
                                        other.sum)))
                                : one.sum.requests() < other.sum.requests() ? other : one));
        return new Prognosis(all.stream().flatMap(one -> one.finish.stream()).max(Comparator.naturalOrder()), Map.of(),
                all.stream().flatMap(one -> one.caveats.stream()).distinct().toList(), List.copyOf(upkeep.values()),
                List.of(),
                Optional.empty());
    }
}
