package io.spillway.system.tier;

import java.io.IOException;
import java.util.List;

import io.spillway.system.services.ModelledService;
import io.spillway.system.services.RealService;
import io.spillway.system.services.ServiceModel;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** One model for each of the two weaker verifications, and the real servers. */
@Tag("s3-services")
final class ServiceTierIT {
    @Nested
    final class CloudflareR2 extends OnAModel {
        CloudflareR2() throws IOException {
            super(ServiceModel.R2, "CRC-32C, those in parts by CRC-32C of each part");
        }
    }

    @Nested
    final class GoogleCloudStorage extends OnAModel {
        GoogleCloudStorage() throws IOException {
            super(ServiceModel.GCS, "Content-MD5 and a read-back");
        }
    }

    @Nested
    final class Minio extends OnAServer {
        Minio() throws IOException {
            super("minio", "CRC-32C");
        }
    }

    @Nested
    final class SeaweedFs extends OnAServer {
        SeaweedFs() throws IOException {
            super("seaweedfs", "Content-MD5 and a read-back");
        }
    }

    @Nested
    final class Garage extends OnAServer {
        Garage() throws IOException {
            super("garage", "CRC-32C");
        }
    }

    abstract static class OnAModel extends ServiceTierScenario {
        @AutoClose
        private final ModelledService service;
        private final String verification;

        OnAModel(ServiceModel model, String verification) throws IOException {
            this.service = new ModelledService(model);
            this.verification = verification;
        }

        @Override
        String verification() {
            return verification;
        }

        @Override
        List<String> place() throws Exception {
            return place(service.endpoint(), ModelledService.BUCKET, "id", "secret");
        }

        @Override
        List<String> inTarget() {
            return service.keys();
        }
    }

    abstract static class OnAServer extends ServiceTierScenario {
        @AutoClose
        private final RealService service;
        private final String bucket;
        private final String verification;

        OnAServer(String name, String verification) throws IOException {
            this.service = RealService.start(name);
            this.bucket = service.makeBucket(false);
            this.verification = verification;
        }

        @Override
        String verification() {
            return verification;
        }

        @Override
        List<String> place() throws Exception {
            return place(service.server().endpoint(), bucket, service.key(), service.secret(), "--region",
                    service.region());
        }

        @Override
        List<String> inTarget() {
            try (S3Client admin = service.client()) {
                return admin.listObjectsV2(list -> list.bucket(bucket)).contents().stream().map(S3Object::key).toList();
            }
        }
    }
}
