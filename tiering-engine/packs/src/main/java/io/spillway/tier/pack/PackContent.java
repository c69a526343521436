package io.spillway.tier.pack;

import java.io.IOException;
import java.io.InputStream;

/** The concatenated stored bytes of a pack's objects. It may be opened repeatedly, and always yields the same bytes. */
public interface PackContent {
    /** The bytes from this offset to the end. The caller closes the stream. */
    InputStream open(long offset) throws IOException;
}
