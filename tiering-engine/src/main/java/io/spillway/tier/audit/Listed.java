package io.spillway.tier.audit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.Item;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.tier.target.Target;

/** Iterates over a target's listing, one key at a time. */
final class Listed {
    static final int PAGE = 1000;

    private final Target target;
    private final Budget budget;
    private final Deque<Item> items = new ArrayDeque<>();
    private Optional<ListCursor> next;

    /** Starts after the given key, or at the first key if it is empty. */
    Listed(Target target, Budget budget, String behind) {
        this.target = target;
        this.budget = budget;
        this.next = Optional.of(behind.isEmpty() ? ListCursor.START : new ListCursor.AfterKey(new CloudKey(behind)));
    }

    /** Returns all entries of the next key; empty at the end. */
    List<Item> next() throws CloudException, CutShortException {
        List<Item> same = new ArrayList<>();
        while (fill() && (same.isEmpty() || same.getFirst().key().equals(items.element().key()))) {
            same.add(items.remove());
        }
        return same;
    }

    private boolean fill() throws CloudException, CutShortException {
        while (items.isEmpty() && next.isPresent()) {
            budget.request();
            Listing page = target.store().list("", next.get(), PAGE);
            items.addAll(page.items());
            next = page.next();
        }
        return !items.isEmpty();
    }
}
