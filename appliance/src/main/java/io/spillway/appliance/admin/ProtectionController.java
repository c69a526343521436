package io.spillway.appliance.admin;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.protect.ProtectionReport;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.protect.RollbackJobs;
import org.jspecify.annotations.Nullable;

/** Recovery points, and the history of overwrites and deletes. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
class ProtectionController {
    private static final Duration DAY = Duration.ofDays(1);
    /** A client that names the present time may differ from this node's clock by this much. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);
    /** A chart cannot display more periods than this. */
    private static final int MAX_PERIODS = 2000;

    private final ProtectionReport report;
    private final RollbackJobs rollbacks;
    private final History history;
    private final Clock clock;

    ProtectionController(ProtectionReport report, RollbackJobs rollbacks, TieringEngine engine, Clock clock) {
        this.report = report;
        this.rollbacks = rollbacks;
        this.history = engine.protector().history();
        this.clock = clock;
    }

    /** The buckets that have a history or a target, and what each would lose with this site. */
    @Get("/protection")
    @Needs(Role.VIEWER)
    List<ProtectionAnswer> list() throws ObjectStoreException {
        return report.list(RequestNamespace::contains);
    }

    /** The buckets that have a history or a target, with one verdict on all of them. The parameters are those of one bucket. */
    @Get("/protection-summary")
    @Needs(Role.VIEWER)
    ProtectionAnswer.Summary summary(@QueryValue(defaultValue = "false") boolean verify,
            @Nullable @QueryValue String maxAge)
            throws ObjectStoreException, InterruptedException {
        return report.summary(RequestNamespace::contains, options(verify, maxAge));
    }

    /**
     * Returns the protection status of one bucket, even if it is unprotected.
     *
     * @param verify whether to list the target's backups and keys first
     * @param maxAge the greatest age of a recovery point that passes, such as 5m
     */
    @Get("/protection/{bucket}")
    @Needs(Role.VIEWER)
    ProtectionAnswer show(String bucket, @QueryValue(defaultValue = "false") boolean verify,
            @Nullable @QueryValue String maxAge)
            throws ObjectStoreException, InterruptedException {
        return report.toAnswer(find(bucket), options(verify, maxAge));
    }

    private static ProtectionReport.Options options(boolean verify, @Nullable String maxAge) {
        return new ProtectionReport.Options(verify, Optional.ofNullable(maxAge).map(Parameter::parseDuration));
    }

    private ProtectionReport.Found find(String bucket) throws ObjectStoreException {
        return report.find(RequestNamespace.qualifyBucket(bucket));
    }

    /** Overwrites and deletes by period and access key; by default those of the last day, in steps of ten minutes. */
    @Get("/protection/{bucket}/activity")
    @Needs(Role.VIEWER)
    List<ProtectionAnswer.Activity> activity(String bucket, @Nullable @QueryValue String from,
            @Nullable @QueryValue String step) throws ObjectStoreException {
        Instant first = Parameter.parseInstant(from).orElse(clock.instant().minus(DAY));
        Duration period = step == null ? Duration.ofMinutes(10) : Parameter.parseDuration(step);
        if (period.toMinutes() < 1 || Duration.between(first, clock.instant()).dividedBy(period) > MAX_PERIODS) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "the step is too short; write 1m or more, and so long that there are at most " + MAX_PERIODS
                            + " periods");
        }
        return history.activity(find(bucket).bucket().ref(), first, period).stream()
                .filter(row -> !row.by().equals(History.ROLLBACK))
                .map(row -> new ProtectionAnswer.Activity(row.period(), row.by(),
                        row.first(), row.overwrites(), row.deletes()))
                .toList();
    }

    /** A page of the objects and folders that began with a prefix at a moment. */
    @Get("/protection/{bucket}/objects")
    @Needs(Role.VIEWER)
    ProtectionAnswer.Listing objects(String bucket, @Nullable @QueryValue String asOf,
            @Nullable @QueryValue String prefix,
            @Nullable @QueryValue String after) throws ObjectStoreException, JobRefusedException {
        Instant moment = parseRequiredTime(asOf, "asOf");
        String folder = Objects.requireNonNullElse(prefix, "");
        if (after != null && !after.startsWith(folder)) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "\"after\" is not the \"next\" of a page with this prefix");
        }
        Candidates.ContainerEntry found = find(bucket).bucket();
        rollbacks.requireHistoryCovers(found.ref(), found.name(), moment);
        History.Listing page = history.list(found.ref(), moment, folder, Objects.requireNonNullElse(after, ""));
        return new ProtectionAnswer.Listing(page.entries().stream().map(entry -> new ProtectionAnswer.Entry(entry.key(),
                entry.version().map(version -> version.version().value()).orElse(null),
                entry.version().map(Intent.Generation::length).orElse(0L), entry.modified().orElse(null),
                entry.changed()))
                .toList(), page.next().orElse(null));
    }

    static Instant parseRequiredTime(@Nullable String time, String field) {
        return Parameter.parseInstant(time).orElseThrow(() -> new HttpStatusException(HttpStatus.BAD_REQUEST,
                "\"" + field + "\" is missing; write a time like 2026-12-24T18:00:00Z"));
    }

    /** Ends the alarm about a wave of overwrites or deletes that were meant. The history stays. */
    @Post("/protection/{bucket}/dismiss")
    @Needs(Role.OPERATOR)
    ProtectionAnswer dismiss(String bucket) throws ObjectStoreException, JobRefusedException {
        ProtectionReport.Found found = find(bucket);
        rollbacks.dismissWave(found.bucket());
        return report.toAnswer(found);
    }

    /** Destroys what was overwritten or deleted before a time, also in deleted buckets of this name. */
    @Post("/protection/{bucket}/purge")
    @Needs(Role.OPERATOR)
    ProtectionAnswer purge(String bucket, @Body Purge purge) throws ObjectStoreException {
        Instant before = parseRequiredTime(purge.before(), "before");
        if (before.isAfter(clock.instant().plus(CLOCK_SKEW))) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    before + " is in the future, and nothing was purged; to purge all, name the present time");
        }
        ProtectionReport.Found found = find(bucket);
        history.purge(found.bucket().ref(), before);
        for (Candidates.ContainerEntry deleted : report.findDeletedBuckets(found.bucket().name())) {
            history.purge(deleted.ref(), before);
        }
        return report.toAnswer(found);
    }

    @Serdeable
    record Purge(@Nullable String before) {}
}
