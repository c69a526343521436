package io.spillway.appliance.free;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.appliance.recovery.RecoveryTestJob;
import io.spillway.appliance.recovery.RecoveryTestJobs;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.line.pace.Throttle;
import io.spillway.share.free.RecoveryProof;
import io.spillway.tiering.keys.Rehearsals;

/** Shows that a bucket can be restored from a target, by an operator's receipt or by the appliance's own recovery test. */
public record TestedRecovery(Rehearsals rehearsals, Supplier<RecoveryTestJobs> tests,
        FormatLevels levels) implements RecoveryProof {
    /** The scheduled test has this interval by default, so a job usually needs none of its own. */
    private static final Duration MAX_AGE = Duration.ofDays(7);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    @Override
    public boolean lacksReceipt(String target) {
        return !levels.has(FormatFeature.RECOVERY_TESTS) && !rehearsals.isRehearsed(target);
    }

    @Override
    public Optional<String> findGap(ContainerRef bucket, String target, Instant planned, Throttle throttle)
            throws ObjectStoreException, InterruptedException {
        List<String> members = TargetRecords.members(target);
        if (rehearsals.isRehearsed(target) || members.stream().anyMatch(member -> hasPassed(bucket, member, planned))) {
            return Optional.empty();
        }
        String gap = "";
        for (String member : members) {
            try {
                RecoveryTestJob test = awaitTest(member, planned, throttle);
                if (hasPassed(bucket, member, planned)) {
                    return Optional.empty();
                }
                gap = "recovery test " + test.id() + test.failure().map(" has failed: "::concat)
                        .orElse(test.state() == JobState.DONE
                                ? " had no budget for this bucket"
                                : " is " + test.state().label());
            } catch (JobRefusedException e) {
                gap = String.valueOf(e.getMessage());
            }
        }
        return Optional.of(gap);
    }

    private boolean hasPassed(ContainerRef bucket, String target, Instant planned) {
        RecoveryTestJob.BucketResult last = tests.get().bucketResults(target).get(bucket.value());
        return last != null && last.failures() == 0 && last.versions() > 0 && last.at().isAfter(planned.minus(MAX_AGE))
                && tests.get().list().stream().filter(test -> test.target().equals(target) && test.state().isOver()
                        && test.state() != JobState.CANCELLED).findFirst()
                        .filter(test -> test.state() == JobState.DONE && test.findings().backupFailures().isEmpty())
                        .isPresent();
    }

    /** Returns an ended or paused test that began after the plan. A test that was running at the plan may have missed the bucket. */
    private RecoveryTestJob awaitTest(String target, Instant planned, Throttle throttle)
            throws JobRefusedException, ObjectStoreException, InterruptedException {
        Optional<RecoveryTestJob> since = tests.get().list().stream()
                .filter(test -> test.target().equals(target) && !test.begun().isBefore(planned)).findFirst();
        if (since.isPresent()) {
            return awaitEnd(since.get(), throttle);
        }
        RecoveryTestJob test = awaitEnd(tests.get().begin(target), throttle);
        return test.begun().isBefore(planned) ? awaitEnd(tests.get().begin(target), throttle) : test;
    }

    private RecoveryTestJob awaitEnd(RecoveryTestJob begun, Throttle throttle) throws InterruptedException {
        RecoveryTestJob test = begun;
        while (!test.state().isOver() && test.state() != JobState.PAUSED) {
            throttle.sleep(POLL_INTERVAL);
            throttle.throwIfStopped();
            test = tests.get().find(begun.id()).orElseGet(() -> begun.withState(JobState.CANCELLED));
        }
        return test;
    }
}
