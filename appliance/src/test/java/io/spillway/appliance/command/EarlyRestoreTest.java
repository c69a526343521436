package io.spillway.appliance.command;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.common.ExitCode;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredSource;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.account.CredentialsFile;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.tier.backup.FileSource;
import io.spillway.tier.pack.CompressedFile;
import io.spillway.tiering.targets.RestoreSource;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Isolated, because an appliance takes over the process's logging. */
@Isolated
class EarlyRestoreTest extends DisasterScenario {
    private Appliance serve() throws Exception {
        return Appliance.start(new Configuration.Builder().dataDirectory(folder.resolve("restored-1/data").toString())
                .s3("127.0.0.1:0").adminAddress("127.0.0.1:0").build(), "test", Map.of(), Clock.systemUTC(),
                Optional.empty());
    }

    private static S3Client s3(Appliance appliance) throws Exception {
        Map<String, String> key = CredentialsFile.read(appliance.data().resolve("credentials"));
        return S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(key.get("aws_access_key_id"), key.get("aws_secret_access_key"))))
                .overrideConfiguration(client -> client.retryStrategy(AwsRetryStrategy.doNotRetry())).build();
    }

    private static CommandRun run(Appliance appliance, String command) {
        return CommandRun.of((Object[]) (command + " --data " + appliance.data()).split(" "));
    }

    private static byte[] read(S3Client s3, String bucket, String key) {
        return s3.getObjectAsBytes(get -> get.bucket(bucket).key(key)).asByteArray();
    }

    private static void write(S3Client s3, String bucket) {
        s3.putObject(put -> put.bucket(bucket).key("new"), RequestBody.fromString("new"));
    }

    private TierOnDisk startWithTwoBuckets(String encryption) throws Exception {
        TierOnDisk lost = start("a");
        addTarget(lost, "cold", "encryption", encryption);
        tier(lost, "first", "one", "cold");
        tier(lost, "second", "two", "cold");
        backUp(lost, "cold");
        return lost;
    }

    private CommandRun restoreEarly() {
        return restore("cold", "--no-wait", "--buckets", "first", "--master-key", folder.resolve("a/data/master.key"));
    }

    private static String refOf(TierOnDisk node, String bucket) throws Exception {
        return node.engine().findContainer(new ContainerName(bucket)).orElseThrow().ref().value();
    }

    @Test
    void theFirstBucketServesWhileAnotherAnswers503AndARestartFinishesTheJob() throws Exception {
        TierOnDisk lost = startWithTwoBuckets("on");
        lost.put("first", "inline", new byte[]{1});
        backUp(lost, "cold");
        lost.close();

        CommandRun restore = restoreEarly();

        assertThat(restore.code()).as(restore.out()).isZero();
        assertThat(answer(restore).complete()).isFalse();
        assertThat(answer(restore).unfinished()).extracting(bucket -> bucket.asOf() != null).containsExactly(true,
                false);
        Files.move(folder.resolve("cold"), folder.resolve("away"));
        try (Appliance node = serve(); S3Client s3 = s3(node)) {
            assertThat(read(s3, "first", "inline")).containsExactly(1);
            assertThatThrownBy(() -> read(s3, "second", "two")).hasMessageContaining("503");
            assertThatThrownBy(() -> write(s3, "second")).hasMessageContaining("503");
            assertThat(run(node, "node invite").err()).contains("the restore is not finished");
            await(() -> run(node, "job show restore").out().contains("1 of 2"));
            write(s3, "first");
            assertThat(run(node, "status").out()).doesNotContain("damaged");
            assertThat(run(node, "bucket list").code()).isIn(ExitCode.DONE, ExitCode.PARTLY);
        }
        Files.move(folder.resolve("away"), folder.resolve("cold"));
        try (Appliance node = serve(); S3Client s3 = s3(node)) {
            CommandRun job = run(node, "job wait restore");
            assertThat(job.code()).as(job.out() + job.err()).isZero();
            assertThat(read(s3, "second", "two")).isEqualTo(content("two"));
            assertThat(read(s3, "first", "new")).asString().isEqualTo("new");
            write(s3, "second");
            await(() -> run(node, "account list --json").out().contains("\"objects\":{\"has\":5"));
            assertThat(run(node, "backup create --to cold").code()).isZero();
        }
    }

    @Test
    void theJobFallsBackFromADamagedRowAndReportsThatAndLostObjectsWithAnAlarm() throws Exception {
        TierOnDisk lost = startWithTwoBuckets("off");
        lost.put("second", "only-local", content("local"));
        backUp(lost, "cold");
        ahead = Duration.ofDays(1);
        lost.put("second", "in-a-damaged-row", new byte[1]);
        backUp(lost, "cold");
        String second = refOf(lost, "second");
        lost.close();
        damageRow(second);

        assertThat(restoreEarly().code()).isZero();

        try (Appliance node = serve(); S3Client s3 = s3(node)) {
            assertThat(run(node, "job wait restore").code()).isEqualTo(ExitCode.PARTLY);
            assertThat(run(node, "job show restore").out().replaceAll("\\s+", " "))
                    .contains("checksum mismatch", "the bytes of 1 object");
            assertThat(s3.listObjectsV2(list -> list.bucket("second")).contents()).extracting(S3Object::key)
                    .containsExactly("only-local", "two");
            assertThat(run(node, "object lost").out()).contains("only-local");
            write(s3, "second");
            await(() -> run(node, "status").out().contains("spillway job show restore"));
            assertThat(run(node, "status").out().replaceAll("\\s+", " "))
                    .contains("incomplete restore", "the bytes of 1 object").doesNotContain("has failed", "repeated");
        }
    }

    /** Changes a row in a bucket's newest backup, and gives the result a valid checksum in the target. */
    private void damageRow(String bucket) throws Exception {
        try (var target = RestoreSource.open(
                new TargetRequest("cold", "directory", Map.of("path", folder.resolve("cold").toString()), Map.of()),
                new TargetProviders(folder.resolve("unused"), List.of()))) {
            CloudStore store = target.target().store();
            CloudKey key = store.listAll(target.cluster() + "/backups/" + bucket + "/", 100).getLast().key();
            try (InputStream stored = CompressedFile
                    .decompress(StoredSource.stream(store.open(CloudRef.newest(key), ReadRange.WHOLE)))) {
                String plain = new String(stored.readAllBytes(), StandardCharsets.ISO_8859_1);
                Path damaged = Files.writeString(folder.resolve("damaged"),
                        plain.replace("in-a-damaged-row", "in-a-damaged-rox"), StandardCharsets.ISO_8859_1);
                var _ = store.put(key, FileSource.of(damaged), PutCondition.ALWAYS, new InMemoryUploadJournal());
            }
        }
    }
}
