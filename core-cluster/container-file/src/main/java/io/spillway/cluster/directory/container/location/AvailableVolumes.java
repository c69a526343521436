package io.spillway.cluster.directory.container.location;

import java.util.Set;

import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.VolumeId;

/** The volumes of a lost node that are available to a restore. */
public record AvailableVolumes(Set<VolumeId> ids) {
    public AvailableVolumes {
        ids = Set.copyOf(ids);
    }

    /** Returns whether a metachunk's local data is lost, even if it is also in a target. */
    public boolean isLostLocally(Location location) {
        return isLost(location instanceof Location.Both both ? both.near() : location);
    }

    /** Returns whether a metachunk's data is lost in every location. */
    boolean isLost(Location location) {
        return switch (location) {
            case Location.Local local -> !local.survivesOn(replica -> ids.contains(replica.volume()));
            case Location.Inline(InlineBytes bytes) -> bytes.length() == 0;
            case Location.Both _,Location.Remote _ -> false;
        };
    }
}
