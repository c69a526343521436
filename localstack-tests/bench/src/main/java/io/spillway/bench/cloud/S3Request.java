package io.spillway.bench.cloud;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * A request to S3 whose body has not been read yet.
 *
 * @param key of the object; empty if it is about the bucket
 * @param headers by their names in lower case
 */
record S3Request(String method, String key, Map<String, String> query, Map<String, String> headers, InputStream in) {
    static final String CRC32C = "x-amz-checksum-crc32c";
    private static final String CRC32 = "x-amz-checksum-crc32";
    private static final int PIECE = 128 << 10;

    /** What requests ask for, by S3's own names. */
    enum Operation {
        PutObject,
        UploadPart,
        CreateMultipartUpload,
        CompleteMultipartUpload,
        AbortMultipartUpload,
        GetObject,
        HeadObject,
        DeleteObject,
        ListObjectsV2,
        ListMultipartUploads,
        HeadBucket,
        GetBucketVersioning,
        GetBucketLifecycleConfiguration,
        Unknown
    }

    /**
     * A body that arrived as it was sent.
     *
     * @param beginning the first bytes, as many as were asked for
     * @param sum the checksum of all of it: CRC-32C if it came with one, else CRC-32
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Body(long length, byte[] beginning, byte[] sum) {}

    /** The next request of a connection; empty if there is none. */
    static Optional<S3Request> next(InputStream in) throws IOException {
        String[] first = line(in).split(" ", 3);
        if (first.length < 3) {
            return Optional.empty();
        }
        Map<String, String> headers = new HashMap<>();
        headers(in, headers);
        String[] target = first[1].split("\\?", 2);
        String[] path = target[0].split("/", 3);
        Map<String, String> query = new HashMap<>();
        for (String pair : target.length == 1 ? new String[0] : target[1].split("&", -1)) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], parts.length == 1 ? "" : decoded(parts[1]));
        }
        return Optional.of(new S3Request(first[0], path.length < 3 ? "" : decoded(path[2]), query, headers, in));
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static void headers(InputStream in, Map<String, String> headers) throws IOException {
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            int colon = line.indexOf(':');
            headers.put(line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
        }
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    Operation operation() {
        boolean upload = query.containsKey("uploadId");
        return switch (method) {
            case "PUT" -> upload ? Operation.UploadPart : Operation.PutObject;
            case "POST" -> upload
                    ? Operation.CompleteMultipartUpload
                    : query.containsKey("uploads") ? Operation.CreateMultipartUpload : Operation.Unknown;
            case "DELETE" -> upload ? Operation.AbortMultipartUpload : Operation.DeleteObject;
            case "HEAD" -> key.isEmpty() ? Operation.HeadBucket : Operation.HeadObject;
            case "GET" -> key.isEmpty() ? bucketGetOperation() : Operation.GetObject;
            default -> Operation.Unknown;
        };
    }

    private Operation bucketGetOperation() {
        if (query.containsKey("list-type")) {
            return Operation.ListObjectsV2;
        }
        if (query.containsKey("uploads")) {
            return Operation.ListMultipartUploads;
        }
        if (query.containsKey("versioning")) {
            return Operation.GetBucketVersioning;
        }
        return query.containsKey("lifecycle") ? Operation.GetBucketLifecycleConfiguration : Operation.Unknown;
    }

    /** Reads a plain or chunked body. Returns empty on a checksum or length mismatch. Signatures are not verified. */
    Optional<Body> receive(int beginning) throws IOException {
        Map<String, String> said = new HashMap<>(headers);
        boolean isWanted = headers.containsKey(CRC32C) || headers.getOrDefault("x-amz-trailer", "").equals(CRC32C);
        BodyReader taking = new BodyReader(in, beginning, isWanted ? new CRC32C() : new CRC32());
        if (header("x-amz-content-sha256").filter(how -> how.startsWith("STREAMING-")).isPresent()) {
            for (long chunk = chunk(); chunk > 0; chunk = chunk()) {
                taking.read(chunk);
                line(in);
            }
            headers(in, said);
        } else {
            taking.read(Long.parseLong(headers.getOrDefault("content-length", "0")));
        }
        long length = Long.parseLong(
                said.getOrDefault("x-amz-decoded-content-length", said.getOrDefault("content-length", "0")));
        byte[] sum = taking.sum();
        String claimed = said.get(isWanted ? CRC32C : CRC32);
        boolean right = length == taking.length
                && (claimed == null || claimed.equals(Base64.getEncoder().encodeToString(sum)));
        return Optional.of(new Body(length, Arrays.copyOf(taking.beginning, taking.kept), sum)).filter(_ -> right);
    }

    private long chunk() throws IOException {
        return Long.parseLong(line(in).split(";", 2)[0], 16);
    }

    private static final class BodyReader {
        private final InputStream in;
        private final Checksum sum;
        private final byte[] piece = new byte[PIECE];
        private final byte[] beginning;
        private int kept;
        private long length;

        /**
         * @param sum the CRC-32C if it comes with one; otherwise the CRC-32, which SDKs send where they are asked for
         *     nothing
         */
        BodyReader(InputStream in, int beginning, Checksum sum) {
            this.in = in;
            this.beginning = new byte[beginning];
            this.sum = sum;
        }

        byte[] sum() {
            return ByteBuffer.allocate(Integer.BYTES).putInt((int) sum.getValue()).array();
        }

        void read(long bytes) throws IOException {
            for (long left = bytes; left > 0;) {
                int count = in.read(piece, 0, (int) Math.min(piece.length, left));
                if (count < 0) {
                    throw new EOFException("the client went away in the middle of a body");
                }
                sum.update(piece, 0, count);
                int more = Math.min(count, beginning.length - kept);
                System.arraycopy(piece, 0, beginning, kept, more);
                kept += more;
                length += count;
                left -= count;
            }
        }
    }
}
