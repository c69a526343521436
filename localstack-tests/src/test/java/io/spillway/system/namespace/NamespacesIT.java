package io.spillway.system.namespace;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;
import software.amazon.awssdk.services.s3.model.Transition;

import static io.spillway.system.namespace.Tenant.BUCKET;
import static io.spillway.system.namespace.Tenant.SOON;
import static io.spillway.system.namespace.Tenant.curl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Two namespaces with the same account and bucket names, on one node. */
class NamespacesIT {
    @TempDir
    private static Path folder;
    @AutoClose
    private static RunningAppliance node;
    private static Tenant main;
    private static Tenant lab;

    @BeforeAll
    static void start() throws Exception {
        Path data = folder.resolve("data");
        Path disk = data.resolve("disk");
        Path flash = data.resolve("flash");
        node = EmbeddedAppliance.start(Launch.on(data).with("volumes=" + disk + "," + flash, "slots.flash=" + flash,
                "storage-policies.fast=copies(1) on flash", "swift.address=127.0.0.1:0", "tier.release-grace=1s",
                "tier.interval=200ms"));
        main = Tenant.create(data, "default", "us-east-1");
        main.cli().done("namespace create lab --region eu-lab-1 --domain lab.test --storage-policy fast --slots flash");
        lab = Tenant.create(data, "lab", "eu-lab-1");
        for (Tenant tenant : List.of(main, lab)) {
            tenant.createBucket(node, BUCKET);
            assertThat(tenant.put(node, "a", tenant.region())).isEqualTo(200);
        }
        main.createBucket(node, "only-main");
        try (S3Client s3 = main.s3(node)) {
            s3.putObject(put -> put.bucket("only-main").key("a"), RequestBody.fromString("public"));
            publish(s3, "only-main", "\"*\"");
        }
    }

    private static void publish(S3Client s3, String bucket, String principal) {
        s3.deletePublicAccessBlock(delete -> delete.bucket(bucket));
        s3.putBucketPolicy(put -> put.bucket(bucket)
                .policy("""
                        {"Statement":[{"Effect":"Allow","Principal":%s,"Action":"s3:GetObject","Resource":"arn:aws:s3:::%s/*"}]}"""
                        .formatted(principal, bucket)));
    }

    @Test
    void theKeySelectsTheNamespaceAndItsRegion() throws Exception {
        assertThat(main.get(node, "a")).isEqualTo("us-east-1");
        assertThat(lab.get(node, "a")).isEqualTo("eu-lab-1");
        assertThat(new Tenant(lab.cli(), main.region(), lab.keyId(), lab.secret()).get(node, "a"))
                .isEqualTo("AuthorizationHeaderMalformed");
        try (S3Client s3 = lab.s3(node)) {
            assertThat(s3.listBuckets().buckets()).extracting(one -> one.name() + " " + one.bucketRegion())
                    .containsExactly("photos eu-lab-1");
            assertThat(s3.listObjectsV2(list -> list.bucket(BUCKET)).name()).isEqualTo(BUCKET);
            s3.copyObject(
                    copy -> copy.sourceBucket(BUCKET).sourceKey("a").destinationBucket(BUCKET).destinationKey("b"));
            assertThat(lab.get(node, "b")).isEqualTo("eu-lab-1");
            assertThatThrownBy(() -> s3.copyObject(
                    copy -> copy.sourceBucket("only-main").sourceKey("a").destinationBucket(BUCKET)
                            .destinationKey("c")))
                    .hasMessageContaining("bucket does not exist");
        }
        for (String list : List.of("key list", "account list", "bucket usage")) {
            assertThat(main.cli().done(list)).contains("research").doesNotContain("lab~");
            assertThat(lab.cli().done(list)).contains("lab~research").doesNotContain("only-main", main.keyId());
        }
        String token = "Authorization: Bearer s3:" + lab.keyId() + ":" + lab.secret();
        assertThat(curl("-H", token, node.admin() + "/v1/s3/objects?bucket=photos&namespace=default"))
                .contains("lab~research");
        assertThat(curl(node.admin() + "/metrics")).contains("spillway_namespace_buckets{namespace=\"lab\"} 1");
    }

