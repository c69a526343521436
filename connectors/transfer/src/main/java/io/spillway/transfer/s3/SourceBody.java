package io.spillway.transfer.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.transfer.EtagDigest;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The bytes of a source version, verified against its ETag. A download that breaks off continues at its offset. */
final class SourceBody implements ObjectSource, AutoCloseable {
    /** In a row without a byte between them. */
    private static final int ATTEMPTS = 3;
    private static final int BLOCK = 64 << 10;

    private final S3Source source;
    private final SourceVersion version;
    private final SourceHeaders headers;
    private final boolean verifiable;
    private final EtagDigest digest;
    private final byte[] block;
    private ResponseInputStream<GetObjectResponse> stream;
    private long offset;
    private boolean ended;
    private boolean verified;

    /** Carries a failure through the store, which passes on an {@link IOException} unchanged. */
    static final class Failed extends IOException {
        private Failed(Exception cause) {
            super(cause);
        }

        ObjectFailure unwrap() throws TransferException {
            if (getCause() instanceof TransferException job) {
                throw job;
            }
            return getCause() instanceof ObjectFailure failure
                    ? failure
                    : new ObjectFailure(Kind.UNREADABLE, String.valueOf(getMessage()));
        }
    }

    SourceBody(S3Source source, SourceVersion version, List<Long> partSizes) throws TransferException, ObjectFailure {
        this.source = source;
        this.version = version;
        verifiable = !partSizes.isEmpty() || version.etag().matches("[0-9a-f]{32}");
        digest = new EtagDigest(partSizes);
        block = new byte[Math.clamp(version.size(), 1, BLOCK)];
        stream = source.get(version, 0);
        headers = new SourceHeaders(stream.response().sdkHttpResponse());
    }

    SourceHeaders headers() {
        return headers;
    }

    /** After the last read: whether the bytes matched the ETag. */
    boolean isVerified() {
        return verified;
    }

    @Override
    public OptionalLong length() {
        return OptionalLong.of(version.size());
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        try {
            int read = ended ? -1 : readBlock(Math.min(block.length, target.remaining()));
            if (read >= 0) {
                offset += read;
                digest.update(ByteBuffer.wrap(block, 0, read));
                target.put(block, 0, read);
            } else if (!ended) {
                ended = true;
                verified = verifiable && digest.finish().equals(version.etag());
                if (verifiable && !verified && !headers.isEncrypted()) {
                    throw new ObjectFailure(Kind.UNREADABLE, "its bytes do not match its ETag");
                }
            }
            return read;
        } catch (TransferException | ObjectFailure e) {
            throw new Failed(e);
        }
    }

    private int readBlock(int length) throws TransferException, ObjectFailure {
        String trouble = "";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (attempt > 0) {
                stream.abort();
                stream = source.get(version, offset);
                String range = String.valueOf(stream.response().contentRange());
                if (offset > 0 && !range.startsWith("bytes " + offset + "-")) {
                    break;
                }
            }
            try {
                int read = stream.read(block, 0, length);
                if (read >= 0 || offset >= version.size()) {
                    return read;
                }
                trouble = "the answer ended early";
            } catch (IOException | SdkException e) {
                if (offset >= version.size()) {
                    return -1;
                }
                trouble = String.valueOf(e.getMessage());
            }
        }
        throw new ObjectFailure(Kind.UNREADABLE, "the download breaks off at byte " + offset + ": " + trouble);
    }

    @Override
    public Map<ChecksumAlgorithm, byte[]> expected() {
        return headers.checksums();
    }

    /** A stream that was read to its end has given its connection back already; closing any other would download the rest. */
    @Override
    public void close() {
        stream.abort();
    }
}
