package io.spillway.cluster.tiered;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.tiered.BlockCursor.Block;
import io.spillway.line.BulkInput;

/**
 * The blocks of one request, decrypted and decompressed. A failure of the target is the cause of the
 * {@link IOException}.
 */
final class RequestStream extends BulkInput {
    private final RemoteChunks.Span remote;
    private final LinkedHashMap<RemoteCopy, ByteRange> ranges = new LinkedHashMap<>();
    private RemoteChunks.RemoteBytes current;
    private long left;

    /** @param skipped bytes that an earlier attempt has fetched */
    RequestStream(RemoteChunks target, List<Block> blocks, long skipped) throws IOException {
        long toSkip = skipped;
        for (Block block : blocks) {
            long from = Math.min(toSkip, block.length());
            toSkip -= from;
            if (from < block.length()) {
                ranges.merge(block.copy(), new ByteRange(block.offset() + from, block.length() - from),
                        (range, more) -> new ByteRange(range.offset(), range.length() + more.length()));
            }
        }
        remote = ranges.size() > 1 ? target.openSpanUpTo(blocks.getLast().copy()) : target::open;
        try {
            current = openNext();
        } catch (IOException e) {
            remote.close();
            throw e;
        }
    }

    private RemoteChunks.RemoteBytes openNext() throws IOException {
        Map.Entry<RemoteCopy, ByteRange> next = ranges.pollFirstEntry();
        left = next.getValue().length();
        try {
            return remote.open(next.getKey(), next.getValue());
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (left == 0 && !ranges.isEmpty()) {
            current.close();
            current = openNext();
        }
        try {
            int read = current.read(ByteBuffer.wrap(target, offset, length));
            left -= Math.max(0, read);
            return read;
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        current.close();
        remote.close();
    }
}
