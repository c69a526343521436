package io.spillway.cloud.api;

import java.util.Optional;

import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.line.Line;

/** Passes every read on unchanged; decorators extend it and change what they are named for. */
public abstract class ForwardingCloudReader implements CloudReader {
    private final CloudReader reader;

    protected ForwardingCloudReader(CloudReader reader) {
        this.reader = reader;
    }

    @Override
    public Optional<Line> line() {
        return reader.line();
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        return reader.open(ref, range);
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return reader.stat(ref);
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return reader.recorded(ref);
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return reader.list(prefix, after, limit);
    }

    @Override
    public Optional<String> undeleteAdvice(CloudKey key) throws CloudException {
        return reader.undeleteAdvice(key);
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return reader.uploads(prefix, after, limit);
    }
}
