package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.ClusterConfiguration.Services;

/**
 * A node's storage paths and cluster settings.
 *
 * @param data the absolute data directory
 * @param volumes absolute paths; never empty
 * @param cluster the address at which other nodes reach this one
 * @param services the attributes that it advertises to them
 */
public record NodeConfiguration(Path data, List<Path> volumes, Profile profile, Optional<HostPort> cluster,
        Services services) {
    /** The volume inside the data directory of a node whose configuration names none. */
    private static final String INNER_VOLUME = "volume";

    public NodeConfiguration {
        volumes = volumes.isEmpty() ? List.of(data.resolve(INNER_VOLUME)) : List.copyOf(volumes);
        Set<Path> seen = new HashSet<>();
        for (Path volume : volumes) {
            if (!seen.add(volume)) {
                throw new IllegalArgumentException(
                        Keys.VOLUMES.name() + " names " + volume + " twice; name each folder once");
            }
            if (data.startsWith(volume)) {
                throw new IllegalArgumentException(Keys.VOLUMES.name() + " names " + volume
                        + ", which holds the data directory " + data + "; name a folder of its own");
            }
        }
    }

    /** Whether the volume is a folder inside the data directory, and so made together with it. */
    public boolean isInsideDataDirectory(Path volume) {
        return volume.startsWith(data);
    }

    static NodeConfiguration from(Settings settings) throws ConfigurationException {
        List<Path> volumes = settings.list(Keys.VOLUMES);
        return new NodeConfiguration(settings.get(Keys.DATA), volumes, settings.get(Keys.PROFILE),
                settings.get(Keys.CLUSTER_ADDRESS), ServicesConfiguration.from(settings, volumes));
    }

    /** How much memory the node's parts may take. */
    public enum Profile {
        SMALL, NORMAL;

        /** Java gets less heap than this on machines under 2 GiB, where the launcher gives it 128 MiB. */
        private static final long SMALL_HEAP = 256L << 20;

        /** The profile of this name, or for {@code auto} the one that suits the heap. */
        static Profile fromName(String name, long heapBytes) {
            return switch (name) {
                case "small" -> SMALL;
                case "normal" -> NORMAL;
                case "auto" -> heapBytes < SMALL_HEAP ? SMALL : NORMAL;
                default -> throw new IllegalArgumentException("write auto, small or normal");
            };
        }
    }
}
