package io.spillway.cluster.directory.topology;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ContainerRef;

/** What a bucket adds to its group's load. */
public record BucketLoad(ContainerRef bucket, int group, long objects) {
    /** The weight of an empty bucket, whose file is as large as the rows of about this many objects. */
    public static final long EMPTY_BUCKET_WEIGHT = 500;

    public long weight() {
        return EMPTY_BUCKET_WEIGHT + objects;
    }

    /** The load of each of these groups. */
    public static Map<Integer, Long> byGroup(List<BucketLoad> buckets, List<Integer> groups) {
        Map<Integer, Long> loads = new TreeMap<>();
        groups.forEach(group -> loads.put(group, 0L));
        buckets.forEach(bucket -> loads.computeIfPresent(bucket.group, (_, load) -> load + bucket.weight()));
        return loads;
    }

    public static int leastLoadedGroup(Map<Integer, Long> loads) {
        return Collections.min(loads.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    /** Plans the moves that empty the root and level these groups, the largest buckets first. */
    public static Map<ContainerRef, Integer> rebalance(List<BucketLoad> buckets, List<Integer> groups) {
        Map<Integer, Long> loads = byGroup(buckets, groups);
        Map<ContainerRef, Integer> moves = new LinkedHashMap<>();
        for (BucketLoad bucket : buckets.stream().sorted(Comparator
                .comparing((BucketLoad each) -> each.group != GroupMap.ROOT_GROUP)
                .thenComparingLong(each -> -each.objects))
                .toList()) {
            int to = leastLoadedGroup(loads);
            // The margin keeps buckets of about the same size from changing places.
            if (bucket.group == GroupMap.ROOT_GROUP
                    || loads.getOrDefault(bucket.group, 0L) - loads.getOrDefault(to, 0L) > bucket.weight() * 3 / 2) {
                moves.put(bucket.bucket, to);
                loads.merge(to, bucket.weight(), Long::sum);
                loads.computeIfPresent(bucket.group, (_, load) -> load - bucket.weight());
            }
        }
        return moves;
    }
}
