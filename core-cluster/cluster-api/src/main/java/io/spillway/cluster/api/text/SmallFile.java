package io.spillway.cluster.api.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads keys, tokens and certificates. A wrong path may name a disk image or a device, which must not fill the heap. */
public final class SmallFile {
    /** The largest such file is a bundle of all public CAs, which has about 250 KiB. */
    private static final int MAX_BYTES = 1 << 20;

    private SmallFile() {}

    /** Fails like {@link Files#readAllBytes}, and also for a file of more than 1 MiB. */
    public static byte[] readBytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException(file + " is larger than 1 MiB, too large for a certificate or key;"
                        + " is it the right file?");
            }
            return bytes;
        }
    }

    /** Decodes any bytes, so that the PEM parser reports a binary or UTF-16 file, and skips comments in any encoding. */
    public static String readPem(Path file) throws IOException {
        return new String(readBytes(file), StandardCharsets.ISO_8859_1);
    }

    /** Fails like {@link Files#readString}, and also for a file of more than 1 MiB. */
    public static String readString(Path file) throws IOException {
        return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(readBytes(file))).toString();
    }
}
