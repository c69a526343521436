package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.VerificationReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the primary's rounds of replication, each of which sends the announcement of buckets, the settings and the
 * buckets' changes in that order, and computes the secondary's recovery point.
 */
public final class Replicator {
    /** An object that has been late this long is stuck: a switchover may leave it behind, if that is accepted. */
    public static final Duration LATE_OBJECT_GRACE = Duration.ofSeconds(60);
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);

    private final SiteContext siteContext;
    private final DirectoryStream stream;
    private final BucketAnnouncer announcer;
    private final ReplicatedBuckets buckets;
    private final BucketStreams streams;
    private final SettingsSync settings;
    private final Duration peerTimeout;
    private final ExecutorService threads;
    private final AtomicBoolean sendsExemptions = new AtomicBoolean();
    /** For each lagging bucket, the last time at which it was known to be fully replicated. */
    private Map<ContainerRef, Instant> laggingSince = new HashMap<>();
    private Instant lastRoundAt = Instant.EPOCH;

    /** @param peerTimeout the time after which the peer counts as unreachable */
    public Replicator(SiteContext siteContext, BucketAnnouncer announcer, ReplicatedBuckets buckets,
            BucketStreams streams, SettingsSync settings, Duration peerTimeout, ExecutorService threads) {
        this.siteContext = siteContext;
        this.stream = siteContext.directory().stream();
        this.announcer = announcer;
        this.buckets = buckets;
        this.streams = streams;
        this.settings = settings;
        this.peerTimeout = peerTimeout;
        this.threads = threads;
    }

    /** Starts sending all pending changes, and returns the peer's recovery point, which excludes late objects. */
    public Instant runRound(Site site) throws IOException, ObjectStoreException {
        Instant now = siteContext.clock().instant();
        announcer.announceIfDue(site, now);
        settings.step(site);
        if (settings.owesExemptions() && sendsExemptions.compareAndSet(false, true)) {
            threads.execute(() -> migrateExemptions(site));
        }
        streams.startBackfills(now);
        Map<ContainerRef, Instant> due = new HashMap<>();
        for (ContainerRef container : streams.bucketsToSend()) {
            // During an initial sync the other site has the latest changes, but not all earlier objects.
            Instant there = streams.recoveryPoint(container).orElse(Instant.EPOCH);
            Instant since = laggingSince.getOrDefault(container, lastRoundAt);
            due.put(container, there.isAfter(since) ? there : since);
            streams.send(container);
        }
        if (laggingSince.keySet().stream().anyMatch(bucket -> !due.containsKey(bucket) && streams.isDeleted(bucket))) {
            // The peer deletes a bucket only once it is empty there, and the recovery point covers that deletion.
            announcer.announceInRound(site);
        }
        laggingSince = due;
        streams.estimateInitialSync(due.keySet());
        lastRoundAt = now;
        return due.values().stream().min(Comparator.naturalOrder()).orElse(now);
    }

    /** Forgets what the secondary has acknowledged, because it was reverted. For the thread that runs the rounds. */
    public void resendLost() throws ObjectStoreException {
        streams.resendLost();
        announcer.forgetLast();
        laggingSince = new HashMap<>();
        lastRoundAt = Instant.EPOCH;
    }

    /** Sends the exemptions that format levels 23 and 24 did not replicate. A comparison resends what differs. */
    private void migrateExemptions(Site site) {
        try {
            var _ = compareAll(site);
            settings.markExemptionsSent();
        } catch (IOException | ObjectStoreException e) {
            LOG.warn("The secondary still lacks exemptions of older objects; retrying: {}", e.getMessage());
            boolean _ = Waits.sleep(LATE_OBJECT_GRACE);
        } finally {
            sendsExemptions.set(false);
        }
    }

    /** Whether the last round found nothing to send, so that there is nothing to do until something changes. */
    public boolean isIdle() {
        return laggingSince.isEmpty() && !announcer.isIncomplete() && !settings.isSending();
    }

    /** Clients wait during a switchover, so it starts only when just the latest changes remain to be sent. */
    public boolean isReadyForSwitchover(Instant complete) throws ObjectStoreException {
        return !settings.isSending() && !settings.owesExemptions()
                && streams.blocked().describe(Duration.ZERO).isEmpty()
                && complete.plus(peerTimeout).isAfter(siteContext.clock().instant())
                && streams.unsyncedBuckets(Instant.MIN).stream()
                        .allMatch(container -> streams.recoveryPoint(container).isPresent());
    }

    /**
     * Stops writes to the replicated buckets, and sends their remaining changes.
     *
     * @param acceptsLate whether objects that have been late for long may stay behind
     */
    public void drainForSwitchover(Site site, Instant end, boolean acceptsLate)
            throws IOException, ObjectStoreException {
        streams.limit().setSwitchover(true);
        boolean _ = announcer.send(site);
        for (ContainerEntry container : siteContext.containers()) {
            if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                stream.stopWriting(container.ref());
            }
        }
        Supplier<Instant> lately = () -> acceptsLate
                ? siteContext.clock().instant().minus(LATE_OBJECT_GRACE)
                : Instant.MIN;
        Set<ContainerRef> left = streams.unsyncedBuckets(lately.get());
        while (!left.isEmpty() || settings.isSending()) {
            if (siteContext.clock().instant().isAfter(end)) {
                throw new IOException("the other site did not get everything in time");
            }
            left.forEach(streams::send);
            settings.step(site);
            if (!Waits.sleep(Intervals.POLL)) {
                throw new IOException("the appliance is shutting down");
            }
            left = streams.unsyncedBuckets(lately.get());
        }
    }

    /** Compares each bucket with the peer's, range by range, and repairs the differences. */
    public VerificationReport verify(Site site) throws IOException {
        streams.limit().beginVerification();
        try {
            return compareAll(site);
        } finally {
            streams.limit().endVerification();
        }
    }

    private VerificationReport compareAll(Site site) throws IOException {
        List<VerificationReport.OfBucket> compared = new ArrayList<>();
        try {
            announcer.announce(site);
            for (ContainerEntry container : siteContext.containers()) {
                if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                    compared.add(streams.compare(container, settings.owesExemptions()));
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return new VerificationReport(siteContext.clock().instant(), site.name(), compared,
                Stream.concat(announcer.pendingDeletions().keySet().stream(), buckets.refusedNames().stream())
                        .toList());
    }
}
