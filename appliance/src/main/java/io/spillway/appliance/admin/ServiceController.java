package io.spillway.appliance.admin;

import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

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
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.ServicesAnswer;
import io.spillway.admin.ServicesAnswer.NodeService;
import io.spillway.admin.ServicesAnswer.ServiceMark;
import io.spillway.admin.ServicesAnswer.VolumeService;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.ClusterClaims;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.VolumeScore;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.placement.DataSecurity;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.upkeep.Job;
import io.spillway.cluster.upkeep.Repair;
import io.spillway.membership.ClusterMembership;
import org.jspecify.annotations.Nullable;

/** Reports the scores of nodes and volumes, and manages their maintenance marks. */
@Controller("/v1/services")
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
class ServiceController {
    private final ClusterMembership membership;
    private final Clock clock;

    ServiceController(ClusterMembership membership, Clock clock) {
        this.clock = clock;
        this.membership = membership;
    }

    @Get
    @Needs(Role.VIEWER)
    ServicesAnswer services() {
        ClusterNode own = membership.cluster();
        Job.Progress looked = own.repair().lastCompletedPass().orElseGet(own.repair()::progress);
        return new ServicesAnswer(own.conscience().nodeScores().stream()
                .map(node -> new NodeService(node.node().toString(), node.writeScore(), node.readScore(), node.reason(),
                        mark(own.conscience(), node.node()), node.facts().location(), node.facts().tags()))
                .sorted(Comparator.comparing(NodeService::node)).toList(),
                own.conscience().scores().stream().map(volume -> toVolumeAnswer(volume, own.conscience(), looked))
                        .sorted(Comparator.comparing(VolumeService::node).thenComparing(VolumeService::volume))
                        .toList(),
                writeQuorum(own));
    }

    private static ServicesAnswer.WriteQuorum writeQuorum(ClusterNode own) {
        int nodes = own.conscience().nodeCount();
        StoragePolicies policies = own.storagePolicies();
        DataSecurity security = policies.find(policies.defaultForNodeCount(nodes)).orElseThrow().security();
        return nodes > 1
                ? new ServicesAnswer.WriteQuorum(security.writeQuorum(), security.maxFilesPerNode())
                : new ServicesAnswer.WriteQuorum(security.volumes(), security.volumes());
    }

    @Nullable
    private static ServiceMark mark(Conscience conscience, Object id) {
        return conscience.findMark(id).map(mark -> switch (mark) {
            case Mark.Locked _ -> ServiceMark.LOCKED;
            case Mark.Draining(boolean decommission) ->
                decommission ? ServiceMark.DECOMMISSIONED : ServiceMark.DRAINING;
            case Mark.Lost _ -> ServiceMark.LOST;
        }).orElse(null);
    }

    private static VolumeService toVolumeAnswer(VolumeScore volume, Conscience conscience, Job.Progress looked) {
        ChunkVolume of = volume.volume();
        return new VolumeService(of.id().toString(), of.node().toString(),
                volume.node().folders().getOrDefault(of.id(), ""), volume.score(), volume.readScore(),
                volume.reason(), mark(conscience, of.id()), List.copyOf(new TreeSet<>(volume.slots())),
                volume.status().totalBytes(),
                volume.status().freeBytes(),
                looked.ended().isPresent() && looked.count(Job.UNREADABLE_BUCKETS) == 0
                        ? looked.count(Repair.volumeCounter(of.id()))
                        : null);
    }

    /** Locks, drains or decommissions a node or volume, or declares a volume lost. */
    @Post("/{id}/mark")
    @Needs(Role.OPERATOR)
    ServicesAnswer mark(@PathVariable("id") String name, @Body Wish wish) throws ObjectStoreException {
        ClusterNode own = membership.cluster();
        Conscience conscience = own.conscience();
        if (wish.mark() == null) {
            throw badRequest("mark is required: locked, draining, decommissioned or lost");
        }
        Mark mark = switch (wish.mark()) {
            case "locked" -> Parameter.read(text -> new Mark.Locked(Integer.parseInt(text)),
                    String.valueOf(wish.score() == null ? 0 : wish.score()));
            case "draining" -> new Mark.Draining(false);
            case "decommissioned" -> new Mark.Draining(true);
            case "lost" -> new Mark.Lost();
            default -> throw badRequest("\"" + wish.mark() + "\" is none of locked, draining, decommissioned and lost");
        };
        // A lost volume may be known no more.
        String id = mark instanceof Mark.Lost && isId(name) ? name : resolveIdPrefix(conscience, name);
        boolean isNode = conscience.nodeScores().stream().anyMatch(node -> node.node().toString().equals(id));
        if (isNode && mark instanceof Mark.Lost) {
            throw badRequest(id + " is a node. Replace it with: spillway node replace " + id);
        }
        if (!(mark instanceof Mark.Locked)) {
            requireEnoughRemaining(conscience, id, isNode);
        }
        own.setMark(id, Optional.of(mark));
        return services();
    }

