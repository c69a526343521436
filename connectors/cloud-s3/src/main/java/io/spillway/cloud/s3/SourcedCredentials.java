package io.spillway.cloud.s3;

import io.spillway.cloud.s3.S3Access.CredentialSource;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The SDK's provider for a {@link CredentialSource}. Its failures are marked, so that they are not taken for those of
 * the bucket.
 */
final class SourcedCredentials implements AwsCredentialsProvider, SdkAutoCloseable {
    private final CredentialSource source;
    private @Nullable AwsCredentialsProvider provider;

    /** No credentials could be had, so no request was sent. */
    static final class UnavailableException extends SdkClientException {
        private UnavailableException(RuntimeException cause) {
            super(SdkClientException.builder().message(cause.getMessage()).cause(cause));
        }
    }

    SourcedCredentials(CredentialSource source) {
        this.source = source;
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return provider().resolveCredentials();
        } catch (RuntimeException e) {
            // A provider never looks again for a file that was missing when it was made.
            close();
            throw new UnavailableException(e);
        }
    }

    /**
     * Made at the first request, since it reads files that may be wrong. Those files are read again when they change.
     */
    private synchronized AwsCredentialsProvider provider() {
        if (provider == null) {
            provider = switch (source) {
                case CredentialSource.Keys keys -> () -> ofSdk(keys.current().get());
                case CredentialSource.Chain _ ->
                    DefaultCredentialsProvider.builder().profileFile(ProfileFileSupplier.defaultSupplier()).build();
                case CredentialSource.Profile(String name) -> ProfileCredentialsProvider.builder().profileName(name)
                        .profileFile(ProfileFileSupplier.defaultSupplier()).build();
            };
        }
        return provider;
    }

    private static AwsCredentials ofSdk(S3CloudStore.S3Credentials keys) {
        return keys.sessionToken()
                .<AwsCredentials>map(token -> AwsSessionCredentials.create(keys.accessKey(), keys.secretKey(), token))
                .orElseGet(() -> AwsBasicCredentials.create(keys.accessKey(), keys.secretKey()));
    }

    @Override
    public synchronized void close() {
        if (provider instanceof SdkAutoCloseable closeable) {
            closeable.close();
        }
        provider = null;
    }
}
