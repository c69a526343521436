package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.cluster.api.verdict.Result;
import org.jspecify.annotations.Nullable;

/**
 * The verdict on a claim, with the result of each check that it needs.
 *
 * @param holds whether every check has passed, or has failed with a loss that was accepted
 * @param headline the verdict in a few words
 */
@Serdeable
public record AssessmentAnswer(String claim, boolean holds, String headline, Instant at, List<CheckResult> checks) {
    @Serdeable
    public enum State {
        @JsonProperty("passed")
        PASSED,
        @JsonProperty("accepted")
        ACCEPTED,
        @JsonProperty("failed")
        FAILED,
        @JsonProperty("unknown")
        UNKNOWN
    }

    /**
     * One check. If it has passed, it did so {@code at} that time, for {@code checked} of {@code total} items. Otherwise
     * it has a {@code reason}.
     *
     * @param acceptable whether a failure is a loss that may be accepted, under the name of the check
     */
    @Serdeable
    public record CheckResult(String check, String title, State state, boolean acceptable, @Nullable String reason,
            @Nullable Instant at, @Nullable Long checked, @Nullable Long total) {

        private static CheckResult of(Check check, Result result) {
            return switch (result) {
                case Result.Passed(Instant at, long checked, long total) -> new CheckResult(check.id(), check.title(),
                        State.PASSED, check.kind() == Check.Kind.ACCEPTABLE, null, at, checked, total);
                case Result.Accepted(String reason) -> withReason(check, State.ACCEPTED, reason);
                case Result.Failed(String reason) -> withReason(check, State.FAILED, reason);
                case Result.Unknown(String reason) -> withReason(check, State.UNKNOWN, reason);
            };
        }

        private static CheckResult withReason(Check check, State state, String reason) {
            return new CheckResult(check.id(), check.title(), state, check.kind() == Check.Kind.ACCEPTABLE, reason,
                    null, null, null);
        }

        private Result result() {
            String why = reason == null ? "there is no evidence that " + title : reason;
            return switch (state) {
                case PASSED -> at == null || checked == null || total == null
                        ? new Result.Unknown(why)
                        : new Result.Passed(at, checked, total);
                case ACCEPTED -> new Result.Accepted(why);
                case FAILED -> new Result.Failed(why);
                case UNKNOWN -> new Result.Unknown(why);
            };
        }
    }

    public static AssessmentAnswer of(Assessment assessment) {
        return new AssessmentAnswer(assessment.claim().id(), assessment.holds(), assessment.headline(), assessment.at(),
                assessment.claim().checks().stream().map(check -> CheckResult.of(check, assessment.result(check)))
                        .toList());
    }

    /**
     * Reads what an appliance has sent about a claim. A check that it left out is unknown, and so are all checks if it
     * sent no assessment of that claim.
     */
    public static Assessment read(Claim claim, @Nullable AssessmentAnswer sent) {
        if (sent == null || !sent.claim.equals(claim.id())) {
            Assessment none = claim.assess(Instant.EPOCH);
            for (Check check : claim.checks()) {
                none = none.unknown(check, "the appliance sent no evidence; use the command line of its own release");
            }
            return none;
        }
        Assessment assessment = claim.assess(sent.at);
        for (Check check : claim.checks()) {
            for (CheckResult result : sent.checks) {
                if (result.check.equals(check.id())) {
                    assessment = assessment.with(check, result.result());
                }
            }
        }
        return assessment;
    }
}
