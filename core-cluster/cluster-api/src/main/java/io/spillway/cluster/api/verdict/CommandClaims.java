package io.spillway.cluster.api.verdict;

import java.time.Instant;
/** What commands claim whose work ends with their request. */
public final class CommandClaims {
    public static final Check ALL_READ = Check.of("all-read", "everything that the report covers could be read");
    public static final Claim REPORT_COMPLETE = Claim.of("report-complete", "the report is complete",
            "the report is incomplete", ALL_READ);

    public static final Claim CHANGE_COMPLETE = Claim.of("change-complete", "the change is complete",
            "the change is incomplete", JobClaims.COMPLETE);
    public static final Claim SELECTION_CHANGED = Claim.of("selection-changed", "all selected objects are done",
            "not everything that was asked for is done", JobClaims.SCOPE, JobClaims.COMPLETE);

    public static final Check NO_KNOWN_LOSS = Check.of("no-known-loss", "no object is known to be lost");
    public static final Claim NOTHING_LOST = Claim.of("nothing-lost", "no object is known to be lost",
            "objects are lost or in doubt", NO_KNOWN_LOSS);

    public static final Check NO_DIFFERENCE = Check.of("no-difference", "every resource equals its file");
    public static final Claim FOLDER_MATCHES = Claim.of("folder-matches", "the appliance matches the folder",
            "the appliance differs from the folder", NO_DIFFERENCE);

    public static final Check PASSES = Check.of("passes", "every test has passed", Check.Kind.ESSENTIAL);
    /** For a check or a test of a policy, a price book, a function or a target. */
    public static final Claim TEST_PASSED = Claim.of("test-passed", "the test has passed", "the test has failed",
            PASSES);

    public static final Check NO_FAILURE = Check.of("no-failure", "nothing is broken", Check.Kind.ESSENTIAL);
    public static final Check NO_WARNING = Check.of("no-warning", "nothing needs attention");
    public static final Claim HEALTHY = Claim.of("healthy", "the installation is healthy",
            "the installation needs attention", NO_FAILURE, NO_WARNING);

    private CommandClaims() {}

    /** Assesses a report that has these gaps. */
    public static Assessment report(boolean complete, String gaps) {
        return REPORT_COMPLETE.assess(Instant.now()).require(ALL_READ, complete, gaps);
    }

    public static Assessment change(boolean complete, String left) {
        return CHANGE_COMPLETE.assess(Instant.now()).require(JobClaims.COMPLETE, complete, left);
    }

    public static Assessment test(boolean passed, String failure) {
        return TEST_PASSED.assess(Instant.now()).require(PASSES, passed, failure);
    }
}
