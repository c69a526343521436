package io.spillway.appliance.admin;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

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
import io.spillway.admin.JobAnswer;
import io.spillway.admin.JobAnswer.NodeRun;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.job.RecurringJobSettings;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.upkeep.Job;
import io.spillway.cluster.upkeep.UpkeepJobs;
import io.spillway.membership.ClusterMembership;
import org.jspecify.annotations.Nullable;

/** Repair, scrubbing and balancing of chunks. */
@Controller("/v1/jobs")
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
class JobController {

    private final ClusterMembership membership;

    JobController(ClusterMembership membership) {
        this.membership = membership;
    }

    @Get
    @Needs(Role.VIEWER)
    List<JobAnswer> jobs() {
        return membership.cluster().upkeep().jobIds().stream().map(this::job).toList();
    }

    private JobAnswer job(String name) {
        ClusterNode own = membership.cluster();
        Map<NodeId, Job.Progress> runs = Job.progress(own.registry(), name);
        // This node's live progress is newer than its stored progress.
        runs.put(membership.self(), own.upkeep().progress().get(name));
        RecurringJobSettings order = own.upkeep().find(name).orElseThrow();
        return new JobAnswer(name, order.isPaused(), order.bytesPerSecond(), runs.entrySet().stream()
                .filter(run -> !run.getValue().reason().isEmpty() && !own.conscience().isRemoved(run.getKey()))
                .map(run -> new NodeRun(run.getKey().toString(), run.getValue().begun(),
                        run.getValue().ended().orElse(null), run.getValue().counts()))
                .sorted(Comparator.comparing(NodeRun::node)).toList());
    }

    /** Pauses, resumes or rate-limits a job on all nodes. */
    @Post("/{name}")
    @Needs(Role.OPERATOR)
    JobAnswer order(@PathVariable String name, @Body Wish wish) throws ObjectStoreException {
        UpkeepJobs upkeep = membership.cluster().upkeep();
        if (!upkeep.jobIds().contains(name)) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND,
                    "there is no job " + name + "; there are " + String.join(", ", upkeep.jobIds()));
        }
        if (wish.bytesPerSecond() != null && wish.bytesPerSecond() < 0) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "bytesPerSecond is " + wish.bytesPerSecond() + "; write 0 for the default, or more");
        }
        RecurringJobSettings now = upkeep.find(name).orElseThrow();
        upkeep.configure(name, wish.paused() == null ? now.isPaused() : wish.paused(),
                wish.bytesPerSecond() == null ? now.bytesPerSecond() : wish.bytesPerSecond());
        return job(name);
    }

    /** The job settings to change. */
    @Serdeable
    record Wish(@Nullable Boolean paused, @Nullable Long bytesPerSecond) {}
}
