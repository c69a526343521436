package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the leadership of a group to another member. The leader refuses writes while a transfer is pending. */
final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /**
     * After these results, Ratis 3.3 leaves the transfer pending without a timeout, and only an election ends it. They
     * occur when the successor has just stopped or restarted. Only the exception's message names the result.
     */
    private static final Pattern FAILED_AT_ONCE = Pattern
            .compile("COMPLETED_EXCEPTIONALLY|NULL_LOG_APPENDER|NULL_FOLLOWER");

    private final RaftMember leader;
    private final ClientId client = ClientId.randomId();

    LeadershipTransfer(RaftMember leader) {
        this.leader = leader;
    }

    /** Begins the transfer, and does not wait for its result. */
    void start(String successor) {
        var _ = request(RaftPeerId.valueOf(successor)).thenComposeAsync(reply -> {
            Matcher result = FAILED_AT_ONCE.matcher(String.valueOf(reply.getTransferLeadershipException()));
            if (!result.find()) {
                return CompletableFuture.completedFuture(reply);
            }
            LOG.info("Member {} could not pass its leadership to {} ({}), and steps down for an election", leader.id(),
                    successor, result.group());
            return request(null);
        }, Thread::startVirtualThread).whenComplete((_, failure) -> {
            if (failure != null && leader.stopCause() == null) {
                LOG.warn("Member {} could not give up its leadership: {}", leader.id(), failure.getMessage());
            }
        });
    }

    /** @param successor null makes the leader step down */
    private CompletableFuture<RaftClientReply> request(@Nullable RaftPeerId successor) {
        try {
            return leader.server().transferLeadershipAsync(new TransferLeadershipRequest(client, leader.id(),
                    LogFolder.GROUP, CallId.getAndIncrement(), successor, TIMEOUT.toMillis()));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
