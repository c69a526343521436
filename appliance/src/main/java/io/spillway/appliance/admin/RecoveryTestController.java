package io.spillway.appliance.admin;

import java.time.Clock;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.RecoveryTestAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.recovery.RecoveryTests;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.jspecify.annotations.Nullable;

/** Tests of recovery from a target. */
@Controller("/v1/recovery-tests")
@ExecuteOn(TaskExecutors.BLOCKING)
class RecoveryTestController {
    private final RecoveryTests tests;
    private final Clock clock;

    RecoveryTestController(RecoveryTests tests, Clock clock) {
        this.tests = tests;
        this.clock = clock;
    }

    /** Begins a test, or returns the one that the target already has. */
    @Post
    @Needs(Role.OPERATOR)
    RecoveryTestAnswer begin(@Body NewTest test) throws JobRefusedException, ObjectStoreException {
        return tests.begin(Parameter.read(RequestNamespace::qualify, test.target())).toAnswer(clock.instant());
    }

    /** Returns the progress or the result of a test. */
    @Get("/{id}")
    @Needs(Role.VIEWER)
    RecoveryTestAnswer show(String id) {
        return tests.find(id).filter(test -> RequestNamespace.contains(test.target()))
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "there is no recovery test " + id + "; spillway job list shows them"))
                .toAnswer(clock.instant());
    }

    /** The target to recover from. */
    @Serdeable
    record NewTest(@Nullable String target) {}
}
