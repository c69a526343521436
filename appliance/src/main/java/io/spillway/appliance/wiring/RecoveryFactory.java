package io.spillway.appliance.wiring;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import io.micronaut.context.BeanProvider;
import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.appliance.node.StartException;
import io.spillway.appliance.node.VaultConnection;
import io.spillway.appliance.recovery.CatchUpJobs;
import io.spillway.appliance.recovery.RecoveryTestJobs;
import io.spillway.appliance.recovery.RecoveryTrial;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.keys.AccountKeys;
import io.spillway.replication.SitePairs;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.targets.OpenTargets;
import jakarta.inject.Singleton;

/** Assembles the jobs that restore backups into scratch space. */
@Factory
final class RecoveryFactory {
    private static final String SCRATCH_FOLDER = "scratch/recovery-test";

    private final Configuration configuration;
    private final NodeIdentity identity;
    private final AccountKeys keys;
    private final VaultConnection vault;
    private final Clock clock;

    RecoveryFactory(Configuration configuration, NodeIdentity identity, AccountKeys keys, VaultConnection vault,
            Clock clock) {
        this.configuration = configuration;
        this.identity = identity;
        this.keys = keys;
        this.vault = vault;
        this.clock = clock;
    }

    @Singleton
    RecoveryTrial.Ports ports(TieringEngine engine, OpenTargets targets) {
        return new RecoveryTrial.Ports(engine, targets, identity.cluster(),
                configuration.node().data().resolve(SCRATCH_FOLDER), this::openRestoredStore,
                configuration.tier().recoveryTests(), new Graces(configuration.tier().garbageGrace()), clock);
    }

    @Singleton
    RecoveryTestJobs recoveryTests(RecoveryTrial.Ports ports, TargetRecords records, ClusterNode cluster,
            ShutdownStack shutdown) {
        return shutdown.add("recovery tests", new RecoveryTestJobs(ports, records, hostOf(cluster)));
    }

    /** The pairs are looked up late, so that a server without sites can list its jobs. */
    @Singleton
    CatchUpJobs catchUps(RecoveryTrial.Ports ports, TargetRecords records, BeanProvider<SitePairs> pairs,
            ClusterNode cluster, ShutdownStack shutdown) {
        return shutdown.add("catch-ups",
                new CatchUpJobs(ports, records, namespace -> pairs.get().of(namespace).context(), hostOf(cluster)));
    }

    private JobRunner.Host hostOf(ClusterNode cluster) {
        return new JobRunner.Host(cluster.directory().stateStore(), cluster.directory()::isLeader, clock);
    }

    /** The store gets an empty volume of its own, so it cannot reach the appliance's chunks. */
    private RecoveryTrial.RestoredStore openRestoredStore(Path data, RemoteChunks remote) throws IOException {
        try {
            Configuration scratch = new Configuration.Builder().dataDirectory(data.toString()).set("profile=small")
                    .build();
            var node = new NodeIdentity(identity.format(), identity.cluster(), new NodeId(UUID.randomUUID()),
                    clock.instant());
            NodeFolders.makeVolumes(node, scratch.node().volumes());
            ClusterNode store = ClusterNode.open(
                    ClusterFactory.settings(scratch, new VolumeOwner(node.cluster(), node.node(), Set.of()),
                            Optional.empty()),
                    new ClusterNode.Dependencies(ReadOnlyView.wrapAuthoriser(ClusterFactory.AUTHORISER), remote, clock,
                            System::nanoTime, new SecureRandom(),
                            ClusterFactory.encryption(configuration.encryption(), () -> keys, vault)));
            return new RecoveryTrial.RestoredStore(store.directory().remoteObjects(), store.directory().candidates(),
                    store.batchReads(), store.reader(remote), store.directory(), store::close);
        } catch (Configuration.ConfigurationException | ChunkException.VolumeRefused | StartException e) {
            throw new IOException("the restored metadata cannot be opened: " + e.getMessage(), e);
        }
    }
}
