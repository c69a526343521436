package io.spillway.system.transfer;

import java.io.IOException;
import java.util.List;

import io.spillway.system.services.RealService;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

class MinioSourceIT extends RealSourceContract {
    @BeforeAll
    static void startSource() throws IOException {
        service = RealService.start("minio");
    }

    @Test
    void aPublicBucketNeedsNoKey() {
        try (S3Client source = source()) {
            source.createBucket(request -> request.bucket("open"));
            source.putObject(request -> request.bucket("open").key("a").tagging("a=1"), RequestBody.fromString("a"));
            source.putBucketPolicy(request -> request.bucket("open").policy(listAndGet("open")));

            assertThat(
                    operator.findings(
                            operator.exits(4, "bucket", "import", "s3://open", "open", "--endpoint", endpoint(),
                                    "--wait")))
                    .containsExactly("withheld a");
        }
    }

    /** The import asks MinIO only for tags that it has counted, so it must also count those that it withholds. */
    @Test
    void tagsThatAreWithheldOfOneObjectAreReported() {
        try (S3Client source = source()) {
            source.createBucket(request -> request.bucket("partly"));
            for (String key : List.of("a", "b")) {
                source.putObject(request -> request.bucket("partly").key(key).tagging("a=1"),
                        RequestBody.fromString(key));
            }
            source.putBucketPolicy(request -> request.bucket("partly").policy("""
                    {"Version": "2012-10-17", "Statement": [
                      {"Effect": "Allow", "Principal": "*", "Action": "s3:*",
                       "Resource": ["arn:aws:s3:::partly", "arn:aws:s3:::partly/*"]},
                      {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObjectTagging",
                       "Resource": "arn:aws:s3:::partly/b"}]}"""));

            assertThat(operator.findings(
                    operator.exits(4, "bucket", "import", "s3://partly", "partly", "--endpoint", endpoint(), "--wait")))
                    .containsExactly("withheld b");
        }
    }
}
