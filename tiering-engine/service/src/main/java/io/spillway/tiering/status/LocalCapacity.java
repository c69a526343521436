package io.spillway.tiering.status;

import java.util.List;

import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.VolumeScore;
import io.spillway.cluster.placement.DataSecurity;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.policy.fact.PoolUse;

/** The capacity of all nodes' volumes. */
public record LocalCapacity(Conscience conscience, StoragePolicies policies) {
    /** Returns the bytes on the disks. */
    public PoolUse raw() {
        List<VolumeScore> volumes = conscience.scores();
        return new PoolUse(volumes.stream().mapToLong(volume -> volume.status().totalBytes()).sum(),
                volumes.stream().mapToLong(volume -> volume.status().freeBytes()).sum());
    }

    /** Returns the bytes on the disks for each byte of an object, under the default storage policy. */
    public double overhead() {
        DataSecurity security = policies.find(policies.defaultForNodeCount(conscience.nodeCount())).orElseThrow()
                .security();
        return (double) security.volumes() / security.minFilesToRead();
    }

    /** Returns the object bytes that fit under the default storage policy. */
    public PoolUse usable() {
        DataSecurity security = policies.find(policies.defaultForNodeCount(conscience.nodeCount())).orElseThrow()
                .security();
        PoolUse raw = raw();
        return new PoolUse(raw.total() / security.volumes() * security.minFilesToRead(),
                raw.free() / security.volumes() * security.minFilesToRead());
    }
}
