package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.engine.port.SiteDirectory;

/** The ordered buckets that wait for an object which cannot be read. */
public final class BlockedBuckets {
    /** A heartbeat and an alarm name this many buckets. */
    private static final int MAX_NAMED = 10;

    private final SiteDirectory directory;
    private final Clock clock;
    private final Duration maxRetryDelay;
    private final Map<ContainerRef, Block> blocks = new ConcurrentHashMap<>();

    private record Block(Item.Late object, Map<VersionId, String> unsendable, Instant since, Instant retryAt) {}

    BlockedBuckets(SiteDirectory directory, Clock clock, Duration maxRetryDelay) {
        this.directory = directory;
        this.clock = clock;
        this.maxRetryDelay = maxRetryDelay;
    }

    /** Records what a bucket waits for, and returns the failure to report. Retries slow down while it lasts. */
    IOException block(ContainerRef container, Item.Late object, Map<VersionId, String> unsendable) {
        Instant now = clock.instant();
        blocks.compute(container, (_, known) -> {
            Instant since = known == null ? now : known.since;
            return new Block(object, Map.copyOf(unsendable), since, known != null && known.retryAt.isAfter(now)
                    ? known.retryAt
                    : now.plus(Collections.min(List.of(Duration.between(since, now), maxRetryDelay))));
        });
        return new IOException(describe(object, nameOf(container).map(ContainerName::localName).orElse("BUCKET")));
    }

    /** Returns the versions that are not read again yet. An overwrite or a delete takes effect without that. */
    Map<VersionId, String> knownUnsendable(ContainerRef container) {
        return Optional.ofNullable(blocks.get(container)).filter(block -> block.retryAt.isAfter(clock.instant()))
                .map(Block::unsendable).orElse(Map.of());
    }

    /** Releases a bucket, unless its object is among those that are still being sent, and so may fail again. */
    void releaseUnlessRetried(ContainerRef container, Set<VersionId> underWay) {
        blocks.computeIfPresent(container,
                (_, block) -> Collections.disjoint(block.unsendable.keySet(), underWay) ? null : block);
    }

    void release(Predicate<ContainerRef> containers) {
        blocks.keySet().removeIf(containers);
    }

    /** Describes the first buckets that have been blocked for at least the given time, by name. */
    public Map<String, String> describe(Duration age) {
        Map<String, String> described = new TreeMap<>();
        Instant cutoff = clock.instant().minus(age);
        blocks.entrySet().stream().filter(entry -> !entry.getValue().since.isAfter(cutoff)).limit(MAX_NAMED)
                .forEach(entry -> nameOf(entry.getKey()).ifPresent(
                        name -> described.put(name.value(), describe(entry.getValue().object, name.localName()))));
        return described;
    }

    /** Joins the result of {@link #describe} into one text. */
    public static String join(Map<String, String> described) {
        return described.entrySet().stream().map(bucket -> "bucket " + bucket.getKey() + ": " + bucket.getValue())
                .collect(Collectors.joining("; "));
    }

    private Optional<ContainerName> nameOf(ContainerRef container) {
        return directory.findContainer(container).map(ContainerEntry::name);
    }

    private static String describe(Item.Late object, String bucket) {
        // A newer version would leave this one in the bucket.
        boolean versioned = !object.slot().equals(VersionId.NULL);
        return "its replication is blocked by " + object.key() + (versioned ? ", version " + object.slot() : "") + " ("
                + object.reason() + "). At the primary, "
                + (versioned ? "repair or delete that version" : "repair, overwrite or delete that object")
                + ", or let later writes pass it with: spillway site replicate --unordered " + bucket;
    }
}
