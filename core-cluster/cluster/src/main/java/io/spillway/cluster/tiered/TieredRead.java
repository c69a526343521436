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
import io.spillway.cluster.tiered.BlockCursor.Block;
import io.spillway.cluster.tiered.Downloads.Claim;
import io.spillway.line.Download;
import io.spillway.line.Lane;
import io.spillway.line.ReadAheadWindow;
import io.spillway.line.SingleStream;
import io.spillway.line.TransferMemory;
import org.jspecify.annotations.Nullable;

/**
 * One read of a range of a tiered object. Each block comes from the cache, from a download that was started ahead, or
 * else directly from the target. No byte is given out unverified. For one thread.
 */
public final class TieredRead implements AutoCloseable {
    /** A direct request ends after this many bytes, and then prefetching is tried again. */
    private static final int MAX_DIRECT_BYTES = 4 * ReadAheadWindow.MAX_RANGE;

    private final TieredReads reads;
    private final TieredReads.ReaderKind reader;
    private final TieredObject object;
    private final long end;
    private final Lane lane;
    private final Optional<ReadCache.Access> cache;
    private final Function<Metachunk, DirectReader> directReads;
    /** The claimed blocks, by their offset in the object. */
    private final NavigableMap<Long, Claim> claims = new TreeMap<>();
    private @Nullable FetchState fetching;
    private @Nullable DirectReader direct;
    private long directEnd;
    private boolean streaming;
    private @Nullable Download awaited;
    private @Nullable ByteBuffer blockBuffer;
    private long bufferStart;
    private long bufferEnd;
    private boolean bufferWasCached;
    private long delivered;

    /** The store's own reader of a metachunk. It verifies, tries the other copy of a pair, and names what is wrong. */
    public interface DirectReader extends AutoCloseable {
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
    private record FetchState(ReadAhead sequence, long sequenceEnd, BlockCursor blocks, boolean split,
            boolean mayStream) {}

    TieredRead(TieredReads reads, TieredReads.ReaderKind reader, TieredObject object, long end, Lane lane,
            Optional<ReadCache.Access> cache, Function<Metachunk, DirectReader> directReads) {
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
        if (blockBuffer == null) {
            blockBuffer = reads.buffers().borrow().orElseThrow(() -> new ObjectStoreException.Unavailable(
                    "too many reads are running on this node", Duration.ofSeconds(1)));
        }
        if (position >= bufferEnd) {
            loadBlock(at, Block.at(object, at, copy, position), position, blockBuffer);
            bufferEnd = bufferStart + blockBuffer.limit();
            if (cache.isPresent()) {
                cache.get().recordDelivery(copy, bufferStart, position, Math.min(end, bufferEnd), bufferWasCached);
            }
        }
        int count = (int) Math.min(Math.min(end, bufferEnd) - position, target.remaining());
        target.put(blockBuffer.slice((int) (position - bufferStart), count));
        delivered = position + count;
        return count;
    }

    private void loadBlock(Metachunk at, Block block, long position, ByteBuffer buffer) throws ObjectStoreException {
        boolean isShort = end - position < Math.min(BlockCursor.BLOCK_BYTES, at.length()) && end <= at.offset()
                + at.length()
                && direct == null;
        bufferWasCached = direct == null && !claims.containsKey(block.start())
                && (readFromCache(block.start(), block.length(), buffer)
                        || isShort && readFromCache(position, (int) (end - position), buffer));
        if (bufferWasCached) {
            return;
        }
        FetchState from = ensureFetchState(at, position);
        from.sequence.touch();
        if (isShort && !reads.hasDownload(block) && !from.sequence.isSequential() && reads.verifiesRanges(block)) {
            bufferStart = position;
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
            bufferWasCached = claim == null && direct == null && readFromCache(block.start(), block.length(), buffer);
            if (bufferWasCached) {
                return;
            }
            bufferStart = block.start();
            if (claim == null || !readFromDownload(from, at, claim, buffer.clear().limit(block.length()))) {
                long last = Math.min(Math.min(end, block.start() + MAX_DIRECT_BYTES), at.offset() + at.length()) - 1;
                readDirectly(at, Math.min(Block.at(object, at, block.copy(), last).end(),
                        claims.isEmpty() ? Long.MAX_VALUE : claims.firstKey()), buffer.clear().limit(block.length()));
                from.blocks.skipTo(directEnd);
            } else {
                bufferWasCached = claim.markDelivered();
            }
            cache.ifPresent(access -> access.write(block.start(), buffer));
        }
    }

