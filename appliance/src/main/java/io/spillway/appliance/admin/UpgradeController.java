package io.spillway.appliance.admin;

import java.io.IOException;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.UpgradeAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.cluster.NodeCluster;
import io.spillway.appliance.cluster.Upgrade;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.object.ObjectStoreException;

/** The format level. Every node answers by itself, since the leader may run a release without these routes. */
@Controller(UpgradeController.ROUTE)
@Requires(beans = NodeCluster.class)
@ExecuteOn(TaskExecutors.BLOCKING)
class UpgradeController {
    static final String ROUTE = "/v1/upgrade";

    private final Upgrade upgrade;

    UpgradeController(NodeCluster nodes) {
        this.upgrade = nodes.upgrade();
    }

    /** The format level in force, and the level that each node supports. */
    @Get
    @Needs(Role.VIEWER)
    UpgradeAnswer upgradeStatus() {
        return upgrade.status();
    }

    /** Raises the format level. Earlier releases refuse the data and new backups from then on. */
    @Post("/finish")
    @Needs(Role.OPERATOR)
    UpgradeAnswer finishUpgrade() throws ObjectStoreException, IOException {
        try {
            return upgrade.finish();
        } catch (Upgrade.NotReadyException e) {
            throw new HttpStatusException(HttpStatus.CONFLICT, e.getMessage());
        }
    }
}
