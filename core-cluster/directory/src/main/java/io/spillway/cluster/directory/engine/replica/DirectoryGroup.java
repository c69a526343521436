package io.spillway.cluster.directory.engine.replica;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatTooNewException;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.apply.FileWorkers;
import io.spillway.cluster.directory.engine.apply.Flusher;
import io.spillway.cluster.directory.engine.apply.GroupApplier;
import io.spillway.cluster.directory.engine.apply.GroupTime;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.protocol.OtherMembers;
import io.spillway.cluster.directory.engine.protocol.ReadIndex;
import io.spillway.cluster.directory.engine.storage.DirectoryDiskSpace;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.raft.Membership;
import io.spillway.cluster.directory.raft.ProposalOutcomeUnknown;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import io.spillway.cluster.link.RefusedCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replica of one Raft group. Opens, bootstraps and closes its log and files, and tracks how current they
 * are.
 */
public final class DirectoryGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryGroup.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);
    /** Longer than a leader election takes. */
    private static final Duration CURRENT_CHECK_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    /** Exceeds the number of registry changes between any two replacements of the files. */
    private static final long CHANGES_PER_GENERATION = 1L << 40;

    private final DirectorySettings settings;
    /** Empty in the root group itself. */
    private final Optional<Root> root;
    private final Clock clock;
    private final LongSupplier monotonicClock;
    private final RandomGenerator random;
    private final DirectoryDiskSpace diskSpace;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CatchUp catchUp = new CatchUp(this);
    private final FileRepairs repairs = new FileRepairs(this);
    private volatile Optional<OtherMembers> others;
    private volatile Running running;
    private volatile @Nullable Instant blockedSince;
    private final ReadBarrier barrier = new ReadBarrier(() -> others.flatMap(all -> all.readIndex(running.log)));

    /**
     * Where a group other than the root takes the format level and the time from, so that neither jumps when a bucket
     * moves.
     */
    public interface Root {
        NamespaceFile namespace();

        GroupTime time();
    }

    /** The open log and files. They are reopened after another member's files have been copied. */
    private record Running(GroupFiles files, GroupApplier applier, ReplicatedLog log, Flusher flusher,
            GroupTime time, AtomicBoolean stopped) {}

    private DirectoryGroup(DirectorySettings settings, Optional<OtherMembers> member, Optional<Root> root,
            Clock clock, LongSupplier monotonicClock,
            RandomGenerator random) throws IOException {
        this.settings = settings;
        this.root = root;
        // The first invitation was interrupted, so the log is still a single-node log.
        Optional<OtherMembers> unfinished = ReplicatedLog.isSingleNode(settings.folder().resolve("raft"))
                ? member
                : Optional.empty();
        this.others = unfinished.isPresent() ? Optional.empty() : member;
        this.clock = clock;
        this.monotonicClock = monotonicClock;
        this.random = random;
        this.diskSpace = new DirectoryDiskSpace(settings);
        diskSpace.requireForStart();
        synchronized (this) {
            // A catch-up copy may start at once and replace the open files.
            this.running = start();
        }
        if (unfinished.isPresent()) {
            bootstrap(unfinished.get());
        }
    }

    /** @param member the other members, if the directory is replicated */
    public static DirectoryGroup open(DirectorySettings settings, Optional<OtherMembers> member, Optional<Root> root,
            Clock clock,
            LongSupplier ticks, RandomGenerator random) throws IOException {
        Staging.finishInstall(settings.folder());
        Files.createDirectories(settings.folder());
        DirectoryGroup group = new DirectoryGroup(settings, member, root, clock, ticks, random);
        group.time().clockSkewWarning().ifPresent(wrong -> LOG.warn(wrong.message()));
        return group;
    }

    private Running start() throws IOException {
        GroupFiles files = openFiles(settings, clock);
        try {
            if (others.isPresent()) {
                // A member can be replaced without loss, so it does not serve from a file that may fail later.
                boolean _ = files.namespace().logged().read(file -> {
                    file.requireIntegrity();
                    return true;
                });
            }
            GroupApplier applier = new GroupApplier(files, diskSpace, repairs, FileWorkers.of(settings));
            ReplicatedLog log = ReplicatedLog.open(settings.folder().resolve("raft"), settings.log(), applier,
                    others.<Membership>map(all -> all.self().membership()).orElseGet(Membership.Alone::new),
                    catchUp::onFallenBehind);
            applier.finishReplay();
            GroupTime time = new GroupTime(clock, monotonicClock, applier::time, files.index().safeTime());
            Flusher flusher = new Flusher(files, diskSpace, applier, log, time, settings);
            flusher.start();
            return new Running(files, applier, log, flusher, time, new AtomicBoolean());
        } catch (IOException | RuntimeException e) {
            files.close();
            throw e;
        }
    }

    private static GroupFiles openFiles(DirectorySettings settings, Clock clock) throws IOException {
        try {
            return GroupFiles.open(settings, clock);
        } catch (DamagedFileException | VolumeFailedException | FormatTooNewException e) {
            throw new IOException("the metadata store cannot be opened: " + e.getMessage(), e);
        }
    }

    public DirectorySettings settings() {
        return settings;
    }

    public GroupFiles files() {
        return running.files;
    }

    /** Returns the root group's namespace file. */
    NamespaceFile namespace() {
        return root.isPresent() ? root.get().namespace() : running.files.namespace();
    }

    public FormatLevel level() {
        return namespace().level();
    }

    public GroupProposals proposals() {
        return new GroupProposals(this);
    }

    FileRepairs repairs() {
        return repairs;
    }

    public GroupApplier applier() {
        return running.applier;
    }

    public ReplicatedLog log() {
        return running.log;
    }

    public Flusher flusher() {
        return running.flusher;
    }

    public DirectoryDiskSpace diskSpace() {
        return diskSpace;
    }

    public GroupTime time() {
        return root.isPresent() ? root.get().time() : running.time;
    }

    /** Returns whether this node is the group's leader. */
    public boolean leads() {
        return running.log.leads();
    }

    /** Returns the Raft term, which changes with every new leader. */
    public long term() {
        return running.log.term();
    }

    public long registryChanges() {
        return others.isEmpty()
                ? 0
                : 1 + catchUp.fileGeneration() * CHANGES_PER_GENERATION
                        + running.applier.registryChanges();
    }

    /** Returns all members, or none on a single node. */
    public List<Peer> members() {
        return running.log.peers();
    }

    public Optional<String> leader() {
        return running.log.leader();
    }

    /** Returns the client for the other members, or empty on a single node. */
    public Optional<OtherMembers> others() {
        return others;
    }

    /** False while the first start replays the log. */
    boolean isStarted() {
        return running != null;
    }

    public boolean isClosed() {
        return closed.get();
    }

    /** Transfers leadership to another member, if one is eligible. */
    public void handOver() {
        handOver(_ -> true);
    }

    public void handOver(Predicate<ReplicatedLog.Peer> eligible) {
        running.log.handOver(eligible);
    }

    /** Returns a time-ordered ID, so that the operations of one entry are adjacent in the deduplication index. */
    public OperationId newOperation() {
        return new OperationId(HexId.timeOrdered(clock.millis(), random));
    }

    /** Waits until this node has applied everything that any node acknowledged before this call. */
    public void awaitCurrent() throws ObjectStoreException.Unavailable {
        awaitCurrent(ReadBarrier.Scope.EVERYTHING);
    }

    public void awaitCurrent(ReadBarrier.Scope scope) throws ObjectStoreException.Unavailable {
        if (barrier.isCaughtUpWithLeader(running.log, scope)) {
            return;
        }
        try {
            running.log.awaitCurrent(CATCH_UP_TIMEOUT);
        } catch (ProposalOutcomeUnknown e) {
            throw new ObjectStoreException.Unavailable(String.valueOf(e.getMessage()), RETRY_AFTER, e);
        }
    }

    public ReadIndex readIndex() throws IOException {
        Running open = running;
        return ReadBarrier.awaitReadIndex(open.log, open.applier);
    }

    public boolean isCurrent() {
        try {
            running.log.awaitCurrent(CURRENT_CHECK_TIMEOUT);
            return true;
        } catch (ProposalOutcomeUnknown _) {
            return false;
        }
    }

    /** Waits until an entry has been applied here. */
    public boolean awaitApplied(long index, Duration timeout) {
        try {
            running.applier.awaitAppliedAfter(index - 1, timeout);
            return running.applier.applied().index() >= index;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Turns this single node into the first member of a group. Writes wait meanwhile.
     *
     * @throws IOException if the log cannot be opened at that address; the node then becomes a member at its next start
     */
    public synchronized void bootstrap(OtherMembers group) throws IOException {
        GroupMember member = group.self();
        if (others.isPresent()) {
            throw new IllegalStateException("this node is a member already");
        }
        Running alone = running;
        alone.flusher.close();
        alone.log.stopProposals();
        alone.log.markDurable(alone.flusher.flush());
        // Raft's internal entries may follow the last operation.
        LogPosition durable = alone.log.durable();
        alone.log.close();
        Path raft = settings.folder().resolve("raft");
        ReplicatedLog.bootstrap(raft, durable, member.membership());
        others = Optional.of(group);
        // The files stay open, so reads continue.
        ReplicatedLog log = ReplicatedLog.open(raft, settings.log(), alone.applier, member.membership(),
                catchUp::onFallenBehind);
        Flusher flusher = new Flusher(alone.files, diskSpace, alone.applier, log, alone.time, settings);
        flusher.start();
        running = new Running(alone.files, alone.applier, log, flusher, alone.time, new AtomicBoolean());
        catchUp.awaitQuorum(() -> false);
    }

    public CatchUp catchUp() {
        return catchUp;
    }

    /** Closes the log and the files without a flush, so that a copy can replace them. */
    public synchronized void suspend() throws IOException {
        stop(/* flush= */ false);
    }

    synchronized void resume() throws IOException {
        running = start();
        if (closed.get()) {
            suspend();
        }
    }

    /** The name of this member. */
    public String name() {
        return others.orElseThrow().self().name();
    }

    /** Waits until a read of this leader's files is linearizable. */
    public void confirmLeadership() throws RefusedCall {
        try {
            running.log.awaitCurrent(ReadIndex.TIMEOUT);
        } catch (ProposalOutcomeUnknown e) {
            throw new RefusedCall(RefusedCall.CONFLICT, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Queries a bucket's file like {@link #withFile}, for a caller whose group map may be stale.
     *
     * @throws RefusedCall with GONE if this group does not serve the bucket now
     */
    public <T> T useIfServed(ContainerRef ref, Function<ContainerFile, T> query) throws ObjectStoreException,
            RefusedCall {
        // Opening a file that belongs elsewhere would quarantine it.
        Optional<T> answer = files().containers().exists(ref)
                || files().index().fileState(ref) == WorkIndex.FileState.MADE
                        ? withFile(ref,
                                file -> file.handoff().isServing()
                                        ? Optional.of(query.apply(file))
                                        : Optional.<T>empty())
                        : Optional.empty();
        return answer.orElseThrow(() -> new RefusedCall(RefusedCall.GONE, "the bucket is moving to another group"));
    }

    /** Runs a query on a container's open file. */
    public <T> T withFile(ContainerRef ref, Function<ContainerFile, T> query) throws ObjectStoreException {
        try {
            return files().containers().withOpenFile(ref, query);
        } catch (DamagedFileException e) {
            throw missingFileError(ref, e);
        } catch (VolumeFailedException | FormatTooNewException e) {
            throw new ObjectStoreException.Unavailable(String.valueOf(e.getMessage()), RETRY_AFTER, e);
        }
    }

    /** A file that is listed and cannot be read is damaged; one of no listed container has been removed. */
    private ObjectStoreException missingFileError(ContainerRef ref, DamagedFileException e) {
        if (namespace().byRef(ref).isEmpty()
                || files().index().fileState(ref) == WorkIndex.FileState.DROPPED) {
            return new ObjectStoreException.Unavailable("bucket " + ref + " is no longer there",
                    RETRY_AFTER, e);
        }
        repairs.onDamagedRead(ref);
        String name = namespace().byRef(ref)
                .map(entry -> entry.name().value()).orElse("");
        return new ObjectStoreException.Damaged(
                "bucket " + name + ": " + files().containers().clientMessage(ref, e),
                e);
    }

    /** Returns why the group rejects writes, or empty if it accepts them. */
    public Optional<ContainerFiles.Damage> writeBlocker() {
        Optional<String> why = running.log.acceptsProposals()
                ? diskSpace.refusalOfGrowth().map(Refusal.NoRoom::reason)
                : Optional.of(
                        "the Raft log has stopped; see the node's log for the cause, repair the disk, then restart");
        Instant since = why.isEmpty() ? null : Objects.requireNonNullElseGet(blockedSince, clock::instant);
        blockedSince = since;
        return why.map(reason -> new ContainerFiles.Damage("it accepts no writes: " + reason,
                Objects.requireNonNull(since, "set with the reason"), 1));
    }

    /** The last entry of the log that was applied. */
    public long appliedIndex() {
        return running.log.appliedIndex();
    }

    /** Syncs all acknowledged commands to the files, and lets the log be purged up to there. */
    public LogPosition flush() throws IOException {
        return running.flusher.flush();
    }

    /**
     * After a clean stop the files hold everything, so that the next start has nothing to replay and damage to the log
     * loses nothing. The log writes what waits before it stops; then nothing changes the files any more.
     */
    @Override
    public void close() throws IOException {
        if (!closed.getAndSet(true)) {
            stop(/* flush= */ true);
        }
    }

    /** Does nothing for files that are closed already, since a copy may have replaced them. */
    private void stop(boolean flush) throws IOException {
        Running open = running;
        // A copy holds the group's monitor for as long as it takes.
        synchronized (open) {
            if (open.stopped.getAndSet(true)) {
                return;
            }
            open.flusher.close();
            try {
                if (flush) {
                    open.log.markDurable(open.flusher.flush());
                }
            } catch (IOException | VolumeFailedException e) {
                LOG.warn("the metadata files could not be flushed; the next start applies the log's last entries again",
                        e);
            }
            open.log.close();
            open.files.close();
        }
    }
}