    @Test
    void theHostNameSelectsItForAnonymousRequests() throws Exception {
        try (S3Client s3 = lab.s3(node)) {
            assertThatThrownBy(() -> publish(s3, BUCKET, "{\"AWS\":\"research\"}"))
                    .hasMessageContaining("outside this namespace");
            publish(s3, BUCKET, "{\"AWS\":\"lab~research\"}");
            assertThatThrownBy(() -> s3.putBucketAcl(put -> put.bucket(BUCKET).grantRead("id=research")))
                    .hasMessageContaining("no such account");
            publish(s3, BUCKET, "\"*\"");
        }
        assertThat(curl("-H", "Host: lab.test", node.s3() + "/photos/a")).isEqualTo("eu-lab-1 200");
        assertThat(curl("-H", "Host: photos.lab.test", node.s3() + "/a")).isEqualTo("eu-lab-1 200");
        assertThat(curl("-H", "Host: lab.test", node.s3() + "/only-main/a")).endsWith("404");
        assertThat(curl(node.s3() + "/photos/a")).endsWith("403");
        assertThat(curl(node.s3() + "/lab~photos/a")).contains("InvalidBucketName");
    }

    private static String iam(Tenant caller, String form) throws IOException {
        return curl("--aws-sigv4", "aws:amz:us-east-1:iam", "-u", caller.keyId() + ":" + caller.secret(), "-d", form,
                node.s3() + "/");
    }

    @Test
    void aRoleCannotBeAssumedFromAnotherNamespace() throws Exception {
        assertThat(iam(lab, "Action=CreateRole&RoleName=reader&AssumeRolePolicyDocument=" + URLEncoder.encode(
                """
                        {"Statement":[{"Effect":"Allow","Principal":{"AWS":["research","lab~research"]},"Action":"sts:AssumeRole"}]}""",
                StandardCharsets.UTF_8))).endsWith("200");
        String assume = "Action=AssumeRole&RoleSessionName=me&RoleArn=arn:aws:iam::lab~research:role/reader";
        assertThat(iam(lab, assume)).endsWith("200");
        assertThat(iam(main, assume)).endsWith("403");
    }

    @Test
    void aSwiftTokenStaysInItsNamespace() throws Exception {
        String login = main.cli().json("status").get("swift").asText();
        String token = curl("-i", "-H", "X-Auth-User: " + lab.keyId(), "-H", "X-Auth-Key: " + lab.secret(), login)
                .lines()
                .filter(line -> line.startsWith("X-Auth-Token:")).findFirst().orElseThrow();
        String storage = login.replace("auth/v1.0", "v1/AUTH_");
        assertThat(curl("-H", token, storage + "lab~research")).isEqualTo("photos\n 200");
        assertThat(curl("-H", token, storage + "lab~research/photos/a")).isEqualTo("eu-lab-1 200");
        assertThat(curl("-H", token, storage + "research/only-main/a")).endsWith("403")
                .isEqualTo(curl("-H", token, storage + "nobody/nothing/a"));
    }

