package io.spillway.appliance.job;

import java.util.List;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.line.meter.TransferId;
import io.spillway.tiering.targets.admin.EvacuationJobs;
import jakarta.inject.Singleton;

/** Evacuations of targets. */
@Singleton
record EvacuationSource(EvacuationJobs jobs) implements JobSource {
    @Override
    public List<String> kinds() {
        return List.of("evacuation");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return jobs.list().stream().filter(job -> namespace.contains(job.id())).map(this::toJobView).toList();
    }

    private JobView toJobView(EvacuationJobs.Progress job) {
        String target = NamespaceName.local(job.id());
        return JobView
                .of(jobs, job, "evacuation:" + target, "evacuation", target + " to " + NamespaceName.local(job.to()))
                .withProgress(job.total() - job.left(), "object").of(job.total())
                .withMeterFilter(new TransferId(TransferId.Kind.EVACUATION, job.id(), "")::equals);
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(jobs, "evacuation");
    }
}
