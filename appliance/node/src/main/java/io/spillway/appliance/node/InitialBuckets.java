package io.spillway.appliance.node;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates each configured bucket once in the life of a cluster, so a bucket that a client deletes stays deleted. */
final class InitialBuckets {
    private static final Logger LOG = LoggerFactory.getLogger(InitialBuckets.class);
    private static final RowCodec<String> MARKER_CODEC = RowLayout.INITIAL_BUCKET.ofText();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private InitialBuckets() {}

    static void create(List<ContainerName> buckets, ObjectStore store, StateStore markers, Clock clock) {
        for (ContainerName bucket : buckets) {
            try {
                if (!MARKER_CODEC.in(markers).contains(bucket.toString())) {
                    createIfAbsent(bucket, store, clock);
                    MARKER_CODEC.in(markers).put(bucket.toString(), "created");
                }
            } catch (ObjectStoreException e) {
                // A full disk, a quota or a read-only site must not keep the node from serving what it has.
                LOG.warn("Bucket {} was not created; retrying at the next start: {}", bucket, e.getMessage());
            }
        }
    }

    private static void createIfAbsent(ContainerName bucket, ObjectStore store, Clock clock)
            throws ObjectStoreException {
        AccountPrincipal owner = new AccountPrincipal(AccountName.DEFAULT, "configuration", KeyRights.ALL);
        try {
            store.createContainer(
                    new RequestContext(owner, MARKER_CODEC.prefix() + bucket, clock.instant().plus(TIMEOUT)),
                    bucket,
                    Optional.empty());
            LOG.info("Created bucket {}", bucket);
        } catch (ObjectStoreException.ContainerExists e) {
            if (!e.byCaller()) {
                throw e;
            }
        }
    }
}
