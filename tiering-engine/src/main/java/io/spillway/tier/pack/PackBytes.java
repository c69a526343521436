package io.spillway.tier.pack;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** A pack that can be read at any place; what a reader needs of a target, or of a file. */
public interface PackBytes {
    /** Bytes of the whole pack. */
    long length();

    /** Exactly these bytes; a stream that ends early is taken for damage. The caller closes it. */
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
