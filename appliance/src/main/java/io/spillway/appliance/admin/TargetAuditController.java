package io.spillway.appliance.admin;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.TargetAuditAnswer;
import io.spillway.admin.TargetAuditAnswer.Stray;
import io.spillway.admin.TargetAuditAnswer.Trouble;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.tier.audit.AuditReport;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.TierException;
import org.jspecify.annotations.Nullable;

/** Whether targets hold what they should. */
@Controller("/v1/target-audits")
@ExecuteOn(TaskExecutors.BLOCKING)
public class TargetAuditController {
    private final TieringEngine engine;

    TargetAuditController(TieringEngine engine) {
        this.engine = engine;
    }

    /** Lists the current or last audit of each target, by name. */
    @Get
    @Needs(Role.VIEWER)
    List<TargetAuditAnswer> list() throws ObjectStoreException {
        return engine.auditor().reports().stream()
                .filter(report -> RequestNamespace.contains(report.target())).map(this::toAnswer)
                .toList();
    }

    /** Starts an audit of a target now, or resumes a waiting one. */
    @Post
    @Needs(Role.OPERATOR)
    TargetAuditAnswer begin(@Body NewAudit audit) throws TierException, ObjectStoreException {
        String target = RequestNamespace.qualify(audit.target());
        return toAnswer(engine.auditor().requestAudit(target, RequestedDepth.atLeast(Depth.SAMPLE, audit.depth()))
                .orElseThrow(() -> new TierException(
                        TargetRecords.members(target).size() > 1
                                ? target + " is a pair of targets; each has an audit of its own, so name one of them"
                                : "there is no target \"" + target
                                        + "\" that is in service here; spillway target list shows"
                                        + " all targets. If it is read-only here, audit it at the site that owns it")));
    }

    private TargetAuditAnswer toAnswer(AuditReport report) {
        return new TargetAuditAnswer(report.target(), state(report), report.waits().orElse(null),
                report.began().orElse(null), report.ended().orElse(null), report.count(Figure.OBJECTS),
                report.count(Figure.BYTES), report.count(Figure.DIGESTS), report.count(Figure.SAMPLES),
                report.count(Figure.WHOLE), report.count(Figure.MOVED_ANEW), report.count(Figure.REPAIRED),
                toStrayObjectCount(report, Figure.UNOWNED, Optional.of(Figure.UNOWNED_BYTES)),
                toStrayObjectCount(report, Figure.FOREIGN, Optional.of(Figure.FOREIGN_BYTES)),
                toStrayObjectCount(report, Figure.LOCKED, Optional.empty()),
                toStrayObjectCount(report, Figure.REFUSED, Optional.empty()), report.count(Figure.REQUESTS),
                report.count(Figure.BYTES_READ),
                report.troubles().stream().map(trouble -> new Trouble(
                        trouble.cause().name().toLowerCase(Locale.ROOT), trouble.objects(), trouble.versions(),
                        trouble.example(), trouble.remedy().orElse(null))).toList(),
                report.count(Figure.COLD), toStrayObjectCount(report, Figure.BACKUPS_REPLACED, Optional.empty()),
                AssessmentAnswer.of(engine.auditor().assess(report)));
    }

    private static WorkState state(AuditReport report) {
        if (report.began().isEmpty()) {
            return WorkState.NONE;
        }
        return report.over() ? WorkState.DONE : report.waits().isPresent() ? WorkState.WAITING : WorkState.RUNNING;
    }

    private static Stray toStrayObjectCount(AuditReport report, Figure objects, Optional<Figure> bytes) {
        return new Stray(report.count(objects), bytes.map(report::count).orElse(0L), report.examples().get(objects));
    }

    /**
     * Which target to audit.
     *
     * @param depth how much data to read: sample, which is the default, or full
     */
    @Serdeable
    record NewAudit(@Nullable String target, @Nullable String depth) {}
}
