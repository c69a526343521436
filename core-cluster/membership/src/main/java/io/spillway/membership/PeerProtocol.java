package io.spillway.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;

/**
 * The one request by which a node outside a cluster learns the state of a peer.
 *
 * <p>The caller cannot verify the peer's certificate yet, so the {@link ClusterSecret} encrypts and authenticates both
 * messages. A reply is bound to the bytes of its request and cannot be replayed. An invitation in a reply pins the
 * cluster's certificate authority for the join that follows.
 */
public final class PeerProtocol {
    static final String PATH = "/discover";
    /**
     * The status with which a member rejects another secret. A node outside a cluster cannot tell whose secret is
     * wrong.
     */
    static final int REJECTED_BY_MEMBER = 401;
    private static final int MAX_MESSAGE_BYTES = 16 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final byte[] NO_CONTEXT = {};

    private final ClusterSecret secret;

    /** @param to prevents one node from answering for another */
    public record Request(NodeAddress from, NodeAddress to, List<NodeAddress> peers) {}

    /** @param detail the invitation, or a sentence for the caller's log */
    record Reply(State state, String detail) {}

    /** The names are sent to other nodes. */
    enum State {
        /** The peer is in no cluster and agrees to a new one. */
        NEW,
        /** The peer is a member and has no invitation for the caller now. */
        MEMBER,
        /** The peer is the leader and invites the caller. */
        INVITED
    }

    interface Responder {
        Reply reply(Request request) throws IOException;
    }

    PeerProtocol(ClusterSecret secret) {
        this.secret = secret;
    }

    Reply ask(Request request) throws IOException {
        byte[] sent = secret.encrypt(request.from + "\n" + request.to + "\n"
                + MemberFile.formatAddresses(request.peers),
                NO_CONTEXT);
        try (NodeClient client = NodeClient.unverified(request.to);
                NodeClient.StreamedResponse answer = client.open("POST", PATH, sent, TIMEOUT)) {
            String[] lines = secret.decrypt(answer.body().readNBytes(MAX_MESSAGE_BYTES), sent)
                    .orElseThrow(() -> new IOException(
                            "its reply is not authenticated by the cluster secret; check cluster.peers"))
                    .split("\n", -1);
            return new Reply(State.valueOf(lines[0]), lines[1]);
        }
    }

    /** @param rejection the status for a caller with another secret */
    void serve(NodeCall call, int rejection, Responder responder) throws IOException {
        if (!call.path().equals(PATH)) {
            throw new RefusedCall(RefusedCall.BUSY, "this node has not joined a cluster yet");
        }
        byte[] received = call.body().readNBytes(MAX_MESSAGE_BYTES);
        String[] lines = secret.decrypt(received, NO_CONTEXT).orElseThrow(() -> new RefusedCall(rejection,
                "it has a different cluster secret; give cluster.secret-file the same content on every node"))
                .split("\n", -1);
        Reply reply = responder.reply(
                new Request(NodeAddress.parse(lines[0]), NodeAddress.parse(lines[1]),
                        MemberFile.parseAddresses(lines[2])));
        call.respond(200, secret.encrypt(reply.state + "\n" + reply.detail, received));
    }
}
