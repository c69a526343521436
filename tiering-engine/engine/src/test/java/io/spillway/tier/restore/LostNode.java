package io.spillway.tier.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener.LostObject;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.rebuild.DirectoryRebuilder;
import io.spillway.tier.node.TestKeys;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;

/** The folder of a node of which only the target is left. */
final class LostNode {
    private final Path folder;
    private final InstantSource clock;
    private final List<LostObject> lost = new ArrayList<>();

    private LostNode(Path folder, InstantSource clock) {
        this.folder = folder;
        this.clock = clock;
    }

    /** Removes everything of a closed node but its target. */
    static LostNode of(Path folder, InstantSource clock) throws IOException {
        remove(folder.resolve("volume"));
        return withVolume(folder, clock);
    }

    /** Removes everything of a closed node but its target and its volume. */
    static LostNode withVolume(Path folder, InstantSource clock) throws IOException {
        remove(TestNode.directory(folder));
        remove(folder.resolve("scratch"));
        return new LostNode(folder, clock);
    }

    private Set<VolumeId> volumes() throws Exception {
        Path volume = folder.resolve("volume");
        return Files.exists(volume) ? Set.of(DirectoryChunkVolume.identityOf(volume).volume()) : Set.of();
    }

    private static void remove(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> paths = Files.walk(tree)) {
                for (Path path : paths.toList().reversed()) {
                    Files.delete(path);
                }
            }
        }
    }

    RestoreReport restore() throws Exception {
        try (CloudStore cloud = TestNode.cloud(folder)) {
            return restore(cloud, "cold");
        }
    }

    RestoreReport restoreAsOf(Instant moment) throws Exception {
        try (CloudStore cloud = TestNode.cloud(folder)) {
            return restore(cloud, "cold", Optional.of(moment));
        }
    }

    RestoreReport restore(CloudStore cloud, String name) throws Exception {
        return restore(cloud, name, Optional.empty());
    }

    private RestoreReport restore(CloudStore cloud, String name, Optional<Instant> asOf) throws Exception {
        lost.clear();
        var rebuild = DirectoryRebuilder.begin(
                new DirectoryRebuilder.Settings(TestNode.directory(folder), volumes(),
                        new Graces(TestNode.GARBAGE_GRACE),
                        new DirectoryRebuilder.Secrets.Dropped()),
                clock);
        var target = new Target(name, "COLD", cloud, () -> cloud.inspect(), new TestKeys(), Compression.off());
        var restore = new Restore(
                new Restore.Source(target, TargetOwnership.of(cloud), Restore.PlainBackups.TRUSTED, false),
                Map::of, folder.resolve("scratch"),
                clock, (_, _) -> {});
        return asOf.isPresent()
                ? restore.restoreReadOnly(asOf.get(), rebuild, lost::add)
                : restore.run(rebuild, lost::add);
    }

    /** What the last restore could not bring the bytes of. */
    List<LostObject> lost() {
        return lost;
    }

    /** Whether everything that the backups speak of is there again. */
    static boolean isComplete(RestoreReport report) {
        return report.namespace().isPresent() && report.reach().unread().isEmpty() && report.reach().lost().isEmpty()
                && report.reach().emptied().isEmpty()
                && report.unusable().isEmpty()
                && report.notBrought().isEmpty() && report.others().isEmpty()
                && report.rebuilt().dropped().equals(RebuildResult.Dropped.NOTHING)
                && report.rebuilt().totals().lost() == 0
                && report.rebuilt().totals().abortedUploads() == 0
                && report.rebuilt().findings().stream().allMatch(RebuildResult.Finding.Removed.class::isInstance);
    }
}
