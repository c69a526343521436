package io.spillway.appliance.admin;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AllowedFoldersAnswer;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.OffloadedShareAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.TransferAnswer.FindingAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.transfer.TransferAnswers;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.appliance.transfer.TransferRequests.WantedExport;
import io.spillway.appliance.transfer.TransferRequests.WantedImport;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.state.UnreadableRowException;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.job.OffloadedShare;
import io.spillway.transfer.job.TransferJob;
import org.jspecify.annotations.Nullable;

/** Imports and exports. Each makes a plan first, and starts when it is resumed. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
public class TransferController {
    private final TransferRequests requests;
    private final LineSpeeds lines;
    private final TierStatistics tierStatistics;

    TransferController(LineSpeeds lines, TierStatistics tierStatistics, TransferRequests requests) {
        this.lines = lines;
        this.tierStatistics = tierStatistics;
        this.requests = requests;
    }

    /** Plans an import from a folder or from another S3 service. Nothing is copied before the transfer is resumed. */
    @Post("/imports")
    @Needs(Role.OPERATOR)
    TransferAnswer planImport(@Body WantedImport wanted) throws Refused, JobRefusedException, ObjectStoreException {
        return TransferAnswers.of(requests.plan(RequestNamespace.current(), wanted));
    }

    /** Plans an offload of the files that are due. Nothing is copied or scheduled before the transfer is resumed. */
    @Post("/offloads")
    @Needs(Role.OPERATOR)
    TransferAnswer planOffload(@Body TransferRequests.WantedOffload wanted)
            throws Refused, JobRefusedException, ObjectStoreException {
        return TransferAnswers.of(requests.plan(RequestNamespace.current(), wanted));
    }

    /** Lists the offloaded shares, with their schedules and last results. */
    @Get("/offloads")
    @Needs(Role.VIEWER)
    List<OffloadedShareAnswer> offloadedShares() {
        return requests.jobs().shares().list().stream()
                .filter(share -> RequestNamespace.contains(share.last().request().account())).map(TransferAnswers::of)
                .toList();
    }

    /** Ends the schedule of an offloaded share, and lists the shares. */
    @Delete("/offloads/{id}/schedule")
    @Needs(Role.OPERATOR)
    List<OffloadedShareAnswer> unscheduleShare(@PathVariable String id) throws ObjectStoreException {
        requests.jobs().shares().unschedule(requireShare(id));
        return offloadedShares();
    }

    /** Forgets an offloaded share, and lists the others. Its objects stay. */
    @Delete("/offloads/{id}")
    @Needs(Role.OPERATOR)
    List<OffloadedShareAnswer> forgetShare(@PathVariable String id) throws ObjectStoreException {
        requests.jobs().shares().remove(requireShare(id));
        return offloadedShares();
    }

    private String requireShare(String id) {
        boolean visible;
        try {
            visible = requests.jobs().shares().find(id)
                    .filter(share -> RequestNamespace.contains(share.last().request().account())).isPresent();
        } catch (UnreadableRowException _) {
            visible = RequestNamespace.current().isDefault();
        }
        if (!visible) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND,
                    "there is no offloaded share " + id + "; spillway bucket source list shows them");
        }
        return id;
    }

    /** Plans an export to a folder. Nothing is copied before the transfer is resumed. */
    @Post("/exports")
    @Needs(Role.OPERATOR)
    TransferAnswer planExport(@Body WantedExport wanted) throws Refused, JobRefusedException, ObjectStoreException {
        return TransferAnswers
                .of(requests.plan(RequestNamespace.current(), wanted, Parameter.parseInstant(wanted.asOf())));
    }

    /** Plans an export that puts files back into their share, and replaces nothing. It starts when it is resumed. */
    @Post("/put-backs")
    @Needs(Role.OPERATOR)
    TransferAnswer planPutBack(@Body TransferRequests.WantedPutBack wanted)
            throws Refused, JobRefusedException, ObjectStoreException {
        return TransferAnswers.of(requests.plan(RequestNamespace.current(), wanted));
    }

    /** The folders that may be named here. Only a local command or the configuration changes them. */
    @Get("/transfer-folders")
    @Needs(Role.VIEWER)
    AllowedFoldersAnswer allowedFolders() {
        return requests.folders();
    }

    /** The open transfers and the last finished ones, newest first. */
    @Get("/transfers")
    @Needs(Role.VIEWER)
    List<TransferAnswer> list() {
        return requests.jobs().list().stream()
                .filter(job -> RequestNamespace.contains(job.request().account())).map(TransferAnswers::of).toList();
    }

    /**
     * The plan, progress and report of a transfer.
     *
     * @param wait delays the response until the transfer stops planning or running, for at most a second
     */
    @Get("/transfers/{id}")
    @Needs(Role.VIEWER)
    TransferAnswer show(@PathVariable String id, @QueryValue(defaultValue = "false") boolean wait)
            throws InterruptedException {
        if (wait) {
            requests.jobs().awaitRun(id, Duration.ofSeconds(1));
        }
        return find(id);
    }

    private TransferAnswer find(String id) {
        // A share keeps its last offload after the job history has dropped it.
        return requests.jobs().find(id).or(() -> requests.jobs().shares().list().stream().map(OffloadedShare::last)
                .filter(last -> last.id().equals(id) && RequestNamespace.contains(last.request().account())).findAny())
                .map(job -> TransferAnswers.of(job, estimateDownload(job)))
                .orElseThrow(() -> new HttpStatusException(
                        HttpStatus.NOT_FOUND, "there is no transfer " + id + "; spillway job list shows them"));
    }

    /**
     * How long a planned export needs at most for tiered objects, over the slowest measured line. No target's limit
     * applies to it.
     */
    private Optional<LineSpeeds.Estimate> estimateDownload(TransferJob job) {
        if (!job.request().isExport() || job.state() != JobState.READY || lines.isEmpty()) {
            return Optional.empty();
        }
        return tierStatistics.latest().stream()
                .flatMap(count -> count.buckets().getOrDefault(job.request().bucket(), Map.of()).entrySet().stream())
                .flatMap(tiered -> TargetRecords.members(tiered.getKey()).stream()
                        .flatMap(target -> lines.downloadRate(target).stream())
                        .map(rate -> new LineSpeeds.Estimate(
                                Math.ceilDiv(Math.min(tiered.getValue(), job.toCopy().bytes()), rate),
                                "by the measured " + new DataSize(rate) + "/s from target " + tiered.getKey())))
                .reduce(LineSpeeds.Estimate::orSlower);
    }

    /** The files and keys that a transfer lists by name, up to 5,000 of each kind. */
    @Get("/transfers/{id}/findings")
    @Needs(Role.OPERATOR)
    List<FindingAnswer> findings(@PathVariable String id) throws JobRefusedException {
        String known = find(id).transfer();
        return requests.jobs().find(known).isEmpty()
                ? List.of()
                : requests.jobs().findings(known).stream().map(TransferAnswers::of).toList();
    }

    /** @param atOnce the caller has not paused since the plan, so the copy need not list the folder again */
    @Serdeable
    record WantedStart(@Nullable Boolean atOnce) {}

    /** Starts a planned transfer, or continues a paused one. */
    @Post("/transfers/{id}/resume")
    @Needs(Role.OPERATOR)
    TransferAnswer resume(@PathVariable String id, @Nullable @Body WantedStart wanted)
            throws JobRefusedException, ObjectStoreException {
        String job = find(id).transfer();
        return TransferAnswers.of(wanted != null && Boolean.TRUE.equals(wanted.atOnce())
                ? requests.jobs().startAtOnce(job)
                : requests.jobs().control(job, JobAction.RESUME));
    }

    /** Pauses a transfer. Files that are half copied start again later. */
    @Post("/transfers/{id}/pause")
    @Needs(Role.OPERATOR)
    TransferAnswer pause(@PathVariable String id) throws JobRefusedException, ObjectStoreException {
        return TransferAnswers.of(requests.jobs().control(find(id).transfer(), JobAction.PAUSE));
    }

    /** Cancels a transfer. What it has copied stays. */
    @Post("/transfers/{id}/cancel")
    @Needs(Role.OPERATOR)
    TransferAnswer cancel(@PathVariable String id) throws JobRefusedException, ObjectStoreException {
        return TransferAnswers.of(requests.jobs().withdraw(find(id).transfer()));
    }

    /** Changes the rate limit of a transfer. */
    @Post("/transfers/{id}/rate")
    @Needs(Role.OPERATOR)
    TransferAnswer rate(@PathVariable String id, @Body WantedRate wanted)
            throws Refused, JobRefusedException, ObjectStoreException {
        if (wanted.rate() == null) {
            throw new Refused("the request needs a \"rate\" in bytes a second; 0 removes the limit");
        }
        return TransferAnswers.of(requests.jobs().setRateLimit(find(id).transfer(),
                TransferRequests.validateRate(wanted.rate())));
    }

    /** Accepts losses of a transfer, by the names of their checks in its assessment. */
    @Post("/transfers/{id}/accept")
    @Needs(Role.OPERATOR)
    TransferAnswer accept(@PathVariable String id, @Body WantedLosses wanted)
            throws JobRefusedException, ObjectStoreException {
        return TransferAnswers
                .of(requests.jobs().accept(find(id).transfer(), wanted.accept() == null ? List.of() : wanted.accept()));
    }

    @Error
    HttpResponse<ErrorAnswer> refused(JobRefusedException e) {
        return refused(new Refused(String.valueOf(e.getMessage())));
    }

    @Error
    HttpResponse<ErrorAnswer> refused(Refused e) {
        return HttpResponse.<ErrorAnswer>badRequest().body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }

    /** Requests a rate limit in bytes per second; 0 removes the limit. */
    @Serdeable
    record WantedRate(@Nullable Long rate) {}

    @Serdeable
    record WantedLosses(@Nullable List<String> accept) {}
}
