package io.spillway.tier.move;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.targets.Target;

/** Small object versions of one bucket on their way through the pipeline, with the memory that they occupy. */
final class Batch implements AutoCloseable {
    /** The data of a version that is one metachunk. Its consumer verifies the content against the identity. */
    record Item(Generation version, PackIdentity identity, PackContent content) {}

    final ContainerEntry container;
    final PackMemory.Reservation memory;
    /** The versions whose data has been downloaded. Concurrent requests add to it. */
    final Map<Generation, Item> downloadedItems = new ConcurrentHashMap<>();
    /** The versions that could not be read, each with the cause. */
    final Map<Generation, IOException> failures = new ConcurrentHashMap<>();
    final Set<Generation> awaitingRestore = new HashSet<>();
    private final List<PackBuffer> buffers = new ArrayList<>();

    Batch(ContainerEntry container, PackMemory.Reservation memory) {
        this.container = container;
        this.memory = memory;
    }

    /** Allocates a buffer that lives until {@link #discardDownloads}. */
    PackBuffer allocateDownloadBuffer(Target source, long capacity) {
        buffers.add(memory.allocateSpare(source, capacity).orElseGet(() -> memory.allocate(capacity)));
        return buffers.getLast();
    }

    /** Whether a volume or target is offline, full or archived, so that a later batch should take the version. */
    boolean isDeferred(Generation version) {
        Throwable cause = failures.containsKey(version) ? failures.get(version).getCause() : null;
        return awaitingRestore.contains(version) || cause instanceof ObjectStoreException.Unavailable
                || cause instanceof ObjectStoreException.InsufficientStorage;
    }

    boolean isShredded(Generation version) {
        return failures.containsKey(version)
                && failures.get(version).getCause() instanceof ObjectStoreException.Shredded;
    }

    void discardDownloads() throws IOException {
        downloadedItems.clear();
        while (!buffers.isEmpty()) {
            buffers.removeLast().close();
        }
    }

    @Override
    public void close() throws IOException {
        try (memory) {
            discardDownloads();
        }
    }
}
