package io.spillway.appliance.wiring;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.node.MachineFile;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.node.NodeRestore;
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.appliance.node.StartException;
import io.spillway.appliance.node.VaultConnection;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.registry.SealedTargets;
import io.spillway.gateway.swift.manifest.SwiftFilters;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKey;
import io.spillway.line.pace.Ticker;
import io.spillway.tier.read.CloudRemoteChunks;
import io.spillway.tier.timeline.Timelines;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetBudget;
import io.spillway.tiering.targets.TargetProviders;

/**
 * The object store of a read-only restore, for a command that reads it in its own process. It has no ports, no tiering
 * engine and no Micronaut context, which would take longer to start than most such reads.
 */
public final class ReadOnlyStore implements AutoCloseable {
    private final ShutdownStack shutdown;
    private final ClusterNode cluster;
    private volatile Optional<OpenTargets> targets = Optional.empty();

    private ReadOnlyStore(Configuration configuration, NodeIdentity identity, VaultConnection vault, Clock clock,
            ShutdownStack shutdown) throws IOException, ChunkException.VolumeRefused {
        this.shutdown = shutdown;
        Path data = configuration.node().data();
        var random = new SecureRandom();
        MasterKey master = MasterKey.load(data.resolve(NodeFolders.MASTER_KEY), false, vault.masterKeys(), random);
        AccountKeys keys = AccountKeys.open(data, master, random, clock);
        cluster = shutdown.add("object store", ClusterNode.open(
                ClusterFactory.settings(configuration, new VolumeOwner(identity.cluster(), identity.node(), Set.of()),
                        Optional.empty()),
                new ClusterNode.Dependencies(ReadOnlyView.wrapAuthoriser(ClusterFactory.AUTHORISER),
                        new CloudRemoteChunks(name -> targets.flatMap(open -> open.readable(name))), clock,
                        System::nanoTime, random,
                        ClusterFactory.encryption(configuration.encryption(), () -> keys, vault))));
        DirectoryEngine directory = cluster.directory();
        var host = new Timelines.Host(identity.cluster(), directory.stateStore(), directory::awaitCurrent,
                directory::isLeader, Peers.NONE, new MachineFile(data), clock, Ticker.SYSTEM);
        targets = Optional.of(shutdown.add("targets",
                new OpenTargets(host, SealedTargets.open(directory, directory::targets, master),
                        new TargetProviders(data, configuration.node().volumes()), keys,
                        new TargetBudget(directory.stateStore(), identity.node(), clock), _ -> Optional.empty())));
        cluster.setFilters(
                new SwiftFilters(cluster.store(), SwiftFactory.containerNames(cluster), ObjectFilters.NONE, clock));
    }

    /** Opens the data directory that a restore for {@link NodeRestore.Purpose.View} has made. */
    public static ReadOnlyStore open(Configuration configuration, NodeIdentity identity, VaultConnection vault,
            Clock clock) throws StartException {
        var shutdown = new ShutdownStack();
        try {
            return new ReadOnlyStore(configuration, identity, vault, clock, shutdown);
        } catch (IOException | ChunkException.VolumeRefused e) {
            shutdown.close();
            throw new StartException("the restored metadata cannot be opened: " + e.getMessage(), e);
        }
    }

    public ObjectStore store() {
        return cluster.store();
    }

    public BatchReads batchReads() {
        return cluster.batchReads();
    }

    @Override
    public void close() {
        shutdown.close();
    }
}
