package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.raft.Batcher.Proposal;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable, ordered log of the directory's operations.
 *
 * <p>An acknowledged operation is on disk and has been applied. Many callers share one entry and one sync. An operation
 * whose outcome is unknown may be proposed again: the applier recognizes its ID and returns the first outcome.
 */
public final class ReplicatedLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedLog.class);
    private static final Duration REOPEN_PAUSE = Duration.ofSeconds(1);
    private static final Duration WATCH_EVERY = Duration.ofSeconds(1);
    /** Bounds the wait for a leader that may have failed. */
    private static final Duration READ_INDEX_TIMEOUT = Duration.ofSeconds(1);
    /** In a group, an entry costs messages, a sync and a transaction on every node, so fuller ones are worth a wait. */
    private static final Duration LINGER = Duration.ofMillis(100);
    private static final Duration MEMBERSHIP_CHANGE_TIMEOUT = Duration.ofSeconds(40);
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(10);

    /** Ratis stops its writer in well under this after it has closed the log. */
    private static final Duration WAKE_PAUSE = Duration.ofMillis(5);

    private final Path directory;
    private final LogRetention retention;
    private final ReplicatedLogSettings settings;
    private final BatchApplier applier;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong callIdCounter = new AtomicLong();
    private final Batcher batcher;
    private final Membership membership;
    private final Runnable fallenBehind;
    private final CoalescedRead<RaftClientReply> readIndex = new CoalescedRead<>(this::requestReadIndex);
    private final SilentPeers silent = new SilentPeers();
    private final StallWatch stall = new StallWatch();
    volatile RaftMember member;
    private long reopenedAt = System.nanoTime();
    private boolean closed;

    private ReplicatedLog(Path directory, ReplicatedLogSettings settings, BatchApplier applier, Membership membership,
            Runnable fallenBehind) throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.retention = new LogRetention(settings, System::nanoTime);
        this.applier = applier;
        this.membership = membership;
        this.fallenBehind = fallenBehind;
        this.member = start();
        this.batcher = new Batcher(settings, this::append,
                membership instanceof Membership.Member ? LINGER : Duration.ZERO);
        if (membership instanceof Membership.Member) {
            Thread.ofVirtual().name("directory-log-watch").start(this::watch);
        }
    }

    /**
     * Opens the log, or creates one in an empty folder, and replays the entries after the durable position. A group
     * member returns before it has contacted the others; use {@link #awaitCurrent} to wait until it has caught up.
     *
     * @param fallenBehind run when this member must copy the directory's files, because the others have purged entries
     *     that it lacks
     * @throws IOException if the log is damaged, or missing although the directory has been in use
     */
    public static ReplicatedLog open(Path directory, ReplicatedLogSettings settings, BatchApplier applier,
            Membership membership, Runnable fallenBehind) throws IOException {
        Files.createDirectories(directory);
        return new ReplicatedLog(directory, settings, applier, membership, fallenBehind);
    }

    /**
     * Makes a closed log the log of a group, of which this node is the only member yet.
     *
     * @param durable where the log ended; the directory's files hold everything up to there
     */
    public static void bootstrap(Path directory, LogPosition durable, Membership.Member only) throws IOException {
        new DurablePosition(directory).store(durable);
        new LogFolder(directory).resetAfter(durable, Optional.of(only.peer()));
    }

    /** Whether the log in this directory belongs to one node without others. */
    public static boolean isSingleNode(Path directory) throws IOException {
        return members(directory).stream().map(Peer::name).toList()
                .equals(List.of(new Membership.Alone().id().toString()));
    }

    /** The members as the log in this directory names them; none if it has not heard of them yet. */
    public static List<Peer> members(Path directory) throws IOException {
        return new LogFolder(directory).members();
    }

    /**
     * Starts a new log after files that were copied from another member. The log must be closed or absent.
     *
     * @param copied a position that all the files have reached
     */
    public static void resetAfter(Path directory, LogPosition copied) throws IOException {
        Files.createDirectories(directory);
        new LogFolder(directory).resetAfter(copied, Optional.empty());
        new DurablePosition(directory).store(copied);
    }

    private RaftMember start() throws IOException {
        return RaftMember.start(directory, settings, applier, membership, fallenBehind);
    }

    /**
     * Reopens a member's stopped log. A single node does that at its next proposal, but a member may get none while the
     * others wait for it.
     */
    private void watch() {
        boolean wasInactive = false;
        while (true) {
            try {
                Thread.sleep(WATCH_EVERY);
                RaftMember last = member;
                boolean inactive = last.awaitsActivation();
                Throwable fault = inactive && wasInactive
                        ? new IllegalStateException("the leader has not activated this member")
                        : last.stopCause();
                wasInactive = inactive;
                synchronized (this) {
                    if (closed) {
                        return;
                    }
                }
                if (fault != null) {
                    last.close();
                    RaftMember _ = reopen(last, fault);
                } else {
                    remedyStall(last);
                    silent.check(member);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            } catch (IOException | ProposalOutcomeUnknown | RuntimeException e) {
                LOG.debug("the directory's log stays stopped, and is tried again", e);
            }
        }
    }

    private void remedyStall(RaftMember running) throws IOException, ProposalOutcomeUnknown, InterruptedException {
        switch (running.hasLeft() ? StallWatch.Remedy.NONE : stall.check(running)) {
            case NONE -> {
            }
            case HAND_OVER -> handOver(_ -> true);
            case REOPEN -> {
                RaftMember _ = reopen(running, new IllegalStateException("it took none of the leader's entries"));
            }
        }
    }

    /** Whether this member of a group has stopped, or has for seconds not written or applied entries that wait. */
    public boolean isStalled() {
        return membership instanceof Membership.Member && (stall.isStalled() || member.stopCause() != null);
    }

    /**
     * Writes an operation and waits until it has been synced and applied.
     *
     * @param timeout after which the caller no longer waits; the operation may be applied all the same
     * @return the applier's answer
     * @throws ProposalRefused if it did not enter the log
     */
    public byte[] propose(byte[] operation, Duration timeout) throws ProposalOutcomeUnknown, ProposalRefused {
        Proposal proposal = new Proposal(operation, System.nanoTime() + timeout.toNanos(), new CompletableFuture<>());
        batcher.submit(proposal);
        try {
            return proposal.answer().get();
        } catch (ExecutionException e) {
            throw unknownOutcomeError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProposalOutcomeUnknown("interrupted while the Raft log was writing", e);
        }
    }

    /**
     * Records that the directory's files are synced up to this position. Replay will start after it and any directly
     * following entries without operations, and the log is purged up to there. An earlier position has no effect.
     */
    public synchronized void markDurable(LogPosition position) throws IOException {
        RaftMember running = member;
        running.machine().publishDurable(position);
        if (running.hasLeft()) {
            return;
        }
        running.machine().setPurgeLimit(maxPurgeableIndex(running));
        try {
            RaftClientReply reply = running.server()
                    .snapshotManagement(SnapshotManagementRequest.newCreate(client, running.id(), LogFolder.GROUP,
                            callIdCounter.incrementAndGet(), PURGE_TIMEOUT.toMillis(), 1));
            if (!reply.isSuccess()) {
                throw new IOException("the Raft log could not be purged", reply.getException());
            }
        } catch (TimeoutIOException e) {
            // Ratis lets the timer of an earlier request fail the current one. The next flush purges as well.
            LOG.debug("the Raft log was not purged this time", e);
        }
    }

    /** The last entry that another member has stays, since the next append must name it. */
    private long maxPurgeableIndex(RaftMember running) throws IOException {
        long durable = running.machine().durable().index();
        long index = fitsHeap()
                ? retention.maxPurgeableIndex(durable, peers(), running.bytes(), applier.hasSpareSpace())
                : durable;
        return membership instanceof Membership.Member ? index - 1 : index;
    }

    /** Whether disk and heap allow the log to be kept for another member. */
    public boolean mayGrow() throws IOException {
        return applier.hasSpareSpace() && fitsHeap();
    }

    private boolean fitsHeap() throws IOException {
        long first = member.division().getRaftLog().getStartIndex();
        return LogBudget.NODE.mayGrow(client, first == RaftLog.INVALID_LOG_INDEX ? 0 : appliedIndex() - first);
    }

    /**
     * Reads an applied entry again; one without operations is skipped.
     *
     * @throws IOException if it has been purged
     */
    public void read(long index, BiConsumer<LogPosition, List<byte[]>> operations) throws IOException {
        LogEntryProto entry = member.division().getRaftLog().get(index);
        if (entry == null) {
            throw new IOException("the Raft log no longer has entry " + index);
        }
        if (entry.hasStateMachineLogEntry()) {
            operations.accept(new LogPosition(entry.getTerm(), index),
                    Frame.split(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
        }
    }

    /** Returns the durable position, as loaded at startup or since advanced by {@link #markDurable}. */
    public LogPosition durable() {
        return member.machine().durable();
    }

    /**
     * Whether a proposal would be written now; a log that has stopped is opened again for it if its cause has passed.
     */
    public boolean acceptsProposals() {
        LogStateMachine machine = member.machine();
        return (machine.fault() == null || !machine.isLogBroken()) && applier.canResume();
    }

    /** The last entry that was applied. */
    public long appliedIndex() {
        return member.machine().getLastAppliedTermIndex().getIndex();
    }

    /** Whether this member holds entries that it has not applied yet. */
    public boolean hasUnapplied() {
        try {
            return member.division().getRaftLog().getFlushIndex() > appliedIndex();
        } catch (IOException _) {
            return true;
        }
    }

    /**
     * Ratis has given the entry its index when {@code submitClientRequestAsync} returns, so entries keep their order.
     */
    private CompletableFuture<List<byte[]>> append(byte[] entry) throws ProposalOutcomeUnknown, InterruptedException {
        RaftMember running = running();
        if (membership instanceof Membership.Member && !running.leads()) {
            throw new ProposalOutcomeUnknown("this node is not the leader");
        }
        try {
            return running.server()
                    .submitClientRequestAsync(buildRaftRequest(entry, RaftClientRequest.writeRequestType()))
                    .thenApply(reply -> {
                        if (!reply.isSuccess()) {
                            throw new CompletionException(reply.getException());
                        }
                        return Frame.split(reply.getMessage().getContent().asReadOnlyByteBuffer());
                    });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns the running server, reopening the log if it has stopped and the cause has cleared. Replay loses no
     * acknowledged operation and applies none twice.
     */
    private RaftMember running() throws ProposalOutcomeUnknown, InterruptedException {
        RaftMember last = member;
        Throwable fault = last.stopCause();
        return fault == null ? last : reopen(last, fault);
    }

    private synchronized RaftMember reopen(RaftMember last, Throwable fault)
            throws ProposalOutcomeUnknown, InterruptedException {
        if (last != member) {
            return member;
        }
        long pause = REOPEN_PAUSE.toNanos() - (System.nanoTime() - reopenedAt);
        if (pause > 0) {
            TimeUnit.NANOSECONDS.sleep(pause);
        }
        reopenedAt = System.nanoTime();
        if (closed || last.machine().isLogBroken() || !applier.canResume()) {
            throw new ProposalOutcomeUnknown("the Raft log has stopped: " + fault.getMessage(), fault);
        }
        try {
            last.close();
            member = start();
            LOG.info("the Raft log has resumed after a failure: {}", fault.getMessage());
            return member;
        } catch (IOException e) {
            throw new ProposalOutcomeUnknown("the Raft log has stopped and could not be opened again", e);
        }
    }

    private static ProposalOutcomeUnknown unknownOutcomeError(ExecutionException e) {
        return e.getCause() instanceof ProposalOutcomeUnknown unknown
                ? unknown
                : new ProposalOutcomeUnknown("the Raft log failed", e);
    }

    private RaftClientRequest buildRaftRequest(byte[] entry, RaftClientRequest.Type type) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(membership.id())
                .setGroupId(LogFolder.GROUP)
                .setCallId(callIdCounter.incrementAndGet())
                .setMessage(Message.valueOf(ByteString.copyFrom(entry)))
                .setType(type)
                .build();
    }

    /** Returns whether this node is the leader and has applied all entries of earlier leaders. */
    public boolean leads() {
        return membership instanceof Membership.Alone || member.leads();
    }

    /** Returns the current Raft term, or -1 if it is unavailable. */
    public long term() {
        try {
            return member.division().getInfo().getCurrentTerm();
        } catch (IOException _) {
            return -1;
        }
    }

    /** Writes the queued operations and rejects new ones. Written entries can still be marked durable and purged. */
    public void stopProposals() {
        batcher.close();
    }

    /** Returns the leader's name, if this member knows it. */
    public Optional<String> leader() {
        return member.leader().map(RaftPeerId::toString);
    }

    /**
     * Waits until this member has applied everything that any member acknowledged before this call.
     *
     * @throws ProposalOutcomeUnknown if it cannot reach a quorum, or has not caught up in time
     */
    public void awaitCurrent(Duration timeout) throws ProposalOutcomeUnknown {
        if (membership instanceof Membership.Alone) {
            return;
        }
        long end = System.nanoTime() + timeout.toNanos();
        @Nullable
        Throwable last = null;
        try {
            do {
                try {
                    RaftClientReply reply = readIndex.read().get(Math.max(1, end - System.nanoTime()),
                            TimeUnit.NANOSECONDS);
                    if (reply.isSuccess()) {
                        return;
                    }
                    last = reply.getException();
                } catch (ExecutionException e) {
                    last = e.getCause();
                } catch (TimeoutException e) {
                    last = e;
                }
                Thread.sleep(Batcher.RETRY_PAUSE);
            } while (System.nanoTime() < end);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            last = e;
        }
        throw new ProposalOutcomeUnknown("this node cannot reach a quorum, or is still catching up with it", last);
    }

    private CompletableFuture<RaftClientReply> requestReadIndex() {
        try {
            return member.server()
                    .submitClientRequestAsync(buildRaftRequest(new byte[0], RaftClientRequest.readRequestType()))
                    .orTimeout(READ_INDEX_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((reply, failure) -> silent.recordReadOutcome(failure == null && reply.isSuccess()));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * A member of the group.
     *
     * @param commit its last known commit index, or -1 if unknown
     */
    public record Peer(String name, String address, long commit) {}

    /** Returns the named member, without its commit index. */
    public Optional<Peer> peer(String name) {
        try {
            return Optional.ofNullable(member.division().getRaftConf().getPeer(RaftPeerId.valueOf(name)))
                    .map(peer -> new Peer(name, peer.getAddress(), -1));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Returns all members including this one, or an empty list on a standalone node. */
    public List<Peer> peers() {
        if (membership instanceof Membership.Alone) {
            return List.of();
        }
        Map<String, Long> commits = new HashMap<>();
        member.commits().forEach(
                commit -> commits.put(commit.getServer().getId().toStringUtf8(), commit.getCommitIndex()));
        return member.peers().stream()
                .map(peer -> new Peer(peer.getId().toString(), peer.getAddress(),
                        commits.getOrDefault(peer.getId().toString(), -1L)))
                .toList();
    }

    /**
     * Changes who the members are, one at a time unless one takes the place of another. Only the leader can.
     *
     * @throws IOException if the members are not the expected ones, the group has not agreed, or a new member has not
     *     caught up
     */
    public void changeMembers(List<Peer> expected, List<Peer> members) throws IOException {
        RaftMember leading = member;
        var change = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(raftPeers(expected)).setListenersInCurrentConf(List.of())
                .setServersInNewConf(raftPeers(members)).build();
        try {
            RaftClientReply reply = leading.server()
                    .setConfigurationAsync(new SetConfigurationRequest(client, leading.id(), LogFolder.GROUP,
                            callIdCounter.incrementAndGet(), change))
                    .get(MEMBERSHIP_CHANGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (!reply.isSuccess()) {
                throw new IOException("the membership change was rejected: " + reply.getException(),
                        reply.getException());
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the outcome of the membership change is unknown: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted during a membership change", e);
        }
    }

    /** Returns the names of the newest members, and of the previous ones until their change is applied here. */
    public List<Set<String>> memberSets() throws IOException {
        var members = member.division().getRaftConf();
        return Stream.of(members.getCurrentPeers(), members.getPreviousPeers())
                .limit(members.getLogEntryIndex() > appliedIndex() ? 2 : 1).filter(peers -> !peers.isEmpty())
                .map(peers -> peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet())).toList();
    }

    /** Whether the last change of members is complete and committed. */
    public boolean hasStableMembers() {
        try {
            var members = member.division().getRaftConf();
            return members.getPreviousPeers().isEmpty() && members.getLogEntryIndex() <= appliedIndex();
        } catch (IOException _) {
            return false;
        }
    }

    private static List<RaftPeer> raftPeers(List<Peer> members) {
        return members.stream().map(peer -> RaftPeer.newBuilder().setId(peer.name()).setAddress(peer.address()).build())
                .toList();
    }

    /** Transfers leadership to the most up-to-date eligible member, if this member is the leader. */
    public void handOver(Predicate<Peer> eligible) {
        RaftMember leading = member;
        if (membership instanceof Membership.Alone || !leading.leads()) {
            return;
        }
        peers().stream().filter(peer -> !peer.name().equals(leading.id().toString()))
                .filter(eligible).max(Comparator.comparingLong(Peer::commit))
                .ifPresent(next -> new LeadershipTransfer(leading).start(next.name()));
    }

    /** Writes the queued operations, then stops. Close the applier's files afterwards. */
    @Override
    public void close() throws IOException {
        batcher.close();
        synchronized (this) {
            closed = true;
            LogBudget.NODE.release(client);
            RaftMember last = member;
            Thread writer = last.machine().writer();
            if (writer != null && last.stopCause() == null
                    && last.division().getRaftLog() instanceof RaftLogBase log) {
                Thread.ofVirtual().name("directory-log-end").start(() -> endWriter(log, writer));
            }
            last.close();
        }
    }

    /**
     * Ratis' writer looks only once a second whether its log was closed, so it is woken. All entries are on disk by
     * then.
     */
    private static void endWriter(RaftLogBase log, Thread writer) {
        try {
            while (log.isOpened()) {
                Thread.sleep(WAKE_PAUSE);
            }
            while (!writer.join(WAKE_PAUSE)) {
                writer.interrupt();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
