package io.spillway.appliance.job;

import java.time.Instant;
import java.util.List;

import io.spillway.admin.TransferAnswer;
import io.spillway.appliance.transfer.ActivityAnswers;
import io.spillway.appliance.transfer.TransferAnswers;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.transfer.job.CopyAssessment;
import io.spillway.transfer.job.TransferJob;
import io.spillway.transfer.job.TransferJobs;
import jakarta.inject.Singleton;

/** Imports and exports. */
@Singleton
record TransferSource(TransferRequests requests) implements JobSource {
    @Override
    public List<String> kinds() {
        return List.of("import", "offload", "export", "put-back");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return requests.jobs().list().stream().filter(job -> namespace.contains(job.request().account()))
                .map(this::toJobView).toList();
    }

    private JobView toJobView(TransferJob job) {
        TransferJobs jobs = requests.jobs();
        TransferAnswer now = TransferAnswers.of(job);

        // Without problems, what the source has deleted or a policy has expired meanwhile is done too.
        long done = job.problems() == 0
                ? now.progress().done().objects()
                : now.progress().copied().objects() + now.progress().unchanged().objects();
        JobView view = JobView.of(jobs, job, job.id(), now.kind(),
                Shell.quote(now.source()) + " to " + Shell.quote(now.destination()))
                .withAssessment(CopyAssessment.of(job, Instant.now())).withProgress(done, "object")
                .of(now.plan().objects()).withMeterAnswer(reading -> ActivityAnswers.of(reading, job))
                .addFailures(job.failedItems(), "files or objects that are missing or different")
                .addFindings(job.state() == JobState.READY ? now.plan().warnings() : List.of());
        return job.state().isOver()
                ? view
                : view.withRateLimit(job.rate(),
                        rate -> jobs.setRateLimit(job.id(), TransferRequests.validateRate(rate)));
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(requests.jobs(), "import");
    }
}
