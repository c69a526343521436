package io.spillway.cluster.directory.engine;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/** Removes expired operation outcomes from idle containers. Busy ones remove theirs with each write. */
final class OperationTrimmer {
    private static final Logger LOG = LoggerFactory.getLogger(OperationTrimmer.class);
    private static final int PAGE = 1000;

    private OperationTrimmer() {}

    static void run(DirectoryRouter group, Instant now) {
        List<ContainerRef> page = group.activeRefs(Optional.empty(), PAGE);
        while (!page.isEmpty()  && group.level().isAtLeast(FormatLevel.V24)) {
            page.forEach(container -> trim(group, container, now));
            page = group.activeRefs(Optional.of(page.getLast()), PAGE);
        }
    }

    private static void trim(DirectoryRouter group, ContainerRef container, Instant now) {
        try {
            while (!Thread.currentThread().isInterrupted()
                    && group.read(container, reads -> reads.needsOperationsTrimmed(now))) {
                Outcome.Applied _ = group.propose(new ContainerCommand.TrimOperations(container)).applied();
            }
        } catch (ObjectStoreException e) {
            LOG.warn("Bucket {} keeps its expired operation records until the next run: {}", container, e.getMessage());
        }
    }
}
