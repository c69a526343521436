package io.spillway.cluster.directory.engine.adapter;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.TieringCommand.GiveUpShares;
import io.spillway.cluster.directory.TieringCommand.RemoveExpired;
import io.spillway.cluster.directory.UpkeepCommand.DeferGarbage;
import io.spillway.cluster.directory.UpkeepCommand.SettleGarbage;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** Garbage notes of the container files. */
public final class DirectoryGarbage implements Garbage {
    /** Limits the notes per command, so that each command fits in a log entry. */
    private static final int BATCH_SIZE = 1000;

    private final DirectoryRouter router;

    public DirectoryGarbage(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public List<ContainerRef> containersWithGarbage(Instant now, Optional<ContainerRef> after, int limit) {
        return router.index().withGarbageDue(router.time().nowOrLater(now), after, limit);
    }

    @Override
    public List<GarbageNote> dueNotes(ContainerRef container, Instant now, Optional<GarbageNote> after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.garbage(router.time().nowOrLater(now),
                router.time().passedOrLater(now), after, limit));
    }

    @Override
    public List<GarbageNote> dueRemoteNotes(ContainerRef container, Instant now, Optional<GarbageNote> after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.remoteGarbage(router.time().nowOrLater(now),
                router.time().passedOrLater(now), after, limit));
    }

    @Override
    public boolean mayDeleteRemotely(ContainerRef container) {
        Optional<NamespaceName> namespace = router.namespace().byRef(container)
                .map(entry -> entry.account().namespace());
        // A deleted bucket has no entry, and may belong to any namespace.
        return router.namespace().sites().entrySet().stream()
                .noneMatch(site -> site.getValue().role() == SealedSite.Role.RESTORED
                        && namespace.map(site.getKey()::equals).orElse(true));
    }

    @Override
    public Set<Long> releasePackReferences(ContainerRef container, Collection<Long> notes, Instant deadUntil)
            throws ObjectStoreException {
        Set<Long> last = new HashSet<>();
        List<Long> all = List.copyOf(notes);
        for (int from = 0; from < all.size(); from += BATCH_SIZE) {
            List<Long> batch = all.subList(from, Math.min(all.size(), from + BATCH_SIZE));
            last.addAll(((Outcome.LastShares) router.propose(new GiveUpShares(container, batch, deadUntil)).applied())
                    .notes());
        }
        return last;
    }

    @Override
    public Optional<Worn> packUtilisation(ContainerRef container, RemoteObject pack) throws ObjectStoreException {
        return router.read(container, reads -> reads.worn(pack));
    }

    @Override
    public void removeExpired(ContainerRef container, long note) throws ObjectStoreException {
        Outcome.Applied _ = router.propose(new RemoveExpired(container, note, router.settings().graces())).applied();
    }

    @Override
    public void removeNotes(ContainerRef container, Collection<Long> notes) throws ObjectStoreException {
        List<Long> all = new ArrayList<>(notes);
        for (int from = 0; from < all.size(); from += BATCH_SIZE) {
            List<Long> batch = all.subList(from, Math.min(all.size(), from + BATCH_SIZE));
            Outcome.Applied _ = router.propose(new SettleGarbage(container, batch)).applied();
        }
    }

    @Override
    public void defer(ContainerRef container, GarbageNote note) throws ObjectStoreException {
        Outcome.Applied _ = router.propose(new DeferGarbage(container, note)).applied();
    }
}
