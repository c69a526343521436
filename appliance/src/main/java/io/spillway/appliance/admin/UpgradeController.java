package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.Clock;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.UpgradeAnswer;
import io.spillway.admin.UpgradeAnswer.State;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.ClusterClaims;
import io.spillway.membership.ClusterMembership;
import io.spillway.membership.Upgrade;

/** The format level. Every node answers by itself, since the leader may run a release without these routes. */
@Controller(UpgradeController.ROUTE_PATH)
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
class UpgradeController {
    static final String ROUTE_PATH = "/v1/upgrade";

    private final Upgrade upgrade;
    private final Clock clock;

    UpgradeController(ClusterMembership nodes, Clock clock) {
        this.clock = clock;
        this.upgrade = nodes.upgrade();
    }

    /** The format level in force, and the level that each node supports. */
    @Get
    @Needs(Role.VIEWER)
    UpgradeAnswer upgradeStatus() {
        return toAnswer(upgrade.status());
    }

    /** Raises the format level. Earlier releases refuse the data and new backups from then on. */
    @Post("/finish")
    @Needs(Role.OPERATOR)
    UpgradeAnswer finishUpgrade() throws ObjectStoreException, IOException {
        UpgradeAnswer after = toAnswer(upgrade.finish());
        if (after.state() == State.WAITING) {
            throw new HttpStatusException(HttpStatus.CONFLICT,
                    "the format level stays " + after.level() + ". " + after.advice());
        }
        return after;
    }

    private UpgradeAnswer toAnswer(Upgrade.Status status) {
        State unfinished = status.allNodesSupportNewest() ? State.READY : State.WAITING;
        State raised = status.format1Files().isPresent() ? State.READY : State.FINISHED;
        return new UpgradeAnswer(status.level(), status.newest(), status.isFinished() ? raised : unfinished,
                status.nodes().stream()
                        .map(node -> new UpgradeAnswer.NodeLevel(node.node(), node.address(), node.supports()))
                        .toList(),
                status.format1Files().map(Object::toString).orElse(null),
                AssessmentAnswer.of(ClusterClaims.UPGRADED.assess(clock.instant())
                        .require(ClusterClaims.NEWEST_LEVEL, status.isFinished(),
                                "the format level is " + status.level() + "; see: spillway cluster upgrade status")
                        .require(ClusterClaims.FORMAT_1_DELETED, status.format1Files().isEmpty(),
                                "this node still has its metadata of format 1; run: spillway cluster upgrade finish")));
    }
}
