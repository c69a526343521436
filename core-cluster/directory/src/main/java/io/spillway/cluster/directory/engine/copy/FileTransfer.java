package io.spillway.cluster.directory.engine.copy;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * One file of the directory on its way to another member. The sender first takes a snapshot, which lasts minutes for a
 * large file, and sends keepalives meanwhile. The checksum covers the file's name and bytes.
 *
 * <pre>
 *   KEEPALIVE...  ( UNCHANGED | FAILED reason (UTF) | CONTENT length (long) bytes CRC32C (int) )
 * </pre>
 */
public final class FileTransfer {
    private static final int KEEPALIVE_CODE = 0;
    private static final int UNCHANGED_CODE = 1;
    private static final int FAILED_CODE = 2;
    private static final int CONTENT_CODE = 3;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Duration KEEPALIVE_EVERY = Duration.ofSeconds(1);

    private FileTransfer() {}

    /** Writes a consistent copy of a file, and gives up once {@code wanted} is false. */
    public interface Snapshot {
        void writeTo(Path copy, BooleanSupplier wanted) throws IOException;
    }

    /** Called whenever something arrives; it ends the transfer by throwing. */
    public interface Progress {
        void onProgress() throws IOException;
    }

    public static byte[] unchanged() {
        return new byte[]{UNCHANGED_CODE};
    }

    public static void send(String name, Snapshot snapshot, Path directory, OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to, BUFFER_BYTES));
        Path copy = Staging.newScratchFile(directory);
        try {
            takeSnapshot(snapshot, copy, out);
            out.write(CONTENT_CODE);
            out.writeLong(Files.size(copy));
            CRC32C checksum = checksumSeededWithName(name);
            Files.copy(copy, new CheckedOutputStream(out, checksum));
            out.writeInt((int) checksum.getValue());
        } catch (ExecutionException e) {
            out.write(FAILED_CODE);
            out.writeUTF(String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        } finally {
            Database.deleteWithCompanions(copy);
        }
        out.close();
    }

    /** Takes the snapshot on a platform thread, because SQLite would block the carrier of a virtual one. */
    private static void takeSnapshot(Snapshot snapshot, Path copy, OutputStream out) throws IOException,
            ExecutionException {
        AtomicBoolean wanted = new AtomicBoolean(true);
        try (ExecutorService thread = Executors
                .newThreadPerTaskExecutor(Thread.ofPlatform().name("directory-snapshot").daemon().factory())) {
            Future<?> taken = thread.submit(() -> {
                snapshot.writeTo(copy, wanted::get);
                return copy;
            });
            try {
                while (!awaitUntilKeepAlive(taken)) {
                    out.write(KEEPALIVE_CODE);
                    out.flush();
                }
            } finally {
                wanted.set(false);
            }
        }
    }

    private static boolean awaitUntilKeepAlive(Future<?> taken) throws ExecutionException, InterruptedIOException {
        try {
            taken.get(KEEPALIVE_EVERY.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
    }

    /** Replaces the file, durably, once all of it has arrived intact. */
    public static void receive(String name, InputStream from, Path file, Progress progress) throws IOException {
        DataInputStream in = new DataInputStream(from);
        int kind;
        do {
            kind = in.read();
            progress.onProgress();
        } while (kind == KEEPALIVE_CODE);
        switch (kind) {
            case UNCHANGED_CODE -> {
            }
            case CONTENT_CODE -> store(name, in, file, progress);
            case FAILED_CODE -> throw new IOException("the other node cannot copy " + name + ": " + in.readUTF());
            default -> throw new IOException("the transfer of " + name + " was interrupted");
        }
        // The connection is reused only after the end of the answer.
        in.transferTo(OutputStream.nullOutputStream());
    }

    private static void store(String name, DataInputStream in, Path file, Progress progress) throws IOException {
        Path partial = file.resolveSibling(file.getFileName() + ".partial");
        try {
            CRC32C checksum = checksumSeededWithName(name);
            write(new CheckedInputStream(in, checksum), in.readLong(), partial, progress);
            if (in.readInt() != (int) checksum.getValue()) {
                throw new IOException(name + " arrived with a wrong checksum");
            }
            Database.sync(partial);
            Database.deleteWithCompanions(file);
            Files.move(partial, file);
            Database.syncFolderOf(file);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    static void write(InputStream in, long length, Path file, Progress progress) throws IOException {
        Files.createDirectories(file.getParent());
        byte[] buffer = new byte[BUFFER_BYTES];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long left = length; left > 0;) {
                int read = in.readNBytes(buffer, 0, (int) Math.min(buffer.length, left));
                if (read == 0) {
                    throw new EOFException("the metadata transfer was interrupted");
                }
                out.write(buffer, 0, read);
                left -= read;
                progress.onProgress();
            }
        }
    }

    private static CRC32C checksumSeededWithName(String name) {
        CRC32C checksum = new CRC32C();
        checksum.update(name.getBytes(StandardCharsets.UTF_8));
        return checksum;
    }
}
