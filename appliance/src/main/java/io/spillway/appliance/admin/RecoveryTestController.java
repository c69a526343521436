package io.spillway.appliance.admin;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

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
import io.spillway.admin.RecoveryReportAnswer;
import io.spillway.admin.RecoveryTestAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.recovery.RecoveryReport;
import io.spillway.appliance.recovery.RecoveryTestJobs;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.jspecify.annotations.Nullable;

/** Tests of recovery from a target, and the report for auditors. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
class RecoveryTestController {
    /** Auditors usually ask about a quarter. */
    private static final Duration DEFAULT_PERIOD = Duration.ofDays(90);

    private final RecoveryTestJobs tests;
    private final RecoveryReport report;
    private final Clock clock;

    RecoveryTestController(RecoveryTestJobs tests, RecoveryReport report, Clock clock) {
        this.report = report;
        this.tests = tests;
        this.clock = clock;
    }

    /** Begins a test, or returns the one that the target already has. */
    @Post("/recovery-tests")
    @Needs(Role.OPERATOR)
    RecoveryTestAnswer begin(@Body NewTest test) throws JobRefusedException, ObjectStoreException {
        return tests.begin(Parameter.read(RequestNamespace::qualify, test.target())).toAnswer(clock.instant());
    }

    /** Returns the progress or the result of a test. */
    @Get("/recovery-tests/{id}")
    @Needs(Role.VIEWER)
    RecoveryTestAnswer show(String id) {
        return tests.find(id).filter(test -> RequestNamespace.contains(test.target()))
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "there is no recovery test " + id + "; spillway job list shows them"))
                .toAnswer(clock.instant());
    }

    /**
     * Reports the recovery points, the recovery tests, and all that is not protected.
     *
     * @param since the start of the period; by default 90 days ago
     */
    @Get("/recovery-report")
    @Needs(Role.VIEWER)
    RecoveryReportAnswer report(@Nullable @QueryValue String since) throws ObjectStoreException, InterruptedException {
        Instant first = Parameter.parseInstant(since).orElse(clock.instant().minus(DEFAULT_PERIOD));
        if (first.isAfter(clock.instant().plus(Duration.ofMinutes(1)))) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, first + " is in the future; name an earlier time");
        }
        return report.report(RequestNamespace.current(), first);
    }

    /** The target to recover from. */
    @Serdeable
    record NewTest(@Nullable String target) {}
}
