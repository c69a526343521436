package io.spillway.mount.s3;

import org.apache.hc.core5.io.IOCallback;
import java.io.OutputStream;
/** The body of a request. A retry writes it again. */
public record Body(long length, IOCallback<OutputStream> writer) {
    public static final Body EMPTY = of(new byte[0]);

    public static Body of(byte[] bytes) {
        return new Body(bytes.length, out -> out.write(bytes));
    }
}
