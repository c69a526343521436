package io.spillway.appliance.admin;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.RestorePointsAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.protect.RestorePoints;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.restore.BackupCatalog;
import io.spillway.tier.restore.RestoreException;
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
    private final Path scratch;

    RestorePointController(ClusterNode node, OpenTargets targets,
            TieringEngine engine, NodeIdentity identity, Configuration configuration) {
        this.scratch = configuration.node().data().resolve(NodeFolders.SCRATCH);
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
        Optional<ContainerName> wanted = Optional.ofNullable(bucket).map(RequestNamespace::qualifyBucket);
        var points = new RestorePoints();
        Map<Target, BackupCatalog> catalogs = listTargets(target, points);
        // The directory is read after the targets, so that a new bucket is not mistaken for a deleted one.
        Map<ContainerRef, BackupCatalog.Bucket> buckets = new HashMap<>();
        history.deletedBuckets()
                .forEach(entry -> buckets.put(entry.ref(), new BackupCatalog.Bucket(entry.name(), true)));
        directory.accounts().stream().flatMap(account -> directory.containersOf(account).stream())
                .forEach(entry -> buckets.put(entry.ref(), new BackupCatalog.Bucket(entry.name(), false)));
        Set<ContainerRef> inDirectory = Set.copyOf(buckets.keySet());
        catalogs.forEach((open, catalog) -> {
            try {
                buckets.putAll(points.readDeletedBuckets(open, catalog, buckets.keySet(), scratch));
            } catch (CloudException | RestoreException | IOException e) {
                points.addProblem("the deleted buckets in target " + NamespaceName.local(open.name())
                        + " cannot be read: " + e.getMessage());
            }
        });
        buckets.forEach((ref, found) -> {
            if (RequestNamespace.contains(found.name().value()) && wanted.orElse(found.name()).equals(found.name())) {
                points.addBucket(found.name().localName(), ref, found.deleted(),
                        inDirectory.contains(ref) ? findHistoryStart(ref, found, points) : Optional.empty());
            }
        });
        RestorePointsAnswer answer = points.toAnswer();
        if (wanted.isPresent() && answer.buckets().isEmpty() && answer.problems().isEmpty()) {
            throw new ObjectStoreException.NoSuchContainer(wanted.get());
        }
        return answer;
    }

    private Map<Target, BackupCatalog> listTargets(@Nullable String target, RestorePoints points) {
        Map<Target, BackupCatalog> catalogs = new LinkedHashMap<>();
        for (String name : selectTargets(target)) {
            try {
                Optional<Target> open = targets.find(name);
                if (open.isEmpty()) {
                    points.addProblem("target " + NamespaceName.local(name) + " cannot be opened");
                } else {
                    BackupCatalog catalog = BackupCatalog.list(open.get().store(), cluster);
                    catalogs.put(open.get(), catalog);
                    points.addTarget(NamespaceName.local(name), catalog);
                }
            } catch (CloudException e) {
                points.addProblem("target " + NamespaceName.local(name) + " cannot be listed: " + e.getMessage());
            }
        }
        return catalogs;
    }

    private Optional<Instant> findHistoryStart(ContainerRef ref, BackupCatalog.Bucket bucket, RestorePoints points) {
        try {
            return history.state(ref).since();
        } catch (ObjectStoreException e) {
            // The file of a deleted bucket may have been removed meanwhile.
            if (!bucket.deleted()) {
                points.addProblem("the history of " + bucket.name().localName() + " cannot be read: " + e.getMessage());
            }
            return Optional.empty();
        }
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
