package io.spillway.tier.move;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Batches;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.pace.MoveThrottle;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.read.BatchReader;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;

/**
 * The pipeline's read stage: delivers the data of a batch from targets or local volumes. Whatever the bulk read cannot
 * deliver intact is read again as a client would, which tries other copies and names the fault.
 */
public record SourceReader(VersionStore versions, Targets targets, TargetCircuitBreaker breaker,
        ArchiveRestores restores, MoveThrottle clients) {
    /** Disks deliver more with several reads in their queue than with one. */
    private static final int READ_AHEAD_GROUPS = 8;
    private static final int GROUP_OBJECTS = 256;
    /** Larger arrays would outlive the young generation, so larger objects are streamed. */
    private static final int GROUP_BYTES = 2 * Pack.BLOCK_BYTES;
    /** Bounded by the batches that hold {@link PackMemory}, times {@link #READ_AHEAD_GROUPS}. */
    private static final ExecutorService THREADS = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("tiering-read-", 0).factory());

    /** The next stage. After an {@link IOException} it is unchanged, and may get the same version again. */
    interface Sink {
        void add(Batch.Item item) throws IOException, ObjectStoreException;
    }

    /**
     * Downloads the remote copies, with one request for each run of neighbours in a pack, and requests the restore of
     * archived packs.
     *
     * @return the remote copy of each version that has one
     * @throws IOException if a target does not answer
     */
    Map<Generation, RemoteCopy> download(Batch batch, List<Generation> wanted)
            throws ObjectStoreException, IOException {
        Map<Generation, RemoteCopy> copies = versions.metachunks().remoteCopies(batch.container.ref(), wanted);
        for (String name : copies.values().stream().map(RemoteCopy::target).collect(Collectors.toSet())) {
            Optional<Target> source = targets.find(name);
            if (source.isPresent()) {
                download(batch, source.get(), copies);
            }
        }
        return copies;
    }

    private void download(Batch batch, Target source, Map<Generation, RemoteCopy> all)
            throws ObjectStoreException, IOException {
        String fingerprint = source.fingerprint();
        Map<String, Boolean> restoring = new HashMap<>();
        var entries = all.entrySet().stream().filter(entry -> entry.getValue().fingerprint().equals(fingerprint))
                .filter(entry -> !restoring.computeIfAbsent(entry.getValue().key(),
                        _ -> restores.find(entry.getValue()).orElse(null) instanceof Restoration.InProgress))
                .toList();
        List<RemoteCopy> copies = entries.stream().map(Map.Entry::getValue).toList();
        long[] offsets = LongStream.concat(LongStream.of(0), copies.stream().mapToLong(RemoteCopy::length)).toArray();
        Arrays.parallelPrefix(offsets, Long::sum);
        PackBuffer buffer = batch.allocateDownloadBuffer(source, offsets[copies.size()]);
        // A target that is paused for writes may still serve recalls, which must not end its pause.
        boolean admitted = breaker.admits(source);
        try {
            var reader = new BatchReader(source.store(), source.keys(), source.store().identity().prefix());
            for (RemoteCopy archived : reader.read(copies, (index, clear) -> {
                Generation version = entries.get(index).getKey();
                long length = copies.get(index).length();
                buffer.write(clear, offsets[index], length);
                batch.downloadedItems.put(version, new Batch.Item(version,
                        versions.packIdentityOf(batch.container, version, length),
                        at -> buffer.open(offsets[index] + at)));
            })) {
                if (restoring.replace(archived.key(), false, true)) {
                    boolean _ = restores.ensureRestored(archived);
                }
            }
            if (admitted) {
                breaker.recordResponse(source);
            }
        } catch (CloudException e) {
            if (admitted) {
                breaker.recordFailure(source, e);
            }
            throw new IOException("target " + source.name() + " cannot be read: " + e.getMessage(), e);
        }
        all.entrySet().stream().filter(entry -> restoring.getOrDefault(entry.getValue().key(), false))
                .forEach(entry -> batch.awaitingRestore.add(entry.getKey()));
    }

    /** Hands the versions to the sink in order, and records in the batch those that cannot be read. */
    void read(Batch batch, List<Generation> wanted, Sink sink) throws ObjectStoreException, IOException {
        batch.memory.acquire();
        List<Generation> ready = wanted.stream().filter(version -> !batch.isDeferred(version)).toList();
        int depth = clients.isThrottling() ? 1 : READ_AHEAD_GROUPS;
        Queue<CompletableFuture<List<Batch.Item>>> ahead = new ArrayDeque<>();
        var groups = Batches.byWeight(ready, version -> Math.max(version.length(), GROUP_BYTES / GROUP_OBJECTS),
                GROUP_BYTES).iterator();
        while (groups.hasNext() || !ahead.isEmpty()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("the tiering engine is shutting down");
            }
            if (groups.hasNext() && ahead.size() < depth) {
                List<Generation> group = groups.next();
                ahead.add(CompletableFuture.supplyAsync(() -> readGroup(batch, group), THREADS));
            } else {
                long begun = System.nanoTime();
                for (Batch.Item item : ahead.remove().join()) {
                    addItemToSink(batch, item, sink);
                }
                clients.pauseAfterStep(begun);
            }
        }
    }

    private List<Batch.Item> readGroup(Batch batch, List<Generation> group) {
        Map<Generation, byte[]> local = versions.chunks().read(batch.container.ref(), group.stream()
                .filter(version -> version.length() <= GROUP_BYTES && !batch.downloadedItems.containsKey(version))
                .toList());
        List<Batch.Item> items = new ArrayList<>(group.size());
        for (Generation version : group) {
            try {
                Batch.Item downloaded = batch.downloadedItems.get(version);
                byte[] bytes = local.get(version);
                items.add(downloaded != null
                        ? downloaded
                        : bytes != null ? toInMemoryItem(batch, version, bytes) : readAsClient(batch, version));
            } catch (IOException e) {
                batch.failures.put(version, e);
            }
        }
        return items;
    }

    private void addItemToSink(Batch batch, Batch.Item item, Sink sink) throws ObjectStoreException {
        try {
            try {
                sink.add(item);
            } catch (IOException e) {
                // If the store itself has named the fault, another read would not help.
                if (e.getCause() instanceof ObjectStoreException) {
                    throw e;
                }
                sink.add(readAsClient(batch, item.version()));
            }
        } catch (IOException e) {
            batch.failures.put(item.version(), e);
        }
    }

    private Batch.Item readAsClient(Batch batch, Generation version) throws IOException {
        try {
            List<PackIdentity> identities = versions.packIdentityOf(batch.container, version);
            if (identities.size() != 1) {
                throw new IOException("the version is gone, or has several metachunks");
            }
            PackContent content = versions.content(batch.container, version);
            if (version.length() > GROUP_BYTES) {
                return new Batch.Item(version, identities.getFirst(), content);
            }
            try (InputStream in = content.open(0)) {
                return toInMemoryItem(batch, version, in.readAllBytes());
            }
        } catch (ObjectStoreException | RuntimeException e) {
            // One bad object must not stop its batch. It is moved singly afterwards, which reports the fault.
            throw new PackContentException(String.valueOf(e.getMessage()), e);
        }
    }

    private Batch.Item toInMemoryItem(Batch batch, Generation version, byte[] bytes) {
        return new Batch.Item(version, versions.packIdentityOf(batch.container, version, bytes.length),
                offset -> new ByteArrayInputStream(bytes, (int) offset, bytes.length));
    }
}
