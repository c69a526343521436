package io.spillway.cloud.api;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.line.BulkInput;
import io.spillway.line.Download;
import io.spillway.line.ParallelRead;
import io.spillway.line.ReadAheadWindow;
import io.spillway.line.TransferMemory;

/**
 * Reads a stored object as a source, to copy or checksum it. A {@link CloudException} is wrapped in an
 * {@link IOException}.
 *
 * @param length the expected length in bytes
 */
public record StoredSource(CloudReader target, CloudRef object, long length, String crc32c) implements CloudSource {
    @Override
    public InputStream open(long offset) throws IOException {
        if (offset > 0 && offset == length) {
            return InputStream.nullInputStream();
        }
        try {
            return new Body(target.open(object, offset == 0 ? ReadRange.WHOLE : ReadRange.of(offset, length - offset)));
        } catch (CloudException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Streams a range, wrapping target errors in {@link IOException}. A long range uses concurrent requests. */
    public static InputStream stream(CloudReader target, CloudRef object, long offset, long length) throws IOException {
        Download.Source ranges = (from, count) -> {
            try {
                return new Body(target.open(object, ReadRange.of(from, count)));
            } catch (CloudException e) {
                throw new IOException(e.getMessage(), e);
            }
        };
        return length > ReadAheadWindow.MAX_RANGE && target.line().isPresent()
                && object.generation() instanceof Generation.Exact
                        ? new ParallelRead(target.line().get().downloads(), TransferMemory.NODE, ranges, offset, length)
                        : ranges.open(offset, length);
    }

    /** Adapts a download to a stream, wrapping target errors in {@link IOException}. */
    public static InputStream stream(CloudContent content) {
        return new Body(content);
    }

    private static final class Body extends BulkInput {
        private final CloudContent content;

        Body(CloudContent content) {
            this.content = content;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            try {
                return length == 0 ? 0 : content.read(ByteBuffer.wrap(into, offset, length));
            } catch (CloudException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public void close() {
            content.close();
        }
    }
}
