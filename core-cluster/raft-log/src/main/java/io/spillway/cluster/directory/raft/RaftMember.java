package io.spillway.cluster.directory.raft;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.logging.Level;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.state.LogPosition;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a Ratis server on the log's folder. After a failure, a new instance resumes from the files' durable
 * position.
 */
final class RaftMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);
    /** gRPC uses java.util.logging, which forgets a logger's level unless it is strongly referenced. */
    private static final java.util.logging.Logger GRPC_LOGGER = java.util.logging.Logger
            .getLogger("org.apache.ratis.thirdparty.io.grpc");
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PROGRESS_LOG_INTERVAL = Duration.ofSeconds(10);

    private final Membership membership;
    private final LogFolder folder;

    private final RaftServer server;
    private final LogStateMachine machine;
    private final Lock appendLock = new ReentrantLock();
    private final AtomicLong heardCommit = new AtomicLong(-1);
    /** Whether a candidate has activated this member, and no leader has reached it while it was open. */
    private volatile boolean activatedForVote;

    private RaftMember(Membership membership, LogFolder folder, RaftServer server,
            LogStateMachine machine) {

        this.membership = membership;
        this.folder = folder;
        this.server = server;
        this.machine = machine;
    }

    /**
     * Starts the server. On a single node, returns once all entries after the durable position are replayed.
     *
     * @param fallenBehind run when the others no longer have the next entry that this member needs
     * @throws IOException if the log is damaged, or missing although the directory has been in use
     */
    static RaftMember start(Path directory, ReplicatedLogSettings settings, BatchApplier applier,
            Membership membership, Runnable fallenBehind) throws IOException {
        DurablePosition durableFile = new DurablePosition(directory);
        @Nullable
        LogPosition durable = durableFile.load().orElse(null);
        LogFolder folder = new LogFolder(directory);
        folder.finishSwap();
        if (durable != null && !folder.isIntact()) {
            throw new IOException(
                    "the log under " + directory + " is missing although operations up to " + durable.index()
                            + " were written; an empty log would lose what came after them. Restore the folder");
        }
        LogTail.repair(folder.current(), settings.maxEntryBytes(), durable == null ? LogPosition.START : durable,
                directory.resolve(LogTail.GIVE_UP));

        LogStateMachine machine = new LogStateMachine(applier, durableFile, durable, folder, fallenBehind);
        RaftServer server = RaftServer.newBuilder()
                .setServerId(membership.id())
                .setGroup(buildRaftGroup(membership))
                .setStateMachine(machine)
                .setProperties(buildRaftProperties(directory, settings, membership))
                .setParameters(transportParameters(membership))
                .setOption(folder.isInitialized()
                        ? RaftStorage.StartupOption.RECOVER
                        : RaftStorage.StartupOption.FORMAT)
                .build();
        RaftMember member = new RaftMember(membership, folder, server, machine);
        try {
            server.start();
            switch (membership) {
                case Membership.Alone _ -> member.awaitReplay();
                case Membership.Member self -> LogPort.attach(self, member);
            }
            return member;
        } catch (IOException e) {
            server.close();
            throw e;
        } catch (RuntimeException e) {
            server.close();
            throw new IOException(
                    "the Raft log under " + directory
                            + " cannot be read; it is damaged, or of another version. Restore it, or all metadata,"
                            + " from a backup",
                    e);
        }
    }

    private static RaftGroup buildRaftGroup(Membership membership) {
        return switch (membership) {
            case Membership.Alone alone -> RaftGroup.valueOf(LogFolder.GROUP,
                    RaftPeer.newBuilder().setId(alone.id()).setAddress("in-process:0").build());
            // The peers are read from the folder. If they were passed here, a wiped member could vote despite having
            // lost its log.
            case Membership.Member _ -> RaftGroup.valueOf(LogFolder.GROUP);
        };
    }

    private static RaftProperties buildRaftProperties(Path directory, ReplicatedLogSettings settings,
            Membership membership) {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.server.storage.dir", directory.toString());
        properties.set("raft.server.log.purge.upto.snapshot.index", "true");
        properties.set("raft.server.log.purge.gap", "1");
        properties.set("raft.server.log.segment.size.max", settings.segmentBytes() + "B");
        properties.set("raft.server.log.preallocated.size", settings.segmentBytes() + "B");
        properties.set("raft.server.log.segment.cache.num.max", "2");
        // The buffers are off heap and held for the life of the group; 8 KiB are for what Ratis wraps around an entry.
        properties.set("raft.server.log.appender.buffer.byte-limit", settings.maxEntryBytes() + (4 << 10) + "B");
        properties.set("raft.server.log.write.buffer.size", settings.maxEntryBytes() + (8 << 10) + "B");
        // Commit metadata would double the entries and syncs; a new leader finds the commit index by appending an
        // entry.
        properties.set("raft.server.log.log-metadata.enabled", "false");
        properties.set("raft.server.log.unsafe-flush.enabled", "false");
        properties.set("raft.server.log.async-flush.enabled", "false");
        // Each entry is synced before the next is written, so that a power cut can tear only the last; see LogTail.
        RaftServerConfigKeys.Log.setForceSyncNum(properties, 1);
        properties.set("raft.server.snapshot.auto.trigger.enabled", "false");
        // By default, a process that was frozen for a minute closes its log. It can simply catch up instead.
        properties.set("raft.server.close.threshold", "36500d");
        // The files store outcomes by operation ID, so Ratis' retry cache only costs heap.
        properties.set("raft.server.retrycache.expirytime", "5s");
        switch (membership) {
            case Membership.Alone _ -> {
                properties.set("raft.rpc.type", InProcessRpc.class.getName());
                properties.set("raft.server.rpc.first-election.timeout.min", "10ms");
                properties.set("raft.server.rpc.first-election.timeout.max", "20ms");
            }
            case Membership.Member member -> {
                properties.set("raft.rpc.type", "GRPC");
                properties.set("raft.grpc.server.host", member.host());
                properties.set("raft.grpc.server.port", String.valueOf(member.port()));
                properties.set("raft.grpc.message.size.max", settings.maxEntryBytes() + (2 << 20) + "B");
                // These timeouts elect a leader within 1.5 s, without spurious elections on a busy machine.
                properties.set("raft.server.rpc.timeout.min", "600ms");
                properties.set("raft.server.rpc.timeout.max", "1200ms");
                // A leader that lost its majority may have the longest log. By default it would not run again for 10 s.
                properties.set(RaftServerConfigKeys.LeaderElection.LEADER_STEP_DOWN_WAIT_TIME_KEY, "1200ms");
                // The batcher already groups operations; the default pause of 1 ms between sends only adds latency.
                properties.set(RaftServerConfigKeys.Log.Appender.WAIT_TIME_MIN_KEY, "0ms");
                properties.set("raft.server.staging.timeout", "30s");
                // There are no snapshot files to send: a member that is far behind copies the directory's files.
                properties.set("raft.server.log.appender.install.snapshot.enabled", "false");
                // Ratis 3.3 would queue a follower's appends in one chain of futures. One failure then fails all later
                // appends, and a repeated request is acknowledged without the entries that it adds.
                RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
                // Without backoff, a leader burns a core on a member that is offline. The pause stays below the
                // heartbeat interval of 300 ms, or else a heartbeat would displace the entries after each refusal.
                properties.set("raft.server.log.appender.retry.policy", "1ms,10,150ms,2000000000");
                properties.set("raft.server.read.option", "LINEARIZABLE");
                properties.set("raft.server.read.leader.lease.enabled", "true");
            }
        }
        return properties;
    }

    private static Parameters transportParameters(Membership membership) {
        if (membership instanceof Membership.Member member) {
            // Silence the notice about Linux features that gRPC logs at every start.
            GRPC_LOGGER.setLevel(Level.WARNING);
            return LogPort.outboundOnly(member);
        }
        return new Parameters();
    }

    /**
     * Passes a leader's request to Ratis. After a pause, requests from several connections arrive at once, and Ratis
     * checks and appends their entries without one lock around both steps. Heartbeats do not wait for it.
     */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (activatedForVote && !hasLeft()) {
            activatedForVote = false;
        }
        request.getCommitInfosList().stream()
                .filter(commit -> commit.getServer().getId().equals(request.getServerRequest().getRequestorId()))
                .forEach(commit -> heardCommit.accumulateAndGet(commit.getCommitIndex(), Math::max));
        if (request.getEntriesCount() == 0) {
            return server.appendEntriesAsync(request);
        }
        appendLock.lock();
        try {
            return server.appendEntriesAsync(request);
        } finally {
            appendLock.unlock();
        }
    }

    /** Returns the highest commit index that leaders have named since the last call, or -1 if none has called. */
    long takeHeardCommit() {
        return heardCommit.getAndSet(-1);
    }

    /**
     * Passes a candidate's request to Ratis, which syncs the file of a vote but not its folder. After a power cut, this
     * member could otherwise vote twice in one term.
     */
    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        DivisionInfo state = division().getInfo();
        if (state.getLifeCycleState() == LifeCycle.State.STARTING) {
            activate(request.getServerRequest(), state.getCurrentTerm());
        }
        RequestVoteReplyProto reply = server.requestVote(request);
        FileTrees.sync(folder.current());
        return reply;
    }

    /**
     * Ratis lets a newcomer vote only after a leader's heartbeat. If the leader failed during the join, there may be no
     * next leader without that vote. This heartbeat changes neither the term, the log nor the commit index. It
     * starts the election timer, and until that fires, a member that knew no leader takes the candidate for it.
     */
    private void activate(RaftRpcRequestProto candidate, long term) throws IOException {
        activatedForVote = true;
        RaftPeerId sender = leader().orElse(RaftPeerId.valueOf(candidate.getRequestorId()));
        AppendEntriesReplyProto _ = server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(candidate.toBuilder().setRequestorId(sender.toByteString())).setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build());
    }

    private void awaitReplay() throws IOException {
        long begun = System.nanoTime();
        long loggedAt = begun;
        while (true) {
            try {
                machine.ready().get(100, TimeUnit.MILLISECONDS);
                throwIfStopped();
                return;
            } catch (TimeoutException e) {
                throwIfStopped();
                long now = System.nanoTime();
                if (now - begun > START_TIMEOUT.toNanos()) {
                    throw new IOException("the Raft log did not become ready in " + START_TIMEOUT.toMinutes()
                            + " minutes; the last entry that was applied is " + machine.getLastAppliedTermIndex(), e);
                }
                if (now - loggedAt > PROGRESS_LOG_INTERVAL.toNanos()) {
                    loggedAt = now;
                    LOG.info("still applying the Raft log, since the last stop was not a clean one; at entry {}",
                            machine.getLastAppliedTermIndex().getIndex());
                }
            } catch (ExecutionException e) {
                throw new IOException("the Raft log did not start", e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while the Raft log started", e);
            }
        }
    }

    private void throwIfStopped() throws IOException {
        Throwable fault = machine.fault();
        if (fault != null) {
            throw new IOException("an entry of the Raft log could not be applied: " + fault.getMessage(), fault);
        }
    }

    RaftPeerId id() {
        return membership.id();
    }

    RaftServer server() {
        return server;
    }

    LogStateMachine machine() {
        return machine;
    }

    /** Returns why the server has stopped, or null while it runs. Ratis may close itself without a failed entry. */
    @Nullable
    Throwable stopCause() {
        Throwable fault = machine.fault();
        return fault == null && (server.getLifeCycleState().isClosingOrClosed() || hasDivisionFailed())
                ? new IllegalStateException("Ratis has closed itself")
                : fault;
    }

    /**
     * Whether the group has admitted this member, and Ratis has not activated it. That lasts if the leader's appender
     * was restarted during the join: the new one marks every request as initializing. Or Ratis has activated it before
     * the entry that admits it arrived, and closed it at its first election timeout; the group may then lack its
     * quorum. The same befalls a member that voted during its unfinished removal. Opening the log again ends all three.
     */
    boolean awaitsActivation() {
        try {
            return hasLeft() && (activatedForVote || !machine.wasAdmitted())
                    || division().getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                            && folder.members().stream().anyMatch(peer -> peer.name().equals(id().toString()));
        } catch (IOException _) {
            return false;
        }
    }

    /** Ratis closes a member that its group has removed. */
    boolean hasLeft() throws IOException {
        return membership instanceof Membership.Member && division().getInfo().getLifeCycleState().isClosingOrClosed();
    }

    /** Returns whether this member is the leader and ready to append. */
    boolean leads() {
        try {
            return machine.leads() && division().getInfo().isLeader();
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Ratis closes only the division if it cannot store a change of members, as on a full disk. It does the same to a
     * member that was removed, which must stay closed.
     */
    private boolean hasDivisionFailed() {
        try {
            RaftServer.Division division = division();
            return division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED && !machine.isDismissed()
                    && division.getRaftConf().getPeer(server.getId()) != null;
        } catch (IOException _) {
            return false;
        }
    }

    RaftServer.Division division() throws IOException {
        return server.getDivision(LogFolder.GROUP);
    }

    Optional<RaftPeerId> leader() {
        try {
            return Optional.ofNullable(division().getInfo().getLeaderId());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Returns all members of the group, including this one. */
    List<RaftPeer> peers() {
        try {
            return List.copyOf(division().getRaftConf().getAllPeers());
        } catch (IOException _) {
            return List.of();
        }
    }

    /** Returns each member's commit index, as far as this member knows it. */
    List<CommitInfoProto> commits() {
        try {
            return List.copyOf(division().getCommitInfos());
        } catch (IOException _) {
            return List.of();
        }
    }

    /** The size of the log on disk. */
    long bytes() throws IOException {
        long sum = 0;
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(folder.current(), "log_*")) {
            for (Path segment : segments) {
                // Zero for a segment that Ratis has just renamed or purged.
                sum += segment.toFile().length();
            }
        }
        return sum;
    }

    @Override
    public void close() throws IOException {
        try (Closeable _ = this::closeServer) {
            if (membership instanceof Membership.Member self) {
                LogPort.detach(self, this);
            }
        }
    }

    /**
     * Ratis 3.3 joins its cache evictor while it holds the lock that the evictor may be waiting for, and then waits for
     * a day.
     */
    private void closeServer() throws IOException {
        FutureTask<Boolean> closing = new FutureTask<>(() -> {
            server.close();
            return true;
        });
        Thread.ofPlatform().daemon().name("directory-log-close").start(closing);
        try {
            closing.get(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the Raft log did not close; restart this node", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
