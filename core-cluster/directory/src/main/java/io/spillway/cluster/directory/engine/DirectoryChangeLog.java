package io.spillway.cluster.directory.engine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.StreamCommand.AcknowledgeChanges;
import io.spillway.cluster.directory.StreamCommand.DropFollower;
import io.spillway.cluster.directory.StreamCommand.Follow;
import io.spillway.cluster.directory.StreamCommand.StopFollowing;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.ContainerReads.Backlog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The change logs of the container files. */
final class DirectoryChangeLog implements ChangeLog {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryChangeLog.class);
    private static final int PAGE = 256;

    private final DirectoryRouter router;

    DirectoryChangeLog(DirectoryRouter router) {
        this.router = router;
    }

    private interface Look {
        /** Returns whether to continue the scan. */
        boolean at(ContainerRef container, ContainerReads reads);
    }

    /** Visits containers with unread changes. Skips damaged ones, so that they do not block the others. */
    private void lookAtUnread(Optional<ContainerRef> after, Consumer<ContainerRef> unavailable, Look look)
            throws ObjectStoreException {
        List<ContainerRef> page = router.index().withUnreadChanges(after, PAGE);
        while (!page.isEmpty()) {
            for (ContainerRef ref : page) {
                try {
                    if (!router.read(ref, reads -> look.at(ref, reads))) {
                        return;
                    }
                } catch (ObjectStoreException.Damaged _) {
                    // Damaged files are reported by their own alarm.
                } catch (ObjectStoreException.Unavailable _) {
                    unavailable.accept(ref);
                }
            }
            page = router.index().withUnreadChanges(Optional.of(page.getLast()), PAGE);
        }
    }

    @Override
    public List<ContainerRef> pending(String follower, Optional<ContainerRef> after, int limit)
            throws ObjectStoreException {
        List<ContainerRef> pending = new ArrayList<>();
        // A bucket whose group is down may have changes.
        lookAtUnread(after, pending::add, (ref, reads) -> {
            if (reads.isUnread(follower)) {
                pending.add(ref);
            }
            return pending.size() < limit;
        });
        return pending.subList(0, Math.min(limit, pending.size()));
    }

    @Override
    public void follow(String follower, ContainerRef container) throws ObjectStoreException {
        apply(new Follow(container, follower));
    }

    @Override
    public void leave(String follower, ContainerRef container) throws ObjectStoreException {
        apply(new StopFollowing(container, follower));
    }

    @Override
    public Feed<Change> read(String follower, ContainerRef container, long after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.changes(follower, after, limit));
    }

    @Override
    public void acknowledge(String follower, ContainerRef container, long position) throws ObjectStoreException {
        apply(new AcknowledgeChanges(container, follower, position));
    }

    @Override
    public Page page(ContainerRef container, Optional<Mark> after, int limit) throws ObjectStoreException {
        return router.read(container, reads -> reads.page(after, limit));
    }

    private void apply(ContainerCommand command) throws ObjectStoreException {
        Outcome.Applied _ = router.propose(command).applied();
    }

    private record Waiting(ContainerRef container, Backlog backlog) {}

    /** Drops followers, largest backlog first, until at most {@code most} changes are retained. */
    void bound(long most) throws ObjectStoreException {
        List<Waiting> waiting = new ArrayList<>();
        lookAtUnread(Optional.empty(), _ -> {}, (ref, reads) -> {
            reads.backlogs().forEach(backlog -> waiting.add(new Waiting(ref, backlog)));
            return true;
        });
        waiting.sort(Comparator.comparingLong((Waiting each) -> each.backlog.changes()).reversed());
        while (kept(waiting) > most) {
            Waiting slow = waiting.removeFirst();
            apply(new DropFollower(slow.container, slow.backlog.follower(), slow.backlog.position()));
            LOG.warn("{} has not read {} changes of bucket {} and was unsubscribed from it: at most {} changes are retained",
                    slow.backlog.follower(), slow.backlog.changes(), slow.container, most);
        }
    }

    /** Counts the retained changes: each container retains the backlog of its slowest follower. */
    private static long kept(List<Waiting> waiting) {
        return waiting.stream().collect(Collectors.toMap(Waiting::container,
                each -> each.backlog.changes(), Math::max)).values().stream().mapToLong(Long::longValue).sum();
    }
}
