package io.spillway.tier.timeline;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.tier.targets.TargetWatch;
import io.spillway.tier.timeline.TimelineFolder.BranchEnd;
import io.spillway.tier.timeline.TimelineFolder.Contents;
import io.spillway.tier.timeline.TimelineFolder.Dispute;
import io.spillway.tier.timeline.TimelineFolder.Entry;
import io.spillway.tier.timeline.TimelineFolder.Head;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proves that no other copy of this appliance has written to one target in one ownership epoch.
 * <p>
 * To advance the timeline, the leader stores a new random head in the directory, writes it to the target, and lists
 * the target's heads. The directory comes first, so a crash never leaves a head that the appliance does not remember.
 * The listing comes last, so of two copies that advance together at least one sees the other, without conditional
 * writes. A copy that finds a later head than its own has diverged, and stays fenced for the rest of the epoch.
 */
public final class Timeline {
    /** The ownership checks of one move or one protection round share a listing. */
    static final Duration CHECK_LEASE = Duration.ofSeconds(5);
    /** Uploads of packs rely on an advance for this long, so the default protection round needs only its backup's. */
    static final Duration WRITE_LEASE = Duration.ofMinutes(2);
    /** An idle appliance advances this often, which outdates its snapshots. */
    public static final Duration HEARTBEAT_INTERVAL = Duration.ofMinutes(15);
    /** Three health checks, at any of which a running original disputes the target. */
    static final Duration DISPUTE_WINDOW = TargetWatch.CHECK_INTERVAL.multipliedBy(3);
    private static final int HEADS_PER_CLEANUP = 8;
    private static final int MAX_APPEND_ATTEMPTS = 8;
    private static final Logger LOG = LoggerFactory.getLogger(Timeline.class);

    private final Timelines timelines;
    private final Timelines.Host host;
    private final String target;
    private final long epoch;
    private final String headRow;
    private final String divergedRow;
    private final TypedTable<Instant> divergences;
    private final ReentrantLock advanceLock = new ReentrantLock();
    private final AtomicLong attempts = new AtomicLong();
    private volatile TimelineFolder folder;
    private volatile Optional<Contents> observedContents = Optional.empty();
    private volatile OptionalLong lastCheck = OptionalLong.empty();
    private volatile OptionalLong firstAdvance = OptionalLong.empty();
    private volatile OptionalLong lastAdvance = OptionalLong.empty();
    /** The last head that this process has listed without a rival. Written under {@link #advanceLock}. */
    private volatile Optional<Head> uncontestedHead = Optional.empty();
    /** Why the last attempt to advance failed. Written under {@link #advanceLock}. */
    private volatile Optional<CloudException> failure = Optional.empty();

    Timeline(Timelines timelines, Timelines.Host host, TargetRecord target, CloudStore store) {
        this.folder = new TimelineFolder(store, host.cluster());
        this.timelines = timelines;
        this.host = host;
        this.target = target.name();
        this.epoch = target.ownerEpoch();
        this.headRow = StateKind.TIMELINES.prefix() + Timelines.stateKey(target);
        this.divergedRow = Timelines.stateKey(target);
        this.divergences = Timelines.DIVERGENCE_CODEC.in(host.stateStore());
    }

    /**
     * Confirms that this copy may write, and advances an idle timeline.
     *
     * @throws CloudException.Refused if it may not
     */
    public void confirm() throws CloudException {
        checkUnlessRecent();
        if (host.isRootLeader().getAsBoolean() && isOlder(lastAdvance, HEARTBEAT_INTERVAL) && !advanceLock.isLocked()) {
            try {
                advance();
            } catch (CloudException e) {
                // A full target must stay open to audits and recalls. The next write reports the failure.
                LOG.debug("The timeline of target {} was not advanced: {}", target, e.getMessage());
            }
        }
        requireUndiverged();
    }

    /** Checks for a second writer at most once per interval; see {@link OwnershipCheck#checkForSecondWriter}. */
    public void checkForSecondWriter(Duration interval) throws CloudException {
        // The slack keeps a round that comes a moment early from skipping its turn.
        if (isOlder(lastCheck, interval.minus(interval.dividedBy(10)))) {
            check();
        }
    }

