package io.spillway.membership;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.spillway.cluster.link.RefusedCall;

/** The invitations of this node that nobody has used. They are forgotten when it ends. */
final class Invitations {
    private static final Duration GOOD_FOR = Duration.ofHours(1);

    private final InstantSource clock;
    private final Map<Invitation, Invited> open = new ConcurrentHashMap<>();

    /** @param replaced the member whose place the node takes; empty for none */
    private record Invited(Instant until, String replaced) {}

    Invitations(InstantSource clock) {
        this.clock = clock;
    }

    void add(Invitation invitation, String replaced) {
        open.values().removeIf(invited -> invited.until.isBefore(clock.instant()));
        open.put(invitation, new Invited(clock.instant().plus(GOOD_FOR), replaced));
    }

    boolean isOpen(Invitation invitation) {
        return unexpired().anyMatch(entry -> entry.getKey().matches(invitation.secret()));
    }

    /** An invitation that an operator has made to replace this member. */
    Optional<Invitation> replacing(String member) {
        return unexpired().filter(entry -> entry.getValue().replaced.equals(member)).map(Map.Entry::getKey).findAny();
    }

    private Stream<Map.Entry<Invitation, Invited>> unexpired() {
        return open.entrySet().stream().filter(entry -> entry.getValue().until.isAfter(clock.instant()));
    }

    /**
     * Uses one up.
     *
     * @return the member whose place the new node takes; empty for none
     */
    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // the map is concurrent
    String use(byte[] secret) throws RefusedCall {
        for (Map.Entry<Invitation, Invited> each : open.entrySet()) {
            if (each.getKey().matches(secret) && each.getValue().until.isAfter(clock.instant())
                    && open.remove(each.getKey()) != null) {
                return each.getValue().replaced;
            }
        }
        throw new RefusedCall(RefusedCall.FORBIDDEN,
                "the invitation is wrong, used, or older than an hour; make a new one with: spillway cluster invite");
    }
}
