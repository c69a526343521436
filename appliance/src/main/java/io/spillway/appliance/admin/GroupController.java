package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.Clock;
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
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.GroupsAnswer.BucketMove;
import io.spillway.admin.GroupsAnswer.GroupReplica;
import io.spillway.admin.GroupsAnswer.GroupState;
import io.spillway.admin.GroupsAnswer.MetadataGroup;
import io.spillway.admin.GroupsAnswer.ReplicaState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.ClusterClaims;
import io.spillway.cluster.directory.engine.member.GroupMember;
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
    private final Clock clock;

    GroupController(ClusterMembership membership, Clock clock) {
        this.clock = clock;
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
        long inRoot = loads.getOrDefault(GroupMap.ROOT_GROUP, new LongSummaryStatistics()).getCount();
        Assessment rebalanced = ClusterClaims.REBALANCED.assess(clock.instant())
                .require(ClusterClaims.MOVES_ENDED, pending.isEmpty(),
                        "not finished: " + Plural.count(pending.size(), "move") + " pending; the appliance continues")
                .require(ClusterClaims.ROOT_EMPTY, inRoot == 0,
                        "the root group holds " + Plural.count(inRoot, "bucket") + "; run: spillway cluster rebalance");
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
                pending.size(), map.groups().size() > 1 ? AssessmentAnswer.of(rebalanced) : null);
    }

    private GroupState groupState(Group group, GroupSurvey survey) {
        if (group.forming()) {
            return GroupState.FORMING;
        }
        if (survey.leader(group).isEmpty()) {
            return survey.tolerableNodeFailures(group) < 0 ? GroupState.UNAVAILABLE : GroupState.ELECTING;
        }
        return !group.members().stream().allMatch(member -> survey.isRunning(member) && !isStalled(group, member))
                ? GroupState.DEGRADED
                : group.changing() ? GroupState.CHANGING : GroupState.HEALTHY;
    }

    private ReplicaState replicaState(Group group, Replica replica, GroupSurvey survey) {
        if (!group.members().contains(replica)) {
            return ReplicaState.JOINING;
        }
        if (isStalled(group, replica)) {
            return ReplicaState.STALLED;
        }
        return survey.of(replica)
                .map(status -> status.leads()
                        ? ReplicaState.LEADER
                        : group.wanted().contains(replica) ? ReplicaState.FOLLOWER : ReplicaState.LEAVING)
                .orElse(ReplicaState.DOWN);
    }

    private boolean isStalled(Group group, Replica replica) {
        return groups().isStalled(GroupMember.nodeOf(replica.node()), group.id());
    }

    /** The names of a group's buckets, in all namespaces. */
    @Get("/groups/{group}/buckets")
    @Needs(Role.VIEWER)
    List<String> buckets(@PathVariable int group) {
        Group _ = Parameter.read(_ -> groups().map().group(group), "");
        return groups().loads().stream().filter(load -> load.group() == group)
                .map(load -> toAnswer(load.bucket(), Optional.empty()).bucket()).sorted().toList();
    }

    /** The group of a bucket, and its pending move. With {@code group}, also whether it has moved there. */
    @Get("/buckets/{bucket}")
    @Needs(Role.VIEWER)
    BucketMove bucket(@PathVariable String bucket, @QueryValue @Nullable Integer group) throws ObjectStoreException {
        ContainerRef ref = find(bucket);
        BucketMove now = toAnswer(ref,
                groups().moves().pending().stream().filter(move -> move.bucket().equals(ref)).findFirst());
        if (group == null) {
            return now;
        }
        Assessment moved = ClusterClaims.BUCKET_MOVED.assess(clock.instant())
                .require(ClusterClaims.MOVES_ENDED, now.to() == null,
                        "not finished: the move is pending; the appliance continues")
                .require(ClusterClaims.IN_WANTED_GROUP, now.group() == group,
                        "the bucket is in group " + now.group() + "; its move was cancelled or replaced");
        return new BucketMove(now.bucket(), now.group(), now.to(), now.problem(), AssessmentAnswer.of(moved));
    }

    /** Queues the move of a bucket's metadata to another group. */
    @Post("/moves")
    @Needs(Role.OPERATOR)
    BucketMove move(@Body MoveRequest request) throws ObjectStoreException {
        String bucket = Parameter.read(Function.identity(), request.bucket());
        int to = Parameter.read(Integer::parseInt, Objects.toString(request.group(), null));
        applyChange(() -> groups().moves().requestMove(find(bucket), to));
        return bucket(bucket, to);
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
                move.flatMap(BucketMoves.Request::problem).orElse(null), null);
    }
}
