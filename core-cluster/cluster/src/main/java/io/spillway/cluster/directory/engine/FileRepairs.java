package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts good files of other members in the place of damaged ones. Until that is done, this member does not lead: it has not
 * applied what the others have. A member that is alone can only refuse.
 */
final class FileRepairs implements GroupApplier.Damages {
    private static final Logger LOG = LoggerFactory.getLogger(FileRepairs.class);
    private static final Duration BETWEEN = Duration.ofSeconds(1);
    private static final Duration COPYING = Duration.ofMinutes(1);
    private static final int TRIES = 3;
    private static final long SELDOM = Duration.ofHours(1).toNanos();

    private final DirectoryGroup group;
    /** As many as there are damaged files. */
    private final Set<ContainerRef> under = ConcurrentHashMap.newKeySet();
    private final Set<ContainerRef> met = ConcurrentHashMap.newKeySet();
    private long handedOver = System.nanoTime() - 2 * SELDOM;

    FileRepairs(DirectoryGroup group) {
        this.group = group;
    }

    @Override
    public boolean isElsewhere(ContainerRef container) {
        if (group.others().isEmpty()) {
            return false;
        }
        if (under.add(container)) {
            Thread.ofPlatform().name("directory-repair").daemon().start(() -> repair(container));
        }
        return true;
    }

    /**
     * A reader has met a damaged file, which nobody may ever write to. All members may lack it. So this gives up after some tries, and
     * seldom has another one lead for it.
     */
    void metByReader(ContainerRef ref) {
        if (group.others().isEmpty() || under.contains(ref) || !met.add(ref)) {
            return;
        }
        Thread.ofVirtual().name("directory-repair").start(() -> {
            try {
                if (group.leads() && mayHandOver()) {
                    group.handOver();
                }
                for (int i = 0; i < TRIES && !group.isClosed() && DirectoryGroup.pause(BETWEEN); i++) {
                    if (!group.leads() && replace(ref)) {
                        return;
                    }
                }
                boolean _ = DirectoryGroup.pause(COPYING);
            } finally {
                met.remove(ref);
            }
        });
    }

    private synchronized boolean mayHandOver() {
        boolean may = System.nanoTime() - handedOver > SELDOM;
        handedOver = may ? System.nanoTime() : handedOver;
        return may;
    }

    private void repair(ContainerRef ref) {
        do {
            if (group.leads()) {
                group.handOver();
            } else if (replace(ref)) {
                under.remove(ref);
                return;
            }
        } while (!group.isClosed() && DirectoryGroup.pause(BETWEEN));
    }

    private boolean replace(ContainerRef ref) {
        try {
            new FileReplacement(group, ref).run();
            LOG.info("bucket {} has a good file again, from another node", ref);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("the damaged file of bucket {} cannot be replaced now, and is tried again: {}", ref,
                    e.getMessage());
            return false;
        }
    }
}
