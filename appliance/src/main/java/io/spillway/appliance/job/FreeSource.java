package io.spillway.appliance.job;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.appliance.free.FreeRequests;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.share.free.FreeJob;
import io.spillway.share.free.FreeProgress;
import io.spillway.share.free.FreeProgress.Total;
import io.spillway.share.free.Outcome;
import jakarta.inject.Singleton;

/** The jobs that remove offloaded files from shares. */
@Singleton
record FreeSource(FreeRequests requests) implements JobSource {
    private static final String KIND = "free-source";

    @Override
    public List<String> kinds() {
        return List.of(KIND);
    }

    /** A plan that has failed was reported to its operator, and needs no alarm. */
    @Override
    public List<JobView> list(NamespaceName namespace) {
        return requests.jobs().list().stream().filter(job -> namespace.contains(job.request().bucket().value()))
                .filter(job -> job.state() != JobState.FAILED || job.progress().totals().containsKey(Total.PLANNED))
                .map(this::toJobView).toList();
    }

    private JobView toJobView(FreeJob job) {
        FreeProgress progress = job.progress();
        boolean started = progress.phase() != FreeProgress.Phase.PLAN;
        long done = Stream.of(Total.QUARANTINED, Total.DELETED, Total.LISTED)
                .mapToLong(total -> progress.get(total).objects()).sum();
        // The title differs, so that a mere plan or list does not end the alarm of a failed job.
        String title = (job.request().listOnly() ? "list of " : started ? "" : "plan for ")
                + Shell.quote(job.request().folder().path());
        JobView view = JobView.of(requests.jobs(), job, job.id(), KIND, title)
                .withProgress(done, "file").of(progress.get(Total.PLANNED).objects());
        if (progress.phase() == FreeProgress.Phase.GRACE && job.state() == JobState.RUNNING
                && job.problem().isEmpty()) {
            view.withProblem(progress.graceEnd()
                    .map(end -> "its files stay in the quarantine until " + end.truncatedTo(ChronoUnit.SECONDS)));
        }
        view.addFindings(started
                ? Stream.of(Total.QUARANTINED, Total.DELETED, Total.RETURNED)
                        .filter(total -> progress.get(total).objects() > 0)
                        .map(total -> "%s: %s, %s".formatted(JobView.lowerCaseName(total),
                                Plural.count(progress.get(total).objects(), "file"),
                                new DataSize(progress.get(total).bytes())))
                        .toList()
                : progress.notices());
        for (Outcome outcome : Outcome.values()) {
            long files = progress.tally().get(outcome).objects();
            if (outcome.isProblem() && started) {
                view.addFailures(files, outcome.description());
            } else if (files > 0 && outcome != Outcome.SAFE) {
                view.addFindings(List.of("%s: %,d".formatted(outcome.description(), files)));
            }
        }
        return view;
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(requests.jobs(), KIND);
    }
}
