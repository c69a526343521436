package io.spillway.cluster.chunk;

import java.nio.file.Path;
import java.util.Set;

import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;

/** Decides which volumes a node may open: its own, and those adopted from lost nodes of its cluster. */
public record VolumeOwner(ClusterId cluster, NodeId node, Set<VolumeId> adopted) {

    void requireOwned(Path root, VolumeIdentity identity) throws ChunkException.VolumeRefused {
        if (!identity.cluster().equals(cluster)) {
            throw new ChunkException.VolumeRefused("the volume at " + root + " belongs to cluster " + identity.cluster()
                    + ", not to this one, " + cluster + "; configure this cluster's volumes");
        }
        if (!identity.node().equals(node) && !adopted.contains(identity.volume())) {
            throw new ChunkException.VolumeRefused("the volume at " + root + " belongs to node " + identity.node()
                    + ", not to this one, " + node + "; configure this node's volumes");
        }
    }

    /**
     * Identifies a volume and its owner. It is stored on the volume, so that an empty mount point is not mistaken for
     * it.
     */
    public record VolumeIdentity(ClusterId cluster, NodeId node, VolumeId volume) {}
}
