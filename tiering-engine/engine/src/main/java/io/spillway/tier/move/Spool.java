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
    private static final int MAX_IO_BYTES = 256 << 10;

    /** The space reserved by all open spools, since several moves may start before any has filled its file. */
    private static final AtomicLong TOTAL_RESERVED_BYTES = new AtomicLong();

    private final FileChannel file;
    private final AtomicLong reservedBytes;

    private Spool(FileChannel file, long reservedBytes) {
        this.file = file;
        this.reservedBytes = new AtomicLong(reservedBytes);
    }

    /** Creates an empty spool, unless all spools together would exceed half of the free disk space. */
    static Optional<Spool> tryCreate(Path folder, long length) throws IOException {
        Files.createDirectories(folder);
        if (Files.getFileStore(folder).getUsableSpace() / 2 < TOTAL_RESERVED_BYTES.addAndGet(length)) {
            TOTAL_RESERVED_BYTES.addAndGet(-length);
            return Optional.empty();
        }
        try {
            Path path = Files.createTempFile(folder, "on-its-way-", "");
            return Optional.of(new Spool(FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE), length));
        } catch (IOException e) {
            TOTAL_RESERVED_BYTES.addAndGet(-length);
            throw e;
        }
    }

    /** Creates a spool with the given content, if there is space. */
    static Optional<Spool> of(Path folder, PackContent content, long length) throws IOException {
        Optional<Spool> spool = tryCreate(folder, length);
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
            ByteBuffer some = bytes.slice(bytes.position(), Math.min(MAX_IO_BYTES, bytes.remaining()));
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
                int read = length == 0
                        ? 0
                        : file.read(ByteBuffer.wrap(into, from, Math.min(MAX_IO_BYTES, length)),
                                position);
                position += Math.max(0, read);
                return read;
            }
        };
    }

    @Override
    public void close() throws IOException {
        // An interrupt may have closed the file already.
        TOTAL_RESERVED_BYTES.addAndGet(-reservedBytes.getAndSet(0));
        file.close();
    }
}
