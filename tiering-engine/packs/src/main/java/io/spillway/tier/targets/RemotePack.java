package io.spillway.tier.targets;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.StoredSource;
import io.spillway.tier.encryption.DecryptingReader;
import io.spillway.tier.pack.PackBytes;

/**
 * A pack in a target, decrypted. Small reads share requests. A failure of the target is the cause of the IOException.
 */
public final class RemotePack implements PackBytes {
    /** Holds the identities of several small objects, and costs about as much as a request. */
    private static final int READ_WINDOW_BYTES = 64 << 10;

    private final DecryptingReader.ClearPack pack;
    private byte[] window = new byte[0];
    private long windowAt;

    public RemotePack(Target target, ExactRef ref, long length) throws CloudException {
        this.pack = target.reader().openPack(ref.ref(), length);
    }

    @Override
    public long length() {
        return pack.length();
    }

    @Override
    public InputStream open(long offset, long length) throws IOException {
        if (length > READ_WINDOW_BYTES) {
            return openRange(offset, length);
        }
        if (offset < windowAt || offset + length > windowAt + window.length) {
            long from = Math.clamp(length() - READ_WINDOW_BYTES, 0, offset);
            try (InputStream in = openRange(from, Math.min(READ_WINDOW_BYTES, length() - from))) {
                window = in.readAllBytes();
                windowAt = from;
            }
        }
        return new ByteArrayInputStream(window, (int) (offset - windowAt), (int) length);
    }

    private InputStream openRange(long offset, long length) throws IOException {
        try {
            return StoredSource.stream(pack.ranges().open(new ReadRange.Part(offset, length)));
        } catch (CloudException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
