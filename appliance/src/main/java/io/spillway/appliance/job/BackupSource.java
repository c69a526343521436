package io.spillway.appliance.job;

import java.util.List;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.tiering.backup.BackupRun;
import io.spillway.tiering.backup.BackupScheduler;
import jakarta.inject.Singleton;

/** The metadata backups. */
@Singleton
record BackupSource(BackupScheduler backups) implements JobSource {
    @Override
    public List<String> kinds() {
        return List.of("backup");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return backups.list().stream().filter(run -> namespace.contains(run.target())).map(this::toJobView).toList();
    }

    private JobView toJobView(BackupRun run) {
        boolean endedEarly = run.state() == JobState.DONE && run.problem().isPresent();
        return JobView
                .of(backups, endedEarly ? run.withState(JobState.FAILED, run.problem()) : run, run.id(), "backup",
                        "to " + NamespaceName.local(run.target()))
                .withProgress(run.sent() + run.unchanged(), "bucket")
                .addFailures(
                        run.failures().stream().map(failure -> "bucket " + failure.bucket() + ": " + failure.reason())
                                .toList())
                .addFailures(run.failedCheck().map(reason -> "the restore check failed: " + reason).stream().toList());
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(backups, "backup");
    }
}
