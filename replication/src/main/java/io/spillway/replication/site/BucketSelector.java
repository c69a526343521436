package io.spillway.replication.site;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;

/** Selects buckets for replication by policy, in addition to the operator's patterns. */
public interface BucketSelector {
    boolean isSelected(String site, AccountName account, ContainerName bucket);

    /** Whether any policy governs a bucket. */
    default boolean isGoverned(AccountName account, ContainerName bucket) {
        return false;
    }
}