    /** Whether a node or volume is drained. A node that has left the cluster needs its full ID. */
    @Get("/{id}/drain")
    @Needs(Role.VIEWER)
    ServicesAnswer.Drain drain(@PathVariable("id") String name) {
        Conscience conscience = membership.cluster().conscience();
        String id = isId(name) ? name : resolveIdPrefix(conscience, name);
        ServiceMark mark = mark(conscience, id);
        boolean isMember = membership.nodes().stream().anyMatch(node -> node.node().toString().equals(id));
        // A decommissioned node loses its mark when it leaves.
        boolean isGone = !isMember && !id.equals(membership.self().toString())
                && conscience.volumes().stream().noneMatch(volume -> volume.id().toString().equals(id));
        if (isGone && mark == null && !membership.hasHadMember(id)) {
            throw badRequest("there is no node or volume " + id
                    + "; \"spillway node list\" and \"spillway volume list\" show them");
        }
        boolean draining = isGone || mark == ServiceMark.DRAINING || mark == ServiceMark.DECOMMISSIONED;
        Assessment drained = ClusterClaims.DRAINED.assess(clock.instant())
                .require(ClusterClaims.NO_NEW_CHUNKS, draining, id + " is not marked as draining")
                .require(ClusterClaims.LEFT_CLUSTER, !isMember || mark != ServiceMark.DECOMMISSIONED,
                        "the node is still a member; see: spillway cluster status");
        if (isGone && mark == null && conscience.hasOneVolume()) {
            // Repair does not run on the last volume. Its last pass let the node leave, which cleared the mark.
            return new ServicesAnswer.Drain(true, AssessmentAnswer.of(drained
                    .examined(ClusterClaims.BUCKETS_READ, 1, List.of())
                    .examined(ClusterClaims.NO_CHUNKS_LEFT, 1, List.of())));
        }
        return new ServicesAnswer.Drain(draining,
                AssessmentAnswer.of(membership.cluster().repair().assessDrain(drained, UUID.fromString(id))));
    }

    /** Clears the mark of a node or volume. */
    @Delete("/{id}/mark")
    @Needs(Role.OPERATOR)
    ServicesAnswer unmark(@PathVariable("id") String name) throws ObjectStoreException {
        String id = isId(name) ? name : resolveIdPrefix(membership.cluster().conscience(), name);
        if (membership.cluster().conscience().findMark(id).isEmpty()) {
            throw badRequest(id + " is not locked, draining or declared lost; see \"spillway volume list\"");
        }
        membership.cluster().setMark(id, Optional.empty());
        return services();
    }

    private static String resolveIdPrefix(Conscience conscience, String name) {
        List<String> found = Stream.concat(conscience.nodeScores().stream().map(node -> node.node().toString()),
                conscience.volumes().stream().map(volume -> volume.id().toString()))
                .filter(id -> id.startsWith(name)).toList();
        if (found.size() != 1) {
            throw badRequest(
                    (found.isEmpty() ? "there is no node or volume " : "more than one node or volume begins with ")
                            + name
                            + "; \"spillway node list\" and \"spillway volume list\" show them. A volume that is not"
                            + " mounted needs its full ID");
        }
        return found.getFirst();
    }

    /** Fails unless enough nodes or volumes remain for new and drained data. */
    private static void requireEnoughRemaining(Conscience conscience, String id, boolean isNode) {
        long left = isNode
                ? conscience.nodeScores().stream().map(node -> node.node().toString())
                        .filter(other -> !other.equals(id) && conscience.findMark(other).isEmpty()).count()
                : conscience.volumes().stream().filter(volume -> !volume.id().toString().equals(id)
                        && conscience.findMark(volume.id()).isEmpty() && conscience.findMark(volume.node()).isEmpty())
                        .count();
        // From three nodes on, each object is on two.
        int least = conscience.nodeCount() > 2 ? 2 : 1;
        if (left < least) {
            throw badRequest("too few " + (isNode ? "nodes" : "volumes")
                    + " would be left for new objects and for what is on this one: "
                    + left + ", and " + least
                    + " are needed. Add one, or use one again with: spillway " + (isNode ? "node" : "volume")
                    + " unlock");
        }
    }

    private static boolean isId(String text) {
        try {
            return UUID.fromString(text).toString().equals(text);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static HttpStatusException badRequest(String why) {
        return new HttpStatusException(HttpStatus.BAD_REQUEST, why);
    }

    /**
     * The maintenance mark to set.
     *
     * @param mark {@code locked}, {@code draining}, {@code decommissioned} or {@code lost}
     * @param score of one that is locked; 0 if it is left out
     */
    @Serdeable
    record Wish(@Nullable String mark, @Nullable Integer score) {}
}
