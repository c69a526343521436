package io.spillway.appliance.job;

import java.util.List;

import io.spillway.appliance.survey.SurveyJobs;
import io.spillway.cluster.api.name.NamespaceName;
import jakarta.inject.Singleton;

/** The surveys of shares. */
@Singleton
record SurveySource(SurveyJobs surveys) implements JobSource {

    private static final String KIND = "survey";

    @Override
    public List<String> kinds() {
        return List.of(KIND);
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return surveys.listIn(namespace).stream().map(job -> JobView.of(surveys, job, job.id(), KIND, job.folder())
                .withProgress(job.files(), "file")
                .addFailures(job.result() == null ? 0 : job.result().unreadable(), "unreadable paths")).toList();
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(surveys, KIND);
    }
}
