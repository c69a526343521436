package io.spillway.appliance.job;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.RecurringJobSettings;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.tier.audit.AuditJobs;
import io.spillway.tier.audit.AuditReport;
import io.spillway.tier.engine.TieringEngine;
import jakarta.inject.Singleton;

/** The current or last audit of each target. */
@Singleton
record AuditSource(TieringEngine engine) implements JobSource {
    @Override
    public List<String> kinds() {
        return List.of("audit");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) throws ObjectStoreException {
        return engine.auditor().reports().stream()
                .filter(report -> report.began().isPresent() && namespace.contains(report.target()))
                .map(this::toJobView).toList();
    }

    @Override
    public Optional<JobView> find(NamespaceName namespace, String id) throws ObjectStoreException {
        return id.startsWith("audit:") ? JobSource.super.find(namespace, id) : Optional.empty();
    }

    private JobView toJobView(AuditReport report) {
        String target = NamespaceName.local(report.target());
        AuditJobs jobs = engine.auditor().jobs();
        Optional<RecurringJobSettings> order = jobs.findOrder(AuditJobs.id(report.target()));
        JobView view = new JobView("audit:" + target, "audit", "target " + target,
                order.filter(RecurringJobSettings::isPaused).isPresent()
                        ? JobState.PAUSED
                        : report.over() ? JobState.DONE : JobState.RUNNING)
                .withStartTime(report.began().orElseThrow())
                .withProgress(report.count(AuditReport.Figure.OBJECTS), "remote object")
                .withProblem(order.flatMap(RecurringJobSettings::problem).or(report::waits))
                .blockedIf(jobs.isBlocked(AuditJobs.id(report.target())))
                .allowPauseAndResume(paused -> jobs.configure(AuditJobs.id(report.target()), paused, 0));
        report.troubles().forEach(trouble -> view.addFailures(trouble.objects(),
                "remote objects that are " + JobView.lowerCaseName(trouble.cause())));
        Assessment audited = engine.auditor().assess(report);
        Assessment job = JobClaims.assess(AuditClaims.AUDIT_DONE, audited.at(), view.id(), view.state(),
                report.waits());
        for (Check check : AuditClaims.AUDITED.checks()) {
            job = job.with(check, audited.result(check));
        }
        return view.withAssessment(job);
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(engine.auditor().jobs(), "audit");
    }
}
