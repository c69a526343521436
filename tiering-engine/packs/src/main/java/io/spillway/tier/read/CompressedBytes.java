package io.spillway.tier.read;

import java.nio.ByteBuffer;

import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks.RemoteBytes;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.pack.BlockDecompressor;
import io.spillway.tier.pack.BlockTable;
import io.spillway.tier.pack.MalformedPackException;
import io.spillway.tier.pack.Pack;

/** Decompresses a range of a metachunk block by block, directly into the caller's buffer when a whole block fits. */
final class CompressedBytes implements RemoteBytes {
    private final RemoteCopy copy;
    private final BlockTable table;
    private final RemoteBytes stored;
    private final Runnable onDamage;
    private final BlockDecompressor decompressor = new BlockDecompressor();
    private final long end;
    private long position;
    /** The part of the last block that did not fit the caller's buffer. */
    private ByteBuffer leftover = ByteBuffer.allocate(0);

    /**
     * Reads from the blocks that the range touches.
     *
     * @param onDamage run when a block is damaged: it may be the table that is wrong, which has no checksum
     */
    CompressedBytes(RemoteCopy copy, ByteRange range, BlockTable table, RemoteBytes stored, Runnable onDamage) {
        this.onDamage = onDamage;
        this.copy = copy;
        this.table = table;
        this.stored = stored;
        this.position = range.offset();
        this.end = range.end();
    }

    /** Reads the block table at the start of a stored metachunk. */
    static BlockTable readTable(RemoteCopy copy, RemoteBytes stored) throws ObjectStoreException {
        byte[] lengths = new byte[BlockTable.tableBytes(copy.length())];
        while (true) {
            readFully(stored, ByteBuffer.wrap(lengths));
            try {
                return BlockTable.of(copy.length(), copy.stored(), lengths);
            } catch (MalformedPackException e) {
                requireOther(copy, stored, lengths.length, e);
            }
        }
    }

    @Override
    public int read(ByteBuffer target) throws ObjectStoreException {
        if (position == end) {
            return -1;
        }
        int before = target.position();
        if (!leftover.hasRemaining()) {
            int block = (int) (position / Pack.BLOCK_BYTES);
            int from = (int) (position % Pack.BLOCK_BYTES);
            int length = table.length(block);
            int wanted = (int) Math.min(length - from, end - position);
            if (wanted == length && target.remaining() >= length) {
                decompress(block, target);
            } else {
                leftover = leftover.capacity() < length ? ByteBuffer.allocate(length) : leftover.clear();
                decompress(block, leftover);
                leftover.limit(from + wanted).position(from);
            }
        }
        int given = Math.min(leftover.remaining(), target.remaining());
        target.put(target.position(), leftover, leftover.position(), given).position(target.position() + given);
        leftover.position(leftover.position() + given);
        position += target.position() - before;
        return target.position() - before;
    }

    /** Rewinds to reread the blocks of these bytes from another mirror. */
    @Override
    public boolean retryFromMirror(long bytes) throws ObjectStoreException {
        onDamage.run();
        long back = position - bytes;
        int behind = (int) ((position + Pack.BLOCK_BYTES - 1) / Pack.BLOCK_BYTES);
        if (!stored.retryFromMirror(table.start(behind) - table.start((int) (back / Pack.BLOCK_BYTES)))) {
            return false;
        }
        position = back;
        leftover = ByteBuffer.allocate(0);
        return true;
    }

    private void decompress(int block, ByteBuffer into) throws ObjectStoreException {
        int bytes = table.storedLength(block);
        int length = table.length(block);
        if (bytes == length) {
            int limit = into.limit();
            readFully(stored, into.limit(into.position() + length));
            into.limit(limit);
            return;
        }
        while (true) {
            readFully(stored, ByteBuffer.wrap(decompressor.frameBuffer(bytes), 0, bytes));
            try {
                decompressor.decompress(bytes, length, into);
                return;
            } catch (MalformedPackException e) {
                onDamage.run();
                requireOther(copy, stored, bytes, e);
            }
        }
    }

    private static void readFully(RemoteBytes stored, ByteBuffer buffer) throws ObjectStoreException {
        while (buffer.hasRemaining()) {
            if (stored.read(buffer) < 0) {
                throw new IllegalStateException("a range of a metachunk is shorter than its blocks");
            }
        }
    }

    /** Rewinds over damaged bytes to read another mirror, or throws if there is none. */
    private static void requireOther(RemoteCopy copy, RemoteBytes stored, long bytes, MalformedPackException e)
            throws ObjectStoreException {
        if (!stored.retryFromMirror(bytes)) {
            throw new ObjectStoreException.Damaged(
                    "target " + copy.target() + ": object " + copy.key() + " is damaged: " + e.getMessage(), e)
                    .inTarget(copy.target());
        }
    }

    @Override
    public void close() {
        decompressor.close();
        stored.close();
    }
}
