package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.PeerRootKeys;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.status.Coverage;
import io.spillway.replication.status.LateObject;
import io.spillway.replication.status.ReplicationRules;
import io.spillway.replication.status.VerificationReport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs on the primary, and streams accounts, buckets and their changes to the secondary. */
public final class Replicator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    /** An announcement that the peer did not fully accept is repeated at this interval. */
    private static final Duration REANNOUNCE_INTERVAL = Duration.ofSeconds(5);
    /** An object that has been late this long is stuck: a switchover may leave it behind, if that is accepted. */
    public static final Duration LATE_OBJECT_GRACE = Duration.ofSeconds(60);
    private static final int MAX_CONCURRENT_BUCKETS = Hardware.detect().poolSize(4, 16, 128);
    private static final int PAGE_SIZE = 1000;

    private final SiteContext siteContext;
    private final SealedSites sites;
    private final SiteDirectory directory;
    private final DirectoryStream stream;
    private final Link link;
    private final ObjectUploader uploader;
    private final SyncMeter meter;
    private final StoredRules rules;
    private final BandwidthLimit limit;
    private final PeerProgress peer;
    private final SectionSource sections;
    private final ChangeSender sender;
    private final BucketComparer comparer;
    private final Backfill backfill;
    private final SharedTargetSync targets;
    private final PeerLevel peerLevel;
    private final SettingsSync settings;
    private final AtomicBoolean sendsExemptions = new AtomicBoolean();
    private final ReplicatedBuckets replicatedBuckets;
    private boolean backfillChecked;
    private final Duration peerTimeout;
    private final ExecutorService threads;
    /** The semaphore is fair, so that buckets with a large backlog block no others. */
    private final Semaphore bucketPermits = new Semaphore(MAX_CONCURRENT_BUCKETS, /* fair= */ true);
    /** Buckets that are being sent. */
    private final Set<ContainerRef> sending = ConcurrentHashMap.newKeySet();
    /** Serializes announcements, so that a later one is never older. */
    private final Lock announceLock = new ReentrantLock();
    private final Map<ContainerRef, String> problems = new ConcurrentHashMap<>();
    /**
     * The buckets whose first send has not succeeded. Even if they have no pending changes, the peer may lack objects,
     * or have divergent writes to set aside.
     */
    private final Set<ContainerRef> unconfirmed = ConcurrentHashMap.newKeySet();
    /** For each bucket, the position that a reverted secondary has to reach again. */
    private final Map<ContainerRef, Long> resendUpTo = new ConcurrentHashMap<>();
    private volatile Map<String, String> pendingDeletions = Map.of();
    /**
     * The buckets that the peer could not create, with reasons that are more useful than the resulting send failures.
     */
    private volatile Map<ContainerRef, String> refused = Map.of();
    private volatile Optional<Coverage> coverage = Optional.empty();
    /** For each lagging bucket, the last time at which it was known to be fully replicated. */
    private Map<ContainerRef, Instant> laggingSince = new HashMap<>();
    private Instant lastRoundAt = Instant.EPOCH;
    private volatile @Nullable Announcement lastAnnouncement;
    private Instant announcedAt = Instant.EPOCH;
    private volatile boolean announcementIncomplete;

    public Replicator(SiteContext siteContext, Link link, PeerLevel peerLevel, ChangeReceiver receiver,
            SettingsSync settings, ChangeSender.Timeouts timeouts, ExecutorService threads) {
        this.siteContext = siteContext;
        this.threads = threads;
        this.sites = siteContext.sites();
        this.directory = siteContext.directory();
        this.stream = directory.stream();
        this.link = link;
        this.settings = settings;
        this.replicatedBuckets = new ReplicatedBuckets(siteContext, this::stopReplicating, this::isRefused);
        this.targets = new SharedTargetSync(siteContext.targets(), link);
        this.peerLevel = peerLevel;
        this.meter = new SyncMeter(siteContext.namespace(), directory);
        this.rules = new StoredRules(siteContext);
        this.limit = new BandwidthLimit(siteContext, rules);
        this.uploader = new ObjectUploader(directory, siteContext.reader(), link, timeouts.large(), meter, limit);
        this.peer = new PeerProgress(directory, link, targets);
        this.sections = new SectionSource(directory, this::isOrdered, targets, peer, peerLevel, uploader,
                new BlockedBuckets(directory, siteContext.clock(), timeouts.late()));
        this.sender = new ChangeSender(directory, uploader, link, timeouts, siteContext.clock(), peer, sections,
                targets, limit);
        this.comparer = new BucketComparer(directory, link, targets, peer, sender);
        this.backfill = new Backfill(siteContext, receiver, link, timeouts.late());
        this.peerTimeout = timeouts.silence();
    }

    public ReplicatedBuckets replicatedBuckets() {
        return replicatedBuckets;
    }

    public StoredRules rules() {
        return rules;
    }

    public BandwidthLimit limit() {
        return limit;
    }

    public BlockedBuckets blocked() {
        return sections.blocked();
    }

    public Message.Response sendShred(AccountName account) throws IOException {
        return targets.sendShred(account);
    }

    /** Records which targets the peer reads. */
    public void setPeerTargets(Map<String, String> there) throws IOException {
        targets.setPeerTargets(there);
    }

    /** Starts sending all pending changes, and returns the peer's recovery point, which excludes late objects. */
    public Instant runRound(Site site) throws IOException, ObjectStoreException {
        Instant now = siteContext.clock().instant();
        Announcement accounts = new Announcement(directory.registryPosition(), site.buckets(), site.epoch(),
                replicatedBuckets.selectionVersion(),
                targets.keysHash(), peerLevel.number(), site.strict(), rules.current());
        if (!accounts.equals(lastAnnouncement) || announcementIncomplete && announcedAt.plus(REANNOUNCE_INTERVAL)
                .isBefore(now)) {
            announcementIncomplete = !announceAccounts(site);
            // Read the keys' hash again, because the keys depend on the buckets just announced.
            lastAnnouncement = new Announcement(accounts.position(), accounts.patterns(), accounts.epoch(),
                    accounts.choices(),
                    targets.keysHash(), accounts.level(), accounts.strict(), accounts.rules());
            announcedAt = now;
        }
        settings.step(site);
        if (settings.owesExemptions() && sendsExemptions.compareAndSet(false, true)) {
            threads.execute(() -> migrateExemptions(site));
        }
        if (!backfillChecked) {
            replicatedBuckets.containers().forEach(container -> backfill.checkContainer(container.ref()));
            backfillChecked = true;
        }
        backfill.due(now).forEach(this::send);
        Map<ContainerRef, Instant> due = new HashMap<>();
        for (ContainerRef container : bucketsToSend()) {
            // During an initial sync the other site has the latest changes, but not all earlier objects.
            Instant there = Optional.ofNullable(peer.all().get(container))
                    .filter(progress -> progress.there().whole()).map(progress -> progress.there().complete())
                    .orElse(Instant.EPOCH);
            Instant since = laggingSince.getOrDefault(container, lastRoundAt);
            due.put(container, there.isAfter(since) ? there : since);
            send(container);
        }
        if (laggingSince.keySet().stream().anyMatch(bucket -> !due.containsKey(bucket) && isDeleted(bucket))) {
            // The peer deletes a bucket only once it is empty there, and the recovery point covers that deletion.
            announcementIncomplete = !announceAccounts(site);
        }
        laggingSince = due;
        meter.estimate(this::seeding);
        lastRoundAt = now;
        return due.values().stream().min(Comparator.naturalOrder()).orElse(now);
    }

    /** Forgets what the secondary has acknowledged, because it was reverted. For the thread that runs the rounds. */
    public void resendLost() throws ObjectStoreException {
        for (ContainerEntry container : replicatedBuckets.containers()) {
            if (!AnnouncedBuckets.isDamaged(stream, container)
                    && stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                resendUpTo.put(container.ref(), stream.replicationState(container.ref()).position());
                sender.forget(container.ref());
            }
        }
        lastAnnouncement = null;
        laggingSince = new HashMap<>();
        lastRoundAt = Instant.EPOCH;
    }

    private Set<ContainerRef> seeding() {
        Set<ContainerRef> seeding = new HashSet<>(laggingSince.keySet());
        peer.all().forEach((container, progress) -> {
            if (progress.there().whole()) {
                seeding.remove(container);
            }
        });
        return seeding;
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
        return laggingSince.isEmpty() && !announcementIncomplete && !settings.isSending();
    }

    /** Returns the buckets with pending changes, an unfinished initial sync, or no successful send yet. */
    private Set<ContainerRef> bucketsToSend() throws ObjectStoreException {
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

    private boolean isDeleted(ContainerRef container) {
        return directory.findContainer(container).filter(entry -> entry.state() != ContainerEntry.State.DRAINING)
                .isEmpty();
    }

    /**
     * Unsubscribes the peer from deleted buckets that it has removed too.
     *
     * @param announced buckets that were announced as existing; the response says nothing about one deleted since
     */
    private void unfollowDeleted(Set<ContainerRef> announced, Set<String> pendingDeletions)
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

    private void markIfUnconfirmed(ContainerRef container) {
        if (!peer.all().containsKey(container)) {
            unconfirmed.add(container);
        }
    }

    private void send(ContainerRef container) {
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

    /** Clients wait during a switchover, so it starts only when just the latest changes remain to be sent. */
    public boolean isReadyForSwitchover(Instant complete) throws ObjectStoreException {
        return !settings.isSending() && !settings.owesExemptions()
                && blocked().describe(Duration.ZERO).isEmpty()
                && complete.plus(peerTimeout).isAfter(siteContext.clock().instant())
                && unsyncedBuckets(Instant.MIN).stream()
                        .allMatch(container -> Optional.ofNullable(peer.all().get(container))
                                .filter(progress -> progress.there().whole()).isPresent());
    }

    /** @param lately objects that have been late since before this time do not count */
    private Set<ContainerRef> unsyncedBuckets(Instant lately) throws ObjectStoreException {
        Set<ContainerRef> left = changedBuckets();
        for (ContainerEntry container : replicatedBuckets.containers()) {
            PeerProgress.Progress progress = peer.all().get(container.ref());
            if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)
                    && (progress == null || !progress.there().whole()
                            || progress.late().stream().anyMatch(slot -> slot.since().isAfter(lately)))) {
                left.add(container.ref());
            }
        }
        return left;
    }

    /**
     * Stops writes to the replicated buckets, and sends their remaining changes.
     *
     * @param acceptsLate whether objects that have been late for long may stay behind
     */
    public void drainForSwitchover(Site site, Instant end, boolean acceptsLate)
            throws IOException, ObjectStoreException {
        limit.setSwitchover(true);
        boolean _ = announceAccounts(site);
        for (ContainerEntry container : replicatedBuckets.containers()) {
            if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                stream.stopWriting(container.ref());
            }
        }
        Supplier<Instant> lately = () -> acceptsLate
                ? siteContext.clock().instant().minus(LATE_OBJECT_GRACE)
                : Instant.MIN;
        Set<ContainerRef> left = unsyncedBuckets(lately.get());
        while (!left.isEmpty() || settings.isSending()) {
            if (siteContext.clock().instant().isAfter(end)) {
                throw new IOException("the other site did not get everything in time");
            }
            left.forEach(this::send);
            settings.step(site);
            if (!Waits.sleep(Intervals.POLL)) {
                throw new IOException("the appliance is shutting down");
            }
            left = unsyncedBuckets(lately.get());
        }
    }

    /**
     * Identifies the last announcement of accounts and buckets.
     *
     * @param choices the counter of selection changes
     * @param keys the hash of the target keys
     * @param level the peer's format level; what it stores of an announcement depends on it
     */
    private record Announcement(long position, List<String> patterns, long epoch, int choices, int keys, int level,
            List<String> strict, ReplicationRules rules) {}

    /** Returns whether the peer could not create a bucket, for example because its name is taken there. */
    public boolean isRefused(ContainerRef container) {
        return refused.containsKey(container);
    }

    public List<String> refusedNames() {
        return refused.keySet().stream().flatMap(container -> directory.findContainer(container).stream())
                .map(container -> container.name().value()).sorted().toList();
    }

    /** Returns whether a bucket is selected for replication and the peer has not refused it. */
    public boolean willReplicate(Site site, ContainerEntry container) throws ObjectStoreException {
        return site.role() == Role.WRITES && replicatedBuckets.isReplicated(site, container)
                && !isRefused(container.ref());
    }

    /** Returns the coverage of the last announcement in this session. */
    public Optional<Coverage> coverage() {
        return coverage.map(known -> known.withRefused(refusedNames()));
    }

    /** Announces the selected buckets between two rounds, and compares the settings. */
    public void announce(Site site) throws IOException, ObjectStoreException {
        if (!announceAccounts(site) || !sites.find().map(Site::buckets).equals(Optional.of(site.buckets()))) {
            // A round repeats it: the refusal may pass, or the selection was outdated.
            announcementIncomplete = true;
        }
    }

    /** Announces accounts and buckets, and returns whether none was refused or damaged. */
    private boolean announceAccounts(Site site) throws IOException, ObjectStoreException {
        announceLock.lock();
        try {
            return announceLocked(site);
        } finally {
            announceLock.unlock();
        }
    }

    private boolean announceLocked(Site site) throws IOException, ObjectStoreException {
        // Read the position first, so that the announced state is at least as new.
        Message.AccountsVersion as = new Message.AccountsVersion(site.epoch(), directory.registryPosition());
        AnnouncedBuckets listed = AnnouncedBuckets.collect(siteContext, replicatedBuckets, site);
        List<ContainerEntry> sent = listed.sent();
        List<ContainerRef> others = listed.others();
        Set<AccountName> there = listed.accounts();
        var rootKeys = new PeerRootKeys(siteContext);
        // Keys, holds and functions are there before the buckets that they guard.
        settings.compare(site);
        Response answer = link.send(new Message.Accounts(as, sent, others, site.buckets(), site.strict(),
                targets.keysOf(there), Optional.of(listed.coverage()), rootKeys.own(), rules.toAnnounce()));
        if (!(answer instanceof Message.AccountsApplied(var troubles, var kept, var copied, var rootKey))) {
            throw new IOException(answer instanceof Message.Failed(String reason)
                    ? reason
                    : "the other site answered " + answer);
        }
        rootKeys.remember(rootKey);
        if (!sent.stream().map(ContainerEntry::ref).allMatch(peer.all()::containsKey)) {
            // A pause needs its bucket, and has to precede the lifecycle rules.
            settings.compare(site);
        }
        for (ContainerEntry container : sent) {
            // Subscribe only after the announcement, or a failover could miss the writes of a bucket that the peer does
            // not know. A deleted bucket is already unsubscribed, and would block a switchover.
            if (isDeleted(container.ref()) || stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                continue;
            }
            if (troubles.containsKey(container.name().value())) {
                replicatedBuckets.markRefused(container);
            } else {
                replicatedBuckets.follow(container);
            }
        }
        replicatedBuckets.setRetainedAtPeer(copied, kept);
        Set<ContainerRef> announced = new HashSet<>(others);
        sent.forEach(container -> announced.add(container.ref()));
        unfollowDeleted(announced, troubles.keySet());
        Map<String, String> ofGone = new TreeMap<>(troubles);
        sent.forEach(container -> ofGone.remove(container.name().value()));
        pendingDeletions = ofGone;
        Set<ContainerRef> known = new HashSet<>();
        Map<ContainerRef, String> notMade = new HashMap<>();
        for (ContainerEntry container : sent) {
            known.add(container.ref());
            Optional.ofNullable(troubles.get(container.name().value()))
                    .ifPresent(trouble -> notMade.put(container.ref(), trouble));
        }
        refused = notMade;
        coverage = Optional.of(listed.coverage());
        sender.retainOnly(known);
        problems.keySet().retainAll(known);
        resendUpTo.keySet().retainAll(known);
        for (ContainerEntry container : sent) {
            if (!notMade.containsKey(container.ref()) && !peer.all().containsKey(container.ref())) {
                send(container.ref());
            }
        }
        return listed.readable() && troubles.isEmpty();
    }

    /** Implements {@link ReplicatedBuckets.ReplicationStopper}. */
    private void stopReplicating(ContainerRef container, boolean forGood) throws IOException, ObjectStoreException {
        if (peer.all().containsKey(container)) {
            replicatedBuckets.addRetainedAtPeer(container);
        }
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

    /** Compares each bucket with the peer's, range by range, and repairs the differences. */
    public VerificationReport verify(Site site) throws IOException {
        limit.beginVerification();
        try {
            return compareAll(site);
        } finally {
            limit.endVerification();
        }
    }

    private VerificationReport compareAll(Site site) throws IOException {
        List<VerificationReport.OfBucket> buckets = new ArrayList<>();
        try {
            announce(site);
            for (ContainerEntry container : replicatedBuckets.containers()) {
                if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                    lockBucket(container.ref());
                    try {
                        buckets.add(
                                comparer.compare(container.ref(), container.name().value(), settings.owesExemptions()));
                    } finally {
                        sending.remove(container.ref());
                    }
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return new VerificationReport(siteContext.clock().instant(), site.name(), buckets,
                Stream.concat(pendingDeletions.keySet().stream(), refusedNames().stream()).toList());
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

    /** Buckets that are deleted here and not at the other site yet, and why. */
    public Map<String, String> pendingDeletions() {
        return pendingDeletions;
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

    /** Returns why a bucket's replication is stalled, for the operator. */
    public Optional<String> problem(ContainerRef container) {
        return Optional.ofNullable(refused.get(container)).or(() -> Optional.ofNullable(problems.get(container)));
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
