package io.spillway.appliance.admin;

import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

import io.micronaut.core.annotation.Nullable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.WorkState;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.policy.Rule;
import io.spillway.tier.run.IntentCounts;
import io.spillway.tiering.policy.BucketLifecycles;
import io.spillway.tiering.policy.PolicyRegistry;

/** Describes and assesses policy runs. */
record RunAnswers(PolicyRegistry policies, Clock clock) {
    /** Assesses only the scan, for a caller that does not wait for the moves. */
    RunAnswer of(PolicyRunRecord run, IntentCounts counts) {
        return of(run, counts, null, List.of(), List.of());
    }

    /** @param undone what a settled run leaves undone */
    RunAnswer of(PolicyRunRecord run, IntentCounts counts, @Nullable Boolean settled, List<String> delays,
            List<String> undone) {
        RunReport report = run.report();
        List<RunAnswer.Rule> rules = run.policy().equals(BucketLifecycles.NAME)
                ? report.rules().stream().map(count -> toAnswer(count, "", counts)).toList()
                : policies.version(run.policy(), run.version())
                        .map(version -> version.policy().rules()).orElse(List.of()).stream()
                        .map(rule -> toAnswer(rule, report, counts)).toList();
        List<String> problems = problems(report, /* wait= */ false).toList();
        List<String> waitsFor = Stream.concat(problems(report, /* wait= */ true), delays.stream()).toList();
        long abandoned = counts.givenUp().values().stream().mapToLong(Long::longValue).sum();
        Assessment assessment = (settled == null ? JobClaims.PLANNED : JobClaims.DONE).assess(clock.instant())
                .require(JobClaims.ENDED, run.problem().isEmpty(), "the run ended early: " + run.problem().orElse(""))
                .require(JobClaims.ENDED, run.state() == PolicyRunRecord.State.DONE && !Boolean.FALSE.equals(settled),
                        "the run did not finish in time and is still running"
                                + (waitsFor.isEmpty() ? "" : "; it waits for " + String.join(", and for ", waitsFor))
                                + "; check it with: spillway policy history " + run.policy())
                .require(JobClaims.COMPLETE, problems.isEmpty(),
                        "the run met " + Plural.count(problems.size(), "problem"))
                .require(JobClaims.COMPLETE, abandoned == 0, Plural.count(abandoned, "move", "was", "were")
                        + " abandoned; spillway object explain shows why");
        if (Boolean.TRUE.equals(settled)) {
            assessment = assessment.examined(JobClaims.COMPLETE, 1,
                    Stream.concat(undone.stream(), problems(report, /* wait= */ true)).toList());
        }
        return new RunAnswer(run.policy(), run.number(), run.version(), lowerCaseName(run.trigger()), run.asked(),
                run.instant(), run.ended().orElse(null), WorkState.of(run.state()), run.problem().orElse(null),
                report.containers(), report.objects(), report.passed(), report.staying(), rules, problems, settled,
                waitsFor, counts.copiedFirst(), AssessmentAnswer.of(assessment));
    }

    private static Stream<String> problems(RunReport report, boolean wait) {
        return report.problems().stream().filter(problem -> wait == (problem.kind() == RunReport.Problem.Kind.WAITS))
                .map(RunReport.Problem::text);
    }

    private static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static RunAnswer.Rule toAnswer(Rule rule, RunReport report, IntentCounts counts) {
        String name = rule.name();
        RunReport.RuleCount count = report.rules().stream().filter(one -> one.rule().equals(name)).findFirst()
                .orElse(new RunReport.RuleCount(name, 0, 0, 0, 0, 0, 0));
        return toAnswer(count, rule.then().toString(), counts);
    }

    private static RunAnswer.Rule toAnswer(RunReport.RuleCount count, String action, IntentCounts counts) {
        String name = count.rule();
        return new RunAnswer.Rule(name, action, count.matched(), count.bytes(), count.due(),
                count.dueBytes(), count.planned(), count.unknown(), counts.givenUp().getOrDefault(name, 0L),
                counts.byRule().getOrDefault(name, Map.of()));
    }
}
