package io.spillway.appliance.admin;

import java.util.Optional;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.node.Bootstrap;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.membership.ClusterMembership;

/** Health checks for service managers and load balancers. They need no token, so responses name no resources. */
@Controller("/health")
@ExecuteOn(TaskExecutors.BLOCKING)
class HealthController {
    private final ClusterView view;
    private final NodeDescription nodeDescription;
    private final Optional<ClusterMembership> membership;
    private final Optional<Bootstrap> bootstrap;

    HealthController(ClusterView view, NodeDescription nodeDescription, Optional<ClusterMembership> membership,
            Optional<Bootstrap> bootstrap) {
        this.bootstrap = bootstrap;
        this.nodeDescription = nodeDescription;
        this.view = view;
        this.membership = membership;
    }

    /** Answers the liveness probe. Restart a process that does not respond. */
    @Get("/live")
    @Needs(Role.ANYONE)
    HealthAnswer live() {
        return new HealthAnswer("live");
    }

    /** 200 if objects can be read and deleted now, else 503. A full store stays ready. */
    @Get("/ready")
    @Needs(Role.ANYONE)
    HttpResponse<HealthAnswer> ready() {
        try {
            if (membership.isPresent() && !membership.get().isCurrent()) {
                return notReadyResponse(
                        "this node does not reach more than half of the nodes; spillway cluster status shows them");
            }
            if (membership.isPresent() && bootstrap.isPresent() && bootstrap.get().isForming(membership.get())) {
                return notReadyResponse("the cluster is still forming; see the logs of the other peers");
            }
            ClusterStatus status = view.status();
            if (status.nodes().stream()
                    .anyMatch(one -> one.node().equals(nodeDescription.node()) && one.reading() == 0)) {
                return notReadyResponse("this node is out of service; see: spillway node list");
            }
            if (!status.writable()) {
                return notReadyResponse("the metadata is not writable; see: spillway status");
            }
            // Full volumes are full for all nodes, which would leave the load balancer together.
            return status.volumes().stream().anyMatch(volume -> volume.capacityBytes() > 0)
                    ? HttpResponse.ok(new HealthAnswer("ready"))
                    : notReadyResponse("no volume is available; spillway status shows why");
        } catch (ObjectStoreException _) {
            return notReadyResponse("the metadata is unavailable; see the log");
        }
    }

    private static HttpResponse<HealthAnswer> notReadyResponse(String why) {
        return HttpResponse.<HealthAnswer>status(HttpStatus.SERVICE_UNAVAILABLE).body(new HealthAnswer(why));
    }

    @Serdeable
    record HealthAnswer(String status) {}
}
