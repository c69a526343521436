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
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.engine.DirectoryStream;
import io.spillway.cluster.directory.engine.SiteDirectory;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Answered;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.status.LateObject;
import io.spillway.replication.status.MissingBuckets;
import io.spillway.replication.status.VerificationReport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs on the primary, and streams accounts, buckets and their changes to the secondary. */
public final class Replicator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    /** An announcement that the peer did not fully accept is repeated at this interval. */
    private static final Duration MENDING = Duration.ofSeconds(5);
    /** An object that has been late this long no longer blocks a switchover. */
    private static final Duration HOPELESS = Duration.ofSeconds(60);
    private static final int BUCKETS_AT_ONCE = Hardware.here().scale(4, 16, 128);
    private static final int PAGE = 1000;

    private final SiteContext members;
    private final SealedSites sites;
    private final SiteDirectory directory;
    private final DirectoryStream stream;
    private final Link link;
    private final ObjectUploader transfers;
    private final SyncMeter meter;
    private final ChangeSender sender;
    private final Backfill retrieval;
    private final SharedTargetSync targets;
    private final FunctionSync functions;
    private final SettingsSync settings;
    private final AtomicBoolean sendsExemptions = new AtomicBoolean();
    private final ReplicatedBuckets chosen;
    private boolean looked;
    private final Duration silence;
    private final ExecutorService threads;
    /** The semaphore is fair, so that buckets with a large backlog block no others. */
    private final Semaphore bucketPlaces = new Semaphore(BUCKETS_AT_ONCE, /* fair= */ true);
    /** Buckets that are being sent. */
    private final Set<ContainerRef> sending = ConcurrentHashMap.newKeySet();
    /** Serializes announcements, so that a later one is never older. */
    private final Lock telling = new ReentrantLock();
    private final Map<ContainerRef, String> problems = new ConcurrentHashMap<>();
    /** The buckets whose state at the peer is unknown, because the request for it failed. */
    private final Set<ContainerRef> unheard = ConcurrentHashMap.newKeySet();
    /** For each bucket, the position that a reverted secondary has to reach again. */
    private final Map<ContainerRef, Long> owed = new ConcurrentHashMap<>();
    private volatile Map<String, String> stillThere = Map.of();
    /**
     * The buckets that the peer could not create, with reasons that are more useful than the resulting send failures.
     */
    private volatile Map<ContainerRef, String> refused = Map.of();
    private volatile List<String> damaged = List.of();
    /** For each lagging bucket, the last time at which it was known to be fully replicated. */
    private Map<ContainerRef, Instant> behind = new HashMap<>();
    private Instant lastLook = Instant.EPOCH;
    private List<String> strict = List.of();
    private volatile @Nullable Told told;
    private volatile int levelThere;
    private Instant toldAt = Instant.EPOCH;
    private volatile boolean troubled;

    public Replicator(SiteContext members, Link link, ChangeReceiver receiver, SettingsSync settings,
            ChangeSender.Timeouts timeouts,
            ExecutorService threads) {
        this.members = members;
        this.threads = threads;
        this.sites = members.sites();
        this.directory = members.directory();
        this.stream = directory.stream();
        this.link = link;
        this.settings = settings;
        this.chosen = new ReplicatedBuckets(members, this::end, this::isRefused);
        this.targets = new SharedTargetSync(members.targets(), link);
        this.functions = new FunctionSync(members.functions(), link);
        this.meter = new SyncMeter(members.namespace(), directory);
        this.transfers = new ObjectUploader(directory, members.reader(), link, timeouts.large(), meter);
        this.sender = new ChangeSender(directory, transfers, link, timeouts, members.clock(), this::isStrict, targets);
        this.retrieval = new Backfill(members, receiver, link, timeouts.late());
        this.silence = timeouts.silence();
    }

    public ReplicatedBuckets chosen() {
        return chosen;
    }

    public void sendKeys() throws IOException {
        targets.tellKeys();
    }

    /** Records which targets the peer reads. */
    public void readable(Map<String, String> there) throws IOException {
        targets.readable(there);
    }

    public void levelThere(int level) {
        levelThere = level;
        sender.levelThere(level);
        settings.levelThere(level);
        targets.levelThere(level);
    }

    /** Whether this site has IAM data that the standby's format level cannot store. */
    public boolean withholdsIdentities() {
        return told != null && levelThere < FormatLevel.V24.number()
                && members.identities().revisions().keySet().stream().anyMatch(members.namespace()::contains);
    }

    /** Starts sending all pending changes, and returns the peer's recovery point, which excludes late objects. */
    public Instant round(Site site) throws IOException, ObjectStoreException {
        if (!site.strict().equals(strict)) {
            strict = site.strict();
            told = null;
        }
        Instant now = members.clock().instant();
        Told accounts = new Told(directory.registryPosition(), site.buckets(), site.epoch(), chosen.choices(),
                targets.mark(), levelThere);
        if (!accounts.equals(told) || isTroubled() && toldAt.plus(MENDING).isBefore(now)) {
            troubled = !tellAccounts(site);
            // Read the keys' hash again, because the keys depend on the buckets just announced.
            told = new Told(accounts.position(), accounts.patterns(), accounts.epoch(), accounts.choices(),
                    targets.mark(), accounts.level());
            toldAt = now;
        }
        settings.step(site);
        if (settings.owesExemptions() && sendsExemptions.compareAndSet(false, true)) {
            threads.execute(() -> sendExemptions(site));
        }
        functions.step();
        if (!looked) {
            chosen.containers().forEach(container -> retrieval.look(container.ref()));
            looked = true;
        }
        retrieval.due(now).forEach(this::send);
        Map<ContainerRef, Instant> due = new HashMap<>();
        // A bucket that was just announced has no pending changes, and the other site has not yet said what it lacks.
        sending.stream().filter(container -> !sender.progress().containsKey(container))
                .forEach(container -> due.put(container, behind.getOrDefault(container, lastLook)));
        for (ContainerRef container : due()) {
            // During an initial sync the other site has the latest changes, but not all earlier objects.
            Instant there = Optional.ofNullable(sender.progress().get(container))
                    .filter(progress -> progress.there().whole()).map(progress -> progress.there().complete())
                    .orElse(Instant.EPOCH);
            Instant since = behind.getOrDefault(container, lastLook);
            due.put(container, there.isAfter(since) ? there : since);
            send(container);
        }
        behind = due;
        meter.estimate(this::seeding);
        lastLook = now;
        return due.values().stream().min(Comparator.naturalOrder()).orElse(now);
    }

    /** Forgets what the secondary has acknowledged, because it was reverted. For the thread that runs the rounds. */
    public void resendLost() throws ObjectStoreException {
        for (ContainerEntry container : chosen.containers()) {
            if (!isDamaged(container) && stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                owed.put(container.ref(), stream.standing(container.ref()).position());
                sender.forget(container.ref());
            }
        }
        told = null;
        behind = new HashMap<>();
        lastLook = Instant.EPOCH;
    }

    private Set<ContainerRef> seeding() {
        Set<ContainerRef> seeding = new HashSet<>(behind.keySet());
        sender.progress().forEach((container, progress) -> {
            if (progress.there().whole()) {
                seeding.remove(container);
            }
        });
        return seeding;
    }

    /** Sends the missing exemptions by running a verification, which resends what differs. */
    private void sendExemptions(Site site) {
        try {
            var _ = verify(site);
            settings.sentExemptions();
        } catch (IOException | ObjectStoreException e) {
            LOG.warn("The secondary still lacks exemptions of older objects; retrying: {}", e.getMessage());
            boolean _ = Waits.sleep(HOPELESS);
        } finally {
            sendsExemptions.set(false);
        }
    }

    /** Whether the last round found nothing to send, so that there is nothing to do until something changes. */
    public boolean isQuiet() {
        return behind.isEmpty() && !isTroubled() && !functions.isSending() && !settings.isSending();
    }

    private boolean isTroubled() {
        return troubled || functions.problem().isPresent();
    }

    /** Whether functions are deployed here, and the standby's format level is too low to receive them. */
    public boolean withholdsFunctions() {
        return told != null && levelThere < FormatLevel.V24.number()
                && members.functions().names("").stream().anyMatch(name -> name.contains("/current/"));
    }

    /** Why the standby lacks functions of this site. */
    public Optional<String> functionProblem() {
        return told != null && levelThere < FormatLevel.V24.number()
                && members.functions().names("").stream().anyMatch(members.namespace()::contains)
                        ? Optional.of("upgrade the standby and run there: spillway cluster upgrade finish")
                        : functions.problem();
    }

    /** Returns the buckets with pending changes or an unfinished initial sync. */
    private Set<ContainerRef> due() throws ObjectStoreException {
        Set<ContainerRef> due = changed();
        unheard.removeIf(container -> sender.progress().containsKey(container) || isDeleted(container));
        due.addAll(unheard);
        sender.progress().forEach((container, progress) -> {
            if (!progress.isWhole() && !isDeleted(container)) {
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
    private void leaveDeleted(Set<ContainerRef> announced, Set<String> stillThere) throws ObjectStoreException {
        for (ContainerRef container : changed()) {
            if (!announced.contains(container) && isDeleted(container) && directory.findContainer(container)
                    .filter(entry -> stillThere.contains(entry.name().value())).isEmpty()) {
                stream.leave(container, ChangeSender.FOLLOWER);
                stream.leave(container, Section.SINCE_CHOSEN);
                sender.forget(container);
            }
        }
    }

    /** Returns all buckets with unreplicated changes, since the recovery point depends on every one. */
    private Set<ContainerRef> changed() throws ObjectStoreException {
        Set<ContainerRef> changed = new HashSet<>();
        List<ContainerRef> page = directory.changeLog().pending(ChangeSender.FOLLOWER, Optional.empty(), PAGE);
        while (!page.isEmpty()) {
            changed.addAll(page);
            page = directory.changeLog().pending(ChangeSender.FOLLOWER, Optional.of(page.getLast()), PAGE);
        }
        changed.removeIf(members::isForeign);
        owed.entrySet().removeIf(debt -> Optional.ofNullable(sender.progress().get(debt.getKey()))
                .filter(progress -> progress.there().position() >= debt.getValue()).isPresent());
        changed.addAll(owed.keySet());
        return changed;
    }

    private void send(ContainerRef container) {
        if (!sending.add(container)) {
            return;
        }
        threads.execute(() -> {
            try {
                bucketPlaces.acquire();
                try {
                    if (sender.send(container)) {
                        retrieval.fetch(container, members.clock().instant());
                        sender.comparePointers(container);
                    }
                    problems.remove(container);
                } finally {
                    bucketPlaces.release();
                }
            } catch (IOException | ObjectStoreException e) {
                problems.put(container, String.valueOf(e.getMessage()));
                unheard.add(container);
                boolean _ = Waits.sleep(Intervals.RETRY);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                sending.remove(container);
            }
        });
    }

    /** Clients wait during a switchover, so it starts only when just the latest changes remain to be sent. */
    public boolean isReady(Instant complete) throws ObjectStoreException {
        return !functions.isSending() && !settings.isSending() && !settings.owesExemptions()
                && complete.plus(silence).isAfter(members.clock().instant())
                && unsettled().stream()
                        .allMatch(container -> Optional.ofNullable(sender.progress().get(container))
                                .filter(progress -> progress.there().whole()).isPresent());
    }

    /** Returns the buckets with data that can still be sent. Objects that have been late for long do not count. */
    private Set<ContainerRef> unsettled() throws ObjectStoreException {
        Instant lately = members.clock().instant().minus(HOPELESS);
        Set<ContainerRef> left = changed();
        for (ContainerEntry container : chosen.containers()) {
            ChangeSender.Progress progress = sender.progress().get(container.ref());
            if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)
                    && (progress == null || !progress.there().whole()
                            || progress.late().stream().anyMatch(slot -> slot.since().isAfter(lately)))) {
                left.add(container.ref());
            }
        }
        return left;
    }

    /** Stops writes to the replicated buckets, and sends their remaining changes. */
    public void sendRest(Site site, Instant end) throws IOException, ObjectStoreException {
        boolean _ = tellAccounts(site);
        for (ContainerEntry container : chosen.containers()) {
            if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                stream.stopWriting(container.ref());
            }
        }
        Set<ContainerRef> left = unsettled();
        while (!left.isEmpty() || functions.isSending() || settings.isSending()) {
            if (members.clock().instant().isAfter(end)) {
                throw new IOException("the other site did not get everything in time");
            }
            left.forEach(this::send);
            settings.step(site);
            functions.step();
            if (!Waits.sleep(Intervals.PAUSE)) {
                throw new IOException("the appliance is shutting down");
            }
            left = unsettled();
        }
    }

    /**
     * Identifies the last announcement of accounts and buckets.
     *
     * @param choices the counter of selection changes
     * @param keys the hash of the target keys
     * @param level the peer's format level; it stores IAM entities only from level 24
     */
    private record Told(long position, List<String> patterns, long epoch, int choices, int keys, int level) {}

    /** Returns whether the peer could not create a bucket, for example because its name is taken there. */
    public boolean isRefused(ContainerRef container) {
        return refused.containsKey(container);
    }

    public List<String> refusedNames() {
        return refused.keySet().stream().flatMap(container -> directory.findContainer(container).stream())
                .map(container -> container.name().value()).sorted().toList();
    }

    /** Returns whether a bucket is selected for replication and the peer has not refused it. */
    public boolean isComing(Site site, ContainerEntry container) throws ObjectStoreException {
        return site.role() == Role.WRITES && chosen.isSent(site, container) && !isRefused(container.ref());
    }

    /** Returns the selected buckets that were refused or damaged at the last announcement. */
    public MissingBuckets missing() {
        return new MissingBuckets(refusedNames(), damaged);
    }

    /** Announces the selected buckets between two rounds, and compares the settings. */
    public void announce(Site site) throws IOException, ObjectStoreException {
        if (!tellAccounts(site) || !sites.find().map(Site::buckets).equals(Optional.of(site.buckets()))) {
            // A round repeats it: the refusal may pass, or the selection was outdated.
            troubled = true;
        }
    }

    /** Announces accounts and buckets, and returns whether none was refused or damaged. */
    private boolean tellAccounts(Site site) throws IOException, ObjectStoreException {
        telling.lock();
        try {
            return tell(site);
        } finally {
            telling.unlock();
        }
    }

    private boolean tell(Site site) throws IOException, ObjectStoreException {
        // Read the position first, so that the announced state is at least as new.
        Message.Age as = new Message.Age(site.epoch(), directory.registryPosition());
        List<ContainerEntry> sent = new ArrayList<>();
        List<ContainerRef> others = new ArrayList<>();
        List<ContainerEntry> unreadable = new ArrayList<>();
        Set<AccountName> there = new HashSet<>();
        Map<String, Map<Limit, Long>> limits = new TreeMap<>();
        for (AccountName account : members.accounts()) {
            limits.put(account.value(), directory.ownLimits(account));
            for (ContainerEntry container : directory.containersOf(account)) {
                // A bucket received from the peer is replicated back until an operator changes the selection.
                if (isDamaged(container)) {
                    // The other site keeps its copy, and the remaining buckets are not held up.
                    others.add(container.ref());
                    there.add(account);
                    unreadable.add(container);
                } else if (chosen.isSent(site, container)) {
                    sent.add(container);
                    there.add(account);
                } else {
                    others.add(container.ref());
                    if (chosen.keepsCopy(container) || chosen.isCopied(container.ref())) {
                        there.add(account);
                    }
                }
            }
        }
        Predicate<AccountName> shared = account -> there.contains(account)
                || (members.namespace().contains(account) && directory.containersOf(account).isEmpty());
        // Below format level 25, accounts travel with the buckets, and only those that the secondary needs.
        boolean bucketsOnly = settings.isActive();
        // Keys, holds and functions are there before the buckets that they guard.
        settings.compare(site);
        Answered answer = link.say(new Message.Accounts(as, bucketsOnly ? List.of() : members.keys().share(shared),
                bucketsOnly ? Map.of() : limits, sent, others,
                site.buckets(), site.strict(), targets.keysOf(there),
                bucketsOnly ? Optional.empty() : members.identities().share(shared),
                Optional.of(true).filter(_ -> bucketsOnly)));
        if (!(answer instanceof Message.Adopted(Map<String, String> troubles, List<String> kept, List<ContainerRef> copied))) {
            throw new IOException(answer instanceof Message.Failed(String reason)
                    ? reason
                    : "the other site answered " + answer);
        }
        if (!sent.stream().map(ContainerEntry::ref).allMatch(sender.progress()::containsKey)) {
            // A pause needs its bucket, and has to precede the lifecycle rules.
            settings.compare(site);
        }
        if (bucketsOnly) {
            functions.end();
        } else if (levelThere >= FormatLevel.V24.number() && directory.levels().current().isAtLeast(FormatLevel.V24)) {
            functions.begin(as, shared);
        }
        for (ContainerEntry container : sent) {
            // Subscribe only after the announcement, or a failover could miss the writes of a bucket that the peer does
            // not know. A deleted bucket is already unsubscribed, and would block a switchover.
            if (isDeleted(container.ref()) || stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                continue;
            }
            if (troubles.containsKey(container.name().value())) {
                chosen.markRefused(container);
            } else {
                chosen.follow(container);
            }
        }
        chosen.hearOfCopies(copied, kept);
        Set<ContainerRef> announced = new HashSet<>(others);
        sent.forEach(container -> announced.add(container.ref()));
        leaveDeleted(announced, troubles.keySet());
        Map<String, String> ofGone = new TreeMap<>(troubles);
        sent.forEach(container -> ofGone.remove(container.name().value()));
        stillThere = ofGone;
        Set<ContainerRef> known = new HashSet<>();
        Map<ContainerRef, String> notMade = new HashMap<>();
        for (ContainerEntry container : sent) {
            known.add(container.ref());
            Optional.ofNullable(troubles.get(container.name().value()))
                    .ifPresent(trouble -> notMade.put(container.ref(), trouble));
        }
        refused = notMade;
        damaged = unreadable.stream().filter(container -> members.isChosen(site, site.buckets(), container))
                .map(container -> container.name().value()).toList();
        sender.keepOnly(known);
        problems.keySet().retainAll(known);
        owed.keySet().retainAll(known);
        for (ContainerEntry container : sent) {
            if (!notMade.containsKey(container.ref()) && !sender.progress().containsKey(container.ref())) {
                send(container.ref());
            }
        }
        return unreadable.isEmpty() && troubles.isEmpty();
    }

    private boolean isDamaged(ContainerEntry container) throws ObjectStoreException {
        try {
            boolean _ = stream.isWriting(container.ref());
            return false;
        } catch (ObjectStoreException.Damaged _) {
            return true;
        }
    }

    /** Implements {@link ReplicatedBuckets.Ends}. */
    private void end(ContainerRef container, boolean forGood) throws IOException, ObjectStoreException {
        if (sender.progress().containsKey(container)) {
            chosen.hearOfCopy(container);
        }
        leave(container, ChangeSender.FOLLOWER);
        leave(container, Section.SINCE_CHOSEN);
        sender.forget(container);
        awaitTurn(container);
        try {
            // A send in flight may have seen the follower as dropped, and subscribed it again.
            leave(container, ChangeSender.FOLLOWER);
            sender.forget(container);
            problems.remove(container);
            unheard.remove(container);
            if (forGood) {
                stream.keepCopy(container, ChangeSender.FOLLOWER);
            }
        } finally {
            sending.remove(container);
        }
    }

    private void leave(ContainerRef container, String follower) throws ObjectStoreException {
        if (stream.isFollowed(container, follower)) {
            stream.leave(container, follower);
        }
    }

    /** Waits until the bucket is not being sent, and blocks further sends until it is removed from {@link #sending}. */
    private void awaitTurn(ContainerRef container) throws IOException {
        while (!sending.add(container)) {
            if (!Waits.sleep(Intervals.PAUSE)) {
                throw new IOException("the appliance is shutting down");
            }
        }
    }

    /** Compares each bucket with the peer's, range by range, and repairs the differences. */
    public VerificationReport verify(Site site) throws IOException {
        List<VerificationReport.OfBucket> buckets = new ArrayList<>();
        try {
            announce(site);
            for (ContainerEntry container : chosen.containers()) {
                if (stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                    awaitTurn(container.ref());
                    try {
                        buckets.add(
                                sender.compare(container.ref(), container.name().value(), settings.owesExemptions()));
                    } finally {
                        sending.remove(container.ref());
                    }
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return new VerificationReport(members.clock().instant(), site.name(), buckets,
                Stream.concat(stillThere.keySet().stream(), refusedNames().stream()).toList());
    }

    private boolean isStrict(ContainerRef container) {
        return sites.find()
                .flatMap(site -> directory.findContainer(container).filter(entry -> site.isStrict(entry.name())
                        || members.choice().isStrict(site.name(), entry.account(), entry.name())))
                .isPresent();
    }

    /** Discards the cached peer state of a bucket after a role change. */
    public void forget(ContainerRef container) {
        owed.remove(container);
        sender.forget(container);
        retrieval.look(container);
    }

    public Message.Bytes lend(Message.LendBytes wanted) throws IOException, ObjectStoreException {
        return transfers.lend(wanted);
    }

    public long late() {
        return sender.progress().values().stream().mapToLong(progress -> progress.there().late()).sum();
    }

    /** Returns a lower bound on the objects that have been late since before the given time. */
    public long lateSince(Instant time) {
        return sender.progress().values().stream().flatMap(progress -> progress.late().stream())
                .filter(slot -> slot.since().isBefore(time)).count();
    }

    /** Buckets that are deleted here and not at the other site yet, and why. */
    public Map<String, String> stillThere() {
        return stillThere;
    }

    /** Returns whether the peer has set aside all its divergent writes in the container. */
    public boolean hasGoneBack(ContainerRef container) {
        ChangeSender.Progress known = sender.progress().get(container);
        try {
            return known != null && known.there().position() <= Section.common(known.there().epochs(),
                    stream.standing(container).epochs());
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
            var there = stream.standing(container);
            return Optional.of(new BucketProgress(there.whole(), 0, there.late(),
                    objects(stream.late(container, Optional.empty(), PAGE))));
        }
        if (!stream.isFollowed(container, ChangeSender.FOLLOWER)) {
            return Optional.empty();
        }
        Optional<ChangeSender.Progress> known = Optional.ofNullable(sender.progress().get(container));
        long since = directory.changeLog().read(ChangeSender.FOLLOWER, container,
                1) instanceof Feed.Changes<Change>(var next)
                && !next.isEmpty()
                        ? Math.max(0, members.clock().millis() - next.getFirst().time().toEpochMilli())
                        : 0;
        return Optional.of(new BucketProgress(known.map(progress -> progress.there().whole()).orElse(false), since,
                known.map(progress -> progress.there().late()).orElse(0L),
                known.map(progress -> objects(progress.late())).orElse(List.of())));
    }

    private static List<LateObject> objects(List<LateSlot> late) {
        return late.stream().map(slot -> new LateObject(slot.key().value(), slot.slot().toString(), slot.reason(),
                slot.since())).toList();
    }

    /** Unpairs the buckets: replicas become writable, and no change log is retained for the peer. */
    public void part() {
        for (ContainerEntry container : chosen.containers()) {
            try {
                if (!stream.isWriting(container.ref())) {
                    stream.startWriting(container.ref(), 0, Optional.empty());
                }
                stream.leave(container.ref(), ChangeSender.FOLLOWER);
                stream.endCopy(container.ref(), ChangeSender.FOLLOWER);
                stream.leave(container.ref(), Section.SINCE_CHOSEN);
            } catch (ObjectStoreException e) {
                LOG.warn("bucket {} could not be detached from the other site", container.name(), e);
            }
        }
    }

    @Override
    public void close() {
        transfers.close();
    }
}
