package io.spillway.cli.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import picocli.CommandLine.Option;

/** The options for the bandwidth limit of replication, which are written like a target's. */
final class BandwidthOptions {
    @Option(names = "--bandwidth", paramLabel = "RATE",
            description = "The limit for replication, such as 20MiB/s, or none. Limits for time windows follow after"
                    + " commas.")
    private Optional<String> bandwidth = Optional.empty();

    @Option(names = "--zone", paramLabel = "ZONE", description = "The time zone for time windows (default: UTC).")
    private Optional<String> zone = Optional.empty();

    Map<String, String> toSettings() {
        Map<String, String> given = new HashMap<>();
        bandwidth.ifPresent(value -> given.put("bandwidth", value));
        zone.ifPresent(value -> given.put("zone", value));
        return given;
    }
}
