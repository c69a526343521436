package io.spillway.tier.run;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;

/**
 * How many intents of a policy's rules are in each state, from the journal. A version has one row for its open intent
 * and one for its latest that is over, so that objects are not counted twice in a state.
 *
 * @param byRule for each rule that has intents, its counts by state
 * @param givenUp for each rule, the intents of one run that were abandoned; rules without any are left out
 * @param recalled how many of those were abandoned because somebody recalled their objects, or protection came first
 * @param copiedFirst how many of those gave way to a protection copy
 */
public record IntentCounts(Map<String, Map<String, Long>> byRule, Map<String, Long> givenUp, long recalled,
        long copiedFirst) {
    /** The stored reason of a move that a recall has ended. */
    public static final String RECALLED_REASON = TransitionState.Abandoned.RECALLED;
    /** The prefix of the stored reason for a move that a recall's stay has prevented. */
    static final String STAY_REASON_PREFIX = "somebody recalled the object";
    public static final IntentCounts NONE = new IntentCounts(Map.of(), Map.of(), 0, 0);
    private static final int COHORT_PAGE_SIZE = 2000;

    public IntentCounts {
        byRule = Map.copyOf(byRule);
        givenUp = Map.copyOf(givenUp);
    }

    /**
     * Counts by paging through the containers that the run's policy applies to.
     *
     * @param run whose abandoned intents are counted apart
     */
    public static IntentCounts of(RunRequest run, Candidates candidates, Transitions transitions)
            throws ObjectStoreException {
        var counting = new Counting(run);
        GovernedContainers.forEach(candidates, container -> GovernedContainers.governs(run.policy(), container),
                Optional.empty(), container -> {
                    try {
                        counting.countContainer(container, transitions);
                    } catch (ObjectStoreException.Unavailable _) {
                        // The run reports the bucket as passed over, and does not settle.
                    }
                    return true;
                });
        return counting.result();
    }

    /** Counts in one container, for a policy that applies to no other. */
    public static IntentCounts of(RunRequest run, ContainerEntry container, Transitions transitions)
            throws ObjectStoreException {
        var counting = new Counting(run);
        counting.countContainer(container, transitions);
        return counting.result();
    }

    private record Counting(RunRequest run, Map<String, Map<String, Long>> byRule, Map<String, Long> givenUp,
            AtomicLong recalled, AtomicLong copiedFirst) {
        Counting(RunRequest run) {
            this(run, new LinkedHashMap<>(), new LinkedHashMap<>(), new AtomicLong(), new AtomicLong());
        }

        IntentCounts result() {
            return new IntentCounts(byRule, givenUp, recalled.get(), copiedFirst.get());
        }

        void countContainer(ContainerEntry container, Transitions transitions) throws ObjectStoreException {
            Optional<TierTotals> totals = transitions.totals(container.ref());
            if (totals.isPresent()) {
                totals.get().moves().forEach(this::count);
                return;
            }
            var page = transitions.cohorts(container.ref(), 0, COHORT_PAGE_SIZE);
            while (!page.isEmpty()) {
                page.stream().map(TierTotals.Moves::of).forEach(this::count);
                page = page.size() < COHORT_PAGE_SIZE
                        ? List.of()
                        : transitions.cohorts(container.ref(), page.getLast().number(), COHORT_PAGE_SIZE);
            }
        }

        private void count(TierTotals.Moves moves) {
            TierTotals.Group group = moves.group();
            if (!group.policy().equals(run.policy().policy().name())) {
                return;
            }
            long intents = moves.intents();
            byRule.computeIfAbsent(group.rule(), _ -> new LinkedHashMap<>()).merge(stageName(group.stage()), intents,
                    Long::sum);
            if (group.failure().orElse(null) instanceof TierTotals.Failure(long version, var instant, String reason)
                    && version == run.policy().number() && instant.equals(run.instant())) {
                givenUp.merge(group.rule(), intents, Long::sum);
                recalled.addAndGet(reason.equals(RECALLED_REASON) || reason.startsWith(STAY_REASON_PREFIX)
                        || reason.equals(TransitionState.Abandoned.COPIED_FIRST) ? intents : 0);
                copiedFirst.addAndGet(reason.equals(TransitionState.Abandoned.COPIED_FIRST) ? intents : 0);
            }
        }
    }

    /** The run's moves that were abandoned for another reason than a recall or a protecting copy. */
    public long failed() {
        return givenUp.values().stream().mapToLong(Long::longValue).sum() - recalled;
    }

    /** A state's name for people and programs. */
    public static String stageName(TransitionState state) {
        return stageName(TierTotals.Stage.of(state));
    }

    private static String stageName(TierTotals.Stage stage) {
        return stage.name().toLowerCase(Locale.ROOT);
    }
}
