package io.spillway.system.services;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

import io.spillway.cloud.s3.S3Access;
import io.spillway.cloud.s3.S3Detection;
import io.spillway.cloud.s3.S3Target;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The contracts on real servers: {@code ./mvnw verify -Ps3-services}. */
@Tag("s3-services")
final class RealServicesIT {

    @Nested
    final class Minio extends OnAServer {
        Minio() {
            super("minio", false, "no-conditions,no-upload-paging");
        }
    }

    @Nested
    final class MinioWithVersions extends OnAServer {
        MinioWithVersions() {
            super("minio", true, "no-conditions,no-upload-paging");
        }
    }

    @Nested
    final class SeaweedFs extends OnAServer {
        SeaweedFs() {
            super("seaweedfs", false, "no-trailers,no-checksums,no-upload-paging");
        }

        /** Under a prefix that ends inside a name, a page that begins in a subfolder is the last. Spillway pages through folders only. */
        @Test
        @Override
        public void aPrefixSelectsTheKeysThatBeginWithIt() throws Exception {
            for (String key : held(ORDERED)) {
                put(key, new byte[1]);
            }
            assertThat(keys("a", 10)).containsExactly("a/b", "a/c/d", "a0", "aa");
            assertThat(keys("a/", 1)).containsExactly("a/b", "a/c/d");
        }
    }

    @Nested
    final class SeaweedFsWithVersions extends OnAServer {
        SeaweedFsWithVersions() {
            super("seaweedfs", true, "no-trailers,no-checksums,no-upload-paging");
        }
    }

    @Nested
    final class Garage extends OnAServer {
        Garage() {
            super("garage", false, "no-conditions,no-trailers,stray-version-ids,no-upload-paging");
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class OnAServer extends ServiceContract {
        private final String name;
        private final boolean lockable;
        private final String dialect;
        private RealService service;
        private String bucket;

        OnAServer(String name, boolean lockable, String dialect) {
            this.name = name;
            this.lockable = lockable;
            this.dialect = dialect;
        }

        @BeforeAll
        void start() throws IOException {
            service = RealService.start(name);
            bucket = service.makeBucket(lockable);
        }

        @AfterAll
        void stop() throws IOException {
            service.close();
        }

        @Override
        S3Target freshTarget() {
            return new S3Target(bucket, service.region(), Optional.of(service.server().endpoint()),
                    UUID.randomUUID().toString().substring(0, 8) + " ü/");
        }

        @Override
        S3Access access() {
            return service.access();
        }

        @Override
        String dialect() {
            return dialect;
        }

        /**
         * MinIO and SeaweedFS store keys as paths: a key cannot also be a folder. SeaweedFS also lists a folder before the names that
         * extend its own. The names of packs and backups never meet either case.
         */
        @Override
        public boolean holds(List<String> keys) {
            if (name.equals("seaweedfs") && lockable
                    && keys.stream()
                            .anyMatch(key -> key.substring(key.lastIndexOf('/') + 1).getBytes(UTF_8).length > 246)) {
                // It adds ".versions" to the name of a file.
                return false;
            }
            return name.equals("garage") || keys.stream().filter(key -> key.contains("/")).noneMatch(
                    deep -> keys.stream().anyMatch(other -> deep.startsWith(other + "/") || name.equals("seaweedfs")
                            && other.matches(Pattern.quote(deep.substring(0, deep.indexOf('/'))) + "[ -.].*")));
        }

        @Test
        void theDefaultRegionWorksOrTheErrorAsksForAnother() throws Exception {
            S3Target target = new S3Target(bucket, "us-east-1", Optional.of(service.server().endpoint()), "");
            if (name.equals("garage")) {
                assertThatThrownBy(() -> S3Detection.region(target, access())).hasMessageContaining("--region");
            } else {
                assertThat(S3Detection.region(target, access())).isEqualTo(service.region());
            }
        }
    }
}
