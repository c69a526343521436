package io.spillway.tiering.backup;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.tier.backup.BackupReport;

/** A full metadata backup job, stored as CBOR. If a target failure stops it early, it is done and has a problem. */
public record BackupRun(String id, String target, Instant begun, JobState state, Optional<String> problem, long sent,
        long unchanged, long bytes,
        List<BackupReport.Failure> failures, Optional<String> failedCheck) implements StoredJob<BackupRun> {
    /** The row has to fit one log entry. The target's alarm counts all. */
    private static final int MAX_FAILURES = 200;

    @Override
    public BackupRun withState(JobState next, Optional<String> why) {
        return new BackupRun(id, target, begun, next, why, sent, unchanged, bytes, failures, failedCheck);
    }

    BackupRun withReport(BackupReport report, Optional<String> check) {
        return new BackupRun(id, target, begun, state, problem, report.sent(), report.unchanged(), report.bytes(),
                report.failures().stream().limit(MAX_FAILURES).toList(), check);
    }
}
