package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.line.BulkInput;
import io.spillway.tier.pack.PackContent;

/**
 * A temporary file for an upload's bytes, deleted on close or process exit. An upload reads them two or three times,
 * and this avoids repeating a download or compression.
 */
final class Spool implements PackContent, PackBuffer {
    /** The JDK copies an array through a direct buffer of its size, which it keeps for the thread. */
    private static final int STEP = 256 << 10;

    /** The space reserved by all open spools, since several moves may start before any has filled its file. */
    private static final AtomicLong PROMISED = new AtomicLong();

    private final FileChannel file;
    private final AtomicLong promised;

    private Spool(FileChannel file, long promised) {
        this.file = file;
        this.promised = new AtomicLong(promised);
    }

    /** Creates an empty spool, unless all spools together would exceed half of the free disk space. */
    static Optional<Spool> empty(Path folder, long length) throws IOException {
        Files.createDirectories(folder);
        if (Files.getFileStore(folder).getUsableSpace() / 2 < PROMISED.addAndGet(length)) {
            PROMISED.addAndGet(-length);
            return Optional.empty();
        }
        try {
            Path path = Files.createTempFile(folder, "on-its-way-", "");
            return Optional.of(new Spool(FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE), length));
        } catch (IOException e) {
            PROMISED.addAndGet(-length);
            throw e;
        }
    }

    /** Creates a spool with the given content, if there is space. */
    static Optional<Spool> of(Path folder, PackContent content, long length) throws IOException {
        Optional<Spool> spool = empty(folder, length);
        if (spool.isPresent()) {
            try (InputStream in = content.open(0)) {
                in.transferTo(Channels.newOutputStream(spool.get().file));
            } catch (IOException e) {
                spool.get().close();
                throw e;
            }
        }
        return spool;
    }

    @Override
    public int write(ByteBuffer bytes, long position) throws IOException {
        int length = bytes.remaining();
        while (bytes.hasRemaining()) {
            ByteBuffer some = bytes.slice(bytes.position(), Math.min(STEP, bytes.remaining()));
            bytes.position(bytes.position() + file.write(some, position + length - bytes.remaining()));
        }
        return length;
    }

    @Override
    public void truncate(long length) throws IOException {
        file.truncate(length);
    }

    @Override
    public InputStream open(long offset) {
        return new BulkInput() {
            private long position = offset;

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                Objects.checkFromIndexSize(from, length, into.length);
                int read = length == 0 ? 0 : file.read(ByteBuffer.wrap(into, from, Math.min(STEP, length)), position);
                position += Math.max(0, read);
                return read;
            }
        };
    }

    @Override
    public void close() throws IOException {
        // An interrupt may have closed the file already.
        PROMISED.addAndGet(-promised.getAndSet(0));
        file.close();
    }
}
