package io.spillway.cluster.directory.engine;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/** Removes expired operation outcomes from idle containers. Busy ones remove theirs with each write. */
final class OperationTrimmer {
    private static final Logger LOG = LoggerFactory.getLogger(OperationTrimmer.class);
    private static final int PAGE_SIZE = 1000;

    private OperationTrimmer() {}

    static void run(DirectoryRouter router, Instant now) {
        List<ContainerRef> page = router.activeRefs(Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            page.forEach(container -> trim(router, container, now));
            page = router.activeRefs(Optional.of(page.getLast()), PAGE_SIZE);
        }
    }

    private static void trim(DirectoryRouter router, ContainerRef container, Instant now) {
        try {
            while (!Thread.currentThread().isInterrupted()
                    && router.read(container, reads -> reads.needsOperationsTrimmed(now))) {
                Outcome.Applied _ = router.propose(new UpkeepCommand.TrimOperations(container)).applied();
            }
        } catch (ObjectStoreException e) {
            LOG.warn("Bucket {} keeps its expired operation records until the next run: {}", container, e.getMessage());
        }
    }
}
