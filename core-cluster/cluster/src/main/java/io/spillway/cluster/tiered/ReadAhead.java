package io.spillway.cluster.tiered;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.tiered.BlockCursor.Block;
import io.spillway.cluster.tiered.Downloads.Claim;
import io.spillway.line.Lane;
import io.spillway.line.ReadAheadWindow;

/**
 * One sequence of reads through a bucket, and what was fetched for its next ones. The tiered objects lie end to end in
 * the order of their keys, so ranges in order and objects in order are the same case. Positions count from the first
 * object.
 *
 * <p>Egress costs money. A client's sequence therefore runs ahead by at most an eleventh of what it has read, less what
 * it has skipped, and stays in the folder that holds all its reads. That keeps undelivered bytes under a tenth whenever
 * it stops.
 */
final class ReadAhead {
    private static final int CLIENT_PREFETCH_DIVISOR = 11;
    /** A client's concurrent requests may arrive out of order by up to this many positions. */
    private static final int MAX_REORDERED_REQUESTS = 32;
    private static final int PAGE_SIZE = 64;
    /** Bounds the memory for tiny objects, and the rows that one read lists among local ones. */
    private static final int MAX_OBJECTS = 1024;

    private final TieredReads reads;
    private final TieredReads.ReaderKind reader;
    private final ContainerRef bucket;
    private final ReadAheadWindow window = new ReadAheadWindow();
    private final NavigableMap<Long, TieredObject> objects = new TreeMap<>();
    private final Map<TieredObject, Long> positions = new HashMap<>();
    /** The claims on prefetched blocks, each with its position in the sequence. */
    private final Map<Block, Map.Entry<Long, Claim>> claims = new ConcurrentHashMap<>();
    private final long start;
    private String folder;
    private Optional<String> listAfter;
    private long listedEnd;
    /** The end of the farthest request. */
    private long frontier;
    private long requested;
    private long fetchedEnd;
    private int advances;
    private boolean closed;
    private volatile long lastUse = System.nanoTime();

    ReadAhead(TieredReads reads, TieredReads.ReaderKind reader, TieredObject first, long from) {
        this.reads = reads;
        this.reader = reader;
        bucket = first.bucket();
        folder = first.key().value();
        listAfter = Optional.of(folder);
        start = from;
        frontier = from;
        append(first);
    }

    private void append(TieredObject object) {
        objects.put(listedEnd, object);
        positions.put(object, listedEnd);
        listedEnd += object.size();
    }

    ReadAheadWindow window() {
        return window;
    }

    long idleNanos() {
        return System.nanoTime() - lastUse;
    }

    void touch() {
        lastUse = System.nanoTime();
    }

    /** The bytes that this sequence has read, if the request is near its end; otherwise -1. */
    long weightFor(TieredReads.ReaderKind asking, TieredObject object, ByteRange range) {
        if (asking != reader || !object.bucket().equals(bucket)) {
            return -1;
        }
        synchronized (this) {
            for (int listed = 0; !positions.containsKey(object) && listed < 4 * PAGE_SIZE
                    && objects.tailMap(frontier).size() < MAX_REORDERED_REQUESTS
                    && listNextPage(); listed += PAGE_SIZE) {
                // Keep listing until the next objects are known.
            }
            Long position = positions.get(object);
            if (position == null || position + range.offset() < start) {
                return -1;
            }
            long distance = Math.abs(position + range.offset() - frontier);
            return distance <= Math.max(reorderTolerance(), MAX_REORDERED_REQUESTS * range.length()) ? requested : -1;
        }
    }

    private long reorderTolerance() {
        return MAX_REORDERED_REQUESTS * (requested / Math.max(1, advances));
    }

