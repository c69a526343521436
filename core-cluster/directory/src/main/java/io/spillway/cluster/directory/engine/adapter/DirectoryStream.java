package io.spillway.cluster.directory.engine.adapter;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.Expiry.Position;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Rewrites;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Ask;
import io.spillway.cluster.directory.Section.Check;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.Section.Stretch;
import io.spillway.cluster.directory.StreamCommand;
import io.spillway.cluster.directory.StreamCommand.Arrived;
import io.spillway.cluster.directory.StreamCommand.CarryOut;
import io.spillway.cluster.directory.StreamCommand.DropLeftBehind;
import io.spillway.cluster.directory.StreamCommand.EndCopy;
import io.spillway.cluster.directory.StreamCommand.Follow;
import io.spillway.cluster.directory.StreamCommand.GoBack;
import io.spillway.cluster.directory.StreamCommand.KeepCopy;
import io.spillway.cluster.directory.StreamCommand.StartWriting;
import io.spillway.cluster.directory.StreamCommand.StopFollowing;
import io.spillway.cluster.directory.StreamCommand.StopWriting;
import io.spillway.cluster.directory.StreamCommand.TakeLate;
import io.spillway.cluster.directory.StreamCommand.TakeSection;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.site.FailoverRehearsal;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;

/**
 * The directory operations for site replication: reads the changes to send, and applies those received. Only the
 * current leader can write through it, because a former leader may have missed later decisions.
 */
public final class DirectoryStream {
    private static final String REHEARSAL_PREFIX = "rehearsal-";
    /** Other groups do not announce their changes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Lock REHEARSAL_LOCK = new ReentrantLock();

    private final DirectoryRouter router;

    public DirectoryStream(DirectoryRouter router) {
        this.router = router;
    }

    /** Returns a position that advances with any change to a container or account. */
    public long lastChange() {
        return router.soleGroup().map(only -> only.applier().applied().index()).orElse(0L);
    }

    /**
     * Waits up to the timeout for a change after the given position.
     *
     * @return false if the thread was interrupted
     */
    public boolean awaitChange(long last, Duration timeout) {
        try {
            Optional<DirectoryGroup> only = router.soleGroup();
            if (only.isPresent()) {
                only.get().applier().awaitAppliedAfter(last, timeout);
            } else {
                Thread.sleep(Collections.min(List.of(timeout, POLL_INTERVAL)));
            }
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Returns a follower's next section, or empty if it is up to date or not subscribed. A dropped follower starts
     * over.
     */
    public Optional<Section> nextSection(ContainerRef container, Ask ask) throws ObjectStoreException {
        boolean dropped = router.read(container, reads -> reads.isDropped(ask.follower()));
        if (dropped) {
            addFollower(container, ask.follower());
        }
        return router.read(container, reads -> reads.section(ask));
    }

    public Rewrites findRewrites(ContainerRef container, long from, long to) throws ObjectStoreException {
        return router.read(container, reads -> reads.rewrites(from, to));
    }

    private Outcome propose(ContainerCommand command) {
        return router.proposeHere(router.root().term(), command);
    }

    /** Subscribes a follower, so that changes are retained and can be sent to it. */
    public void addFollower(ContainerRef container, String follower) throws ObjectStoreException {
        Outcome.Applied _ = propose(new Follow(container, follower)).applied();
    }

    /** Unsubscribes a follower. Once this returns, no more changes are sent to it. */
    public void removeFollower(ContainerRef container, String follower) throws ObjectStoreException {
        Outcome.Applied _ = propose(new StopFollowing(container, follower)).applied();
    }

    /**
     * Records the other site's position. Remote objects that it may reference are retained until it no longer needs
     * them.
     *
     * @param points whether it reads any of this site's targets
     * @param all whether it has everything up to this position
     */
    public void acknowledge(ContainerRef container, String follower, long position, boolean points, boolean all)
            throws ObjectStoreException {
        Outcome.Applied _ = propose(
                new CarryOut(container, follower, position, points, all, router.settings().graces()))
                .applied();
    }

    /** Returns whether remote objects are retained because this follower may reference them. */
    public boolean mayReferenceTargets(ContainerRef container, String follower) throws ObjectStoreException {
        return router.read(container, reads -> reads.isPointing(follower));
    }

    /** Returns the deleted containers whose files still have garbage or followers. */
    public List<Candidates.ContainerEntry> deletedContainers() {
        return new DirectoryCandidates(router).deletedContainers();
    }

    /** Returns the section size that fits in a log entry of this site, with one item to spare. */
    public int sectionBytes() {
        return router.settings().log().maxEntryBytes() * 5 / 8;
    }

    public Standing replicationState(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::streamed);
    }

    /** Lists the version slots whose data has not arrived yet, in key order. */
    public List<LateSlot> lateSlots(ContainerRef container, Optional<LateSlot> after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.late(after, limit));
    }

