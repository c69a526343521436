package io.spillway.cluster.tiered;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.tiered.Blocks.Block;
import io.spillway.cluster.tiered.Downloads.Claim;
import io.spillway.line.Download;
import io.spillway.line.Lane;
import io.spillway.line.SingleStream;
import io.spillway.line.TransferMemory;
import io.spillway.line.Window;
import org.jspecify.annotations.Nullable;

/**
 * One read of a range of a tiered object. Each block comes from the cache, from a download that was started ahead, or else directly
 * from the target. No byte is given out unverified. For one thread.
 */
public final class TieredRead implements AutoCloseable {
    /** A direct request ends after this many bytes, and then prefetching is tried again. */
    private static final int MAX_DIRECT = 4 * Window.MAX_RANGE;

    private final TieredReads reads;
    private final TieredReads.Reader reader;
    private final TieredObject object;
    private final long end;
    private final Lane lane;
    private final Optional<ReadCache.Access> cache;
    private final Function<Metachunk, Direct> directReads;
    /** The claimed blocks, by their offset in the object. */
    private final NavigableMap<Long, Claim> claims = new TreeMap<>();
    private @Nullable Fetching fetching;
    private @Nullable Direct direct;
    private long directEnd;
    private boolean streaming;
    private @Nullable Download awaited;
    private @Nullable ByteBuffer held;
    private long heldStart;
    private long heldEnd;
    private boolean heldWasCached;
    private long delivered;

    /** The store's own reader of a metachunk. It verifies, tries the other copy of a pair, and names what is wrong. */
    public interface Direct extends AutoCloseable {
        int read(long offset, int wanted, long end, ByteBuffer target) throws ObjectStoreException;

        @Override
        void close();
    }

    /**
     * Exists from the first block that the cache lacks, so a read from the cache starts no read-ahead.
     *
     * @param sequenceEnd where this read ends in its sequence
     * @param split whether it is worth several requests
     * @param mayStream whether it uses a {@link SingleStream} if the target is near
     */
    private record Fetching(ReadAhead sequence, long sequenceEnd, Blocks blocks, boolean split, boolean mayStream) {}

    TieredRead(TieredReads reads, TieredReads.Reader reader, TieredObject object, long end, Lane lane,
            Optional<ReadCache.Access> cache, Function<Metachunk, Direct> directReads) {
        this.reads = reads;
        this.reader = reader;
        this.object = object;
        this.end = end;
        this.lane = lane;
        this.cache = cache;
        this.directReads = directReads;
    }

    /** Reads at least one byte at this position of the object, which is in the metachunk. Positions only increase. */
    public int read(Metachunk at, RemoteCopy copy, long position, ByteBuffer target) throws ObjectStoreException {
        if (held == null) {
            held = reads.buffers().take().orElseThrow(() -> new ObjectStoreException.Unavailable(
                    "too many reads are running on this node", Duration.ofSeconds(1)));
        }
        if (position >= heldEnd) {
            hold(at, Block.at(object, at, copy, position), position, held);
            heldEnd = heldStart + held.limit();
            if (cache.isPresent()) {
                cache.get().delivered(copy, heldStart, position, Math.min(end, heldEnd), heldWasCached);
            }
        }
        int count = (int) Math.min(Math.min(end, heldEnd) - position, target.remaining());
        target.put(held.slice((int) (position - heldStart), count));
        delivered = position + count;
        return count;
    }

    private void hold(Metachunk at, Block block, long position, ByteBuffer buffer) throws ObjectStoreException {
        boolean isShort = end - position < Math.min(Blocks.BYTES, at.length()) && end <= at.offset() + at.length()
                && direct == null;
        heldWasCached = direct == null && !claims.containsKey(block.start())
                && (fromCache(block.start(), block.length(), buffer)
                        || isShort && fromCache(position, (int) (end - position), buffer));
        if (heldWasCached) {
            return;
        }
        Fetching from = fetching(at, position);
        from.sequence.touch();
        if (isShort && !reads.isOnItsWay(block) && !from.sequence.isSequential() && reads.verifiesRanges(block)) {
            heldStart = position;
            readDirectly(at, end, buffer.clear().limit((int) (end - position)));
            cache.ifPresent(access -> access.write(position, buffer));
            return;
        }
        if (!from.mayStream || !lane.singleStream().isPreferred()) {
            if (streaming) {
                closeDirect();
                streaming = false;
            }
            fetchAhead(from, position);
        } else if (claims.isEmpty() && (streaming || direct == null)) {
            streamUncached(at, block, buffer);
            return;
        }
        // The claim outlasts the write to the cache, so that another reader finds the block in one of the two.
        try (Claim claim = claims.remove(block.start())) {
            heldWasCached = claim == null && direct == null && fromCache(block.start(), block.length(), buffer);
            if (heldWasCached) {
                return;
            }
            heldStart = block.start();
            if (claim == null || !fromDownload(from, at, claim, buffer.clear().limit(block.length()))) {
                long last = Math.min(Math.min(end, block.start() + MAX_DIRECT), at.offset() + at.length()) - 1;
                readDirectly(at, Math.min(Block.at(object, at, block.copy(), last).end(),
                        claims.isEmpty() ? Long.MAX_VALUE : claims.firstKey()), buffer.clear().limit(block.length()));
                from.blocks.skipTo(directEnd);
            } else {
                heldWasCached = claim.wasDelivered();
            }
            cache.ifPresent(access -> access.write(block.start(), buffer));
        }
    }

