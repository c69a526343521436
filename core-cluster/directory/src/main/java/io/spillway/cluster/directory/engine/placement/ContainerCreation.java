package io.spillway.cluster.directory.engine.placement;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.FileCommand.CloseFile;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.FileCommand.DropFile;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.NamespaceCommand.Activate;
import io.spillway.cluster.directory.NamespaceCommand.AdoptContainer;
import io.spillway.cluster.directory.NamespaceCommand.BeginClosing;
import io.spillway.cluster.directory.NamespaceCommand.Forget;
import io.spillway.cluster.directory.NamespaceCommand.FreeName;
import io.spillway.cluster.directory.NamespaceCommand.ReserveName;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.engine.routing.RoutedProposal;
import io.spillway.cluster.directory.topology.GroupMap;

/**
 * Creation and removal of containers: steps that each commit in one file, so that a crash leaves a state from which
 * {@link #resumePending} continues.
 *
 * <pre>
 *   creating --file made--> active --asked--> closing --file closed--> draining --nothing left--> (gone)
 *                             ^----- not empty ---'
 *      ^------------------------ reclaimed, by a rollback -------------------------'
 * </pre>
 */
public final class ContainerCreation {
    private static final int PAGE_SIZE = 256;
    /** Far more locks than containers are created or deleted concurrently. */
    private static final int LOCK_STRIPES = 64;

    private final DirectoryRouter router;
    private final int pageSize;
    private final BucketPlacement placement;
    /**
     * Serializes the steps of each container, whose state is read under the lock. A stale step could activate a
     * container whose file is closed.
     */
    private final List<ReentrantLock> containerLocks = Stream.generate(ReentrantLock::new).limit(LOCK_STRIPES).toList();
    private final ReadWriteLock requestLock = new ReentrantReadWriteLock();

    public ContainerCreation(DirectoryRouter router, Groups groups) {
        this(router, groups, PAGE_SIZE);
    }

    public ContainerCreation(DirectoryRouter router, Groups groups, int pageSize) {
        this.placement = new BucketPlacement(groups, router.root());
        this.router = router;
        this.pageSize = pageSize;
    }

    public Outcome create(AccountName account, ContainerName name, Optional<StoragePolicyName> storagePolicy,
            boolean locking) {
        return begin(new ReserveName(account, name, storagePolicy,
                router.settings().accountLimits().getOrDefault(Limit.BUCKETS, Long.MAX_VALUE), locking));
    }

    public Outcome adopt(ContainerEntry container) {
        return begin(router.namespace().byRef(container.ref()).isPresent()
                ? new NamespaceCommand.ReclaimName(container.ref(), true)
                : new AdoptContainer(container));
    }

    public Outcome delete(ContainerRef ref) {
        return begin(new BeginClosing(ref));
    }

