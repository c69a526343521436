package io.spillway.cloud.b2;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

import com.backblaze.b2.client.B2StorageClient;
import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.exceptions.B2RuntimeException;
import com.backblaze.b2.client.structures.B2AccountAuthorization;
import com.backblaze.b2.client.structures.B2Allowed;
import com.backblaze.b2.client.structures.B2Bucket;
import com.backblaze.b2.client.structures.B2ListBucketsRequest;
import com.backblaze.b2.client.structures.B2ListFileVersionsRequest;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.line.Line;
import org.jspecify.annotations.Nullable;

/** Holds the SDK client and bucket of a B2 target, and maps keys to file names. */
final class B2BucketContext {
    private final B2StorageClient client;
    private final B2Target target;
    private final B2Settings settings;
    private final Line line = new Line();
    private final AtomicReference<@Nullable String> id = new AtomicReference<>();

    B2BucketContext(B2StorageClient client, B2Target target, B2Settings settings) {
        this.client = client;
        this.target = target;
        this.settings = settings;
    }

    B2StorageClient client() {
        return client;
    }

    Line line() {
        return line;
    }

    B2Target target() {
        return target;
    }

    B2Settings settings() {
        return settings;
    }

    String bucket() {
        return target.bucket();
    }

    String fileName(CloudKey key) {
        return target.prefix() + key;
    }

    /** Returns a file's key; empty if its name is not a valid {@link CloudKey}. */
    Optional<CloudKey> key(String file) {
        try {
            return Optional.of(new CloudKey(file.substring(target.prefix().length())));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    String describeOperation(String verb, CloudKey key) {
        return verb + " \"" + key + "\" in bucket " + bucket();
    }

    /** Calls the SDK, and translates a failure into a {@link CloudException}. */
    <T> T call(String doing, B2Exceptions.Effect effect, B2Exceptions.Call<T> call) throws CloudException {
        try {
            return call.call();
        } catch (B2Exception e) {
            throw translate(doing, effect, e);
        } catch (B2RuntimeException e) {
            // The SDK's iterators wrap checked exceptions.
            if (e.getCause() instanceof B2Exception met) {
                throw translate(doing, effect, met);
            }
            throw e;
        }
    }

    /** Translates a failure. A refusal clears the cached bucket ID, because the bucket may be gone. */
    CloudException translate(String doing, B2Exceptions.Effect effect, B2Exception e) {
        CloudException translated = B2Exceptions.translate(doing, effect, e);
        if (translated instanceof CloudException.Refused) {
            id.set(null);
        }
        return translated;
    }

    /** Returns the account authorization, which is fetched once per token. */
    B2AccountAuthorization authorization() throws CloudException {
        String doing = "authorizing for bucket " + bucket();
        try {
            return call(doing, B2Exceptions.Effect.NONE, client::getAccountAuthorization);
        } catch (CloudException.NotFound | CloudException.Refused e) {
            if (e.getCause() instanceof B2Exception said && said.getStatus() != 404
                    && !said.getCode().equals("unknown")) {
                // B2 itself has refused, and its text says why.
                throw e;
            }
            throw new CloudException.Refused(doing, "what answers at "
                    + target.endpoint().map(URI::toString).orElse("Backblaze's address")
                    + " is no B2 service; correct --endpoint, or leave it out for Backblaze's own", e);
        }
    }

    /** The id by which the service knows the bucket. A key that is limited to it tells the id with its token. */
    String bucketId() throws CloudException {
        String known = id.get();
        if (known == null) {
            known = lookUpBucketId();
            id.set(known);
        }
        return known;
    }

    private String lookUpBucketId() throws CloudException {
        B2Allowed allowed = authorization().getAllowed();
        if (allowed.getBucketId() == null) {
            return describeBucket().map(B2Bucket::getBucketId).orElseThrow(this::bucketMissingError);
        }
        if (allowed.getBucketName() == null) {
            throw bucketMissingError();
        }
        if (!allowed.getBucketName().equalsIgnoreCase(bucket())) {
            throw new CloudException.Refused("using bucket " + bucket(),
                    "the application key is limited to bucket " + allowed.getBucketName());
        }
        return allowed.getBucketId();
    }

    /** The bucket with its settings; empty if there is none of its name. */
    Optional<B2Bucket> describeBucket() throws CloudException {
        String account = authorization().getAccountId();
        List<B2Bucket> found = call("looking for bucket " + bucket(), B2Exceptions.Effect.NONE,
                () -> client.listBuckets(B2ListBucketsRequest.builder(account).setBucketName(bucket()).build())
                        .getBuckets());
        return found.stream().findFirst();
    }

    CloudException.Refused bucketMissingError() {
        return new CloudException.Refused("using bucket " + bucket(),
                "it does not exist; make it, or correct the target");
    }

    /** Throws if the bucket is missing, which B2's 404 for a file does not reveal. */
    void requireBucketExists() throws CloudException {
        String bucketId = bucketId();
        call("looking into bucket " + bucket(), B2Exceptions.Effect.NONE,
                () -> client.fileVersions(B2ListFileVersionsRequest.builder(bucketId).setMaxFileCount(1)
                        .setPrefix(target.prefix()).build()).iterator().hasNext());
    }
}
