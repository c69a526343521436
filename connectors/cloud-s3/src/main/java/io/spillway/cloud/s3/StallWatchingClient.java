package io.spillway.cloud.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Function;

import io.spillway.line.Lane;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Aborts a request whose body the service stops taking, or that straggles; the SDK then repeats it. A socket's timeout
 * bounds reads only, and a timeout for the whole request would cut off a slow line that makes progress. The HTTP client
 * reads the body in small pieces, so the time between two reads is the time that one write took.
 */
record StallWatchingClient(SdkHttpClient client, Duration idleTimeout) implements SdkHttpClient {
    private static final int POLLS_PER_TIMEOUT = 60;

    /** The SDK closes an HTTP client only if it has built it. */
    record Factory(Function<Duration, SdkHttpClient.Builder<?>> withReadTimeout,
            Duration idleTimeout) implements SdkHttpClient.Builder<Factory> {
        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            return new CompletionAwaitingClient(
                    timeout -> new StallWatchingClient(withReadTimeout.apply(timeout).buildWithDefaults(defaults),
                            timeout),
                    idleTimeout);
        }
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return request.contentStreamProvider().<ExecutableHttpRequest>map(body -> new WatchedRequest(request, body))
                .orElseGet(() -> client.prepareRequest(request));
    }

    @Override
    public String clientName() {
        return client.clientName();
    }

    @Override
    public void close() {
        client.close();
    }

    private final class WatchedRequest implements ExecutableHttpRequest {
        private final ExecutableHttpRequest request;
        /** False before the first read, and during each: a source that keeps a rate limit is no stall. */
        private volatile boolean writing;
        private volatile long writingSince;
        private volatile boolean stalled;
        private volatile boolean straggled;
        private final Optional<Lane.Slot> slot;

        private WatchedRequest(HttpExecuteRequest unwatched, ContentStreamProvider body) {
            // Any other request could leave a second version if it were repeated.
            boolean repeatable = unwatched.httpRequest().firstMatchingRawQueryParameter("partNumber").isPresent()
                    || unwatched.httpRequest().method() == SdkHttpMethod.PUT
                            && unwatched.httpRequest().firstMatchingHeader("If-None-Match").isPresent()
                            && unwatched.httpRequest().encodedPath().endsWith(".pack");
            this.slot = Lane.currentSlot().filter(_ -> repeatable);
            this.request = client.prepareRequest(HttpExecuteRequest.builder().request(unwatched.httpRequest())
                    .metricCollector(unwatched.metricCollector().orElse(null))
                    .contentStreamProvider(() -> new Body(body.newStream())).build());
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            Thread watch = Thread.ofVirtual().name("s3-upload-watch").start(this::watch);
            try {
                return request.call();
            } catch (IOException | CancellationException e) {
                if (straggled) {
                    throw new SocketTimeoutException("the request was far slower than the others");
                }
                if (stalled) {
                    throw new SocketTimeoutException("the service was silent for " + idleTimeout.toSeconds() + " s");
                }
                throw e;
            } finally {
                watch.interrupt();
            }
        }

        private void watch() {
            try {
                while (!straggled && (!writing || System.nanoTime() - writingSince < idleTimeout.toNanos())) {
                    Thread.sleep(idleTimeout.dividedBy(POLLS_PER_TIMEOUT));
                    straggled = writing && slot.filter(Lane.Slot::repeatAsStraggler).isPresent();
                }
                stalled = true;
                request.abort();
            } catch (InterruptedException _) {
                // The answer has begun, or the request has failed.
            }
        }

        @Override
        public void abort() {
            request.abort();
        }

        private final class Body extends FilterInputStream {
            private Body(InputStream in) {
                super(in);
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                writing = false;
                int read = in.read(target, offset, length);
                writingSince = System.nanoTime();
                writing = true;
                return read;
            }
        }
    }
}
