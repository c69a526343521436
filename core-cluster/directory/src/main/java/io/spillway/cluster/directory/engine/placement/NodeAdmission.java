package io.spillway.cluster.directory.engine.placement;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.engine.copy.CopySources;
import io.spillway.cluster.directory.engine.copy.DirectoryCopy;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.LeaderCalls;
import io.spillway.cluster.directory.engine.protocol.OtherMembers;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.engine.storage.GroupFolders;
import io.spillway.cluster.directory.namespace.NamespaceSchema;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Node;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeClient;

/** A node's side of its entry in the group map. */
public final class NodeAdmission {
    private NodeAdmission() {}

    /** Asks the root's leader to list a new node. Returns false if the node must join the root instead. */
    static boolean requestAdmission(GroupFolders folders, GroupMember joining, List<NodeAddress> nodes, String replaced)
            throws IOException {
        try (OtherMembers others = new OtherMembers(joining)) {
            LeaderCalls leader = RemoteCalls.createProxy(LeaderCalls.class, request -> {
                try (NodeClient.StreamedResponse answer = others.askLeader(nodes, DirectoryProtocol.LEADER_PATH,
                        request,
                        Directory.PROPOSAL_TIMEOUT)) {
                    return answer.body().readAllBytes();
                }
            });
            new CopySources(others, nodes, () -> true).retry("Joining the cluster", () -> {
                if (leader.admit(joining.node(), replaced)) {
                    folders.writeSeeds(nodes);
                }
            });
            return !folders.seeds().isEmpty();
        }
    }

    /** Rejects a replaced node at startup, and reports a changed role. */
    public static void confirmMembership(RootView root, GroupMap map) throws IOException {
        if (root.isAlone()) {
            return;
        }
        Node self = root.others().self().node();
        Optional<Node> listed = map.node(self.id()).filter(node -> node.name().equals(self.name()));
        if (listed.isEmpty() && root.map().exists()) {
            throw new IOException(OtherMembers.REMOVED_MESSAGE);
        }
        if (listed.filter(node -> node.storageOnly() != self.storageOnly()).isPresent()) {
            boolean _ = root.remoteGroup(GroupMap.ROOT_GROUP).leaderCalls(Directory.PROPOSAL_TIMEOUT).admit(self, "");
        }
    }

    /**
     * Copies the directory of a group to a node that is to join it, before it is opened there. After that,
     * {@code MemberDirectory.join}.
     *
     * @param members where the members of the group are
     */
    public static void copyMetadata(Path folder, GroupMember joining, List<NodeAddress> members) throws IOException {
        try (OtherMembers others = new OtherMembers(joining)) {
            CopySources sources = new CopySources(others, members, () -> true);
            sources.retry("Copying the metadata", () -> new DirectoryCopy(sources, folder).run());
        }
    }

    /**
     * Prepares a new node's folder: the first three nodes {@link #copyMetadata} the root, and later ones are only
     * listed in the group map.
     */
    public static void prepareJoin(Path folder, GroupMember joining, List<NodeAddress> nodes, String replaced)
            throws IOException {
        requireRunningLevel(folder.resolveSibling("joined-namespace.db"), joining, nodes);
        if (!requestAdmission(new GroupFolders(folder), joining, nodes, replaced)) {
            copyMetadata(folder, joining, nodes);
        }
    }

    /** Refuses to join a cluster whose format level is too low, since the new node would migrate its copy alone. */
    private static void requireRunningLevel(Path copy, GroupMember joining, List<NodeAddress> nodes)
            throws IOException {
        try (OtherMembers others = new OtherMembers(joining)) {
            var sources = new CopySources(others, nodes, () -> true);
            Database.deleteWithCompanions(copy);
            sources.retry("Asking for the cluster's format level",
                    () -> sources.fetch(GroupFiles.NAMESPACE_FILE, 0, OptionalLong.empty(), copy));
            try (Database namespace = Database.open(copy, NamespaceSchema.FORMAT)) {
                FormatLevel level = NamespaceSchema.FORMAT.levelOf(namespace);
                if (!level.isAtLeast(FormatLevel.OLDEST_RUNNING)) {
                    throw new IOException(("the cluster is at format level %d, and this release joins from level %d."
                            + " Upgrade the cluster first, then start this node again")
                            .formatted(level.number(), FormatLevel.OLDEST_RUNNING.number()));
                }
            }
        } finally {
            Database.deleteWithCompanions(copy);
        }
    }
}
