package io.spillway.cluster.tiered;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.Metachunk;

/** Iterates over the remote-only blocks in a range of an object. Not thread-safe. */
final class BlockCursor {
    static final int BLOCK_BYTES = BlockChecksums.BLOCK_BYTES;

    private static final int PAGE_SIZE = 16;

    private final ContainerRows directory;
    private final TieredObject object;
    private final long end;
    private final Deque<Metachunk> rows;
    private long position;

    /**
     * One checksummed block.
     *
     * @param start its offset in the object
     * @param offset its offset in the metachunk
     */
    record Block(TieredObject object, long start, RemoteCopy copy, long offset) {
        static Block at(TieredObject object, Metachunk metachunk, RemoteCopy copy, long position) {
            long offset = (position - metachunk.offset()) / BLOCK_BYTES * BLOCK_BYTES;
            return new Block(object, metachunk.offset() + offset, copy, offset);
        }

        int length() {
            return (int) Math.min(BLOCK_BYTES, copy.length() - offset);
        }

        long end() {
            return start + length();
        }
    }

    /** @param known the leading metachunks that the caller has already looked up */
    BlockCursor(ContainerRows directory, TieredObject object, long from, long end, List<Metachunk> known) {
        this.directory = directory;
        this.object = object;
        this.position = from;
        this.end = end;
        this.rows = new ArrayDeque<>(known);
    }

    long position() {
        return position;
    }

    void skipTo(long next) {
        position = Math.max(position, next);
    }

    /**
     * Returns the next blocks that fit in {@code bytes}, without advancing. Returns none if the object is deleted or
     * local.
     */
    List<Block> peek(long bytes) {
        while (!rows.isEmpty() && rows.getFirst().offset() + rows.getFirst().length() <= position) {
            rows.removeFirst();
        }
        if (rows.isEmpty() && position < end) {
            try {
                rows.addAll(directory.metachunks(object.bucket(), object.version(), position, PAGE_SIZE));
            } catch (ObjectStoreException _) {
                // The reader meets the same failure when it gets there, and reports it.
            }
        }
        List<Block> blocks = new ArrayList<>();
        long at = position;
        for (Metachunk row : rows) {
            if (!(row.location() instanceof Location.Remote(RemoteCopy copy))) {
                break;
            }
            while (at < Math.min(end, row.offset() + row.length())) {
                Block block = Block.at(object, row, copy, at);
                if (block.end() - position > bytes) {
                    return blocks;
                }
                blocks.add(block);
                at = block.end();
            }
        }
        return blocks;
    }
}
