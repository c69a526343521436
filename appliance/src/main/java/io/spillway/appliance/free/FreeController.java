package io.spillway.appliance.free;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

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
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.free.FreeJobAnswer;
import io.spillway.admin.free.FreeJobAnswer.ExampleFile;
import io.spillway.admin.free.FreeJobAnswer.FileCount;
import io.spillway.admin.free.FreeJobAnswer.FileOutcome;
import io.spillway.admin.free.FreedSpaceAnswer;
import io.spillway.admin.free.SafeFilesAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.ShareClaims;
import io.spillway.policy.DurationText;
import io.spillway.share.free.FreeJob;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.FreeProgress;
import io.spillway.share.free.FreeProgress.Total;
import io.spillway.share.free.FreeRequest;
import io.spillway.share.free.FreeTally;
import io.spillway.share.free.Outcome;
import io.spillway.share.free.SafeLists;
import io.spillway.tiering.recall.Recalls;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferException.Refused;
import org.jspecify.annotations.Nullable;

/** Removes offloaded files from their share. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
class FreeController {
    private final FreeRequests requests;
    private final Recalls recalls;

    FreeController(FreeRequests requests, Recalls recalls) {
        this.requests = requests;
        this.recalls = recalls;
    }

    /** Plans which files may leave a share. Nothing is downloaded or moved before the background job is resumed. */
    @Post("/free-jobs")
    @Needs(Role.OPERATOR)
    FreeJobAnswer planFreeJob(@Body FreeRequests.WantedFreeJob wanted)
            throws Refused, JobRefusedException, ObjectStoreException {
        return toAnswer(requests.plan(RequestNamespace.current(), wanted), List.of());
    }

    /** Accepts losses that the readiness of a plan names. */
    @Post("/free-jobs/{id}/accept")
    @Needs(Role.OPERATOR)
    FreeJobAnswer acceptShareLosses(@PathVariable String id, @Body ShareLosses wanted)
            throws JobRefusedException, ObjectStoreException {
        FreeJob job = requests.jobs().accept(require(id).id(), Objects.requireNonNullElse(wanted.accept, List.of()));
        return toAnswer(job, job.progress().tally().examples());
    }

    /** @param accept the names of the losses */
    @Serdeable
    record ShareLosses(@Nullable List<String> accept) {}

    /** Lists the open jobs and the last finished ones, newest first, without names of files. */
    @Get("/free-jobs")
    @Needs(Role.VIEWER)
    List<FreeJobAnswer> listFreeJobs() {
        return requests.jobs().list().stream().filter(FreeController::isVisible).map(job -> toAnswer(job, List.of()))
                .toList();
    }

    /** Shows the plan or the progress of a job, with examples of its files. */
    @Get("/free-jobs/{id}")
    @Needs(Role.OPERATOR)
    FreeJobAnswer showFreeJob(@PathVariable String id) {
        FreeJob job = require(id);
        return toAnswer(job, job.progress().tally().examples());
    }

    /** Returns a page of the files that a finished job with listOnly has found safe. */
    @Get("/free-jobs/{id}/files")
    @Needs(Role.OPERATOR)
    SafeFilesAnswer listSafeFiles(@PathVariable String id, @QueryValue(defaultValue = "0") long offset) throws Refused {
        SafeLists.Page page = requests.jobs().lists().read(require(id), offset);
        return new SafeFilesAnswer(page.names(), page.next());
    }

    /** Returns, for each share, the files that were deleted from it and not put back. */
    @Get("/freed-space")
    @Needs(Role.VIEWER)
    List<FreedSpaceAnswer> listFreedSpace() {
        return requests.jobs().freed().list().stream().filter(row -> RequestNamespace.contains(row.bucket().value()))
                .map(row -> new FreedSpaceAnswer(row.folder(), row.bucket().localName(), row.freed().objects(),
                        row.freed().bytes()))
                .toList();
    }

    private static boolean isVisible(FreeJob job) {
        return RequestNamespace.contains(job.request().bucket().value());
    }

    private FreeJob require(String id) {
        return requests.jobs().find(id).filter(FreeController::isVisible).orElseThrow(() -> new HttpStatusException(
                HttpStatus.NOT_FOUND, "there is no free-source job " + id + "; see: spillway job list"));
    }

    private FreeJobAnswer toAnswer(FreeJob job, List<FreeTally.Example> examples) {
        FreeRequest request = job.request();
        FreeProgress progress = job.progress();
        List<FileOutcome> outcomes = Stream.of(Outcome.values()).filter(progress.tally().amounts()::containsKey)
                .map(outcome -> new FileOutcome(outcome.name().toLowerCase(Locale.ROOT), outcome.description(),
                        outcome.isProblem(), count(progress.tally().get(outcome)),
                        examples.stream().filter(file -> file.outcome() == outcome)
                                .map(file -> new ExampleFile(file.name(), file.detail())).toList()))
                .toList();
        boolean ready = job.state() == JobState.READY;
        boolean awaitsStart = ready && !request.listOnly();
        boolean lacksGrant = awaitsStart && !requests.jobs().access().mayWrite(request.folder());
        List<String> notices = new ArrayList<>(progress.notices());
        if (ready) {
            progress.tally().targets().forEach((target, amount) -> notices.addFirst(describeDownload(target, amount)));
        }
        return new FreeJobAnswer(job.id(), WorkState.of(job.state()),
                FreeJobAnswer.Phase.valueOf(progress.phase().name()),
                job.problem().orElse(null), request.folder().path(), request.bucket().localName(), request.prefix(),
                job.begun(), DurationText.format(request.grace()), progress.graceEnd().orElse(null), request.listOnly(),
                count(progress.get(Total.PLANNED)), count(progress.get(Total.QUARANTINED)),
                count(progress.get(Total.DELETED)),
                count(progress.get(Total.RETURNED)), count(progress.get(Total.LEFT_OVER)), outcomes,
                progress.tally().problems(), notices,
                lacksGrant ? FreeJobs.describeMissingGrant(request.folder()) : null, AssessmentAnswer.of(assess(job)),
                awaitsStart && !lacksGrant ? AssessmentAnswer.of(progress.doubts().assess(Instant.now())) : null);
    }

    private static Assessment assess(FreeJob job) {
        FreeProgress progress = job.progress();
        boolean quarantined = job.state() == JobState.RUNNING && progress.phase() == FreeProgress.Phase.GRACE
                && progress.get(Total.QUARANTINED).objects() > 0;
        Assessment reached = quarantined
                ? ShareClaims.QUARANTINED.assess(Instant.now()).require(ShareClaims.MOVED, true, "")
                : JobClaims.assess(JobClaims.DONE, Instant.now(), job.id(), job.state(), job.problem());
        return reached.require(JobClaims.COMPLETE, progress.tally().problems() == 0,
                Plural.count(progress.tally().problems(), "file", "stays", "stay")
                        + " on the share for a reason that needs an operator");
    }

    private String describeDownload(String target, Amount amount) {
        Recalls.Estimate estimate = recalls.estimateReads(target, amount.objects(), amount.bytes());
        return "To compare the files, the job downloads up to %s from target %s once%s.".formatted(
                new DataSize(amount.bytes()),
                NamespaceName.local(target), estimate.cost() == null
                        ? ", at an unknown price"
                        : ", for about %,.2f %s".formatted(estimate.cost(), estimate.currency()));
    }

    private static FileCount count(Amount amount) {
        return new FileCount(amount.objects(), amount.bytes());
    }

    @Error
    HttpResponse<ErrorAnswer> refused(Refused e) {
        return HttpResponse.<ErrorAnswer>badRequest().body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }
}
