package io.spillway.system.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.backblaze.b2.client.contentSources.B2ByteArrayContentSource;
import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.client.structures.B2UploadFileRequest;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Poll;
import io.spillway.system.b2.B2Simulator;
import io.spillway.system.b2.WithB2Simulator;
import io.spillway.system.cloud.B2Buckets;
import io.spillway.system.cloud.S3Buckets;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Objects under compliance retention in a target, against somebody who has the target's own credentials. */
final class RetentionTierIT {
    private static final String RECORDS = "raw-records";
    private static final byte[] LEDGER = TierScenario.random(20_000, 1);
    @SuppressWarnings("TimeInStaticInitializer") // any date far ahead will do
    private static final Instant YEAR = Instant.now().plus(Duration.ofDays(365)).truncatedTo(ChronoUnit.SECONDS);

    abstract static class Scenario extends TierScenario {
        /** The end of the compliance retention of each key that has one. */
        abstract Map<String, Instant> locks() throws Exception;

        /** Removes every version that the target lets go. */
        abstract void destroyAll() throws Exception;

        /** Puts a delete marker over the key. */
        abstract void hide(String key) throws Exception;

        /** Puts foreign bytes over the key. */
        abstract void overwrite(String key) throws Exception;

        @Test
        void aProtectedBucketWithLockSurvivesDeletionsOverwritesAndDeleteMarkers() throws Exception {
            addTarget();
            put("ledger", LEDGER);
            tierAll();
            Path policy = policy("{ tier: cold }");
            Files.writeString(policy, Files.readString(policy).replace("hold: {}", "hold: { copy: false }")
                    + "protect: { target: cold, history: 7d, lock: true }\n");
            done(spillway("policy", "apply", policy, "--yes"));
            Poll.awaitThat("the namespace, which comes last, is locked", PATIENCE,
                    () -> quietly(
                            () -> locks().keySet().stream().filter(key -> key.contains("/namespace/")).count()) > 0);
            assertThat(locks().values()).allMatch(Instant.now().plus(Duration.ofDays(7))::isBefore);
            stop();

            destroyAll();
            Set<String> locked = locks().keySet();
            for (String key : locked) {
                overwrite(key);
            }
            data = folder.resolve("restored");
            assertThat(restore().out()).contains("raw-films", "taken over: cold").doesNotContain("cannot be used");
            for (String key : locked) {
                hide(key);
            }
            data = folder.resolve("restored-again");
            assertThat(restore().out()).contains("raw-films", "taken over: cold").doesNotContain("cannot be used");

            launch = ApplianceProcess.Launch.on(data);
            serve();
            assertThat(get("ledger")).isEqualTo(LEDGER);
        }

        @Override
        List<String> inTarget() throws Exception {
            return List.copyOf(locks().keySet());
        }

        void putRetained(ObjectLockMode mode) {
            client.createBucket(create -> create.bucket(RECORDS).objectLockEnabledForBucket(true));
            client.putObject(
                    put -> put.bucket(RECORDS).key("ledger").objectLockMode(mode).objectLockRetainUntilDate(YEAR),
                    RequestBody.fromBytes(LEDGER));
        }

        long lockedKeyCopies() {
            return quietly(() -> locks().keySet().stream().filter(key -> key.contains("/keys/")).count());
        }

        String plan() throws Exception {
            return spillway("policy", "plan", policy("{ tier: cold }"), "--json").out();
        }

        @Test
        @Tag("faults")
        void whatARestoreNeedsIsLockedUntilTheLatestRetentionAndSurvives() throws Exception {
            addTarget();
            putRetained(ObjectLockMode.COMPLIANCE);
            put("unlocked", random(20_000, 2));
            assertThat(plan()).doesNotContain("object lock");

            tierAll();

            // No waiting: the local bytes are gone.
            assertThat(packs()).hasSize(1);
            assertThat(locks().values()).containsOnly(YEAR);
            assertThat(locks().keySet()).anyMatch(key -> key.matches(".*/backups/[0-9a-f]{64}/.*"));
            assertThat(locks().keySet()).anyMatch(key -> key.contains("/backups/namespace/"));

            Instant later = YEAR.plus(Duration.ofDays(30));
            client.putObjectRetention(put -> put.bucket(RECORDS).key("ledger")
                    .retention(retention -> retention.mode("COMPLIANCE").retainUntilDate(later)));
            Poll.awaitThat("the locks are extended", PATIENCE, () -> quietly(() -> locks().entrySet().stream()
                    .filter(lock -> lock.getValue().equals(later) && (lock.getKey().endsWith(".pack")
                            || lock.getKey().matches(".*/backups/[0-9a-f]{64}/.*")))
                    .count()) >= 2);
            for (int i = 0; i < 2; i++) {
                client.putObject(put -> put.bucket(RECORDS).key("other"), RequestBody.empty());
                done(spillway("backup", "create", "--to", "cold"));
            }
            done(spillway("target", "audit", "cold"));
            String doctor = spillway("node", "doctor", "--json").out();
            assertThat(doctor).doesNotContain("object lock");
            assertThat(
                    Pattern.compile("alarm since \\S+ ([^:]+):").matcher(doctor).results().map(alarm -> alarm.group(1)))
                    .isSubsetOf("recovery key");

            long keyCopies = lockedKeyCopies();
            keepRecoveryKey(spillway("key", "recovery", "rotate", "--yes", "--json"));
            Poll.awaitThat("the new copies of the keys are locked", PATIENCE, () -> lockedKeyCopies() == 2 * keyCopies);

            stop();
            destroyAll();
            data = folder.resolve("restored");
            assertThat(restore().out()).contains(RECORDS);
            launch = ApplianceProcess.Launch.on(data);
            serve();
            assertThat(client.getObjectAsBytes(get -> get.bucket(RECORDS).key("ledger")).asByteArray())
                    .isEqualTo(LEDGER);
        }
    }

