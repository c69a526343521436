package io.spillway.system.encryption;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

import static io.spillway.system.encryption.Site.BUCKET;
import static io.spillway.system.encryption.Site.PLAIN;
import static io.spillway.system.encryption.Site.S3;
import static io.spillway.system.encryption.Site.refused;
import static org.assertj.core.api.Assertions.assertThat;

/** Server-side encryption together with TLS, repair and import. */
@Tag("faults")
class EncryptedOperationsIT {
    @TempDir
    Path folder;

    @Test
    void customerKeysNeedNoSettingOverTls() throws Exception {
        Path store = folder.resolve("s3.p12");
        String password = "for-this-test";
        assertThat(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-alias", "s3", "-keyalg", "EC", "-dname", "CN=s3", "-ext", "san=ip:127.0.0.1",
                "-keystore", store.toString(), "-storepass", password).start().waitFor()).isZero();
        KeyStore identity = KeyStore.getInstance(store.toFile(), password.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(identity);
        try (Site site = new Site(Launch.on(folder.resolve("data")).with(
                "s3.tls.certificate=" + pem("s3.crt", "CERTIFICATE", identity.getCertificate("s3").getEncoded()),
                "s3.tls.key="
                        + pem("s3.key", "PRIVATE KEY", identity.getKey("s3", password.toCharArray()).getEncoded())))) {
            assertThat(site.process.s3()).hasScheme("https");
            site.s3.close();
            site.s3 = site.client(site.launch)
                    .httpClientBuilder(Apache5HttpClient.builder().tlsTrustManagersProvider(trust::getTrustManagers))
                    .build();
            site.withBucket().putAll();
            site.assertAllReadable();
            refused(403, "AccessDenied", () -> site.get("customer", Site.customer("b")));
        }
        assertThat(Site.filesWithPlaintext(folder)).isEmpty();
    }

    private Path pem(String file, String label, byte[] der) throws IOException {
        return Files.writeString(folder.resolve(file), "-----BEGIN %s-----%n%s%n-----END %s-----%n".formatted(label,
                Base64.getMimeEncoder().encodeToString(der), label));
    }

    @ParameterizedTest
    @CsvSource({"copies(2),2", "erasure(2+1),3"})
    void repairRebuildsALostDiskWithoutKeys(String policy, int width) throws Exception {
        Path data = folder.resolve("data");
        Launch launch = Site.on(data).with("storage-policies.safe=" + policy, "storage-policy.default=safe",
                IntStream.rangeClosed(0, width).mapToObj(disk -> data + "/v" + disk)
                        .collect(Collectors.joining(",", "volumes=", "")));
        try (Site site = new Site(launch).withBucket()) {
            site.putAll();
            List<String> volumes = site.ask("object", "explain", BUCKET + "/customer")
                    .at("/placement/metachunks/0/chunks")
                    .findValuesAsText("volume");
            assertThat(volumes).hasSize(width);
            wipe(data, volumes.getFirst());
            assertThat(CommandProcess.within("volume", "abandon", volumes.getFirst(), "--yes", "--data", data).code())
                    .isZero();
            Poll.awaitThat("the repair", Site.SOON,
                    () -> Site.KINDS.keySet().stream().flatMap(kind -> Stream.of(kind, kind + 1_100_000))
                            .noneMatch(
                                    key -> site.run("object", "explain", BUCKET + "/" + key).out()
                                            .contains(volumes.getFirst())));
            // Reads now depend on the rebuilt chunks.
            wipe(data, volumes.get(1));
            site.assertAllReadable();
        }
        assertThat(Site.filesWithPlaintext(folder)).isEmpty();
    }

    private static void wipe(Path data, String volume) throws Exception {
        List<Path> chunks = new ArrayList<>();
        try (var disks = Files.newDirectoryStream(data, "v[0-9]")) {
            for (Path disk : disks) {
                if (Files.readString(disk.resolve("spillway-volume")).contains(volume)) {
                    try (Stream<Path> files = LiveFolder.walk(disk)) {
                        files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}"))
                                .forEach(chunks::add);
                    }
                }
            }
        }
        assertThat(chunks).isNotEmpty().allSatisfy(Files::delete);
    }

    @Test
    void anImportAppliesTheDefaultOfTheBucketAndAnExportDecrypts() throws Exception {
        Path share = Files.createDirectory(folder.resolve("share"));
        List<Integer> sizes = List.of(0, 100, 3_000_000);
        for (int size : sizes) {
            Files.write(share.resolve("f" + size), Site.text(size));
        }
        try (Site site = new Site(Site.on(folder.resolve("data"))).withBucket();
                Site source = new Site(Site.on(folder.resolve("source"))).withBucket()) {
            site.s3.putBucketEncryption(put -> put.bucket(BUCKET).serverSideEncryptionConfiguration(all -> all.rules(
                    ServerSideEncryptionRule.builder().applyServerSideEncryptionByDefault(
                            rule -> rule.sseAlgorithm("aws:kms").kmsMasterKeyID("payroll")).build())));
            assertThat(site.ask("bucket", "import", share, BUCKET, "--wait").at("/report/identical/objects").asInt())
                    .isEqualTo(3);
            assertThat(site.ask("bucket", "import", share, BUCKET, "--wait").at("/progress/copied/objects").asInt(-1))
                    .isZero();
            Path exported = Files.createDirectory(folder.resolve("exported"));
            site.ask("bucket", "export", BUCKET, exported, "--wait");
            for (int size : sizes) {
                assertThat(site.head("f" + size, PLAIN).ssekmsKeyId()).isEqualTo("payroll");
                assertThat(exported.resolve("f" + size)).hasBinaryContent(Site.text(size));
            }

            String upload = source.begin("parts", S3);
            source.complete("parts", upload, source.part("parts", upload, 1, Site.text(Site.PART), PLAIN),
                    source.part("parts", upload, 2, Site.text(99), PLAIN));
            site.ask("bucket", "import", "s3://" + BUCKET, BUCKET + "/remote", "--endpoint", source.process.s3(),
                    "--credentials",
                    source.launch.data().resolve("credentials"), "--wait");
            assertThat(site.head("remote/parts", PLAIN).ssekmsKeyId()).isEqualTo("payroll");
            assertThat(Arrays.mismatch(site.get("remote/parts", PLAIN), source.get("parts", PLAIN))).isEqualTo(-1);
        }
        assertThat(Site.filesWithPlaintext(folder.resolve("data"))).isEmpty();
    }
}
