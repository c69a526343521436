package io.spillway.gateway.swift.manifest;

import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.gateway.s3.report.BucketCatalog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/**
 * Deletes objects whose X-Delete-At has passed. It scans the buckets that ever had such an object, so it has no queue
 * that a restart, a restore or a failover could lose.
 */
public final class Expirer {
    public static final String DELETE_AT = "x-delete-at";
    private static final Logger LOG = LoggerFactory.getLogger(Expirer.class);
    private static final String DOCUMENT = "swift-expiry";
    /** Keeps scanning at 1% of a core. */
    private static final int PAUSE_FACTOR = 100;
    /** Lets a POST that postpones the expiry at the last moment commit first. */
    private static final Duration GRACE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ObjectStore store;
    private final BucketCatalog buckets;
    private final Clock clock;
    private long nextScan = System.nanoTime();

    public Expirer(ObjectStore store, BucketCatalog buckets, Clock clock) {
        this.store = store;
        this.buckets = buckets;
        this.clock = clock;
    }

    /** With versioning, expiry only adds a delete marker, so object lock does not bear on it. */
    public static boolean isExpired(ObjectStat object, InstantSource clock) {
        String at = object.attributes().headers().get(DELETE_AT);
        return at != null && Long.parseLong(at) <= clock.instant().getEpochSecond();
    }

    /** Marks a bucket for scanning. Call it before an expiry is stored there. */
    public void watch(ContainerName bucket) throws ObjectStoreException {
        Containers.BucketConfiguration configuration = store.configuration(bucket);
        if (!configuration.documents().containsKey(DOCUMENT)) {
            store.configure(context(configuration.owner()), bucket, DOCUMENT, Optional.of("on"));
        }
    }

    /** Scans if a scan is due. Calls must not overlap. */
    public void run() {
        if (System.nanoTime() - nextScan < 0) {
            return;
        }
        long scanning = 0;
        for (ContainerName bucket : buckets.names()) {
            try {
                long start = System.nanoTime();
                Optional<BucketCatalog.Settings> watched = buckets.find(bucket)
                        .filter(found -> found.documents().containsKey(DOCUMENT));
                scanning += watched.isPresent() ? scan(watched.get().owner(), bucket) : System.nanoTime() - start;
            } catch (ObjectStoreException.NoSuchContainer _) {
                // It was deleted during the scan.
            } catch (ObjectStoreException e) {
                LOG.warn("Expired objects of bucket {} were not deleted; the next scan retries: {}", bucket,
                        e.getMessage());
            }
        }
        nextScan = System.nanoTime() + scanning * PAUSE_FACTOR;
    }

    /** Returns the nanoseconds spent on listing. */
    private long scan(AccountName owner, ContainerName bucket) throws ObjectStoreException {
        Clock delayed = Clock.offset(clock, GRACE.negated());
        long listing = 0;
        for (Optional<String> after = Optional.of(""); after.isPresent();) {
            // Read before the listing: an object that had expired by then can no longer be changed.
            InstantSource cutoff = InstantSource.fixed(delayed.instant());
            long start = System.nanoTime();
            Listing page = store.list(context(owner), bucket,
                    new ListRequest("", "", after.get(), ListRequest.MAX_LIMIT));
            listing += System.nanoTime() - start;
            for (ObjectStat object : page.objects()) {
                if (isExpired(object, cutoff)) {
                    delete(context(owner), object);
                }
            }
            after = page.next();
        }
        return listing;
    }

    private void delete(RequestContext context, ObjectStat object) throws ObjectStoreException {
        ObjectRef current = ObjectRef.current(object.ref().container(), object.ref().key());
        try {
            store.delete(context, current, new WriteCondition.IfVersion(object.version()));
        } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.PreconditionFailed _) {
            // A client deleted or replaced it meanwhile.
        }
    }

    private RequestContext context(AccountName owner) {
        return new RequestContext(new AccountPrincipal(owner, DOCUMENT, KeyRights.ALL), DOCUMENT,
                clock.instant().plus(TIMEOUT));
    }
}
