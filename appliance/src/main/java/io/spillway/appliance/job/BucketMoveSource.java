package io.spillway.appliance.job;

import java.util.List;
import java.util.Optional;

import io.micronaut.context.annotation.Requires;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;

/** Moves of buckets between metadata groups. */
@Singleton
@Requires(beans = ClusterMembership.class)
record BucketMoveSource(ClusterMembership nodes) implements JobSource {
    private static final String JOB_ID_PREFIX = "move:";

    @Override
    public List<String> kinds() {
        return List.of("move");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        Groups groups = nodes.cluster().member().groups();
        return groups.moves().pending().stream().flatMap(move -> nodes.cluster().registry().findContainer(move.bucket())
                .filter(bucket -> namespace.contains(bucket.account()))
                .map(bucket -> toJobView(bucket, " to group " + move.to(),
                        move.to() == groups.groupOf(move.bucket()) && groups.moves().isCancelled(move.bucket())
                                ? JobState.CANCELLING
                                : JobState.RUNNING)
                        .withProblem(move.problem()).blockedIf(move.problem().isPresent())
                        .allowAction(JobAction.CANCEL, () -> groups.moves().requestMove(bucket.ref(),
                                groups.groupOf(bucket.ref())),
                                JobState.RUNNING))
                .stream()).toList();
    }

    /** A finished move leaves no record, so a bucket without a move is idle. */
    @Override
    public Optional<JobView> find(NamespaceName namespace, String id) throws ObjectStoreException {
        if (!id.startsWith(JOB_ID_PREFIX) || !ContainerName.isLegal(id.substring(JOB_ID_PREFIX.length()))) {
            return Optional.empty();
        }
        return JobSource.super.find(namespace, id).or(() -> nodes.cluster().registry()
                .findContainer(namespace.bucket(id.substring(JOB_ID_PREFIX.length())))
                .map(bucket -> toJobView(bucket,
                        " is in group " + nodes.cluster().member().groups().groupOf(bucket.ref()),
                        nodes.cluster().member().groups().moves().isCancelled(bucket.ref())
                                ? JobState.CANCELLED
                                : JobState.IDLE)));
    }

    private static JobView toJobView(ContainerEntry bucket, String where, JobState state) {
        String name = NamespaceName.local(bucket.name().value());
        return new JobView(JOB_ID_PREFIX + name, "move", name + where, state);
    }
}
