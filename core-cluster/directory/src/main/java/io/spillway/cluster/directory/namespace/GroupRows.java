package io.spillway.cluster.directory.namespace;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import io.spillway.cluster.directory.topology.BucketHome;
import io.spillway.cluster.directory.topology.BucketLoad;
import io.spillway.cluster.directory.topology.GroupMap;

/**
 * Caches the group map and each bucket's Raft group, which every request needs. The instance is replaced when either
 * changes.
 */
public final class GroupRows {
    /** This exceeds the number of buckets that a node serves at a time. */
    private static final int MAX_CACHED_BUCKETS = 16_384;
    /** A stored bucket assignment begins with the group's number. */
    private static final String FROM_BUCKET_HOMES = " FROM meta1 m LEFT JOIN setting s ON s.name='" + BucketHome.PREFIX
            + "'||m.ref ";
    private static final String GROUP_NUMBER_SQL = "coalesce(CAST(s.value AS INTEGER), 0)";

    private final LoggedFile file;
    private final GroupMap map;
    private final Map<ContainerRef, BucketHome> homes = new ConcurrentHashMap<>();

    GroupRows(LoggedFile file) {
        this.file = file;
        this.map = file.write(database -> RegistryRows.findSetting(database, GroupMap.MAP_ROW_NAME))
                .map(GroupMap::parse)
                .orElse(GroupMap.EMPTY);
    }

    static Outcome compareAndSwapSetting(Database file, NamespaceCommand.SwapSetting swap) {
        return RegistryRows.findSetting(file, swap.name()).orElse("").equals(swap.expected())
                ? RegistryCommands.putSetting(file, swap.name(), Optional.of(swap.value())
                        .filter(text -> !text.isEmpty()))
                : new Outcome.Refused(new Refusal.ConditionFailed());
    }

    public GroupMap map() {
        return map;
    }

    public BucketHome bucketHomeOf(ContainerRef bucket) {
        BucketHome home = map.exists() ? homes.get(bucket) : BucketHome.ROOT;
        if (home == null) {
            home = file.read(database -> RegistryRows.findSetting(database, BucketHome.PREFIX + bucket.value()))
                    .map(BucketHome::parse).orElse(BucketHome.ROOT);
            if (homes.size() < MAX_CACHED_BUCKETS) {
                homes.put(bucket, home);
            }
        }
        return home;
    }

    /** A page of a group's buckets that have a file, deleted ones included. */
    public List<ContainerRef> listBucketsOfGroup(int group, Optional<ContainerRef> after, int limit) {
        return file.read(database -> database.queryAll(
                "SELECT m.ref" + FROM_BUCKET_HOMES + "WHERE m.ref>? AND m.state NOT GLOB 'CREATING*' AND "
                        + GROUP_NUMBER_SQL
                        + "=? ORDER BY m.ref LIMIT ?",
                row -> new ContainerRef(row.text(1)), after.map(ContainerRef::value).orElse(""), group, limit));
    }

    /** Returns the last counted load of every active bucket. */
    public List<BucketLoad> loads() {
        return file.read(database -> database.queryAll(
                "SELECT m.ref, " + GROUP_NUMBER_SQL + ", coalesce(u.objects + u.former, 0)" + FROM_BUCKET_HOMES
                        + "LEFT JOIN usage u ON u.ref=m.ref WHERE m.state='ACTIVE'",
                row -> new BucketLoad(new ContainerRef(row.text(1)), row.integer(2), row.number(3))));
    }
}
