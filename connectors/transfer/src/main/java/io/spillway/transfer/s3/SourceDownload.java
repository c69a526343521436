package io.spillway.transfer.s3;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.spillway.line.BulkInput;
import io.spillway.line.Lane;
import io.spillway.line.ParallelRead;
import io.spillway.line.ReadAheadWindow;
import io.spillway.line.TransferMemory;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Downloads a version: a large one in concurrent ranges, others in one request. A broken or stalled download resumes at
 * its offset.
 */
final class SourceDownload implements AutoCloseable {
    /** Smaller objects saturate the network through concurrency alone, and so skip the HEAD. */
    private static final long RANGES_ABOVE = 2L * ReadAheadWindow.MAX_RANGE;
    /** The limit on consecutive attempts without progress. */
    private static final int MAX_ATTEMPTS = 3;
    private static final Executor STALL_CHECK_EXECUTOR = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS,
            Thread::startVirtualThread);

    private final S3Source source;
    private final SourceVersion version;
    private final SourceHeaders headers;
    private Optional<Lane.Slot> slot = Optional.empty();
    private volatile InputStream stream;
    private volatile boolean waiting;
    private volatile boolean closed;
    private long offset;

    SourceDownload(S3Source source, SourceVersion version) throws TransferException, ObjectFailure {
        this.source = source;
        this.version = version;
        Optional<SourceHeaders> ofRanges = headForRanges(source, version);
        if (ofRanges.isPresent()) {
            headers = ofRanges.get();
            stream = new ParallelRead(source.limiter().downloads(), TransferMemory.NODE, this::range, 0,
                    version.size());
            return;
        }
        Lane.Slot admitted = source.limiter().admit(version.size());
        try {
            ResponseInputStream<GetObjectResponse> answer = source.limiter().send(admitted, () -> source.get(version));
            headers = new SourceHeaders(answer.response().sdkHttpResponse());
            stream = new ResponseBody(answer, version.size());
        } catch (TransferException | ObjectFailure | RuntimeException e) {
            admitted.close();
            throw e;
        }
        slot = Optional.of(admitted);
        abortIfStalled(admitted);
    }

    /**
     * Starts a second download in the first one's slot. Waiting for another slot while holding a write buffer could
     * deadlock.
     */
    SourceDownload(SourceDownload first) throws TransferException, ObjectFailure {
        source = first.source;
        version = first.version;
        headers = first.headers;
        stream = requireSameEtag(source.get(version), version.size());
    }

    /** Without an ETag, nothing would show that ranges belong to the same bytes. */
    private static Optional<SourceHeaders> headForRanges(S3Source source, SourceVersion version)
            throws TransferException {
        if (version.size() <= RANGES_ABOVE || version.etag().isEmpty() || source.ignoresRanges()) {
            return Optional.empty();
        }
        try {
            return Optional.of(source.headWithChecksums(version))
                    .filter(head -> head.length() == version.size() && head.etag().equals(version.etag()));
        } catch (ObjectFailure _) {
            // Unlike a HEAD, the GET tells the reason.
            return Optional.empty();
        }
    }

    private void abortIfStalled(Lane.Slot request) {
        STALL_CHECK_EXECUTOR.execute(() -> {
            if (waiting && !source.ignoresRanges() && stream instanceof ResponseBody answer
                    && request.repeatAsStraggler()) {
                answer.body.abort();
            } else if (!closed) {
                abortIfStalled(request);
            }
        });
    }

    SourceHeaders headers() {
        return headers;
    }

    /** Reads at least one byte, or returns -1 at the end. */
    int read(byte[] target, int length) throws TransferException, ObjectFailure {
        String trouble = "";
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                if (attempt > 0) {
                    resume();
                }
                waiting = true;
                int read = stream.read(target, 0, length);
                offset += Math.max(0, read);
                if (offset >= version.size()) {
                    slot.ifPresent(Lane.Slot::succeeded);
                }
                if (read >= 0 || offset >= version.size()) {
                    return read;
                }
                trouble = "the response ended early";
            } catch (SourceBody.Failed e) {
                throw e.unwrap();
            } catch (IOException e) {
                if (offset >= version.size()) {
                    return -1;
                }
                trouble = String.valueOf(e.getMessage());
            } finally {
                waiting = false;
            }
        }
        throw new ObjectFailure(Kind.UNREADABLE, "the download breaks off at byte " + offset + ": " + trouble);
    }

    private void resume() throws TransferException, ObjectFailure, IOException {
        stream.close();
        Optional<ResponseInputStream<GetObjectResponse>> rest = source.get(version, offset, version.size() - offset);
        if (rest.isPresent()) {
            stream = requireSameEtag(rest.get(), version.size() - offset);
        } else {
            stream = requireSameEtag(source.get(version), version.size());
            stream.skipNBytes(offset);
        }
    }

    private InputStream range(long from, long length) throws IOException {
        try {
            return requireSameEtag(source.get(version, from, length)
                    .orElseThrow(() -> new IOException("the source does not serve ranges")), length);
        } catch (TransferException | ObjectFailure e) {
            throw new SourceBody.Failed(e);
        }
    }

    /** A service may ignore If-Match, and not every ETag can be verified at the end. */
    private ResponseBody requireSameEtag(ResponseInputStream<GetObjectResponse> answer, long length)
            throws ObjectFailure {
        if (!S3Source.unquoted(answer.response().eTag()).equals(headers.etag())) {
            answer.abort();
            throw new ObjectFailure(Kind.UNSTABLE, "it was replaced during the download");
        }
        return new ResponseBody(answer, length);
    }

    /** A response body that reuses its connection if fully read, and otherwise aborts it. */
    private static final class ResponseBody extends BulkInput {
        private final ResponseInputStream<GetObjectResponse> body;
        private long left;

        ResponseBody(ResponseInputStream<GetObjectResponse> body, long length) {
            this.body = body;
            this.left = length;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            try {
                int read = body.read(target, offset, length);
                left -= Math.max(0, read);
                return read;
            } catch (SdkException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public void close() throws IOException {
            try {
                if (left == 0) {
                    // The end of the stream returns the connection to the pool.
                    int _ = read();
                }
            } finally {
                body.abort();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        slot.ifPresent(Lane.Slot::close);
        try {
            stream.close();
        } catch (IOException _) {
            // No byte is wanted from this request any more.
        }
    }
}
