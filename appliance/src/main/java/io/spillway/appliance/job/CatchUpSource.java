package io.spillway.appliance.job;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

import io.micronaut.context.annotation.Requires;
import io.spillway.appliance.recovery.CatchUpJob;
import io.spillway.appliance.recovery.CatchUpJobs;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;

/** The catch-ups of a promoted site. */
@Singleton
@Requires(beans = ClusterMembership.class)
record CatchUpSource(CatchUpJobs jobs) implements JobSource {
    private static final String KIND = "catch-up";

    @Override
    public List<String> kinds() {
        return List.of(KIND);
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return jobs.list().stream().filter(job -> job.namespace().equals(namespace))
                .map(job -> JobView.of(jobs, job, job.id(), KIND, titleOf(job))
                        .withProgress(job.tally().objects(), "object").addFindings(job.describe())
                        .withAssessment(job.assess(Instant.now())))
                .toList();
    }

    private static String titleOf(CatchUpJob job) {
        return job.buckets().isEmpty()
                ? "replicated buckets"
                : job.buckets().stream().map(ContainerName::localName).collect(Collectors.joining(", "));
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(jobs, KIND);
    }
}
