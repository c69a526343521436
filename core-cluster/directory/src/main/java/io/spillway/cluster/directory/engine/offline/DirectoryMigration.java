package io.spillway.cluster.directory.engine.offline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatTooNewException;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.engine.storage.GroupFolders;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.namespace.NamespaceSchema;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FileFormat;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.link.NodeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the closed metadata of a node from format 23, 24 or 25 to {@link FormatLevel#OLDEST_RUNNING}. Each file is
 * migrated in one transaction, so a repeated run ends an interrupted one. The entries that the Raft log still holds are
 * replayed afterwards, on the migrated files.
 */
public final class DirectoryMigration {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryMigration.class);

    private final GroupFolders folders;

    public DirectoryMigration(Path directory) {
        this.folders = new GroupFolders(directory);
    }

    /** Returns the addresses of the cluster's nodes, as far as this node has stored them. */
    public Set<NodeAddress> knownNodes() throws IOException {
        Set<NodeAddress> nodes = new LinkedHashSet<>(folders.seeds());
        Path log = folders.root().resolve("raft");
        if (Files.exists(log) && !ReplicatedLog.isSingleNode(log)) {
            ReplicatedLog.members(log).forEach(member -> nodes.add(GroupMember.addressOf(member)));
        }
        return nodes;
    }

    /** Migrates the root's namespace first, because an old release refuses to start on it. */
    public void run() throws IOException {
        Set<Integer> groups = new LinkedHashSet<>(List.of(GroupMap.ROOT_GROUP));
        groups.addAll(folders.labelled());
        for (int group : groups) {
            Path folder = folders.of(group);
            Staging.finishInstall(folder);
            if (Files.exists(folder.resolve("containers"))) {
                migrate(folder.resolve(GroupFiles.NAMESPACE_FILE), NamespaceSchema.FORMAT);
                for (Path file : FileTrees.walk(folder.resolve("containers"))) {
                    if (file.toString().endsWith(".db")) {
                        migrate(file, ContainerSchema.FORMAT);
                    }
                }
            }
        }
    }

    private static void migrate(Path file, FileFormat format) throws IOException {
        try {
            Database.openMigrated(file, format).close();
        } catch (DamagedFileException | FormatTooNewException e) {
            // The node reports and repairs the file when it opens it, as it does with any other.
            LOG.warn("{} is not migrated: {}", file, e.getMessage());
        } catch (VolumeFailedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
