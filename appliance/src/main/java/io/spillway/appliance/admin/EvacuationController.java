package io.spillway.appliance.admin;

import java.time.Instant;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.EvacuationAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.tier.targets.Targets.Evacuation;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.admin.EvacuationJobs;
import io.spillway.tiering.targets.admin.Evacuations;
import org.jspecify.annotations.Nullable;

/** Emptying a target into another one. */
@Controller("/v1/evacuations")
@ExecuteOn(TaskExecutors.BLOCKING)
public class EvacuationController {
    private final Evacuations evacuations;
    private final EvacuationJobs jobs;
    private final LineSpeeds lines;

    EvacuationController(LineSpeeds lines, Evacuations evacuations, EvacuationJobs jobs) {
        this.jobs = jobs;
        this.lines = lines;
        this.evacuations = evacuations;
    }

    /** What is left in a target, and what it costs to move that {@code to} another one. */
    @Get("/{target}")
    @Needs(Role.VIEWER)
    EvacuationAnswer look(@PathVariable String target, @Nullable @QueryValue String to)
            throws TierException, ObjectStoreException {
        return toAnswer(evacuations.status(RequestNamespace.qualify(target),
                Optional.ofNullable(to).map(RequestNamespace::qualify)), to);
    }

    /** Starts, pauses or resumes the evacuation of {@code target} into {@code to}. */
    @Post
    @Needs(Role.OPERATOR)
    EvacuationAnswer set(@Body Wanted wanted) throws TierException, ObjectStoreException, JobRefusedException {
        if (wanted.target() == null || wanted.to() == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "name the target to evacuate and the destination target");
        }
        return toAnswer(jobs.set(RequestNamespace.qualify(wanted.target()),
                new Evacuation(RequestNamespace.qualify(wanted.to()), Boolean.TRUE.equals(wanted.paused()))), null);
    }

    /** Cancels an evacuation. What has moved stays there, unless a rule still names the former target. */
    @Delete("/{target}")
    @Needs(Role.OPERATOR)
    void stop(@PathVariable String target) throws TierException, ObjectStoreException {
        jobs.stop(RequestNamespace.qualify(target));
    }

    private EvacuationAnswer toAnswer(Evacuations.EvacuationStatus look, @Nullable String to) {
        WorkState state = look.evacuation().map(evacuation -> look.isEmpty()
                ? WorkState.DONE
                : evacuation.paused() ? WorkState.PAUSED : WorkState.RUNNING).orElse(WorkState.NONE);
        Assessment empty = JobClaims.TARGET_EMPTY.assess(Instant.now())
                .require(JobClaims.EVACUATING, look.evacuation().isPresent(),
                        "the target is not being evacuated; begin with: spillway target evacuate "
                                + NamespaceName.local(look.target()) + " --to TARGET")
                .require(JobClaims.NOTHING_LEFT, look.isEmpty(),
                        Plural.count(look.left().objects() + look.arriving(), "object", "is", "are") + " left"
                                + (state == WorkState.PAUSED ? ", and the evacuation is paused" : ""));
        return new EvacuationAnswer(look.target(), state, look.evacuation().map(Evacuation::to).orElse(to),
                look.left().objects(), look.left().remoteObjects(), look.left().bytes(),
                look.archived().map(EvacuationController::toAnswer).orElse(null),
                look.cost().map(cost -> cost.money().format(cost.currency())).orElse(null), look.decrypts(),
                look.policies(),
                look.waits(),
                Optional.ofNullable(to).map(RequestNamespace::qualify).or(() -> look.evacuation().map(Evacuation::to))
                        .map(other -> lines.upload(other, look.left().bytes())
                                .orSlower(lines.download(look.target(), look.left().bytes())))
                        .map(LineAnswers::of).orElse(null),
                look.stranded() + look.shredded(), AssessmentAnswer.of(empty));
    }

    private static EvacuationAnswer.Archive toAnswer(Evacuations.Archived archived) {
        return new EvacuationAnswer.Archive(archived.restores(), archived.restoring(), archived.hours().orElse(null),
                archived.early().filter(early -> early.money().amount() >= 0.01)
                        .map(early -> early.money().format(early.currency())).orElse(null));
    }

    /** Which target, into which other one, and whether it is to pause. */
    @Serdeable
    record Wanted(@Nullable String target, @Nullable String to, @Nullable Boolean paused) {}
}
