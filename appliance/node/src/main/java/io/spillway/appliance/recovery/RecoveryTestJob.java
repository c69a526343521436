package io.spillway.appliance.recovery;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.RecoveryTestAnswer;
import io.spillway.admin.WorkState;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.Result;

/**
 * One test of recovery from a target.
 *
 * @param findings what it has found so far
 */
public record RecoveryTestJob(String id, String target, Instant begun, JobState state, Optional<String> problem,
        Findings findings) implements StoredJob<RecoveryTestJob> {

    /**
     * What a test has covered.
     *
     * @param buckets those that have a backup in the target
     * @param restored those that fitted the budgets, and whose backups were restored
     * @param versions those that the restored buckets have in the target
     * @param read those that were read and match their checksums
     * @param partial those that exceed the budget, and of which one part was read and matches
     * @param archived those that an archive class kept from being read
     * @param bytes of the backups and versions that were read
     * @param timeToServe from the start until the restored buckets could be read
     * @param failures the number of backups and versions that are damaged or missing
     * @param backupFailures the first of those that are backups
     * @param objectFailures the first of those that are versions
     */
    public record Findings(int buckets, int restored, long versions, long read, long partial, long archived, long bytes,
            Optional<Duration> timeToServe, long failures, List<String> backupFailures, List<String> objectFailures) {
        static final Findings NONE = new Findings(0, 0, 0, 0, 0, 0, 0, Optional.empty(), 0, List.of(), List.of());

        public List<String> firstFailures() {
            return Stream.concat(backupFailures.stream(), objectFailures.stream()).toList();
        }
    }

    /** The last test of one bucket in one target, and where the next one continues. */
    public record BucketResult(Instant at, long versions, long read, long failures, ObjectSample.Cursor cursor) {}

    @Override
    public RecoveryTestJob withState(JobState next, Optional<String> why) {
        return new RecoveryTestJob(id, target, begun, next, why, findings);
    }

    RecoveryTestJob withFindings(Findings more) {
        return new RecoveryTestJob(id, target, begun, state, problem, more);
    }

    /** Returns why the test has failed. Coverage that a budget or an archive class has limited is no failure. */
    public Optional<String> failure() {
        return state == JobState.FAILED ? problem : findings.firstFailures().stream().findFirst();
    }

    public Assessment assess(Instant now) {
        Assessment ended = JobClaims.assess(AuditClaims.RECOVERY_TESTED, now, id, state, problem);
        if (state != JobState.DONE) {
            return ended;
        }
        return ended.with(AuditClaims.BACKUPS_RESTORED, assessBackups()).with(AuditClaims.OBJECTS_READ,
                findings.objectFailures.isEmpty()
                        ? new Result.Passed(begun, findings.read + findings.partial,
                                findings.versions - findings.archived)
                        : new Result.Failed(findings.objectFailures.getFirst() + "; run: spillway target audit "
                                + NamespaceName.local(target)));
    }

    public RecoveryTestAnswer toAnswer(Instant now) {
        return new RecoveryTestAnswer(id, NamespaceName.local(target), begun, WorkState.of(state), problem.orElse(null),
                findings.buckets, findings.restored, findings.versions, findings.read, findings.partial,
                findings.archived,
                findings.bytes, findings.timeToServe.map(Duration::toMillis).orElse(null), findings.failures,
                findings.firstFailures(), AssessmentAnswer.of(assess(now)));
    }

    private Result assessBackups() {
        if (!findings.backupFailures.isEmpty()) {
            return new Result.Failed(findings.backupFailures.getFirst() + "; run: spillway target audit "
                    + NamespaceName.local(target));
        }
        if (findings.restored == 0) {
            return new Result.Unknown(findings.buckets == 0
                    ? "the target has no backup of a bucket; run: spillway backup create --to "
                            + NamespaceName.local(target)
                    : "no bucket's backup fits the budgets; raise tier.recovery-test-bytes and"
                            + " tier.recovery-test-space, or free disk space");
        }
        return new Result.Passed(begun, findings.restored, findings.buckets);
    }
}
