package io.spillway.cluster.directory.engine.placement;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.topology.BucketHome;
import io.spillway.cluster.directory.topology.BucketLoad;

/** Gives each new bucket to the group with the least load. */
final class BucketPlacement {
    /** Counting reads a row for each bucket, so a burst of new ones adds to the last count. */
    private static final Duration RECOUNT_INTERVAL = Duration.ofSeconds(10);

    private final Groups groups;
    private final RootView root;
    private Map<Integer, Long> loadByGroup = Map.of();
    private long countedAt;

    BucketPlacement(Groups groups, RootView root) {
        this.groups = groups;
        this.root = root;
    }

    /** Returns the command that assigns the bucket to a group, or empty if it has a group or stays in the root. */
    Optional<NamespaceCommand> place(ContainerRef bucket) {
        if (!root.bucketHomeOf(bucket).equals(BucketHome.ROOT)
                || root.replica().filter(replica -> !replica.files().containers().exists(bucket)).isEmpty()) {
            return Optional.empty();
        }
        List<Integer> open = new ArrayList<>(groups.acceptingBuckets());
        while (!open.isEmpty()) {
            int group = pickLeastLoadedGroup(open);
            try {
                long _ = root.remoteGroup(group).leaderCalls().applied();
                return Optional.of(new NamespaceCommand.SwapSetting(BucketHome.PREFIX + bucket.value(), "",
                        BucketHome.settledInGroup(group).text()));
            } catch (IOException _) {
                open.removeIf(id -> id == group);
            }
        }
        return Optional.empty();
    }

    private synchronized int pickLeastLoadedGroup(List<Integer> open) {
        if (!loadByGroup.keySet().equals(Set.copyOf(open))
                || System.nanoTime() - countedAt > RECOUNT_INTERVAL.toNanos()) {
            loadByGroup = BucketLoad.byGroup(groups.loads(), open);
            countedAt = System.nanoTime();
        }
        int group = BucketLoad.leastLoadedGroup(loadByGroup);
        loadByGroup.merge(group, BucketLoad.EMPTY_BUCKET_WEIGHT, Long::sum);
        return group;
    }
}
