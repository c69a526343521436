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
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.LargeObjects;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.NamespaceBackups;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.SiteCopies;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.run.LocalPool;
import io.spillway.tier.run.PolicyVersions;
import io.spillway.tier.schedule.Leadership;
import io.spillway.tier.target.Targets;

/**
 * What the engine stands on.
 *
 * @param copies at another site, which rules may require
 * @param led the same directory, whose lists contain only the buckets that this node works on
 */
public record TieringPorts(Directory directory, Store store, Targets targets, PolicyVersions policies,
        SiteCopies copies, Node node, Directory led) {

    /**
     * The directory's rows.
     *
     * @param texts in which the engine keeps how far it is, for whichever node works next
     * @param time of the directory, which never goes back, even if the clock does: what becomes due is due by it
     */
    public record Directory(Transitions transitions, Candidates candidates, Metachunks metachunks, Garbage garbage,
            Expiry expiry, RemoteObjects objects,
            ContainerBackups backups, NamespaceBackups namespace, KeptTexts texts,
            InstantSource time, FormatLevels levels, History history, ProtectionQueue queue) {}

    /**
     * The bytes on volumes.
     *
     * @param inUse whether clients use the store just now
     */
    public record Store(ObjectReader objects, LocalChunks chunks, LocalPool pool, BooleanSupplier inUse,
            LargeObjects largeObjects, Supplier<Set<String>> destroyedKeys) {}

    /**
     * Who works here.
     *
     * @param turn when it does
     * @param scratch a directory of the engine's own, for copies of container files
     */
    public record Node(ClusterId cluster, Leadership turn, Path scratch) {}
}