    /** Records that another copy of this appliance has taken the target over, which outdates this one. */
    public void noteTakeover() {
        lastAdvance = OptionalLong.empty();
        try {
            if (divergedAt().isEmpty() && lastOwnHead().isPresent()) {
                divergences.put(divergedRow, host.clock().instant());
            }
        } catch (ObjectStoreException e) {
            LOG.debug("The takeover of target {} is recorded at its next check", target, e);
        }
    }

    /** Advances the timeline unless this node has done so recently. */
    void renewLease() throws CloudException {
        if (isOlder(lastAdvance, WRITE_LEASE)) {
            advance();
        }
        requireUndiverged();
    }

    /**
     * Lets a target that refuses all uploads be emptied. No copy can add a backup to it, so all of them delete only
     * what the last backup has given up. The caller checks the timeline afterwards.
     */
    void tryToRenewLease() throws CloudException.Refused {
        try {
            renewLease();
        } catch (CloudException e) {
            lastCheck = OptionalLong.empty();
            LOG.debug("The timeline of target {} was not advanced: {}", target, e.getMessage());
        }
        requireUndiverged();
    }

    /** Outdates every snapshot that was taken before this call. Callers that wait together share one advance. */
    void advance() throws CloudException {
        long attemptsBefore = attempts.get();
        Optional<CloudException> failureBefore = failure;
        timelines.checkAllIfCopied(NamespaceName.of(target));
        try {
            advanceLock.lockInterruptibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable(e);
        }
        try {
            if (failure.isPresent() && !failure.equals(failureBefore)) {
                throw failure.get();
            }
            if (attempts.get() == attemptsBefore || failure.isPresent()) {
                attempts.incrementAndGet();
                attemptAdvance();
            }
        } finally {
            advanceLock.unlock();
        }
    }

    private void attemptAdvance() throws CloudException {
        long begun = host.ticker().nanos();
        try {
            if (isOlder(lastCheck, WRITE_LEASE)) {
                check();
            }
            requireUndiverged();
            if (!timelines.advanceAtLeader(target, epoch)) {
                appendHead();
            }
            lastAdvance = OptionalLong.of(begun);
            firstAdvance = OptionalLong.of(firstAdvance.orElse(begun));
            failure = Optional.empty();
        } catch (CloudException e) {
            failure = Optional.of(e);
            throw e;
        } catch (ObjectStoreException | IOException e) {
            failure = Optional.of(unavailable(e));
            throw failure.get();
        } catch (RuntimeException e) {
            failure = Optional.of(unavailable(e));
            throw e;
        }
    }

    private void appendHead() throws CloudException, ObjectStoreException {
        for (int attempt = 0; attempt < MAX_APPEND_ATTEMPTS; attempt++) {
            if (tryToAppendHead()) {
                return;
            }
        }
        throw new CloudException.Unavailable("the timeline of target " + target
                + " cannot be updated now, because another target writes to the same place; remove one of them",
                Duration.ofSeconds(1));
    }

    /** Returns false if another target at the same place has written a head with the same or a higher number. */
    private boolean tryToAppendHead() throws CloudException, ObjectStoreException {
        host.barrier().await();
        Optional<Head> last = lastOwnHead();
        if (last.isPresent() && !last.equals(uncontestedHead)) {
            // A crash may have interrupted that step. Skipping its number could overtake a rival unseen.
            var _ = publish(last.get());
        }
        // Two machines that resume from one memory image may share the state of their random generators.
        String entropy = UUID.randomUUID() + " " + System.nanoTime() + " " + host.clock().instant();
        Head next = new Head(epoch, last.map(Head::sequence).orElse(0L) + 1,
                host.clock().instant().truncatedTo(ChronoUnit.MILLIS),
                UUID.nameUUIDFromBytes(entropy.getBytes(StandardCharsets.UTF_8)).toString().replace("-", ""));
        if (last.isPresent()) {
            // Until the next head is written, another target at the same place must recognize this one.
            host.stateStore().save(headRow + "/previous", last.get().name());
        }
        host.stateStore().save(headRow, next.name());
        timelines.noteWritten(next, headRow);
        Contents contents = publish(next);
        // Only the newest head outdates snapshots. If a new leader has replaced this one, it need not be retried.
        if (heads(contents).anyMatch(other -> other.sequence() >= next.sequence() && !other.equals(next))
                && host.stateStore().find(headRow).equals(Optional.of(next.name()))) {
            return false;
        }
        if (next.sequence() % HEADS_PER_CLEANUP == 0) {
            cleanUp(contents, next);
        }
        return true;
    }

