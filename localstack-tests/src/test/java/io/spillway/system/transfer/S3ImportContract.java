package io.spillway.system.transfer;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.Tag;

import static io.spillway.system.transfer.Operator.bytes;
import static io.spillway.system.transfer.Operator.id;
import static io.spillway.system.transfer.Operator.objects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** What an import from any S3 service keeps. The source and the copy are both read with the AWS SDK, and compared. */
@ResourceLock("S3ImportContract.home") // The subclasses share the static fields.
abstract class S3ImportContract {
    @TempDir
    static Path home;
    static Launch launch;
    static ApplianceProcess appliance;
    static Operator operator;
    static S3Client copy;

    abstract URI endpoint();

    abstract AwsCredentials credentials() throws IOException;

    String region() {
        return "us-east-1";
    }

    /** Whether only the copy has this version, because the source has changed its date since the first run. */
    boolean isSuperseded(String description) {
        return false;
    }

    boolean keepsVersions() {
        return true;
    }

    @BeforeAll
    static void startDestination() throws Exception {
        launch = Launch.on(home.resolve("data"));
        operator = new Operator(launch.data());
        appliance = ApplianceProcess.start(launch);
        copy = Operator.s3(appliance.s3(), ApplianceCredentials.of(launch.data()));
    }

    @AfterAll
    static void stopDestination() throws IOException {
        copy.close();
        appliance.close();
    }

    S3Client source() throws IOException {
        return Operator.s3(endpoint(), StaticCredentialsProvider.create(credentials()));
    }

    Object[] command(String from, String to, Object... more) throws IOException {
        Path file = Files.writeString(home.resolve("source-key"),
                "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
                        .formatted(credentials().accessKeyId(), credentials().secretAccessKey()));
        return Stream.concat(
                Stream.of("bucket", "import", "s3://" + from, to, "--endpoint", endpoint(), "--credentials", file,
                        "--region",
                        region()),
                Stream.of(more)).toArray();
    }

    @Test
    void theWholeHistoryArrivesAndASecondRunAddsOnlyWhatIsNew() throws Exception {
        assumeTrue(keepsVersions(), "the source keeps no versions");
        Instant until = Instant.now().plus(30, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS);
        String odd = "a b+c%20/\u00fc&<.txt";
        try (S3Client source = source()) {
            source.createBucket(request -> request.bucket("history").objectLockEnabledForBucket(true));
            String first = put(source, "history", "doc", "one");
            put(source, "history", "doc", "two");
            source.deleteObject(request -> request.bucket("history").key("doc"));
            put(source, "history", "doc", "two");
            put(source, "history", odd, "gone");
            source.deleteObject(request -> request.bucket("history").key(odd));
            source.putObject(request -> request.bucket("history").key("locked").contentType("text/x-own")
                    .cacheControl("no-cache").contentEncoding("gzip").metadata(Map.of("author", "Ann Lee"))
                    .tagging("a=1&b=2")
                    .objectLockMode("COMPLIANCE").objectLockRetainUntilDate(until).objectLockLegalHoldStatus("ON"),
                    RequestBody.fromString("not really gzip"));
            put(source, "history", "folder/", "");
            putInParts(source, "history", "parts", 6 << 20, 5 << 20, 1000);
            List<String> before = describe(source, "history");

            assertThat(operator.refusal(command("history", "history", "--wait"))).contains("compliance mode", "--yes");
            JsonNode job = operator.ask(command("history", "history", "--wait", "--yes"));

            assertThat(objects(job, "/progress/copied")).isEqualTo(9);
            assertThat(job.at("/plan/deleteMarkers").asInt()).isEqualTo(2);
            assertThat(findings(job)).isEmpty();
            assertThat(job.at("/plan/locks").asText())
                    .contains("compliance mode until " + until.toString().substring(0, 10), "legal hold");
            assertThat(describe(copy, "history")).isEqualTo(before)
                    .anyMatch(line -> line.contains("COMPLIANCE " + until));
            assertThat(describe(source, "history")).as("the source").isEqualTo(before);
            assertThat(copy.headObject(request -> request.bucket("history").key("parts").partNumber(2)).contentLength())
                    .isEqualTo(5 << 20);

            put(source, "history", odd, "back");
            source.putObjectTagging(request -> request.bucket("history").key("doc").versionId(first)
                    .tagging(tags -> tags.tagSet(Tag.builder().key("late").value("yes").build())));
            source.putObjectLegalHold(
                    request -> request.bucket("history").key("parts").legalHold(hold -> hold.status("ON")));

            assertThat(objects(operator.ask(command("history", "history", "--wait")), "/progress/copied")).isEqualTo(3);
            assertThat(describe(copy, "history")).filteredOn(line -> !isSuperseded(line))
                    .isEqualTo(describe(source, "history"));
        }
    }

    @Test
    void aPrefixOfABucketWithoutVersionsArrivesWithItsChanges() throws Exception {
        try (S3Client source = source()) {
            source.createBucket(request -> request.bucket("plain"));
            for (String key : List.of("2019/a", "2019/b", "2019/c", "2019-other")) {
                put(source, "plain", key, key);
            }
            assertThat(objects(operator.ask(command("plain/2019", "plain/old", "--wait")), "/report/identical"))
                    .isEqualTo(3);
            put(source, "plain", "2019/a", "changed");
            put(copy, "plain", "old/b", "a client's");
            Tag keep = Tag.builder().key("keep").value("true").build();
            copy.putObjectTagging(request -> request.bucket("plain").key("old/c").tagging(tags -> tags.tagSet(keep)));

            JsonNode job = operator.exits(4, command("plain/2019", "plain/old", "--wait"));

            assertThat(objects(job, "/progress/copied")).isOne();
            assertThat(findings(job)).containsExactly("newer b", "missing b");
            assertThat(copy.getObjectTagging(request -> request.bucket("plain").key("old/c")).tagSet())
                    .containsExactly(keep);
            assertThat(copy.getObjectAsBytes(request -> request.bucket("plain").key("old/a")).asUtf8String())
                    .isEqualTo("changed");
            assertThat(copy.getBucketVersioning(request -> request.bucket("plain")).status()).isNull();
            assertThat(operator.refusal(command("absent", "plain"))).contains("NoSuchBucket");
        }
    }

