package io.spillway.transfer.folder;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.line.BulkInput;
import io.spillway.line.pace.Throttle;

/** Rereads a file for the parts of an upload. The store compares each block with the file's first read. */
record FileContent(FileTree tree, String name, FileStatus listed, Throttle throttle) implements DirectObject.Content {

    /** Parts travel on virtual threads, whose carriers a hung share would block. Each part uses one thread here. */
    private static final Executor READERS = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("reread-", 0).factory());
    /** Bounds the busy readers, and so the pool. Further parts wait for their turn. */
    private static final Semaphore READ_PERMITS = new Semaphore(256);

    private interface Read<T> {
        T run() throws IOException;
    }

    @Override
    public InputStream open(long offset) throws IOException {
        SourceFile file = onPlatformThread(() -> openAt(offset));
        return new BulkInput() {
            private boolean closed;

            @Override
            public synchronized int read(byte[] into, int from, int length) throws IOException {
                if (closed) {
                    throw new ClosedChannelException();
                }
                int read = onPlatformThread(() -> length == 0 ? 0 : file.read(ByteBuffer.wrap(into, from, length)));
                throttle.acquire(Math.max(0, read));
                return read;
            }

            @Override
            public synchronized void close() throws IOException {
                if (!closed) {
                    closed = true;
                    file.close();
                }
            }
        };
    }

    private SourceFile openAt(long offset) throws IOException {
        SourceFile file = tree.open(name, listed);
        try {
            file.skipTo(offset);
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private static <T> T runUnlessChanged(Read<T> read) throws IOException {
        try {
            return read.run();
        } catch (SourceFile.Changed _) {
            throw new DirectObject.ChangedException();
        }
    }

    private <T> T onPlatformThread(Read<T> read) throws IOException {
        if (throttle.isStopped()) {
            throw new IOException("the job was stopped");
        }
        if (!Thread.currentThread().isVirtual()) {
            return runUnlessChanged(read);
        }
        READ_PERMITS.acquireUninterruptibly();
        try {
            return CompletableFuture.supplyAsync(() -> {
                try {
                    return runUnlessChanged(read);
                } catch (IOException e) {
                    throw new CompletionException(e);
                }
            }, READERS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } finally {
            READ_PERMITS.release();
        }
    }
}
