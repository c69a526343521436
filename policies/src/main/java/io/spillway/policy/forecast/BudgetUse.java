package io.spillway.policy.forecast;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.spillway.policy.Budget;
import io.spillway.policy.Budget.Limit;
import io.spillway.policy.price.Money;

/** The use of a budget as time passes in a plan or a replay. For one thread. */
public final class BudgetUse {
    private final Budget budget;
    private final List<Period> periods;

    private static final class Period {
        private final Limit limit;
        private double used;
        private Instant ends;

        Period(Limit limit, double used, Instant ends) {
            this.limit = limit;
            this.used = used;
            this.ends = ends;
        }
    }

    /**
     * Allows {@code count} objects to move now, and the rest to try again at {@code retry}. {@link Instant#MAX} means
     * that the target has no price.
     */
    public record Grant(double count, Instant retry) {}

    public BudgetUse(Budget budget, Map<Limit, Double> spent, Instant from) {
        this.budget = budget;
        this.periods = budget.limits().stream()
                .map(limit -> new Period(limit, spent.getOrDefault(limit, 0.0), budget.nextPeriodStart(limit, from)))
                .toList();
    }

    /**
     * Charges the budget for as many objects of this size as fit.
     *
     * @param mandatory whether they move regardless of the budget, as under a capacity rule
     */
    public Grant reserve(Destination to, long size, double count, boolean mandatory, Instant now) {
        resetExpiredPeriods(now);
        double[] each = new double[periods.size()];
        Grant grant = new Grant(count, now);
        for (int i = 0; i < each.length; i++) {
            Period period = periods.get(i);
            Money charge = charge(period.limit, to, size);
            if (!charge.complete() && !mandatory) {
                return new Grant(0, Instant.MAX);
            }
            each[i] = charge.complete() ? charge.amount() : 0;
            double fitting = period.limit.remainingMoves(period.used, each[i]);
            if (!mandatory && fitting < grant.count) {
                grant = new Grant(fitting, period.ends);
            }
        }
        for (int i = 0; i < each.length; i++) {
            periods.get(i).used += each[i] * grant.count;
        }
        return grant;
    }

    private static Money charge(Limit limit, Destination to, long size) {
        if (limit.currency().isEmpty()) {
            return Money.of((double) size);
        }
        return to.tariff().map(tariff -> tariff.book().currency()).equals(limit.currency())
                ? to.charge().apply(size)
                : Money.UNKNOWN;
    }

    /** Consumes up to {@code wanted} bytes of a target's budget, and returns the bytes granted. */
    double reserveBytes(double wanted, Instant now) {
        resetExpiredPeriods(now);
        double bytes = Math.max(0,
                periods.stream().mapToDouble(period -> period.limit.max() - period.used).reduce(wanted, Math::min));
        periods.forEach(period -> period.used += bytes);
        return bytes;
    }

    private void resetExpiredPeriods(Instant now) {
        for (Period period : periods) {
            if (!now.isBefore(period.ends)) {
                period.used = 0;
                period.ends = budget.nextPeriodStart(period.limit, now);
            }
        }
    }
}
