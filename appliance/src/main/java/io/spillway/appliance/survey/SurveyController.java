package io.spillway.appliance.survey;

import java.util.List;
import java.util.Optional;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.SurveyAnswer.SurveyJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.free.SavingAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tiering.TierException;
import io.spillway.transfer.TransferException.Refused;
import org.jspecify.annotations.Nullable;

/** What an offload would save, and has saved. Surveys name folders and users, so only operators see them. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
class SurveyController {

    private final SurveyJobs jobs;
    private final Savings savings;

    SurveyController(SurveyJobs jobs, Savings savings) {
        this.savings = savings;
        this.jobs = jobs;
    }

    /** Starts the survey of a folder that is allowed for imports. */
    @Post("/surveys")
    @Needs(Role.OPERATOR)
    SurveyJobAnswer startSurvey(@Body SurveyRequest request)
            throws Refused, TierException, JobRefusedException, ObjectStoreException {
        return toAnswer(jobs.create(RequestNamespace.current(), request));
    }

    /** Lists the open surveys and the last finished ones, newest first. */
    @Get("/surveys")
    @Needs(Role.OPERATOR)
    List<SurveyJobAnswer> listSurveys() {
        return jobs.listIn(RequestNamespace.current()).stream().map(SurveyController::toAnswer).toList();
    }

    /** Shows the progress or the result of a survey. */
    @Get("/surveys/{id}")
    @Needs(Role.OPERATOR)
    SurveyJobAnswer showSurvey(@PathVariable String id) {
        return listSurveys().stream().filter(job -> job.id().equals(id)).findFirst().orElseThrow(
                () -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "there is no survey " + id + "; see: spillway job list"));
    }

    /** Prices the space that was freed on shares, at a file server's cost per TiB-month. */
    @Get("/offload-saving")
    @Needs(Role.VIEWER)
    SavingAnswer estimateSaving(@Nullable @QueryValue String localCost) throws Refused {
        return savings.estimate(RequestNamespace.current(), Optional.ofNullable(localCost));
    }

    private static SurveyJobAnswer toAnswer(SurveyJob job) {
        return new SurveyJobAnswer(job.id(), job.folder(), job.request().bucket(),
                Optional.ofNullable(job.request().exclude()).orElse(List.of()), job.begun(), WorkState.of(job.state()),
                job.error(), job.files(), job.result());
    }

    @Error
    HttpResponse<ErrorAnswer> refused(Refused e) {
        return HttpResponse.<ErrorAnswer>badRequest().body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }
}
