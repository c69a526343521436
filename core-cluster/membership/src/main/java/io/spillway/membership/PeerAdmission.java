package io.spillway.membership;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.membership.PeerProtocol.Reply;
import io.spillway.membership.PeerProtocol.Request;
import io.spillway.membership.PeerProtocol.State;
import org.jspecify.annotations.Nullable;

/** A member's side of {@link PeerDiscovery}: the leader invites nodes that know the cluster secret, one at a time. */
final class PeerAdmission implements NodeCall.Service {
    /** How long a node that died after its invitation delays the next one. */
    private static final Duration LEASE = Duration.ofMinutes(2);

    private final ClusterMembership nodes;
    private final Invitations invitations;
    private final PeerProtocol protocol;
    private final InstantSource clock;
    private @Nullable Lease lease;

    /** One node's exclusive permission to join. It ends early when the members change. */
    private record Lease(NodeAddress holder, String invitation, Set<String> members, Instant until) {}

    PeerAdmission(ClusterMembership nodes, Invitations invitations, ClusterSecret secret, InstantSource clock) {
        this.nodes = nodes;
        this.invitations = invitations;
        this.protocol = new PeerProtocol(secret);
        this.clock = clock;
    }

    @Override
    public void serve(NodeCall call) throws IOException {
        protocol.serve(call, PeerProtocol.REJECTED_BY_MEMBER, this::reply);
    }

    private synchronized Reply reply(Request request) throws IOException {
        MemberDirectory directory = nodes.cluster().member();
        if (!directory.isLeader()) {
            return new Reply(State.MEMBER, "it is a member, but not the leader");
        }
        List<Peer> members = directory.members();
        Set<String> names = members.stream().map(Peer::name).collect(Collectors.toSet());
        if (lease != null && lease.members.equals(names) && clock.instant().isBefore(lease.until)) {
            if (!lease.holder.equals(request.from())) {
                return new Reply(State.MEMBER, lease.holder + " is joining first");
            }
            if (invitations.isOpen(Invitation.parse(lease.invitation))) {
                return new Reply(State.INVITED, lease.invitation);
            }
        }
        Optional<String> former = members.stream()
                .filter(member -> GroupMember.addressOf(member).equals(request.from())).map(Peer::name).findFirst();
        // A disk that is not mounted looks like a lost one, and a replacement gives up the member's data: an operator
        // decides.
        Optional<String> invitation = former.isPresent()
                ? invitations.findReplacing(former.get()).map(Invitation::toString)
                : Optional.of(nodes.invite(Optional.empty(), Optional.empty()));
        if (invitation.isEmpty()) {
            return new Reply(State.MEMBER,
                    "this node's address belongs to a member, but its data directory is empty. Mount the disk"
                            + " and restart;"
                            + " if the disk is lost, run on another node: spillway node replace "
                            + GroupMember.nodeOf(former.orElseThrow()));
        }
        lease = new Lease(request.from(), invitation.get(), names, clock.instant().plus(LEASE));
        return new Reply(State.INVITED, invitation.get());
    }
}
