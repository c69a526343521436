package io.spillway.tiering.status;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener.LostObject;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.cluster.directory.rebuild.RestoreLosses;
import io.spillway.keys.AccountKeys;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.engine.TieringPorts;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Counts the objects in each target and the backlog of moves, from the journal. Counting runs throttled in the
 * background; callers get the previous result meanwhile.
 */
public final class TierStatistics {
    private static final Logger LOG = LoggerFactory.getLogger(TierStatistics.class);
    private static final int CONTAINER_PAGE_SIZE = 100;
    private static final int COHORT_PAGE_SIZE = 2000;

    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FIRST_COUNT_TIMEOUT = Duration.ofSeconds(10);
    /** A count is cached for this multiple of its duration, and at least for {@link #MIN_TTL}. */
    private static final int TTL_FACTOR = 100;
    private static final Duration MIN_TTL = Duration.ofSeconds(2);
    /** Sampling runs unasked, so it may take only a thousandth of the time. */
    private static final int SAMPLING_TTL_FACTOR = 1000;
    private static final Duration THROTTLE_AFTER = Duration.ofSeconds(1);

    private final Candidates candidates;
    private final Transitions transitions;
    private final RemoteObjects remote;
    private final History history;
    private final Expiry expiry;
    private final ContainerBackups backups;
    private final AccountKeys keys;
    private final LostObjectSources lost;
    private final Clock clock;
    private @Nullable Count latest;
    private OptionalLong firstCountDeadline = OptionalLong.empty();
    /** A count made for a plan is not reused for the status, because moves follow the plan. */
    private boolean countedForPlan;
    private @Nullable CompletableFuture<Void> running;

    /**
     * Where to learn which objects are lost.
     *
     * @param list what a restore wrote of them; there is none on a node that was never restored
     */
    public record LostObjectSources(RestoreLosses list, ContainerEntries containers, LocalChunks chunks) {}

    public TierStatistics(TieringPorts.Directory directory, AccountKeys keys,
            LostObjectSources lost, Clock clock) {
        this.backups = directory.backups();
        this.keys = keys;
        this.lost = lost;
        this.candidates = directory.candidates();
        this.transitions = directory.transitions();
        this.remote = directory.objects();
        this.history = directory.history();
        this.expiry = directory.expiry();
        this.clock = clock;
    }

    /**
     * A snapshot of the tier's statistics.
     *
     * @param at when counting began
     * @param targets by target or pair; pending recalls are under {@link MeteredTransitions#RECALLS_KEY}
     * @param buckets each bucket's bytes that exist only in a target, omitting zeros
     * @param lostObjects objects lost with a former node, and not since rewritten or deleted
     */
    public record Count(Instant at, Duration took, Map<String, TargetTotals> targets,
            Map<ContainerName, Map<String, Long>> buckets, Map<Share, TargetTotals> shares, long lostObjects,
            Map<ContainerName, Long> lostBytesByBucket) {
        public long lostBytes() {
            return lostBytesByBucket.values().stream().mapToLong(Long::longValue).sum();
        }

        public long lostBytes(NamespaceName namespace) {
            return lostBytesByBucket.entrySet().stream().filter(lost -> lost.getKey().namespace().equals(namespace))
                    .mapToLong(Map.Entry::getValue).sum();
        }

        /** Sums the data in a target, alone or as a member of a pair. */
        public TargetTotals of(String target) {
            return targets.entrySet().stream().filter(in -> TargetRecords.members(in.getKey()).contains(target))
                    .map(Map.Entry::getValue).reduce(TargetTotals.NONE, TargetTotals::plus);
        }
    }

    /**
     * An account's objects in a target or pair, by the policy that moved them; that is empty for a manual move and a
     * protecting copy.
     */
    public record Share(AccountName account, String target, String policy) {}

    /**
     * One target's statistics.
     *
     * @param objects the stored objects, whose size is {@code bytes}
     * @param bytesOnlyThere the logical bytes without a local replica, except those of expired versions and of histories
     * @param moving objects that are queued or in transit
     * @param releasing objects whose local replicas await deletion
     * @param shredded remote-only objects whose key was destroyed
     * @param deadBytes stored bytes of objects that were deleted, moved or repacked
     * @param backup the time of the newest bucket metadata backup
     */
    public record TargetTotals(long objects, long bytes, long bytesOnlyThere, long moving, long releasing,
            long shredded,
            long deadBytes,
            Optional<Instant> backup) {
        public static final TargetTotals NONE = new TargetTotals(0, 0, 0, 0, 0, 0, 0, Optional.empty());

        private TargetTotals plus(TargetTotals other) {
            return new TargetTotals(objects + other.objects, bytes + other.bytes, bytesOnlyThere + other.bytesOnlyThere,
                    moving + other.moving,
                    releasing + other.releasing, shredded + other.shredded, deadBytes + other.deadBytes,
                    Stream.concat(backup.stream(), other.backup.stream()).max(Comparator.naturalOrder()));
        }
    }

