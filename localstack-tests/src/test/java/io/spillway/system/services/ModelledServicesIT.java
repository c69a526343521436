package io.spillway.system.services;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.s3.S3Access;
import io.spillway.cloud.s3.S3CloudStore;
import io.spillway.cloud.s3.S3CloudStore.S3Credentials;
import io.spillway.cloud.s3.S3Dialect;
import io.spillway.cloud.s3.S3Settings;
import io.spillway.cloud.s3.S3Target;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Services that need an account, as their documentation describes them. */
final class ModelledServicesIT {
    private static final S3Access ACCESS = S3Access.withKeys(() -> new S3Credentials("id", "secret", Optional.empty()));

    @Nested
    final class CloudflareR2 extends OnAModel {
        CloudflareR2() {
            super(ServiceModel.R2, "no-trailers,composite-checksums,stray-version-ids");
        }
    }

    @Nested
    @Tag("s3-services")
    final class GoogleCloudStorage extends OnAModel {
        GoogleCloudStorage() {
            super(ServiceModel.GCS, "no-conditions,no-trailers,no-checksums");
        }
    }

    @Nested
    @Tag("s3-services")
    final class BackblazeB2 extends OnAModel {
        BackblazeB2() {
            super(ServiceModel.B2, "no-conditions,no-trailers,no-checksums");
        }
    }

    @Test
    void aReadBackFindsWhatTheServiceDamagedAfterItsMd5() throws Exception {
        try (ModelledService service = new ModelledService(ServiceModel.GCS); CloudStore store = readingBack(service)) {
            service.damageUploads();

            assertThatThrownBy(() -> put(store)).isInstanceOf(CloudException.Corrupt.class)
                    .hasMessageContaining("reading back");

            // An engine that recovers from a crash asks for the object, and must not take it for good either.
            assertThatThrownBy(() -> store.stat(CloudRef.newest(new CloudKey("key"))))
                    .isInstanceOf(CloudException.Corrupt.class);
        }
    }

    @Test
    void anObjectIsReadBackOnceAndAgainAfterARestart() throws Exception {
        try (ModelledService service = new ModelledService(ServiceModel.GCS);
                CloudStore store = readingBack(service);
                CloudStore restarted = readingBack(service)) {
            StoredObject stored = put(store);
            assertThat(store.stat(stored.ref().ref()).provesSameAs(stored)).isTrue();
            assertThat(restarted.recorded(stored.ref().ref()).provesSameAs(stored)).isTrue();
            assertThat(service.requests()).containsOnlyOnce("GET key");

            service.damage("key");

            assertThatThrownBy(() -> restarted.stat(stored.ref().ref())).isInstanceOf(CloudException.Corrupt.class);
        }
    }

    private static CloudStore readingBack(ModelledService service) {
        return new S3CloudStore(target(service, ""),
                S3Settings.DEFAULT.withDialect(S3Dialect.parse("no-conditions,no-trailers,no-checksums")), ACCESS);
    }

    private static StoredObject put(CloudStore store) throws Exception {
        return store.put(new CloudKey("key"), new BytesSource(new byte[1000]), PutCondition.ALWAYS,
                new InMemoryUploadJournal());
    }

    private static S3Target target(ModelledService service, String prefix) {
        return new S3Target(ModelledService.BUCKET, "auto", Optional.of(service.endpoint()), prefix);
    }

    abstract static class OnAModel extends ServiceContract {
        private final ServiceModel model;
        private final String dialect;
        private final List<ModelledService> started = new ArrayList<>();

        OnAModel(ServiceModel model, String dialect) {
            this.model = model;
            this.dialect = dialect;
        }

        @Override
        S3Target freshTarget() throws IOException {
            started.add(new ModelledService(model));
            return target(started.getLast(), "some prefix/ünter/");
        }

        @Override
        S3Access access() {
            return ACCESS;
        }

        @Override
        String dialect() {
            return dialect;
        }

        @AfterEach
        void stop() {
            started.forEach(ModelledService::close);
        }
    }
}
