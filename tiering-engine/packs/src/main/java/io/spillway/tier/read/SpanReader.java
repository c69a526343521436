package io.spillway.tier.read;

import java.nio.ByteBuffer;
import java.util.Objects;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.StoredObject;
import org.jspecify.annotations.Nullable;

/**
 * Serves ascending ranges of one pack from one request. After a failure, the next range opens another. For one thread.
 */
final class SpanReader implements CloudReader, AutoCloseable {
    /** Skipping more would cost more than a new request. */
    private static final int MAX_SKIP = 64 << 10;

    private final CloudReader target;
    private final long end;
    private @Nullable CloudContent openDownload;
    private long position;

    /** @param end of the last range */
    SpanReader(CloudReader target, long end) {
        this.target = target;
        this.end = end;
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        ReadRange.Part part = (ReadRange.Part) range;
        if (openDownload == null || !skipTo(openDownload, part.offset())) {
            close();
            openDownload = target.open(ref, ReadRange.of(part.offset(), end - part.offset()));
        }
        position = part.offset();
        CloudContent shared = Objects.requireNonNull(openDownload);
        return new CloudContent() {
            @Override
            public long length() {
                return part.length();
            }

            @Override
            public int read(ByteBuffer into) throws CloudException {
                if (position == part.end()) {
                    return -1;
                }
                ByteBuffer some = into.slice(into.position(), (int) Math.min(into.remaining(), part.end() - position));
                int read = shared.read(some);
                into.position(into.position() + some.position());
                position += some.position();
                return read;
            }

            @Override
            public void close() {
                if (position < part.end()) {
                    SpanReader.this.close();
                }
            }
        };
    }

    private boolean skipTo(CloudContent open, long offset) {
        try {
            return offset >= position && offset - position <= MAX_SKIP
                    && open.fill(ByteBuffer.allocate((int) (offset - position)));
        } catch (CloudException _) {
            return false;
        }
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return target.stat(ref);
    }

    @Override
    public Listing list(String prefix, Listing.ListCursor after, int limit) throws CloudException {
        return target.list(prefix, after, limit);
    }

    @Override
    public UploadListing uploads(String prefix, Listing.ListCursor after, int limit) throws CloudException {
        return target.uploads(prefix, after, limit);
    }

    @Override
    public void close() {
        if (openDownload != null) {
            openDownload.close();
            openDownload = null;
        }
    }
}
