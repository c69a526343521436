package io.spillway.replication.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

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
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.store.ArrivingChunks.Piece;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * Sends the bytes of objects that are not small: several objects at a time, each in pieces, one after the other. The answer to a
 * metachunk's last piece says that it is on the other site's disk, and a transfer that broke off goes on behind it.
 */
public final class ObjectUploader implements AutoCloseable {
    /** Bounds what is in memory, and is four blocks that are checked as they are read. */
    private static final int PIECE_BYTES = 1 << 20;
    /** Objects whose bytes are sent at a time, over all containers: so many large ones, and so many others. */
    private static final int TRANSFERS = 8;
    private static final int PAGE = 64;
    /** Why something is not there yet that is being sent. */
    static final String ON_THEIR_WAY = "its bytes are on their way";

    private final DirectoryEngine directory;
    private final ObjectReader reader;
    private final Link link;
    /** Bytes of an object that may take long, and then holds up no smaller one. */
    private final long large;
    private final Map<VersionId, CompletableFuture<Void>> running = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore places = new Semaphore(TRANSFERS);
    private final Semaphore placesOfLarge = new Semaphore(TRANSFERS);

    /** @param reader the store's reads for the appliance's own work */
    ObjectUploader(DirectoryEngine directory, ObjectReader reader, Link link, long large) {
        this.directory = directory;
        this.reader = reader;
        this.link = link;
        this.large = large;
    }

    /** Whether a transfer has ended since this was asked. */
    boolean anyEnded() {
        return running.values().removeIf(CompletableFuture::isDone);
    }

    /** Sends what is lacking, as far as that does not take long, and answers why the rest cannot be sent now. */
    Map<VersionId, String> send(ContainerRef container, Section section, List<Message.Lacking> versions,
            Duration wait) {
        Map<VersionId, Item.Version> items = new HashMap<>();
        for (Item item : section.items()) {
            if (item instanceof Item.Version version) {
                items.put(version.version(), version);
            }
        }
        Map<VersionId, CompletableFuture<Void>> awaited = new HashMap<>();
        for (Message.Lacking lacking : versions) {
            Item.Version item = items.get(lacking.version());
            if (item != null) {
                awaited.put(lacking.version(), running.computeIfAbsent(lacking.version(),
                        _ -> CompletableFuture.runAsync(() -> transfer(container, item, lacking.staged()), threads)));
            }
        }
        long deadline = System.nanoTime() + wait.toNanos();
        Map<VersionId, String> left = new HashMap<>();
        awaited.forEach((version, transfer) -> {
            String reason = await(transfer, deadline);
            if (reason != null) {
                left.put(version, reason);
            }
            if (transfer.isDone()) {
                running.remove(version);
            }
        });
        return left;
    }