    private Contents publish(Head head) throws CloudException, ObjectStoreException {
        if (observedContents.filter(seen -> seen.entries().containsValue(head)).isEmpty()) {
            folder.put(head);
        }
        Contents contents = observe();
        Optional<Head> rival = heads(contents).filter(other -> other.sequence() == head.sequence())
                .filter(other -> !other.equals(head) && !timelines.isOwn(other, headRow)).findFirst();
        try {
            detectDivergence(contents, rival);
        } catch (CloudException.Refused e) {
            if (uncontestedHead.filter(before -> before.sequence() + 1 == head.sequence()).isPresent()) {
                // After its next restart, the other copy would take this abandoned head for a rival.
                deleteIfPossible(contents.refs(head::equals));
            }
            throw e;
        }
        uncontestedHead = Optional.of(head);
        return contents;
    }

    private void cleanUp(Contents contents, Head newest) {
        deleteIfPossible(contents.refs(entry -> switch (entry) {
            case Head head -> head.epoch() < epoch || head.sequence() < newest.sequence();
            case Dispute dispute -> dispute.epoch() < epoch;
            case BranchEnd _ -> false;
        }).stream().limit(2 * HEADS_PER_CLEANUP).toList());
    }

    /** Locked entries, and those that the credentials may not delete, are empty and harm nothing. */
    private void deleteIfPossible(List<ExactRef> entries) {
        try {
            folder.delete(entries);
        } catch (CloudException e) {
            LOG.debug("Old entries of the timeline stay in target {}: {}", target, e.getMessage());
        }
    }

    void checkUnlessRecent() throws CloudException {
        if (isOlder(lastCheck, CHECK_LEASE)) {
            check();
        }
    }

    /** Lists the timeline now, and fails if another copy is ahead. */
    void check() throws CloudException {
        try {
            detectDivergence(observe(), Optional.empty());
        } catch (ObjectStoreException e) {
            throw unavailable(e);
        }
    }

    private Contents observe() throws CloudException {
        Contents contents = folder.list();
        observedContents = Optional.of(contents);
        return contents;
    }

    private void detectDivergence(Contents contents, Optional<Head> rival) throws CloudException, ObjectStoreException {
        if (contents.entriesOfType(Head.class).anyMatch(head -> head.epoch() > epoch)) {
            noteTakeover();
            throw new CloudException.Refused("using target " + target, "another node has taken it over; if this node"
                    + " is the right one, take it back: spillway target take-over " + NamespaceName.local(target));
        }
        if (laterHead(contents).isPresent()) {
            // This node may be a follower or a deposed leader that has not applied its cluster's last head yet.
            host.barrier().await();
        }
        Optional<Head> foreign = laterHead(contents).or(() -> rival);
        if (foreign.isPresent() && divergedAt().isEmpty()) {
            divergences.put(divergedRow, foreign.get().time());
        }
        if (foreign.isPresent() && (!host.machine().isCopy() || firstAdvance.isPresent())) {
            Optional<Dispute> dispute = ownDispute().filter(own -> !contents.entries().containsValue(own));
            if (dispute.isPresent()) {
                folder.put(dispute.get());
            }
        }
        requireUndiverged();
        lastCheck = OptionalLong.of(host.ticker().nanos());
    }

    private void requireUndiverged() throws CloudException.Refused {
        Optional<String> diverged = divergedAt().map(_ -> target)
                .or(() -> timelines.outdatedIn(NamespaceName.of(target)));
        if (diverged.isPresent()) {
            throw new CloudException.Refused("this appliance is fenced",
                    "another copy of it has written to target " + diverged.get()
                            + " (spillway status has the choices)");
        }
    }

