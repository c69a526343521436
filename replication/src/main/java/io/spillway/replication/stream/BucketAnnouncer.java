package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.PeerRootKeys;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.Coverage;
import io.spillway.replication.status.ReplicationRules;
import org.jspecify.annotations.Nullable;

/** Tells the secondary which buckets exist and are replicated, and starts the streams of those that it accepts. */
public final class BucketAnnouncer {
    /** An announcement that the peer did not fully accept is repeated at this interval. */
    private static final Duration REANNOUNCE_INTERVAL = Duration.ofSeconds(5);

    private final SiteContext siteContext;
    private final DirectoryStream stream;
    private final Link link;
    private final PeerLevel peerLevel;
    private final ReplicatedBuckets buckets;
    private final BucketStreams streams;
    private final SharedTargetSync targets;
    private final SettingsSync settings;
    private final StoredRules rules;
    /** Serializes announcements, so that a later one is never older. */
    private final Lock announceLock = new ReentrantLock();
    private volatile Map<String, String> pendingDeletions = Map.of();
    private volatile Optional<Coverage> coverage = Optional.empty();
    private volatile @Nullable Announcement lastAnnouncement;
    private Instant announcedAt = Instant.EPOCH;
    private volatile boolean incomplete;

    /**
     * Identifies the last announcement.
     *
     * @param choices the counter of selection changes
     * @param keys the hash of the target keys
     * @param level the peer's format level; what it stores of an announcement depends on it
     */
    private record Announcement(long position, List<String> patterns, long epoch, int choices, int keys, int level,
            List<String> strict, ReplicationRules rules) {}

    public BucketAnnouncer(SiteContext siteContext, Link link, PeerLevel peerLevel, ReplicatedBuckets buckets,
            BucketStreams streams, SharedTargetSync targets, SettingsSync settings, StoredRules rules) {
        this.siteContext = siteContext;
        this.stream = siteContext.directory().stream();
        this.link = link;
        this.peerLevel = peerLevel;
        this.buckets = buckets;
        this.streams = streams;
        this.targets = targets;
        this.settings = settings;
        this.rules = rules;
    }

    /** Announces the buckets if they have changed, or if a retry is due. For the thread that runs the rounds. */
    void announceIfDue(Site site, Instant now) throws IOException, ObjectStoreException {
        Announcement next = new Announcement(siteContext.directory().registryPosition(), site.buckets(), site.epoch(),
                buckets.selectionVersion(), targets.keysHash(), peerLevel.number(), site.strict(), rules.current());
        if (!next.equals(lastAnnouncement) || incomplete && announcedAt.plus(REANNOUNCE_INTERVAL).isBefore(now)) {
            announceInRound(site);
            // Read the keys' hash again, because the keys depend on the buckets just announced.
            lastAnnouncement = new Announcement(next.position(), next.patterns(), next.epoch(), next.choices(),
                    targets.keysHash(), next.level(), next.strict(), next.rules());
            announcedAt = now;
        }
    }

    /** Announces the buckets, and ends the retries if all are accepted. For the thread that runs the rounds. */
    void announceInRound(Site site) throws IOException, ObjectStoreException {
        incomplete = !send(site);
    }

    /** Announces the selected buckets between two rounds, and compares the settings. */
    public void announce(Site site) throws IOException, ObjectStoreException {
        if (!send(site) || !siteContext.sites().find().map(Site::buckets).equals(Optional.of(site.buckets()))) {
            // A round repeats it: the refusal may pass, or the selection was outdated.
            incomplete = true;
        }
    }

    /** Makes the next round announce the buckets even if they have not changed. */
    void forgetLast() {
        lastAnnouncement = null;
    }

    /** Returns whether an announcement waits for its retry. */
    boolean isIncomplete() {
        return incomplete;
    }

    /** Sends one announcement, and returns whether no bucket was refused or damaged. */
    boolean send(Site site) throws IOException, ObjectStoreException {
        announceLock.lock();
        try {
            return sendLocked(site);
        } finally {
            announceLock.unlock();
        }
    }

    private boolean sendLocked(Site site) throws IOException, ObjectStoreException {
        // Read the position first, so that the announced state is at least as new.
        var as = new Message.AccountsVersion(site.epoch(), siteContext.directory().registryPosition());
        AnnouncedBuckets listed = AnnouncedBuckets.collect(siteContext, buckets, site);
        var rootKeys = new PeerRootKeys(siteContext);
        // Keys, holds and functions are there before the buckets that they guard.
        settings.compare(site);
        Response answer = link.send(new Message.Accounts(as, listed.sent(), listed.others(), site.buckets(),
                site.strict(), targets.keysOf(listed.accounts()), Optional.of(listed.coverage()), rootKeys.own(),
                rules.toAnnounce()));
        if (!(answer instanceof Message.AccountsApplied(var troubles, var kept, var copied, var rootKey))) {
            throw new IOException(answer instanceof Message.Failed(String reason)
                    ? reason
                    : "the other site answered " + answer);
        }
        rootKeys.remember(rootKey);
        if (!listed.sent().stream().map(ContainerEntry::ref).allMatch(streams::isKnownAtPeer)) {
            // A pause needs its bucket, and has to precede the lifecycle rules.
            settings.compare(site);
        }
        subscribe(listed.sent(), troubles);
        buckets.setRetainedAtPeer(copied, kept);
        settleDeletions(listed, troubles);
        startStreams(listed, troubles);
        return listed.readable() && troubles.isEmpty();
    }

    /**
     * Subscribes the peer to the buckets that it has accepted. That must follow the announcement, or a failover could
     * miss the writes of a bucket that the peer does not know.
     */
    private void subscribe(List<ContainerEntry> sent, Map<String, String> troubles) throws ObjectStoreException {
        for (ContainerEntry container : sent) {
            // A deleted bucket is already unsubscribed, and would block a switchover.
            if (streams.isDeleted(container.ref()) || stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                continue;
            }
            if (troubles.containsKey(container.name().value())) {
                buckets.markRefused(container);
            } else {
                buckets.follow(container);
            }
        }
    }

    private void settleDeletions(AnnouncedBuckets listed, Map<String, String> troubles) throws ObjectStoreException {
        Set<ContainerRef> announced = new HashSet<>(listed.others());
        Map<String, String> ofDeleted = new TreeMap<>(troubles);
        for (ContainerEntry container : listed.sent()) {
            announced.add(container.ref());
            ofDeleted.remove(container.name().value());
        }
        streams.unfollowDeleted(announced, troubles.keySet());
        pendingDeletions = ofDeleted;
    }

    private void startStreams(AnnouncedBuckets listed, Map<String, String> troubles) {
        Set<ContainerRef> replicated = new HashSet<>();
        Map<ContainerRef, String> refused = new HashMap<>();
        for (ContainerEntry container : listed.sent()) {
            replicated.add(container.ref());
            String trouble = troubles.get(container.name().value());
            if (trouble != null) {
                refused.put(container.ref(), trouble);
            }
        }
        buckets.setRefused(refused);
        coverage = Optional.of(listed.coverage());
        streams.retainOnly(replicated);
        for (ContainerEntry container : listed.sent()) {
            if (!refused.containsKey(container.ref()) && !streams.isKnownAtPeer(container.ref())) {
                streams.send(container.ref());
            }
        }
    }

    /** Returns the coverage of the last announcement in this session. */
    public Optional<Coverage> coverage() {
        return coverage.map(known -> known.withRefused(buckets.refusedNames()));
    }

    /** Buckets that are deleted here and not at the other site yet, and why. */
    public Map<String, String> pendingDeletions() {
        return pendingDeletions;
    }
}
