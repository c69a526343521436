package io.spillway.membership;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.RefusedCall;

/** This node's unused invitations, which are lost on restart. */
final class Invitations {
    private static final Duration VALIDITY = Duration.ofHours(1);

    private final InstantSource clock;
    private final Map<Invitation, InvitationState> open = new ConcurrentHashMap<>();

    /** @param replaced the member whose place the node takes; empty for none */
    private record InvitationState(Instant until, String replaced, Optional<Claim> claim) {}

    private record Claim(NodeId node, NodeAddress address) {}

    Invitations(InstantSource clock) {
        this.clock = clock;
    }

    void add(Invitation invitation, String replaced) {
        open.values().removeIf(invited -> invited.until.isBefore(clock.instant()));
        open.put(invitation, new InvitationState(clock.instant().plus(VALIDITY), replaced, Optional.empty()));
    }

    boolean isOpen(Invitation invitation) {
        return unexpired().anyMatch(entry -> entry.getKey().matches(invitation.secret()));
    }

    /** An invitation that an operator has made to replace this member. */
    Optional<Invitation> findReplacing(String member) {
        return unexpired().filter(entry -> entry.getValue().replaced.equals(member)).map(Map.Entry::getKey).findAny();
    }

    private Stream<Map.Entry<Invitation, InvitationState>> unexpired() {
        return open.entrySet().stream().filter(entry -> entry.getValue().until.isAfter(clock.instant()));
    }

    /** Returns the member whose place the new node takes; empty for none. */
    String replacedMember(byte[] secret, NodeAddress from) throws RefusedCall {
        return find(secret, from).getValue().replaced;
    }

    /** Reserves an invitation for an address, which may ask again if the answer is lost. */
    synchronized void claim(byte[] secret, NodeId node, NodeAddress from) throws RefusedCall {
        open.computeIfPresent(find(secret, from).getKey(),
                (_, invited) -> new InvitationState(invited.until, invited.replaced,
                        Optional.of(new Claim(node, from))));
    }

    /** Uses up the invitation of a node that has shown its certificate. */
    void confirm(NodeId node) {
        if (!open.isEmpty()) {
            open.values().removeIf(invited -> invited.claim.filter(claim -> claim.node.equals(node)).isPresent());
        }
    }

    private Map.Entry<Invitation, InvitationState> find(byte[] secret, NodeAddress from) throws RefusedCall {
        return unexpired()
                .filter(entry -> entry.getKey().matches(secret)
                        && entry.getValue().claim.map(claim -> claim.address.equals(from)).orElse(true))
                .findAny()
                .orElseThrow(() -> new RefusedCall(RefusedCall.FORBIDDEN,
                        "the invitation is wrong, used, or older than an hour; make a new one with: spillway"
                                + " node invite"));
    }
}
