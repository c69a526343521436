package io.spillway.tier.protect;

import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.history.History.Step;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * Commits the pages of one rollback. Keys go in order, so a quota may refuse a page although the end result fits. Later
 * keys that free space are then rolled back first. For one thread.
 */
final class RollbackCommits {
    private final History history;
    private final JobRun<Rollback> run;
    /** How far the search for keys that free space has come; empty while none is under way. */
    private Optional<Differences> spaceFreeingSearch = Optional.empty();

    RollbackCommits(History history, JobRun<Rollback> run) {
        this.history = history;
        this.run = run;
    }

    /** @throws ObjectStoreException.InsufficientStorage if the keys do not fit, whatever else is rolled back first */
    List<Step> commit(List<ObjectKey> keys, RollbackCheck check) throws ObjectStoreException, InterruptedException {
        while (true) {
            try {
                return rollBack(keys);
            } catch (ObjectStoreException.InsufficientStorage e) {
                if (!rollBackKeysThatFreeQuota(check)) {
                    throw e;
                }
            }
        }
    }

    private List<Step> rollBack(List<ObjectKey> keys) throws ObjectStoreException {
        Rollback job = run.job();
        return history.rollBack(job.selection().container(), job.selection().moment(), job.position(), keys, job.id());
    }

    /** Searches on until a page has changed a key. Returns false if the search ends without that. */
    private boolean rollBackKeysThatFreeQuota(RollbackCheck check) throws ObjectStoreException, InterruptedException {
        Rollback.Selection selection = run.job().selection();
        Differences pages = spaceFreeingSearch.orElseGet(() -> new Differences(history, selection, run.job().cursor()));
        long before = run.job().done().changes();
        do {
            run.throttle().throwIfStopped();
            History.Steps page = pages.next();
            spaceFreeingSearch = page.next().filter(_ -> !selection.exact()).map(_ -> pages);
            List<Step> steps = page.steps().stream()
                    .filter(step -> selection.includes(step.key()) && mayFreeSpace(step)).toList();
            Set<ObjectKey> unreadable = check.findUnreadable(steps).keySet();
            commitWhatFits(steps.stream().map(Step::key).filter(key -> !unreadable.contains(key)).toList());
        } while (spaceFreeingSearch.isPresent() && run.job().done().changes() == before);
        return run.job().done().changes() > before;
    }

    private static boolean mayFreeSpace(Step step) {
        return step.action() == Action.REMOVE || step.action() == Action.REVERT || step.action() == Action.VERSIONS;
    }

    /** Keys that still differ afterwards are counted when their own page comes. */
    private void commitWhatFits(List<ObjectKey> keys) throws ObjectStoreException {
        if (keys.isEmpty()) {
            return;
        }
        try {
            List<Step> changed = rollBack(keys).stream()
                    .filter(step -> mayFreeSpace(step) || step.action() == Action.RESTORE).toList();
            run.report(job -> job.withProgress(job.cursor(), changed, List.of()));
        } catch (ObjectStoreException.InsufficientStorage _) {
            if (keys.size() > 1) {
                commitWhatFits(keys.subList(0, keys.size() / 2));
                commitWhatFits(keys.subList(keys.size() / 2, keys.size()));
            }
        }
    }
}
