package io.spillway.gateway.s3;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;

import io.spillway.cluster.api.object.ObjectStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

import static org.assertj.core.api.Assertions.assertThat;

/** Copies and completions whose headers are sent before they end. */
@Tag("slow")
class SlowWritesTest {
    private static final String BUCKET = "bucket";

    private volatile Duration delay = Duration.ZERO;

    private ObjectStore delayed(ObjectStore store) {
        return (ObjectStore) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{ObjectStore.class},
                (_, method, arguments) -> {
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    } finally {
                        if (Set.of("copy", "completeUpload").contains(method.getName())) {
                            Thread.sleep(delay);
                        }
                    }
                });
    }

    private static String upload(S3Client s3) {
        String id = s3.createMultipartUpload(b -> b.bucket(BUCKET).key("k")).uploadId();
        String etag = s3.uploadPart(b -> b.bucket(BUCKET).key("k").uploadId(id).partNumber(1),
                RequestBody.fromString("body")).eTag();
        return s3.completeMultipartUpload(b -> b.bucket(BUCKET).key("k").uploadId(id)
                .multipartUpload(all -> all.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())))
                .versionId();
    }

    private static String copy(S3Client s3) {
        return s3
                .copyObject(b -> b.sourceBucket(BUCKET).sourceKey("k").destinationBucket(BUCKET).destinationKey("copy"))
                .versionId();
    }

    @Test
    void theyNameTheirVersion(@TempDir Path folder) throws Exception {
        try (TieredNode node = TieredNode.in(folder);
                GatewayFixture gateway = GatewayFixture.start(delayed(node.store()), c -> c, Clock.systemUTC());
                S3Client s3 = SyncSdkTest.client(gateway, UrlConnectionHttpClient.builder(), GatewayFixture.KEY)) {
            s3.createBucket(b -> b.bucket(BUCKET));
            assertThat(upload(s3)).isNull();
            delay = Duration.ofSeconds(3);
            assertThat(copy(s3)).isNull();

            s3.putBucketVersioning(b -> b.bucket(BUCKET).versioningConfiguration(c -> c.status("Enabled")));
            assertThat(upload(s3)).isNotNull().isEqualTo(s3.headObject(b -> b.bucket(BUCKET).key("k")).versionId());
            assertThat(copy(s3)).isNotNull().isEqualTo(s3.headObject(b -> b.bucket(BUCKET).key("copy")).versionId());
        }
    }
}
