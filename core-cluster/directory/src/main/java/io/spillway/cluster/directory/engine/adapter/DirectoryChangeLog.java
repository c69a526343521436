package io.spillway.cluster.directory.engine.adapter;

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
import io.spillway.cluster.directory.container.site.SiteReads.Backlog;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The change logs of the container files. */
public final class DirectoryChangeLog implements ChangeLog {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryChangeLog.class);
    private static final int PAGE_SIZE = 256;

    private final DirectoryRouter router;

    public DirectoryChangeLog(DirectoryRouter router) {
        this.router = router;
    }

    private interface ContainerVisitor {
        /** Returns whether to continue the scan. */
        boolean visit(ContainerRef container, ContainerReads reads);
    }

    /** Visits containers with unread changes. Skips damaged ones, so that they do not block the others. */
    private void scanUnread(Optional<ContainerRef> after, Consumer<ContainerRef> unavailable, ContainerVisitor visitor)
            throws ObjectStoreException {
        List<ContainerRef> page = router.index().withUnreadChanges(after, PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef ref : page) {
                try {
                    if (!router.read(ref, reads -> visitor.visit(ref, reads))) {
                        return;
                    }
                } catch (ObjectStoreException.Damaged _) {
                    // Damaged files are reported by their own alarm.
                } catch (ObjectStoreException.Unavailable _) {
                    unavailable.accept(ref);
                }
            }
            page = router.index().withUnreadChanges(Optional.of(page.getLast()), PAGE_SIZE);
        }
    }

    @Override
    public List<ContainerRef> containersWithChanges(String follower, Optional<ContainerRef> after, int limit)
            throws ObjectStoreException {
        List<ContainerRef> pending = new ArrayList<>();
        // A bucket whose group is down may have changes.
        scanUnread(after, pending::add, (ref, reads) -> {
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
    public void unfollow(String follower, ContainerRef container) throws ObjectStoreException {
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
    public Page listVersions(ContainerRef container, Optional<Mark> after, int limit) throws ObjectStoreException {
        return router.read(container, reads -> reads.page(after, limit));
    }

    private void apply(ContainerCommand command) throws ObjectStoreException {
        Outcome.Applied _ = router.propose(command).applied();
    }

    private record FollowerBacklog(ContainerRef container, Backlog backlog) {}

    /** Drops followers, largest backlog first, until at most {@code most} changes are retained. */
    public void enforceLimit(long most) throws ObjectStoreException {
        List<FollowerBacklog> waiting = new ArrayList<>();
        scanUnread(Optional.empty(), _ -> {}, (ref, reads) -> {
            reads.backlogs().forEach(backlog -> waiting.add(new FollowerBacklog(ref, backlog)));
            return true;
        });
        waiting.sort(Comparator.comparingLong((FollowerBacklog each) -> each.backlog.changes()).reversed());
        while (retainedChanges(waiting) > most) {
            FollowerBacklog slow = waiting.removeFirst();
            apply(new DropFollower(slow.container, slow.backlog.follower(), slow.backlog.position()));
            LOG.warn("{} has not read {} changes of bucket {} and was unsubscribed from it: at most {} changes"
                    + " are retained",
                    slow.backlog.follower(), slow.backlog.changes(), slow.container, most);
        }
    }

    /** Counts the retained changes: each container retains the backlog of its slowest follower. */
    private static long retainedChanges(List<FollowerBacklog> waiting) {
        return waiting.stream().collect(Collectors.toMap(FollowerBacklog::container,
                each -> each.backlog.changes(), Math::max)).values().stream().mapToLong(Long::longValue).sum();
    }
}
