package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A run of a policy's text, as the first release answered it. {@code state} is running, done or failed, with the
 * {@code problem} that ended it; the other fields mean what they do in {@link RunAnswer}.
 *
 * @param run an opaque id
 */
@Serdeable
public record OneOffRunAnswer(String run, String policy, long version, Instant at, boolean dryRun, WorkState state,
        @Nullable String problem, long containers, long objects, long staying, List<RunAnswer.Rule> rules,
        List<String> problems, @Nullable Boolean settled, @Nullable AssessmentAnswer assessment) {

    public static OneOffRunAnswer of(RunAnswer run) {
        return new OneOffRunAnswer(run.policy() + "." + run.run(), run.policy(), run.version(), run.at(), false,
                run.isOpen() ? WorkState.RUNNING : run.state(), run.problem(), run.containers(), run.objects(),
                run.staying() + run.passed(), run.rules(), run.problems(), run.settled(), run.assessment());
    }

    /** A dry run is a plan. */
    public static OneOffRunAnswer of(PlanAnswer plan, Instant at) {
        List<RunAnswer.Rule> rules = plan.rules().stream()
                .map(rule -> new RunAnswer.Rule(rule.rule(), rule.action(),
                        rule.holds().objects() + rule.now().objects(),
                        rule.holds().bytes() + rule.now().bytes(), rule.now().objects(), rule.now().bytes(), 0, 0, 0,
                        Map.of()))
                .toList();
        return new OneOffRunAnswer(plan.plan() + ".dry", plan.policy(), Objects.requireNonNullElse(plan.next(), 0L), at,
                true,
                plan.state(), plan.problem(), plan.gained().size() + plan.kept().size(), plan.looked(),
                plan.looked() - rules.stream().mapToLong(RunAnswer.Rule::matched).sum(), rules, plan.problems(), null,
                plan.assessment());
    }

    /** Converts this one-off run to a numbered run, for printing. */
    public RunAnswer numbered() {
        return new RunAnswer(policy, dryRun ? 0 : Long.parseLong(run.substring(run.lastIndexOf('.') + 1)), version,
                "person", at, at, null, state, problem, containers, objects, 0, staying, rules, problems, settled,
                List.of(), null, assessment);
    }
}
