package io.spillway.cloud.s3;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.line.Line;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Holds the SDK client and bucket of an S3 target, and maps keys to object names. */
record S3Bucket(S3Client client, S3Target target, S3Settings settings, Line line) {
    /** The SDK cannot lift a timeout for one request. 32 MiB take a day at 400 bytes a second. */
    private static final Duration UPLOAD_TIMEOUT = Duration.ofDays(1);

    S3Bucket(S3Client client, S3Target target, S3Settings settings) {
        this(client, target, settings, new Line());
    }

    String name() {
        return target.bucket();
    }

    String key(CloudKey key) {
        return target.prefix() + key;
    }

    /** Strips the target's prefix; empty if the rest is not a valid {@link CloudKey}. */
    Optional<CloudKey> key(String inBucket) {
        try {
            return Optional.of(new CloudKey(inBucket.substring(target.prefix().length())));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * Whether a put can skip payload signing. Over plain HTTP, an eavesdropper could replay the signed headers with
     * other bytes of the same CRC-32C, so only put-if-absent can skip it there.
     */
    private boolean needsNoSignature(CloudSource source, PutCondition condition) {
        boolean plainHttp = target.endpoint().filter(endpoint -> "http".equalsIgnoreCase(endpoint.getScheme()))
                .isPresent();
        return source.isAuthentic() && (!plainHttp || condition instanceof PutCondition.IfAbsent);
    }

    S3Dialect dialect() {
        return settings.dialect();
    }

    /** Returns a response's version ID, unless it is empty or the service returns spurious ones. */
    Optional<String> version(@Nullable String answered) {
        return Optional.ofNullable(answered)
                .filter(id -> !id.isEmpty() && !dialect().has(S3Dialect.Deviation.STRAY_VERSION_IDS));
    }

    /** Lets a request that carries an object's bytes take as long as it makes progress. */
    Consumer<AwsRequestOverrideConfiguration.Builder> uploadOverrides(CloudSource source, PutCondition condition) {
        return request -> {
            request.apiCallAttemptTimeout(UPLOAD_TIMEOUT).apiCallTimeout(UPLOAD_TIMEOUT);
            if (needsNoSignature(source, condition)) {
                UnsignedPayloadSigner.markUnsigned(request);
            }
        };
    }

    String describeOperation(String verb, CloudKey key) {
        return verb + " \"" + key + "\" in bucket " + name();
    }

    /** Throws if the bucket is missing, which a 404 to an object's HEAD does not reveal. */
    void requireBucketExists() throws CloudException {
        try {
            S3Exceptions.call("looking for bucket " + name(), S3Exceptions.Effect.NONE,
                    () -> client.headBucket(head -> head.bucket(name())));
        } catch (CloudException.NotFound e) {
            throw new CloudException.Refused("using bucket " + name(),
                    "it does not exist; make it, or correct the target", e);
        } catch (CloudException.Refused e) {
            if (e.getCause() instanceof S3Exception said && said.statusCode() == 404) {
                throw e;
            }
            // An answer to HEAD has no body. That to a GET names the expired token, or the right region.
            S3Exceptions.call("looking for bucket " + name(), S3Exceptions.Effect.NONE,
                    () -> client.listObjectsV2(list -> list.bucket(name()).prefix(target.prefix()).maxKeys(1)));
            throw e;
        }
    }

    static String unquoted(String etag) {
        return etag.replace("\"", "");
    }

    static String quoted(String etag) {
        return "\"" + etag + "\"";
    }

    static String base64(byte[] value) {
        return Base64.getEncoder().encodeToString(value);
    }

    /** The service's own time of an answer; the epoch if it gives none, so that it never looks new. */
    static Instant date(SdkHttpResponse response) {
        try {
            return response.firstMatchingHeader("Date")
                    .map(value -> Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(value)))
                    .orElse(Instant.EPOCH);
        } catch (DateTimeParseException _) {
            return Instant.EPOCH;
        }
    }
}