    /** Answers why the bytes are not there; null if they are. */
    private static @Nullable String await(CompletableFuture<Void> transfer, long deadline) {
        try {
            transfer.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            return null;
        } catch (TimeoutException _) {
            return ON_THEIR_WAY;
        } catch (ExecutionException e) {
            return String.valueOf(e.getCause() instanceof Untransferable told ? told.getMessage() : e.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return "the site that sends is stopping";
        }
    }

    private static final class Untransferable extends RuntimeException {
        Untransferable(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private void transfer(ContainerRef container, Item.Version item, int staged) {
        Semaphore ofItsSize = item.head().size() < large ? places : placesOfLarge;
        ofItsSize.acquireUninterruptibly();
        try {
            List<Metachunk> page = behind(container, item, 0, staged);
            while (!page.isEmpty()) {
                if (item.pointer().isPresent()) {
                    if (!page.stream().allMatch(metachunk -> isIn(item.pointer().get().object(), metachunk))) {
                        // It has left that remote object meanwhile, and the next section says where it is.
                        return;
                    }
                    if (!(link.say(new Message.Places(container, item.key(), item.version(),
                            page)) instanceof Message.Here(long here) && here == page.getLast().index() + 1)) {
                        throw new IOException("the other site has not taken where it is in its target");
                    }
                } else {
                    for (Metachunk metachunk : page) {
                        transfer(container, item, metachunk);
                    }
                }
                Metachunk last = page.getLast();
                page = behind(container, item, last.offset() + last.length(), last.index() + 1);
            }
        } catch (IOException e) {
            throw new Untransferable("it could not be sent: " + e.getMessage(), e);
        } catch (ObjectStoreException e) {
            throw new Untransferable("it cannot be read: " + e.getMessage(), e);
        } finally {
            ofItsSize.release();
        }
    }

    private static boolean isIn(RemoteObject object, Metachunk metachunk) {
        return metachunk.location() instanceof Location.Remote(RemoteCopy copy) && copy.key().equals(object.key());
    }

    /** Metachunks from an index on. */
    private List<Metachunk> behind(ContainerRef container, Item.Version item, long offset, int index)
            throws ObjectStoreException {
        long from = offset;
        List<Metachunk> page = directory.metachunks(container, item.version(), from, PAGE);
        while (!page.isEmpty() && page.getLast().index() < index) {
            from = page.getLast().offset() + page.getLast().length();
            page = directory.metachunks(container, item.version(), from, PAGE);
        }
        return page.stream().filter(metachunk -> metachunk.index() >= index).toList();
    }

    private void transfer(ContainerRef container, Item.Version item, Metachunk metachunk)
            throws IOException, ObjectStoreException {
        // Free again when a piece is answered.
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, metachunk.length()));
        try (ObjectContent content = open(container, item)) {
            content.select(new ByteRange(metachunk.offset(), metachunk.length()));
            for (long at = 0; at < metachunk.length();) {
                Message.Bytes next = piece(container, item, metachunk, at, content, buffer.clear());
                at += next.bytes().remaining();
                Message.Answered answer = link.say(next);
                if (!(answer instanceof Message.Here(long here) && here == at)) {
                    throw new IOException(answer instanceof Message.Failed(String reason)
                            ? reason
                            : "the other site has lost its first part");
                }
            }
        }
    }

    private ObjectContent open(ContainerRef container, Item.Version item) throws IOException, ObjectStoreException {
        RequestContext context = new RequestContext(new Principal.SystemPrincipal("site"), "site", Instant.MAX);
        return reader.get(context, new ObjectRef(directory.findContainer(container)
                .orElseThrow(() -> new IOException("its container is gone")).name(), item.key(),
                Optional.of(item.version())));
    }

    private static Message.Bytes piece(ContainerRef container, Item.Version item, Metachunk metachunk, long at,
            ObjectContent content, ByteBuffer buffer) throws IOException, ObjectStoreException {
        buffer.limit((int) Math.min(buffer.capacity(), metachunk.length() - at));
        fill(content, buffer);
        return new Message.Bytes(container, item.version(), new Piece(item.key(), item.head().size(),
                item.head().storagePolicy(), metachunk.index(), metachunk.offset(), metachunk.length(),
                metachunk.blocks(), at), buffer.rewind());
    }

    /** A piece of a version that this site has and the writing one lacks. */
    Message.Bytes lend(Message.LendBytes wanted) throws IOException, ObjectStoreException {
        Metachunk metachunk = directory.metachunks(wanted.container(), wanted.version().version(), wanted.offset(), 1)
                .stream().findFirst().orElseThrow(() -> new IOException("it is gone here too"));
        try (ObjectContent content = open(wanted.container(), wanted.version())) {
            content.select(new ByteRange(metachunk.offset() + wanted.at(), metachunk.length() - wanted.at()));
            return piece(wanted.container(), wanted.version(), metachunk, wanted.at(), content,
                    ByteBuffer.allocate((int) Math.min(PIECE_BYTES, metachunk.length() - wanted.at())));
        }
    }

    public static void fill(ObjectContent content, ByteBuffer buffer) throws IOException, ObjectStoreException {
        int end = buffer.limit();
        int read = 0;
        while (buffer.position() < end && read >= 0) {
            // The system copies what is read once more, so all at once would leave the processor's cache.
            read = content.read(buffer.limit(Math.min(end, buffer.position() + ObjectContent.PREFERRED_BUFFER)));
        }
        buffer.limit(end);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
