package io.spillway.cluster.directory.engine.adapter;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.TieringCommand.AllowExpiry;
import io.spillway.cluster.directory.TieringCommand.BringBack;
import io.spillway.cluster.directory.TieringCommand.DropExpired;
import io.spillway.cluster.directory.TieringCommand.ExpireVersions;
import io.spillway.cluster.directory.TieringCommand.Expiring;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** Implements expiry by rule on the container files. */
public final class DirectoryExpiry implements Expiry {
    /** This many versions fit in one log entry even with the longest keys. */
    private static final int BATCH_SIZE = 100;

    private final DirectoryRouter router;

    public DirectoryExpiry(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public Result expire(ContainerRef container, ByRule rule, List<Due> versions) throws ObjectStoreException {
        Result result = Result.NONE;
        for (int from = 0; from < versions.size(); from += BATCH_SIZE) {
            List<Expiring> batch = versions.subList(from, Math.min(versions.size(), from + BATCH_SIZE)).stream()
                    .map(due -> new Expiring(due, new VersionId(router.newOperation().value()))).toList();
            var outcome = (Outcome.Expired) router.propose(new ExpireVersions(container, rule, UNDELETE_PERIOD, batch))
                    .applied();
            result = result.plus(new Result(outcome.expired(), outcome.waiting()));
        }
        return result;
    }

    @Override
    public OptionalLong retain(ContainerRef container, List<Retaining> versions) throws ObjectStoreException {
        long locked = 0;
        for (int from = 0; from < versions.size(); from += BATCH_SIZE) {
            Outcome outcome = router.propose(new TieringCommand.RetainVersions(container,
                    versions.subList(from, Math.min(versions.size(), from + BATCH_SIZE))));
            if (outcome instanceof Outcome.Refused(Refusal.NotLocking _)) {
                return OptionalLong.empty();
            }
            locked += ((Outcome.Moved) outcome.applied()).versions();
        }
        return OptionalLong.of(locked);
    }

    @Override
    public List<Expired> listExpired(ContainerRef container, String prefix, Optional<Position> after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.expired(prefix, after, limit));
    }

    @Override
    public List<VersionId> undelete(ContainerRef container, List<VersionId> versions, Instant stays)
            throws ObjectStoreException {
        List<VersionId> back = new ArrayList<>();
        for (int from = 0; from < versions.size(); from += BATCH_SIZE) {
            List<VersionId> batch = versions.subList(from, Math.min(versions.size(), from + BATCH_SIZE));
            back.addAll(((Outcome.BroughtBack) router.propose(new BringBack(container, batch, stays)).applied())
                    .versions());
        }
        return back;
    }

    @Override
    public Aside softDeletedUsage(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::aside);
    }

    @Override
    public List<TierTotals.Moves> setAsideMoves(ContainerRef container) throws ObjectStoreException {
        // A node of an earlier release does not know the query.
        if (!router.level().has(FormatFeature.SET_ASIDE_TOTALS)) {
            return List.of();
        }
        int pages = 0;
        while (pages < DirectoryTransitions.MAX_FILL_PAGES
                && router.read(container, ContainerReads::setAsideMovesNeedFill)
                && router.propose(new UpkeepCommand.FillTotals(container)) instanceof Outcome.Done) {
            pages++;
        }
        return router.scan(container, ContainerReads::setAsideMoves);
    }

    @Override
    public void purge(ContainerRef container, List<VersionId> versions) throws ObjectStoreException {
        for (int from = 0; from < versions.size(); from += BATCH_SIZE) {
            List<VersionId> batch = versions.subList(from, Math.min(versions.size(), from + BATCH_SIZE));
            Outcome.Applied _ = router.propose(new DropExpired(container, batch, router.settings().graces())).applied();
        }
    }

    @Override
    public List<Held> brakedPolicies(ContainerRef container) throws ObjectStoreException {
        return router.read(container, reads -> reads.held());
    }

    @Override
    public List<Held> releaseBrake(ContainerRef container, Duration time) throws ObjectStoreException {
        List<Held> held = brakedPolicies(container);
        if (!held.isEmpty()) {
            Outcome.Applied _ = router.propose(new AllowExpiry(container, time)).applied();
        }
        return held;
    }
}
