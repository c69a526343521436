package io.spillway.cluster.directory.engine.replica;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.engine.copy.CopySources;
import io.spillway.cluster.directory.engine.copy.DirectoryCopy;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.OtherMembers;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.link.NodeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a member up to date when it starts, joins or falls behind the log. A copy holds the group's monitor, so it
 * cannot overlap the group's opening or founding.
 */
public final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final AtomicLong FILE_GENERATIONS = new AtomicLong();

    private final DirectoryGroup group;
    private final AtomicBoolean copying = new AtomicBoolean();
    /** Changes when the files are replaced by those of another member. */
    private volatile long fileGeneration = FILE_GENERATIONS.incrementAndGet();
    /** The members through which this node joined; it may know no others yet. */
    private volatile List<NodeAddress> seedMembers = List.of();

    CatchUp(DirectoryGroup group) {
        this.group = group;
    }

    public boolean isCopying() {
        return copying.get();
    }

    long fileGeneration() {
        return fileGeneration;
    }

    /** Waits at startup until this member is current, which may need other nodes to start too. */
    public void awaitQuorum(BooleanSupplier needless) throws IOException {
        long end = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!needless.getAsBoolean()) {
            long before = group.appliedIndex();
            try {
                group.awaitCurrent();
                discardUnfinishedCopy();
                return;
            } catch (ObjectStoreException.Unavailable e) {
                if (needless.getAsBoolean()) {
                    return;
                }
                if (group.isClosed() || Thread.currentThread().isInterrupted()) {
                    throw new IOException("this node was stopped while it waited for a quorum", e);
                }
                if (copying.get() || group.appliedIndex() > before) {
                    end = System.nanoTime() + START_TIMEOUT.toNanos();
                    continue;
                }
                if (System.nanoTime() - end > 0) {
                    throw new IOException("this node has not reached a quorum of the nodes in "
                            + START_TIMEOUT.toMinutes()
                            + " minutes; start them. If most are permanently lost, run: spillway cluster recover", e);
                }
                if (group.others().filter(all -> all.isRemoved(group.log())).isPresent()) {
                    throw new IOException(OtherMembers.REMOVED_MESSAGE, e);
                }
                LOG.info(
                        "waiting for a quorum of the nodes ({}). If most are permanently lost, stop this node and"
                                + " run: spillway cluster recover",
                        Optional.ofNullable(e.getCause()).map(Throwable::getCause).map(Throwable::toString)
                                .orElse("no answer yet"));
            }
        }
    }

    private void discardUnfinishedCopy() throws IOException {
        synchronized (group) {
            FileTrees.delete(Staging.stagingFolder(group.settings().folder()));
        }
    }

    /** Starts copying the other members' files, because they have purged log entries that this member needs. */
    public void onFallenBehind() {
        if (!group.isClosed() && copying.compareAndSet(false, true)) {
            Thread.ofPlatform().name("directory-copy").daemon().start(() -> {
                synchronized (group) {
                    copy();
                }
            });
        }
    }

    private void copy() {
        LOG.info("this node is too far behind to catch up from the Raft log, and is copying the cluster's metadata");
        boolean closedCleanly = false;
        try {
            group.suspend();
            closedCleanly = true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("the old metadata store did not close cleanly; it is replaced", e);
        }
        while (!group.isClosed()) {
            try {
                Path folder = group.settings().folder();
                Staging.finishInstall(folder);
                CopySources sources = copySourcesOf(knownMembers());
                sources.renewLease();
                // Only the leader can replace a log that may still be open, since its end is unknown.
                boolean hasSource = !closedCleanly || sources.selectSource(folder.resolve("raft"));
                if (hasSource) {
                    new DirectoryCopy(sources, folder).run();
                } else {
                    discardUnfinishedCopy();
                }
                // From here on, the member may fall behind again.
                copying.set(false);
                group.resume();
                fileGeneration = FILE_GENERATIONS.incrementAndGet();
                LOG.info(hasSource
                        ? "the metadata copy is complete; this node resumes"
                        : "This node resumes with its own metadata");
                Thread.startVirtualThread(() -> releaseOnceCurrent(sources));
                return;
            } catch (IOException | RuntimeException e) {
                copying.set(true);
                LOG.warn("the metadata cannot be copied now; retrying: {}", e.getMessage());
                if (!Waits.sleep(RETRY_DELAY)) {
                    return;
                }
            }
        }
    }

    /** Waits at most until the lease expires. A later copy takes the lease over, since it has the same holder. */
    private void releaseOnceCurrent(CopySources sources) {
        long copied = fileGeneration;
        long expiry = System.nanoTime() + DirectoryProtocol.LOG_RETENTION_LEASE.toNanos();
        boolean current = false;
        while (!group.isClosed() && !copying.get() && fileGeneration == copied && expiry - System.nanoTime() > 0) {
            if (current) {
                sources.release();
                return;
            }
            current = group.isCurrent();
        }
    }

    /** Reads the members from disk, because the log briefly forgets them while the leader reports that it is behind. */
    private List<NodeAddress> knownMembers() throws IOException {
        List<Peer> known = ReplicatedLog.members(group.settings().folder().resolve("raft"));
        return Stream.concat(seedMembers.stream(), known.stream().map(GroupMember::addressOf)).distinct().toList();
    }

    /** Names members that this one's log may not know yet. */
    public void setSeedMembers(List<NodeAddress> members) {
        seedMembers = members;
    }

    private CopySources copySourcesOf(List<NodeAddress> members) {
        return new CopySources(group.others().orElseThrow(), members, () -> !group.isClosed());
    }

    /** Implements {@code MemberDirectory.join}. */
    public void join(GroupMember joining, List<NodeAddress> members, String replaced, BooleanSupplier needless)
            throws IOException {
        seedMembers = members;
        CopySources sources = copySourcesOf(members);
        sources.retry("Joining the cluster", () -> {
            // The leader may have failed after it added this node, which was then elected. No other member can answer.
            if (group.leads()) {

                return;
            }
            long before = group.appliedIndex();
            sources.renewLease();
            try {
                sources.askLeader(
                        DirectoryProtocol.JOIN_PATH + "?name=" + joining.name() + "&address=" + joining.address()
                                + "&replaces=" + replaced)
                        .close();
            } finally {
                if (copying.get() || group.appliedIndex() > before) {
                    sources.recordProgress();
                }
            }
        });
        awaitQuorum(needless);
        sources.release();
    }
}
