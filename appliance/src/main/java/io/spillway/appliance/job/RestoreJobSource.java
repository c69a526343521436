package io.spillway.appliance.job;

import java.util.List;

import io.micronaut.context.annotation.Requires;
import io.spillway.appliance.node.RestoreJobs;
import io.spillway.cluster.api.name.NamespaceName;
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
                .map(job -> JobView.of(restores, job, job.id(), KIND, "from " + job.from())
                        .withProgress(job.buckets() - (long) restores.countRemaining(), "bucket").of(job.buckets())
                        .addFailures(job.earlierProblems(), "problems that backup restore has reported")
                        .addFindings(job.findings()))
                .toList();
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(restores, KIND);
    }
}
