package io.spillway.replication.stream;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.CRC32C;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Pointer;

/** Verifies that this site can read a remote object, by reading one block, before it relies on a pointer to it. */
public final class PointerVerifier {
    /** Verified remote objects are cached, because many versions share one. */
    private static final int MAX_CACHE_ENTRIES = 4096;
    /** Cache entries expire, because an object may be deleted or damaged later. */
    private static final Duration CACHE_TTL = Duration.ofMinutes(1);
    private static final int MAX_CONCURRENT_READS = 16;
    /** A slow target must not stall the primary's call. An object that is not read in time is late, and is retried. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final RemoteChunks chunks;
    private final ExecutorService threads;
    private final Semaphore readPermits = new Semaphore(MAX_CONCURRENT_READS);
    private final Cache<RemoteObject, Boolean> verified = Caffeine.newBuilder().maximumSize(MAX_CACHE_ENTRIES)
            .expireAfterWrite(CACHE_TTL)
            .executor(Runnable::run).build();

    public PointerVerifier(RemoteChunks chunks, ExecutorService threads) {
        this.chunks = chunks;
        this.threads = threads;
    }

    /** Returns the reason for each remote object that cannot be read here. */
    Map<RemoteObject, String> findUnreadable(Map<RemoteObject, Pointer> pointers) {
        Map<RemoteObject, Future<Optional<String>>> running = new HashMap<>();
        pointers.forEach((object, pointer) -> {
            if (verified.getIfPresent(object) == null) {
                running.put(object, threads.submit(() -> problem(pointer.first())));
            }
        });
        long end = System.nanoTime() + TIMEOUT.toNanos();
        Map<RemoteObject, String> problems = new HashMap<>();
        running.forEach((object, verification) -> await(verification, end).ifPresentOrElse(
                problem -> problems.put(object,
                        problem.equals(Section.SHREDDED_REASON)
                                ? problem
                                : "the other site cannot read it: " + problem),
                () -> verified.put(object, true)));
        return problems;
    }

    private static Optional<String> await(Future<Optional<String>> verification, long end) {
        try {
            return verification.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            boolean _ = verification.cancel(true);
            return Optional.of("its target does not answer there");
        } catch (ExecutionException e) {
            return Optional.of(String.valueOf(e.getCause()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.of("that site is stopping");
        }
    }

    private Optional<String> problem(Metachunk metachunk) throws InterruptedException {
        if (!(metachunk.location() instanceof Location.Remote(RemoteCopy copy))) {
            return Optional.of("it is in no target");
        }
        readPermits.acquire();
        try {
            return firstBlockMatches(copy, metachunk)
                    ? Optional.empty()
                    : Optional.of("target " + copy.target() + " returned data with a checksum mismatch");
        } catch (ObjectStoreException.Archived _) {
            // An archived object exists, and becomes readable after a restore.
            return Optional.empty();
        } catch (ObjectStoreException.Shredded _) {
            return Optional.of(Section.SHREDDED_REASON);
        } catch (ObjectStoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } finally {
            readPermits.release();
        }
    }

    private boolean firstBlockMatches(RemoteCopy copy, Metachunk metachunk) throws ObjectStoreException {
        ByteBuffer block = ByteBuffer.allocate((int) Math.min(metachunk.length(), BlockChecksums.BLOCK_BYTES));
        try (RemoteChunks.RemoteBytes bytes = chunks.open(copy, new ByteRange(0, block.capacity()))) {
            int read = 0;
            while (block.hasRemaining() && read >= 0) {
                read = bytes.read(block);
            }
        }
        CRC32C crc = new CRC32C();
        crc.update(block.flip());
        return block.limit() == block.capacity()
                && ByteBuffer.wrap(metachunk.blocks().bytes()).getInt() == (int) crc.getValue();
    }
}
