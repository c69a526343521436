package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/**
 * The planned effects of a policy change.
 *
 * @param version the active version; null if there is none
 * @param next the version after applying; null if there is none
 * @param state running, done or failed
 * @param looked the objects scanned so far
 * @param warnings what to review before applying
 * @param finishes when all objects that are due now will have moved
 * @param deletionsHeld due objects that the brake or a missing site replica keeps; null from earlier releases
 */
@Serdeable
public record PlanAnswer(String plan, String policy, @Nullable Long version, @Nullable Long next,
        @Nullable String runs, WorkState state, @Nullable String problem, long looked, List<String> gained,
        List<String> lost, List<String> kept, List<RulePlan> rules, Volume holdsEnding, Volume movesEnding,
        List<ObjectEffect> examples, List<String> problems, List<String> warnings, @Nullable Instant finishes,
        List<Caveat> caveats, @Nullable AssessmentAnswer assessment, @Nullable Long deletionsHeld) {
    /** Returns how many objects the next run deletes, which may be fewer than are due. */
    public long deletedAtNextRun() {
        return rules.stream().filter(rule -> BillAnswer.deletes(rule.action())).mapToLong(rule -> rule.now().objects())
                .sum() - StatusAnswer.orZero(deletionsHeld);
    }

    /** What a person has to confirm about the policy's locks; empty if it sets none. */
    public Optional<String> irreversible() {
        List<RulePlan> locking = rules.stream().filter(RulePlan::locks).toList();
        long due = locking.stream().mapToLong(rule -> rule.now().objects()).sum();
        return Optional
                .of("This policy locks %,d object version%s at its next run, and more as they match. %s".formatted(due,
                        due == 1 ? "" : "s",
                        locking.stream().anyMatch(rule -> rule.action().startsWith("retain in compliance"))
                                ? "Nobody can undo a compliance lock."
                                : "Removing the policy does not unlock them."))
                .filter(_ -> !locking.isEmpty());
    }

    /** Objects and their bytes. */
    @Serdeable
    public record Volume(long objects, long bytes) {}

    /**
     * What a rule holds, what it moves now, and what more within 30 days. {@code time} is for what goes to a target
     * now. {@code waiting} is due, and over the budget.
     */
    @Serdeable
    public record RulePlan(String rule, String action, Volume holds, Volume now, Volume soon,
            LineAnswer.@Nullable TimeEstimate time, @Nullable Volume waiting) {
        public boolean locks() {
            return action.startsWith("retain ");
        }
    }

    /** What would become of one object. */
    @Serdeable
    public record ObjectEffect(String bucket, String key, long bytes, String what) {}

    /** The next page is behind {@code after} in {@code bucket}; both are null when there are no more. */
    @Serdeable
    public record ObjectsAnswer(List<ObjectEffect> objects, @Nullable String bucket, @Nullable String after) {}

    /** Returns whether the plan covers every bucket, as the appliance has assessed it. */
    public Assessment verdict() {
        return AssessmentAnswer.read(CommandClaims.REPORT_COMPLETE, assessment);
    }
}