    /** The versions of one key span two pages of the listing, and the kill comes in their middle. */
    @Test
    void versionsStayInOrderThroughAKillAndANewMasterKey() throws Exception {
        importVersionsThroughAKill();
    }

    final void importVersionsThroughAKill() throws Exception {
        assumeTrue(keepsVersions(), "the source keeps no versions");
        try (S3Client source = source()) {
            source.createBucket(request -> request.bucket("many"));
            source.putBucketVersioning(
                    request -> request.bucket("many").versioningConfiguration(it -> it.status("Enabled")));
            IntStream.range(0, 980).parallel().forEach(i -> put(source, "many", "a/" + i, ""));
            for (int i = 0; i < 40; i++) {
                put(source, "many", "b", "%1000d".formatted(i / 2));
            }
            String id = id(operator.ask(command("many", "many", "--rate", "2KB")));
            operator.await(id, job -> job.at("/progress/done/bytes").asLong() > 3000);
            assertThat(operator.run("key", "master", "rotate").code()).isZero();

            appliance.kill();
            assertThat(appliance.output() + Operator.sh(launch.data(), "grep -rlaF -e '%s' . || true"
                    .formatted(credentials().secretAccessKey()))).doesNotContain(credentials().secretAccessKey(), "./");
            stopDestination();
            startDestination();
            operator.ask("job", "limit", id, "default");

            assertThat(objects(operator.awaitExit(0, id), "/report/identical")).isEqualTo(1020);
            assertThat(versions(copy, "many").stream().map(S3ImportContract::identity))
                    .containsExactlyElementsOf(
                            versions(source, "many").stream().map(S3ImportContract::identity).toList());
        }
    }

    /** LocalStack encrypts every object, as AWS does. SeaweedFS does not list the version of a typed folder marker. */
    private static List<String> findings(JsonNode job) {
        return operator.findings(job).stream()
                .filter(finding -> !finding.matches("unlisted folder/")).toList();
    }

    /** A bucket policy that lets everybody list and get. */
    static String listAndGet(String bucket) {
        return """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
                  "Action": ["s3:ListBucket", "s3:GetObject"], "Resource": ["arn:aws:s3:::%1$s", "arn:aws:s3:::%1$s/*"]}]}
                """
                .formatted(bucket);
    }

    static String put(S3Client client, String bucket, String key, String text) {
        return client.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromString(text)).versionId();
    }

    static void putInParts(S3Client client, String bucket, String key, int... sizes) {
        String upload = client.createMultipartUpload(request -> request.bucket(bucket).key(key).contentType("a/b")
                .checksumAlgorithm("CRC32")).uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int size : sizes) {
            int number = parts.size() + 1;
            var part = client.uploadPart(request -> request.bucket(bucket).key(key).uploadId(upload).partNumber(number)
                    .checksumAlgorithm("CRC32"), RequestBody.fromBytes(bytes(key + number, size)));
            parts.add(CompletedPart.builder().partNumber(number).eTag(part.eTag()).checksumCRC32(part.checksumCRC32())
                    .build());
        }
        client.completeMultipartUpload(
                request -> request.bucket(bucket).key(key).uploadId(upload).multipartUpload(all -> all.parts(parts)));
    }

    static List<ObjectVersion> versions(S3Client client, String bucket) {
        return client.listObjectVersionsPaginator(request -> request.bucket(bucket)).versions().stream().toList();
    }

    private static String identity(ObjectVersion version) {
        return "%s %s %s %d latest=%b".formatted(version.key(), version.lastModified(), version.eTag(), version.size(),
                version.isLatest());
    }

    /** Everything that a client can see of a bucket, but version ids. */
    private static List<String> describe(S3Client client, String bucket) {
        List<String> lines = new ArrayList<>();
        lines.add("folder " + client.headObject(request -> request.bucket(bucket).key("folder/")).lastModified());
        for (ObjectVersion version : versions(client, bucket)) {
            if (version.key().equals("folder/")) {
                continue;
            }
            var read = client.getObjectAsBytes(
                    request -> request.bucket(bucket).key(version.key()).versionId(version.versionId()));
            var got = read.response();
            var tags = client.getObjectTagging(
                    request -> request.bucket(bucket).key(version.key()).versionId(version.versionId()));
            lines.add("%s bytes=%d %s %s %s %s %s %s %s %s".formatted(identity(version),
                    Arrays.hashCode(read.asByteArray()),
                    got.contentType(), got.cacheControl(), got.contentEncoding(), got.metadata(),
                    tags.tagSet().stream().map(tag -> tag.key() + "=" + tag.value()).sorted().toList(),
                    got.objectLockModeAsString(), got.objectLockRetainUntilDate(),
                    got.objectLockLegalHoldStatusAsString()));
        }
        client.listObjectVersions(request -> request.bucket(bucket)).deleteMarkers().forEach(
                marker -> lines.add(
                        "marker %s %s latest=%b".formatted(marker.key(), marker.lastModified(), marker.isLatest())));
        return lines;
    }
}
