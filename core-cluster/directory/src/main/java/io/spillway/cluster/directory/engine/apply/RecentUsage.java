package io.spillway.cluster.directory.engine.apply;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerReads;

/**
 * The usage that applied entries left in uncounted buckets, so that it can be published without opening their files.
 */
public final class RecentUsage {
    /** Buckets beyond this are counted from their files. */
    private static final int MAX_BUCKETS = 4096;

    private final Map<ContainerRef, ContainerReads.Counted> buckets = new LinkedHashMap<>();

    synchronized void recordApplied(ContainerRef bucket, ContainerFile.Applied result) {
        if (result.work().uncounted() && (buckets.size() < MAX_BUCKETS || buckets.containsKey(bucket))) {
            buckets.put(bucket, result.usage());
        } else {
            remove(bucket);
        }
    }

    synchronized void remove(ContainerRef bucket) {
        buckets.remove(bucket);
    }

    /** Removes and returns the counts that have waited longest. */
    public synchronized Map<ContainerRef, ContainerReads.Counted> removeOldest(int limit) {
        Map<ContainerRef, ContainerReads.Counted> taken = buckets.entrySet().stream().limit(limit)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        taken.keySet().forEach(buckets::remove);
        return taken;
    }
}
