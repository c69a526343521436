package io.spillway.replication.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.store.ArrivingChunks.Piece;
import io.spillway.line.Lane;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;

/**
 * Reads the objects whose data the peer lacks, and passes them to the {@link PieceSender}: small ones in batches,
 * others in pieces. An interrupted transfer resumes at the first metachunk that the peer has not stored.
 */
public final class ObjectUploader implements AutoCloseable {
    /**
     * The threads in each reader pool, one for large objects and one for the rest. Readers do not wait for responses.
     */
    private static final int READERS_PER_POOL = 8;
    /** Objects in one request, each of which costs the other site a sync. */
    private static final int MAX_OBJECTS_PER_REQUEST = 32;
    /** The target transfer time of a section's data, which covers the round trips between two sections. */
    private static final double SECTION_SECONDS = 1.5;
    /** The bandwidth that is assumed until it is measured, in bytes per second. */
    private static final double INITIAL_BYTES_PER_SECOND = 2 << 20;
    private static final int PAGE_SIZE = 64;
    private static final CompletableFuture<Void> NOTHING_EARLIER = CompletableFuture.allOf();
    /** The reason given for a late object whose upload is still running. */
    static final String IN_TRANSIT_REASON = "its bytes are on their way";
    /** The start of the reason for an object that this site cannot read, as opposed to a failure of the line. */
    static final String UNREADABLE_REASON = "it cannot be read: ";

    private final SiteDirectory directory;
    private final ObjectReader reader;
    private final Link link;
    private final PieceSender pieces;
    private final SyncMeter meter;
    private final BandwidthLimit limit;
    private final PinnedVersions pins = new PinnedVersions();
    /** The size in bytes from which an object uses its own readers, so that it blocks no smaller one. */
    private final long large;
    private final Map<VersionId, Upload> uploads = new ConcurrentHashMap<>();
    /** Containers in which an upload has ended that a section did not wait for. */
    private final Set<ContainerRef> ended = ConcurrentHashMap.newKeySet();
    /** First in, first out, so that a section's objects go before those of the next. */
    private final ExecutorService readers = Executors.newFixedThreadPool(READERS_PER_POOL,
            Thread.ofVirtual().factory());
    private final ExecutorService readersOfLarge = Executors.newFixedThreadPool(READERS_PER_POOL,
            Thread.ofVirtual().factory());

    /** @param result why the bytes did not arrive; empty if they did */
    private record Upload(ContainerRef container, Item.Version item, int staged,
            CompletableFuture<Optional<String>> result) {
        CompletableFuture<Boolean> arrived() {
            return result.thenApply(Optional::isEmpty);
        }

        void succeed() {
            result.complete(Optional.empty());
        }

        void fail(Throwable cause) {
            result.complete(Optional.of(cause instanceof ObjectStoreException.Shredded
                    ? Section.SHREDDED_REASON
                    : (cause instanceof ObjectStoreException ? UNREADABLE_REASON : "it could not be sent: ")
                            + Objects.requireNonNullElse(cause.getMessage(), cause)));
        }

        /** Completes after the request, and after its failure was noted. */
        CompletableFuture<?> watch(CompletableFuture<List<Message.Reason>> request) {
            return request.whenComplete((failed, thrown) -> {
                if (thrown != null) {
                    fail(thrown);
                } else {
                    failed.stream().filter(each -> each.version().equals(item.version()))
                            .forEach(each -> fail(new IOException(each.reason())));
                }
            });
        }
    }

    /** @param reader reads objects for background work */
    ObjectUploader(SiteDirectory directory, ObjectReader reader, Link link, long large, SyncMeter meter,
            BandwidthLimit limit) {
        this.limit = limit;
        this.meter = meter;
        this.directory = directory;
        this.reader = reader;
        this.link = link;
        this.pieces = new PieceSender(link, limit);
        this.large = large;
    }

    Lane.State lane() {
        return pieces.state();
    }

