package io.spillway.appliance.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.RestorePointsAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.protect.RestorePoints;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.restore.BackupCatalog;
import io.spillway.tier.targets.Target;
import io.spillway.tiering.targets.OpenTargets;
import org.jspecify.annotations.Nullable;

/** The moments to which buckets can be restored. */
@Controller("/v1/restore-points")
@ExecuteOn(TaskExecutors.BLOCKING)
class RestorePointController {
    private final RegistryDirectory directory;
    private final OpenTargets targets;
    private final History history;
    private final ClusterId cluster;

    RestorePointController(ClusterNode node, OpenTargets targets,
            TieringEngine engine, NodeIdentity identity) {
        this.directory = node.registry();
        this.targets = targets;
        this.history = engine.protector().history();
        this.cluster = identity.cluster();
    }

    /** Lists each bucket's backups, as the targets list them now, and how far its history reaches back. */
    @Get
    @Needs(Role.VIEWER)
    RestorePointsAnswer list(@Nullable @QueryValue String target, @Nullable @QueryValue String bucket)
            throws ObjectStoreException {
        List<ContainerEntry> buckets = selectBuckets(bucket);
        var points = new RestorePoints();
        for (String name : selectTargets(target)) {
            try {
                Optional<Target> open = targets.find(name);
                if (open.isEmpty()) {
                    points.addProblem("target " + NamespaceName.local(name) + " cannot be opened");
                } else {
                    points.addTarget(NamespaceName.local(name), bucket == null
                            ? BackupCatalog.list(open.get().store(), cluster)
                            : BackupCatalog.list(open.get().store(), cluster, buckets.getFirst().ref()));
                }
            } catch (CloudException e) {
                points.addProblem("target " + NamespaceName.local(name) + " cannot be listed: " + e.getMessage());
            }
        }
        for (ContainerEntry entry : buckets) {
            Optional<Instant> since = Optional.empty();
            try {
                since = history.state(entry.ref()).since();
            } catch (ObjectStoreException e) {
                points.addProblem("the history of " + entry.name().localName() + " cannot be read: " + e.getMessage());
            }
            points.addBucket(entry.name().localName(), entry.ref(), since);
        }
        return points.toAnswer();
    }

    private List<ContainerEntry> selectBuckets(@Nullable String bucket) throws ObjectStoreException {
        if (bucket == null) {
            return directory.accounts().stream().filter(RequestNamespace::contains)
                    .flatMap(account -> directory.containersOf(account).stream()).toList();
        }
        ContainerName name = RequestNamespace.qualifyBucket(bucket);
        return List.of(directory.findContainer(name).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name)));
    }

    private List<String> selectTargets(@Nullable String target) {
        if (target == null) {
            return targets.names().stream().filter(RequestNamespace::contains).toList();
        }
        String name = RequestNamespace.qualify(target);
        if (!targets.names().contains(name)) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND,
                    "there is no target " + target + "; spillway target list shows them");
        }
        return List.of(name);
    }
}
