package io.spillway.system.encryption;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

import static io.spillway.system.encryption.Site.BUCKET;
import static io.spillway.system.encryption.Site.CUSTOMER;
import static io.spillway.system.encryption.Site.PLAIN;
import static io.spillway.system.encryption.Site.S3;
import static io.spillway.system.encryption.Site.SSE;
import static io.spillway.system.encryption.Site.refused;
import static org.assertj.core.api.Assertions.assertThat;
/** SSE-S3, SSE-KMS and SSE-C through the AWS SDK. */
class ServerSideEncryptionIT {
    @TempDir
    static Path folder;
    private static Site site;

    @BeforeAll
    static void start() throws Exception {
        site = new Site(Site.on(folder.resolve("data"))).withBucket();
        site.putAll();
        assertThat(Site.filesWithPlaintext(folder)).as("chunks, databases and the log").isEmpty();
        site.put("plain100", 100, PLAIN);
        assertThat(Site.filesWithPlaintext(folder)).isNotEmpty();
    }

    @AfterAll
    static void stop() throws IOException {
        site.close();
    }

    @Test
    void objectsPartsAndRangesAreDecrypted() {
        site.assertAllReadable();
        assertThat(site.head("s3100", PLAIN).eTag()).contains(HexFormat.of().formatHex(Site.md5(Site.text(100))));
        assertThat(site.head("s3", PLAIN).serverSideEncryptionAsString()).isEqualTo("AES256");
        assertThat(site.head("kms", PLAIN).ssekmsKeyId()).isEqualTo("payroll");
        assertThat(site.head("customer", CUSTOMER).sseCustomerKeyMD5())
                .isEqualTo(CUSTOMER.get(SSE + "-customer-key-md5"));
        assertThat(site.head("s3", PLAIN).sdkHttpResponse().headers().toString()).doesNotContain("BUILT_IN");
    }

    @Test
    void aCopyHasTheEncryptionOfItsRequestAndNotOfItsSource() {
        List<Map<String, String>> kinds = List.of(PLAIN, S3, Site.kms("other"), CUSTOMER, Site.customer("b"));
        for (Map<String, String> from : kinds) {
            for (Map<String, String> to : kinds) {
                site.put("source", 100, from);
                for (String key : List.of("copy", "source")) {
                    site.s3.copyObject(copy -> copy.sourceBucket(BUCKET).sourceKey("source").destinationBucket(BUCKET)
                            .destinationKey(key)
                            .metadataDirective("REPLACE").overrideConfiguration(copying(from, to)));
                    site.assertText(key, 100, to);
                    assertThat(site.head(key, Site.keyOf(to)).serverSideEncryptionAsString()).isEqualTo(to.get(SSE));
                }
            }
        }
    }

    @Test
    void multipartObjectsAreCopiedWholeAndInRanges() {
        site.s3.copyObject(copy -> copy.sourceBucket(BUCKET).sourceKey("customer").destinationBucket(BUCKET)
                .destinationKey("whole").overrideConfiguration(copying(CUSTOMER, S3)));
        site.assertText("whole", Site.PART + 99, S3);
        String upload = site.begin("range", S3);
        var part = site.s3.uploadPartCopy(copy -> copy.sourceBucket(BUCKET).sourceKey("customer")
                .destinationBucket(BUCKET).destinationKey("range")
                .uploadId(upload).partNumber(1).copySourceRange("bytes=3-52")
                .overrideConfiguration(copying(CUSTOMER, PLAIN)));
        assertThat(part.serverSideEncryptionAsString()).isEqualTo("AES256");
        site.complete("range", upload,
                CompletedPart.builder().partNumber(1).eTag(part.copyPartResult().eTag()).build());
        assertThat(site.get("range", PLAIN)).isEqualTo(Arrays.copyOfRange(Site.text(53), 3, 53));
    }

    @Test
    void aPartCopyNeedsTheKeysOfItsSourceAndOfItsUpload() {
        Map<String, String> other = Site.customer("b");
        String upload = site.begin("rekeyed", other);
        BiFunction<Map<String, String>, Map<String, String>, String> part = (from, to) -> site.s3
                .uploadPartCopy(copy -> copy.sourceBucket(BUCKET).sourceKey("customer100").destinationBucket(BUCKET)
                        .destinationKey("rekeyed").uploadId(upload).partNumber(1)
                        .overrideConfiguration(copying(from, to)))
                .copyPartResult().eTag();
        for (var keys : List.of(List.of(PLAIN, other), List.of(CUSTOMER, PLAIN), List.of(CUSTOMER, CUSTOMER),
                List.of(other, other))) {
            refused(400, "InvalidRequest", () -> {
                String _ = part.apply(keys.getFirst(), keys.getLast());
            });
        }
        site.complete("rekeyed", upload,
                CompletedPart.builder().partNumber(1).eTag(part.apply(CUSTOMER, other)).build());
        site.assertText("rekeyed", 100, other);
    }