    /** How many bytes of objects a section should wait for; 0, for a few objects, until the first upload. */
    long sectionDataBytes() {
        long containers = uploads.values().stream().filter(upload -> !upload.result.isDone()).map(Upload::container)
                .distinct().count();
        double rate = lane().bytesPerSecond();
        return !pieces.hasStreamLimit()
                ? 0
                : (long) (SECTION_SECONDS * Math.min(limit.bytesPerSecond(), rate > 0 ? rate : INITIAL_BYTES_PER_SECOND)
                        / Math.max(1, containers));
    }

    /** Returns whether the upload of a late object has ended since the last call. */
    boolean anyEnded(ContainerRef container) {
        return ended.remove(container);
    }

    /**
     * Discards finished uploads. Call it before asking the other site what it lacks, so that the response does not
     * restart an upload that ends later.
     */
    void forgetEnded(ContainerRef container) {
        uploads.values().removeIf(upload -> upload.container.equals(container) && upload.result.isDone());
    }

    /** Cancels the uploads of the matching containers. */
    void cancel(Predicate<ContainerRef> containers) {
        for (Upload upload : List.copyOf(uploads.values())) {
            if (containers.test(upload.container)) {
                upload.fail(new IOException("its bucket is no longer replicated"));
                uploads.remove(upload.item.version(), upload);
            }
        }
        ended.removeIf(containers);
    }

    static Map<VersionId, Item.Version> versions(Section section) {
        Map<VersionId, Item.Version> versions = new LinkedHashMap<>();
        for (Item item : section.items()) {
            if (item instanceof Item.Version version) {
                versions.put(version.version(), version);
            }
        }
        return versions;
    }

    /** Opens the versions of a section, so that an overwrite cannot take their data away before it is asked for. */
    void pin(ContainerRef container, Section section) {
        for (Item.Version item : versions(section).values()) {
            if (item.body().isEmpty() && item.pointer().isEmpty() && !pins.contains(item.version())) {
                try {
                    List<Metachunk> page = metachunksFrom(container, item, 0, 0);
                    pins.add(container, item.version(), open(container, item), page);
                } catch (IOException | ObjectStoreException _) {
                    // Its upload fails for the same reason, if the secondary needs it.
                }
            }
        }
    }

    /** Closes the pinned versions that no upload needs. */
    void unpin(ContainerRef container) {
        pins.versionsOf(container).stream()
                .filter(version -> Optional.ofNullable(uploads.get(version)).filter(upload -> !upload.result.isDone())
                        .isEmpty())
                .forEach(pins::release);
    }

    /** Starts to send what is lacking and not on its way yet. One thread at a time for each container. */
    void start(ContainerRef container, Section section, Message.MissingVersions lacks) {
        pieces.setStreamLimit(lacks.streams());
        Map<VersionId, Item.Version> items = versions(section);
        List<List<Upload>> batches = new ArrayList<>();
        long free = 0;
        for (Message.MissingVersion lacking : lacks.versions()) {
            Item.Version item = items.get(lacking.version());
            if (item == null || uploads.containsKey(item.version())) {
                continue;
            }
            Upload upload = new Upload(container, item, lacking.staged(), new CompletableFuture<>());
            uploads.put(item.version(), upload);
            var _ = upload.result.thenRun(() -> pins.release(item.version()));
            long size = item.head().storedSize();
            meter.recordQueued(container, size, upload.arrived());
            if (item.pointer().isPresent() || item.metachunks() > 1 || size > Message.Pieces.MAX_BYTES / 2) {
                (size < large ? readers : readersOfLarge).execute(() -> send(upload));
                continue;
            }
            if (batches.isEmpty() || size > free || batches.getLast().size() == MAX_OBJECTS_PER_REQUEST) {
                batches.add(new ArrayList<>());
                free = Message.Pieces.MAX_BYTES;
            }
            batches.getLast().add(upload);
            free -= size;
        }
        batches.forEach(batch -> readers.execute(() -> sendBatch(container, batch)));
    }

