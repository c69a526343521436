package io.spillway.functions.request;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;
/**
 * One body in memory, charged to an account until it is closed. A function that has timed out may still use it, hence
 * the locks.
 */
final class BodyBuffer extends OutputStream {
    private static final int BLOCK = 16 << 10;

    private final BufferBudget budget;
    private final AccountName account;
    private final List<byte[]> blocks = new ArrayList<>();
    private long size;
    private boolean closed;
    private @Nullable ObjectStoreException overflow;

    BodyBuffer(BufferBudget budget, AccountName account) {
        this.budget = budget;
        this.account = account;
    }

    interface Source {
        int read(ByteBuffer target) throws IOException, ObjectStoreException;
    }

    /** Reads a source to its end; refuses an oversized one before its first byte. */
    void fill(long announced, Source source) throws IOException, ObjectStoreException {
        requireFits(announced);
        ByteBuffer piece = ByteBuffer.allocate(BLOCK);
        while (source.read(piece.clear()) >= 0) {
            append(piece.flip());
        }
    }

    private void requireFits(long bytes) throws ObjectStoreException {
        if (bytes > budget.maxBodyBytes()) {
            throw new ObjectStoreException.FunctionRefused("a function on GET or PUT handles at most "
                    + new DataSize(budget.maxBodyBytes())
                    + " on this node; exclude larger objects with the trigger's filter, or use an event trigger");
        }
    }

    private synchronized void append(ByteBuffer bytes) throws ObjectStoreException {
        requireFits(size + bytes.remaining());
        while (bytes.hasRemaining()) {
            int offset = (int) (size % BLOCK);
            if (closed || offset == 0 && !budget.tryAcquire(account, BLOCK)) {
                throw new ObjectStoreException.Unavailable("too many objects are passing through functions; try again",
                        Duration.ofSeconds(1));
            }
            if (offset == 0) {
                blocks.add(new byte[BLOCK]);
            }
            int length = Math.min(bytes.remaining(), BLOCK - offset);
            bytes.get(blocks.getLast(), offset, length);
            size += length;
        }
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[]{(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            append(ByteBuffer.wrap(bytes, offset, length));
        } catch (ObjectStoreException e) {
            overflow = e;
            throw new IOException(e.getMessage(), e);
        }
    }

    /** A function may ignore a failed write, and its truncated output must not pass as complete. */
    synchronized void requireComplete() throws ObjectStoreException {
        if (overflow != null) {
            throw overflow;
        }
    }

    synchronized long size() {
        return size;
    }

    synchronized byte[] checksum(ChecksumAlgorithm algorithm) {
        ChecksumDigest digest = ChecksumDigest.start(algorithm);
        for (int i = 0; i < blocks.size(); i++) {
            digest.update(blocks.get(i), 0, (int) Math.min(BLOCK, size - (long) i * BLOCK));
        }
        return digest.finish();
    }

    InputStream stream() {
        return stream(new ByteRange(0, size()));
    }

    synchronized InputStream stream(ByteRange range) {
        List<InputStream> pieces = new ArrayList<>();
        for (long position = range.offset(); position < range.end(); position += BLOCK - position % BLOCK) {
            pieces.add(new ByteArrayInputStream(blocks.get((int) (position / BLOCK)), (int) (position % BLOCK),
                    (int) (range.end() - position)));
        }
        return new SequenceInputStream(Collections.enumeration(pieces));
    }

    @Override
    public synchronized void close() {
        closed = true;
        budget.release(account, (long) blocks.size() * BLOCK);
        blocks.clear();
    }
}
