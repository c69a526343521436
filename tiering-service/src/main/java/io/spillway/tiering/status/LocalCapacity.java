package io.spillway.tiering.status;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.VolumeScore;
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

    /** Returns the object bytes that fit under the default storage policy. */
    public PoolUse usable() {
        int copies = Optional.ofNullable(policies.policies().get(policies.standard(conscience.nodes())))
                .map(policy -> policy.security().volumes()).orElse(1);
        PoolUse raw = raw();
        return new PoolUse(raw.total() / copies, raw.free() / copies);
    }
}