    /** Returns the amount stored in each target and pair, according to the latest count. */
    public Map<String, BillingTerms.TargetUsage> stored() {
        return forPlans().stream().flatMap(count -> count.targets().entrySet().stream())
                .filter(in -> !in.getKey().equals(MeteredTransitions.RECALLS_KEY))
                .collect(Collectors.toMap(Map.Entry::getKey,
                        in -> new BillingTerms.TargetUsage(in.getValue().objects(), in.getValue().bytes())));
    }

    /** The newest count; empty while the first one takes long. */
    public Optional<Count> latest() {
        return latest(/* forPlan= */ false, COUNT_TIMEOUT);
    }

    /** Returns the count like {@link #latest}, and waits longer for the first one after a start. */
    public Optional<Count> latestOrFirst() {
        long deadline;
        synchronized (this) {
            deadline = firstCountDeadline.orElse(System.nanoTime() + FIRST_COUNT_TIMEOUT.toNanos());
            firstCountDeadline = OptionalLong.of(deadline);
        }
        return latest().or(() -> latest(/* forPlan= */ false, Duration.ofNanos(deadline - System.nanoTime())));
    }

    /** Returns the count like {@link #latest}, for use in plans and their forecasts. */
    public Optional<Count> forPlans() {
        return latest(/* forPlan= */ true, COUNT_TIMEOUT);
    }

    private Optional<Count> latest(boolean forPlan, Duration timeout) {
        CompletableFuture<Void> counting = refreshIfStale(forPlan);
        try {
            counting.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException _) {
            // Fall back to the previous count.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            return Optional.ofNullable(latest);
        }
    }

    /**
     * A count for sampling, which may be minutes old. It is not shared, so {@link #latest} stays as fresh as without
     * sampling.
     *
     * @param previous what the caller got last
     */
    public Count recent(Optional<Count> previous) throws ObjectStoreException, InterruptedException {
        Optional<Count> known;
        synchronized (this) {
            known = Stream.concat(previous.stream(), Stream.ofNullable(latest).filter(_ -> !countedForPlan))
                    .max(Comparator.comparing(Count::at));
        }
        return known.filter(count -> Duration.between(count.at(), clock.instant()).abs()
                .compareTo(count.took().multipliedBy(SAMPLING_TTL_FACTOR).plusMinutes(1)) < 0).isPresent()
                        ? known.get()
                        : count();
    }

    private synchronized CompletableFuture<Void> refreshIfStale(boolean forPlan) {
        if (running != null && !running.isDone()) {
            return running;
        }
        if (latest != null && (forPlan || !countedForPlan)) {
            Duration rest = latest.took().multipliedBy(TTL_FACTOR);
            Duration age = Duration.between(latest.at(), clock.instant());
            if (age.compareTo(rest.compareTo(MIN_TTL) > 0 ? rest : MIN_TTL) < 0) {
                return CompletableFuture.completedFuture(null);
            }
        }
        CompletableFuture<Void> begun = new CompletableFuture<>();
        running = begun;
        countedForPlan = forPlan;
        Thread.ofPlatform().daemon().name("tier-census").start(() -> {
            try {
                Count count = count();
                synchronized (this) {
                    latest = count;
                }
            } catch (ObjectStoreException e) {
                LOG.warn("Cannot count the objects in targets: {}", e.getMessage());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                begun.complete(null);
            }
        });
        return begun;
    }

