package io.spillway.appliance.admin;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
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
import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.recall.RecallJob;
import io.spillway.tier.recall.RecallSelection;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.recall.Recalls;

/** Manages bulk recalls. Each is estimated first, and starts when it is resumed. */
@Controller("/v1/recall-jobs")
@ExecuteOn(TaskExecutors.BLOCKING)
public class RecallJobController {
    private final Recalls recalls;
    private final PolicyRegistry policies;

    RecallJobController(Recalls recalls, PolicyRegistry policies) {
        this.policies = policies;
        this.recalls = recalls;
    }

    /** Counts the objects. Nothing comes back before the job is resumed. */
    @Post
    @Needs(Role.AUTHOR)
    RecallJobAnswer plan(@Body Wanted wanted) throws ObjectStoreException, JobRefusedException {
        Instant stays = Parameter.parsePinnedUntil(wanted.stays()).orElseGet(recalls::defaultPinnedUntil);
        Speed speed = parseSpeed(wanted.speed());
        RecallSelection selection = parseSelection(wanted);
        return toAnswer(recalls.jobs().plan(selection, stays, speed));
    }

    private RecallSelection parseSelection(Wanted wanted) throws ObjectStoreException {
        Optional<ContainerEntry> bucket = wanted.bucket() == null
                ? Optional.empty()
                : Optional.of(recalls.bucket(RequestNamespace.qualifyBucket(wanted.bucket())));
        if (wanted.rollbackTo() != null && (wanted.policy() == null
                || policies.version(RequestNamespace.qualifyPolicy(wanted.policy()), wanted.rollbackTo()).isEmpty())) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "\"rollbackTo\" needs a \"policy\" that has had version " + wanted.rollbackTo());
        }
        try {
            return new RecallSelection(RequestNamespace.current(), bucket,
                    wanted.prefix() == null ? "" : wanted.prefix(),
                    Optional.ofNullable(wanted.policy()).map(RequestNamespace::qualifyPolicy),
                    Optional.ofNullable(wanted.rule()),
                    Parameter.parseInstant(wanted.since()), Parameter.parseInstant(wanted.before()),
                    wanted.tags() == null ? List.of() : wanted.tags(), wanted.stays() != null,
                    Optional.ofNullable(wanted.rollbackTo()));
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, e.getMessage());
        }
    }

    /** Parses a restore speed, which defaults to the cheapest. */
    static Speed parseSpeed(@Nullable String text) {
        return text == null ? Speed.BULK : Parameter.read(RecallJobController::parse, text);
    }

    private static Speed parse(String text) {
        return Arrays.stream(Speed.values()).filter(speed -> lowerCaseName(speed).equals(text)).findFirst().orElseThrow(
                () -> new IllegalArgumentException("\"" + text
                        + "\" is not a valid speed; write bulk, standard or expedited"));
    }

    private static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** Lists active and recent recalls, newest first. */
    @Get
    @Needs(Role.VIEWER)
    List<RecallJobAnswer> list() {
        return recalls.jobs().list().stream()
                .filter(job -> job.selection().namespace().equals(RequestNamespace.current())).map(this::toAnswer)
                .toList();
    }

    /** Returns the progress of a recall. */
    @Get("/{id}")
    @Needs(Role.VIEWER)
    RecallJobAnswer find(@PathVariable String id) {
        return toAnswer(recalls.jobs().find(id).orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                "there is no recall " + id + "; spillway job list shows them")));
    }

    /** Starts a recall job, or resumes a paused one. */
    @Post("/{id}/resume")
    @Needs(Role.AUTHOR)
    RecallJobAnswer resume(@PathVariable String id) throws ObjectStoreException, JobRefusedException {
        return toAnswer(recalls.jobs().control(id, JobAction.RESUME));
    }

    /** Pauses a recall. Transfers in progress finish. */
    @Post("/{id}/pause")
    @Needs(Role.AUTHOR)
    RecallJobAnswer pause(@PathVariable String id) throws ObjectStoreException, JobRefusedException {
        return toAnswer(recalls.jobs().control(id, JobAction.PAUSE));
    }

    /** Cancels the rest of a recall. */
    @Post("/{id}/cancel")
    @Needs(Role.AUTHOR)
    RecallJobAnswer cancel(@PathVariable String id) throws ObjectStoreException, JobRefusedException {
        return toAnswer(recalls.jobs().cancelAndRemove(id));
    }

    private RecallJobAnswer toAnswer(RecallJob job) {
        RecallSelection selection = job.selection();
        return new RecallJobAnswer(job.id(), WorkState.valueOf(job.state().countingName()),
                selection.bucket().map(bucket -> bucket.name().value()).orElse(null), selection.prefix(),
                selection.policy().orElse(null), selection.rule().orElse(null),
                selection.since().map(Instant::toString).orElse(null),
                selection.before().map(Instant::toString).orElse(null), selection.tags(),
                job.stays().equals(Transitions.FOREVER) ? RecallJobAnswer.FOREVER : job.stays().toString(),
                lowerCaseName(job.speed()),
                job.begun().toString(), job.objects(),
                job.found().values().stream().mapToLong(RecallJob.Amount::bytes).sum(), job.staying(), job.left(),
                job.problem().orElse(null),
                recalls.estimates(job).stream().map(RecallJobController::toTargetEstimate).toList());
    }

    /**
     * Which objects (each of the {@code tags} is {@code project=apollo} or {@code project}), until when rules leave
     * them here (an instant or {@code forever}; 30 days if nothing is said), and how fast archives are to be read. If
     * {@code stays} is given, objects that are here with a stay get it too. With {@code rollbackTo}, a version of the
     * policy, only what later versions have moved and that one would keep local.
     */
    @Serdeable
    record Wanted(@Nullable String bucket, @Nullable String prefix, @Nullable String policy, @Nullable String rule,
            @Nullable String since, @Nullable String before, @Nullable List<String> tags, @Nullable String stays,
            @Nullable String speed, @Nullable Long rollbackTo) {}

    private static RecallJobAnswer.Part toTargetEstimate(Recalls.Estimate from) {
        Recalls.Download download = from.download();
        return new RecallJobAnswer.Part(from.target(), from.objects(), from.bytes(), from.restores(), from.hours(),
                from.cost(), from.complete(), from.currency(), from.minimumDays(), from.early(),
                new RecallJobAnswer.Download(download.minRequests(), download.maxRequests(), download.seconds(),
                        download.assumption()));
    }
}
