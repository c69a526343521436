package io.spillway.appliance.admin;

import java.time.Clock;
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
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.LaterWritesAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.history.LaterWrites;
import io.spillway.cluster.api.history.LaterWrites.Decision;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.protect.LaterWriteReview;
import io.spillway.tiering.recall.Recalls;
import org.jspecify.annotations.Nullable;

/** The writes that a restore has set aside, because they came after the recovery point. */
@Controller("/v1/protection/{bucket}/later-writes")
@ExecuteOn(TaskExecutors.BLOCKING)
class LaterWritesController {
    private static final int PAGE_SIZE = 1000;

    private final Recalls recalls;
    private final LaterWrites writes;
    private final LaterWriteReview review;
    private final Clock clock;

    LaterWritesController(Recalls recalls, TieringEngine engine, Clock clock) {
        this.recalls = recalls;
        this.writes = engine.directory().queue().laterWrites();
        this.review = new LaterWriteReview(engine.readability(), engine.directory().levels());
        this.clock = clock;
    }

    /** Lists a page of the bucket's later writes. */
    @Get
    @Needs(Role.VIEWER)
    LaterWritesAnswer list(String bucket, @QueryValue(defaultValue = "0") long after) throws ObjectStoreException {
        var page = writes.list(recalls.bucket(RequestNamespace.qualifyBucket(bucket)).ref(), after, PAGE_SIZE);
        return new LaterWritesAnswer(page.stream().map(write -> toAnswer(write, Optional.empty())).toList(),
                page.size() < PAGE_SIZE ? null : page.getLast().id(), null);
    }

    /** Brings a page of later writes back. */
    @Post("/take")
    @Needs(Role.OPERATOR)
    LaterWritesAnswer take(String bucket, @Body Selection selection) throws ObjectStoreException, JobRefusedException {
        return settle(bucket, Boolean.TRUE.equals(selection.replace) ? Decision.REPLACE : Decision.TAKE, selection);
    }

    /** Deletes a page of later writes permanently. */
    @Post("/discard")
    @Needs(Role.OPERATOR)
    LaterWritesAnswer discard(String bucket, @Body Selection selection)
            throws ObjectStoreException, JobRefusedException {
        if (selection.prefix == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "\"prefix\" is missing; to discard every later write, give an empty one");
        }
        return settle(bucket, Decision.DISCARD, selection);
    }

    private LaterWritesAnswer settle(String bucket, Decision decision, Selection selection)
            throws ObjectStoreException, JobRefusedException {
        long after = Objects.requireNonNullElse(selection.after, 0L);
        LaterWriteReview.Page page = review.settle(recalls.bucket(RequestNamespace.qualifyBucket(bucket)), decision,
                Objects.requireNonNullElse(selection.prefix, ""), after);
        Assessment assessment = CommandClaims.SELECTION_CHANGED.assess(clock.instant())
                .require(JobClaims.SCOPE, after > 0 || !page.writes().isEmpty(),
                        "no later write matches; see: spillway bucket later-writes list " + bucket)
                .require(JobClaims.COMPLETE, page.writes().stream().allMatch(write -> write.obstacle().isEmpty()),
                        "some later writes stay in the list");
        return new LaterWritesAnswer(
                page.writes().stream().map(settled -> toAnswer(settled.write(), settled.obstacle())).toList(),
                page.next().orElse(null), AssessmentAnswer.of(assessment));
    }

    private static LaterWritesAnswer.Write toAnswer(LaterWrites.LaterWrite write, Optional<String> obstacle) {
        return new LaterWritesAnswer.Write(write.key().value(), LaterWritesAnswer.Kind.valueOf(write.kind().name()),
                write.time(), write.versions().stream().mapToLong(Intent.Generation::length).sum(),
                obstacle.orElse(null));
    }

    /**
     * @param replace whether to replace what clients have written since the restore
     * @param after the {@code next} of the previous page
     */
    @Serdeable
    record Selection(@Nullable String prefix, @Nullable Boolean replace, @Nullable Long after) {}
}
