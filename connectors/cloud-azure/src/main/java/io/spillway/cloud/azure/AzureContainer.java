package io.spillway.cloud.azure;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import com.azure.core.exception.HttpResponseException;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.http.policy.AddDatePolicy;
import com.azure.core.http.policy.ExponentialBackoff;
import com.azure.core.http.policy.HttpPipelinePolicy;
import com.azure.core.http.policy.RetryPolicy;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobClient;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.network.Network;
import org.jspecify.annotations.Nullable;

/** The SDK's clients for one target, and the names of its blobs. */
final class AzureContainer {
    /** This is the first API version whose listings support startFrom. */
    private static final BlobServiceVersion VERSION = BlobServiceVersion.V2026_02_06;
    private static final int RETRIES = 3;

    private final AzureTarget target;
    private final BlobContainerClient client;

    AzureContainer(AzureTarget target, HttpClient http, HttpPipelinePolicy authentication) {
        this.target = target;
        var backoff = new ExponentialBackoff(RETRIES, Duration.ofMillis(200), Duration.ofSeconds(5)) {
            @Override
            public boolean shouldRetryException(Throwable failure) {
                return failure instanceof IOException && !Network.isUntrusted(failure);
            }
        };
        // Naming this header makes the SDK ignore Retry-After, which it would obey without a bound.
        var retry = new RetryPolicy(backoff, "x-spillway-never", ChronoUnit.MILLIS);
        client = new BlobContainerClientBuilder().endpoint(target.endpoint().toString())
                .containerName(target.container()).serviceVersion(VERSION)
                .pipeline(new HttpPipelineBuilder().httpClient(http)
                        .policies(retry, new AddDatePolicy(), authentication).build())
                .buildClient();
    }

    BlobContainerClient client() {
        return client;
    }

    String prefix() {
        return target.prefix();
    }

    BlobClient blob(CloudKey key) throws CloudException {
        if (!AzureTarget.isValidBlobName(prefix() + key)) {
            throw new CloudException.Refused(describeOperation("naming", key),
                    "Azure takes at most 254 segments, and none that ends with a dot");
        }
        return client.getBlobClient(prefix() + key);
    }

    String describeOperation(String verb, Object key) {
        return verb + " \"" + prefix() + key + "\" in container " + target.container();
    }

    /**
     * Sends a request through the SDK's pipeline. Its own methods would buffer object data, or poll until a copy has
     * ended.
     */
    HttpResponse send(HttpMethod method, String url, Map<String, String> headers, Context context) {
        var request = new HttpRequest(method, url).setHeaders(
                new HttpHeaders(headers).set(HttpHeaderName.fromString("x-ms-version"), VERSION.getVersion()));
        // The SDK would sign a missing length as "null".
        request.setHeader(HttpHeaderName.CONTENT_LENGTH, headers.getOrDefault("Content-Length", "0"));
        HttpResponse answer = client.getHttpPipeline().sendSync(request, context);
        if (answer.getStatusCode() >= 300) {
            throw new HttpResponseException(answer);
        }
        return answer;
    }

    /** What Get Account Information tells. The SKU names the redundancy, as in {@code Standard_LRS}. */
    record Account(boolean hierarchical, Optional<String> sku) {}

    /** The SDK's method for a container drops the header of the hierarchical namespace. */
    Account account() {
        try (HttpResponse answer = send(HttpMethod.GET,
                client.getBlobContainerUrl() + "?restype=account&comp=properties", Map.of(), Context.NONE)) {
            return new Account(
                    Boolean.parseBoolean(answer.getHeaderValue(HttpHeaderName.fromString("x-ms-is-hns-enabled"))),
                    Optional.ofNullable(answer.getHeaderValue(HttpHeaderName.fromString("x-ms-sku-name"))));
        }
    }

    /** ETags are quoted in headers but not in listings. */
    static String unquoted(@Nullable String etag) {
        return Objects.requireNonNullElse(etag, "").replace("\"", "");
    }

    static String quoted(String etag) {
        return '"' + etag + '"';
    }
}
