package io.spillway.appliance.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.appliance.node.NodeFolders;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.restore.DirectoryRebuild;
import io.spillway.cluster.directory.rebuild.DirectoryRebuilder;
import io.spillway.format1.MigratingRebuild;
import io.spillway.tier.restore.Restore;
import io.spillway.tier.targets.Target;

/** A read-only restore into a folder of the running node, with the node's own keys. Closing it deletes the folder. */
final class ScratchRestore implements AutoCloseable {
    private final RecoveryTrial.Ports ports;
    private final Path folder;

    ScratchRestore(RecoveryTrial.Ports ports, Path folder) throws IOException {
        this.ports = ports;
        this.folder = folder;
        FileTrees.delete(folder);
        Files.createDirectories(folder);
    }

    /** Prepares a restore that takes each bucket's newest backup from these targets. */
    Restore prepare(List<Target> targets, Restore.Progress progress) throws CloudException {
        Map<String, Restore.Opener> others = targets.stream().skip(1)
                .collect(Collectors.toMap(Target::name, target -> () -> toSource(target)));
        return new Restore(toSource(targets.getFirst()), () -> others, folder.resolve("downloads"), ports.clock(),
                progress);
    }

    private static Restore.Source toSource(Target target) throws CloudException {
        return new Restore.Source(target, TargetOwnership.of(target.store()),
                target.keys().encrypts() ? Restore.PlainBackups.REFUSED : Restore.PlainBackups.TRUSTED, false);
    }

    DirectoryRebuild beginRebuild(ClusterId cluster) throws IOException {
        DirectoryRebuilder files = DirectoryRebuilder.begin(
                new DirectoryRebuilder.Settings(folder.resolve(NodeFolders.DIRECTORY), Set.of(), ports.graces(),
                        new DirectoryRebuilder.Secrets.Dropped()),
                ports.clock());
        files.dropAccessAndWork();
        return new MigratingRebuild(files, cluster, ports.clock());
    }

    RecoveryTrial.RestoredStore open(RemoteChunks remote) throws IOException {
        return ports.stores().open(folder, remote);
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(folder);
    }
}