    /**
     * Summarizes a page of slots after a mark, for comparison with {@link #digestVersions(ContainerRef, Stretch)} at
     * the other site.
     */
    public Check digestVersions(ContainerRef container, Optional<Mark> after, int limit) throws ObjectStoreException {
        return router.read(container, reads -> reads.check(after, limit));
    }

    public Check digestVersions(ContainerRef container, Stretch stretch) throws ObjectStoreException {
        return router.read(container, reads -> reads.check(stretch));
    }

    /** Applies a section if it continues from the container's position, and returns the resulting state. */
    public Standing applySection(ContainerRef container, Section section, List<Arrived> arrived)
            throws ObjectStoreException {
        return proposeForState(new TakeSection(container, section, arrived, router.settings().graces()));
    }

    /** Returns a slot's object for a site that lacks it, or empty if this site lacks it too. */
    public Optional<Section.Item.Version> readSlot(ContainerRef container, ObjectKey key, VersionId slot)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.lend(key, slot));
    }

    /** Stores a slot's missing object in a container for which this site is primary. */
    public Standing fillLateSlot(ContainerRef container, Section.Item.Version version, List<Arrived> arrived)
            throws ObjectStoreException {
        return proposeForState(new TakeLate(container, version, arrived, router.settings().graces()));
    }

    /** Whether clients write to the container at this site. */
    public boolean isWriting(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::isWriting);
    }

    public boolean isFollowed(ContainerRef container, String follower) throws ObjectStoreException {
        return router.read(container, reads -> reads.isFollower(follower));
    }

    /**
     * Returns whether the container's site replica is retained unchanged at one site, whatever happens at the other.
     * Neither site then replicates it.
     */
    public boolean isReplicaRetained(ContainerRef container, String follower) throws ObjectStoreException {
        return router.read(container, reads -> reads.keepsCopy(follower));
    }

    public void retainReplica(ContainerRef container, String follower) throws ObjectStoreException {
        Outcome.Applied _ = propose(new KeepCopy(container, follower)).applied();
    }

    public void endReplicaRetention(ContainerRef container, String follower) throws ObjectStoreException {
        Outcome.Applied _ = propose(new EndCopy(container, follower)).applied();
    }

    /** Stops client writes at this site. Every write acknowledged earlier is in the change log. */
    public Standing stopWriting(ContainerRef container) throws ObjectStoreException {
        return proposeForState(new StopWriting(container, router.settings().graces()));
    }

    /** Enables client writes at this site, and retains all their changes for a follower. */
    public Standing startWriting(ContainerRef container, long epoch, Optional<String> follower)
            throws ObjectStoreException {
        return proposeForState(new StartWriting(container, epoch, router.settings().site(), follower));
    }

    /** Rolls back and sets aside the local writes after the position at which the other site was promoted. */
    public Standing rollBackTo(ContainerRef container, long position) throws ObjectStoreException {
        return proposeForState(new GoBack(container, position));
    }

    /**
     * Lists the versions that were unreplicated when the other site was promoted. They stay until an operator decides.
     */
    public List<Expired> leftBehind(ContainerRef container, String prefix, Optional<Position> after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.leftBehind(prefix, after, limit));
    }

    /** The metadata changes that were rolled back here, in the order of their ids. */
    public List<DivergentChange> divergentChanges(ContainerRef container, long after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.divergentChanges(after, limit));
    }

    public DivergentChange.Count countDivergentChanges(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::countDivergentChanges);
    }

    public Outcome applyDivergent(ContainerRef container, DivergentChange change, DivergentChange.Scope scope) {
        return propose(new StreamCommand.ApplyDivergent(container, change, scope, router.settings().graces()));
    }

    public void settleDivergent(ContainerRef container, List<Long> ids, DivergentChange.Scope scope)
            throws ObjectStoreException {
        Outcome.Applied _ = propose(new StreamCommand.SettleDivergent(container, ids, scope)).applied();
    }

    public long countLeftBehind(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::countLeftBehind);
    }

    /**
     * Permanently removes left-behind versions, and ignores any others.
     *
     * @param taken whether the other site has them now; otherwise locked ones stay
     * @return whether none is locked
     */
    public boolean dropLeftBehind(ContainerRef container, List<VersionId> versions, boolean taken)
            throws ObjectStoreException {
        var outcome = (Outcome.Expired) propose(
                new DropLeftBehind(container, versions, taken, router.settings().graces())).applied();
        return outcome.waiting() == 0;
    }

    /** Returns a random sample of current versions. */
    public List<ObjectVersion> sampleVersions(ContainerRef container, int count, RandomGenerator random)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.sample(count, random.nextLong()));
    }

    /**
     * Tests failover on a temporary snapshot of the container's file: verifies it, promotes it and stores an object.
     * The container itself keeps replicating.
     *
     * @throws ObjectStoreException.Damaged if the test fails
     */
    public void rehearseFailover(ContainerRef container) throws ObjectStoreException, IOException {
        String id = router.newOperation().value();
        Path copy = router.settings().folder().resolve(REHEARSAL_PREFIX + id + ".db");
        REHEARSAL_LOCK.lock();
        try {
            removeRehearsals();
            long _ = new DirectoryBackups(router).copyTo(container, copy);
            FailoverRehearsal.run(copy, router.settings().site(), new VersionId(id), router.settings().graces());
        } catch (DamagedFileException | VolumeFailedException e) {
            throw new ObjectStoreException.Damaged(String.valueOf(e.getMessage()), e);
        } finally {
            try {
                removeRehearsals();
            } finally {
                REHEARSAL_LOCK.unlock();
            }
        }
    }

    /** Deletes the snapshots of failover tests, including those left by a crash. */
    private void removeRehearsals() throws IOException {
        List<Path> left;
        try (Stream<Path> files = Files.list(router.settings().folder())) {
            left = files.filter(file -> String.valueOf(file.getFileName()).startsWith(REHEARSAL_PREFIX)).toList();
        }
        for (Path file : left) {
            Files.deleteIfExists(file);
        }
    }

    private Standing proposeForState(ContainerCommand command) throws ObjectStoreException {
        Outcome outcome = propose(command);
        if (outcome instanceof Outcome.Refused(Refusal.TooLarge _) && command instanceof TakeSection take
                && take.section().settings().isPresent()) {
            throw new ObjectStoreException.Unavailable("its settings exceed a log entry of the secondary; shorten its"
                    + " lifecycle or notification rules, or set profile=normal there", Duration.ofSeconds(5));
        }
        if (outcome.applied() instanceof Outcome.Stands(Standing standing)) {
            return standing;
        }
        throw new IllegalStateException("unexpected outcome of " + command.getClass().getSimpleName());
    }

    /**
     * The write that receives a version's data; it survives a restart. Its ID is the version's, unless that write was
     * already abandoned or committed.
     *
     * @param staged the number of leading metachunks already stored
     */
    public record IncomingWrite(WriteId write, boolean begun, int staged) {}

    public IncomingWrite incomingWrite(ContainerRef container, VersionId version) throws ObjectStoreException {
        return router.read(container, reads -> {
            WriteId write = WriteId.of(version);
            WriteState state = reads.write(write);
            while (state == WriteState.COMMITTED || state == WriteState.ABANDONED
                    || state == WriteState.UNKNOWN && reads.staged(write) > 0) {
                write = nextWriteId(write);
                state = reads.write(write);
            }
            return new IncomingWrite(write, state == WriteState.OPEN, state == WriteState.OPEN
                    ? reads.staged(write)
                    : 0);
        });
    }

    private static WriteId nextWriteId(WriteId write) {
        UUID next = UUID.nameUUIDFromBytes(write.value().getBytes(StandardCharsets.US_ASCII));
        return new WriteId(next.toString().replace("-", ""));
    }
}
