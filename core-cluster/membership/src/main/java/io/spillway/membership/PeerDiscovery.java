package io.spillway.membership;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeServer;
import io.spillway.cluster.link.RefusedCall;
import io.spillway.membership.PeerProtocol.Reply;
import io.spillway.membership.PeerProtocol.Request;
import io.spillway.membership.PeerProtocol.State;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a node outside a cluster founds one or joins one.
 *
 * <p>Only the first peer founds, and only after every other peer has confirmed that it is new and has the same list. A
 * peer that does not answer may hold a cluster's data, so no timeout ends the wait: that could cause a split brain.
 */
public final class PeerDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(PeerDiscovery.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    /** An unchanged reason for waiting is logged about once a minute. */
    private static final int RETRIES_PER_LOG = 60;

    private final List<NodeAddress> peers;
    private final PeerProtocol protocol;
    private List<String> logged = List.of();
    private int retries;

    /** What the disks of a node outside a cluster hold. */
    public enum DiskContents {
        EMPTY,
        /** Volumes of a node that has lost its data directory. */
        VOLUMES_ONLY,
        /** A complete single node. */
        STANDALONE,
        /**
         * A single node that was restored from a backup. It has taken the place of its cluster, so it waits for no
         * peer.
         */
        RESTORED
    }

    public PeerDiscovery(List<NodeAddress> peers, ClusterSecret secret) {
        this.peers = List.copyOf(peers);
        this.protocol = new PeerProtocol(secret);
    }

    /** The address of the member in a data directory; empty if that has neither founded nor joined a cluster. */
    public static Optional<NodeAddress> memberAddress(Path data) throws IOException {
        return MemberFile.read(data).map(MemberFile::address);
    }

    /**
     * Waits until the known address, or else one of the peers, resolves to this machine. DNS lags behind the start of a
     * pod.
     */
    public NodeAddress awaitOwnAddress(Optional<NodeAddress> known) throws IOException, InterruptedException {
        List<NodeAddress> candidates = known.map(List::of).orElse(peers);
        while (true) {
            List<NodeAddress> local = candidates.stream().filter(PeerDiscovery::isLocal).toList();
            if (local.size() > 1) {
                throw new IOException("several of cluster.peers are on this machine ("
                        + MemberFile.formatAddresses(local)
                        + "); set cluster.address to one of them");
            }
            if (local.size() == 1) {
                return local.getFirst();
            }
            pause(List.of(MemberFile.formatAddresses(candidates)
                    + " does not resolve to an address of this machine; if this lasts, check DNS and cluster.peers"));
        }
    }

    private static boolean isLocal(NodeAddress address) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(address.host(), 0));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Polls the peers, and answers their polls, until the outcome is certain.
     *
     * @return the invitation to join with; empty if this node must found the cluster
     * @throws IOException if waiting cannot help
     */
    public Optional<String> discover(NodeAddress self, DiskContents disks) throws IOException, InterruptedException {
        boolean first = self.equals(peers.getFirst());
        if (disks == DiskContents.STANDALONE && !first) {
            throw new IOException(
                    "its data directory holds a standalone node. To build the cluster on that data, list " + self
                            + " first in cluster.peers; to join, start with an empty data directory and empty volumes");
        }
        try (NodeServer _ = new NodeServer(self, temporaryCertificates(self),
                call -> protocol.serve(call, RefusedCall.FORBIDDEN, request -> reply(request, self, disks)))) {
            while (true) {
                Poll poll = new Poll();
                peers.stream().filter(peer -> !peer.equals(self))
                        .forEach(peer -> poll.ask(new Request(self, peer, peers)));
                if (disks == DiskContents.RESTORED) {
                    if (poll.clusterExists) {
                        throw new IOException(
                                "it was restored from a backup, and some of its peers still run a cluster;"
                                        + " stop them first");
                    }
                    return Optional.empty();
                }
                if (poll.clusterExists && disks == DiskContents.STANDALONE) {
                    throw new IOException(
                            "its data directory holds a standalone node, and its peers already have a cluster;"
                                    + " to join, start with an empty data directory and empty volumes");
                }
                if (poll.invitation.isPresent()) {
                    return poll.invitation;
                }
                if (poll.rejection.isPresent() && !poll.clusterExists) {
                    throw new IOException(poll.rejection.get());
                }
                if (!poll.obstacles.isEmpty()) {
                    pause(poll.obstacles);
                } else if (disks == DiskContents.VOLUMES_ONLY) {
                    throw new IOException(
                            "its volumes belong to an earlier node, and no peer has a cluster; mount the data"
                                    + " directory, or name empty volumes");
                } else if (first) {
                    LOG.info("All peers are new; founding the cluster");
                    return Optional.empty();
                } else {
                    pause(List.of("the first peer, " + peers.getFirst() + ", has not founded it yet"));
                }
            }
        }
    }

    /** The answers to one request to each peer. */
    private final class Poll {
        private final List<String> obstacles = new ArrayList<>();
        private Optional<String> invitation = Optional.empty();
        private Optional<String> rejection = Optional.empty();
        private boolean clusterExists;

        void ask(Request request) {
            String peer = "peer " + request.to() + ": ";
            try {
                Reply reply = protocol.ask(request);
                clusterExists |= reply.state() != State.NEW;
                switch (reply.state()) {
                    case NEW -> {
                    }
                    case MEMBER -> obstacles.add(peer + reply.detail());
                    case INVITED -> invitation = Optional.of(reply.detail());
                }
            } catch (ConnectException e) {
                obstacles.add(e.getCause() instanceof UnknownHostException
                        ? peer + "its name does not resolve"
                        : "peer " + e.getMessage());
            } catch (IOException e) {
                obstacles.add(peer + e.getMessage());
                if (e instanceof RefusedCall refused && refused.status() == PeerProtocol.REJECTED_BY_MEMBER) {
                    rejection = Optional.of(obstacles.getLast());
                }
            }
        }
    }

    private Reply reply(Request request, NodeAddress self, DiskContents disks) throws RefusedCall {
        if (!request.to().equals(self)) {
            throw new RefusedCall(RefusedCall.CONFLICT,
                    "the node at that address is " + self + "; check DNS and cluster.peers");
        }
        if (!request.peers().equals(peers)) {
            throw new RefusedCall(RefusedCall.CONFLICT, "its cluster.peers is " + MemberFile.formatAddresses(peers)
                    + "; give every node the same list in the same order");
        }
        if (disks == DiskContents.VOLUMES_ONLY) {
            throw new RefusedCall(RefusedCall.CONFLICT,
                    "its volumes belong to an earlier node; mount its data directory");
        }
        return disks == DiskContents.RESTORED
                ? new Reply(State.MEMBER, "it was restored, and is starting")
                : new Reply(State.NEW, "");
    }

    /** The cluster port speaks only TLS. Nobody trusts these certificates. */
    private static NodeCertificates temporaryCertificates(NodeAddress self) throws IOException {
        Path folder = Files.createTempDirectory("spillway-discovery-");
        Path file = folder.resolve("node.p12");
        NodeCertificates certificates = NodeCertificates.createForNewCluster(file, new ClusterId(UUID.randomUUID()),
                new NodeId(UUID.randomUUID()), self.host());
        Files.delete(file);
        Files.delete(folder);
        return certificates;
    }

    private void pause(List<String> reasons) throws InterruptedException {
        if (++retries % RETRIES_PER_LOG == 0 || !reasons.equals(logged)) {
            reasons.forEach(reason -> LOG.warn("Waiting for the cluster: {}", reason));
            logged = reasons;
        }
        Thread.sleep(RETRY_INTERVAL);
    }
}
