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
 * What a policy moves in the twelve months from the bill's first instant on, and what that costs.
 *
 * @param objects that were looked at, and their {@code bytes}
 * @param lately bytes that come in 28 days, as the last 28 show without bulk imports
 * @param rules that move something, in the order of the policy
 * @param weeks what moves when; the first is due at once
 * @param warnings what an author should know before the policy is in force
 * @param protection what {@code protect} costs, with the parts that are in no sum
 * @param unread why objects are missing in it, if any are
 */
public record Bill(long objects, long bytes, long lately, Sum total, List<RuleBill> rules, List<Week> weeks,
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

    static Bill of(long objects, long bytes, long lately, List<RuleBill> rules, List<Week> weeks,
            List<String> warnings, List<String> protection, Prognosis prognosis) {
        return new Bill(objects, bytes, lately,
                Sum.of(Stream.concat(rules.stream().map(RuleBill::sum),
                        prognosis.upkeep().stream().map(Prognosis.UpkeepBill::sum)).toList()),
                rules, weeks,
                warnings, protection, List.of(), prognosis);
    }

    /** The same bill with more to know before. */
    public Bill with(List<String> more) {
        return new Bill(objects, bytes, lately, total, rules, weeks,
                Stream.concat(warnings.stream(), more.stream()).toList(), protection, unread, prognosis);
    }

    /** The same bill, of which some objects could not be read. */
    public Bill lacking(List<String> reasons) {
        return new Bill(objects, bytes, lately, total, rules, weeks, warnings, protection, reasons, prognosis);
    }

    /** One bill for several policies. */
    public static Bill joined(List<Bill> bills) {
        return bills.size() == 1
                ? bills.getFirst()
                : of(bills.stream().mapToLong(Bill::objects).sum(), bills.stream().mapToLong(Bill::bytes).sum(),
                        bills.stream().mapToLong(Bill::lately).sum(),
                        bills.stream().flatMap(bill -> bill.rules().stream()).toList(),
                        bills.stream().flatMap(bill -> bill.weeks().stream()).toList(),
                        bills.stream().flatMap(bill -> bill.warnings().stream()).distinct().toList(),
                        bills.stream().flatMap(bill -> bill.protection().stream()).distinct().toList(),
                        Prognosis.joined(bills.stream().map(Bill::prognosis).toList()))
                        .lacking(bills.stream().flatMap(bill -> bill.unread().stream()).toList());
    }

    /**
     * What one rule moves and costs.
     *
     * @param prices of the target, if there are any
     */
    public record RuleBill(String policy, String rule, Action action, String target, Optional<Tariff> prices, Sum sum) {
        public String does() {
            return rule.equals(PROTECT) ? "protect to " + target : action.toString();
        }
    }

    /** What goes to a target in a week, or comes from it. {@code expected} bytes are of objects that are not written yet. */
    public record Week(String policy, String rule, Action action, String target, int week, long objects, long bytes,
            long expected) {}

    /**
     * A sum of money, and what it is for.
     *
     * @param requests to move the objects
     * @param time that their bytes take; empty if nobody said how fast they may go
     * @param once for moving
     * @param months each with storage and reads
     * @param staying what the same objects would cost in each month if they stayed; empty if nobody said what that costs
     * @param paysAfter from which month on everything spent is less than staying would have cost; empty if that is unknown, or
     *        later than in ten years
     * @param uselessObjects whose move does not pay back in ten years, with their bytes; of no meaning without {@code staying}
     */
    public record Sum(long objects, long bytes, long requests, Optional<Duration> time, Money once, List<Money> months,
            List<Money> staying, OptionalInt paysAfter, long uselessObjects, long uselessBytes) {
        private static final int LONGEST = 120;
        private static final double ROUNDING = 1e-9;

        public Sum {
            months = List.copyOf(months);
            staying = List.copyOf(staying);
        }

        static Sum of(long objects, long bytes, long requests, Optional<Duration> time, Money once, List<Money> months,
                List<Money> staying, long uselessObjects, long uselessBytes) {
            return new Sum(objects, bytes, requests, time, once, months, staying, paysAfter(once, months, staying),
                    uselessObjects, uselessBytes);
        }

        /** Whether moves pay is a question of those whose objects could stay; recalls and upkeep are left out of it. */
        static Sum of(List<Sum> sums) {
            List<Sum> movable = sums.stream().filter(sum -> !sum.staying.isEmpty()).toList();
            List<Money> staying = movable.isEmpty() ? List.of() : each(movable, Sum::staying);
            return new Sum(sums.stream().mapToLong(Sum::objects).sum(), sums.stream().mapToLong(Sum::bytes).sum(),
                    sums.stream().mapToLong(Sum::requests).sum(),
                    sums.stream().flatMap(sum -> sum.time.stream()).reduce(Duration::plus), once(sums),
                    each(sums, Sum::months), staying, paysAfter(once(movable), each(movable, Sum::months), staying),
                    sums.stream().mapToLong(Sum::uselessObjects).sum(),
                    sums.stream().mapToLong(Sum::uselessBytes).sum());
        }

        private static Money once(List<Sum> sums) {
            return sums.stream().map(Sum::once).reduce(Money.ZERO, Money::plus);
        }

        private static List<Money> each(List<Sum> sums, Function<Sum, List<Money>> of) {
            return IntStream.range(0, Months.COUNT).mapToObj(month -> sums.stream().map(of).filter(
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
            for (int month = 1; month <= LONGEST; month++) {
                int like = Math.min(month, months.size()) - 1;
                ahead += staying.get(like).amount() - months.get(like).amount();
                // What is ahead now may fall behind again: bytes are paid for a while after they are deleted.
                pays = ahead < -ROUNDING ? month + 1 : pays;
            }
            return pays > LONGEST ? OptionalInt.empty() : OptionalInt.of(pays);
        }
    }
}
