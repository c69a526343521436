package io.spillway.appliance.job;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.meter.Reading;
import io.spillway.tiering.activity.TransferActivity;
import io.spillway.transfer.TransferException.Refused;
import org.jspecify.annotations.Nullable;

/** Jobs of all kinds. */
@Controller("/v1/background-jobs")
@ExecuteOn(TaskExecutors.BLOCKING)
class BackgroundJobController {
    private final List<JobSource> sources;
    private final TransferActivity activity;

    BackgroundJobController(List<JobSource> sources, TransferActivity activity) {
        this.sources = sources;
        this.activity = activity;
    }

    /** Lists active jobs, then recently failed ones, then other recent ones. */
    @Get
    @Needs(Role.VIEWER)
    List<BackgroundJobAnswer> listJobs(@QueryValue @Nullable String kind)
            throws ObjectStoreException, InterruptedException {
        List<String> kinds = sources.stream().flatMap(source -> source.kinds().stream()).sorted().toList();
        if (kind != null && !kinds.contains(kind)) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "\"" + kind + "\" is not a kind of job; there are " + String.join(", ", kinds));
        }
        List<JobView> jobs = new ArrayList<>();
        for (JobSource source : sources) {
            if (kind == null || source.kinds().contains(kind)) {
                jobs.addAll(jobsOf(source));
            }
        }
        List<Reading> readings = activity.list();
        return jobs.stream().map(job -> job.toAnswer(readings)).filter(job -> kind == null || job.kind().equals(kind))
                .sorted(Comparator.comparing(BackgroundJobAnswer::ended)
                        .thenComparing(job -> job.failures() == 0 && job.state() != WorkState.FAILED
                                && (job.state() != WorkState.DONE || job.verdict().holds()))
                        .thenComparing(job -> job.kind().equals("upkeep"))
                        .thenComparing(job -> Objects.requireNonNullElse(job.begun(), Instant.EPOCH),
                                Comparator.reverseOrder()))
                .toList();
    }

    /** The state, progress and findings of a job. */
    @Get("/{job}")
    @Needs(Role.VIEWER)
    BackgroundJobAnswer showJob(@PathVariable String job) throws ObjectStoreException, InterruptedException {
        return require(job).toAnswer(activity.list());
    }

    /** Pauses, resumes or cancels a job. An author may control recalls; other jobs need an operator. */
    @Post("/{job}/actions")
    @Needs(Role.AUTHOR)
    BackgroundJobAnswer controlJob(HttpRequest<?> request, @PathVariable String job, @Body WantedAction wanted)
            throws Exception {
        JobAction action = Stream.of(JobAction.values())
                .filter(one -> JobView.lowerCaseName(one).equals(wanted.action)).findFirst()
                .orElseThrow(() -> new HttpStatusException(HttpStatus.BAD_REQUEST,
                        "the field action must be pause, resume or cancel"));
        JobView before = require(job);
        if (!AccessFilter.authenticatedKey(request).role().includes(before.role())) {
            throw new HttpStatusException(HttpStatus.FORBIDDEN,
                    "controlling job " + job + " needs the role " + before.role());
        }
        return applyChange(before, () -> before.perform(action));
    }

    /** Sets a job's rate limit; 0 restores its default. */
    @Post("/{job}/limit")
    @Needs(Role.OPERATOR)
    BackgroundJobAnswer limitJob(@PathVariable String job, @Body JobLimit wanted) throws Exception {
        Long rate = wanted.bytesPerSecond;
        if (rate == null || rate < 0) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "the field bytesPerSecond must be 0 for the default, or more");
        }
        JobView before = require(job);
        return applyChange(before, () -> before.setLimit(rate));
    }

    private BackgroundJobAnswer applyChange(JobView before, JobView.Change change) throws Exception {
        try {
            change.apply();
        } catch (Refused | IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.CONFLICT, e.getMessage());
        }
        // A cancelled unreadable job has no row any more.
        return (before.id().startsWith(JobView.UNREADABLE_ID_PREFIX) ? before : require(before.id()))
                .toAnswer(activity.list());
    }

    private JobView require(String id) throws ObjectStoreException {
        return find(id).orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                "there is no job " + id + "; see: spillway job list"));
    }

    private static List<JobView> jobsOf(JobSource source) throws ObjectStoreException {
        NamespaceName namespace = RequestNamespace.current();
        List<JobView> jobs = new ArrayList<>(source.listOrFailure(namespace));
        if (namespace.isDefault()) {
            jobs.addAll(source.listUnreadableJobs());
        }
        return jobs;
    }

    private Optional<JobView> find(String id) throws ObjectStoreException {
        NamespaceName namespace = RequestNamespace.current();
        // Alarms name targets and buckets with their namespace.
        String local = id.replace(":" + namespace.prefix(), ":");
        for (JobSource source : sources) {
            Optional<JobView> found = id.startsWith(JobView.UNREADABLE_ID_PREFIX)
                    ? jobsOf(source).stream().filter(job -> job.id().equals(id)).findFirst()
                    : source.find(namespace, local);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    @Serdeable
    record WantedAction(@Nullable String action) {}

    @Serdeable
    record JobLimit(@Nullable Long bytesPerSecond) {}
}
