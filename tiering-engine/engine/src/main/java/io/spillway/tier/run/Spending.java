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
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.registry.StateStore;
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
 * Tracks each policy's budget usage in one state row. Usage is saved before moves are planned, so a crash may overcount
 * but never undercounts.
 */
public final class Spending {
    private static final RowCodec<List<StoredUse>> ROWS = RowLayout.POLICY_BUDGET.ofLines(
            row -> new StoredUse(new Window(row.text("period"), row.text("begin"), row.text("unit")),
                    Double.parseDouble(row.text("amount")), row.text("state").equals("full"), row.text("limit")),
            use -> List.of(use.window.period, use.window.begin, use.window.unit, use.amount, use.full ? "full" : "open",
                    use.limit));

    private final StateStore stateStore;
    private final PolicyVersions policyVersions;
    private final InstantSource time;

    /** Identifies the day or month of a limit, and its unit. */
    private record Window(String period, String begin, String unit) {}

    private record StoredUse(Window window, double amount, boolean full, String limit) {}

    public Spending(StateStore stateStore, PolicyVersions policyVersions, InstantSource time) {
        this.stateStore = stateStore;
        this.policyVersions = policyVersions;
        this.time = time;
    }

    /** Limits how much one policy run may move. */
    public interface Allowance {
        /** The allowance of a policy without a budget. */
        Allowance UNLIMITED = (_, _, _) -> Optional.empty();

        /**
         * Charges a move to the budget if it fits.
         *
         * @param mandatory whether it frees space on full disks, and so ignores the limit
         * @return why it must wait; empty if it may proceed
         */
        Optional<Problem> tryCharge(String target, long bytes, boolean mandatory);

        /** Saves the charges. Call it before planning the moves. */
        default void save() throws ObjectStoreException {}
    }

    /**
     * Why moves are blocked.
     *
     * @param until when they resume; empty if an operator must act
     */
    public record WaitReason(String reason, Optional<Instant> until) {}

    /** Returns a message for each target that is blocked because it has no price in the budget's currency. */
    public List<String> describeUnpriced(Policy policy) {
        return policy.budget().limits().stream().filter(limit -> limit.currency().isPresent())
                .flatMap(limit -> policy.rules().stream().map(Rule::then).filter(Action.Tier.class::isInstance)
                        .map(action -> ((Action.Tier) action).target()).distinct()
                        .filter(target -> price(target, 0, limit, policyVersions::price).isEmpty())
                        .map(target -> describeUnpriced(target, limit)))
                .toList();
    }

    private static String describeUnpriced(String target, Limit limit) {
        return "the cost of a move to target " + target + " in " + limit.currency().orElseThrow()
                + " is unknown, so nothing goes there under the budget of " + limit
                + "; give its prices with spillway target prices set or prices.contract, or write the budget as a size";
    }

    private static Optional<Money> price(String target, long bytes, Limit limit,
            Function<String, Optional<MovePrice>> prices) {
        return prices.apply(target).filter(price -> limit.currency().orElseThrow().equals(price.currency()))
                .map(price -> price.of(bytes)).filter(Money::complete);
    }

    /** Returns the budget available to a run of the policy now. */
    public Allowance allowance(Policy policy) throws ObjectStoreException {
        return policy.budget().limits().isEmpty()
                ? Allowance.UNLIMITED
                : new BudgetAllowance(policy, loadUsage(policy,
                        time.instant()));
    }

    /** Returns why the policy's moves are blocked by its budget, if they are. */
    public Optional<WaitReason> waitReason(Policy policy) throws ObjectStoreException {
        List<String> unpriced = describeUnpriced(policy);
        if (!unpriced.isEmpty()) {
            return Optional.of(new WaitReason(unpriced.getFirst(), Optional.empty()));
        }
        return policy.budget().limits().isEmpty()
                ? Optional.empty()
                : loadUsage(policy, time.instant()).stream().filter(used -> used.full).findFirst()
                        .map(used -> new WaitReason(used.reason(), Optional.of(used.until)));
    }

    /** Returns the usage of each budget limit in the period that contains the instant. */
    public Map<Limit, Double> spent(Policy policy, Instant instant) {
        return loadUsage(policy, instant).stream().collect(Collectors.toMap(used -> used.limit, used -> used.amount));
    }

    private List<LimitUsage> loadUsage(Policy policy, Instant now) {
        Budget budget = policy.budget();
        List<LimitUsage> all = new ArrayList<>();
        List<StoredUse> lines = ROWS.in(stateStore).find(policy.name()).orElse(List.of());
        for (Limit limit : budget.limits()) {
            LimitUsage used = new LimitUsage(limit, new Window(limit.period().name().toLowerCase(Locale.ROOT),
                    budget.periodStart(limit, now).toString(), limit.currency().orElse("bytes")),
                    budget.nextPeriodStart(limit, now));
            lines.stream().filter(line -> line.window.equals(used.key)).findFirst().ifPresent(used::read);
            all.add(used);
        }
        return all;
    }

    /** The usage of one limit in its current period. */
    private static final class LimitUsage {
        private final Limit limit;
        private final Window key;
        private final Instant until;
        private double amount;
        private boolean full;

        LimitUsage(Limit limit, Window key, Instant until) {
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
            return limit.remainingMoves(amount, more) > 0;
        }

        String reason() {
            return "the budget of " + limit + " is used up";
        }
    }

    private final class BudgetAllowance implements Allowance {
        private final Policy policy;
        private final List<LimitUsage> used;
        private final Map<String, Optional<MovePrice>> cachedPrices = new HashMap<>();
        private boolean changed;

        BudgetAllowance(Policy policy, List<LimitUsage> used) {
            this.policy = policy;
            this.used = used;
        }

        @Override
        public Optional<Problem> tryCharge(String target, long bytes, boolean mandatory) {
            double[] more = new double[used.size()];
            for (int i = 0; i < more.length; i++) {
                Limit limit = used.get(i).limit;
                @Nullable
                Money price = limit.currency().isEmpty() ? Money.of((double) bytes) : price(target, bytes, limit);
                if (price == null && !mandatory) {
                    return Optional.of(new Problem(Problem.Kind.HINDERS, describeUnpriced(target, limit)));
                }
                more[i] = price == null ? 0 : price.amount();
            }
            for (int i = 0; i < more.length && !mandatory; i++) {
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
            return Spending
                    .price(target, bytes, limit, name -> cachedPrices.computeIfAbsent(name, policyVersions::price))
                    .orElse(null);
        }

        @Override
        public void save() throws ObjectStoreException {
            if (changed) {
                ROWS.in(stateStore).put(policy.name(), used.stream().map(LimitUsage::line).toList());
                changed = false;
            }
        }
    }
}
