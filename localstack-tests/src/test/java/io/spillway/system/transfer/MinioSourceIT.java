package io.spillway.system.transfer;

import java.io.IOException;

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
                    operator.findings(operator.ask("import", "s3://open", "open", "--endpoint", endpoint(), "--wait")))
                    .containsExactly("withheld a");
        }
    }
}
