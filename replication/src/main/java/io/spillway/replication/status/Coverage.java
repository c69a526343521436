package io.spillway.replication.status;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the primary knows about its buckets, and checks that go through the secondary's buckets would overlook.
 *
 * @param unselected buckets that are neither replicated nor explicitly excluded
 * @param excluded buckets that an operator has excluded by name
 * @param refused selected buckets that the secondary does not accept, as when their name is taken there
 * @param damaged selected buckets that the primary cannot read
 * @param governed replicated buckets that have a policy at the primary
 */
public record Coverage(List<String> unselected, List<String> excluded, List<String> refused, List<String> damaged,
        List<String> governed) {
    public static final Coverage EMPTY = new Coverage(List.of(), List.of(), List.of(), List.of(), List.of());

    public Coverage withRefused(List<String> names) {
        return new Coverage(unselected, excluded, names, damaged, governed);
    }

    /** Describes the selected buckets that do not reach the secondary. */
    public Stream<String> problems() {
        return Stream.concat(
                refused.stream().map(name -> "the secondary does not accept bucket " + name
                        + ", so a failover would lose it; spillway site status at the primary shows why"),
                damaged.stream().map(name -> "bucket " + name + " is damaged at the primary, so the secondary has at"
                        + " most a read-only copy; spillway status at the primary names the remedy"));
    }

    /** Returns this coverage with at most so many names in each list, followed by the number of the others. */
    public Coverage abbreviate(int limit) {
        return new Coverage(abbreviate(unselected, limit), abbreviate(excluded, limit), abbreviate(refused, limit),
                abbreviate(damaged, limit), abbreviate(governed, limit));
    }

    private static List<String> abbreviate(List<String> names, int limit) {
        return names.size() <= limit
                ? names
                : Stream.concat(names.stream().limit(limit), Stream.of("(" + (names.size() - limit) + " more)"))
                        .toList();
    }
}
