package io.spillway.gateway.s3.body;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.gateway.s3.auth.Payload;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.checksum.ExpectedChecksums;
import io.spillway.gateway.s3.checksum.SmallChecksums;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;

/** The body of a verified request, as the store reads it. */
public final class ClientBody implements ObjectSource {
    private static final int INITIAL_BUFFER_BYTES = 8 << 10;
    /** Covers the body, its parsed form and the response, where escaping can turn one character into six. */
    private static final int HEAP_PER_BYTE = 8;

    private final BodyReader reader;
    private final Optional<AwsChunkedReader> chunked;
    private final OptionalLong length;
    private final ExpectedChecksums checksums;
    private boolean isFormUpload;

    private ClientBody(BodyReader reader, Optional<AwsChunkedReader> chunked, OptionalLong length,
            ExpectedChecksums checksums) {
        this.reader = reader;
        this.chunked = chunked;
        this.length = length;
        this.checksums = checksums;
    }

    /**
     * Unframes and checks the body as the request's signature says.
     *
     * @param raw the bytes of the HTTP body as they come
     */
    public static ClientBody open(VerifiedRequest request, BodyReader raw) throws S3Exception {
        return open(request, raw, ExpectedChecksums.of(request.head().headers()));
    }

    /** Opens a body that the request's checksum headers do not describe, and so ignores them. */
    public static ClientBody openUnchecked(VerifiedRequest request, BodyReader raw) throws S3Exception {
        return open(request, raw, ExpectedChecksums.NONE);
    }

    /** Marks this body as the file of a form upload. */
    public ClientBody inForm() {
        isFormUpload = true;
        return this;
    }

    @Override
    public boolean isForm() {
        return isFormUpload;
    }

    private static ClientBody open(VerifiedRequest request, BodyReader raw, ExpectedChecksums checksums)
            throws S3Exception {
        Headers headers = request.head().headers();
        return switch (request.payload()) {
            case Payload.Hashed hashed -> openPlain(new HashedReader(raw, hashed.sha256()), headers, checksums);
            case Payload.Unsigned _ -> openPlain(raw, headers, checksums);
            case Payload.SignedChunks _ -> openChunked(request, raw, checksums, false);
            case Payload.SignedChunksAndTrailer _,Payload.UnsignedChunksAndTrailer _ ->
                openChunked(request, raw, checksums, true);
        };
    }

    private static ClientBody openPlain(BodyReader reader, Headers headers, ExpectedChecksums checksums)
            throws S3Exception {
        requireNoTrailer(checksums);
        boolean streamed = !headers.has("content-length")
                && headers.get("transfer-encoding").orElse("").equalsIgnoreCase("chunked");
        return new ClientBody(reader, Optional.empty(),
                streamed ? OptionalLong.empty() : OptionalLong.of(parseLengthHeader(headers, "content-length")),
                checksums);
    }

    private static ClientBody openChunked(VerifiedRequest request, BodyReader raw, ExpectedChecksums checksums,
            boolean trailer) throws S3Exception {
        if (!trailer) {
            requireNoTrailer(checksums);
        }
        long length = parseLengthHeader(request.head().headers(), "x-amz-decoded-content-length");
        AwsChunkedReader reader = new AwsChunkedReader(raw, length,
                new AwsChunkedReader.Framing(request.chunks(), trailer, checksums.inTrailer()));
        return new ClientBody(reader, Optional.of(reader), OptionalLong.of(length), checksums);
    }

    private static void requireNoTrailer(ExpectedChecksums checksums) throws S3Exception {
        if (checksums.inTrailer().isPresent()) {
            throw S3Exception.invalidRequest("x-amz-trailer announces a trailer that a body of this"
                    + " x-amz-content-sha256 cannot have");
        }
    }

