package io.spillway.cloud.s3;

import java.time.Duration;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;

/**
 * Gives CompleteMultipartUpload a longer read timeout. Unlike AWS, some services are silent while they assemble an
 * object, and a retry that overlaps the first request can destroy it. The SDK sets that timeout per client, so
 * completions get a second one.
 */
final class CompletionAwaitingClient implements SdkHttpClient {
    private static final int TIMEOUT_FACTOR = 20;

    private final Function<Duration, SdkHttpClient> withReadTimeout;
    private final Duration readTimeout;
    private final SdkHttpClient defaultClient;
    private @Nullable SdkHttpClient completionClient;
    private boolean closed;

    CompletionAwaitingClient(Function<Duration, SdkHttpClient> withReadTimeout, Duration readTimeout) {
        this.withReadTimeout = withReadTimeout;
        this.readTimeout = readTimeout;
        this.defaultClient = withReadTimeout.apply(readTimeout);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        boolean completes = request.httpRequest().method() == SdkHttpMethod.POST
                && request.httpRequest().firstMatchingRawQueryParameter("uploadId").isPresent();
        return (completes ? clientForCompletions() : defaultClient).prepareRequest(request);
    }

    private synchronized SdkHttpClient clientForCompletions() {
        if (closed) {
            return defaultClient;
        }
        if (completionClient == null) {
            completionClient = withReadTimeout.apply(readTimeout.multipliedBy(TIMEOUT_FACTOR));
        }
        return completionClient;
    }

    @Override
    public String clientName() {
        return defaultClient.clientName();
    }

    @Override
    public synchronized void close() {
        closed = true;
        defaultClient.close();
        if (completionClient != null) {
            completionClient.close();
        }
    }
}
