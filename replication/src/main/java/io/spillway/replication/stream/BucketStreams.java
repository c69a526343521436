package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.status.LateObject;
import io.spillway.replication.status.VerificationReport;

/** Sends the changes of each replicated bucket on a thread of its own, and knows how far the secondary has them. */
public final class BucketStreams implements AutoCloseable {
    private static final int MAX_CONCURRENT_BUCKETS = Hardware.detect().poolSize(4, 16, 128);
    private static final int PAGE_SIZE = 1000;

    private final SiteContext siteContext;
    private final SiteDirectory directory;
    private final DirectoryStream stream;
    private final ObjectUploader uploader;
    private final SyncMeter meter;
    private final StoredRules rules;
    private final BandwidthLimit limit;
    private final PeerProgress peer;
    private final BlockedBuckets blocked;
    private final ChangeSender sender;
    private final BucketComparer comparer;
    private final Backfill backfill;
    private final ExecutorService threads;
    /** The semaphore is fair, so that buckets with a large backlog block no others. */
    private final Semaphore bucketPermits = new Semaphore(MAX_CONCURRENT_BUCKETS, /* fair= */ true);
    /** Buckets that are being sent. */
    private final Set<ContainerRef> sending = ConcurrentHashMap.newKeySet();
    private final Map<ContainerRef, String> problems = new ConcurrentHashMap<>();
    /**
     * The buckets whose first send has not succeeded. Even if they have no pending changes, the peer may lack objects,
     * or have divergent writes to set aside.
     */
    private final Set<ContainerRef> unconfirmed = ConcurrentHashMap.newKeySet();
    /** For each bucket, the position that a reverted secondary has to reach again. */
    private final Map<ContainerRef, Long> resendUpTo = new ConcurrentHashMap<>();
    private boolean backfillChecked;

    public BucketStreams(SiteContext siteContext, Link link, PeerLevel peerLevel, ChangeReceiver receiver,
            SharedTargetSync targets, StoredRules rules, ChangeSender.Timeouts timeouts, ExecutorService threads) {
        this.siteContext = siteContext;
        this.directory = siteContext.directory();
        this.stream = directory.stream();
        this.rules = rules;
        this.threads = threads;
        this.meter = new SyncMeter(siteContext.namespace(), directory);
        this.limit = new BandwidthLimit(siteContext, rules);
        this.uploader = new ObjectUploader(directory, siteContext.reader(), link, timeouts.large(), meter, limit);
        this.peer = new PeerProgress(directory, link, targets);
        this.blocked = new BlockedBuckets(directory, siteContext.clock(), timeouts.late());
        var sections = new SectionSource(directory, this::isOrdered, targets, peer, peerLevel, uploader, blocked);
        this.sender = new ChangeSender(directory, uploader, link, timeouts, siteContext.clock(), peer, sections,
                targets, limit);
        this.comparer = new BucketComparer(directory, link, targets, peer, sender);
        this.backfill = new Backfill(siteContext, receiver, link, timeouts.late());
    }

    public BandwidthLimit limit() {
        return limit;
    }

    public BlockedBuckets blocked() {
        return blocked;
    }

    /** Starts the backfills that are due. Only the thread that runs the rounds calls it. */
    void startBackfills(Instant now) {
        if (!backfillChecked) {
            siteContext.containers().forEach(container -> backfill.checkContainer(container.ref()));
            backfillChecked = true;
        }
        backfill.due(now).forEach(this::send);
    }

    /** Returns whether the secondary has reported its state of a bucket in this session. */
    boolean isKnownAtPeer(ContainerRef container) {
        return peer.all().containsKey(container);
    }

    /** Returns the secondary's recovery point of a bucket, or empty until the bucket's initial sync has ended. */
    Optional<Instant> recoveryPoint(ContainerRef container) {
        return Optional.ofNullable(peer.all().get(container)).filter(progress -> progress.there().whole())
                .map(progress -> progress.there().complete());
    }

    /** Forgets what the secondary has acknowledged, because it was reverted. */
    void resendLost() throws ObjectStoreException {
        for (ContainerEntry container : siteContext.containers()) {
            if (!AnnouncedBuckets.isDamaged(stream, container)
                    && stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                resendUpTo.put(container.ref(), stream.replicationState(container.ref()).position());
                sender.forget(container.ref());
            }
        }
    }

    /** Updates the estimate of the initial sync, which covers those lagging buckets that are not whole at the peer. */
    void estimateInitialSync(Set<ContainerRef> lagging) {
        meter.estimate(() -> seeding(lagging));
    }

