package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServerRpc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the connections to members that have stopped answering. Ratis sets no keepalive, so it would use a
 * connection to a vanished host until TCP gives up, after 13 minutes or more. A new connection also resolves the
 * member's name again.
 */
final class SilentPeers {
    private static final Logger LOG = LoggerFactory.getLogger(SilentPeers.class);
    /** Three heartbeats. */
    private static final long SILENT_MILLIS = 900;
    /** The number of checks before the first reconnect, which lasts longer than an election. */
    private static final int FIRST_RESET = 4;
    /** Ratis takes six seconds to close a dead connection, and the new one needs time for its handshake. */
    private static final int RESET_EVERY = 15;

    private final Map<RaftPeerId, Integer> silentChecks = new HashMap<>();
    private Map<RaftPeerId, Long> commitIndexByPeer = Map.of();
    private volatile boolean readFailed;

    /** Records the outcome of a request for the leader's read index. */
    void recordReadOutcome(boolean answered) {
        readFailed = !answered;
    }

    /** Called once a second, by one thread. */
    void check(RaftMember member) throws IOException {
        Set<RaftPeerId> silent = member.hasLeft() ? Set.of() : findSilentPeers(member);
        silentChecks.keySet().retainAll(silent);
        RaftServerRpc rpc = member.server().getServerRpc();
        for (RaftPeerId peer : silent) {
            if (silentChecks.merge(peer, 1, Integer::sum) % RESET_EVERY == FIRST_RESET) {
                LOG.debug("reconnecting to member {}, which does not answer", peer);
                readFailed = false;
                Thread.ofVirtual().name("directory-log-reconnect")
                        .start(() -> rpc.handleException(peer, new IOException("no answer"), true));
            }
        }
    }

    private Set<RaftPeerId> findSilentPeers(RaftMember member) throws IOException {
        DivisionInfo info = member.division().getInfo();
        RaftPeerId leader = info.getLeaderId();
        Set<RaftPeerId> silent = new HashSet<>();
        if (leader == null) {
            member.peers().forEach(peer -> silent.add(peer.getId()));
        } else if (readFailed) {
            silent.add(leader);
        }
        Map<RaftPeerId, Long> now = new HashMap<>();
        member.commits()
                .forEach(commit -> now.put(RaftPeerId.valueOf(commit.getServer().getId()), commit.getCommitIndex()));
        for (ServerRpcProto follower : info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            RaftPeerId id = RaftPeerId.valueOf(follower.getId().getId());
            long commit = now.getOrDefault(id, -1L);
            // Heartbeats have a connection of their own. A firewall may drop only the other one, which is often idle.
            boolean stuck = commit == commitIndexByPeer.getOrDefault(id, -1L)
                    && commit < commitIndexByPeer.getOrDefault(member.id(), -1L);
            if (stuck || follower.getLastRpcElapsedTimeMs() > SILENT_MILLIS) {
                silent.add(id);
            }
        }
        commitIndexByPeer = now;
        silent.remove(member.id());
        return silent;
    }
}
