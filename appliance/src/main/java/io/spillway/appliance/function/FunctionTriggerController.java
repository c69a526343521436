package io.spillway.appliance.function;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import io.micronaut.http.HttpRequest;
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
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.FunctionBatchAnswer;
import io.spillway.admin.FunctionEventsAnswer;
import io.spillway.admin.FunctionEventsAnswer.DeadLetterCount;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.TenantFilter;
import io.spillway.appliance.admin.TenantFilter.ForOwners;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.trigger.ActiveFunction;
import io.spillway.functions.trigger.Batch;
import io.spillway.functions.trigger.Batches;
import io.spillway.functions.trigger.FunctionTriggers;
import io.spillway.tiering.recall.Recalls;
import org.jspecify.annotations.Nullable;

/** The dead letters and batches of a function. */
@Controller("/v1/functions/{name}")
@ExecuteOn(TaskExecutors.BLOCKING)
public class FunctionTriggerController {
    private final FunctionTriggers triggers;
    private final Recalls recalls;

    FunctionTriggerController(FunctionTriggers triggers, Recalls recalls) {
        this.triggers = triggers;
        this.recalls = recalls;
    }

    /** The backlog and the dead letters. Their reasons may quote objects, so viewers cannot read them. */
    @Get("/events")
    @Needs(Role.OPERATOR)
    @ForOwners
    FunctionEventsAnswer functionEvents(HttpRequest<?> request, @PathVariable String name,
            @QueryValue @Nullable String account) throws ObjectStoreException {
        ActiveFunction function = find(request, account, name);
        return new FunctionEventsAnswer(function.backlog(), function.lag().toSeconds(),
                function.deadLetters().list().stream().map(letter -> new FunctionEventsAnswer.DeadLetter(letter.id(),
                        Instant.ofEpochMilli(letter.event().epochMillis()), letter.event().name(),
                        letter.event().bucket(), letter.event().key(), letter.attempts(), letter.reason(),
                        letter.retryable(), letter.retrying())).toList());
    }

    /** Queues dead letters for one more attempt with the current version. */
    @Post("/dead-letters/retry")
    @Needs(Role.OPERATOR)
    @ForOwners
    DeadLetterCount retryDeadLetters(HttpRequest<?> request, @PathVariable String name, @Body DeadLetterChoice choice)
            throws FunctionException, ObjectStoreException {
        return new DeadLetterCount(find(request, choice.account, name).deadLetters().retry(choice.one()));
    }

    /** Deletes dead letters. */
    @Post("/dead-letters/drop")
    @Needs(Role.OPERATOR)
    @ForOwners
    DeadLetterCount dropDeadLetters(HttpRequest<?> request, @PathVariable String name, @Body DeadLetterChoice choice)
            throws FunctionException, ObjectStoreException {
        return new DeadLetterCount(find(request, choice.account, name).deadLetters().drop(choice.one()));
    }

    /** The active batches and the most recent others, newest first. */
    @Get("/batches")
    @Needs(Role.VIEWER)
    @ForOwners
    List<FunctionBatchAnswer> listBatches(HttpRequest<?> request, @PathVariable String name,
            @QueryValue @Nullable String account) throws ObjectStoreException {
        return find(request, account, name).batches().list().stream().map(this::toAnswer).toList();
    }

    /** Counts the objects of the path BUCKET[/PREFIX]. Nothing runs before the batch is started. */
    @Post("/batches")
    @Needs(Role.OPERATOR)
    @ForOwners
    FunctionBatchAnswer planBatch(HttpRequest<?> request, @PathVariable String name, @Body NewBatch batch)
            throws JobRefusedException, FunctionException, ObjectStoreException {
        return toAnswer(find(request, batch.account, name).batches().plan(Objects.requireNonNullElse(batch.path, ""),
                Objects.requireNonNullElse(batch.filter, "")));
    }

    /** A batch's estimate and progress. */
    @Get("/batches/{batch}")
    @Needs(Role.VIEWER)
    @ForOwners
    FunctionBatchAnswer showBatch(HttpRequest<?> request, @PathVariable String name, @PathVariable String batch,
            @QueryValue @Nullable String account) throws FunctionException, ObjectStoreException {
        return toAnswer(find(request, account, name).batches().require(batch));
    }

    /** Starts a batch that is ready. */
    @Post("/batches/{batch}/start")
    @Needs(Role.OPERATOR)
    @ForOwners
    FunctionBatchAnswer startBatch(HttpRequest<?> request, @PathVariable String name, @PathVariable String batch,
            @Body BatchOwner owner) throws JobRefusedException, FunctionException, ObjectStoreException {
        return toAnswer(find(request, owner.account, name).batches().control(batch, JobAction.RESUME));
    }

    /** Cancels a batch, and aborts its running invocations. */
    @Post("/batches/{batch}/cancel")
    @Needs(Role.OPERATOR)
    @ForOwners
    FunctionBatchAnswer cancelBatch(HttpRequest<?> request, @PathVariable String name, @PathVariable String batch,
            @Body BatchOwner owner) throws JobRefusedException, FunctionException, ObjectStoreException {
        Batches batches = find(request, owner.account, name).batches();
        Batch before = batches.require(batch);
        return toAnswer(before.state().isOver() ? before : batches.control(batch, JobAction.CANCEL));
    }

    @Error
    HttpResponse<ErrorAnswer> refused(JobRefusedException e) {
        return HttpResponse.<ErrorAnswer>badRequest().body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }

    private ActiveFunction find(HttpRequest<?> request, @Nullable String account, String name)
            throws ObjectStoreException {
        var id = new FunctionId(TenantFilter.resolveAccount(request, account), name);
        return triggers.find(id).orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                "account " + id.account() + " has no function " + name + "; list them with: spillway function list"));
    }

    private FunctionBatchAnswer toAnswer(Batch batch) {
        return new FunctionBatchAnswer(batch.id(), Instant.ofEpochMilli(batch.epochMillis()),
                WorkState.valueOf(batch.state().countingName()), batch.bucket(), batch.prefix(), batch.filter(),
                batch.total().objects(), batch.total().bytes(), batch.checkpoint().succeeded(),
                batch.checkpoint().failed(),
                batch.tiered().entrySet().stream()
                        .map(target -> recalls.estimateReads(target.getKey(), target.getValue().objects(),
                                target.getValue().bytes()))
                        .map(reads -> new FunctionBatchAnswer.TieredReads(reads.target(), reads.objects(),
                                reads.bytes(), reads.restores() > 0, reads.cost(), reads.complete(), reads.currency()))
                        .toList());
    }

    /** The {@code id} is that of one dead letter, or {@code all}. */
    @Serdeable
    record DeadLetterChoice(@Nullable String account, @Nullable String id) {
        Optional<String> one() throws FunctionException {
            if (id == null) {
                throw new FunctionException("the field id is missing; give the id of a dead letter, or all");
            }
            return Optional.of(id).filter(given -> !given.equals("all"));
        }
    }

    @Serdeable
    record NewBatch(@Nullable String account, @Nullable String path, @Nullable String filter) {}

    @Serdeable
    record BatchOwner(@Nullable String account) {}
}
