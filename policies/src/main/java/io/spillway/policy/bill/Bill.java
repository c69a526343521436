package io.spillway.policy.bill;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;

/**
 * An estimate of what a policy moves in twelve months, and of the cost.
 *
 * @param objects the number of objects evaluated
 * @param recentIngestBytes the bytes ingested per 28 days, excluding bulk imports
 * @param rules the rules that move something, in policy order
 * @param weeks the moves by week; week 0 is due immediately
 * @param warnings what the author should know before applying the policy
 * @param protection notes on the cost of {@code protect}, including parts in no total
 * @param unread why some objects are missing from the estimate
 */
public record Bill(long objects, long bytes, long recentIngestBytes, CostSummary total, List<RuleBill> rules,
        List<WeeklyMoves> weeks,
        List<String> warnings, List<String> protection, List<String> unread, Prognosis prognosis) {
    /** Stands for a rule's name in the line of a policy's {@code protect}. */
    public static final String PROTECT = "(protect)";

    public Bill {
        protection = List.copyOf(protection);
        unread = List.copyOf(unread);
        rules = List.copyOf(rules);
        weeks = List.copyOf(weeks);
        warnings = List.copyOf(warnings);
    }

    static Bill of(long objects, long bytes, long recentIngestBytes, List<RuleBill> rules, List<WeeklyMoves> weeks,
            List<String> warnings, List<String> protection, Prognosis prognosis) {
        return new Bill(objects, bytes, recentIngestBytes,
                CostSummary.of(Stream.concat(rules.stream().map(RuleBill::sum),
                        prognosis.upkeep().stream().map(Prognosis.UpkeepBill::sum)).toList()),
                rules, weeks,
                warnings, protection, List.of(), prognosis);
    }

    /** Returns this bill with additional warnings. */
    public Bill withWarnings(List<String> more) {
        return new Bill(objects, bytes, recentIngestBytes, total, rules, weeks,
                Stream.concat(warnings.stream(), more.stream()).toList(), protection, unread, prognosis);
    }

    /** Returns this bill with the reasons why some objects could not be read. */
    public Bill withUnreadReasons(List<String> reasons) {
        return new Bill(objects, bytes, recentIngestBytes, total, rules, weeks, warnings, protection, reasons,
                prognosis);
    }

    /** Combines the bills of several policies into one. */
    public static Bill combine(List<Bill> bills) {
        return bills.size() == 1
                ? bills.getFirst()
                : of(bills.stream().mapToLong(Bill::objects).sum(), bills.stream().mapToLong(Bill::bytes).sum(),
                        bills.stream().mapToLong(Bill::recentIngestBytes).sum(),
                        bills.stream().flatMap(bill -> bill.rules().stream()).toList(),
                        bills.stream().flatMap(bill -> bill.weeks().stream()).toList(),
                        bills.stream().flatMap(bill -> bill.warnings().stream()).distinct().toList(),
                        bills.stream().flatMap(bill -> bill.protection().stream()).distinct().toList(),
                        Prognosis.combine(bills.stream().map(Bill::prognosis).toList()))
                        .withUnreadReasons(bills.stream().flatMap(bill -> bill.unread().stream()).toList());
    }

    /**
     * What one rule moves and costs.
     *
     * @param prices of the target, if there are any
     */
    public record RuleBill(String policy, String rule, Action action, String target, Optional<Tariff> prices,
            CostSummary sum) {
        public String describeAction() {
            return rule.equals(PROTECT) ? "protect to " + target : action.toString();
        }
    }

    /**
     * What goes to a target in a week, or comes from it. {@code expected} bytes are of objects that are not written
     * yet.
     */
    public record WeeklyMoves(String policy, String rule, Action action, String target, int week, long objects,
            long bytes,
            long expected) {}

    /**
     * The volume and cost of some moves.
     *
     * @param requests the requests needed to move the objects
     * @param time the transfer time; empty if no bandwidth is given
     * @param once the one-time cost of moving
     * @param months each month's cost of storage and reads
     * @param staying each month's cost without the moves; empty if there is no price for that
     * @param paysAfter the break-even month; empty if unknown or beyond ten years
     * @param uselessObjects the objects whose move does not pay back in ten years; meaningless without {@code staying}
     */
    public record CostSummary(long objects, long bytes, long requests, Optional<Duration> time, Money once,
            List<Money> months,
            List<Money> staying, OptionalInt paysAfter, long uselessObjects, long uselessBytes) {
        private static final int MAX_PAYBACK_MONTHS = 120;
        private static final double ROUNDING = 1e-9;

        public CostSummary {
            months = List.copyOf(months);
            staying = List.copyOf(staying);
        }

        static CostSummary of(long objects, long bytes, long requests, Optional<Duration> time, Money once,
                List<Money> months,
                List<Money> staying, long uselessObjects, long uselessBytes) {
            return new CostSummary(objects, bytes, requests, time, once, months, staying, paysAfter(once, months,
                    staying),
                    uselessObjects, uselessBytes);
        }

        /**
         * Adds up costs. The break-even counts only moves with a cost of staying, so it excludes recalls and upkeep.
         */
        static CostSummary of(List<CostSummary> sums) {
            List<CostSummary> movable = sums.stream().filter(sum -> !sum.staying.isEmpty()).toList();
            List<Money> staying = movable.isEmpty() ? List.of() : sumByMonth(movable, CostSummary::staying);
            return new CostSummary(sums.stream().mapToLong(CostSummary::objects).sum(),
                    sums.stream().mapToLong(CostSummary::bytes).sum(),
                    sums.stream().mapToLong(CostSummary::requests).sum(),
                    sums.stream().flatMap(sum -> sum.time.stream()).reduce(Duration::plus), once(sums),
                    sumByMonth(sums, CostSummary::months), staying, paysAfter(once(movable), sumByMonth(movable,
                            CostSummary::months), staying),
                    sums.stream().mapToLong(CostSummary::uselessObjects).sum(),
                    sums.stream().mapToLong(CostSummary::uselessBytes).sum());
        }

        private static Money once(List<CostSummary> sums) {
            return sums.stream().map(CostSummary::once).reduce(Money.ZERO, Money::plus);
        }

        private static List<Money> sumByMonth(List<CostSummary> sums, Function<CostSummary, List<Money>> of) {
            return IntStream.range(0, BillingYear.COUNT).mapToObj(month -> sums.stream().map(of).filter(
                    months -> !months.isEmpty()).map(months -> months.get(month)).reduce(Money.ZERO, Money::plus))
                    .toList();
        }

        public Money firstYear() {
            return months.stream().reduce(once, Money::plus);
        }

        private static OptionalInt paysAfter(Money once, List<Money> months, List<Money> staying) {
            if (staying.isEmpty() || !months.stream().reduce(once, Money::plus).complete()
                    || !staying.stream().allMatch(Money::complete)) {
                return OptionalInt.empty();
            }
            double ahead = -once.amount();
            int pays = 1;
            for (int month = 1; month <= MAX_PAYBACK_MONTHS; month++) {
                int like = Math.min(month, months.size()) - 1;
                ahead += staying.get(like).amount() - months.get(like).amount();
                // A saving can turn into a loss again, because deleted data is billed for a minimum duration.
                pays = ahead < -ROUNDING ? month + 1 : pays;
            }
            return pays > MAX_PAYBACK_MONTHS ? OptionalInt.empty() : OptionalInt.of(pays);
        }
    }
}
