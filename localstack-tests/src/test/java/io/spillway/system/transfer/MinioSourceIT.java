package io.spillway.system.transfer;

import java.io.IOException;
import java.net.URI;

import io.spillway.system.services.RealService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Imports from a real MinIO server: {@code ./mvnw verify -Ps3-services}. */
@Tag("s3-services")
class MinioSourceIT extends S3ImportContract {
    @AutoClose
    private static RealService minio;

    @BeforeAll
    static void startSource() throws IOException {
        minio = RealService.start("minio");
    }

    @Override
    URI endpoint() {
        return minio.server().endpoint();
    }

    @Override
    AwsCredentials credentials() {
        return AwsBasicCredentials.create(minio.key(), minio.secret());
    }
}
