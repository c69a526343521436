package io.spillway.cluster.directory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Redundancy;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
/**
 * The chunks of one shape that a volume holds for a container: one entry of the reverse directory. Missing files are
 * held by the volume of {@link ChunkReplica#missing}.
 *
 * @param id by which its metachunks are listed; 0 if it is not stored
 * @param bytes of the chunk files
 * @param metachunks whose first file is here, so that a sum over all holdings counts each once
 * @param objectBytes of those metachunks
 */
public record Holding(long id, NodeId node, VolumeId volume, Shape shape, long chunks, long bytes, long metachunks,
        long objectBytes) {

    /**
     * What repair must know of metachunks to decide, without reading them, that they need nothing.
     *
     * @param needed files for a read; 1 for whole copies
     * @param files including missing ones
     * @param policy that a rule has assigned
     * @param cells with such a policy, the full cells of the metachunk, up to those of the widest stripe; otherwise 0
     */
    public record Shape(int needed, int files, Redundancy redundancy, Optional<StoragePolicyName> policy, int cells) {}

    /** Returns one holding for each chunk file of a metachunk. */
    public static List<Holding> of(List<ChunkReplica> files, long length, Optional<StoragePolicyName> policy) {
        Shape shape = new Shape(new Location.Local(files).filesNeededToRead(), files.size(), Redundancy.of(files),
                policy,
                policy.isPresent() ? (int) Math.min(ErasureCode.MAX_DATA, length / ErasureCode.CELL_BYTES) : 0);
        List<Holding> shares = new ArrayList<>();
        for (ChunkReplica file : files) {
            long bytes = file.fragment()
                    .map(fragment -> (long) fragment.code().fragmentLength(length, fragment.index())).orElse(length);
            int first = shares.isEmpty() ? 1 : 0;
            shares.add(new Holding(0, file.node(), file.volume(), shape, 1, file.isMade() ? bytes : 0, first,
                    first * length));
        }
        return shares;
    }

    public ChunkReplica anyFile() {
        return ChunkReplica.anyOn(node, volume);
    }
}