    private Set<ContainerRef> seeding(Set<ContainerRef> lagging) {
        Set<ContainerRef> seeding = new HashSet<>(lagging);
        peer.all().forEach((container, progress) -> {
            if (progress.there().whole()) {
                seeding.remove(container);
            }
        });
        return seeding;
    }

    /** Returns the buckets with pending changes, an unfinished initial sync, or no successful send yet. */
    Set<ContainerRef> bucketsToSend() throws ObjectStoreException {
        Set<ContainerRef> due = changedBuckets();
        unconfirmed.removeIf(this::isDeleted);
        due.addAll(unconfirmed);
        peer.all().forEach((container, progress) -> {
            if (!progress.isFullySynced() && !isDeleted(container)) {
                due.add(container);
            }
        });
        return due;
    }

    boolean isDeleted(ContainerRef container) {
        return directory.findContainer(container).filter(entry -> entry.state() != ContainerEntry.State.DRAINING)
                .isEmpty();
    }

    /**
     * Unsubscribes the peer from deleted buckets that it has removed too.
     *
     * @param announced buckets that were announced as existing; the response says nothing about one deleted since
     */
    void unfollowDeleted(Set<ContainerRef> announced, Set<String> pendingDeletions)
            throws ObjectStoreException {
        for (ContainerRef container : changedBuckets()) {
            if (!announced.contains(container) && isDeleted(container) && directory.findContainer(container)
                    .filter(entry -> pendingDeletions.contains(entry.name().value())).isEmpty()) {
                new SharedPacks(siteContext).release(container);
                stream.removeFollower(container, ChangeSender.FOLLOWER);
                stream.removeFollower(container, Section.SINCE_FAILOVER_FOLLOWER);
                sender.forget(container);
            }
        }
    }

    /** Returns all buckets with unreplicated changes, since the recovery point depends on every one. */
    private Set<ContainerRef> changedBuckets() throws ObjectStoreException {
        Set<ContainerRef> changed = new HashSet<>();
        List<ContainerRef> page = directory.changeLog().containersWithChanges(ChangeSender.FOLLOWER, Optional.empty(),
                PAGE_SIZE);
        while (!page.isEmpty()) {
            changed.addAll(page);
            page = directory.changeLog().containersWithChanges(ChangeSender.FOLLOWER, Optional.of(page.getLast()),
                    PAGE_SIZE);
        }
        changed.removeIf(siteContext::isForeign);
        resendUpTo.entrySet().removeIf(debt -> Optional.ofNullable(peer.all().get(debt.getKey()))
                .filter(progress -> progress.there().position() >= debt.getValue()).isPresent());
        changed.addAll(resendUpTo.keySet());
        return changed;
    }

