package io.spillway.appliance.admin;

import java.util.UUID;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.RecallAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.tier.Recalls;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.recall.RecallRequests.Answer;

/** Bringing tiered bytes back. */
@Controller("/v1/recalls")
@ExecuteOn(TaskExecutors.BLOCKING)
public class RecallController {
    private final Recalls recalls;

    RecallController(Recalls recalls) {
        this.recalls = recalls;
    }

    /** Asks for one object. Many are a job of their own. */
    @Post
    @Needs(Role.AUTHOR)
    RecallAnswer recall(@Body Wanted wanted) throws ObjectStoreException {
        ContainerName bucket = Parameter.read(ContainerName::new, wanted.bucket());
        return answer(
                recalls.recall(bucket, Parameter.read(ObjectKey::new, wanted.key()), Parameter.stay(wanted.stays()),
                        UUID.randomUUID().toString(), RecallJobController.speed(wanted.speed())));
    }

    private static RecallAnswer answer(Answer answer) {
        return new RecallAnswer(count(answer == Answer.LOCAL), count(answer == Answer.PLANNED),
                count(answer == Answer.BUSY), count(answer == Answer.LOST));
    }

    private static long count(boolean is) {
        return is ? 1 : 0;
    }

    /**
     * What to bring back. Rules leave it here until {@code stays}, an instant or {@code forever}. Without one it is
     * 30 days, unless the object has a longer stay. If it is in an archive
     * class, {@code speed} says how fast it is restored: {@code bulk} (as without one), {@code standard} or {@code expedited}.
     */
    @Serdeable
    record Wanted(@Nullable String bucket, @Nullable String key, @Nullable String stays, @Nullable String speed) {}
}
