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
import io.spillway.tier.targets.Target;

/** Iterates over a target's listing, one key at a time. */
final class TargetListing {
    static final int PAGE_SIZE = 1000;

    private final Target target;
    private final AuditBudget budget;
    private final Deque<Item> items = new ArrayDeque<>();
    private Optional<ListCursor> nextCursor;

    /** Starts after the given key, or at the first key if it is empty. */
    TargetListing(Target target, AuditBudget budget, String startAfter) {
        this.target = target;
        this.budget = budget;
        this.nextCursor = Optional.of(startAfter.isEmpty()
                ? ListCursor.START
                : new ListCursor.AfterKey(new CloudKey(startAfter)));
    }

    /** Returns all entries of the next key; empty at the end. */
    List<Item> next() throws CloudException, AuditSuspendedException {
        List<Item> same = new ArrayList<>();
        while (fill() && (same.isEmpty() || same.getFirst().key().equals(items.element().key()))) {
            same.add(items.remove());
        }
        return same;
    }

    private boolean fill() throws CloudException, AuditSuspendedException {
        while (items.isEmpty() && nextCursor.isPresent()) {
            budget.chargeRequest();
            Listing page = target.store().list("", nextCursor.get(), PAGE_SIZE);
            items.addAll(page.items());
            nextCursor = page.next();
        }
        return !items.isEmpty();
    }
}
