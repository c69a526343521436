package io.spillway.gateway.s3.request;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;

/** What a request is about: the service, a bucket or an object. */
public sealed interface ResourcePath {
    record Service() implements ResourcePath {}

    record Bucket(ContainerName bucket) implements ResourcePath {}

    record Key(ContainerName bucket, ObjectKey key) implements ResourcePath {}

    default Optional<ContainerName> bucketName() {
        return switch (this) {
            case Service _ -> Optional.empty();
            case Bucket(ContainerName bucket) -> Optional.of(bucket);
            case Key(ContainerName bucket, ObjectKey _) -> Optional.of(bucket);
        };
    }

    /** Returns this path with its bucket qualified by the namespace. */
    default ResourcePath inNamespace(NamespaceName namespace) {
        return switch (this) {
            case Service _ -> this;
            case Bucket(ContainerName bucket) -> new Bucket(bucket.inNamespace(namespace));
            case Key(ContainerName bucket, ObjectKey key) -> new Key(bucket.inNamespace(namespace), key);
        };
    }

    default Optional<ObjectKey> objectKey() {
        return this instanceof Key(ContainerName _, ObjectKey key) ? Optional.of(key) : Optional.empty();
    }

    /**
     * Reads path style, and virtual-host style where the request's host is a name under the domain.
     *
     * @param domain of the gateway, such as {@code s3.example.com}; without it there is path style only
     */
    static ResourcePath of(RequestHead head, Optional<String> domain) throws S3Exception {
        byte[] path = head.path();
        if (path.length == 0 || path[0] != '/') {
            throw new S3Exception(S3ErrorCode.INVALID_URI, "Couldn't parse the specified URI.");
        }
        Optional<String> virtual = virtualHost(head, domain);
        if (virtual.isPresent()) {
            return ofBucketAndKey(virtual.get(), Arrays.copyOfRange(path, 1, path.length));
        }
        if (path.length == 1) {
            return new Service();
        }
        int slash = 1;
        while (slash < path.length && path[slash] != '/') {
            slash++;
        }
        String bucket = PercentCoding.utf8(Arrays.copyOfRange(path, 1, slash));
        return ofBucketAndKey(bucket, Arrays.copyOfRange(path, Math.min(slash + 1, path.length), path.length));
    }

    /** The bucket that the request's host names, if it is a name under the domain. */
    static Optional<String> virtualHost(RequestHead head, Optional<String> domain) {
        if (domain.isEmpty()) {
            return Optional.empty();
        }
        String host = Endpoints.hostWithoutPort(head);
        String suffix = "." + domain.get();
        return host.endsWith(suffix)
                ? Optional.of(host.substring(0, host.length() - suffix.length()))
                : Optional.empty();
    }

    private static ResourcePath ofBucketAndKey(String bucket, byte[] key) throws S3Exception {
        ContainerName container = parseBucketName(bucket);
        return key.length == 0 ? new Bucket(container) : new Key(container, parseKey(key));
    }

    /** Parses a bucket name, or throws S3's error for an invalid one. */
    static ContainerName parseBucketName(String name) throws S3Exception {
        if (!ContainerName.isLegal(name)) {
            throw new S3Exception(S3ErrorCode.INVALID_BUCKET_NAME, "The specified bucket is not valid.")
                    .withDetail("BucketName", name);
        }
        return new ContainerName(name);
    }

    /** Parses a version ID, or throws S3's error for an invalid one. */
    static VersionId parseVersionId(String text) throws S3Exception {
        try {
            return VersionId.parse(text);
        } catch (IllegalArgumentException _) {
            throw S3Exception.invalidArgument("versionId", text, text.isEmpty()
                    ? "Version id cannot be the empty string"
                    : "Invalid version id specified");
        }
    }

    /** Parses an object key, or throws S3's error for an invalid one. */
    static ObjectKey parseKey(String key) throws S3Exception {
        return parseKey(key.getBytes(StandardCharsets.UTF_8));
    }

    private static ObjectKey parseKey(byte[] utf8) throws S3Exception {
        if (utf8.length > ObjectKey.MAX_BYTES) {
            throw new S3Exception(S3ErrorCode.KEY_TOO_LONG, "Your key is too long")
                    .withDetail("Size", Integer.toString(utf8.length))
                    .withDetail("MaxSizeAllowed", Integer.toString(ObjectKey.MAX_BYTES));
        }
        String text = PercentCoding.utf8(utf8);
        if (text.isEmpty()) {
            throw S3Exception.invalidArgument("Key", "", "An object key has at least one byte");
        }
        return new ObjectKey(text);
    }
}
