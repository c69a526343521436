package io.spillway.cluster.directory.engine.hosting;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.engine.apply.GroupApplier;
import io.spillway.cluster.directory.engine.apply.GroupTime;
import io.spillway.cluster.directory.engine.apply.RootFeed;
import io.spillway.cluster.directory.engine.copy.CopySources;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.protocol.Retries;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.raft.CoalescedRead;
import io.spillway.cluster.directory.sqlite.Database;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of {@code directory.db} on a node outside the root group. It is fetched at each start, and then follows the
 * root's changes.
 */
final class RootCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RootCache.class);
    private static final Duration LONG_POLL_TIMEOUT = Duration.ofSeconds(1);
    /** Bounds the calls of one node, however often the root changes. */
    private static final Duration REFRESH_INTERVAL = Duration.ofMillis(200);
    /** Negative, and never repeated in a process, so it differs from every count of a replica or another cache. */
    private static final AtomicLong REGISTRY_VERSION_COUNTER = new AtomicLong(-1);

    private final RemoteGroup root;
    private final Path folder;
    private final Clock clock;
    private final GroupTime time;
    private final CoalescedRead<Boolean> barrier = new CoalescedRead<>(
            () -> CompletableFuture.supplyAsync(() -> refresh(Duration.ZERO), Thread::startVirtualThread),
            LONG_POLL_TIMEOUT);
    private final PeriodicTask followerTask = PeriodicTask.of("directory-cache", REFRESH_INTERVAL,
            () -> refresh(LONG_POLL_TIMEOUT));
    private volatile NamespaceFile file;
    private volatile RootFeed.Update lastUpdate;
    private volatile long confirmedAt = System.nanoTime();
    private volatile long registryStamp = REGISTRY_VERSION_COUNTER.decrementAndGet();
    private volatile boolean closed;

    RootCache(RemoteGroup root, Path folder, Clock clock, LongSupplier ticks) throws IOException {
        this.root = root;
        this.folder = folder;
        this.clock = clock;
        this.lastUpdate = root.leaderCalls().changes(Long.MAX_VALUE, Duration.ZERO);
        FileTrees.delete(folder);
        this.file = fetch(lastUpdate);
        this.time = new GroupTime(clock, ticks, () -> lastUpdate.time(), lastUpdate.passed());
        followerTask.start();
    }

    private NamespaceFile fetch(RootFeed.Update update) throws IOException {
        Path copy = folder.resolve(UUID.randomUUID() + ".db");
        new CopySources(root.client(), root.addresses(), () -> !closed).fetch(GroupFiles.NAMESPACE_FILE,
                update.applied(), OptionalLong.empty(),
                copy);
        return NamespaceFile.open(copy, false, clock);
    }

    private boolean refresh(Duration wait) {
        try {
            long asked = System.nanoTime();
            NamespaceFile before = file;
            if (apply(before, root.leaderCalls().changes(before.appliedIndex(), wait))) {
                confirmedAt = asked;
                return true;
            }
        } catch (IOException e) {
            LOG.debug("The root group does not answer", e);
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // an answer is about the file for which it was requested
    private synchronized boolean apply(NamespaceFile asked, RootFeed.Update update) throws IOException {
        if (closed || asked != file || update.generation() < lastUpdate.generation()) {
            return false;
        }
        if (update.entries().isEmpty() || update.generation() > lastUpdate.generation() || !file.damages().isEmpty()) {
            file = fetch(update);
            registryStamp = REGISTRY_VERSION_COUNTER.decrementAndGet();
            Thread.startVirtualThread(() -> discard(asked));
        } else {
            for (RootFeed.Entry entry : update.entries().get()) {
                List<Operation> operations = entry.decoded();
                List<byte[]> _ = file.apply(entry.position(), operations);
                if (operations.stream().anyMatch(GroupApplier::changesRegistry)) {
                    registryStamp = REGISTRY_VERSION_COUNTER.decrementAndGet();
                }
            }
        }
        lastUpdate = update;
        return true;
    }

    private static void discard(NamespaceFile replaced) {
        // Its last readers are done by then.
        boolean _ = Waits.sleep(RemoteGroup.DOWN_AFTER);
        replaced.close();
        try {
            Database.deleteWithCompanions(replaced.logged().path());
        } catch (IOException e) {
            LOG.warn("An old copy of the root's metadata stays until the next start: {}", e.getMessage());
        }
    }

    /** Fetches everything that the root acknowledged before this call; false if the root does not answer. */
    boolean catchUp() {
        long deadline = System.nanoTime() + RemoteGroup.DOWN_AFTER.toNanos();
        do {
            if (barrier.read().copy().orTimeout(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .exceptionally(_ -> false).join()) {
                return true;
            }
        } while (!closed && !root.isDown() && deadline - System.nanoTime() > 0 && Retries.pause());
        return false;
    }

    NamespaceFile file() {
        return file;
    }

    RootFeed.Update lastUpdate() {
        return lastUpdate;
    }

    GroupTime time() {
        return time;
    }

    long confirmedAt() {
        return confirmedAt;
    }

    long registryStamp() {
        return registryStamp;
    }

    @Override
    public void close() {
        closed = true;
        followerTask.close();
        synchronized (this) {
            file.close();
        }
    }
}
