package io.spillway.appliance.job;

import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.protect.CopyJobs;
import io.spillway.tier.protect.Rollback;
import io.spillway.tier.protect.RollbackJobs;
import jakarta.inject.Singleton;

/** Rollbacks, and the jobs on protecting copies. */
@Singleton
record ProtectionSource(RollbackJobs rollbacks, TieringEngine engine) implements JobSource {
    @Override
    public List<String> kinds() {
        return List.of("rollback", "refetch", "cleanup");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return Stream.concat(
                rollbacks.list().stream().filter(job -> namespace.contains(job.selection().bucket().value()))
                        .map(this::toJobView),
                engine.protector().copyJobs().list().stream().filter(job -> namespace.contains(job.bucket().value()))
                        .map(this::toJobView))
                .toList();
    }

    private JobView toJobView(Rollback job) {
        Rollback.Selection what = job.selection();
        String title = what.bucket().localName()
                + (what.prefix().isEmpty() ? "" : (what.exact() ? ", key " : ", prefix ") + Shell.quote(what.prefix()))
                + " to "
                + what.moment();
        return JobView.of(rollbacks, job, job.id(), "rollback", title).withProgress(job.done().changes(), "key")
                .of(job.planned().changes())
                .addFailures(job.done().count(History.Action.GONE), "keys whose earlier content no longer exists")
                .addFailures(job.done().count(History.Action.SKIPPED), "keys that clients wrote after the plan")
                .addFindings(Stream.concat(job.done().examples().stream()
                        .filter(example -> example.action() == History.Action.GONE
                                || example.action() == History.Action.SKIPPED)
                        .map(example -> "not changed: " + Shell.quote(example.key())),
                        job.started().filter(_ -> job.done().changes() > 0)
                                .map(time -> "to undo it, roll back to " + time).stream())
                        .toList());
    }

    private JobView toJobView(CopyJobs.Job job) {
        String kind = JobView.lowerCaseName(job.kind());
        boolean fetches = job.kind() == CopyJobs.Kind.REFETCH;
        return JobView.of(engine.protector().copyJobs(), job, kind + ":" + job.bucket().localName(), kind,
                (fetches ? "local copies of " : "protecting copies of ") + job.bucket().localName())
                .withProgress(job.seen(), "object")
                .addFailures(job.failed(),
                        fetches
                                ? "objects that could not be fetched"
                                : "copies that stay, because the local one is damaged");
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return Stream.concat(JobView.forUnreadableRows(rollbacks, "rollback").stream(),
                JobView.forUnreadableRows(engine.protector().copyJobs(), "refetch").stream()).toList();
    }
}