    /** Reads the block from one request for the rest of the metachunk. A near target is as fast as the cache. */
    private void streamUncached(Metachunk at, Block block, ByteBuffer buffer) throws ObjectStoreException {
        streaming = true;
        bufferStart = block.start();
        long until = Block.at(object, at, block.copy(), Math.min(end, at.offset() + at.length()) - 1).end();
        lane.singleStream().measure(() -> {
            readDirectly(at, until, buffer.clear().limit(block.length()));
            return block.length();
        });
    }

    private boolean readFromCache(long start, int length, ByteBuffer buffer) {
        bufferStart = start;
        return cache.isPresent() && cache.get().read(start, buffer.clear().limit(length));
    }

    private FetchState ensureFetchState(Metachunk at, long position) {
        if (fetching == null) {
            ByteRange range = new ByteRange(position, end - position);
            ReadAhead sequence = reads.sequenceOf(reader, object, range);
            fetching = new FetchState(sequence, sequence.recordRequest(object, range),
                    new BlockCursor(reads.directory(), object, position, end, List.of(at)),
                    range.length() > ReadAheadWindow.MAX_RANGE || sequence.isSequential(),
                    reader == TieredReads.ReaderKind.CLIENT && range.length() >= SingleStream.MIN_BYTES);
            delivered = position;
        }
        return fetching;
    }

    private void fetchAhead(FetchState from, long position) {
        ReadAheadWindow window = from.sequence.window();
        from.blocks.skipTo(position);
        while (from.blocks.position() < end && from.blocks.position() - position < window.bytes()) {
            List<Block> blocks = from.blocks
                    .peek(from.split ? window.nextRange() : ReadAheadWindow.MAX_RANGE + BlockCursor.BLOCK_BYTES);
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
            from.sequence.prefetch(from.sequenceEnd, end - position, lane);
        }
    }

    private boolean readFromDownload(FetchState from, Metachunk at, Claim claim, ByteBuffer buffer)
            throws ObjectStoreException.Unavailable {
        Download download = claim.download();
        boolean failedBefore = download.hasFailed();
        if (!claim.hasArrived() && !download.equals(awaited)) {
            awaited = download;
            from.sequence.window().grow(download.length(), ReadAheadWindow.max(lane, TransferMemory.NODE));
        }
        try {
            claim.read(buffer);
            return BlockChecksums.fromBytes(at.blocks().bytes()).matches((int) (claim.block()
                    .offset() / BlockCursor.BLOCK_BYTES),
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

    /** Fills the buffer from {@link #bufferStart} on. A request that it has to open goes up to {@code until}. */
    private void readDirectly(Metachunk at, long until, ByteBuffer buffer) throws ObjectStoreException {
        if (direct == null) {
            direct = directReads.apply(at);
            directEnd = until;
        }
        try {
            while (buffer.hasRemaining()) {
                direct.read(bufferStart + buffer.position() - at.offset(), buffer.remaining(), directEnd - at.offset(),
                        buffer);
            }
        } finally {
            if (buffer.hasRemaining() || bufferStart + buffer.limit() == directEnd) {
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
            fetching.sequence.subtractUndelivered(end - delivered);
            fetching = null;
        }
        closeDirect();
        if (blockBuffer != null) {
            reads.buffers().release(blockBuffer);
            blockBuffer = null;
        }
    }

    private void closeDirect() {
        if (direct != null) {
            direct.close();
            direct = null;
        }
    }
}
