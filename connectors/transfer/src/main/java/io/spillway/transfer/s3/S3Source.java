package io.spillway.transfer.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.cluster.api.object.Tags;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Route.FromS3;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;
import io.spillway.transfer.s3.VersionPages.Api;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The bucket that an import reads. The SDK retries each request; what still fails is classified by {@link S3Failures}.
 */
public final class S3Source implements AutoCloseable {
    /** The names in a credentials file of AWS. */
    public static final String ACCESS_KEY = "aws_access_key_id";
    public static final String SECRET_KEY = "aws_secret_access_key";
    public static final String SESSION_TOKEN = "aws_session_token";

    /** Stands for the credentials of a public source, so that credentials that were lost are not mistaken for none. */
    public static final Map<String, String> ANONYMOUS = Map.of("anonymous", "true");

    /** The connection pool covers two full lanes, the ranges that readers wait for, and the listing. */
    private static final int MAX_CONNECTIONS = 2 * SourceRequestLimiter.MAX_REQUESTS + 16;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_PARTS = 10_000;

    private final FromS3 location;
    private final S3Client client;
    private final SdkHttpClient connections;
    private final DirectRequests direct;
    private final SourceRequestLimiter limiter;
    /** Bounds the threads of {@link #partSizes}, over all objects. */
    private final Semaphore partRequests = new Semaphore(SourceRequestLimiter.MAX_REQUESTS, true);
    private final Throttle throttle;
    private final boolean anonymous;
    private volatile boolean ignoresRanges;
    /**
     * Whether If-Match has failed for the right ETag. SeaweedFS compares it with the current version, whichever is
     * asked for.
     */
    private volatile boolean misjudgesConditions;
    private volatile boolean refusesTags;
    private final ObjectRetries retries = new ObjectRetries(this);

    /** The client ignores the profile files of the appliance's user: the request alone says what is read. */
    public S3Source(FromS3 location, Map<String, String> credentials, Throttle throttle)
            throws TransferException.Refused {
        this.location = location;
        this.throttle = throttle;
        anonymous = credentials.equals(ANONYMOUS);
        String accessKey = credentials.getOrDefault(ACCESS_KEY, "");
        String secretKey = credentials.getOrDefault(SECRET_KEY, "");
        String token = credentials.getOrDefault(SESSION_TOKEN, "");
        if (!anonymous && (accessKey.isBlank() || secretKey.isBlank())) {
            throw new TransferException.Refused("the import lacks " + (accessKey.isBlank() ? ACCESS_KEY : SECRET_KEY)
                    + "; repeat it with --credentials FILE, or with no credentials for a public bucket");
        }
        Apache5HttpClient.Builder http = Apache5HttpClient.builder().maxConnections(MAX_CONNECTIONS)
                .connectionTimeout(CONNECT_TIMEOUT).socketTimeout(READ_TIMEOUT);
        if (location.authorities().isPresent()) {
            TrustManager[] trusted = trust(location.authorities().get());
            http.tlsTrustManagersProvider(() -> trusted);
        } else if (Network.DEFAULT.addsAuthorities()) {
            http.tlsTrustManagersProvider(Network.DEFAULT::trustManagers);
        }
        proxy(location.endpoint().orElseGet(() -> URI.create("https://s3.amazonaws.com")))
                .ifPresent(http::proxyConfiguration);
        connections = http.build();
        direct = new DirectRequests(connections, accessKey, secretKey, token);
        S3ClientBuilder builder = S3Client.builder().region(Region.of(location.region())).httpClient(connections)
                .credentialsProvider(anonymous
                        ? AnonymousCredentialsProvider.create()
                        : StaticCredentialsProvider.create(token.isBlank()
                                ? AwsBasicCredentials.create(accessKey, secretKey)
                                : AwsSessionCredentials.create(accessKey, secretKey, token)))
                .overrideConfiguration(override -> override
                        .defaultProfileFile(ProfileFile.builder().type(ProfileFile.Type.CONFIGURATION)
                                .content(InputStream.nullInputStream()).build())
                        .defaultProfileName("none").addExecutionInterceptor(new VersionPages.OrderRecorder())
                        .addExecutionInterceptor(new SourceRequestLimiter.ThrottlingObserver())
                        .addExecutionInterceptor(direct))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .forcePathStyle(location.endpoint().isPresent()).crossRegionAccessEnabled(location.endpoint()
                        .isEmpty());
        location.endpoint().ifPresent(builder::endpointOverride);
        client = builder.build();
        limiter = new SourceRequestLimiter(throttle);
    }

    /** The JVM's proxy for the source. Without one, the SDK still follows HTTP_PROXY. */
    private static Optional<ProxyConfiguration> proxy(URI source) {
        if (ProxySelector.getDefault().select(source).contains(Proxy.NO_PROXY)
                || !(Route.fromEnvironment(source) instanceof Route.Proxied proxy)) {
            return Optional.empty();
        }
        ProxyConfiguration.Builder through = ProxyConfiguration.builder().useEnvironmentVariableValues(false)
                .useSystemPropertyValues(false);
        proxy.login().ifPresent(login -> through.username(login.user()).password(login.password()));
        return Optional.of(through.endpoint(URI.create(proxy.toString())).build());
    }