    /** Reads the block from one request for the rest of the metachunk. A near target is as fast as the cache. */
    private void streamUncached(Metachunk at, Block block, ByteBuffer buffer) throws ObjectStoreException {
        streaming = true;
        heldStart = block.start();
        long until = Block.at(object, at, block.copy(), Math.min(end, at.offset() + at.length()) - 1).end();
        lane.singleStream().measure(() -> {
            readDirectly(at, until, buffer.clear().limit(block.length()));
            return block.length();
        });
    }

    private boolean fromCache(long start, int length, ByteBuffer buffer) {
        heldStart = start;
        return cache.isPresent() && cache.get().read(start, buffer.clear().limit(length));
    }

    private Fetching fetching(Metachunk at, long position) {
        if (fetching == null) {
            ByteRange range = new ByteRange(position, end - position);
            ReadAhead sequence = reads.sequenceOf(reader, object, range);
            fetching = new Fetching(sequence, sequence.add(object, range),
                    new Blocks(reads.directory(), object, position, end, List.of(at)),
                    range.length() > Window.MAX_RANGE || sequence.isSequential(),
                    reader == TieredReads.Reader.CLIENT && range.length() >= SingleStream.MIN_BYTES);
            delivered = position;
        }
        return fetching;
    }

    private void fetchAhead(Fetching from, long position) {
        Window window = from.sequence.window();
        from.blocks.skipTo(position);
        while (from.blocks.position() < end && from.blocks.position() - position < window.bytes()) {
            List<Block> blocks = from.blocks
                    .peek(from.split ? window.nextRange() : Window.MAX_RANGE + Blocks.BYTES);
            if (blocks.isEmpty()) {
                return;
            }
            boolean all = reads.claim(reader,
                    blocks.stream().filter(block -> !claims.containsKey(block.start())).toList(), lane,
                    claim -> claims.put(claim.block().start(), claim));
            blocks.forEach(from.sequence::release);
            if (!all) {
                window.shrink();
                return;
            }
            from.blocks.skipTo(blocks.getLast().end());
        }
        if (from.blocks.position() >= end) {
            from.sequence.fetch(from.sequenceEnd, end - position, lane);
        }
    }

    private boolean fromDownload(Fetching from, Metachunk at, Claim claim, ByteBuffer buffer)
            throws ObjectStoreException.Unavailable {
        Download download = claim.download();
        boolean failedBefore = download.hasFailed();
        if (!claim.hasArrived() && !download.equals(awaited)) {
            awaited = download;
            from.sequence.window().grow(download.length(), Window.max(lane, TransferMemory.NODE));
        }
        try {
            claim.read(buffer);
            return BlockChecksums.fromBytes(at.blocks().bytes()).matches((int) (claim.block().offset() / Blocks.BYTES),
                    buffer.flip());
        } catch (IOException e) {
            // Asking again would double the client's wait for a target that is down. An older failure may be over.
            if (!failedBefore && e.getCause() instanceof ObjectStoreException.Unavailable down) {
                throw down;
            }
            while (!claims.isEmpty() && claims.firstEntry().getValue().download().equals(download)) {
                claims.pollFirstEntry().getValue().close();
            }
            return false;
        }
    }

    /** Fills the buffer from {@link #heldStart} on. A request that it has to open goes up to {@code until}. */
    private void readDirectly(Metachunk at, long until, ByteBuffer buffer) throws ObjectStoreException {
        if (direct == null) {
            direct = directReads.apply(at);
            directEnd = until;
        }
        try {
            while (buffer.hasRemaining()) {
                direct.read(heldStart + buffer.position() - at.offset(), buffer.remaining(), directEnd - at.offset(),
                        buffer);
            }
        } finally {
            if (buffer.hasRemaining() || heldStart + buffer.limit() == directEnd) {
                closeDirect();
            }
        }
        buffer.flip();
    }

    @Override
    public void close() {
        claims.reversed().values().forEach(Claim::close);
        claims.clear();
        if (fetching != null) {
            fetching.sequence.unread(end - delivered);
            fetching = null;
        }
        closeDirect();
        if (held != null) {
            reads.buffers().give(held);
            held = null;
        }
    }

    private void closeDirect() {
        if (direct != null) {
            direct.close();
            direct = null;
        }
    }
}
