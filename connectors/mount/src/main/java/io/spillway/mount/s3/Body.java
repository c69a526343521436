package io.spillway.mount.s3;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

import org.apache.hc.core5.io.IOCallback;
/** The body of a request. A retry writes it again. */
public record Body(long length, IOCallback<OutputStream> writer) {
    public static final Body EMPTY = of(new byte[0]);

    public static Body of(byte[] bytes) {
        return new Body(bytes.length, out -> out.write(bytes));
    }

    public String crc32c() throws IOException {
        CRC32C crc = new CRC32C();
        writer.execute(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }
}