    /** Waits for started uploads up to the timeout, and returns the reason for each one that has not arrived. */
    Map<VersionId, String> await(List<Message.MissingVersion> versions, Duration wait) {
        long deadline = System.nanoTime() + wait.toNanos();
        Map<VersionId, String> left = new HashMap<>();
        for (Message.MissingVersion lacking : versions) {
            Optional.ofNullable(uploads.get(lacking.version())).flatMap(upload -> await(upload, deadline))
                    .ifPresent(reason -> left.put(lacking.version(), reason));
        }
        return left;
    }

    private Optional<String> await(Upload upload, long deadline) {
        try {
            return upload.result.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            var _ = upload.result.thenRun(() -> ended.add(upload.container));
            return Optional.of(IN_TRANSIT_REASON);
        } catch (ExecutionException e) {
            throw new IllegalStateException("an upload ends with a reason, never with an exception", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.of("the site that sends is stopping");
        }
    }

    private void sendBatch(ContainerRef container, List<Upload> batch) {
        try (PieceSender.PieceBatch load = pieces.newBatch(container, /* large= */ false)) {
            for (Upload upload : batch) {
                if (upload.result.isDone()) {
                    continue;
                }
                Work work = meter.begin(upload.item.head().storedSize());
                try (ObjectContent content = open(container, upload.item)) {
                    for (Metachunk only : metachunksFrom(container, upload.item, 0, 0)) {
                        int _ = load.add(upload.item.version(), piece(upload.item, only, 0), content);
                    }
                } catch (IOException | ObjectStoreException e) {
                    upload.fail(e);
                } finally {
                    work.closeWhen(upload.arrived());
                }
            }
            CompletableFuture<List<Message.Reason>> request = load.send(NOTHING_EARLIER);
            for (Upload upload : batch) {
                var _ = upload.watch(request).thenRun(upload::succeed);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            batch.forEach(upload -> upload.fail(e));
        }
    }

    private void send(Upload upload) {
        Work work = meter.begin(upload.item.pointer().isPresent() ? 0 : upload.item.head().storedSize());
        try {
            CompletableFuture<?> answered = NOTHING_EARLIER;
            List<Metachunk> page = metachunksFrom(upload.container, upload.item, 0, upload.staged);
            while (!page.isEmpty() && !upload.result.isDone()) {
                Metachunk last = page.getLast();
                if (upload.item.pointer().isPresent()) {
                    try (var _ = Work.waitFor(Wait.LINE)) {
                        sendLocations(upload, upload.item.pointer().get().object(), page);
                    }
                } else {
                    answered = sendBytes(upload, page, answered);
                }
                page = metachunksFrom(upload.container, upload.item, last.offset() + last.length(), last.index() + 1);
            }
            var _ = answered.thenRun(upload::succeed);
        } catch (IOException | ObjectStoreException | InterruptedException | ExecutionException | RuntimeException e) {
            upload.fail(e);
        } finally {
            work.closeWhen(upload.arrived());
        }
    }

    private void sendLocations(Upload upload, RemoteObject object, List<Metachunk> page) throws IOException {
        if (!page.stream().allMatch(metachunk -> isIn(object, metachunk))) {
            // The version has moved out of that remote object, and the next section carries its new location.
            upload.succeed();
        } else if (!(link.send(new Message.RemoteLocations(upload.container, upload.item.key(), upload.item.version(),
                page)) instanceof Message.Ack(long here) && here > page.getLast().index())) {
            throw new IOException("the other site did not accept its location in the target");
        }
    }

    /** The result completes when these pieces and the earlier ones are answered. */
    private CompletableFuture<?> sendBytes(Upload upload, List<Metachunk> page, CompletableFuture<?> earlier)
            throws IOException, ObjectStoreException, InterruptedException, ExecutionException {
        CompletableFuture<?> answered = earlier;
        Deque<CompletableFuture<?>> window = new ArrayDeque<>();
        try (ObjectContent content = open(upload.container, upload.item)) {
            content.select(new ByteRange(page.getFirst().offset(), page.stream().mapToLong(Metachunk::length).sum()));
            for (Metachunk metachunk : page) {
                for (long at = 0; at < metachunk.length() && !upload.result.isDone();) {
                    try (PieceSender.PieceBatch load = pieces.newBatch(upload.container,
                            upload.item.head().storedSize() >= large)) {
                        at += load.add(upload.item.version(), piece(upload.item, metachunk, at), content);
                        answered = CompletableFuture.allOf(answered, upload.watch(load.send(answered)));
                    }
                    window.add(answered);
                    while (window.size() >= pieces.window()) {
                        try (var _ = Work.waitFor(Wait.LINE)) {
                            var _ = window.remove().get();
                        }
                    }
                }
            }
        }
        return answered;
    }

    private static boolean isIn(RemoteObject object, Metachunk metachunk) {
        return metachunk.location() instanceof Location.Remote(RemoteCopy copy) && copy.key().equals(object.key());
    }

    /** Returns a page of a version's metachunks, starting at an index. */
    private List<Metachunk> metachunksFrom(ContainerRef container, Item.Version item, long offset, int index)
            throws ObjectStoreException {
        long from = offset;
        List<Metachunk> page = directory.metachunks(container, item.version(), from, PAGE_SIZE);
        while (!page.isEmpty() && page.getLast().index() < index) {
            from = page.getLast().offset() + page.getLast().length();
            page = directory.metachunks(container, item.version(), from, PAGE_SIZE);
        }
        return (page.isEmpty() ? pins.metachunks(item.version()) : page).stream()
                .filter(metachunk -> metachunk.index() >= index).toList();
    }

    private ObjectContent open(ContainerRef container, Item.Version item) throws IOException, ObjectStoreException {
        Optional<ObjectContent> pinned = pins.take(item.version());
        if (pinned.isPresent()) {
            return pinned.get();
        }
        RequestContext context = new RequestContext(new Principal.SystemPrincipal("site"), "site", Instant.MAX);
        return reader.get(context, new ObjectRef(directory.findContainer(container)
                .orElseThrow(() -> new IOException("its bucket was deleted")).name(), item.key(),
                Optional.of(item.version())));
    }

    private static Piece piece(Item.Version item, Metachunk metachunk, long at) {
        return new Piece(item.key(), item.head().storedSize(), item.head().storagePolicy(), metachunk.index(),
                metachunk.offset(), metachunk.length(), metachunk.blocks(), at);
    }

    /** Reads a piece of a version that the primary lacks, for its backfill. */
    Message.Bytes readForBackfill(Message.FetchLateBytes wanted) throws IOException, ObjectStoreException {
        Metachunk metachunk = directory.metachunks(wanted.container(), wanted.version().version(), wanted.offset(), 1)
                .stream().findFirst()
                .orElseThrow(() -> new IOException("the former primary no longer has the object either"));
        try (ObjectContent content = open(wanted.container(), wanted.version())) {
            content.select(new ByteRange(metachunk.offset() + wanted.at(), metachunk.length() - wanted.at()));
            ByteBuffer buffer = ByteBuffer
                    .allocate((int) Math.min(Message.Pieces.MAX_BYTES, metachunk.length() - wanted.at()));
            fill(content, buffer);
            return new Message.Bytes(wanted.container(), wanted.version().version(),
                    piece(wanted.version(), metachunk, wanted.at()), buffer.rewind());
        }
    }

    public static void fill(ObjectContent content, ByteBuffer buffer) throws IOException, ObjectStoreException {
        int end = buffer.limit();
        int read = 0;
        while (buffer.position() < end && read >= 0) {
            // Read in small steps, because the data is copied once more and should stay in the CPU cache.
            read = content.read(buffer.limit(Math.min(end, buffer.position() + ObjectContent.PREFERRED_BUFFER)));
        }
        buffer.limit(end);
    }

    @Override
    public void close() {
        readers.shutdownNow();
        readersOfLarge.shutdownNow();
        pieces.close();
        uploads.values().forEach(upload -> upload.fail(new IOException("the site that sends is stopping")));
    }
}
