package io.spillway.appliance.admin;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.RecallAnswer;
import io.spillway.admin.RecallJobAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.recall.RecallRequests.Answer;
import io.spillway.tiering.recall.Recalls;
import io.swagger.v3.oas.annotations.media.Schema;

/** Bringing tiered bytes back. */
@Controller("/v1/recalls")
@ExecuteOn(TaskExecutors.BLOCKING)
public class RecallController {
    private final Recalls recalls;

    RecallController(Recalls recalls) {
        this.recalls = recalls;
    }

    /** Asks for one object, or (deprecated: use a recall job) for the next page of those with a prefix. */
    @Post
    @Needs(Role.AUTHOR)
    RecallAnswer recall(@Body Wanted wanted) throws ObjectStoreException {
        ContainerName bucket = RequestNamespace.qualifyBucket(wanted.bucket());
        if (wanted.prefix() != null && wanted.key() == null) {
            return recallPage(bucket, wanted.prefix(), wanted);
        }
        ObjectKey key = Parameter.read(ObjectKey::new, wanted.key());
        Optional<Instant> stays = Parameter.parsePinnedUntil(wanted.stays());
        var speed = RecallJobController.parseSpeed(wanted.speed());
        Recalls.RecallOutcome whole = recalls.recallWithSegments(bucket, key, stays, UUID.randomUUID().toString(),
                speed);
        Answer answer = whole.answer();
        return new RecallAnswer(oneIfTrue(answer == Answer.LOCAL), oneIfTrue(answer == Answer.PLANNED),
                oneIfTrue(answer == Answer.BUSY), oneIfTrue(answer == Answer.LOST), null,
                whole.failure().filter(_ -> answer == Answer.PLANNED).orElse(null));
    }

    private RecallAnswer recallPage(ContainerName bucket, String prefix, Wanted wanted) throws ObjectStoreException {
        List<ObjectKey> keys = recalls.listKeys(bucket, prefix,
                Optional.ofNullable(wanted.after()).map(key -> Parameter.read(ObjectKey::new, key)));
        // The first release, which had this form, recalled for good.
        Optional<Instant> stays = Parameter
                .parsePinnedUntil(Objects.requireNonNullElse(wanted.stays(), RecallJobAnswer.FOREVER));
        String request = UUID.randomUUID().toString();
        List<Answer> answers = new ArrayList<>();
        for (ObjectKey key : keys) {
            try {
                answers.add(recalls.recallWithSegments(bucket, key, stays, request,
                        RecallJobController.parseSpeed(wanted.speed()))
                        .answer());
            } catch (ObjectStoreException.NoSuchKey _) {
                // Deleted since it was listed.
            }
        }
        return new RecallAnswer(Collections.frequency(answers, Answer.LOCAL),
                Collections.frequency(answers, Answer.PLANNED),
                Collections.frequency(answers, Answer.BUSY), Collections.frequency(answers, Answer.LOST),
                keys.size() < Recalls.PAGE_SIZE ? null : keys.getLast().value(), null);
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
    record Wanted(@Nullable String bucket, @Nullable String key, @Nullable String stays, @Nullable String speed,
            @Schema(deprecated = true) @Nullable String prefix, @Schema(deprecated = true) @Nullable String after) {}
}
