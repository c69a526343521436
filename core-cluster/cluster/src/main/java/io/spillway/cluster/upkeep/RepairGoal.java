package io.spillway.cluster.upkeep;

import java.util.List;
import java.util.Set;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.placement.DataSecurity;
import io.spillway.cluster.placement.StoragePolicy;

/**
 * A metachunk's desired and actual storage.
 *
 * @param good its available files
 * @param leaving the available files that should move
 * @param avoided the volumes that must not get a new file
 */
record RepairGoal(Copies copies, StoragePolicy policy, List<ChunkReplica> good, List<ChunkReplica> leaving,
        Set<VolumeId> avoided) {
    /** The {@link #urgency} of a metachunk that lacks nothing. */
    static final int NOT_URGENT = Integer.MAX_VALUE;

    RepairGoal without(ChunkReplica bad) {
        return new RepairGoal(copies, policy, good.stream().filter(file -> !file.equals(bad)).toList(), leaving,
                avoided);
    }

    RepairGoal withMove(ChunkReplica file, Set<VolumeId> notTo) {
        return new RepairGoal(copies, policy, good, List.of(file), notTo);
    }

    /** How the metachunk is stored now, counting missing files. */
    static DataSecurity storedScheme(Copies copies) {
        return new Location.Local(copies.replicas()).code().<DataSecurity>map(DataSecurity.Erasure::new)
                .orElseGet(() -> new DataSecurity.Copies(
                        (int) copies.replicas().stream().filter(file -> file.fragment().isEmpty()).count()));
    }

    /** Whether it must change between copies and fragments, or between two codes. */
    boolean needsConversion() {
        return !policy.security().code().equals(storedScheme(copies).code());
    }

    /** Returns the redundancy scheme to maintain until a conversion is possible. */
    DataSecurity interimScheme() {
        return needsConversion() ? storedScheme(copies) : policy.security();
    }

    boolean isReadable() {
        return good.size() >= interimScheme().minFilesToRead();
    }

    /** Returns how many more files a degraded metachunk can lose; lower is more urgent. */
    int urgency() {
        DataSecurity security = interimScheme();
        return good.size() < security.volumes() ? good.size() - security.minFilesToRead() : NOT_URGENT;
    }

    /** Returns the digest from the directory, since a chunk file's own attributes may be corrupt. */
    static ChunkDigest digest(Copies copies) {
        return new ChunkDigest(Math.toIntExact(copies.length()), BlockChecksums.fromBytes(copies.blocks().bytes()));
    }
}
