package io.spillway.tier.engine;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.LargeObjects;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.NamespaceBackups;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.run.LocalPool;
import io.spillway.tier.run.PolicyVersions;
import io.spillway.tier.schedule.Leadership;
import io.spillway.tier.targets.Targets;

/**
 * The engine's dependencies.
 *
 * @param copies the site replicas, which rules may require
 * @param ledDirectory a view of the directory that lists only the buckets that this node leads
 */
public record TieringPorts(Directory directory, Store store, Targets targets, PolicyVersions policies,
        SiteReplicaVerifier copies, Node node, Directory ledDirectory) {

    /**
     * Access to the metadata.
     *
     * @param stateStore stores the engine's progress for the next leader
     * @param time the directory's monotonic time, which decides when work is due
     */
    public record Directory(Transitions transitions, Candidates candidates, Metachunks metachunks, Garbage garbage,
            Expiry expiry, RemoteObjects objects,
            ContainerBackups backups, NamespaceBackups namespace, StateStore stateStore,
            InstantSource time, FormatLevels levels, History history, ProtectionQueue queue) {}

    /**
     * The bytes on volumes.
     *
     * @param inUse whether clients use the store just now
     */
    public record Store(ObjectReader objects, LocalChunks chunks, LocalPool pool, BooleanSupplier inUse,
            LargeObjects largeObjects, Supplier<Set<String>> destroyedKeys) {}

    /**
     * This node's identity and leadership.
     *
     * @param scratch a private directory for snapshots of container files
     */
    public record Node(ClusterId cluster, Leadership leadership, Path scratch) {}
}
