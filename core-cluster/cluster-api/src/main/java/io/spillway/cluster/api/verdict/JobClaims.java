package io.spillway.cluster.api.verdict;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;

/** What a job claims when it has ended. */
public final class JobClaims {
    public static final Check ENDED = Check.of("ended", "the job has run to its end", Check.Kind.ESSENTIAL);
    public static final Check SCOPE = Check.of("scope", "the selection matches something");
    public static final Check COMPLETE = Check.of("complete", "none of the work is left undone");
    public static final Claim DONE = Claim.of("job-done", "the job is done", "the job is incomplete", ENDED, COMPLETE);
    /** For a policy run whose moves nobody has waited for. */
    public static final Claim PLANNED = Claim.of("run-planned", "the run has planned its moves",
            "the run is incomplete",
            ENDED, COMPLETE);
    /** For work on objects that an operator has selected, where a typing error selects none. */
    public static final Claim SELECTION_DONE = Claim.of("selection-done", "all selected objects are done",
            "the job is incomplete", ENDED, SCOPE, COMPLETE);

    public static final Check EVACUATING = Check.of("evacuating", "nothing new goes to the target");
    public static final Check NOTHING_LEFT = Check.of("nothing-left", "no object is left in the target");
    public static final Claim TARGET_EMPTY = Claim.of("target-empty", "the target is evacuated",
            "the target is NOT empty; do not destroy it", EVACUATING, NOTHING_LEFT);

    public static final Check NO_TRANSFER = Check.of("no-transfer", "no transfer is running");
    public static final Claim QUIET = Claim.of("transfers-ended", "no transfer is running",
            "transfers are still running", NO_TRANSFER);

    private JobClaims() {}

    /** Returns the claim of the jobs of one kind. */
    public static Claim of(String kind) {
        return switch (kind) {
            case "import" -> CopyClaims.IMPORTED;
            case "offload" -> CopyClaims.OFFLOADED;
            case "export" -> CopyClaims.EXPORTED;
            case "put-back" -> CopyClaims.PUT_BACK;
            case "audit" -> AuditClaims.AUDIT_DONE;
            case "recovery-test" -> AuditClaims.RECOVERY_TESTED;
            case "catch-up" -> SiteClaims.CAUGHT_UP;
            case "recall", "batch" -> SELECTION_DONE;
            default -> DONE;
        };
    }

    /** Starts the assessment of a job with whether it has run to its end. */
    public static Assessment assess(Claim claim, Instant now, String id, JobState state, Optional<String> problem) {
        String cause = problem.map(": "::concat).orElse("");
        return claim.assess(now).with(ENDED, switch (state) {
            case DONE, IDLE -> new Result.Passed(now, 1, 1);
            case FAILED -> new Result.Failed("the job has failed" + cause);
            case CANCELLING, CANCELLED -> new Result.Failed("the job was cancelled" + cause);
            case READY -> new Result.Unknown("the job has not started; start it with: spillway job resume " + id);
            case PAUSED -> new Result.Unknown("the job is paused; continue it with: spillway job resume " + id);
            case PLANNING, RUNNING -> new Result.Unknown(
                    "the job is not done yet" + cause + "; follow it with: spillway job wait " + id);
        });
    }
}
