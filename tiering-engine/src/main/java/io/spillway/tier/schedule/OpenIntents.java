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
    private static final int CONTAINERS = 100;
    private static final int INTENTS = 200;

    private final Transitions transitions;
    private final Instant releasedBy;

    /** Creates a walk that skips the releases that are due after {@code releasedBy}. */
    OpenIntents(Transitions transitions, Instant releasedBy) {
        this.releasedBy = releasedBy;
        this.transitions = transitions;
    }

    /** What is done with what the scan meets; it may block, and so holds the scan back. */
    interface Visitor {
        /** Whether there is time for more; the scan ends early if there is not. */
        boolean goesOn();

        /** Whether there is nothing to do in the container now. Otherwise its intents are met, from the first on. */
        boolean passesOver(ContainerRef container);

        void intent(Intent intent) throws InterruptedException;

        /** Reports the earliest of some releases that were skipped. */
        default void releaseWaits(ContainerRef container, Instant due) {}

        /** @param whole whether the last of its intents was met; otherwise a later scan goes on there */
        void endOf(ContainerRef container, boolean whole) throws InterruptedException;

        /** A container whose intents cannot be read now; the scan goes on with the next. */
        void unreadable(ContainerRef container, ObjectStoreException reason) throws InterruptedException;
    }

    /**
     * Where a scan stands.
     *
     * @param container that it is in, or has just left; empty at the beginning
     * @param intent the last of that container that was met; empty when the container is done
     */
    record Position(Optional<ContainerRef> container, Optional<IntentId> intent) {
        static final Position START = new Position(Optional.empty(), Optional.empty());
    }

    /**
     * A look at all open work, in as many scans as it takes. A container that has more than there is time for in one scan waits for its
     * next turn until all others had theirs.
     */
    static final class Round {
        private Optional<Position> next = Optional.of(Position.START);
        /** Containers that a scan has left in the middle. */
        private final Deque<Position> begun = new ArrayDeque<>();

        /** Those and all that were among them. They are not begun again, so that the round comes to an end. */
        private final Set<ContainerRef> large = new HashSet<>();

        /** Has the other containers looked at again, in which there may be new work: a large one may take hours. */
        void lookAround() {
            if (next.isEmpty() && !begun.isEmpty()) {
                next = Optional.of(Position.START);
            }
        }

        boolean isOver() {
            return next.isEmpty() && begun.isEmpty();
        }

        /** Where the next scan begins, while the round is not over. */
        Position at() {
            return next.orElseGet(begun::getFirst);
        }

        /** A scan from {@link #at} has stopped here. */
        void stopped(Optional<Position> where) {
            Optional<Position> middle = where.filter(position -> position.intent().isPresent());
            if (next.isEmpty()) {
                begun.removeFirst();
            } else {
                next = middle.isPresent()
                        ? middle.map(position -> new Position(position.container(), Optional.empty()))
                        : where;
            }
            middle.ifPresent(begun::addLast);
            middle.flatMap(Position::container).ifPresent(large::add);
        }
    }

    /**
     * Walks on from where a round is while the visitor has time: from the middle of a container to its end, otherwise over all that follow.
     * Answers where it stopped, and nothing if it met all.
     */
    Optional<Position> walk(Visitor visitor, Round round) throws ObjectStoreException, InterruptedException {
        Position from = round.at();
        if (from.intent().isPresent()) {
            return Optional.of(readable(from.container().orElseThrow(), from.intent(), visitor))
                    .filter(at -> at.intent().isPresent());
        }
        Optional<ContainerRef> last = from.container();
        List<ContainerRef> page = transitions.containersWithOpenIntents(last, CONTAINERS);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                if (!visitor.goesOn()) {
                    return Optional.of(new Position(last, Optional.empty()));
                }
                if (!round.large.contains(container) && !visitor.passesOver(container)) {
                    Position at = readable(container, Optional.empty(), visitor);
                    if (at.intent().isPresent()) {
                        return Optional.of(at);
                    }
                }
                last = Optional.of(container);
            }
            page = transitions.containersWithOpenIntents(last, CONTAINERS);
        }
        return Optional.empty();
    }

    private Position readable(ContainerRef container, Optional<IntentId> after, Visitor visitor)
            throws InterruptedException {
        try {
            return new Position(Optional.of(container), container(container, after, visitor));
        } catch (ObjectStoreException e) {
            visitor.unreadable(container, e);
            return new Position(Optional.of(container), Optional.empty());
        }
    }

    /** Answers the last intent that it met if there was no time for more, and nothing if it met all. */
    private Optional<IntentId> container(ContainerRef container, Optional<IntentId> from, Visitor visitor)
            throws ObjectStoreException, InterruptedException {
        Optional<IntentId> after = from;
        do {
            DueIntents page = transitions.due(container, after, INTENTS, releasedBy);
            page.nextRelease().ifPresent(due -> visitor.releaseWaits(container, due));
            for (Intent intent : page.intents()) {
                visitor.intent(intent);
            }
            after = page.next();
        } while (after.isPresent() && visitor.goesOn());
        visitor.endOf(container, after.isEmpty());
        return after;
    }
}
