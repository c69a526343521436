package io.spillway.mount.s3;

import java.io.OutputStream;

import org.apache.hc.core5.io.IOCallback;
/** The body of a request. A retry writes it again. */
public record Body(long length, IOCallback<OutputStream> writer) {
    public static final Body EMPTY = of(new byte[0]);

    public static Body of(byte[] bytes) {
        return new Body(bytes.length, out -> out.write(bytes));
    }
}
