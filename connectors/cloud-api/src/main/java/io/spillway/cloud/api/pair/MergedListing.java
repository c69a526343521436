package io.spillway.cloud.api.pair;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.Listing.ListCursor;

/** Merges the listings of several targets in key order, keeping only each target's first item per key. */
final class MergedListing<T> {
    private final Function<T, CloudKey> key;
    private final List<TargetCursor> targets;

    record Page<T>(List<T> items, Optional<ListCursor> next) {}

    @FunctionalInterface
    interface Source<T> {
        Page<T> page(CloudReader target, ListCursor at) throws CloudException;
    }

    MergedListing(List<CloudReader> targets, ListCursor after, Source<T> source, Function<T, CloudKey> key) {
        this.key = key;
        // Only one item per key is returned, so resume after the whole key.
        ListCursor start = after instanceof ListCursor.AfterItem(CloudKey last, String _)
                ? new ListCursor.AfterKey(last)
                : after;
        this.targets = targets.stream().map(target -> new TargetCursor(target, source, start)).toList();
    }

    private final class TargetCursor {
        private final CloudReader target;
        private final Source<T> source;
        private final Deque<T> items = new ArrayDeque<>();
        private Optional<ListCursor> next;

        TargetCursor(CloudReader target, Source<T> source, ListCursor start) {
            this.target = target;
            this.source = source;
            this.next = Optional.of(start);
        }

        Optional<CloudKey> peekKey() throws CloudException {
            while (items.isEmpty() && next.isPresent()) {
                Page<T> page = source.page(target, next.get());
                items.addAll(page.items());
                next = page.next();
            }
            return Optional.ofNullable(items.peek()).map(key);
        }

        T consumeKey() throws CloudException {
            T first = items.remove();
            while (peekKey().filter(key.apply(first)::equals).isPresent()) {
                items.remove();
            }
            return first;
        }
    }

    /** The next key; empty at the end. */
    Optional<CloudKey> peekKey() throws CloudException {
        Optional<CloudKey> least = Optional.empty();
        for (TargetCursor pages : targets) {
            Optional<CloudKey> own = pages.peekKey();
            least = own.isPresent() && (least.isEmpty() || own.get().compareTo(least.get()) < 0) ? own : least;
        }
        return least;
    }

    /** Consumes the next key, and returns each target's item for it. */
    List<Optional<T>> consumeKey() throws CloudException {
        CloudKey next = peekKey().orElseThrow();
        List<Optional<T>> same = new ArrayList<>();
        for (TargetCursor pages : targets) {
            same.add(pages.peekKey().filter(next::equals).isPresent()
                    ? Optional.of(pages.consumeKey())
                    : Optional.empty());
        }
        return same;
    }
}