    private static TrustManager[] trust(String pem) throws TransferException.Refused {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)))) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            if (store.size() == 0) {
                throw new CertificateException("it is empty");
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new TransferException.Refused("--source-ca is not a PEM file of certificates: " + e.getMessage());
        }
    }

    SourceRequestLimiter limiter() {
        return limiter;
    }

    /** Whether the service has answered a ranged request with other bytes. */
    boolean ignoresRanges() {
        return ignoresRanges;
    }

    FromS3 location() {
        return location;
    }

    S3Client client() {
        return client;
    }

    Throttle throttle() {
        return throttle;
    }

    String server() {
        return direct.server();
    }

    /** @param permission that the failed call needs */
    TransferException failure(SdkException e, String permission) {
        TransferException failure = S3Failures.ofJob(e, location.bucket(), permission);
        return anonymous && failure instanceof TransferException.Refused
                ? new TransferException.Refused(failure.getMessage()
                        + ". No key was given: unless the bucket is public, add --credentials FILE")
                : failure;
    }

    VersionPages list(boolean versioned, String afterKey) {
        return new VersionPages(this, versioned ? List.of(Api.VERSIONS) : List.of(Api.OBJECTS_V2, Api.OBJECTS_V1),
                location.prefix(), afterKey, VersionPages.FULL_PAGE);
    }

    /** Fetches a version's metadata. */
    SourceHeaders head(SourceVersion version) throws TransferException, ObjectFailure {
        return limiter.sendMetadataRequest(() -> call(() -> head(version, null)));
    }

    /** The headers of a version, with the checksums that ranged answers lack. */
    SourceHeaders headWithChecksums(SourceVersion version) throws TransferException, ObjectFailure {
        return new SourceHeaders(limiter
                .sendMetadataRequest(() -> call(() -> client.headObject(request -> request.bucket(location.bucket())
                        .key(version.key()).versionId(version.id().orElse(null))
                        .checksumMode("ENABLED"))))
                .sdkHttpResponse());
    }

    private SourceHeaders head(SourceVersion version, @Nullable Integer part) {
        return direct.head(version, part == null ? Map.of() : Map.of("partNumber", part.toString()))
                .orElseGet(() -> new SourceHeaders(client.headObject(request -> request.bucket(location.bucket())
                        .key(version.key()).versionId(version.id().orElse(null)).partNumber(part)).sdkHttpResponse()));
    }

    /** Fetches a version's tags; returns empty if the access key may not read them. */
    Optional<Tags> tags(SourceVersion version) throws TransferException, ObjectFailure {
        return limiter.sendMetadataRequest(() -> call(
                () -> (refusesTags ? Optional.<Tags>empty() : direct.tags(version)).or(() -> readTags(version))));
    }

    /** Returns the readable tags, with a request only if the headers do not rule tags out. */
    Tags tags(SourceVersion version, SourceHeaders headers) throws TransferException, ObjectFailure {
        return countsTags() && headers.showsNoTags() ? Tags.NONE : tags(version).orElse(Tags.NONE);
    }

    /**
     * Whether an answer without a count of tags proves that there are none. AWS also omits the count for each object
     * whose tags the key may not read, and many services never send it.
     */
    boolean countsTags() {
        return server().equals("MinIO") && !refusesTags;
    }

    private Optional<Tags> readTags(SourceVersion version) {
        Map<String, String> tags = new TreeMap<>();
        try {
            client.getObjectTagging(request -> request.bucket(location.bucket()).key(version.key())
                    .versionId(version.id().orElse(null))).tagSet()
                    .forEach(tag -> tags.put(tag.key(), Objects.requireNonNullElse(tag.value(), "")));
            return Optional.of(new Tags(tags));
        } catch (SdkException e) {
            if (!S3Failures.isDenied(e) && !S3Failures.isUnsupported(e) && !S3Failures.code(e).equals("NoSuchTagSet")) {
                throw e;
            }
            refusesTags = true;
            return S3Failures.isDenied(e) ? Optional.empty() : Optional.of(Tags.NONE);
        }
    }

    /** Whether a request for tags has been refused, so that a missing count of tags proves nothing. */
    boolean refusesTags() {
        return refusesTags;
    }

    /** The sizes of a multipart object's parts; empty for another object, and if the source does not tell them. */
    List<Long> partSizes(SourceVersion version) throws TransferException, ObjectFailure {
        int parts = version.parts();
        if (parts == 1) {
            return List.of(version.size());
        }
        if (parts == 0 || parts > MAX_PARTS) {
            return List.of();
        }
        List<SourceRequestLimiter.Request<Long>> answers = new ArrayList<>();
        AtomicLong sum = new AtomicLong();
        AtomicBoolean futile = new AtomicBoolean();
        for (int part = 1; part <= parts && !futile.get(); part++) {
            int number = part;
            partRequests.acquireUninterruptibly();
            answers.add(limiter.sendInBackground(() -> {
                long size = -1;
                try {
                    size = limiter.sendMetadataRequest(() -> partSize(version, number));
                    return size;
                } finally {
                    // A service that ignores the part number answers with the whole size each time.
                    if (size < 0 || sum.addAndGet(size) > version.size()) {
                        futile.set(true);
                    }
                    partRequests.release();
                }
            }));
        }
        List<Long> sizes = new ArrayList<>();
        for (SourceRequestLimiter.Request<Long> answer : answers) {
            sizes.add(answer.send());
        }
        return !futile.get() && sum.get() == version.size() ? sizes : List.of();
    }

    /** Returns a part's size, or a negative number if the source does not report it. */
    private long partSize(SourceVersion version, int part) throws TransferException, ObjectFailure {
        try {
            long size = retries.send(() -> head(version, part)).length();
            if (size != version.size()) {
                return size;
            }
            // SeaweedFS heeds the part number only in a GET.
            ResponseInputStream<GetObjectResponse> answer = retries
                    .send(() -> client.getObject(request -> request.bucket(location.bucket())
                            .key(version.key()).versionId(version.id().orElse(null)).partNumber(part)));
            answer.abort();
            return new SourceHeaders(answer.response().sdkHttpResponse()).length();
        } catch (SdkException e) {
            if (!S3Failures.isUnsupported(e) && S3Failures.status(e) != 400 && S3Failures.status(e) != 416) {
                throw S3Failures.ofObject(e);
            }
            return -1;
        }
    }

    /** Opens the version that was listed. */
    ResponseInputStream<GetObjectResponse> get(SourceVersion version) throws TransferException, ObjectFailure {
        // As a plain header, so that the store verifies the checksum and the SDK does not compute it a second time.
        try {
            return get(version, "x-amz-checksum-mode", "ENABLED");
        } catch (SdkException e) {
            throw S3Failures.ofObject(e);
        }
    }

    private ResponseInputStream<GetObjectResponse> get(SourceVersion version, String header, String value)
            throws TransferException, ObjectFailure {
        if (!misjudgesConditions && !version.etag().isEmpty()) {
            try {
                return retries.send(() -> direct.get(version, header, value)
                        .orElseGet(() -> client.getObject(
                                request(version, header, value).ifMatch('"' + version.etag() + '"').build())));
            } catch (SdkException e) {
                if (S3Failures.status(e) != 412 && !S3Failures.isUnsupported(e)) {
                    throw e;
                }
            }
        }
        ResponseInputStream<GetObjectResponse> answer = retries
                .send(() -> client.getObject(request(version, header, value).build()));
        if (!version.matchesEtag(unquoted(answer.response().eTag()))) {
            answer.abort();
            throw new ObjectFailure(Kind.UNSTABLE, "it has another ETag than in the listing");
        }
        if (!version.etag().isEmpty()) {
            misjudgesConditions = true;
        }
        return answer;
    }

    GetObjectRequest.Builder request(SourceVersion version, String header, String value) {
        return GetObjectRequest.builder().bucket(location.bucket()).key(version.key()).versionId(version.id()
                .orElse(null))
                .overrideConfiguration(override -> override.putHeader(header, value));
    }

    /** Opens a range of the version that was listed; empty if the service does not serve ranges. */
    Optional<ResponseInputStream<GetObjectResponse>> get(SourceVersion version, long offset, long length)
            throws TransferException, ObjectFailure {
        if (ignoresRanges) {
            return Optional.empty();
        }
        String range = offset + "-" + (offset + length - 1);
        try {
            ResponseInputStream<GetObjectResponse> answer = get(version, "range", "bytes=" + range);
            if (String.valueOf(answer.response().contentRange()).startsWith("bytes " + range + "/")) {
                return Optional.of(answer);
            }
            answer.abort();
        } catch (SdkException e) {
            if (!S3Failures.isUnsupported(e)) {
                throw S3Failures.ofObject(e);
            }
        }
        ignoresRanges = true;
        return Optional.empty();
    }

    /** Sends a request for one object, and repeats it while the failure may be temporary. */
    <T> T call(Supplier<T> call) throws TransferException, ObjectFailure {
        try {
            return retries.send(call);
        } catch (SdkException e) {
            throw S3Failures.ofObject(e);
        }
    }

    ObjectRetries retries() {
        return retries;
    }

    static String unquoted(@Nullable String etag) {
        return etag == null ? "" : etag.replace("\"", "");
    }

    @Override
    public void close() {
        limiter.close();
        client.close();
        connections.close();
    }
}