    @Test
    void objectsStayOnTheSlotsOfTheNamespace() throws Exception {
        for (int i = 0; i < 10; i++) {
            assertThat(lab.put(node, "large" + i, "x".repeat(300_000))).isEqualTo(200);
        }
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("data/disk")); S3Client s3 = lab.s3(node)) {
            assertThat(files.filter(file -> file.toFile().length() >= 300_000)).isEmpty();
            assertThatThrownBy(() -> s3.putObject(put -> put.bucket(BUCKET).key("x")
                    .overrideConfiguration(request -> request.putHeader("x-spillway-storage-policy", "single")),
                    RequestBody.empty()))
                    .hasMessageContaining("no storage policy single");
        }
    }

    @Test
    void onlyAnEmptyNamespaceIsRemoved() throws Exception {
        Map.of("Lab", "not legal", "default", "always exists", "x --slots flash", "--storage-policy",
                "x --domain a.lab.test", "overlaps")
                .forEach((options, remedy) -> assertThat(main.cli().refused("namespace create " + options))
                        .contains(remedy));
        main.cli().done("namespace create brief");
        CommandLine brief = Tenant.cli(folder.resolve("data"), "brief");
        brief.done("key create --account one");
        assertThat(main.cli().refused("namespace delete brief")).contains("account one");
        assertThat(main.cli().refused("account delete --yes brief~one")).contains("--namespace");
        brief.done("account delete --yes one");
        assertThat(main.cli().json("namespace create brief --region=").get("region").asText()).isEqualTo(main.region());
        main.cli().done("namespace delete brief");
        assertThat(main.cli().refused("namespace delete brief")).contains("no namespace");
        assertThat(brief.refused("key create --account one")).contains("no namespace", "--namespace brief");
    }

    @Test
    @Tag("faults")
    void functionsWebhooksAndImportsUseItsBuckets() throws Exception {
        Queue<String> events = new ConcurrentLinkedQueue<>();
        HttpServer hook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/",
                call -> {
                    events.add(call.getRequestURI() + " "
                            + new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                    call.sendResponseHeaders(204, -1);
                    call.close();
                });
        hook.start();
        try (S3Client s3 = lab.s3(node)) {
            for (Tenant tenant : List.of(lab, main)) {
                tenant.cli().done("webhook add hook --allow-private --account *",
                        "http://127.0.0.1:" + hook.getAddress().getPort() + "/" + tenant.region());
            }
            s3.putBucketNotificationConfiguration(put -> put.bucket(BUCKET)
                    .notificationConfiguration(rules -> rules.queueConfigurations(
                            QueueConfiguration.builder().queueArn("arn:spillway:sqs:::hook")
                                    .eventsWithStrings("s3:ObjectCreated:*").build())));
            lab.cli().done("function deploy --account research --name f --on created:photos/new/",
                    CommandLine.example("tagger"));
            Path source = Files.createDirectory(folder.resolve("source"));
            Files.writeString(source.resolve("note"), "text");
            lab.cli().done("bucket import --yes --wait", source, "photos/new/");
            Poll.awaitThat("an event and a tag", SOON, () -> !events.isEmpty()
                    && !s3.getObjectTagging(get -> get.bucket(BUCKET).key("new/note")).tagSet().isEmpty());
            assertThat(events.peek()).startsWith("/eu-lab-1").contains("\"awsRegion\":\"eu-lab-1\"",
                    "arn:aws:s3:::photos");
            assertThat(main.cli().json("function list")).isEmpty();
        } finally {
            hook.stop(0);
        }
    }

    @Test
    @Tag("faults")
    void lifecyclesStorageClassesRecallsAndAccessLogsStayInIt() throws Exception {
        main.cli().done("namespace create third");
        Tenant third = Tenant.create(folder.resolve("data"), "third", main.region());
        third.createBucket(node, BUCKET);
        third.cli().done(
                "target add deep --type directory --encryption off --class STANDARD_IA --accounts research --path",
                folder.resolve("deep"));
        try (S3Client s3 = third.s3(node)) {
            s3.putBucketPolicy(put -> put.bucket(BUCKET).policy("""
                    {"Statement":[{"Effect":"Allow","Principal":{"Service":"logging.s3.amazonaws.com"},
                    "Action":"s3:PutObject","Resource":"arn:aws:s3:::photos/log/*"}]}"""));
            s3.putBucketLogging(put -> put.bucket(BUCKET).bucketLoggingStatus(
                    status -> status.loggingEnabled(logging -> logging.targetBucket(BUCKET).targetPrefix("log/"))));
            assertThat(third.put(node, "old", "x".repeat(200_000))).isEqualTo(200);
            s3.putBucketLifecycleConfiguration(put -> put.bucket(BUCKET)
                    .lifecycleConfiguration(all -> all.rules(LifecycleRule.builder()
                            .status("Enabled").filter(filter -> filter.prefix("old"))
                            .transitions(Transition.builder().days(30).storageClass("STANDARD_IA").build()).build())));
            third.cli().done("policy run s3-lifecycle --wait --at", Instant.now().plus(Duration.ofDays(32)));
            Poll.awaitThat("the transition", SOON,
                    () -> "STANDARD_IA"
                            .equals(s3.headObject(head -> head.bucket(BUCKET).key("old")).storageClassAsString()));
            third.cli().done("object recall photos/old --wait");
            Poll.awaitThat("an access log", SOON,
                    () -> s3.listObjectsV2(list -> list.bucket(BUCKET).prefix("log/")).contents()
                            .stream().anyMatch(log -> third.get(node, log.key()).startsWith("third~research photos ")));
        }
    }

    @Test
    @Tag("faults")
    void eachHasItsOwnTargetsAndPoliciesAndIsRestored() throws Exception {
        Path policy = Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: research, containers: [photos] }
                rules: [{ name: old, when: 'container == "photos" && object.key == "old"', then: { tier: cold } }]
                """);
        for (Tenant tenant : List.of(main, lab)) {
            assertThat(tenant.put(node, "old", tenant.region().repeat(20_000))).isEqualTo(200);
            assertThat(tenant.cli().refused("policy apply --yes", policy)).contains("cold");
            tenant.cli().done("target add cold --type directory --encryption off --compression off --path",
                    folder.resolve(tenant.region()));
            tenant.cli().done("policy apply --yes", policy);
            tenant.cli().done("policy run archive --wait --at", Instant.now().plus(Duration.ofDays(2)));
            try (S3Client s3 = tenant.s3(node)) {
                assertThat(s3.headObject(head -> head.bucket(BUCKET).key("old")).storageClassAsString())
                        .isEqualTo("cold");
            }
            assertThat(tenant.cli().json("policy list")).hasSize(1);
            List.of("target audit cold", "target probe cold", "object explain photos/old", "policy pause archive",
                    "policy show archive",
                    "policy simulate " + policy, "bucket insights", "status", "object search photos old",
                    "policy outlook")
                    .forEach(tenant.cli()::done);
        }
        assertThat(main.cli().done("status")).contains("those of namespace default");
        assertThat(lab.cli().json("status").get("namespace").asText()).isEqualTo("lab");
        for (Tenant tenant : List.of(main, lab)) {
            tenant.cli().done("backup create --to cold");
        }
        try (Stream<Path> files = LiveFolder.walk(folder.resolve(lab.region()))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains("only-main")).as("%s", file)
                        .isFalse();
            }
        }
        for (Tenant tenant : List.of(main, lab)) {
            Path restored = folder.resolve("from-" + tenant.region());
            CommandProcess restore = CommandLine.of(restored).run("backup restore --yes --type directory --from",
                    tenant.equals(lab) ? "lab~cold" : "cold",
                    "--path", folder.resolve(tenant.region()), "--master-key", folder.resolve("data/master.key"));
            assertThat(restore.out()).as(restore.err()).contains("restored from target");
            try (var second = EmbeddedAppliance.start(Launch.on(restored).with("storage-policies.fast=copies(1)"))) {
                assertThat(lab.get(second, "old")).isEqualTo(lab.region().repeat(20_000));
                assertThat(main.get(second, "old"))
                        .isEqualTo(tenant.equals(lab) ? "InvalidAccessKeyId" : main.region().repeat(20_000));
                assertThat(Tenant.cli(restored, "lab").done("policy list")).contains("lab~archive");
                assertThat(curl(second.admin() + "/metrics"))
                        .contains("spillway_namespace_buckets{namespace=\"lab\"} 1");
            }
        }
    }
}
