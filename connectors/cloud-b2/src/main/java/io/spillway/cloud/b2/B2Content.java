package io.spillway.cloud.b2;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import com.backblaze.b2.client.contentHandlers.B2ContentSink;
import com.backblaze.b2.client.contentSources.B2Headers;
import com.backblaze.b2.client.exceptions.B2Exception;
import io.spillway.cloud.api.AnswerBody;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;

/**
 * A download's response body. The SDK closes the stream when its sink returns, so the sink blocks on a virtual thread
 * until the reader is done.
 */
final class B2Content implements CloudContent {
    private static final String LENGTH_PATTERN = "[0-9]{1,15}";

    private final String operation;
    private final Sink sink;
    private final B2Headers headers;
    private final AnswerBody body;

    /** A download by the SDK. */
    interface Download {
        void into(B2ContentSink sink) throws B2Exception;
    }

    private B2Content(String operation, Sink sink, B2Headers headers, AnswerBody body) {
        this.operation = operation;
        this.sink = sink;
        this.headers = headers;
        this.body = body;
    }

    /** Begins a download and returns when its headers are there. */
    static B2Content open(String operation, Download download) throws CloudException {
        Sink sink = new Sink();
        Thread.ofVirtual().name("b2-download").start(() -> sink.run(download));
        try {
            StartedResponse begun = sink.begun.get();
            String length = begun.headers().getValueOrNull(B2Headers.CONTENT_LENGTH);
            if (length == null || !length.matches(LENGTH_PATTERN)) {
                sink.end.complete(CloseReason.CUT);
                throw new CloudException.Unavailable(operation + ": the response does not state its length",
                        B2Exceptions.RETRY_AFTER);
            }
            return new B2Content(operation, sink, begun.headers(),
                    new AnswerBody(operation, begun.body(), Long.parseLong(length)));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof B2Exception fault) {
                throw B2Exceptions.translate(operation, B2Exceptions.Effect.NONE, fault);
            }
            throw new IllegalStateException(operation, e.getCause());
        } catch (InterruptedException e) {
            sink.end.complete(CloseReason.CUT);
            Thread.currentThread().interrupt();
            throw new CloudException.Unavailable(operation + ": interrupted", Duration.ZERO, e);
        }
    }

    B2Headers headers() {
        return headers;
    }

    @Override
    public long length() {
        return body.length();
    }

    @Override
    public int read(ByteBuffer target) throws CloudException {
        try {
            return body.read(target);
        } catch (IOException e) {
            throw new CloudException.Unavailable(
                    operation + ", cut off " + body.left() + " bytes before the end: " + e.getMessage(),
                    B2Exceptions.RETRY_AFTER, e);
        }
    }

    /** Drops the connection instead of draining unread bytes. */
    @Override
    public void close() {
        sink.end.complete(body.left() == 0 ? CloseReason.REACHED : CloseReason.CUT);
    }

    private enum CloseReason {
        REACHED, CUT
    }

    private record StartedResponse(B2Headers headers, InputStream body) {}

    private static final class Sink implements B2ContentSink {
        private final CompletableFuture<StartedResponse> begun = new CompletableFuture<>();
        private final CompletableFuture<CloseReason> end = new CompletableFuture<>();

        private void run(Download download) {
            try {
                download.into(this);
            } catch (B2Exception | RuntimeException | Error e) {
                // This has no effect once the body has started, when the reader has already seen the error or closed.
                begun.completeExceptionally(e);
            }
        }

        @Override
        public void readContent(B2Headers headers, InputStream body) throws IOException {
            if (!begun.complete(new StartedResponse(headers, body))) {
                throw new TransferAbortedException("a body that has begun is not begun again");
            }
            if (end.join() == CloseReason.CUT) {
                throw new TransferAbortedException("the reader has left");
            }
        }
    }
}
