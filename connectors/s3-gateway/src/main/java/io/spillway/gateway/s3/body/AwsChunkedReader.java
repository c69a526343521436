package io.spillway.gateway.s3.body;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.gateway.s3.auth.ChunkSignatures;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;

/**
 * Decodes an {@code aws-chunked} body. A signed chunk is streamed, but its last bytes are returned only after its
 * signature is verified. A body that is truncated, has trailing bytes or differs from its declared length fails instead
 * of reaching end of stream.
 */
final class AwsChunkedReader implements BodyReader {
    /** S3's minimum size of every signed chunk but the last. It stops a client from costing one HMAC per byte. */
    static final int MIN_SIGNED_CHUNK = 8192;

    private final LineBuffer in;
    private final Framing framing;
    private final MessageDigest digest = Digests.sha256();
    /** Bytes of the body that have not been announced by a chunk's header yet. */
    private long unannounced;
    private long leftInChunk;
    private String signature = "";
    private boolean smallChunk;
    private boolean done;
    private Optional<byte[]> trailer = Optional.empty();

    /**
     * @param signatures the chain to verify, if chunks are signed
     * @param hasTrailer whether a trailer follows the last chunk
     */
    record Framing(Optional<ChunkSignatures> signatures, boolean hasTrailer, Optional<ChecksumAlgorithm> announced) {}

    AwsChunkedReader(BodyReader raw, long decodedLength, Framing framing) {
        this.in = new LineBuffer(raw);
        this.unannounced = decodedLength;
        this.framing = framing;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (leftInChunk == 0 && !done) {
            nextChunk();
        }
        if (done) {
            return -1;
        }
        int start = target.position();
        int count = in.readBytes(target, leftInChunk);
        leftInChunk -= count;
        if (framing.signatures().isPresent()) {
            digest.update(target.duplicate().flip().position(start));
        }
        if (leftInChunk == 0) {
            verifyChunk();
            requireEmptyLine();
        }
        return count;
    }

    /** Returns the trailer's checksum, once the whole body has been read. */
    Optional<byte[]> trailer() {
        return trailer;
    }

    private void nextChunk() throws IOException {
        String line = in.readLine();
        ChunkHeader header = framing.signatures().isPresent()
                ? ChunkHeader.parseSigned(line)
                : ChunkHeader.parseUnsigned(line);
        signature = header.signature();
        if (header.size() > unannounced) {
            throw new BodyException(S3ErrorCode.INCOMPLETE_BODY,
                    "The chunks hold more bytes than x-amz-decoded-content-length says");
        }
        if (header.size() == 0) {
            finish();
            return;
        }
        if (smallChunk) {
            throw new BodyException(S3ErrorCode.INVALID_CHUNK_SIZE, "Only the last chunk is allowed to have a size"
                    + " less than " + MIN_SIGNED_CHUNK + " bytes");
        }
        smallChunk = framing.signatures().isPresent() && header.size() < MIN_SIGNED_CHUNK;
        unannounced -= header.size();
        leftInChunk = header.size();
    }

    private void finish() throws IOException {
        if (unannounced > 0) {
            throw new BodyException(S3ErrorCode.INCOMPLETE_BODY, "The chunks hold " + unannounced
                    + " bytes less than x-amz-decoded-content-length says");
        }
        verifyChunk();
        if (framing.hasTrailer()) {
            trailer = Trailer.read(in, framing.announced(), framing.signatures());
        } else {
            requireEmptyLine();
        }
        if (!in.atEnd()) {
            throw new BodyException(S3ErrorCode.INVALID_REQUEST, "The body continues after its last chunk");
        }
        done = true;
    }

    private void verifyChunk() throws IOException {
        if (framing.signatures().isPresent()) {
            try {
                framing.signatures().get().verifyChunk(digest.digest(), signature);
            } catch (S3Exception e) {
                throw new BodyException(e);
            }
        }
    }

    private void requireEmptyLine() throws IOException {
        if (!in.readLine().isEmpty()) {
            throw new BodyException(S3ErrorCode.INCOMPLETE_BODY, "A chunk is not followed by CR LF");
        }
    }

    /** The line before a chunk. {@code signature} is empty where chunks are not signed. */
    private record ChunkHeader(long size, String signature) {
        /** Nine hex digits cover the maximum body size of 5 GiB. */
        private static final Pattern SIGNED = Pattern.compile("([0-9a-fA-F]{1,9});chunk-signature=([0-9a-f]{64})");
        private static final Pattern UNSIGNED = Pattern.compile("([0-9a-fA-F]{1,9})()");

        static ChunkHeader parseSigned(String line) throws BodyException {
            return parse(SIGNED, line);
        }

        static ChunkHeader parseUnsigned(String line) throws BodyException {
            return parse(UNSIGNED, line);
        }

        private static ChunkHeader parse(Pattern pattern, String line) throws BodyException {
            Matcher matcher = pattern.matcher(line);
            if (!matcher.matches()) {
                throw new BodyException(S3ErrorCode.INCOMPLETE_BODY,
                        "The body is not aws-chunked as x-amz-content-sha256 says: a chunk's header is malformed");
            }
            return new ChunkHeader(Long.parseLong(matcher.group(1), 16), matcher.group(2));
        }
    }
}
