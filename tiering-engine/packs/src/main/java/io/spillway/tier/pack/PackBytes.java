package io.spillway.tier.pack;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Random access to a pack in a target or a file. */
public interface PackBytes {
    long length();

    /** Opens exactly this range; a short stream counts as damage. The caller closes it. */
    InputStream open(long offset, long length) throws IOException;

    /** Wraps a pack that is in memory. */
    static PackBytes of(byte[] pack) {
        return new PackBytes() {
            @Override
            public long length() {
                return pack.length;
            }

            @Override
            public InputStream open(long offset, long length) {
                return new ByteArrayInputStream(pack, (int) offset, (int) length);
            }
        };
    }
}
