package io.spillway.share.smb;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

import io.spillway.share.smb.SmbConnection.Answer;

/** Reads the blocks of an open file in order. The next ones travel while the caller handles one. Not thread-safe. */
final class SmbBlocks {
    private static final int MAX_BLOCKS_AHEAD = 8;

    private final SmbConnection connection;
    private final SmbHandle file;
    private final long size;
    /** The answers for the consecutive blocks from {@link #offset} on. */
    private final Deque<Answer<byte[]>> ahead = new ArrayDeque<>();
    private long offset;
    private boolean readsAhead = true;
    private boolean started;

    SmbBlocks(SmbConnection connection, SmbHandle file, long size) {
        this.connection = connection;
        this.file = file;
        this.size = size;
    }

    /** Sets the offset of the first read. The parts of an upload run in parallel and end early, so none reads ahead. */
    void skipTo(long position) {
        offset = position;
        readsAhead = false;
    }

    boolean hasNext() {
        return offset < size;
    }

    boolean hasStarted() {
        return started;
    }

    /** Returns no bytes if the file has become shorter. */
    byte[] next() throws IOException {
        started = true;
        byte[] block;
        try {
            block = ahead.isEmpty() ? file.read(offset, size - offset) : ahead.remove().await();
        } catch (IOException e) {
            discardReadAhead();
            throw e;
        }
        offset += block.length;
        if (block.length != connection.readBytes()) {
            // After a short read, the blocks ahead would leave a gap.
            discardReadAhead();
        } else if (readsAhead) {
            requestAhead();
        }
        return block;
    }

    private void requestAhead() throws IOException {
        while (ahead.size() < MAX_BLOCKS_AHEAD) {
            long from = offset + (long) ahead.size() * connection.readBytes();
            Optional<Answer<byte[]>> answer = from < size ? file.readAhead(from, size - from) : Optional.empty();
            if (answer.isEmpty()) {
                return;
            }
            ahead.add(answer.get());
        }
    }

    /** Waits until the server has answered every read. */
    void discardReadAhead() {
        while (!ahead.isEmpty()) {
            try {
                byte[] _ = ahead.remove().await();
            } catch (IOException _) {
                // Nobody has asked for these bytes, and a lost connection fails the next request too.
            }
        }
    }
}
