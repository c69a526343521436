package io.spillway.gateway.s3;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.StorageClass;
import software.amazon.awssdk.services.s3.model.Tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Objects in a class whose bytes have to be restored before they are read, as S3's own client sees them. */
class ArchivedObjectsTest extends OnTieredNode {
    private static final byte[] BYTES = random(300_000);

    private Archive archive;

    /** Reads nothing until it was asked to restore, and a test says that this is done. */
    private static final class Archive extends ForwardingCloudStore {
        private volatile Readable state = new Readable.Archived();
        private volatile String asked = "";

        Archive(CloudStore store) {
            super(store);
        }

        @Override
        public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
            if (!(state instanceof Readable.Until)) {
                throw new CloudException.Archived("reading " + ref.key());
            }
            return super.open(ref, range);
        }

        @Override
        public Readable readable(ExactRef ref) {
            return state;
        }

        @Override
        public void restore(ExactRef ref, int days, Speed speed) {
            asked += days + " " + speed + ";";
            if (state instanceof Readable.Archived) {
                state = new Readable.Soon();
            }
        }
    }

    @BeforeEach
    void archived() throws Exception {
        archive = node.readThrough(Archive::new);
        node.storageClass("DEEP_ARCHIVE");
        s3.putObject(put -> put.bucket(BUCKET).key("k"), RequestBody.fromBytes(BYTES));
        node.release(BUCKET, "k");
    }

    private int restore(int days, Tier tier) {
        return s3.restoreObject(restore -> restore.bucket(BUCKET).key("k").restoreRequest(
                request -> request.days(days).glacierJobParameters(job -> job.tier(tier)))).sdkHttpResponse()
                .statusCode();
    }

    @Test
    void itIsReadOnceItIsRestored() {
        assertThat(s3.headObject(head -> head.bucket(BUCKET).key("k")).restore()).isNull();
        assertThatExceptionOfType(InvalidObjectStateException.class)
                .isThrownBy(() -> s3.getObjectAsBytes(get -> get.bucket(BUCKET).key("k")))
                .satisfies(refusal -> {
                    assertThat(refusal.statusCode()).isEqualTo(403);
                    assertThat(refusal.awsErrorDetails().errorCode()).isEqualTo("InvalidObjectState");
                    assertThat(refusal.storageClass()).isEqualTo(StorageClass.DEEP_ARCHIVE);
                });

        assertThat(restore(2, Tier.BULK)).isEqualTo(202);

        assertThat(archive.asked).isEqualTo("2 BULK;");
        assertThat(s3.headObject(head -> head.bucket(BUCKET).key("k")).restore())
                .isEqualTo("ongoing-request=\"true\"");
        assertThat(restore(2, Tier.BULK)).isEqualTo(202);
        assertThat(archive.asked).isEqualTo("2 BULK;");
        assertThatExceptionOfType(InvalidObjectStateException.class)
                .isThrownBy(() -> s3.getObjectAsBytes(get -> get.bucket(BUCKET).key("k")));

        archive.state = new CloudStore.Readable.Until(
                Instant.now().plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.SECONDS));
        node.look();

        var got = s3.getObjectAsBytes(get -> get.bucket(BUCKET).key("k"));
        assertThat(got.asByteArray()).isEqualTo(BYTES);
        assertThat(got.response().storageClass()).isEqualTo(StorageClass.DEEP_ARCHIVE);
        assertThat(got.response().restore()).startsWith("ongoing-request=\"false\", expiry-date=\"").endsWith(" GMT\"");
        assertThat(restore(30, Tier.STANDARD)).isEqualTo(200);
        assertThat(archive.asked).endsWith("30 STANDARD;");
    }

    @Test
    void whatCannotBeRestoredIsRefused() {
        refused(() -> restore(0, Tier.BULK), "InvalidArgument");
        refused(() -> restore(1, Tier.EXPEDITED), "InvalidArgument");
        s3.putObject(put -> put.bucket(BUCKET).key("k"), RequestBody.fromBytes(BYTES));
        refused(() -> restore(1, Tier.BULK), "InvalidObjectState");
        s3.deleteObject(delete -> delete.bucket(BUCKET).key("k"));
        refused(() -> restore(1, Tier.BULK), "NoSuchKey");
        assertThat(archive.asked).isEmpty();
    }

    @Test
    void aMetadataEditThatNamesStandardRecallsNothing() {
        var copy = CopyObjectRequest.builder().sourceBucket(BUCKET).sourceKey("k").destinationBucket(BUCKET)
                .destinationKey("k").storageClass("STANDARD").build();
        s3.copyObject(copy.toBuilder().metadataDirective("REPLACE").contentType("text/plain").build());
        assertThat(s3.headObject(head -> head.bucket(BUCKET).key("k")).contentType()).isEqualTo("text/plain");
        assertThat(gateway.moves).isEmpty();

        s3.copyObject(copy);
        assertThat(gateway.moves).containsExactly("STANDARD");
    }

    private static void refused(Runnable call, String code) {
        assertThatExceptionOfType(S3Exception.class).isThrownBy(call::run)
                .satisfies(refusal -> assertThat(refusal.awsErrorDetails().errorCode()).isEqualTo(code));
    }
}
