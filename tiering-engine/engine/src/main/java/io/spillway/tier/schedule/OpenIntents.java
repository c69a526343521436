package io.spillway.tier.schedule;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.DueIntents;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Transitions;

/** Walks the open intents of the namespace, page by page, in the order of the work index. */
final class OpenIntents {
    private static final int CONTAINER_PAGE_SIZE = 100;
    private static final int INTENT_PAGE_SIZE = 200;

    private final Transitions transitions;
    private final Instant releasedBy;

    /** Creates a walk that skips the releases that are due after {@code releasedBy}. */
    OpenIntents(Transitions transitions, Instant releasedBy) {
        this.releasedBy = releasedBy;
        this.transitions = transitions;
    }

    /** Receives the scanned intents. It may block, which slows the scan. */
    interface Visitor {
        /** Returns false to end the scan early. */
        boolean shouldContinue();

        /** Returns whether the container is idle. Otherwise it is scanned from its first intent. */
        boolean shouldSkip(ContainerRef container);

        void visit(Intent intent) throws InterruptedException;

        /** Reports the earliest of some releases that were skipped. */
        default void onFutureRelease(ContainerRef container, Instant due) {}

        /** @param whole whether all of the container's intents were visited; otherwise a later scan continues there */
        void onContainerEnd(ContainerRef container, boolean whole) throws InterruptedException;

        /** Reports a container whose intents cannot be read now; the scan continues with the next one. */
        void onUnreadable(ContainerRef container, ObjectStoreException reason) throws InterruptedException;
    }

    /**
     * A scan cursor.
     *
     * @param container the current or last container; empty at the start
     * @param intent the last intent visited; empty when the container is done
     */
    record Position(Optional<ContainerRef> container, Optional<IntentId> intent) {
        static final Position START = new Position(Optional.empty(), Optional.empty());
    }

    /**
     * One pass over all open intents, in as many scans as needed. A container too large for one scan continues only
     * after all others were visited.
     */
    static final class Round {
        private Optional<Position> next = Optional.of(Position.START);
        /** Containers that a scan has left in the middle. */
        private final Deque<Position> unfinished = new ArrayDeque<>();

        /** All containers that needed several scans. They are not restarted, so that the round ends. */
        private final Set<ContainerRef> largeContainers = new HashSet<>();

        /** Rescans the other containers for new work, because a large one may take hours. */
        void rescanOtherContainers() {
            if (next.isEmpty() && !unfinished.isEmpty()) {
                next = Optional.of(Position.START);
            }
        }

        boolean isOver() {
            return next.isEmpty() && unfinished.isEmpty();
        }

        /** Where the next scan begins, while the round is not over. */
        Position cursor() {
            return next.orElseGet(unfinished::getFirst);
        }

        /** Records where the last scan stopped. */
        void recordStop(Optional<Position> where) {
            Optional<Position> middle = where.filter(position -> position.intent().isPresent());
            if (next.isEmpty()) {
                unfinished.removeFirst();
            } else {
                next = middle.isPresent()
                        ? middle.map(position -> new Position(position.container(), Optional.empty()))
                        : where;
            }
            middle.ifPresent(unfinished::addLast);
            middle.flatMap(Position::container).ifPresent(largeContainers::add);
        }
    }

    /**
     * Continues a round while the visitor has time: either one unfinished container, or all that follow the cursor.
     * Returns where it stopped; empty if it finished.
     */
    Optional<Position> walk(Visitor visitor, Round round) throws ObjectStoreException, InterruptedException {
        Position from = round.cursor();
        if (from.intent().isPresent()) {
            return Optional.of(tryScanContainer(from.container().orElseThrow(), from.intent(), visitor))
                    .filter(at -> at.intent().isPresent());
        }
        Optional<ContainerRef> last = from.container();
        List<ContainerRef> page = transitions.containersWithOpenIntents(last, CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                if (!visitor.shouldContinue()) {
                    return Optional.of(new Position(last, Optional.empty()));
                }
                if (!round.largeContainers.contains(container) && !visitor.shouldSkip(container)) {
                    Position at = tryScanContainer(container, Optional.empty(), visitor);
                    if (at.intent().isPresent()) {
                        return Optional.of(at);
                    }
                }
                last = Optional.of(container);
            }
            page = transitions.containersWithOpenIntents(last, CONTAINER_PAGE_SIZE);
        }
        return Optional.empty();
    }

    private Position tryScanContainer(ContainerRef container, Optional<IntentId> after, Visitor visitor)
            throws InterruptedException {
        try {
            return new Position(Optional.of(container), scanContainer(container, after, visitor));
        } catch (ObjectStoreException e) {
            visitor.onUnreadable(container, e);
            return new Position(Optional.of(container), Optional.empty());
        }
    }

    /** Scans a container, and returns the last intent visited if time ran out. */
    private Optional<IntentId> scanContainer(ContainerRef container, Optional<IntentId> from, Visitor visitor)
            throws ObjectStoreException, InterruptedException {
        Optional<IntentId> after = from;
        do {
            DueIntents page = transitions.dueIntents(container, after, INTENT_PAGE_SIZE, releasedBy);
            page.nextRelease().ifPresent(due -> visitor.onFutureRelease(container, due));
            for (Intent intent : page.intents()) {
                visitor.visit(intent);
            }
            after = page.next();
        } while (after.isPresent() && visitor.shouldContinue());
        visitor.onContainerEnd(container, after.isEmpty());
        return after;
    }
}