    private static AwsRequestOverrideConfiguration copying(Map<String, String> from, Map<String, String> to) {
        Map<String, String> headers = new HashMap<>(to);
        Site.keyOf(from).forEach((name, value) -> headers.put(name.replace("x-amz-", "x-amz-copy-source-"), value));
        return Site.with(headers);
    }

    @Test
    void aPartThatIsUploadedTwiceGetsAnotherKeyStream() throws IOException {
        String upload = site.begin("twice", S3);
        Set<String> ciphertexts = new HashSet<>();
        CompletedPart part = null;
        for (int attempt = 0; attempt < 2; attempt++) {
            part = site.part("twice", upload, 1, Site.text(300_000), PLAIN);
            try (Stream<Path> files = LiveFolder.walk(folder.resolve("data/volume"))) {
                for (Path chunk : files.filter(file -> file.toFile().length() / 100_000 == 3).toList()) {
                    ciphertexts.add(HexFormat.of().formatHex(Files.readAllBytes(chunk), 100_000, 100_032));
                }
            }
        }
        assertThat(ciphertexts).hasSize(2);
        site.complete("twice", upload, part);
        site.assertText("twice", 300_000, S3);
    }

    @Test
    void wrongKeysAndParametersAreRefused() {
        refused(400, "InvalidRequest", () -> site.get("customer0", PLAIN));
        refused(400, "", () -> site.head("customer", PLAIN));
        refused(403, "AccessDenied", () -> site.get("customer", Site.customer("b")));
        refused(400, "InvalidRequest", () -> site.get("plain100", CUSTOMER));
        refused(400, "InvalidArgument", () -> site.get("s3", S3));
        refused(400, "InvalidRequest", () -> site.s3.copyObject(copy -> copy.sourceBucket(BUCKET).sourceKey("customer")
                .destinationBucket(BUCKET).destinationKey("customer").metadataDirective("REPLACE")));
        refused(400, "InvalidArgument", () -> site.put("bad", 1, Map.of(SSE, "aes:kms")));
        refused(400, "InvalidArgument", () -> site.put("bad", 1, Map.of(SSE + "-aws-kms-key-id", "payroll")));
        for (String header : List.of(SSE, SSE + "-customer-key", SSE + "-customer-key-md5")) {
            Map<String, String> headers = new HashMap<>(CUSTOMER);
            headers.put(header, "AES256");
            refused(400, "InvalidArgument", () -> site.put("bad", 1, headers));
        }
        String upload = site.begin("bad", CUSTOMER);
        refused(400, "InvalidRequest", () -> site.part("bad", upload, 1, new byte[1], PLAIN));
        refused(400, "InvalidRequest", () -> site.part("bad", upload, 1, new byte[1], Site.customer("b")));
    }

    @Test
    void theBucketDefaultAppliesUntilItIsDeleted() {
        var rule = ServerSideEncryptionRule.builder().bucketKeyEnabled(true)
                .applyServerSideEncryptionByDefault(use -> use.sseAlgorithm("aws:kms").kmsMasterKeyID("books")).build();
        site.s3.putBucketEncryption(
                put -> put.bucket(BUCKET).serverSideEncryptionConfiguration(all -> all.rules(rule)));
        assertThat(site.s3.getBucketEncryption(get -> get.bucket(BUCKET)).serverSideEncryptionConfiguration().rules())
                .containsExactly(rule);
        assertThat(site.put("default", 1, PLAIN).ssekmsKeyId()).isEqualTo("books");
        assertThat(site.s3.createMultipartUpload(create -> create.bucket(BUCKET).key("default")).ssekmsKeyId())
                .isEqualTo("books");
        assertThat(site.put("default", 1, S3).serverSideEncryptionAsString()).isEqualTo("AES256");
        assertThat(site.s3.copyObject(copy -> copy.sourceBucket(BUCKET).sourceKey("default").destinationBucket(BUCKET)
                .destinationKey("default")).ssekmsKeyId()).isEqualTo("books");
        site.s3.deleteBucketEncryption(delete -> delete.bucket(BUCKET));
        assertThat(site.put("default", 1, PLAIN).serverSideEncryption()).isNull();
        refused(404, "ServerSideEncryptionConfigurationNotFoundError",
                () -> site.s3.getBucketEncryption(get -> get.bucket(BUCKET)));
    }

    @Test
    void anExportWritesPlaintextAndReportsWhatNeedsACustomerKey(@TempDir Path exported) {
        CommandProcess export = site.run("bucket", "export", BUCKET, exported, "--wait");
        assertThat(export.out()).as(export.err()).containsIgnoringCase("unreadable");
        assertThat(exported.resolve("kms100")).hasBinaryContent(Site.text(100));
        assertThat(exported.resolve("customer100")).doesNotExist();
    }
}
