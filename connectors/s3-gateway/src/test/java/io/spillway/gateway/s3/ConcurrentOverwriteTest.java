package io.spillway.gateway.s3;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A request looks an object up, and an overwrite removes that version before the request uses it. */
@Tag("slow")
class ConcurrentOverwriteTest {
    private static final String BUCKET = "bucket";

    /** The store's method that finds the version gone, once. */
    private final AtomicReference<String> losing = new AtomicReference<>("");

    private ObjectStore racing(ObjectStore store) {
        return (ObjectStore) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{ObjectStore.class},
                (_, method, arguments) -> {
                    if (method.getName().equals(losing.get())) {
                        losing.set("");
                        throw new ObjectStoreException.NoSuchVersion(
                                ObjectRef.current(new ContainerName(BUCKET), new ObjectKey("k")));
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static CopyObjectRequest.Builder copy() {
        return CopyObjectRequest.builder().sourceBucket(BUCKET).sourceKey("k").destinationBucket(BUCKET)
                .destinationKey("copy");
    }

    private int statusOf(String method, ThrowingCallable request) {
        losing.set(method);
        return assertThatExceptionOfType(S3Exception.class).isThrownBy(request).actual().statusCode();
    }

    private void assertRetried(String method, ThrowingCallable request) {
        losing.set(method);
        assertThatCode(request).doesNotThrowAnyException();
        assertThat(losing).as("the first attempt has failed").hasValue("");
    }

    @Test
    void onlyARequestThatNamesAVersionIsToldThatItIsGone(@TempDir Path folder) throws Exception {
        try (TieredNode node = TieredNode.in(folder);
                GatewayFixture gateway = GatewayFixture.start(racing(node.store()), c -> c, Clock.systemUTC());
                S3Client s3 = SyncSdkTest.client(gateway, UrlConnectionHttpClient.builder(), GatewayFixture.KEY)) {
            s3.createBucket(b -> b.bucket(BUCKET));
            String etag = s3.putObject(b -> b.bucket(BUCKET).key("k"), RequestBody.fromString("body")).eTag();
            String upload = s3.createMultipartUpload(b -> b.bucket(BUCKET).key("parts")).uploadId();
            ThrowingCallable part = () -> s3.uploadPartCopy(b -> b.sourceBucket(BUCKET).sourceKey("k")
                    .destinationBucket(BUCKET).destinationKey("parts").uploadId(upload).partNumber(1));

            assertRetried("copy", () -> s3.copyObject(copy().build()));
            assertRetried("copyPart", part);
            assertRetried("stat", () -> s3.headObject(b -> b.bucket(BUCKET).key("k")));

            assertThat(statusOf("copy", () -> s3.copyObject(copy().copySourceIfMatch(etag).build()))).isEqualTo(412);
            assertThat(statusOf("stat", () -> s3.copyObject(copy().sourceVersionId("null").build()))).isEqualTo(404);
            assertThat(statusOf("stat", () -> s3.headObject(b -> b.bucket(BUCKET).key("k").versionId("null"))))
                    .isEqualTo(404);
        }
    }
}
