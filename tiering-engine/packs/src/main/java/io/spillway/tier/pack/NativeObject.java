package io.spillway.tier.pack;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudSource;

/** A version's unmodified bytes as an upload source. */
public record NativeObject(long length, String crc32c, PackContent content, CloudLabel label) implements CloudSource {
    /**
     * Reads the whole content once and checks it against the identities.
     *
     * @throws PackContentException if the content is not what the identities say
     */
    public static NativeObject of(PackLayout layout, PackContent content) throws IOException {
        var crc = new CRC32C();
        ByteBuffer block = ByteBuffer.allocate(PackFormat.BLOCK_BYTES);
        try (InputStream in = content.open(0); BlockDecompressor none = new BlockDecompressor()) {
            for (PackLayout.Entry entry : layout.entries()) {
                byte[] _ = PackDigest.readEntry(new CheckedInputStream(in, crc), entry.identity(), none, block);
            }
            if (in.read() >= 0) {
                throw new PackContentException("the version has more bytes than its metadata says", null);
            }
        }
        PackLayout.Entry last = layout.entries().getLast();
        return new NativeObject(last.contentOffset() + last.identity().length(),
                HexFormat.of().toHexDigits((int) crc.getValue()), content, CloudLabel.NONE);
    }

    public NativeObject withLabel(CloudLabel other) {
        return new NativeObject(length, crc32c, content, other);
    }

    @Override
    public InputStream open(long offset) throws IOException {
        return content.open(offset);
    }
}
