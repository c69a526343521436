package io.spillway.cloud.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.zip.CRC32C;

import io.spillway.line.BulkInput;

/**
 * Encodes a body as {@code aws-chunked} with a trailing CRC-32C. It replaces the SDK's encoder, which allocates every
 * chunk, and must produce the same length.
 */
final class TrailingChecksumBody extends BulkInput {
    /** The value of x-amz-content-sha256 for this encoding. */
    static final String PAYLOAD_TYPE = "STREAMING-UNSIGNED-PAYLOAD-TRAILER";
    /** Must equal the SDK's chunk size, because the declared content length depends on it. */
    private static final int CHUNK_BYTES = 128 << 10;
    /** A chunk's header is its length in hex and a CRLF. */
    private static final int MAX_HEADER_BYTES = 7;

    private final InputStream in;
    private final CRC32C crc = new CRC32C();
    private final byte[] frame = new byte[MAX_HEADER_BYTES + CHUNK_BYTES + 2];
    private int position;
    private int end;
    private boolean finished;

    TrailingChecksumBody(InputStream in) {
        this.in = in;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        if (position == end) {
            if (finished) {
                return -1;
            }
            encodeNextChunk();
        }
        int read = Math.min(length, end - position);
        System.arraycopy(frame, position, into, offset, read);
        position += read;
        return read;
    }

    private void encodeNextChunk() throws IOException {
        int length = in.readNBytes(frame, MAX_HEADER_BYTES, CHUNK_BYTES);
        crc.update(frame, MAX_HEADER_BYTES, length);
        byte[] head = (Integer.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        finished = length == 0;
        position = MAX_HEADER_BYTES - head.length;
        System.arraycopy(head, 0, frame, position, head.length);
        byte[] tail = (finished ? trailer() : "\r\n").getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(tail, 0, frame, MAX_HEADER_BYTES + length, tail.length);
        end = MAX_HEADER_BYTES + length + tail.length;
    }

    private String trailer() {
        return "x-amz-checksum-crc32c:"
                + S3Bucket.base64(ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array())
                + "\r\n\r\n";
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
