package io.spillway.transfer.folder;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.line.BulkInput;
import io.spillway.line.pace.Throttle;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/** Rereads a file for the parts of an upload. The store compares each block with the file's first read. */
record FileContent(Path path, FileStatus listed, Throttle throttle) implements DirectObject.Content {
    private static final MethodHandle LSEEK = Libc.function("lseek",
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT));
    private static final int SEEK_SET = 0;
    /** Parts travel on virtual threads, whose carriers a hung share would block. Each part uses one thread here. */
    private static final Executor READERS = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("reread-", 0).factory());
    /** Bounds the busy readers, and so the pool. Further parts wait for their turn. */
    private static final Semaphore READ_PERMITS = new Semaphore(256);

    private interface Read {
        int run() throws IOException;
    }

    @Override
    public InputStream open(long offset) throws IOException {
        int descriptor = onPlatformThread(() -> openAt(offset));
        return new BulkInput() {
            private boolean closed;

            @Override
            public synchronized int read(byte[] into, int from, int length) throws IOException {
                if (closed) {
                    throw new ClosedChannelException();
                }
                int read = onPlatformThread(() -> Posix.read(descriptor, path, ByteBuffer.wrap(into, from, length)));
                throttle.acquire(read);
                return read == 0 && length > 0 ? -1 : read;
            }

            @Override
            public synchronized void close() throws IOException {
                if (!closed) {
                    closed = true;
                    Posix.close(descriptor, path);
                }
            }
        };
    }

    private int openAt(long offset) throws IOException {
        int descriptor = Posix.open(path);
        try (Arena arena = Arena.ofConfined()) {
            if (!listed.isUnchanged(FileStatus.read(Path.of("/proc/self/fd/" + descriptor)))) {
                throw new DirectObject.ChangedException();
            }
            Libc.call(arena, path, state -> (long) LSEEK.invokeExact(state, descriptor, offset, SEEK_SET));
            return descriptor;
        } catch (IOException e) {
            Posix.close(descriptor, path);
            throw e;
        }
    }

    private int onPlatformThread(Read read) throws IOException {
        if (throttle.isStopped()) {
            throw new IOException("the job was stopped");
        }
        if (!Thread.currentThread().isVirtual()) {
            return read.run();
        }
        READ_PERMITS.acquireUninterruptibly();
        try {
            return CompletableFuture.supplyAsync(() -> {
                try {
                    return read.run();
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
