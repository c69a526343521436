package io.spillway.cloud.s3;

import java.util.function.Supplier;

import io.spillway.cloud.api.network.Network;

/** How a bucket is reached, and where the credentials for it come from. */
public record S3Access(CredentialSource credentials, Network network) {
    /** Returns settings that use access keys and the SDK's network defaults. */
    public static S3Access withKeys(Supplier<S3CloudStore.S3Credentials> keys) {
        return new S3Access(new CredentialSource.Keys(keys), Network.DEFAULT);
    }

    /**
     * Where credentials come from. Only {@link Keys} never looks at the machine, so the others are an operator's
     * explicit choice.
     */
    public sealed interface CredentialSource {
        /** Access keys, which are fetched for each request so that they can be rotated. */
        record Keys(Supplier<S3CloudStore.S3Credentials> current) implements CredentialSource {}

        /**
         * The SDK's default chain: system properties, environment, web identity, the profile files, the container's
         * endpoint, the instance profile. The SDK renews what expires.
         */
        record Chain() implements CredentialSource {}

        /** One profile of the AWS configuration files: keys, a role, SSO, {@code aws login} or a credential process. */
        record Profile(String name) implements CredentialSource {}
    }
}
