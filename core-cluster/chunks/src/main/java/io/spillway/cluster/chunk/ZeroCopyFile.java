package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;

/**
 * A reference-counted chunk file for zero-copy sending. Readers use a separate channel: Java closes a channel when a
 * reading thread is interrupted, and a sender could then hit another file under the reused descriptor.
 */
final class ZeroCopyFile implements AutoCloseable {
    private final FileChannel file;
    /** Counts the reader and each open file region. */
    private final AtomicInteger references = new AtomicInteger(1);
    private final AtomicBoolean readerClosed = new AtomicBoolean();

    ZeroCopyFile(Path path) throws IOException {
        file = FileChannel.open(path, StandardOpenOption.READ);
    }

    VerifiedRegion retainRegion(long offset, int length) {
        references.incrementAndGet();
        return new RetainedRegion(offset, length);
    }

    /** Releases the reader's reference. */
    @Override
    public void close() {
        if (readerClosed.compareAndSet(false, true)) {
            release();
        }
    }

    private void release() {
        if (references.decrementAndGet() > 0) {
            return;
        }
        try {
            file.close();
        } catch (IOException e) {
            DirectoryChunkVolume.LOG.warn("Closing a chunk file after it was sent failed", e);
        }
    }

    private final class RetainedRegion implements VerifiedRegion {
        private final long offset;
        private final int length;
        private final AtomicBoolean closed = new AtomicBoolean();

        RetainedRegion(long offset, int length) {
            this.offset = offset;
            this.length = length;
        }

        @Override
        public FileChannel file() {
            return file;
        }

        @Override
        public long offset() {
            return offset;
        }

        @Override
        public int length() {
            return length;
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                release();
            }
        }
    }
}