    /** @param lately objects that have been late since before this time do not count */
    Set<ContainerRef> unsyncedBuckets(Instant lately) throws ObjectStoreException {
        Set<ContainerRef> left = changedBuckets();
        for (ContainerEntry container : siteContext.containers()) {
            PeerProgress.Progress progress = peer.all().get(container.ref());
            if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)
                    && (progress == null || !progress.there().whole()
                            || progress.late().stream().anyMatch(slot -> slot.since().isAfter(lately)))) {
                left.add(container.ref());
            }
        }
        return left;
    }

    private void markIfUnconfirmed(ContainerRef container) {
        if (!peer.all().containsKey(container)) {
            unconfirmed.add(container);
        }
    }

    /** Starts to send a bucket in the background, unless it is being sent. */
    void send(ContainerRef container) {
        if (!sending.add(container)) {
            return;
        }
        markIfUnconfirmed(container);
        threads.execute(() -> {
            try {
                bucketPermits.acquire();
                try {
                    if (sender.send(container)) {
                        unconfirmed.remove(container);
                        backfill.fetch(container, siteContext.clock().instant());
                        comparer.comparePointers(container);
                    }
                    problems.remove(container);
                } finally {
                    bucketPermits.release();
                }
            } catch (IOException | ObjectStoreException e) {
                problems.put(container, String.valueOf(e.getMessage()));
                markIfUnconfirmed(container);
                boolean _ = Waits.sleep(Intervals.RETRY);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                sending.remove(container);
            }
        });
    }

    /** Forgets the buckets that are deleted or no longer replicated. */
    void retainOnly(Set<ContainerRef> replicated) {
        sender.retainOnly(replicated);
        problems.keySet().retainAll(replicated);
        resendUpTo.keySet().retainAll(replicated);
    }

    /**
     * Stops the replication of a bucket. Once this returns, no change is sent, so no later delete reaches the replica.
     *
     * @param forGood whether patterns and policies can no longer select the bucket
     */
    void stop(ContainerRef container, boolean forGood) throws IOException, ObjectStoreException {
        var packs = new SharedPacks(siteContext);
        packs.unfollow(container);
        if (stream.isFollowed(container, Section.SINCE_FAILOVER_FOLLOWER)) {
            stream.removeFollower(container, Section.SINCE_FAILOVER_FOLLOWER);
        }
        sender.forget(container);
        lockBucket(container);
        try {
            // A send in flight may have seen the follower as dropped, and subscribed it again.
            packs.unfollow(container);
            sender.forget(container);
            problems.remove(container);
            unconfirmed.remove(container);
            if (forGood) {
                stream.retainReplica(container, ChangeSender.FOLLOWER);
            }
        } finally {
            sending.remove(container);
        }
    }

    /** Waits until the bucket is not being sent, and blocks further sends until it is removed from {@link #sending}. */
    private void lockBucket(ContainerRef container) throws IOException {
        while (!sending.add(container)) {
            if (!Waits.sleep(Intervals.POLL)) {
                throw new IOException("the appliance is shutting down");
            }
        }
    }

    /** Compares a bucket with its replica while nothing else sends it, and resends what differs. */
    VerificationReport.OfBucket compare(ContainerEntry container, boolean withReads)
            throws IOException, ObjectStoreException {
        lockBucket(container.ref());
        try {
            return comparer.compare(container.ref(), container.name().value(), withReads);
        } finally {
            sending.remove(container.ref());
        }
    }

    private boolean isOrdered(ContainerRef container) {
        return directory.findContainer(container).map(entry -> rules.current().isOrdered(entry.name())).orElse(true);
    }

    /** Discards the cached peer state of a bucket after a role change. */
    public void resetBucket(ContainerRef container) {
        resendUpTo.remove(container);
        sender.forget(container);
        backfill.checkContainer(container);
    }

    public Message.Bytes readForBackfill(Message.FetchLateBytes wanted) throws IOException, ObjectStoreException {
        return uploader.readForBackfill(wanted);
    }

    public long lateObjectCount() {
        return peer.all().values().stream().mapToLong(progress -> progress.there().late()).sum();
    }

    /** Returns a lower bound on the objects that have been late since before the given time. */
    public long countLateSince(Instant time) {
        return peer.all().values().stream().flatMap(progress -> progress.late().stream())
                .filter(slot -> slot.since().isBefore(time)).count();
    }

    /** Returns whether the peer has set aside all its divergent writes in the container. */
    public boolean hasPeerRolledBack(ContainerRef container) {
        PeerProgress.Progress known = peer.all().get(container);
        try {
            return known != null && known.there().position() <= Section.lastCommonPosition(known.there().epochs(),
                    stream.replicationState(container).epochs());
        } catch (ObjectStoreException _) {
            // The caller checks again later.
            return false;
        }
    }

    /** Returns why the last send of a bucket has failed. */
    public Optional<String> problem(ContainerRef container) {
        return Optional.ofNullable(problems.get(container));
    }

    /**
     * Returns a bucket's progress: at the secondary from its own state, and at the primary from the peer's last
     * response.
     */
    public Optional<BucketProgress> progress(ContainerRef container) throws ObjectStoreException {
        if (!stream.isWriting(container)) {
            var there = stream.replicationState(container);
            return Optional.of(new BucketProgress(there.whole(), 0, there.late(),
                    toLateObjects(stream.lateSlots(container, Optional.empty(), PAGE_SIZE))));
        }
        if (!stream.isFollowed(container, ChangeSender.FOLLOWER)) {
            return Optional.empty();
        }
        Optional<PeerProgress.Progress> known = Optional.ofNullable(peer.all().get(container));
        long since = directory.changeLog().read(ChangeSender.FOLLOWER, container,
                1) instanceof Feed.Changes<Change>(var next)
                && !next.isEmpty()
                        ? Math.max(0, siteContext.clock().millis() - next.getFirst().time().toEpochMilli())
                        : 0;
        return Optional.of(new BucketProgress(known.map(progress -> progress.there().whole()).orElse(false), since,
                known.map(progress -> progress.there().late()).orElse(0L),
                known.map(progress -> toLateObjects(progress.late())).orElse(List.of())));
    }

    private static List<LateObject> toLateObjects(List<LateSlot> late) {
        return late.stream().map(slot -> new LateObject(slot.key().value(), slot.slot().toString(), slot.reason(),
                slot.since())).toList();
    }

    @Override
    public void close() {
        uploader.close();
    }
}
