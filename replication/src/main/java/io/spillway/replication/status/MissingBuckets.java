package io.spillway.replication.status;

import java.util.List;
import java.util.stream.Stream;

/**
 * Selected buckets that the secondary does not get. Checks that go through its buckets would overlook them.
 *
 * @param refused by the secondary, as when their name is taken there
 * @param damaged at the primary, which alone knows of them
 */
public record MissingBuckets(List<String> refused, List<String> damaged) {
    public Stream<String> problems() {
        return Stream.concat(
                refused.stream().map(name -> "the secondary does not accept bucket " + name
                        + ", so a failover would lose it; spillway site status at the primary shows why"),
                damaged.stream().map(name -> "bucket " + name + " is damaged at the primary, so the secondary has at"
                        + " most a read-only copy; spillway status at the primary names the remedy"));
    }
}
