package io.spillway.appliance.admin;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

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
import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.GroupsAnswer.BucketMove;
import io.spillway.admin.GroupsAnswer.GroupReplica;
import io.spillway.admin.GroupsAnswer.MetadataGroup;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.placement.BucketMoves;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.topology.BucketLoad;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Replica;
import io.spillway.cluster.directory.topology.GroupSurvey;
import io.spillway.membership.ClusterMembership;
import org.jspecify.annotations.Nullable;

/** The metadata groups, and the moves of buckets between them. */
@Controller("/v1/cluster")
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
class GroupController {
    private static final int LISTED_MOVES = 100;

    private final ClusterMembership membership;

    GroupController(ClusterMembership membership) {
        this.membership = membership;
    }

    private Groups groups() {
        return membership.cluster().member().groups();
    }

    /** The groups with their members, and the pending moves. */
    @Get("/groups")
    @Needs(Role.VIEWER)
    GroupsAnswer list() {
        GroupMap map = groups().map();
        GroupSurvey survey = groups().survey();
        Map<Integer, LongSummaryStatistics> loads = groups().loads().stream()
                .collect(Collectors.groupingBy(BucketLoad::group, Collectors.summarizingLong(BucketLoad::objects)));
        List<BucketMoves.Request> pending = groups().moves().pending();
        return new GroupsAnswer(map.groups().stream().map(group -> {
            LongSummaryStatistics load = loads.getOrDefault(group.id(), new LongSummaryStatistics());
            return new MetadataGroup(group.id(), groupState(group, survey), load.getCount(), load.getSum(),
                    group.replicas().stream().sorted(Comparator.comparing(Replica::address))
                            .map(replica -> new GroupReplica(replica.node(),
                                    replica.address(), replicaState(group, replica, survey), survey.entriesBehind(group,
                                            replica)))
                            .toList());
        }).toList(),
                pending.stream().limit(LISTED_MOVES).map(move -> toAnswer(move.bucket(), Optional.of(move))).toList(),
                pending.size());
    }

    private static String groupState(Group group, GroupSurvey survey) {
        if (group.forming()) {
            return "forming";
        }
        if (survey.leader(group).isEmpty()) {
            return survey.tolerableNodeFailures(group) < 0 ? "unavailable" : "electing";
        }
        return !group.members().stream().allMatch(survey::isRunning)
                ? "degraded"
                : group.changing() ? "changing" : "healthy";
    }

    private static String replicaState(Group group, Replica replica, GroupSurvey survey) {
        if (!group.members().contains(replica)) {
            return "joining";
        }
        return survey.of(replica)
                .map(status -> status.leads() ? "leader" : group.wanted().contains(replica) ? "follower" : "leaving")
                .orElse("down");
    }

    /** The names of a group's buckets, in all namespaces. */
    @Get("/groups/{group}/buckets")
    @Needs(Role.VIEWER)
    List<String> buckets(@PathVariable int group) {
        Group _ = Parameter.read(_ -> groups().map().group(group), "");
        return groups().loads().stream().filter(load -> load.group() == group)
                .map(load -> toAnswer(load.bucket(), Optional.empty()).bucket()).sorted().toList();
    }

    /** The group of a bucket, and its pending move. */
    @Get("/buckets/{bucket}")
    @Needs(Role.VIEWER)
    BucketMove bucket(@PathVariable String bucket) throws ObjectStoreException {
        ContainerRef ref = find(bucket);
        return toAnswer(ref, groups().moves().pending().stream().filter(move -> move.bucket().equals(ref)).findFirst());
    }

    /** Queues the move of a bucket's metadata to another group. */
    @Post("/moves")
    @Needs(Role.OPERATOR)
    BucketMove move(@Body MoveRequest request) throws ObjectStoreException {
        String bucket = Parameter.read(Function.identity(), request.bucket());
        int to = Parameter.read(Integer::parseInt, Objects.toString(request.group(), null));
        applyChange(() -> groups().moves().requestMove(find(bucket), to));
        return bucket(bucket);
    }

    @Serdeable
    record MoveRequest(@Nullable String bucket, @Nullable Integer group) {}

    /** Queues the moves that empty the root group and level the others. */
    @Post("/rebalance")
    @Needs(Role.OPERATOR)
    GroupsAnswer rebalance() throws ObjectStoreException {
        applyChange(groups().moves()::rebalance);
        return list();
    }

    /** Continues a group that has lost its quorum for good. Its latest writes may be lost. */
    @Post("/groups/{group}/recovery")
    @Needs(Role.OPERATOR)
    GroupsAnswer recover(@PathVariable int group) throws ObjectStoreException {
        applyChange(() -> groups().recoverLostQuorum(group));
        return list();
    }

    private interface Change {
        void make() throws ObjectStoreException, IOException;
    }

    private void applyChange(Change change) throws ObjectStoreException {
        membership.cluster().registry().awaitCurrent();
        try {
            change.make();
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, e.getMessage());
        } catch (IOException e) {
            throw new HttpStatusException(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
        }
    }

    private ContainerRef find(String bucket) throws ObjectStoreException {
        ContainerName name = RequestNamespace.qualifyBucket(bucket);
        return membership.cluster().registry().findContainer(name)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name)).ref();
    }

    private BucketMove toAnswer(ContainerRef bucket, Optional<BucketMoves.Request> move) {
        return new BucketMove(
                membership.cluster().registry().findContainer(bucket).map(entry -> entry.name().value())
                        .orElse(bucket.value()),
                groups().groupOf(bucket), move.map(BucketMoves.Request::to).orElse(null),
                move.flatMap(BucketMoves.Request::problem).orElse(null));
    }
}