    /**
     * Runs a creation or deletion to completion, starting with the given command. It runs on the leader, because the
     * locks are local to one node.
     */
    public Outcome begin(Command first) {
        try {
            if (requestLock.readLock().tryLock(Directory.PROPOSAL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                try {
                    return run(first);
                } finally {
                    requestLock.readLock().unlock();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Outcome.Refused(new Refusal.Busy("the request was interrupted"));
        }
        return new Outcome.Refused(new Refusal.Busy("this node is forming a cluster"));
    }

    /**
     * While this lock is held, requests wait to begin. Their steps must share a term, so a planned change of term takes
     * it.
     */
    public Lock pauseLock() {
        return requestLock.writeLock();
    }

    private Outcome run(Command first) {
        if (!router.root().leads()) {
            return router.root().replica()
                    .map(replica -> replica.proposals().runOnLeader(DirectoryProtocol.CONTAINER_PATH, first,
                            () -> runAsLeader(first)))
                    .orElseGet(() -> forwardToRootLeader(first));
        }
        return runAsLeader(first);
    }

    private Outcome runAsLeader(Command first) {
        long term = router.root().term();
        return switch (first) {
            case ReserveName reserve -> finishReservation(reserve.name(), router.proposeHere(term, reserve));
            case AdoptContainer adopted -> finishReservation(adopted.container().name(), router.proposeHere(term,
                    adopted));
            case NamespaceCommand.ReclaimName(ContainerRef ref, boolean _) -> withContainerLock(ref, () -> {
                // A removal that has dropped the file must forget the row first.
                Outcome _ = resumePending(ref);
                Outcome reclaimed = router.proposeHere(term, first);
                return reclaimed instanceof Outcome.Created(ContainerEntry entry)
                        ? finishReservation(entry.name(), reclaimed)
                        : reclaimed;
            });
            case BeginClosing(ContainerRef ref) -> withContainerLock(ref, () -> {
                Outcome begun = router.proposeHere(term, first);
                return begun instanceof Outcome.Done ? finishClosing(term, ref) : begun;
            });
            case Command other -> throw new IllegalArgumentException(
                    "not a command that creates or deletes a container: " + other);
        };
    }

    /** Removes a bucket whose file is lost on every member. On the leader only. */
    public Outcome discard(ContainerRef ref) {
        long term = router.root().term();
        return withContainerLock(ref, () -> {
            for (Command step : List.of(new FileCommand.AbandonFile(ref), new BeginClosing(ref),
                    new FreeName(ref))) {
                Outcome outcome = router.proposeHere(term, step);
                if (!(outcome instanceof Outcome.Done)) {
                    return outcome;
                }
            }
            return dropIfDrained(term, ref);
        });
    }

    private Outcome forwardToRootLeader(Command first) {
        Outcome outcome = new RoutedProposal(router.hosted(), router.newOperation(), Origin.APPLIANCE, first,
                OptionalLong.empty())
                .forward(GroupMap.ROOT_GROUP, DirectoryProtocol.CONTAINER_PATH, Directory.PROPOSAL_TIMEOUT);
        boolean _ = router.root().catchUp();
        return outcome;
    }

    private Outcome finishReservation(ContainerName name, Outcome reserved) {
        return switch (reserved) {
            case Outcome.Created(ContainerEntry entry) -> {
                Outcome made = resumePending(entry.ref());
                yield switch (made) {
                    case Outcome.Done _ -> new Outcome.Created(withActiveState(entry));
                    // The name is reserved, and the next maintenance round finishes the creation.
                    case Outcome.Refused(Refusal.Busy(String reason)) -> new Outcome.Unknown(reason);
                    case Outcome.Applied _,Outcome.Refused _,Outcome.Unknown _ -> made;
                };
            }
            case Outcome.Refused(Refusal.NameTaken _) -> {
                // Finish an interrupted creation, so that the caller finds the bucket usable.
                router.namespace().byName(name).ifPresent(holder -> resumePending(holder.ref()));
                yield reserved;
            }
            case Outcome.Applied _,Outcome.Refused _,Outcome.Unknown _ -> reserved;
        };
    }

    private static ContainerEntry withActiveState(ContainerEntry entry) {
        return new ContainerEntry(entry.ref(), entry.account(), entry.name(), entry.incarnation(), entry.created(),
                entry.storagePolicy(), ContainerEntry.State.ACTIVE);
    }

    private Outcome finishCreating(long term, ContainerEntry entry) {
        Outcome placed = placement.place(entry.ref()).map(home -> router.proposeHere(term, home))
                .orElseGet(Outcome.Done::new);
        if (!(placed instanceof Outcome.Done)) {
            return placed;
        }
        boolean following = entry.state() == ContainerEntry.State.CREATING_FOLLOWING;
        Outcome made = router.proposeHere(term,
                new CreateFile(entry.ref(), entry.account(), entry.name(), router.settings().site(),
                        entry.state() == ContainerEntry.State.CREATING_LOCKING, following));
        if (made instanceof Outcome.Closed) {
            made = router.proposeHere(term, new HistoryCommand.ReopenFile(entry.ref(), following));
        } else if (following && made instanceof Outcome.Refused(Refusal.NoSuchContainer _)) {
            made = router.proposeHere(term, new HistoryCommand.RecreateFile(entry.ref(), entry.account(), entry.name(),
                    router.settings().site()));
        }
        return made instanceof Outcome.Done ? router.proposeHere(term, new Activate(entry.ref())) : made;
    }

    private Outcome withContainerLock(ContainerRef ref, Supplier<Outcome> steps) {
        ReentrantLock lock = containerLocks.get(Math.floorMod(ref.hashCode(), LOCK_STRIPES));
        lock.lock();
        try {
            return steps.get();
        } finally {
            lock.unlock();
        }
    }

    /** Closes the container's file and frees its name, or reactivates the container if it is not empty. */
    private Outcome finishClosing(long term, ContainerRef ref) {
        Outcome closed = router.proposeHere(term, new CloseFile(ref, Optional.of(router.settings().graces())));
        return switch (closed) {
            case Outcome.Applied _ -> router.proposeHere(term, new FreeName(ref));
            case Outcome.Refused _ -> {
                Outcome back = router.proposeHere(term, new Activate(ref));
                yield back instanceof Outcome.Done
                        ? closed
                        : new Outcome.Unknown("the bucket could not be reactivated yet");
            }
            case Outcome.Unknown _ -> closed;
        };
    }

    /** Resumes every unfinished creation and deletion. */
    public void resumePending() {
        if (!router.root().leads()) {
            return;
        }
        List<ContainerEntry> unsettled = router.namespace().listInactiveContainers(Optional.empty(), pageSize);
        while (!unsettled.isEmpty()) {
            unsettled.forEach(entry -> resumePending(entry.ref()));
            unsettled = router.namespace().listInactiveContainers(Optional.of(unsettled.getLast().ref()), pageSize);
        }
    }

    private Outcome resumePending(ContainerRef ref) {
        long term = router.root().term();
        return withContainerLock(ref, () -> router.namespace().byRef(ref).map(entry -> switch (entry.state()) {
            case CREATING, CREATING_LOCKING, CREATING_FOLLOWING -> finishCreating(term, entry);
            case ACTIVE -> new Outcome.Done();
            case CLOSING -> finishClosing(term, ref);
            case DRAINING -> dropIfDrained(term, ref);
        }).orElse(new Outcome.Done()));
    }

    private Outcome dropIfDrained(long term, ContainerRef ref) {
        if (!router.index().isDrained(ref)) {
            return new Outcome.Done();
        }
        Outcome dropped = router.proposeHere(term, new DropFile(ref));
        boolean over = dropped instanceof Outcome.Done
                || dropped instanceof Outcome.Refused(Refusal.NoSuchContainer _);
        return over ? router.proposeHere(term, new Forget(ref)) : dropped;
    }
}
