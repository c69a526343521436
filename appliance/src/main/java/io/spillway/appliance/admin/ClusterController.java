package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.InvitationAnswer;
import io.spillway.admin.ClusterAnswer.NodeRole;
import io.spillway.admin.ClusterAnswer.RepairAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.job.RecurringJobSettings;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupSurvey;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.upkeep.Job;
import io.spillway.cluster.upkeep.Repair;
import io.spillway.membership.ClusterMembership;
import org.jspecify.annotations.Nullable;

/** Manages cluster membership. */
@Controller("/v1/cluster")
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
class ClusterController {
    private final ClusterMembership membership;

    ClusterController(ClusterMembership membership) {
        this.membership = membership;
    }

    /** The nodes; none while the appliance has only one. */
    @Get
    @Needs(Role.VIEWER)
    ClusterAnswer status() {
        Groups groups = membership.cluster().member().groups();
        GroupMap map = groups.map();
        Optional<GroupSurvey> survey = groups.surveyWorkers();
        return new ClusterAnswer(membership.nodes().stream()
                .map(node -> new ClusterAnswer.NodeAnswer(node.node().toString(), node.address().toString(),
                        node.leads(), node.answers(),
                        survey.map(all -> all.entriesBehind(map, node.node().toString())).orElse(node.behind()),
                        node.volumes(), roleOfNode(map, node.node()), groups.isCopyingRoot(node.node()),
                        groups.stalledReplicas().containsKey(node.node())))
                .toList(),
                repair(), RecurringJobSettings.of(membership.cluster().registry().stateStore(), Repair.NAME).isPaused(),
                survey.map(_ -> groups.tolerableNodeFailures(membership.cluster().conscience()::isReachable))
                        .orElse(null));
    }

    private static NodeRole roleOfNode(GroupMap map, NodeId node) {
        return map.groups().stream().filter(group -> group.findReplicaOnNode(node.toString()).isPresent()).findFirst()
                .map(group -> group.id() == GroupMap.ROOT_GROUP ? NodeRole.ROOT : NodeRole.METADATA)
                .orElse(NodeRole.STORAGE);
    }

    /** Sums the replicas created by all nodes. The other counts are already cluster-wide on each node. */
    @Nullable
    private RepairAnswer repair() {
        ClusterNode own = membership.cluster();
        long made = Job.progress(own.registry(), Repair.NAME).values().stream()
                .mapToLong(one -> one.count(Repair.FILES_WRITTEN)).sum();
        return own.repair().lastCompletedPass().map(run -> new RepairAnswer(
                run.ended().orElseThrow().truncatedTo(ChronoUnit.SECONDS).toString(),
                own.repair().progress().ended().isEmpty(), run.count(Repair.EXAMINED), made, run.count(Repair.DEGRADED),
                run.count(Repair.ON_ONE_NODE), run.count(Repair.ON_ONE_NODE_BYTES), run.count(Repair.LOST),
                run.count(Job.UNREADABLE_BUCKETS))).orElse(null);
    }

    /** Makes a token by which one node can join, within an hour. */
    @Post("/invitations")
    @Needs(Role.OPERATOR)
    InvitationAnswer invite(@Body Wish wish) throws IOException {
        Optional<NodeAddress> address = Optional.ofNullable(wish.address())
                .map(text -> Parameter.read(NodeAddress::parse, text));
        Optional<NodeId> replaced = Optional.ofNullable(wish.replaces()).map(ClusterController::parseNodeId);
        try {
            return new InvitationAnswer(membership.invite(address, replaced));
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, e.getMessage());
        }
    }

    /** Takes a node out of the cluster. */
    @Delete("/nodes/{node}")
    @Needs(Role.OPERATOR)
    void remove(@PathVariable String node) throws IOException {
        try {
            membership.remove(parseNodeId(node));
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, e.getMessage());
        }
    }

    private static NodeId parseNodeId(String text) {
        return Parameter.read(name -> {
            try {
                return new NodeId(UUID.fromString(name));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" names no node; \"spillway cluster status\" lists them", e);
            }
        }, text);
    }

    /**
     * What an invitation is for.
     *
     * @param address where others reach this node; only asked for with the first invitation
     * @param replaces a node whose place the new one takes
     */
    @Serdeable
    record Wish(@Nullable String address, @Nullable String replaces) {}
}
