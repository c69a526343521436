package io.spillway.cloud.api;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntConsumer;

import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.timeout.CallTimeout;

/** Reports bytes and waits to the transfer that the calling thread works for. */
public final class ProgressCloudStore extends ForwardingCloudStore {
    private final Wait target;

    public ProgressCloudStore(CloudStore store) {
        super(store);
        this.target = store.identity().isFolder() ? Wait.FOLDER : Wait.LINE;
    }

    private <T> T callReportingWait(CallTimeout.Call<T, CloudException> call) throws CloudException {
        try (var _ = Work.waitFor(target)) {
            return call.invoke();
        }
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        CloudContent content = callReportingWait(() -> super.open(ref, range));
        return new CloudContent() {
            @Override
            public long length() {
                return content.length();
            }

            @Override
            public int read(ByteBuffer into) throws CloudException {
                int read = callReportingWait(() -> content.read(into));
                Work.recordBytes(Work.Point.DOWNLOAD, read);
                return read;
            }

            @Override
            public void close() {
                content.close();
            }
        };
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        Work.announceUpload(source.length());
        try (var _ = Work.waitFor(target)) {
            return super.put(key, new ForwardingSource(source) {
                @Override
                public InputStream open(long offset) throws IOException {
                    return reportingDiskReads(super.open(offset), _ -> {});
                }

                @Override
                public InputStream openToSend(long offset) throws IOException {
                    return reportingDiskReads(super.openToSend(offset), read -> Work.recordBytes(Work.Point.UPLOAD,
                            read));
                }
            }, condition, journal);
        }
    }

    private static InputStream reportingDiskReads(InputStream source, IntConsumer counter) {
        return new FilterInputStream(source) {
            @Override
            public int read(byte[] into, int at, int room) throws IOException {
                try (var _ = Work.waitFor(Wait.DISK)) {
                    int read = in.read(into, at, room);
                    counter.accept(read);
                    return read;
                }
            }
        };
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return callReportingWait(() -> super.stat(ref));
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return callReportingWait(() -> super.recorded(ref));
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return callReportingWait(() -> super.list(prefix, after, limit));
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return callReportingWait(() -> super.uploads(prefix, after, limit));
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        return callReportingWait(() -> super.delete(refs));
    }
}
