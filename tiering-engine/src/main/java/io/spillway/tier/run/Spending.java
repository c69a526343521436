package io.spillway.tier.run;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.policy.Budget;
import io.spillway.policy.Budget.Limit;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.price.Money;
import org.jspecify.annotations.Nullable;

/**
 * What policies have used of their budgets, a text for each policy. It is kept before moves are planned, so a crash may count
 * moves that never were, and forgets none.
 */
public final class Spending {
    private static final RowCodec<List<StoredUse>> ROWS = RowLayout.POLICY_BUDGET.ofLines(
            row -> new StoredUse(new Window(row.text("period"), row.text("begin"), row.text("unit")),
                    Double.parseDouble(row.text("amount")), row.text("state").equals("full"), row.text("limit")),
            use -> List.of(use.window.period, use.window.begin, use.window.unit, use.amount, use.full ? "full" : "open",
                    use.limit));

    private final KeptTexts texts;
    private final PolicyVersions prices;
    private final InstantSource time;

    /** Identifies the day or month of a limit, and its unit. */
    private record Window(String period, String begin, String unit) {}

    private record StoredUse(Window window, double amount, boolean full, String limit) {}

    public Spending(KeptTexts texts, PolicyVersions prices, InstantSource time) {
        this.texts = texts;
        this.prices = prices;
        this.time = time;
    }

    /** What one run may move. */
    public interface Allowance {
        /** For a policy without a budget. */
        Allowance ALL = (_, _, _) -> Optional.empty();

        /**
         * Takes a move out of the budget, if it fits.
         *
         * @param needed whether it is made in any case: what makes room on full disks waits for no budget
         * @return why it has to wait; empty if it may go
         */
        Optional<Problem> take(String target, long bytes, boolean needed);

        /** Keeps what was taken; called before it is planned. */
        default void keep() throws ObjectStoreException {}
    }

    /**
     * Why moves wait.
     *
     * @param until empty if somebody has to do something first
     */
    public record Waits(String reason, Optional<Instant> until) {}

    /** The targets that get nothing from a policy, since nobody knows what a move costs in the money of its budget. */
    public List<String> unpriced(Policy policy) {
        return policy.budget().limits().stream().filter(limit -> limit.currency().isPresent())
                .flatMap(limit -> policy.rules().stream().map(Rule::then).filter(Action.Tier.class::isInstance)
                        .map(action -> ((Action.Tier) action).target()).distinct()
                        .filter(target -> price(target, 0, limit, prices::price).isEmpty())
                        .map(target -> unpriced(target, limit)))
                .toList();
    }

    private static String unpriced(String target, Limit limit) {
        return "the cost of a move to target " + target + " in " + limit.currency().orElseThrow()
                + " is unknown, so nothing goes there under the budget of " + limit
                + "; give its prices with spillway target prices set or prices.contract, or write the budget as a size";
    }

    private static Optional<Money> price(String target, long bytes, Limit limit,
            Function<String, Optional<MovePrice>> prices) {
        return prices.apply(target).filter(price -> limit.currency().orElseThrow().equals(price.currency()))
                .map(price -> price.of(bytes)).filter(Money::complete);
    }

    /** What a run of the policy may move now. */
    public Allowance allowance(Policy policy) throws ObjectStoreException {
        return policy.budget().limits().isEmpty() ? Allowance.ALL : new Counted(policy, used(policy, time.instant()));
    }

    /** Whether something of the policy waits, because it did not fit into the budget of this day or month. */
    public Optional<Waits> waits(Policy policy) throws ObjectStoreException {
        List<String> unpriced = unpriced(policy);
        if (!unpriced.isEmpty()) {
            return Optional.of(new Waits(unpriced.getFirst(), Optional.empty()));
        }
        return policy.budget().limits().isEmpty()
                ? Optional.empty()
                : used(policy, time.instant()).stream().filter(used -> used.full).findFirst()
                        .map(used -> new Waits(used.reason(), Optional.of(used.until)));
    }

    /** What is used of each limit in the period of an instant. */
    public Map<Limit, Double> spent(Policy policy, Instant instant) {
        return used(policy, instant).stream().collect(Collectors.toMap(used -> used.limit, used -> used.amount));
    }

    private List<Used> used(Policy policy, Instant now) {
        Budget budget = policy.budget();
        List<Used> all = new ArrayList<>();
        List<StoredUse> lines = ROWS.in(texts).find(policy.name()).orElse(List.of());
        for (Limit limit : budget.limits()) {
            Used used = new Used(limit, new Window(limit.period().name().toLowerCase(Locale.ROOT),
                    budget.begin(limit, now).toString(), limit.currency().orElse("bytes")),
                    budget.next(limit, now));
            lines.stream().filter(line -> line.window.equals(used.key)).findFirst().ifPresent(used::read);
            all.add(used);
        }
        return all;
    }

    /** One limit in its period that goes on now. */
    private static final class Used {
        private final Limit limit;
        private final Window key;
        private final Instant until;
        private double amount;
        private boolean full;

        Used(Limit limit, Window key, Instant until) {
            this.limit = limit;
            this.key = key;
            this.until = until;
        }

        void read(StoredUse line) {
            amount = line.amount;
            // Another budget may have been put in force since.
            full = line.full && line.limit.equals(limit.written());
        }

        StoredUse line() {
            return new StoredUse(key, amount, full, limit.written());
        }

        boolean fits(double more) {
            return limit.fitting(amount, more) > 0;
        }

        String reason() {
            return "the budget of " + limit + " is used up";
        }
    }

    private final class Counted implements Allowance {
        private final Policy policy;
        private final List<Used> used;
        private final Map<String, Optional<MovePrice>> known = new HashMap<>();
        private boolean changed;

        Counted(Policy policy, List<Used> used) {
            this.policy = policy;
            this.used = used;
        }

        @Override
        public Optional<Problem> take(String target, long bytes, boolean needed) {
            double[] more = new double[used.size()];
            for (int i = 0; i < more.length; i++) {
                Limit limit = used.get(i).limit;
                @Nullable
                Money price = limit.currency().isEmpty() ? Money.of((double) bytes) : price(target, bytes, limit);
                if (price == null && !needed) {
                    return Optional.of(new Problem(Problem.Kind.HINDERS, unpriced(target, limit)));
                }
                more[i] = price == null ? 0 : price.amount();
            }
            for (int i = 0; i < more.length && !needed; i++) {
                if (!used.get(i).fits(more[i])) {
                    changed |= !used.get(i).full;
                    used.get(i).full = true;
                    return Optional.of(new Problem(Problem.Kind.WAITS,
                            used.get(i).reason() + "; the rest waits until " + used.get(i).until));
                }
            }
            for (int i = 0; i < more.length; i++) {
                used.get(i).amount += more[i];
            }
            changed = true;
            return Optional.empty();
        }

        private @Nullable Money price(String target, long bytes, Limit limit) {
            return Spending.price(target, bytes, limit, name -> known.computeIfAbsent(name, prices::price))
                    .orElse(null);
        }

        @Override
        public void keep() throws ObjectStoreException {
            if (changed) {
                ROWS.in(texts).put(policy.name(), used.stream().map(Used::line).toList());
                changed = false;
            }
        }
    }
}
