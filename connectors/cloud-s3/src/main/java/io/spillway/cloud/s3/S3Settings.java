package io.spillway.cloud.s3;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.line.Line;

/**
 * How a bucket is used; may change while the target stays the same.
 *
 * @param storageClass S3's name of the class that objects are stored in
 * @param holdsObjectData the keys of object data; where the class has a minimum storage duration, all else is stored in
 *        {@code STANDARD}, because backups are replaced within minutes and must be readable at once
 * @param dialect how the service differs from AWS
 * @param parts how large objects are cut
 * @param limits what bounds every call
 */
public record S3Settings(String storageClass, Predicate<CloudKey> holdsObjectData, S3Dialect dialect,
        Parts parts, Limits limits) {
    /** Whether a put may carry a condition. */
    public enum ConditionalWrites {
        SUPPORTED, UNSUPPORTED;

        Set<PutCondition.Kind> conditions() {
            return switch (this) {
                case SUPPORTED -> EnumSet.allOf(PutCondition.Kind.class);
                case UNSUPPORTED -> EnumSet.of(PutCondition.Kind.ALWAYS);
            };
        }
    }

    /**
     * Multipart upload sizes.
     *
     * @param resumableFrom the object size from which uploads are multipart
     * @param partBytes the part size, 5 MiB to 5 GiB
     */
    public record Parts(long resumableFrom, long partBytes) {
        /** S3's own limits. */
        static final long MIN_PART_BYTES = 5L << 20;
        static final long MAX_REQUEST_BYTES = 5L << 30;

        public Parts {
            if (partBytes < MIN_PART_BYTES || partBytes > MAX_REQUEST_BYTES) {
                throw new IllegalArgumentException("part-bytes: S3 takes parts of 5 MiB to 5 GiB, not " + partBytes);
            }
            if (resumableFrom < MIN_PART_BYTES || resumableFrom > MAX_REQUEST_BYTES) {
                throw new IllegalArgumentException(
                        "resumable-from: 5 MiB to 5 GiB, S3's limit of a single put, not " + resumableFrom);
            }
        }
    }

    /**
     * Timeouts and retry limits.
     *
     * @param idleTimeout the longest wait without progress in either direction; {@link CompletionAwaitingClient}
     *     extends it for multipart completions
     * @param attemptTimeout the limit of one attempt until its response starts; it does not apply to uploads
     * @param callTimeout the limit of all attempts together
     * @param attempts the maximum, including the first
     * @param connections the pool size; multipart completions have a second pool
     */
    public record Limits(Duration connectTimeout, Duration idleTimeout, Duration attemptTimeout, Duration callTimeout,
            int attempts,
            int connections) {
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(5), Duration.ofSeconds(30),
                Duration.ofMinutes(2), Duration.ofMinutes(5), 3, Line.CONNECTIONS);

        public Limits {
            if (attempts < 1 || connections < 1 || attemptTimeout.compareTo(callTimeout) > 0) {
                throw new IllegalArgumentException(
                        "limits: attempts and connections are at least 1, and an attempt no longer than its call");
            }
        }
    }

    /** 16 MiB parts bound what a broken connection costs; below 32 MiB a second round trip costs more. */
    public static final S3Settings DEFAULT = new S3Settings("STANDARD", ConditionalWrites.SUPPORTED,
            new Parts(CloudStore.MULTIPART_THRESHOLD, CloudStore.PART_SIZE), Limits.DEFAULT);

    public S3Settings {
        if (!storageClass.matches("[A-Z][A-Z0-9_]*")) {
            throw new IllegalArgumentException("class: \"" + storageClass + "\" is not an S3 storage class");
        }
    }

    public S3Settings(String storageClass, ConditionalWrites conditionalWrites, Parts parts, Limits limits) {
        this(storageClass, _ -> true, conditionalWrites == ConditionalWrites.SUPPORTED
                ? S3Dialect.AWS
                : S3Dialect.of(S3Dialect.Deviation.NO_CONDITIONS), parts, limits);
    }

    /** Whether the service decides If-Match and If-None-Match on writes. AWS does since 2024. */
    public ConditionalWrites conditionalWrites() {
        return dialect.has(S3Dialect.Deviation.NO_CONDITIONS)
                ? ConditionalWrites.UNSUPPORTED
                : ConditionalWrites.SUPPORTED;
    }

    public S3Settings withDialect(S3Dialect other) {
        return new S3Settings(storageClass, holdsObjectData, other, parts, limits);
    }

    /** The class in which the object of this key is stored. */
    String classOf(CloudKey key) {
        return S3StorageClass.hasMinimumDuration(storageClass) && !holdsObjectData.test(key)
                ? S3StorageClass.STANDARD
                : storageClass;
    }
}
