package io.spillway.cloud.api;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.line.BulkInput;
import org.jspecify.annotations.Nullable;

/**
 * A byte range of a source, for a connector's SDK to read. SDKs mistake source errors for network errors, so this class
 * records them for the put to rethrow. It may be opened repeatedly and concurrently.
 */
public final class SourceStretch {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final CloudKey key;
    private final CloudSource source;
    private final long from;
    private final long length;
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

    /**
     * @param key that the source is put under, for messages
     * @param from offset in the source, 0 or more
     * @param length in bytes, 0 or more; from and length stay within the source
     */
    public SourceStretch(CloudKey key, CloudSource source, long from, long length) {
        this.key = key;
        this.source = source;
        this.from = from;
        this.length = length;
    }

    public long length() {
        return length;
    }

    /**
     * Opens the range for uploading. The last range also checks that the source has no extra bytes.
     *
     * @throws CorruptSourceException while reading, if the source differs from its declared length
     */
    public InputStream open() throws IOException {
        return openRange(source::openToSend);
    }

    private interface StreamOpener {
        InputStream open(long offset) throws IOException;
    }

    private InputStream openRange(StreamOpener opening) throws IOException {
        try {
            return new RangeInput(opening.open(from));
        } catch (IOException e) {
            failure.set(e);
            throw e;
        }
    }

    /** Throws what went wrong with the source since it was first opened, if anything did. */
    public void rethrow() throws IOException {
        IOException thrown = failure.get();
        if (thrown != null) {
            throw thrown;
        }
    }

    /** Reads the stretch into checksums. */
    public void feed(RunningChecksum... checksums) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = openRange(source::open)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                for (RunningChecksum checksum : checksums) {
                    checksum.update(buffer, 0, read);
                }
            }
        }
    }

    private final class RangeInput extends BulkInput {
        private final InputStream in;
        private long left = length;

        private RangeInput(InputStream in) {
            this.in = in;
        }

        @Override
        public int read(byte[] target, int at, int room) throws IOException {
            try {
                return readChecked(target, at, room);
            } catch (IOException e) {
                failure.set(e);
                throw e;
            }
        }

        private int readChecked(byte[] target, int at, int room) throws IOException {
            if (left == 0) {
                if (from + length == source.length() && in.read() >= 0) {
                    throw new CorruptSourceException(key, "there are more than " + source.length());
                }
                return -1;
            }
            int read = in.read(target, at, (int) Math.min(room, left));
            if (read < 0) {
                throw new CorruptSourceException(key, "they end " + left + " bytes early");
            }
            left -= read;
            return read;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