    private static long parseLengthHeader(Headers headers, String name) throws S3Exception {
        String text = headers.getSingleValue(name).orElseThrow(() -> new S3Exception(S3ErrorCode.MISSING_CONTENT_LENGTH,
                "You must provide the " + name + " HTTP header."));
        if (!text.matches("[0-9]{1,15}")) {
            throw S3Exception.invalidArgument(name, text, name + " is not a number of bytes");
        }
        long length = Long.parseLong(text);
        if (length > ObjectWriter.MAX_PUT_BYTES) {
            throw new S3Exception(S3ErrorCode.ENTITY_TOO_LARGE,
                    "Your proposed upload exceeds the maximum allowed size").withDetail("ProposedSize", text)
                    .withDetail("MaxSizeAllowed", Long.toString(ObjectWriter.MAX_PUT_BYTES));
        }
        return length;
    }

    @Override
    public boolean hasChecksum() {
        return !checksums.values().isEmpty() || checksums.inTrailer().isPresent();
    }

    /**
     * Reads a body that is not for the store into memory, and verifies its checksums. Memory grows with the bytes
     * received, not the declared length.
     *
     * @param heap on return, reserves enough for the body, its parsed form and the response
     */
    public byte[] readSmall(int limit, HeapBudget.Share heap) throws S3Exception, IOException {
        requireAtMost(length.orElse(0), limit);
        // One byte more than announced, so that the end is always read and its checks run.
        int maxBytes = (int) length.orElse(limit) + 1;
        ByteBuffer bytes = ByteBuffer.allocate(Math.min(maxBytes, INITIAL_BUFFER_BYTES));
        boolean more = true;
        while (more && bytes.position() < maxBytes) {
            if (!bytes.hasRemaining()) {
                int larger = Math.min(maxBytes, 2 * bytes.capacity());
                heap.reserve(bytes.capacity() + larger);
                bytes = ByteBuffer.allocate(larger).put(bytes.flip());
            }
            more = read(bytes) >= 0;
        }
        long received = bytes.position();
        requireAtMost(received, limit);
        if (received != length.orElse(received)) {
            throw new S3Exception(S3ErrorCode.INCOMPLETE_BODY,
                    "You did not provide the number of bytes specified by the Content-Length HTTP header");
        }
        heap.reserve(received * HEAP_PER_BYTE);
        byte[] body = Arrays.copyOf(bytes.array(), (int) received);
        SmallChecksums.verify(body, expectedChecksums());
        return body;
    }

    private static void requireAtMost(long bytes, int limit) throws S3Exception {
        if (bytes > limit) {
            throw new S3Exception(S3ErrorCode.MAX_MESSAGE_LENGTH_EXCEEDED, "Your request was too big.")
                    .withDetail("MaxMessageLengthBytes", Integer.toString(limit));
        }
    }

    @Override
    public Optional<ChecksumAlgorithm> announcedAlgorithm() {
        return checksums.additional();
    }

    @Override
    public OptionalLong length() {
        return length;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return reader.read(target);
    }

    @Override
    public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
        Map<ChecksumAlgorithm, byte[]> expected = new EnumMap<>(ChecksumAlgorithm.class);
        expected.putAll(checksums.values());
        chunked.flatMap(AwsChunkedReader::trailer)
                .ifPresent(
                        value -> expected.merge(checksums.inTrailer().orElseThrow(), value,
                                ExpectedChecksums::mergeMd5));
        return expected;
    }

    /** Reads a body with a signed SHA-256, and fails at the end if the hash differs. */
    static final class HashedReader implements BodyReader {
        private final BodyReader raw;
        private final byte[] expected;
        private final MessageDigest digest = Digests.sha256();
        private boolean verified;

        HashedReader(BodyReader raw, byte[] expected) {
            this.raw = raw;
            this.expected = expected;
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            if (verified) {
                return -1;
            }
            int start = target.position();
            int count = raw.read(target);
            if (count > 0) {
                digest.update(target.duplicate().flip().position(start));
            } else if (!MessageDigest.isEqual(digest.digest(), expected)) {
                throw new BodyException(S3ErrorCode.X_AMZ_CONTENT_SHA256_MISMATCH,
                        "The provided 'x-amz-content-sha256' header does not match what was computed.");
            } else {
                verified = true;
            }
            return count;
        }
    }
}
