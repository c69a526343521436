package io.spillway.mount.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

import io.spillway.mount.file.BlockCache.Block;
import io.spillway.mount.s3.Body;
import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.mount.s3.RangeReader;
import io.spillway.mount.s3.RangeReader.Source;

import static io.spillway.mount.file.BlockCache.BLOCK;

/**
 * The bytes of an open file: cached blocks, over the stored object (the base), over zeros. The file's lock guards all
 * changes. Uploads read without it, from ranges that do not change meanwhile.
 */
final class Contents {
    private static final ThreadLocal<byte[]> BUFFER = ThreadLocal.withInitial(() -> new byte[128 << 10]);

    private final Bucket bucket;
    private final BlockCache cache;
    /** The cached blocks, by file offset. */
    private final NavigableMap<Long, Block> blocks = new ConcurrentSkipListMap<>();
    private volatile Source base;
    /** A function changed the last upload, so the base does not hold the bytes that were written. */
    private volatile boolean transformed;

    Contents(Bucket bucket, BlockCache cache, Source base) {
        this.bucket = bucket;
        this.cache = cache;
        this.base = base;
    }

    Source base() {
        return base;
    }

    void rebase(String key, String etag, long length) {
        base = new Source(key, etag, length);
    }

    void read(RangeReader reader, long offset, ByteBuffer into) throws IOException {
        Source source = base;
        for (int done = 0; done < into.remaining();) {
            long at = offset + done;
            int within = (int) (at % BLOCK);
            ByteBuffer piece = into.slice(done, Math.min(BLOCK - within, into.remaining() - done));
            Block block = blocks.get(at - within);
            if (block == null) {
                int stored = Math.clamp(source.length() - at, 0, piece.limit());
                readBase(reader, source, at, piece.slice(0, stored));
                BlockCache.fillWithZeros(piece.position(stored));
            } else {
                block.read(within, piece);
            }
            done += piece.limit();
        }
    }

    /** Writes within one block. */
    void write(long offset, ByteBuffer bytes) throws IOException {
        long start = offset - offset % BLOCK;
        Block block = blocks.get(start);
        if (block == null) {
            block = add(start, bytes.remaining() == BLOCK ? bytes.duplicate() : fetch(start));
            if (bytes.remaining() == BLOCK) {
                block.dirty = true;
                return;
            }
        }
        block.dirty = true;
        block.write((int) (offset - start), bytes);
    }

    /** Caches the blocks of a range of the base, as far as there is space. */
    void load(long from, long to) throws IOException {
        try {
            for (long at = from - from % BLOCK; at < Math.min(to, base.length()) && !cache.isFull(); at += BLOCK) {
                if (!blocks.containsKey(at)) {
                    add(at, fetch(at));
                }
            }
        } catch (BlockCache.FullException _) {
            // Another file took the last slot.
        }
    }

    private ByteBuffer fetch(long start) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(base.length() - start, 0, BLOCK));
        try (RangeReader reader = new RangeReader(bucket)) {
            readBase(reader, base, start, bytes);
        }
        return bytes.flip();
    }

    private void readBase(RangeReader reader, Source source, long offset, ByteBuffer into) throws IOException {
        if (transformed && into.hasRemaining()) {
            throw new ErrnoException(Errno.EIO, "a function changed the file when it was synced, and the bytes as"
                    + " written have left the cache; open it again");
        }
        reader.read(source, offset, into);
    }

    private Block add(long start, ByteBuffer bytes) throws IOException {
        Block block = cache.allocate();
        try {
            block.write(0, bytes);
        } catch (IOException e) {
            block.free();
            throw e;
        }
        blocks.put(start, block);
        return block;
    }

    void truncate(long size) {
        evict(size, Long.MAX_VALUE);
        Block last = blocks.get(size - size % BLOCK);
        if (last != null) {
            last.truncate((int) (size % BLOCK));
        }
        rebase(base.key(), base.etag(), Math.min(base.length(), size));
    }

    Body body(long start, long end) {
        return new Body(end - start, out -> {
            byte[] buffer = BUFFER.get();
            try (RangeReader reader = new RangeReader(bucket)) {
                for (long at = start; at < end; at += buffer.length) {
                    int count = (int) Math.min(buffer.length, end - at);
                    read(reader, at, ByteBuffer.wrap(buffer, 0, count));
                    out.write(buffer, 0, count);
                }
            }
        });
    }

    boolean equalsBase(long start, long end) {
        return !transformed && end <= base.length()
                && blocks.subMap(start, end).values().stream().noneMatch(block -> block.dirty);
    }

    boolean needsBase() {
        return blocks.headMap(base.length()).size() < Math.ceilDiv(base.length(), BLOCK);
    }

    int cachedBlocks() {
        return blocks.size();
    }

    boolean isTransformed() {
        return transformed;
    }

    void markClean(boolean storedDifferently) {
        transformed = storedDifferently;
        blocks.values().forEach(block -> block.dirty = false);
    }

    void evict(long start, long end) {
        Map<Long, Block> range = blocks.subMap(start, end);
        range.values().forEach(Block::free);
        range.clear();
    }
}
