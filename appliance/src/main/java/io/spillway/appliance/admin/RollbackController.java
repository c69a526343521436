package io.spillway.appliance.admin;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.RollbackAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.protect.ProtectionReport;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.policy.price.Tariff;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.protect.Rollback;
import io.spillway.tier.protect.RollbackJobs;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.recall.Recalls;
import org.jspecify.annotations.Nullable;

/** Rollbacks: each is planned first, and starts when it is resumed. */
@Controller("/v1/rollbacks")
@ExecuteOn(TaskExecutors.BLOCKING)
class RollbackController {
    private final Recalls recalls;
    private final RollbackJobs jobs;
    private final ProtectionReport report;
    private final History history;
    private final RemoteObjects remote;
    private final PolicyRegistry policies;

    RollbackController(Recalls recalls, RollbackJobs jobs, ProtectionReport report, TieringEngine engine,
            PolicyRegistry policies) {
        this.recalls = recalls;
        this.jobs = jobs;
        this.report = report;
        this.history = engine.protector().history();
        this.remote = engine.directory().objects();
        this.policies = policies;
    }

    /** Counts what would change in a bucket, under a prefix, or at one key. */
    @Post
    @Needs(Role.OPERATOR)
    RollbackAnswer plan(@Body Wanted wanted) throws ObjectStoreException, JobRefusedException {
        Instant to = ProtectionController.parseRequiredTime(wanted.to(), "to");
        if (wanted.key() != null && wanted.prefix() != null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "name a key or a prefix, not both");
        }
        String keys = wanted.key() == null ? Objects.requireNonNullElse(wanted.prefix(), "") : wanted.key();
        if (!keys.isEmpty() || wanted.key() != null) {
            var _ = Parameter.read(ObjectKey::new, keys);
        }
        ProtectionReport.Found found = report.find(RequestNamespace.qualifyBucket(wanted.bucket()));
        Candidates.ContainerEntry bucket = found.bucket();
        Optional<Candidates.ContainerEntry> earlier = history.state(bucket.ref()).covers(to)
                ? Optional.empty()
                : jobs.findDeletedBucket(bucket.name(), to);
        if (earlier.isPresent() && !found.deleted()) {
            throw new JobRefusedException(
                    "at " + to + ", " + bucket.name().localName() + " was another bucket, which has since been"
                            + " deleted; empty and delete the present one to free the name, then roll back again");
        }
        return toAnswer(jobs.plan(new Rollback.Selection(earlier.orElse(bucket).ref(), bucket.name(), to, keys,
                wanted.key() != null, found.deleted())));
    }

    /** Returns the plan and progress of a rollback. */
    @Get("/{id}")
    @Needs(Role.VIEWER)
    RollbackAnswer show(String id) {
        return toAnswer(find(id));
    }

    /** Starts a rollback, or continues it after a pause. */
    @Post("/{id}/resume")
    @Needs(Role.OPERATOR)
    RollbackAnswer resume(String id) throws ObjectStoreException, JobRefusedException {
        return toAnswer(jobs.control(find(id).id(), JobAction.RESUME));
    }

    /** Ends a rollback. Keys that it has changed stay so. */
    @Post("/{id}/cancel")
    @Needs(Role.OPERATOR)
    RollbackAnswer cancel(String id) throws ObjectStoreException, JobRefusedException {
        return toAnswer(jobs.cancelOrDiscard(find(id).id()));
    }

    private Rollback find(String id) {
        return jobs.find(id).filter(job -> RequestNamespace.contains(job.selection().bucket().value()))
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "there is no rollback " + id + "; spillway job list shows them"));
    }

    private RollbackAnswer toAnswer(Rollback job) {
        Rollback.Selection what = job.selection();
        boolean byVersions = false;
        Optional<String> cost = Optional.empty();
        Optional<String> warning = Optional.empty();
        long gone = job.planned().count(Action.GONE);
        Assessment plan = CommandClaims.SELECTION_CHANGED.assess(Instant.now()).require(JobClaims.COMPLETE, gone == 0,
                "the earlier content of " + Plural.count(gone, "key") + " no longer exists");
        try {
            plan = plan.require(JobClaims.SCOPE, what.prefix().isEmpty() || job.planned().changes() + gone > 0
                    || recalls.listKeys(what.bucket(), what.prefix()).stream()
                            .anyMatch(key -> !what.exact() || key.value().equals(what.prefix())),
                    "no key matches the selection, now or at that time; check --key or --prefix");
            byVersions = !history.state(what.container()).covers(what.moment());
            warning = jobs.clockWarning(what);
            cost = job.planned().copiedBytes() == 0 ? Optional.empty() : copyCost(job);
        } catch (ObjectStoreException _) {
            // The job itself says so if its bucket cannot be read.
        }
        return new RollbackAnswer(job.id(), what.bucket().localName(), what.moment(), what.prefix(), what.exact(),
                what.deleted(),
                byVersions, WorkState.of(job.state()), job.problem().orElse(null), job.started().orElse(null),
                toKeyCounts(job.planned()),
                toKeyCounts(job.done()), cost.orElse(null), job.reasons(), warning.orElse(null),
                AssessmentAnswer.of(plan));
    }

    private Optional<String> copyCost(Rollback job) throws ObjectStoreException {
        var copied = new Tariff.StoredUsage(job.planned().count(Action.COPY), job.planned().copiedBytes(), 0, 0,
                List.of(0.0, 0.0));
        return remote.usageByTarget(job.selection().container()).keySet().stream()
                .flatMap(target -> policies.price(target).stream())
                .max(Comparator.comparingDouble(price -> price.tariff().readCost(copied, 1).amount()))
                .map(price -> price.tariff().readCost(copied, 1).format(price.currency()));
    }

    private static RollbackAnswer.Keys toKeyCounts(Rollback.Tally tally) {
        return new RollbackAnswer.Keys(tally.count(Action.RESTORE), tally.count(Action.REVERT),
                tally.count(Action.REMOVE),
                tally.count(Action.VERSIONS), tally.count(Action.COPY), tally.count(Action.GONE),
                tally.count(Action.SKIPPED),
                tally.bytes(), tally.copiedBytes(), tally.examples().stream().map(example -> new RollbackAnswer.Example(
                        example.action().name().toLowerCase(Locale.ROOT), example.key())).toList());
    }

    /** The bucket and the time, and maybe a prefix or one key. */
    @Serdeable
    record Wanted(@Nullable String bucket, @Nullable String to, @Nullable String prefix, @Nullable String key) {}
}
