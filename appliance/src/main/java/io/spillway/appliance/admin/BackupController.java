package io.spillway.appliance.admin;

import java.util.List;
import java.util.Optional;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.BackupAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobState;
import io.spillway.tiering.TierException;
import io.spillway.tiering.backup.BackupRun;
import io.spillway.tiering.backup.BackupScheduler;

/** Backups of the whole directory. */
@Controller("/v1/backups")
@ExecuteOn(TaskExecutors.BLOCKING)
public class BackupController {
    private final BackupScheduler backupScheduler;

    BackupController(BackupScheduler backupScheduler) {
        this.backupScheduler = backupScheduler;
    }

    /** Begins a backup of every bucket and of the namespace to a target. */
    @Post
    @Needs(Role.OPERATOR)
    BackupAnswer begin(@Body NewBackup backup) throws TierException {
        String target = backup.target();
        if (target == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "a backup needs a target");
        }
        return toAnswer(backupScheduler.begin(RequestNamespace.qualify(target)));
    }

    /** The last few backups, newest first. */
    @Get
    @Needs(Role.VIEWER)
    List<BackupAnswer> list() {
        return backupScheduler.list().stream()
                .filter(run -> RequestNamespace.contains(run.target())).map(BackupController::toAnswer).toList();
    }

    /** Returns the progress of a recent backup. */
    @Get("/{id}")
    @Needs(Role.VIEWER)
    BackupAnswer find(@PathVariable String id) {
        return toAnswer(backupScheduler.find(id).orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                "no backup " + id + " is known; only the last backup jobs are kept, see: spillway job list")));
    }

    private static BackupAnswer toAnswer(BackupRun run) {
        boolean done = run.state() == JobState.DONE;
        // This route has no state for a pause. Its clients wait while a backup is running, and a paused one may never
        // end.
        Optional<String> problem = switch (run.state()) {
            case CANCELLED -> Optional.of("it was cancelled");
            case PAUSED -> Optional.of("it was paused; continue it with: spillway job resume " + run.id());
            case DONE, FAILED -> run.problem();
            case PLANNING, READY, RUNNING, CANCELLING, IDLE -> Optional.empty();
        };
        return new BackupAnswer(run.id(), run.target(),
                done ? WorkState.DONE : run.state().isActive() ? WorkState.RUNNING : WorkState.FAILED,
                problem.orElse(null), run.sent(), run.unchanged(), run.bytes(),
                run.failures().stream().map(failure -> new BackupAnswer.Failure(failure.bucket(), failure.reason()))
                        .toList(),
                done && problem.isEmpty() && run.failures().isEmpty() && run.failedCheck().isEmpty(),
                run.failedCheck().orElse(null));
    }

    /** Where to back up to. */
    @Serdeable
    record NewBackup(@Nullable String target) {}
}
