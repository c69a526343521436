package io.spillway.cloud.s3;

import java.io.InputStream;
import java.net.URI;

import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.cloud.s3.S3Dialect.Deviation;
import io.spillway.line.Lane;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.StandardRetryStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;

/**
 * Builds the SDK's client with limits on time, retries and connections. The endpoint comes only from the target,
 * because environment variables or profile files could otherwise redirect it to another bucket.
 */
final class S3Clients {
    private static final ProfileFile NO_PROFILES = ProfileFile.builder().type(ProfileFile.Type.CONFIGURATION)
            .content(InputStream.nullInputStream()).build();

    private S3Clients() {}

    static S3Client open(S3Target target, S3Settings settings, S3Access access) {
        S3Settings.Limits limits = settings.limits();
        S3Dialect dialect = settings.dialect();
        S3ClientBuilder client = S3Client.builder().region(Region.of(target.region()))
                .credentialsProvider(new SourcedCredentials(access.credentials()))
                .httpClientBuilder(new StallWatchingClient.Factory(
                        timeout -> http(limits, access.network()).socketTimeout(timeout), limits.idleTimeout()))
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(!dialect.has(Deviation.NO_TRAILERS)))
                .overrideConfiguration(override -> override.apiCallAttemptTimeout(limits.attemptTimeout())
                        .apiCallTimeout(limits.callTimeout()).defaultProfileFile(NO_PROFILES).defaultProfileName("none")
                        .addExecutionInterceptor(new SkipExpectContinue())
                        .addExecutionInterceptor(new ThrottlingReport())
                        .retryStrategy(StandardRetryStrategy.builder().maxAttempts(limits.attempts()).build()))
                // Our own checksums go with every object, and readers check blocks; other services know few others.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .putAuthScheme(new UnsignedPayloadSigner(dialect))
                // Explicit settings override the environment, so all endpoint settings are explicit.
                .endpointOverride(target.endpoint().orElseGet(() -> awsEndpoint(target.region())))
                .forcePathStyle(target.endpoint().isPresent()).fipsEnabled(false).dualstackEnabled(false);
        if (target.endpoint().isPresent()) {
            // The SDK gives DeleteObjects a CRC-32 alone, where MinIO, Dell ECS and others demand Content-MD5.
            client.addPlugin(LegacyMd5Plugin.create());
        }
        return client.build();
    }

    private static Apache5HttpClient.Builder http(S3Settings.Limits limits, Network network) {
        Apache5HttpClient.Builder http = Apache5HttpClient.builder().maxConnections(limits.connections())
                .connectionTimeout(limits.connectTimeout()).connectionAcquisitionTimeout(limits.attemptTimeout())
                .expectContinueEnabled(false);
        if (network.addsAuthorities()) {
            http.tlsTrustManagersProvider(network::trustManagers);
        }
        ProxyConfiguration.Builder explicit = ProxyConfiguration.builder().useEnvironmentVariableValues(false)
                .useSystemPropertyValues(false);
        return switch (network.route()) {
            case Route.SdkDefault _ -> http;
            case Route.Direct _ -> http.proxyConfiguration(explicit.build());
            case Route.Proxied proxy -> {
                proxy.login().ifPresent(login -> explicit.username(login.user()).password(login.password()));
                yield http.proxyConfiguration(explicit.endpoint(URI.create(proxy.toString())).build());
            }
        };
    }

    /** AWS's own address of a region, by the SDK's table. */
    private static URI awsEndpoint(String region) {
        return S3EndpointProvider.defaultProvider().resolveEndpoint(where -> where.region(Region.of(region))).join()
                .endpointUrl().toUri();
    }

    /**
     * Sends small bodies without "Expect: 100-continue". It would cost a round trip, and MinIO, when it refuses such a
     * request, drops the connection without saying so, which leaves the outcome of the next put unknown.
     */
    private static final class SkipExpectContinue implements ExecutionInterceptor {
        private static final long SMALL_BYTES = 128 << 10;

        @Override
        public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
            return context.requestBody().flatMap(RequestBody::optionalContentLength)
                    .filter(length -> length <= SMALL_BYTES)
                    .isPresent()
                            ? context.httpRequest().toBuilder().removeHeader("Expect").build()
                            : context.httpRequest();
        }
    }

    /** Reports each response status to the transfer lane, so that it also sees throttling that the SDK retries. */
    private static final class ThrottlingReport implements ExecutionInterceptor {
        @Override
        public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
            Lane.answered(context.httpResponse().statusCode());
        }
    }
}
