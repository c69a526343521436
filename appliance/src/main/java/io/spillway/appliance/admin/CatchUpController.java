package io.spillway.appliance.admin;

import java.util.List;
import java.util.Objects;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.NewerBackupsAnswer.CatchUpAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.recovery.CatchUpJobs;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.SiteClaims;
import org.jspecify.annotations.Nullable;

/** Fetches what the former primary's backups have and this site lacks. */
@Controller("/v1/site/catch-ups")
@ExecuteOn(TaskExecutors.BLOCKING)
class CatchUpController {
    private static final int MAX_NAMED_BUCKETS = 100;

    private final CatchUpJobs jobs;

    CatchUpController(CatchUpJobs jobs) {
        this.jobs = jobs;
    }

    /** Begins a catch-up. Its progress and verdict are under {@code /v1/background-jobs}. */
    @Post
    @Needs(Role.OPERATOR)
    CatchUpAnswer begin(@Body NewCatchUp request) throws JobRefusedException, ObjectStoreException {
        List<String> names = Objects.requireNonNullElse(request.buckets, List.of());
        if (names.size() > MAX_NAMED_BUCKETS) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "name at most " + MAX_NAMED_BUCKETS + " buckets at a time");
        }
        return new CatchUpAnswer(jobs.begin(RequestNamespace.current(),
                names.stream().distinct().map(RequestNamespace::qualifyBucket).toList(),
                SiteController.parseLosses(SiteClaims.CAUGHT_UP, request.accept)).id());
    }

    /**
     * @param buckets by default the replicated ones
     * @param accept the names of the losses to accept
     */
    @Serdeable
    record NewCatchUp(@Nullable List<String> buckets, @Nullable List<String> accept) {}
}
