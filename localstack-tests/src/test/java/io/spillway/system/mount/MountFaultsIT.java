package io.spillway.system.mount;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;

import io.spillway.system.appliance.ApplianceCredentials;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("faults")
class MountFaultsIT extends MountScenario {
    @Test
    void randomOperationsOnFilesLargerThanTheCacheMatchALocalFileSystem() throws IOException {
        compareWithLocal(mount, 2, 80, 24 * MIB);
    }

    @Test
    void aVersionedBucketBehavesTheSame() throws IOException {
        bucket.createAnother("versioned");
        try (S3Client s3 = s3();
                MountProcess versioned = mount("versioned/a/prefix", "versioned")) {
            s3.putBucketVersioning(
                    put -> put.bucket("versioned").versioningConfiguration(versioning -> versioning.status("Enabled")));
            compareWithLocal(versioned, 3, 600, 20_000);
        }
    }

    @Test
    void aBucketWithDefaultRetentionTakesWrites() throws IOException {
        try (S3Client s3 = s3()) {
            s3.createBucket(create -> create.bucket("locked").objectLockEnabledForBucket(true));
            s3.putObjectLockConfiguration(
                    put -> put.bucket("locked").objectLockConfiguration(lock -> lock.objectLockEnabled("Enabled")
                            .rule(rule -> rule.defaultRetention(retention -> retention.mode("GOVERNANCE").days(1)))));
        }
        try (MountProcess locked = mount("locked", "locked")) {
            for (int length : List.of(9 * MIB, 10)) {
                assertThat(Files.write(locked.path("file"), bytes(length))).hasBinaryContent(bytes(length));
            }
        }
    }

    @Test
    void aConflictKeepsPartsThatHaveLeftTheCache() throws IOException {
        loseConflict(20 * MIB);
    }

    @Test
    void aKillLosesNothingSyncedAndSigtermStoresTheRest() throws IOException {
        try (MountProcess killed = mount(BUCKET, "restarted")) {
            FileChannel file = FileChannel.open(killed.path("synced"), StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
            file.write(ByteBuffer.wrap(bytes(5000)));
            file.force(true);
            file.write(ByteBuffer.wrap(bytes(9 * MIB)));
            killed.kill();
            assertThatThrownBy(file::close).isInstanceOf(IOException.class);
            // What a kill between two pages of a folder's rename leaves.
            bucket.put("new/1", bytes(1));
            bucket.put("old/2", bytes(2));
            bucket.put(".spillway-mount/rename-1", "old/\0new/\0".getBytes(UTF_8));

            try (MountProcess again = mount(BUCKET, "restarted")) {
                assertThat(again.path("synced")).hasBinaryContent(bytes(5000));
                assertThat(bucket.keys()).contains("new/1", "new/2").doesNotContain("old/2",
                        ".spillway-mount/rename-1");
                OutputStream open = Files.newOutputStream(again.path("open"));
                open.write(bytes(9));
                assertThat(again.stop()).isZero();
                assertThat(again.isMounted()).isFalse();
                assertThat(bucket.read("open").orElseThrow()).isEqualTo(bytes(9));
                assertThatThrownBy(open::close).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void twoMountsAppendInTurn() throws IOException {
        try (MountProcess second = mount(BUCKET, "second")) {
            second.sh("for i in {1..20}; do echo $i >>log; echo $i >>../mount/log; seq $i | sed p | cmp - log; done");
        }
    }

    @Test
    void aLostResponseIsNoConflictAndASmallChangeUploadsOnePart() throws IOException {
        Files.write(folder.resolve("large"), bytes(25 * MIB));
        try (LossyProxy proxy = new LossyProxy(appliance.s3());
                MountProcess lossy = new MountProcess(BUCKET + "/lossy", folder.resolve("lossy"), data(),
                        proxy.endpoint())) {
            for (var step : List.of(Map.entry("PUT ", "mkdir d"), Map.entry("PUT ", "echo 1 | tee d/a"),
                    Map.entry("PUT ", "echo 2 | tee -a d/a"), Map.entry("renameObject", "mv d/a d/b"),
                    Map.entry("renamePrefix", "mv d e"), Map.entry("<CompleteMultipartUpload>", "cp ../large e"),
                    Map.entry("<CompleteMultipartUpload>", "echo 3 | tee -a ../large e/large"))) {
                proxy.uploaded.set(0);
                proxy.lose.set(step.getKey());
                lossy.sh(step.getValue());
                assertThat(proxy.lose).as(step.getValue()).hasValue(null);
            }
            assertThat(proxy.uploaded).hasValueLessThan(2 * MIB);
            assertThat(lossy.sh("cmp ../large e/large; ls e; cat e/b").lines()).containsExactly("b", "large", "1", "2");
        }
    }

    @Test
    void anUploadThatIsCorruptedInTransitIsSentAgain() throws IOException {
        try (LossyProxy proxy = new LossyProxy(appliance.s3());
                MountProcess noisy = new MountProcess(BUCKET + "/noisy", folder.resolve("noisy"), data(),
                        proxy.endpoint())) {
            for (int repeats : List.of(10, MIB)) {
                byte[] contents = "contents ".repeat(repeats).getBytes(UTF_8);
                proxy.corrupt.set("contents ");
                Files.write(noisy.path("file"), contents);
                assertThat(proxy.corrupt).hasValue(null);
                assertThat(bucket.read("noisy/file").orElseThrow()).isEqualTo(contents);
            }
        }
    }

    private static S3Client s3() throws IOException {
        return S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(ApplianceCredentials.of(data())).build();
    }
}
