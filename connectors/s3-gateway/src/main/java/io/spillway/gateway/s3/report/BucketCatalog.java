package io.spillway.gateway.s3.report;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
/** The buckets as this node knows them. Calls wait for no other node. */
public interface BucketCatalog {
    List<ContainerName> names();

    /** Returns empty if there is no such bucket. */
    Optional<Settings> find(ContainerName bucket) throws ObjectStoreException;

    /** A bucket's owner, and its documents by kind. */
    record Settings(AccountName owner, Map<String, String> documents) {}
}
