package io.spillway.cloud.s3;

import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignRequest;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.IdentityProviders;

/**
 * A SigV4 signer that skips the payload on request. Over plain HTTP the SDK always hashes the payload, even if it has
 * authenticated encryption, so such requests are presented to its signer as HTTPS.
 */
final class UnsignedPayloadSigner implements AwsV4AuthScheme, AwsV4HttpSigner {
    private static final String HEADER = "x-amz-content-sha256";
    private static final String UNSIGNED = "UNSIGNED-PAYLOAD";
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private final AwsV4AuthScheme scheme = AwsV4AuthScheme.create();

    private final S3Dialect dialect;

    UnsignedPayloadSigner(S3Dialect dialect) {
        this.dialect = dialect;
    }

    /** Marks a request as UNSIGNED-PAYLOAD. */
    static void markUnsigned(AwsRequestOverrideConfiguration.Builder request) {
        request.putHeader(HEADER, UNSIGNED);
    }

    @Override
    public String schemeId() {
        return scheme.schemeId();
    }

    @Override
    public IdentityProvider<AwsCredentialsIdentity> identityProvider(IdentityProviders providers) {
        return scheme.identityProvider(providers);
    }

    @Override
    public AwsV4HttpSigner signer() {
        return this;
    }

    @Override
    public SignedRequest sign(SignRequest<? extends AwsCredentialsIdentity> request) {
        if (dialect.has(S3Dialect.Deviation.NO_CHECKSUMS) && request.hasProperty(CHECKSUM_ALGORITHM)) {
            return signWithoutChecksum(request);
        }
        boolean asked = request.request().firstMatchingHeader(HEADER).filter(UNSIGNED::equals).isPresent();
        return asked && request.payload().isPresent()
                ? signWithoutPayload(request, request.request(), request.payload().get())
                : scheme.signer().sign(request);
    }

    /**
     * The SDK insists on a CRC-32 for some operations. A service without checksums may refuse its header, and has
     * Content-MD5.
     */
    private <T extends AwsCredentialsIdentity> SignedRequest signWithoutChecksum(SignRequest<T> request) {
        return scheme.signer().sign(request.toBuilder().putProperty(CHECKSUM_ALGORITHM, null)
                .request(request.request().toBuilder().removeHeader("x-amz-sdk-checksum-algorithm").build()).build());
    }

    private <T extends AwsCredentialsIdentity> SignedRequest signWithoutPayload(SignRequest<T> request,
            SdkHttpRequest sent,
            ContentStreamProvider body) {
        // The signed Host header includes the port unless it is the protocol's default.
        int port = sent.protocol().equals("http") && sent.port() == HTTP_PORT ? HTTPS_PORT : sent.port();
        SignedRequest signed = scheme.signer().sign(request.toBuilder().payload(InputStream::nullInputStream)
                .request(sent.toBuilder().protocol("https").port(port).removeHeader(HEADER).build()).build());
        boolean trailed = signed.request().firstMatchingHeader(HEADER).filter(TrailingChecksumBody.PAYLOAD_TYPE::equals)
                .isPresent();
        return SignedRequest.builder()
                .request(signed.request().toBuilder().protocol(sent.protocol()).port(sent.port()).build())
                .payload(trailed ? () -> new TrailingChecksumBody(body.newStream()) : body).build();
    }

    @Override
    public CompletableFuture<AsyncSignedRequest> signAsync(AsyncSignRequest<? extends AwsCredentialsIdentity> request) {
        return scheme.signer().signAsync(request);
    }
}
