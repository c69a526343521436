package io.spillway.appliance.admin;

import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.micronaut.context.annotation.Requires;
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
import io.spillway.admin.SalvageAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.salvage.SalvageJob;
import io.spillway.cluster.salvage.SalvageStatus;
import io.spillway.cluster.salvage.Salvages;
import io.spillway.membership.ClusterMembership;
import org.jspecify.annotations.Nullable;

/** Rebuilds and discards buckets whose metadata is lost on every node. */
@Controller("/v1/salvages")
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
class SalvageController {
    private final Salvages salvages;

    SalvageController(ClusterMembership nodes) {
        this.salvages = nodes.cluster().salvages();
    }

    /** The last salvage of each lost bucket. */
    @Get
    @Needs(Role.VIEWER)
    List<SalvageAnswer> list() {
        return salvages.list().stream().map(SalvageJob::status)
                .sorted(Comparator.comparing(status -> status.bucket().value()))
                .filter(status -> RequestNamespace.contains(status.bucket().value()))
                .map(SalvageController::toAnswer).toList();
    }

    /** The progress or result of a bucket's last salvage or discard. */
    @Get("/{bucket}")
    @Needs(Role.VIEWER)
    SalvageAnswer show(@PathVariable String bucket) {
        return list().stream()
                .filter(salvage -> salvage.bucket().equals(RequestNamespace.qualifyBucket(bucket).value()))
                .findFirst()
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "bucket " + bucket + " has not been salvaged"));
    }

    /** Starts or resumes copying a lost bucket into a new one. */
    @Post("/{bucket}")
    @Needs(Role.OPERATOR)
    SalvageAnswer start(@PathVariable String bucket, @Body NewSalvage request)
            throws ObjectStoreException, JobRefusedException {
        return toAnswer(salvages.salvage(RequestNamespace.qualifyBucket(bucket),
                Optional.ofNullable(request.into()).filter(into -> !into.isEmpty())
                        .map(RequestNamespace::qualifyBucket),
                Boolean.TRUE.equals(request.force())));
    }

    /** Starts deleting a lost bucket with its chunks, packs and backups. */
    @Post("/{bucket}/discard")
    @Needs(Role.OPERATOR)
    SalvageAnswer discard(@PathVariable String bucket, @Body BucketDiscard request)
            throws ObjectStoreException, JobRefusedException {
        return toAnswer(
                salvages.discard(RequestNamespace.qualifyBucket(bucket), Boolean.TRUE.equals(request.force())));
    }

    private static SalvageAnswer toAnswer(SalvageStatus status) {
        Map<String, Long> counts = new LinkedHashMap<>();
        Stream.of(SalvageStatus.Result.values()).forEach(result -> counts.put(result.label(), status.count(result)));
        String since = status.backup().map(made -> "After the backup of " + made.truncatedTo(ChronoUnit.SECONDS))
                .orElse("Without a backup");
        List<String> unknown = status.state() != SalvageStatus.State.DONE
                ? List.of()
                : List.of(since
                        + ", deletes, renames, metadata, tags and locks are unknown, and empty and inline objects"
                        + " leave no trace.",
                        "A rebuilt version may be a write that was never acknowledged.",
                        "The new bucket has versioning enabled. Of the bucket's settings, only the storage policy,"
                                + " object lock and encryption are copied.");
        return new SalvageAnswer(status.bucket().value(), status.into().map(ContainerName::value).orElse(null),
                WorkState.of(status.state()), status.problem().orElse(null),
                status.backup().orElse(null), counts,
                status.findings(), unknown, status.report());
    }

    /** The new bucket, and whether to go on without nodes and targets that do not answer. */
    @Serdeable
    record NewSalvage(@Nullable String into, @Nullable Boolean force) {}

    /** Whether to delete data that may not have been salvaged. */
    @Serdeable
    record BucketDiscard(@Nullable Boolean force) {}
}
