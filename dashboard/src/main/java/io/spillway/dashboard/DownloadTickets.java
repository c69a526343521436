package io.spillway.dashboard;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import jakarta.inject.Singleton;

/** Keeps a selection until the browser's next request downloads it, which a load balancer may send to another node. */
@Singleton
public final class DownloadTickets {
    /** A selection is kept for only one round trip, so more than this many means that they were abandoned. */
    private static final int MAX_WAITING = 32;

    private final Map<String, String> selections = new ConcurrentHashMap<>();
    private volatile Function<String, Optional<String>> otherNodes = _ -> Optional.empty();

    /** Returns a ticket that can be redeemed once. */
    public String issue(String selection) {
        if (selections.size() >= MAX_WAITING) {
            selections.clear();
        }
        String ticket = UUID.randomUUID().toString();
        selections.put(ticket, selection);
        return ticket;
    }

    public Optional<String> redeem(String ticket) {
        return redeemHere(ticket).or(() -> otherNodes.apply(ticket));
    }

    public Optional<String> redeemHere(String ticket) {
        return Optional.ofNullable(selections.remove(ticket));
    }

    /** Sets the function that redeems a ticket of another node. */
    public void onUnknownTicket(Function<String, Optional<String>> redeemElsewhere) {
        otherNodes = redeemElsewhere;
    }
}
