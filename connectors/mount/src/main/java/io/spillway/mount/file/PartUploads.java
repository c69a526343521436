package io.spillway.mount.file;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

import io.spillway.mount.s3.MultipartUpload;
import io.spillway.mount.s3.RangeReader;
/**
 * Uploads a large file in parallel parts, and has the server copy those that did not change. A part that has been sent
 * ahead of the commit leaves the cache, so it can be neither read nor changed until the upload is complete. The file's
 * lock guards this object.
 */
final class PartUploads {
    static final long MIN_PART = 8L * BlockCache.BLOCK;
    /** S3's limit. */
    static final long MAX_FILE = 5L << 40;
    /**
     * The final size is unknown, so parts grow with their offset, just fast enough for 10,000 to hold the largest file.
     */
    private static final long[] STARTS = LongStream.iterate(0,
            start -> start + Math.max(MIN_PART, start / 1200 / BlockCache.BLOCK * BlockCache.BLOCK)).limit(10_001)
            .toArray();
    private static final int MAX_IN_FLIGHT = 4;
    private static final ExecutorService THREADS = Executors.newFixedThreadPool(2 * MAX_IN_FLIGHT,
            Thread.ofPlatform().name("upload-", 0).daemon().factory());

    /** The user metadata with which the upload began. */
    final Map<String, String> metadata;
    private final MultipartUpload upload;
    private final Contents contents;
    private final NavigableMap<Integer, String> etags = new TreeMap<>();
    private final NavigableMap<Integer, Future<String>> inFlight = new TreeMap<>();
    private final BitSet sentAhead = new BitSet();

    PartUploads(MultipartUpload upload, Map<String, String> metadata, Contents contents) {
        this.upload = upload;
        this.metadata = metadata;
        this.contents = contents;
    }

    static int partAt(long offset) {
        int found = Arrays.binarySearch(STARTS, offset);
        return found >= 0 ? found : -found - 2;
    }

    static long start(int part) {
        return STARTS[part];
    }

    /** Whether any byte from {@code start} to before {@code end} has been sent ahead. */
    boolean holds(long start, long end) {
        int part = sentAhead.nextSetBit(partAt(start));
        return part >= 0 && start(part) < end;
    }

    void sendAhead(int part) throws IOException {
        send(part, start(part + 1));
        sentAhead.set(part);
    }

    private void send(int part, long end) throws IOException {
        if (inFlight.size() >= MAX_IN_FLIGHT) {
            awaitOne();
        }
        RangeReader.Source base = contents.base();
        boolean unchanged = contents.equalsBase(start(part), end);
        inFlight.put(part, THREADS.submit(() -> unchanged
                ? upload.copy(part, base.key(), base.etag(), start(part), end)
                : upload.put(part, contents.body(start(part), end))));
    }

    /** A part that fails stays in the cache, and the commit sends it again. */
    private void awaitOne() throws IOException {
        Map.Entry<Integer, Future<String>> first = inFlight.pollFirstEntry();
        int part = first.getKey();
        try {
            etags.put(part, first.getValue().get());
        } catch (ExecutionException e) {
            sentAhead.clear(part);
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException("nothing interrupts the threads of a mount", e);
        }
        if (sentAhead.get(part)) {
            contents.evict(start(part), start(part + 1));
        }
    }

    /** Waits for all parts in flight, and returns the last failure. */
    Optional<IOException> drain() {
        Optional<IOException> failure = Optional.empty();
        while (!inFlight.isEmpty()) {
            try {
                awaitOne();
            } catch (IOException e) {
                failure = Optional.of(e);
            }
        }
        return failure;
    }

    /** Sends the parts that were not sent ahead, and returns the ETags of all. */
    List<String> sendRest(long size) throws IOException {
        Optional<IOException> failure;
        try {
            for (int part = 0; start(part) < size; part++) {
                if (!sentAhead.get(part)) {
                    send(part, Math.min(size, start(part + 1)));
                }
            }
        } finally {
            failure = drain();
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
        return List.copyOf(etags.headMap(partAt(size - 1), true).values());
    }

    String complete(List<String> parts, String expected) throws IOException {
        return upload.complete(parts, expected);
    }

    void abort() {
        var _ = drain();
        upload.abort();
    }
}
