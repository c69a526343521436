package io.spillway.appliance.admin;

import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.RecallAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.recall.RecallRequests.Answer;
import io.spillway.tiering.recall.Recalls;

/** Bringing tiered bytes back. */
@Controller("/v1/recalls")
@ExecuteOn(TaskExecutors.BLOCKING)
public class RecallController {
    private final Recalls recalls;

    RecallController(Recalls recalls) {
        this.recalls = recalls;
    }

    /** Recalls one object. */
    @Post
    @Needs(Role.AUTHOR)
    RecallAnswer recall(@Body Wanted wanted) throws ObjectStoreException {
        ContainerName bucket = RequestNamespace.qualifyBucket(wanted.bucket());
        if (wanted.key() == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "the field key is missing; to recall the objects with a prefix, use POST /v1/recall-jobs");
        }
        ObjectKey key = Parameter.read(ObjectKey::new, wanted.key());
        Optional<Instant> stays = Parameter.parsePinnedUntil(wanted.stays());
        var speed = RecallJobController.parseSpeed(wanted.speed());
        Recalls.RecallOutcome whole = recalls.recallWithSegments(bucket, key, stays, UUID.randomUUID().toString(),
                speed);
        Answer answer = whole.answer();
        return new RecallAnswer(oneIfTrue(answer == Answer.LOCAL), oneIfTrue(answer == Answer.PLANNED),
                oneIfTrue(answer == Answer.BUSY), oneIfTrue(answer == Answer.LOST),
                whole.failure().filter(_ -> answer == Answer.PLANNED).orElse(null));
    }

    private static long oneIfTrue(boolean is) {
        return is ? 1 : 0;
    }

    /**
     * What to bring back. Rules leave it here until {@code stays}, an instant or {@code forever}. Without one it is 30
     * days, unless the object has a longer stay. If it is in an archive class, {@code speed} says how fast it is
     * restored: {@code bulk} (as without one), {@code standard} or {@code expedited}.
     */
    @Serdeable
    record Wanted(@Nullable String bucket, @Nullable String key, @Nullable String stays, @Nullable String speed) {}
}