    /** Counts a request, and returns the position of its end. */
    synchronized long recordRequest(TieredObject object, ByteRange range) {
        long end = positions.getOrDefault(object, -object.size()) + range.end();
        long gap = end - range.length() - frontier;
        // Small ranges get the rest of a fetched block from the cache, unseen here.
        if (gap > 0 && gap < BlockCursor.BLOCK_BYTES && reads.cache(reader)
                .filter(cache -> cache.contains(object, range.offset() - BlockCursor.BLOCK_BYTES,
                        BlockCursor.BLOCK_BYTES))
                .isPresent()) {
            requested += gap;
        }
        advances += end > frontier ? 1 : 0;
        frontier = Math.max(frontier, end);
        requested = Math.min(requested + range.length(), frontier - start);
        // While all reads are of one object, the folder is that key.
        while (!folder.isEmpty() && !object.key().value().equals(folder)
                && !(folder.endsWith("/") && object.key().value().startsWith(folder))) {
            folder = folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1);
        }
        if (advances % MAX_REORDERED_REQUESTS == 0) {
            discardBefore(end - range.length() - 2 * reorderTolerance());
        }
        return end;
    }

    private void discardBefore(long position) {
        while (objects.size() > 1 && (objects.size() > 4 * MAX_OBJECTS
                || objects.firstKey() + objects.firstEntry().getValue().size() < position)) {
            positions.remove(objects.pollFirstEntry().getValue());
        }
        claims.forEach((block, claim) -> {
            if (claim.getKey() + block.length() < position) {
                release(block);
            }
        });
    }

    /** Subtracts the bytes that an ended request never delivered. */
    synchronized void subtractUndelivered(long bytes) {
        requested = Math.max(0, requested - bytes);
    }

    synchronized boolean isSequential() {
        return advances > 1 && prefetchBudget(0) > 0;
    }

    private long prefetchBudget(long unread) {
        return (requested - unread) / (reader == TieredReads.ReaderKind.CLIENT ? CLIENT_PREFETCH_DIVISOR : 1)
                - (frontier - start - requested);
    }

    /** Gives up the sequence's own claim on a block, because a reader has one now, or has passed it. */
    void release(Block block) {
        Map.Entry<Long, Claim> claim = claims.remove(block);
        if (claim != null) {
            claim.getValue().close();
        }
    }

    /**
     * Fetches what follows the farthest request.
     *
     * @param end of the calling request, as {@link #recordRequest} has returned it
     * @param unread bytes of that request
     */
    synchronized void prefetch(long end, long unread, Lane lane) {
        long ahead = Math.min(prefetchBudget(unread), window.bytes() - unread);
        if (closed || end < frontier || advances < 2 || ahead <= 0) {
            return;
        }
        // With half of the allowance in each request, the next is on its way while one is read.
        long size = Math.min(ReadAheadWindow.range(ahead), ahead / 2);
        fetchedEnd = Math.max(fetchedEnd, frontier);
        while (fetchedEnd + size <= frontier + ahead && claims.size() < MAX_OBJECTS / 2) {
            List<Block> blocks = nextBlocks(size, lane);
            if (blocks.isEmpty()) {
                return;
            }
            long position = positions.getOrDefault(blocks.getLast().object(), 0L) + blocks.getLast().end();
            if (!reads.claim(reader, blocks.stream().filter(block -> !claims.containsKey(block)).toList(), lane,
                    claim -> claims.put(claim.block(), Map.entry(position, claim)))) {
                window.shrink();
                return;
            }
            fetchedEnd = position;
        }
    }

    private List<Block> nextBlocks(long size, Lane lane) {
        List<Block> blocks = new ArrayList<>();
        long at = fetchedEnd;
        while (blocks.size() < MAX_OBJECTS / 4) {
            for (int listed = 0; at >= listedEnd && listed < MAX_OBJECTS && listNextPage(); listed += PAGE_SIZE) {
                // Keep listing until a tiered object appears.
            }
            Map.Entry<Long, TieredObject> entry = objects.floorEntry(at);
            if (entry == null || at >= listedEnd || !entry.getValue().key().value().startsWith(folder)) {
                break;
            }
            TieredObject object = entry.getValue();
            long room = fetchedEnd + size - at;
            long objectEnd = entry.getKey() + object.size();
            // An object that is cut in two costs a request more.
            if (!blocks.isEmpty() && object.size() > room) {
                break;
            }
            List<Block> more = new BlockCursor(reads.directory(), object, at - entry.getKey(), object.size(), List.of())
                    .peek(room);
            // Another target has a lane of its own, or none.
            if (more.isEmpty() || !reads.lane(reader, more.getFirst().copy()).equals(Optional.of(lane))) {
                break;
            }
            blocks.addAll(more);
            if (more.getLast().end() < object.size()) {
                break;
            }
            at = objectEnd;
        }
        return blocks;
    }

    /**
     * Lists the next page, skipping local and cached objects, whose reads bypass this class. Returns false at the end.
     */
    private boolean listNextPage() {
        if (listAfter.isEmpty()) {
            return false;
        }
        try {
            ContainerRows.VersionPage page = reads.directory().list(bucket,
                    new ListRequest("", "", listAfter.get(), PAGE_SIZE));
            for (ObjectVersion version : page.versions()) {
                var object = new TieredObject(bucket, version.key(), version.version(), version.head().storedSize());
                if (object.size() > 0 && !version.storageClass().equals(ObjectStat.STANDARD)
                        && reads.cache(reader).filter(cache -> cache.containsAll(object)).isEmpty()) {
                    append(object);
                }
            }
            listAfter = page.next();
        } catch (ObjectStoreException _) {
            // Reads go on without read-ahead.
            listAfter = Optional.empty();
        }
        return true;
    }

    /** Frees the memory of what was fetched. It is not fetched ahead again, which would break the bound on waste. */
    void releaseAll() {
        claims.keySet().forEach(this::release);
    }

    synchronized void close() {
        closed = true;
        releaseAll();
    }
}
