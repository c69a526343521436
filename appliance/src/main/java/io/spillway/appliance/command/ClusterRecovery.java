package io.spillway.appliance.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.appliance.configuration.NodeConfiguration;
import io.spillway.appliance.node.AdoptedVolumes;
import io.spillway.appliance.node.NativeLibraries;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.node.StartException;
import io.spillway.cli.common.Confirmation;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.offline.ForcedQuorum;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.membership.QuorumRecovery;

/** Carries out {@code cluster recover} on the data directory of a stopped node. */
record ClusterRecovery(NodeConfiguration node, Confirmation confirmation, PrintWriter out) {
    /** Returns whether the other nodes stay in the cluster. */
    boolean run() throws StartException, DataDirectoryException, RefusedException {
        Path data = node.data();
        NodeIdentity identity = DataDirectory.identityOf(data).orElseThrow(() -> new StartException(
                "there is no node in " + data + "; name the survivor's data directory with --data"));
        try (DataDirectory _ = DataDirectory.claim(data)) {
            NativeLibraries.useFolder(data.resolve(NodeFolders.NATIVE));
            var recovery = new QuorumRecovery(data, data.resolve(NodeFolders.DIRECTORY), identity, Clock.systemUTC());
            List<VolumeIdentity> volumes = loadVerifiedVolumes(identity);
            out.println(
                    formatReport(
                            recovery.survey(volumes.stream().map(VolumeIdentity::volume).collect(Collectors.toSet())),
                            recovery.otherMembers(), recovery.keepsNodes()));
            out.flush();
            confirmation.requireWord(
                    "This node will be the only member. If enough other nodes can still be started, do that instead:"
                            + " it loses nothing.",
                    "recover");
            recovery.run(new SecureRandom());
            AdoptedVolumes.add(data, identity.node(), volumes);
            return recovery.keepsNodes();
        } catch (DamagedFileException e) {
            throw new StartException(
                    e.getMessage() + "; recover from another survivor, or run: spillway backup restore", e);
        } catch (IOException e) {
            throw new StartException("the cluster was not recovered: " + e.getMessage(), e);
        }
    }

    private List<VolumeIdentity> loadVerifiedVolumes(NodeIdentity identity) throws StartException {
        List<VolumeIdentity> volumes = new NodeFolders(node, Clock.systemUTC()).usedVolumes();
        for (VolumeIdentity volume : volumes) {
            if (!volume.cluster().equals(identity.cluster())) {
                throw new StartException("volume " + volume.volume() + " belongs to cluster " + volume.cluster()
                        + "; name only volumes of this cluster");
            }
        }
        out.printf("Volumes found: %d of %d configured%n", volumes.size(), node.volumes().size());
        node.volumes().stream().filter(folder -> !DirectoryChunkVolume.existsAt(folder))
                .forEach(folder -> out.println("No volume at: " + folder));
        return volumes;
    }

    private static String formatReport(ForcedQuorum.Survey survey, List<Peer> others, boolean keepsNodes) {
        List<String> lines = new ArrayList<>();
        others.forEach(peer -> lines
                .add((keepsNodes ? "Leaves the root group: " : "Node to remove: ") + GroupMember.nodeOf(peer.name())
                        + " at " + GroupMember.addressOf(peer)));
        lines.add("Last change on this node: " + survey.lastChange() + ". Later writes and deletes are lost.");
        if (!keepsNodes) {
            lines.add(
                    "Object versions and parts that are unreadable until other volumes return: " + survey.unreadable());
            survey.targets().forEach(target -> lines.add("Target to take over afterwards: "
                    + NamespaceName.local(target)
                    + (NamespaceName.of(target).isDefault() ? "" : " --namespace " + NamespaceName.of(target))));
        }
        if (survey.damagedBuckets() > 0) {
            lines.add("Buckets with corrupt metadata, which only another survivor or a restore can bring back: "
                    + survey.damagedBuckets());
        }
        if (survey.paired()) {
            lines.add("The other site may be newer. This one will refuse writes until \"spillway site remove\".");
        }
        return String.join(System.lineSeparator(), lines);
    }
}