    private Optional<Head> laterHead(Contents contents) {
        long own = lastOwnHead().map(Head::sequence).orElse(0L);
        return heads(contents).filter(head -> head.sequence() > own && !timelines.isOwn(head, headRow))
                .findFirst();
    }

    private Stream<Head> heads(Contents contents) {
        return contents.entriesOfType(Head.class).filter(head -> head.epoch() == epoch);
    }

    /** Returns the last head that this appliance wrote there, also under another name or address of the target. */
    Optional<Head> lastOwnHead() {
        return host.stateStore().list(StateKind.TIMELINES.prefix()).entrySet().stream()
                .flatMap(row -> Entry.parse(row.getValue()).filter(head -> row.getKey().equals(headRow)
                        || observedContents.filter(seen -> seen.entries().containsValue(head)).isPresent()).stream())
                .map(Head.class::cast).filter(head -> head.epoch() == epoch)
                .max(Comparator.comparingLong(Head::sequence));
    }

    private Optional<Dispute> ownDispute() {
        return uncontestedHead.or(this::lastOwnHead).map(head -> new Dispute(epoch, head.sequence(), head.time()));
    }

    /** Returns a time by which another copy had written to the target or taken it over. */
    Optional<Instant> divergedAt() {
        return divergences.find(divergedRow);
    }

    /** Forgets the divergence until the target shows it again, so that a lost target does not fence the others. */
    public void forgetDivergence() throws ObjectStoreException {
        lastAdvance = OptionalLong.empty();
        lastCheck = OptionalLong.empty();
        divergences.delete(divergedRow);
    }

    /** Returns whether another copy has written in this epoch or a later one. */
    public boolean hasForeignHeads() throws CloudException {
        Contents contents = observe();
        Optional<Head> own = lastOwnHead();
        return heads(contents).anyMatch(head -> head.sequence() >= own.map(Head::sequence).orElse(0L)
                && !own.equals(Optional.of(head)))
                || contents.entriesOfType(Head.class).anyMatch(head -> head.epoch() > epoch);
    }

    /** Lets the other copy delete again. */
    public void withdrawDispute() throws CloudException {
        long own = lastOwnHead().map(Head::sequence).orElse(0L);
        if (divergedAt().isPresent()) {
            // The dispute names the head before the remembered one if that one lost.
            folder.delete(observe().refs(entry -> entry instanceof Dispute dispute && dispute.epoch() == epoch
                    && (dispute.sequence() == own || dispute.sequence() == own - 1)));
        }
    }

    boolean isDisputed() {
        return observedContents.stream().flatMap(seen -> seen.entriesOfType(Dispute.class))
                .anyMatch(dispute -> dispute.epoch() == epoch);
    }

    /** Returns why this copy may write but not delete, as of the last listing. */
    public Optional<String> deletionHold() {
        if (isDisputed()) {
            return Optional.of("another copy of this appliance still needs its data; see: spillway status");
        }
        if (host.machine().isCopy() && firstAdvance.isPresent() && isOlder(firstAdvance, DISPUTE_WINDOW)) {
            host.machine().accept();
        }
        return host.machine().isCopy()
                ? Optional.of("this data directory was copied or moved, so deletions wait " + DISPUTE_WINDOW.toMinutes()
                        + " minutes in case the original still runs. If it does not, end the wait with:"
                        + " spillway target take-over " + NamespaceName.local(target))
                : Optional.empty();
    }

    /** Returns the highest backup term of any abandoned branch. */
    public long lastAbandonedTerm() throws CloudException {
        Optional<Contents> last = observedContents;
        return (last.isPresent() ? last.get() : observe()).lastAbandonedTerm();
    }

    private boolean isOlder(OptionalLong nanos, Duration age) {
        return nanos.isEmpty() || host.ticker().since(nanos.getAsLong()).compareTo(age) >= 0;
    }

    /** Uses the store that was opened last, which has the current credentials. */
    void useStore(CloudStore store) {
        folder = new TimelineFolder(store, host.cluster());
    }

    private CloudException unavailable(Exception cause) {
        return new CloudException.Unavailable("the timeline of target " + target + " cannot be updated now: "
                + cause.getMessage(), Duration.ofSeconds(1), cause);
    }
}
