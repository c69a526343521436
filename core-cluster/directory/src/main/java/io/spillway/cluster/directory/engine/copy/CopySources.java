package io.spillway.cluster.directory.engine.copy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.OtherMembers;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members from which this node copies files. All of them keep their log under a lease, which is renewed while the
 * copy advances, so that it survives a change of leader. Used by one thread.
 */
public final class CopySources {
    private static final Logger LOG = LoggerFactory.getLogger(CopySources.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** Bounds the wait for a frozen member while the group may have no quorum. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RENEW_EVERY = DirectoryProtocol.LOG_RETENTION_LEASE.dividedBy(10);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

    /** Failures in a row without progress; an election or the restart of a node takes fewer. */
    private static final int MAX_ATTEMPTS = 30;

    private final OtherMembers others;
    private final BooleanSupplier isCopyWanted;

    /** The last one that sent a file comes first. */
    private final LinkedHashSet<NodeAddress> members;
    private OptionalLong leasedAt = OptionalLong.empty();
    private int failures;
    private Optional<Follower> follower = Optional.empty();

    /** The only source of a copy that began without a leader. */
    private record Follower(NodeAddress address, DiscardedLog discarded) {}

    /** @param isCopyWanted polled as bytes arrive; false cancels the transfer */
    public CopySources(OtherMembers others, List<NodeAddress> members, BooleanSupplier isCopyWanted) {
        this.others = others;
        this.isCopyWanted = isCopyWanted;
        this.members = new LinkedHashSet<>(members);
        this.members.removeIf(others::isSelf);
    }

    public interface Step {
        void run() throws IOException;
    }

    /** Repeats a step until it succeeds, or has failed too often since the last {@link #recordProgress}. */
    public void retry(String what, Step step) throws IOException {
        while (true) {
            try {
                step.run();
                return;
            } catch (IOException e) {
                if (++failures >= MAX_ATTEMPTS || isRefusal(e, RefusedCall.FORBIDDEN) || !isCopyWanted.getAsBoolean()
                        || !Waits.sleep(RETRY_PAUSE)) {
                    throw new IOException(what + " failed: " + e.getMessage()
                            + ". Check the other nodes, then repeat the command; it resumes", e);
                }
                LOG.warn("{} failed; retrying: {}", what, e.getMessage());
            }
        }
    }

    public void recordProgress() {
        failures = 0;
    }

    /** Takes or renews the lease, and learns of new members. */
    public void renewLease() {
        leasedAt = OptionalLong.of(System.nanoTime());
        List<NodeAddress> _ = callMembers(List.copyOf(members), DirectoryProtocol.HOLD_PATH);
    }

    private String holder() {
        return others.self().name();
    }

    /** A member that misses both attempts keeps its log and dropped files until the lease expires. */
    public void release() {
        List<NodeAddress> missed = callMembers(List.copyOf(members), DirectoryProtocol.RELEASE_PATH);
        List<NodeAddress> _ = callMembers(missed, DirectoryProtocol.RELEASE_PATH);
    }

    /** Returns the members that did not answer. */
    private List<NodeAddress> callMembers(List<NodeAddress> recipients, String path) {
        List<NodeAddress> missed = new ArrayList<>();
        for (NodeAddress member : recipients) {
            try {
                new String(
                        others.client(member).call("GET", others.withGroupParameter(path + "?name=" + holder()),
                                new byte[0],
                                LEASE_TIMEOUT),
                        StandardCharsets.UTF_8)
                        .lines().map(NodeAddress::parse).filter(address -> !others.isSelf(address))
                        .forEach(members::add);
            } catch (IOException e) {
                LOG.debug("{} does not answer {}", member, path, e);
                missed.add(member);
            }
        }
        return missed;
    }

    /**
     * Selects a follower as the source if no leader answers. A member does not vote while it copies, so its group may
     * be unable to elect a leader until the copy ends.
     *
     * @param log this member's closed log
     * @return false if the followers that answer cannot replace that log
     * @throws IOException if no member answers
     */
    public boolean selectSource(Path log) throws IOException {
        IOException failure;
        try {
            askPosition(PROBE_TIMEOUT).close();
            return true;
        } catch (IOException e) {
            failure = e;
        }

        DiscardedLog discarded = DiscardedLog.read(log);
        for (NodeAddress member : members) {
            follower = Optional.of(new Follower(member, discarded));
            try {
                askPosition(PROBE_TIMEOUT).close();
                LOG.info("No leader answers, so this node copies the metadata from {}", member);
                return true;
            } catch (IOException e) {
                follower = Optional.empty();
                failure = OtherMembers.moreInformative(failure, e);
            }
        }
        if (isRefusal(failure, RefusedCall.PRECONDITION_FAILED)) {
            LOG.info("No reachable node can replace this node's metadata: {}", failure.getMessage());
            return false;
        }
        throw failure;
    }

    boolean usesFollower() {
        return follower.isPresent();
    }

    private List<NodeAddress> candidates() {
        return follower.map(only -> List.of(only.address)).orElseGet(() -> List.copyOf(members));
    }

    private String followerParameters() {
        return follower.map(only -> only.discarded.toParameters()).orElse("");
    }

    /** Leases the log of the leader or the selected follower, which answers with its applied and durable positions. */
    NodeClient.StreamedResponse askPosition() throws IOException {
        return askPosition(TIMEOUT);
    }

    private NodeClient.StreamedResponse askPosition(Duration timeout) throws IOException {
        return others.askLeader(candidates(),
                DirectoryProtocol.POSITION_PATH + "?name=" + holder() + followerParameters(), timeout);
    }

    public NodeClient.StreamedResponse askLeader(String path) throws IOException {
        return others.askLeader(List.copyOf(members), path, TIMEOUT);
    }

    /**
     * Fetches a file from the selected follower, or else from any member that has it intact.
     *
     * @param applied the entry that the file must have reached
     * @param have the last entry that changed the file which is there already
     * @throws RefusedCall with GONE if the copy must do without the file
     */
    public void fetch(String name, long applied, OptionalLong have, Path file) throws IOException {
        String path = DirectoryProtocol.SNAPSHOT_PATH + "?file=" + name + "&applied=" + applied
                + (have.isPresent() ? "&have=" + have.getAsLong() : "") + followerParameters();
        IOException failure = new ConnectException("there is no other node");
        for (NodeAddress member : candidates()) {
            try (NodeClient.StreamedResponse answer = others.client(member).open("GET", others.withGroupParameter(path),
                    new byte[0],
                    TIMEOUT)) {
                FileTransfer.receive(name, answer.body(), file, this::onBytesReceived);
                members.addFirst(member);
                return;
            } catch (IOException e) {
                failure = OtherMembers.moreInformative(failure, e);
            }
        }
        throw failure;
    }

    private void onBytesReceived() throws IOException {
        if (!isCopyWanted.getAsBoolean()) {
            throw new InterruptedIOException("this node is stopping");
        }
        if (leasedAt.isPresent()) {
            leaseIfDue();
        }
    }

    public void leaseIfDue() {
        if (leasedAt.isEmpty() || System.nanoTime() - leasedAt.getAsLong() > RENEW_EVERY.toNanos()) {
            renewLease();
        }
    }

    public static boolean isRefusal(IOException failure, int status) {
        return failure instanceof RefusedCall refused && refused.status() == status;
    }
}
