package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.state.LogPosition;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Passes entries to the applier. There are no snapshot files: Ratis is given the durable position of the directory's
 * files as its snapshot, and purges the log up to it.
 */
final class LogStateMachine extends BaseStateMachine {
    /** A joining member is offered a snapshot once for each attempt. */
    private static final int MAX_DECLINED = 10;

    private final AtomicInteger declined = new AtomicInteger();
    private final BatchApplier applier;
    private final DurablePosition durableFile;
    private final LogFolder folder;
    private final Runnable fallenBehind;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final Object publishLock = new Object();

    /** The last change of members that was applied, until it is known to be on disk. */
    private final AtomicReference<@Nullable LogEntryProto> unsyncedMembers = new AtomicReference<>();
    private volatile @Nullable LogPosition durablePosition;
    /** The position last reported to Ratis, which requests a new snapshot only when later entries have been applied. */
    private volatile @Nullable LogPosition publishedPosition;
    private volatile @Nullable Throwable fault;
    private volatile boolean logBroken;
    private volatile long lastOperation;
    private volatile boolean isLeader;
    private volatile boolean admitted;
    private volatile boolean dismissed;
    private volatile long purgeableIndex = Long.MAX_VALUE;
    /** The snapshot index that Ratis holds. Reporting a lower one terminates the member, even after a restart. */
    private long purgedIndex;
    private volatile @Nullable Thread writer;
    private @Nullable Path syncedSegment;

    /** @param fallenBehind run when the leader has purged what this member needs next */
    LogStateMachine(BatchApplier applier, DurablePosition durableFile, @Nullable LogPosition durablePosition,
            LogFolder folder,
            Runnable fallenBehind) {
        this.applier = applier;
        this.durableFile = durableFile;
        this.folder = folder;
        this.fallenBehind = fallenBehind;
        this.durablePosition = durablePosition;
        this.publishedPosition = durablePosition;
        this.lastOperation = durable().index();
        this.purgedIndex = durable().index();
    }

    /** Completes when this member is the leader and has applied every entry of earlier runs. */
    CompletableFuture<Void> ready() {
        return ready;
    }

    /** Whether this member leads and has applied every entry of earlier leaders. */
    boolean leads() {
        return isLeader;
    }

    @Nullable
    Throwable fault() {
        return fault;
    }

    /** Whether the group has had this member at any time of this run. */
    boolean wasAdmitted() {
        return admitted;
    }

    /** Whether the log itself failed a write or a sync: then what it holds is in doubt until the next start. */
    boolean isLogBroken() {
        return logBroken;
    }

    /** The thread that writes the log's files; null before the first entry. */
    @Nullable
    Thread writer() {
        return writer;
    }

    LogPosition durable() {
        LogPosition position = durablePosition;
        return position == null ? LogPosition.START : position;
    }

    void publishDurable(LogPosition position) throws IOException {
        // Read this before the operation's index, which is written first, so that no operation is skipped.
        TermIndex applied = getLastAppliedTermIndex();
        LogPosition reached = position.index() >= lastOperation && applied.getIndex() > position.index()
                ? new LogPosition(applied.getTerm(), applied.getIndex())
                : position;
        synchronized (publishLock) {
            if (reached.compareTo(durable()) > 0) {
                LogEntryProto members = unsyncedMembers.get();
                if (members != null) {
                    folder.syncMembers(members);
                    unsyncedMembers.compareAndSet(members, null);
                }
                durableFile.store(reached);
                durablePosition = reached;
            }
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        admitted = folder.members().stream().anyMatch(peer -> peer.name().equals(server.getId().toString()));
        LogPosition position = durablePosition;
        if (position != null) {
            setLastAppliedTermIndex(TermIndex.valueOf(position.term(), position.index()));
        }
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        LogPosition position = publishedPosition;
        return position == null ? null : new FileListSnapshotInfo(List.of(), position.term(), position.index());
    }

    /** Sets the last index that may be purged, even if later entries are durable. */
    void setPurgeLimit(long index) {
        purgeableIndex = index;

    }

    @Override
    public long takeSnapshot() {
        LogPosition position = durable();
        publishedPosition = position;
        long upTo = Math.min(position.index(), purgeableIndex);
        if (upTo < purgedIndex) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        purgedIndex = upTo;
        return upTo;
    }

    /** The future never completes, because the member is stopped for the copy and then restarted. */
    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex first) {
        fallenBehind.run();
        return new CompletableFuture<>();
    }

    /**
     * If this member ends exactly where the leader's log begins, Ratis 3.3 loops: the leader lacks the previous entry
     * and offers a snapshot, and the member declines it. A copy ends that.
     */
    void onSnapshotDeclined() {
        if (declined.incrementAndGet() % MAX_DECLINED == 0) {
            fallenBehind.run();
        }
    }

    /** Serves as the read barrier: Ratis calls it once everything acknowledged before the request is applied. */
    @Override
    public CompletableFuture<Message> query(Message question) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = Objects.requireNonNull(transaction.getLogEntry());
        Throwable earlier = fault;
        if (earlier != null) {
            return CompletableFuture.failedFuture(earlier);
        }
        List<byte[]> operations = Frame
                .split(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        lastOperation = entry.getIndex();
        try {
            List<byte[]> answers = applier.apply(new LogPosition(entry.getTerm(), entry.getIndex()), operations);
            if (answers.size() != operations.size()) {
                throw new IllegalStateException(answers.size() + " answers to " + operations.size() + " operations");
            }
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.valueOf(ByteString.copyFrom(Frame.join(answers))));
        } catch (RuntimeException | Error e) {
            // Stop applying, because a skipped entry would leave the files inconsistent with the log forever.
            fault = e;
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Ratis syncs a segment's bytes but not the folder in which it made or renamed the segment. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        writer = Thread.currentThread();
        try {
            syncFolderOfNewSegment();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            notifyLogFailed(e, null);
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A full disk only prevented a new segment, so nothing was written. Any other failure leaves the log in doubt. */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        logBroken |= !FileTrees.isOutOfSpace(cause);
        fault = cause;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        isLeader &= member.getPeerId().equals(leader);
        try {
            // The vote and the term were written beside the log just now.
            FileTrees.sync(folder.current());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        admitted |= members.getPeersList().stream().anyMatch(peer -> peer.getId().equals(getId().toByteString()));
        unsyncedMembers
                .set(LogEntryProto.newBuilder().setTerm(term).setIndex(index).setConfigurationEntry(members).build());
    }

    /** The other members have told this one that it no longer belongs to the group, or the server is closing. */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean wholeServer) {
        dismissed = true;
    }

    boolean isDismissed() {
        return dismissed;
    }

    @Override
    public void notifyLeaderReady() {
        isLeader = true;
    }

    /** Ratis reports a leader as ready just before it reports the leader's first entry as applied. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        if (isLeader) {
            ready.complete(null);
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        isLeader = false;
    }

    private synchronized void syncFolderOfNewSegment() throws IOException {
        Path current = syncedSegment;
        if (current != null && Files.exists(current)) {
            return;
        }
        try (DirectoryStream<Path> open = Files.newDirectoryStream(folder.current(), "log_inprogress_*")) {
            for (Path segment : open) {
                current = segment;
            }
        }
        FileTrees.sync(folder.current());
        folder.clearEmptyMarker();
        syncedSegment = current;
    }
}
