package io.spillway.tier.pack;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;

import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.spillway.cloud.api.CloudException;
import io.spillway.line.BulkInput;

/** Replaces a scratch file by one Zstandard frame of its bytes, and reads such a file. */
public final class CompressedFile {
    private static final byte[] MAGIC = {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd};
    /** Most of what is left of a metadata backup are random ids and digests, so higher levels gain little. */
    private static final int COMPRESSION_LEVEL = 3;
    /** Space that stays free for the log and for deletes, which share the disk. */
    private static final long RESERVED_FREE_BYTES = 256 << 20;

    private CompressedFile() {}

    /** Leaves the file as it is if its disk cannot spare the space for a second one. */
    public static void compress(Path file) throws IOException {
        if (file.toFile().getUsableSpace() < Files.size(file) + RESERVED_FREE_BYTES) {
            return;
        }
        Path next = file.resolveSibling(file.getFileName() + ".zst");
        try {
            try (OutputStream stored = Files.newOutputStream(next);
                    OutputStream out = new ZstdOutputStreamNoFinalizer(stored, COMPRESSION_LEVEL).setChecksum(true)) {
                Files.copy(file, out);
            } catch (IOException _) {
                // The disk has filled meanwhile. Releases wait for this backup, and the plain file serves as well.
                return;
            }
            Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    /** Loads and links Zstandard's native library, which the first decompression would otherwise wait for. */
    public static void loadLibrary() throws IOException {
        new ZstdInputStreamNoFinalizer(InputStream.nullInputStream()).close();
    }

    /** Returns the plain bytes. The stream wraps {@link CloudException.Corrupt} if a compressed file is damaged. */
    public static InputStream decompress(InputStream stored) throws IOException {
        var start = new PushbackInputStream(stored, MAGIC.length);
        byte[] first = start.readNBytes(MAGIC.length);
        start.unread(first);
        if (!Arrays.equals(first, MAGIC)) {
            return start;
        }
        InputStream plain = new ZstdInputStreamNoFinalizer(start);
        return new BulkInput() {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                try {
                    return plain.read(into, offset, length);
                } catch (ZstdIOException e) {
                    throw new IOException(new CloudException.Corrupt("it cannot be decompressed: " + e.getMessage()));
                }
            }

            @Override
            public void close() throws IOException {
                plain.close();
            }
        };
    }
}
