package io.spillway.cluster.directory.engine.port;

import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.cluster.directory.Proposer;
import io.spillway.cluster.directory.engine.placement.Groups;

/** The directory for quotas: what accounts and buckets hold, and may hold. */
public interface UsageDirectory extends Proposer, ContainerEntries {
    /**
     * Returns an account's usage for each limit. Objects and bytes are as of the last count, and parts of open uploads
     * count as bytes.
     */
    Map<Limit, Long> usageByLimit(AccountName account);

    /**
     * Counts what containers hold, where it has changed since the last count. One thread at a time, so that the latest
     * count is the last.
     *
     * @return {@code limit} if more may follow, otherwise how many containers were counted
     */
    int countUsage(int limit) throws ObjectStoreException;

    /** Counts only the changed buckets that a quota depends on, {@code limit} at a time. */
    void countUsageForQuotas(int limit) throws ObjectStoreException;

    /** Returns an account's limits; an absent one is unlimited. */
    Map<Limit, Long> limits(AccountName account);

    /** Returns each bucket's usage as of the last count, ordered by account and name. */
    List<BucketUsage> usages();

    /** Returns a container's usage and quota. */
    ContainerQuota quota(ContainerRef container) throws ObjectStoreException;

    /** Recounts a bucket's objects, corrects its usage, and returns the difference. */
    Usage recount(ContainerRef container) throws ObjectStoreException;

    Groups groups();

    /**
     * A view whose lists of buckets and of work contain only the buckets of groups that this node leads. Without a
     * group map they contain all, so callers also check {@link Groups#ledTerms}.
     */
    UsageDirectory led();
}