    @Nested
    @ExtendWith(WithLocalStack.class)
    @Tag("faults")
    final class OnS3 extends Scenario {
        private final String bucket = "locked-" + UUID.randomUUID();
        @AutoClose
        private S3Buckets cloud;

        @BeforeEach
        void makeBucket(LocalStack server) {
            cloud = S3Buckets.on(server);
            cloud.client().createBucket(create -> create.bucket(bucket).objectLockEnabledForBucket(true)
                    .createBucketConfiguration(where -> where.locationConstraint("eu-central-1")));
        }

        @Override
        List<String> place() throws Exception {
            Path credentials = Files.writeString(folder.resolve("cloud-credentials"),
                    "aws_access_key_id = test\naws_secret_access_key = test\n");
            return List.of("--type", "s3", "--bucket", bucket, "--endpoint", cloud.server().endpoint().toString(),
                    "--credentials", credentials.toString());
        }

        @Override
        void hide(String key) {
            cloud.client().deleteObject(ask -> ask.bucket(bucket).key(key));
        }

        @Override
        void overwrite(String key) {
            cloud.client().putObject(put -> put.bucket(bucket).key(key), RequestBody.fromString("foreign"));
        }

        private List<ObjectVersion> versions() {
            return cloud.client().listObjectVersions(list -> list.bucket(bucket)).versions();
        }

        @Override
        Map<String, Instant> locks() {
            Map<String, Instant> locks = new HashMap<>();
            for (ObjectVersion version : versions()) {
                try {
                    var head = cloud.client().headObject(
                            ask -> ask.bucket(bucket).key(version.key()).versionId(version.versionId()));
                    if (head.objectLockMode() == ObjectLockMode.COMPLIANCE) {
                        locks.put(version.key(), head.objectLockRetainUntilDate());
                    }
                } catch (S3Exception e) {
                    // An old backup, pruned just now.
                    assertThat(e.statusCode()).isIn(400, 404);
                }
            }
            return locks;
        }

        @Override
        void destroyAll() {
            for (ObjectVersion version : versions()) {
                try {
                    cloud.client().deleteObject(ask -> ask.bucket(bucket).key(version.key())
                            .versionId(version.versionId()).bypassGovernanceRetention(true));
                } catch (S3Exception e) {
                    assertThat(e.statusCode()).isEqualTo(403);
                }
            }
        }

        @Test
        @Tag("faults")
        void governanceRetentionStaysHereSinceItMayBeLifted() throws Exception {
            addTarget();
            putRetained(ObjectLockMode.GOVERNANCE);

            tierAll();

            assertThat(versions()).anyMatch(version -> version.key().endsWith(".pack"));
            assertThat(locks()).isEmpty();
        }

        @Test
        void planAndDoctorWarnOfATargetWithoutObjectLock() throws Exception {
            done(spillway("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                    folder.resolve("shelf")));
            putRetained(ObjectLockMode.COMPLIANCE);
            assertThat(spillway("node", "doctor", "--json").out()).doesNotContain("object lock");
            assertThat(plan()).contains("bucket raw-records has object lock", "target cold, which has no object lock");

            tierAll();

            assertThat(spillway("node", "doctor", "--json").out())
                    .contains("{\"grade\":\"warning\",\"what\":\"objects of bucket"
                            + " raw-records under compliance retention are in target cold, which has no object lock");
        }
    }

    @Nested
    @ExtendWith(WithB2Simulator.class)
    @Tag("faults")
    final class OnB2 extends Scenario {
        @AutoClose
        private B2Buckets cloud;
        private String bucket;

        @BeforeEach
        void makeBucket(B2Simulator server) throws Exception {
            cloud = B2Buckets.on(server);
            bucket = cloud.makeLockable();
        }

        @Override
        List<String> place() throws Exception {
            Path key = Files.writeString(folder.resolve("b2-key"), cloud.keyFile(bucket, "", Stream.concat(
                    B2Buckets.NEEDED.stream(),
                    Stream.of("readBucketRetentions", "readFileRetentions", "writeFileRetentions"))
                    .toList()));
            return List.of("--type", "b2", "--bucket", bucket, "--endpoint", cloud.server().url().toString(),
                    "--credentials", key.toString());
        }

        @Override
        Map<String, Instant> locks() throws Exception {
            Map<String, Instant> locks = new HashMap<>();
            for (B2FileVersion file : cloud.versions(bucket)) {
                if ("compliance".equals(file.getFileRetention().getMode())) {
                    locks.put(file.getFileName(),
                            Instant.ofEpochMilli(file.getFileRetention().getRetainUntilTimestamp()));
                }
            }
            return locks;
        }

        @Override
        void hide(String key) throws Exception {
            cloud.hide(bucket, key);
        }

        @Override
        void overwrite(String key) throws Exception {
            cloud.client().uploadSmallFile(
                    B2UploadFileRequest.builder(cloud.client().getBucketOrNullByName(bucket).getBucketId(), key,
                            "text/plain", B2ByteArrayContentSource.build("foreign".getBytes(UTF_8))).build());
        }

        @Override
        void destroyAll() throws Exception {
            Set<String> locked = locks().keySet();
            for (B2FileVersion file : cloud.versions(bucket)) {
                if (!locked.contains(file.getFileName())) {
                    cloud.client().deleteFileVersion(file);
                }
            }
        }
    }
}