    private Count count() throws ObjectStoreException, InterruptedException {
        Instant at = clock.instant();
        long begin = System.nanoTime();
        Map<String, TargetTotals> targets = new TreeMap<>();
        Map<ContainerName, Map<String, Long>> buckets = new HashMap<>();
        Map<Share, TargetTotals> shares = new HashMap<>();
        int skipped = 0;
        List<ContainerEntry> page = candidates.containers(Optional.empty(), CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerEntry container : page) {
                Map<String, TargetTotals> held = new TreeMap<>();
                Map<String, Map<String, TargetTotals>> byPolicy = new HashMap<>();
                try {
                    count(container.ref(), held, byPolicy, begin);
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    // A group that is down fails for thousands of buckets.
                    LOG.atLevel(skipped++ == 0 ? Level.WARN : Level.DEBUG)
                            .log("bucket {} is not counted in full, and others may not be: {}", container.name(),
                                    e.getMessage());
                }
                byPolicy.forEach((policy, moved) -> moved.forEach((target, in) -> {
                    held.merge(target, in, TargetTotals::plus);
                    shares.merge(new Share(container.account(), target, policy), in, TargetTotals::plus);
                }));
                held.forEach((target, in) -> {
                    targets.merge(target, in, TargetTotals::plus);
                    if (in.bytesOnlyThere() > 0) {
                        buckets.computeIfAbsent(container.name(), _ -> new TreeMap<>()).put(target,
                                in.bytesOnlyThere());
                    }
                });
            }
            page = candidates.containers(Optional.of(page.getLast().name()), CONTAINER_PAGE_SIZE);
        }
        long[] gone = new long[1];
        Map<ContainerName, Long> lostBytes = new HashMap<>();
        try {
            LostObjectList.read(lost.list(), object -> {
                if (isLost(object)) {
                    gone[0]++;
                    lostBytes.merge(object.container(), object.size(), Long::sum);
                }
            });
        } catch (IOException | RuntimeException e) {
            LOG.warn("lost objects are not counted in full, since their list cannot be read: {}", e.toString());
        }
        return new Count(at, Duration.ofNanos(System.nanoTime() - begin), targets, buckets, shares, gone[0], lostBytes);
    }

    /** Whether a restore or a salvage has listed objects as lost. */
    public boolean mayCountLostObjects() {
        return lost.list().hasList();
    }

    /** Whether the bytes of a version, which may have expired, went with a former node. */
    public boolean isLost(ContainerRef container, ObjectKey key, VersionId version) throws ObjectStoreException {
        Optional<Candidate> now = lost.list().hasList()
                ? candidates.findVersion(container, key, version)
                : Optional.empty();
        return now.isPresent() && lost.chunks().isLost(container, now.get().generation());
    }

    boolean isLost(ContainerRef container, Candidate object) throws ObjectStoreException {
        return mayCountLostObjects() && lost.chunks().isLost(container, object.generation());
    }

    private boolean isLost(LostObject object) throws IOException {
        try {
            Optional<ContainerRef> container = lost.containers().findContainer(object.container())
                    .map(entry -> entry.ref());
            // An expired version is reported in the list of expired objects instead.
            return container.isPresent()
                    && candidates.versionPosition(container.get(), object.key(), object.version()).isPresent()
                    && isLost(container.get(), object.key(), object.version());
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void count(ContainerRef container, Map<String, TargetTotals> targets,
            Map<String, Map<String, TargetTotals>> byPolicy, long begin)
            throws ObjectStoreException, InterruptedException {
        for (ContainerBackups.Recorded backup : backups.latestBackups(container)) {
            targets.merge(backup.object().target(), new TargetTotals(0, 0, 0, 0, 0, 0, 0,
                    BackupName.of(new CloudKey(backup.object().key())).map(BackupName::createdAt)), TargetTotals::plus);
        }
        Map<String, RemoteObjects.RemoteUsage> live = new HashMap<>();
        readTotals(container, begin,
                moves -> count(moves, byPolicy.computeIfAbsent(moves.group().policy(), _ -> new HashMap<>())),
                packs -> {
                    if (packs.versions() > 0) {
                        live.merge(packs.target(), new RemoteObjects.RemoteUsage(packs.versions(), 0,
                                packs.liveBytes()),
                                RemoteObjects.RemoteUsage::plus);
                    }
                    if (packs.deadBytes() > 0) {
                        targets.merge(packs.target(),
                                new TargetTotals(0, 0, 0, 0, 0, 0, packs.deadBytes(), Optional.empty()),
                                TargetTotals::plus);
                    }
                });
        countProtectionCopies(container, live, byPolicy);
        subtractSetAside(container, byPolicy);
    }

    /** Callers subtract the bytes in targets from a bucket's usage, which no longer has the expired versions. */
    private void subtractSetAside(ContainerRef container, Map<String, Map<String, TargetTotals>> byPolicy)
            throws ObjectStoreException {
        if (byPolicy.values().stream().flatMap(moved -> moved.values().stream())
                .noneMatch(totals -> totals.bytesOnlyThere() > 0)) {
            return;
        }
        for (TierTotals.Moves moves : expiry.setAsideMoves(container)) {
            byPolicy.computeIfAbsent(moves.group().policy(), _ -> new HashMap<>()).merge(
                    moves.group().target().orElseThrow(),
                    new TargetTotals(0, 0, -moves.bytes(), 0, 0, 0, 0, Optional.empty()), TargetTotals::plus);
        }
    }

    /** Reads a bucket's stored sums, or each of its cohorts and packs if it has none yet. */
    private void readTotals(ContainerRef container, long begin, Consumer<TierTotals.Moves> addMoves,
            Consumer<TierTotals.Packs> addPacks) throws ObjectStoreException, InterruptedException {
        long pageBegin = System.nanoTime();
        Optional<TierTotals> totals = transitions.totals(container);
        if (totals.isPresent()) {
            totals.get().moves().forEach(addMoves);
            totals.get().packs().forEach(addPacks);
            return;
        }
        List<Cohort> cohorts = transitions.cohorts(container, 0, COHORT_PAGE_SIZE);
        while (!cohorts.isEmpty()) {
            cohorts.stream().map(TierTotals.Moves::of).forEach(addMoves);
            pageBegin = throttle(begin, pageBegin);
            cohorts = cohorts.size() < COHORT_PAGE_SIZE
                    ? List.of()
                    : transitions.cohorts(container, cohorts.getLast().number(), COHORT_PAGE_SIZE);
        }
        List<RemoteObjects.Held> packs = remote.page(container, 0, RemoteObjects.PAGE_SIZE);
        while (!packs.isEmpty()) {
            packs.forEach(pack -> addPacks.accept(TierTotals.Packs.of(pack.object(), pack.versions(), pack.dead())));
            pageBegin = throttle(begin, pageBegin);
            packs = remote.page(container, packs.getLast().id(), RemoteObjects.PAGE_SIZE);
        }
    }

    /**
     * Protecting copies have no intents. They are the other versions in the packs, and count with their share of the
     * stored bytes.
     */
    private void countProtectionCopies(ContainerRef container, Map<String, RemoteObjects.RemoteUsage> live,
            Map<String, Map<String, TargetTotals>> byPolicy) throws ObjectStoreException {
        for (Map.Entry<String, RemoteObjects.RemoteUsage> there : live.entrySet()) {
            RemoteObjects.RemoteUsage all = there.getValue();
            long copies = all.objects() - byPolicy.values().stream()
                    .mapToLong(moved -> moved.getOrDefault(there.getKey(), TargetTotals.NONE).objects()).sum();
            if (copies > 0 && history.state(container).since().isPresent()) {
                long bytes = Math.round((double) all.bytes() * copies / all.objects());
                byPolicy.computeIfAbsent("", _ -> new HashMap<>()).merge(there.getKey(),
                        new TargetTotals(copies, bytes, 0, 0, 0, 0, 0, Optional.empty()), TargetTotals::plus);
            }
        }
    }

    /** Throttles a long count to a quarter of the time, and returns the next page's start time. */
    private static long throttle(long begin, long pageBegin) throws InterruptedException {
        long now = System.nanoTime();
        if (now - begin > THROTTLE_AFTER.toNanos()) {
            TimeUnit.NANOSECONDS.sleep(3 * (now - pageBegin));
        }
        return System.nanoTime();
    }

    private void count(TierTotals.Moves moves, Map<String, TargetTotals> targets) {
        long objects = moves.intents();
        String target = moves.group().target().orElse(MeteredTransitions.RECALLS_KEY);
        long shredded = moves.group().keyId().filter(keys::isShredded).isPresent() ? objects : 0;
        switch (moves.group().stage()) {
            case COMMITTED -> targets.merge(target,
                    new TargetTotals(objects, moves.bytes(), 0, 0, objects, 0, 0, Optional.empty()),
                    TargetTotals::plus);
            case RELEASED -> targets.merge(target,
                    new TargetTotals(objects, moves.bytes(), moves.bytes(), 0, 0, shredded, 0, Optional.empty()),
                    TargetTotals::plus);
            case PLANNED, UPLOADING, UPLOADED, VERIFIED, FETCHING, FETCHED ->
                targets.merge(target, new TargetTotals(0, 0, 0, objects, 0, 0, 0, Optional.empty()),
                        TargetTotals::plus);
            case RECALLED, ABANDONED -> {
            }
        }
    }
}
