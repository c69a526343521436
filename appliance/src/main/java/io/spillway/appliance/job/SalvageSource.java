package io.spillway.appliance.job;

import java.util.List;
import java.util.stream.Stream;

import io.micronaut.context.annotation.Requires;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.salvage.SalvageJob;
import io.spillway.cluster.salvage.SalvageStatus;
import io.spillway.cluster.salvage.SalvageStatus.Result;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;

/** The last salvage or discard of each lost bucket. */
@Singleton
@Requires(beans = ClusterMembership.class)
record SalvageSource(ClusterMembership nodes) implements JobSource {
    @Override
    public List<String> kinds() {
        return List.of("salvage");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return nodes.cluster().salvages().list().stream().filter(job -> namespace.contains(job.id()))
                .map(this::toJobView)
                .toList();
    }

    private JobView toJobView(SalvageJob job) {
        SalvageStatus status = job.status();
        String bucket = NamespaceName.local(status.bucket().value());
        JobView view = JobView.of(nodes.cluster().salvages(), job, "salvage:" + bucket, "salvage",
                status.into().map(into -> bucket + " to " + NamespaceName.local(into.value()))
                        .orElse("discard " + bucket))
                .withProgress(status.count(Result.RESTORED) + status.count(Result.REBUILT), "version");
        Stream.of(Result.DOUBTFUL, Result.MISSING, Result.PENDING, Result.SKIPPED)
                .forEach(result -> view.addFailures(status.count(result), result.label()));
        return view.addFindings(status.findings());
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(nodes.cluster().salvages(), "salvage");
    }
}
