package io.spillway.replication.settings;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the other site's targets over after a promotion. Each is claimed once for each promotion, so that two primaries
 * in a split brain do not take it from each other in turn. A claim is durable, and is retried until it succeeds or this
 * site is the secondary again.
 */
public final class TargetClaims {
    private static final String CLAIM_PREFIX = "claim/";
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
    /** A promotion does not wait longer for a target that hangs. */
    private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(20);
    private static final Logger LOG = LoggerFactory.getLogger(TargetClaims.class);

    private final SiteContext site;
    private final SettingsReplica settings;
    private final SyncRecord record;
    private final Semaphore wake = new Semaphore(0);
    /** The warnings and failures by target, since the last promotion. */
    private final Map<String, List<String>> results = new ConcurrentSkipListMap<>();

    public TargetClaims(SiteContext site, SettingsReplica settings) {
        this.site = site;
        this.settings = settings;
        this.record = settings.record();
    }

    /** Records a claim on each target. Call it before this site becomes the primary of an epoch. */
    public void recordClaims(long epoch) throws ObjectStoreException {
        results.clear();
        record.setFlag(SettingsReplica.WAS_PRIMARY, true);
        for (String target : settings.ids(StateKind.TARGETS)) {
            record.put(CLAIM_PREFIX + target, Optional.of(Long.toString(epoch)));
        }
    }

    /** Claims until its thread is interrupted. */
    public void run() {
        try {
            while (true) {
                site.sites().find().filter(peer -> peer.role() == SealedSite.Role.WRITES)
                        .ifPresent(peer -> pending(peer).forEach(target -> claim(peer, target)));
                boolean _ = wake.tryAcquire(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private List<String> pending(Site peer) {
        return record.list(CLAIM_PREFIX).entrySet().stream()
                .filter(claim -> Long.parseLong(claim.getValue()) == peer.epoch())
                .map(Map.Entry::getKey).toList();
    }

    private void claim(Site peer, String target) {
        try {
            List<String> warnings = site.settings().targets().takeOverFrom(peer.id(), target);
            warnings.forEach(warning -> LOG.warn("{}", warning));
            results.put(target, warnings);
            record.put(CLAIM_PREFIX + target, Optional.empty());
        } catch (IOException | ObjectStoreException | RuntimeException e) {
            results.put(target,
                    List.of("target " + target + " is not taken over yet, so nothing moves there: " + e.getMessage()));
        }
    }

    /** Waits until each target was tried once. */
    public void await(Site peer) {
        wake.release();
        long end = System.nanoTime() + CLAIM_TIMEOUT.toNanos();
        while (!results.keySet().containsAll(pending(peer)) && System.nanoTime() - end < 0
                && Waits.sleep(Intervals.POLL)) {
            // The claims run on their own thread.
        }
        pending(peer).forEach(
                target -> results.putIfAbsent(target, List.of("target " + target + " has not answered yet; retrying")));
    }

    /** Warnings and failures of the last promotion. */
    public List<String> notes() {
        return results.values().stream().flatMap(List::stream).toList();
    }
}
