package io.spillway.appliance.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.ActivityAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.transfer.ActivityAnswers;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.tiering.activity.TransferActivity;
import io.spillway.transfer.job.TransferJob;

/** The speed of long transfers. */
@Controller("/v1/activity")
@ExecuteOn(TaskExecutors.BLOCKING)
class ActivityController {
    private final TransferActivity activity;
    private final TransferRequests transfers;

    ActivityController(TransferActivity activity, TransferRequests transfers) {
        this.transfers = transfers;
        this.activity = activity;
    }

    /** The rate, time left and limit of each running transfer, then what the last ones since the start have moved. */
    @Get
    @Needs(Role.VIEWER)
    List<ActivityAnswer> activity() throws InterruptedException {
        Map<String, TransferJob> jobs = transfers.jobs().list().stream()
                .collect(Collectors.toMap(TransferJob::id, job -> job));
        // The policy of an S3 lifecycle has its qualified bucket behind a colon.
        return activity.list().stream()
                .filter(one -> RequestNamespace.contains(one.id().name().replaceFirst(".*:", "")))
                .map(one -> Optional.ofNullable(jobs.get(one.id().run())).map(job -> ActivityAnswers.of(one, job))
                        .orElseGet(() -> ActivityAnswers.of(one)))
                .toList();
    }
}
