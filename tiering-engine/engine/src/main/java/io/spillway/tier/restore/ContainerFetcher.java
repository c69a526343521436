package io.spillway.tier.restore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.restore.ContainerRebuild;
import io.spillway.line.meter.Work;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.restore.BackupSources.LocatedBackup;
import org.jspecify.annotations.Nullable;

/** Fetches the backups of one cluster's containers concurrently, and starts on them in the given order. */
final class ContainerFetcher {
    /** So many small containers hide each other's round trips. */
    private static final int SLOTS = 16;
    /** A container takes one slot for each of these, so that large ones leave the line to those before them. */
    private static final long BYTES_PER_SLOT = 4 << 20;
    /** Two containers always fit, so that one is verified while the other is downloaded. */
    private static final int MAX_SLOTS_EACH = SLOTS / 2;

    private final BackupSources sources;
    private final ClusterId cluster;
    private final ContainerRebuild rebuild;

    /** The work on one container. */
    @FunctionalInterface
    interface Step {
        /** @param earlier completes when the steps of all earlier containers have ended */
        void run(ContainerRef container, CompletableFuture<Void> earlier)
                throws RestoreException, CloudException, IOException;
    }

    ContainerFetcher(BackupSources sources, ClusterId cluster, ContainerRebuild rebuild) {
        this.sources = sources;
        this.cluster = cluster;
        this.rebuild = rebuild;
    }

    /** Orders containers by the size of their backups, with the wanted ones first. */
    List<ContainerRef> smallestFirst(Collection<ContainerRef> containers, Set<ContainerRef> wanted) {
        Map<ContainerRef, Long> sizes = containers.stream()
                .collect(Collectors.toMap(container -> container, container -> sources.sizeOf(cluster, container)));
        return containers.stream().sorted(Comparator.comparing((ContainerRef each) -> !wanted.contains(each))
                .thenComparingLong(each -> sizes.getOrDefault(each, 0L))).toList();
    }

    long sizeOf(List<ContainerRef> containers) {
        return containers.stream().mapToLong(container -> sources.sizeOf(cluster, container)).sum();
    }

    /** Runs a step for each container. After a failure it starts no further one, and throws the first failure. */
    void forEach(List<ContainerRef> containers, Step step) throws RestoreException, CloudException, IOException {
        Work.setRemainingBytes(sizeOf(containers));
        var slots = new Semaphore(SLOTS);
        var failure = new AtomicReference<@Nullable Throwable>();
        CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
        // SQLite and a folder target block the carrier of a virtual thread.
        try (ExecutorService threads = Executors
                .newCachedThreadPool(Thread.ofPlatform().daemon().name("restore-", 0).factory())) {
            for (ContainerRef container : containers) {
                int weight = Math.clamp(sources.sizeOf(cluster, container) / BYTES_PER_SLOT, 1, MAX_SLOTS_EACH);
                acquire(slots, weight, threads);
                if (failure.get() != null) {
                    break;
                }
                CompletableFuture<Void> earlier = last;
                last = CompletableFuture.allOf(earlier, CompletableFuture.runAsync(() -> {
                    try {
                        step.run(container, earlier);
                    } catch (Throwable e) {
                        failure.compareAndSet(null, e);
                    } finally {
                        slots.release(weight);
                    }
                }, threads));
            }
        }
        switch (failure.get()) {
            case null -> {
            }
            case RestoreException e -> throw e;
            case CloudException e -> throw e;
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw new IllegalStateException(e);
        }
    }

    private static void acquire(Semaphore slots, int weight, ExecutorService threads) throws InterruptedIOException {
        try {
            slots.acquire(weight);
        } catch (InterruptedException _) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the restore was stopped");
        }
    }

    /**
     * Adds the inline objects that the taken backup leaves out, from those other backups that may have them. What stays
     * missing is reported object by object.
     */
    void fillInline(ContainerRef container, LocatedBackup taken) throws CloudException, IOException {
        List<LocatedBackup> read = new ArrayList<>(taken.chain());
        for (LocatedBackup other : sources.backupsOf(cluster, container)) {
            BackupName name = other.copy().name();
            if (read.contains(other) || !rebuild.mayFillInline(container,
                    other.target().source().target().fingerprint(), name.sequence(), name.createdAt())) {
                continue;
            }
            try {
                sources.readFirstUsable(List.of(other), (file, _, _) -> rebuild.fillInline(container, file), _ -> {})
                        .ifPresent(found -> read.addAll(found.chain()));
            } catch (RestoreException _) {
                // An untrusted plain backup supplies nothing, and the restore does not depend on it.
            }
        }
    }
}
