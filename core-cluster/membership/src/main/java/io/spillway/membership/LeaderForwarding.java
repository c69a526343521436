package io.spillway.membership;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;

/** Forwards admin requests and calls from the other site to the root group's leader, and handles them there. */
public final class LeaderForwarding {
    static final String ADMIN_PATH = "/administration";
    static final String SITE_PATH = "/site";
    /** How long to wait for a new leader to be elected. */
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(5);
    /** After an election has failed, reads do not wait for this long, because a dashboard page makes several. */
    private static final Duration LEADERLESS_READS = Duration.ofSeconds(30);
    private static final Duration ADMIN_TIMEOUT = Duration.ofMinutes(2);
    /** The other site's long poll returns within 20 seconds, and that site times out after a minute. */
    private static final Duration SITE_CALL_TIMEOUT = Duration.ofMinutes(1);

    private final ClusterMembership nodes;
    private volatile long leaderlessUntil = System.nanoTime();
    private volatile AdminRequestHandler administration = _ -> {
        throw new RefusedCall(RefusedCall.BUSY, "this node is starting");
    };
    private volatile SiteCallHandler site = _ -> {
        throw new RefusedCall(RefusedCall.BUSY, "this node is starting");
    };

    LeaderForwarding(ClusterMembership nodes) {
        this.nodes = nodes;
    }

    /** Handles, on the leader, calls from the other site that followers forward. */
    public interface SiteCallHandler {
        byte[] answer(byte[] call) throws IOException;
    }

    /** Sets the handler of admin requests that are forwarded to this node. */
    public void setAdminHandler(AdminRequestHandler own) {
        administration = own;
    }

    public void setSiteHandler(SiteCallHandler own) {
        site = own;
    }

    /**
     * Forwards an admin request to the leader, waiting briefly for an election if necessary.
     *
     * @return empty if this node must handle it, because it is the leader or there is none
     */
    public Optional<AdminRequestHandler.Answer> forwardAdminRequest(AdminRequestHandler.Request request)
            throws IOException {
        long end = System.nanoTime() + ELECTION_WAIT.toNanos();
        while (true) {
            Optional<NodeClient> leader = nodes.routes().leaderClient();
            boolean last = System.nanoTime() - end > 0;
            if (leader.isPresent() || nodes.cluster().member().isLeader()) {
                leaderlessUntil = System.nanoTime();
            } else if (last) {
                leaderlessUntil = System.nanoTime() + LEADERLESS_READS.toNanos();
            }
            if (leader.isEmpty() && (last || nodes.cluster().member().isLeader()
                    || request.method().equals("GET") && System.nanoTime() - leaderlessUntil < 0)) {
                return Optional.empty();
            }
            if (leader.isPresent()) {
                try {
                    return Optional.of(AdminRequestHandler.Answer
                            .decode(leader.get().callAtMostOnce(ADMIN_PATH, request.encode(), ADMIN_TIMEOUT)));
                } catch (ConnectException e) {
                    if (last) {
                        throw e;
                    }
                }
            }
            LockSupport.parkNanos(ELECTION_WAIT.toNanos() / 50);
        }
    }

    /** Forwards a call from the other site to the leader. The call may be delivered twice. */
    public byte[] forwardSiteCall(byte[] call) throws IOException {
        return nodes.routes().leaderClient()
                .orElseThrow(() -> new IOException("the cluster has no leader now; try again in a moment"))
                .call("POST", SITE_PATH, call, SITE_CALL_TIMEOUT);
    }

    /** Handles a forwarded site call. A failure is not logged here: the other site gets the reason and retries. */
    byte[] handleSiteCall(byte[] call) throws RefusedCall {
        try {
            return site.answer(call);
        } catch (IOException e) {
            throw new RefusedCall(RefusedCall.BUSY, String.valueOf(e.getMessage()));
        }
    }

    byte[] handleAdminRequest(byte[] request) throws IOException {
        return administration.answer(AdminRequestHandler.Request.decode(request)).encode();
    }
}
