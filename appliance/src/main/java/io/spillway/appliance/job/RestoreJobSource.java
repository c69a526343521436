package io.spillway.appliance.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.micronaut.context.annotation.Requires;
import io.spillway.appliance.node.RestoreJob;
import io.spillway.appliance.node.RestoreJobs;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;

/** The part of the last restore that the restored node has done. */
@Singleton
@Requires(beans = ClusterMembership.class)
record RestoreJobSource(RestoreJobs restores) implements JobSource {
    private static final String KIND = "restore";

    @Override
    public List<String> kinds() {
        return List.of(KIND);
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return restores.list().stream().filter(_ -> namespace.isDefault())
                .map(this::toView).toList();
    }

    /** A job with problems counts as failed, which raises an alarm. It has run to its end nevertheless. */
    private JobView toView(RestoreJob job) {
        JobView view = JobView.of(restores, job, job.id(), KIND, "from " + job.from())
                .withProgress(job.buckets() - (long) restores.countRemaining(), "bucket").of(job.buckets())
                .addFailures(job.earlierProblems(), "problems that backup restore has reported")
                .addFindings(job.findings());
        return job.state() == JobState.FAILED && !job.findings().isEmpty()
                ? view.withOwnAlarm(AlarmKind.RESTORE_INCOMPLETE.of(), job.findings().getFirst()).withAssessment(
                        JobClaims.assess(JobClaims.DONE, Instant.now(), job.id(), JobState.DONE, Optional.empty())
                                .require(JobClaims.COMPLETE, false,
                                        job.problem().orElseThrow() + "; see: spillway job show " + job.id()))
                : view;
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(restores, KIND);
    }
}
