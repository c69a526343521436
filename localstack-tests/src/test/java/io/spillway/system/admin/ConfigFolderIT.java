package io.spillway.system.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** An appliance that is kept in a folder. */
class ConfigFolderIT {
    @TempDir
    Path folder;

    private Path git() {
        return folder.resolve("git");
    }

    private void write(String name, String settings) throws IOException {
        Path file = git().resolve(name + ".yaml");
        Files.createDirectories(file.getParent());
        Files.writeString(file, "apiVersion: spillway/v1\n" + settings + "\n");
    }

    private void describe() throws IOException {
        write("appliance", "");

        write("accounts/research", "max-bytes: 5 TB\nmax-buckets: unlimited");
        write("namespaces/lab", "region: eu-lab-1");
        write("namespaces/lab/accounts/team", "");
        write("namespaces/lab/buckets/photos", "account: team\nmax-objects: 7");
        write("targets/cold", "type: directory\npath: " + folder.resolve("cold")
                + "\nencryption: off\nbandwidth: 20MiB/s\naccounts: [research, default]");
        Files.writeString(folder.resolve("url"), "http://127.0.0.1:1/very-secret\r\n");
        write("webhooks/indexer", "url: { file: ../url }\ninside: true");
        write("alerts/mail", "server: smtp://127.0.0.1:1\ninside: true\nfrom: a@example.com\nto: b@example.com");
        write("buckets/trail", "");
        write("buckets/photos",
                """
                        versioning: Enabled
                        max-bytes: 1GiB
                        public-access-block: deleted
                        ownership-controls: <OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule></OwnershipControls>
                        acl: |
                          <AccessControlPolicy><Owner><ID>default</ID></Owner><AccessControlList><Grant>
                          <Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="CanonicalUser"><ID>research</ID></Grantee>
                          <Permission>READ</Permission></Grant></AccessControlList></AccessControlPolicy>
                        policy: |
                          {"Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:PutBucket*", "Resource": "arn:aws:s3:::photos"}]}
                        object-lock: <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>
                        tagging: "<Tagging><TagSet><Tag><Key>note</Key><Value>Zürich: 1</Value></Tag></TagSet></Tagging>"
                        cors: <CORSConfiguration><CORSRule><AllowedMethod>GET</AllowedMethod><AllowedOrigin>*</AllowedOrigin></CORSRule></CORSConfiguration>
                        website: <WebsiteConfiguration><IndexDocument><Suffix>index.html</Suffix></IndexDocument></WebsiteConfiguration>
                        request-payment: <RequestPaymentConfiguration><Payer>Requester</Payer></RequestPaymentConfiguration>
                        logging: <BucketLoggingStatus><LoggingEnabled><TargetBucket>trail</TargetBucket><TargetPrefix/></LoggingEnabled></BucketLoggingStatus>
                        encryption: |
                          <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>
                          </ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>
                        notification: |
                          <NotificationConfiguration><QueueConfiguration><Id>gone</Id><Queue>arn:spillway:sqs:::indexer</Queue>
                          <Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>
                        lifecycle-minimum-size: varies_by_storage_class
                        lifecycle: |
                          <LifecycleConfiguration><Rule><ID>old</ID><Filter><Prefix> a&amp;b/</Prefix></Filter><Status>Enabled</Status>
                          <Transition><Days>90</Days><StorageClass>cold</StorageClass></Transition></Rule></LifecycleConfiguration>
                        inventory-Weekly.1: |
                          <InventoryConfiguration><Id>Weekly.1</Id><IsEnabled>false</IsEnabled><IncludedObjectVersions>All</IncludedObjectVersions>
                          <Destination><S3BucketDestination><Bucket>arn:aws:s3:::trail</Bucket><Format>CSV</Format></S3BucketDestination></Destination>
                          <Schedule><Frequency>Weekly</Frequency></Schedule></InventoryConfiguration>
                        """);
        policy("archive", "cold", 30);
    }

    private void policy(String name, String target, int days) throws IOException {
        write("policies/" + name, """
                policy: %s
                applies: { containers: [photos] }
                rules:
                  - { name: old, when: object.age > days(%d), then: { tier: %s } }
                """.formatted(name, days, target));
    }

    private static Map<String, String> files(Path root) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(root.relativize(file).toString(), Files.readString(file));
            }
        }
        return files;
    }

    private static S3Client client(RunningAppliance node, Path data) throws IOException {
        return S3Client.builder().endpointOverride(node.s3()).region(Region.US_EAST_1)
                .credentialsProvider(ApplianceCredentials.of(data)).forcePathStyle(true).build();
    }

    @Test
    void anExportRebuildsTheSettingsOnAnEmptyAppliance() throws Exception {
        describe();
        var first = CommandLine.of(folder.resolve("a"));
        var second = CommandLine.of(folder.resolve("b"));
        try (var _ = EmbeddedAppliance.start(Launch.on(folder.resolve("a")))) {
            first.done("config apply --yes", git());
            assertThat(first.done("config diff", git())).isEqualTo("The appliance matches the folder.\n");
            assertThat(first.done("config export", folder.resolve("one"))).containsIgnoringWhitespaces("access keys");
            assertThat(first.done("config diff", folder.resolve("one"))).contains("SPILLWAY_WEBHOOK_INDEXER_URL",
                    "matches");
            assertThat(first.refused("config export", git())).contains("--overwrite");
            first.done("config export --overwrite", git());
        }
        try (var node = EmbeddedAppliance.start(Launch.on(folder.resolve("b")));
                S3Client s3 = client(node, folder.resolve("b"))) {
            assertThat(second.refused("config apply --yes", folder.resolve("one"))).contains("another appliance owns",
                    "url: its variable is not set");
            Files.move(folder.resolve("cold"), folder.resolve("former"));

            second.done("config apply --yes", git());
            second.done("config export", folder.resolve("two"));

            assertThat(files(folder.resolve("two"))).hasSize(12).isEqualTo(files(folder.resolve("one")));
            assertThat(files(git()).toString()).doesNotContain("very-secret");
            assertThat(s3.getBucketTagging(request -> request.bucket("photos")).tagSet().getFirst().value())
                    .isEqualTo("Zürich: 1");
            assertThat(s3.getBucketLifecycleConfiguration(request -> request.bucket("photos")).rules().getFirst()
                    .filter().prefix()).isEqualTo(" a&b/");
            assertThat(s3.getBucketAcl(request -> request.bucket("photos")).grants().getFirst().grantee().id())
                    .isEqualTo("research");
            assertThat(second.done("bucket list --namespace lab")).contains("0 / 7");
            jsonIsTakenAsPeopleKeepIt(second, s3);
        }
    }

    private void jsonIsTakenAsPeopleKeepIt(CommandLine cli, S3Client s3) throws Exception {
        write("buckets/trail", "cors: '{\"CORSRules\": []}'");
        assertThat(cli.refused("config diff", git())).contains("this is JSON");
        String settings = """
                lifecycle: |
                  {"Rules": [{"ID": "a", "Status": "Enabled", "Filter": {"Prefix": "<&/"}, "Expiration": {"Days": 3}}]}
                policy: |
                  {"Statement": [{"Effect": "Deny", "Principal": "*", "Action": ["s3:DeleteObject"],
                                  "Resource": "arn:aws:s3:::trail/a b"}]}
                """;
        write("buckets/trail", settings);
        cli.done("config apply --yes", git());
        s3.putBucketPolicy(request -> request.bucket("trail").policy("""
                {"Statement":{"Action":"s3:DeleteObject","Effect":"Deny","Principal":"*",\
                "Resource":"arn:aws:s3:::trail/a b"}}"""));
        assertThat(cli.done("config diff", git())).contains("matches");
        assertThat(s3.getBucketLifecycleConfiguration(request -> request.bucket("trail")).rules().getFirst().filter()
                .prefix()).isEqualTo("<&/");

        write("buckets/trail", settings.replace("a b", "ab"));
        cli.done("config apply --yes", git());
        assertThat(s3.getBucketPolicy(request -> request.bucket("trail")).policy()).contains("trail/ab");
    }

    @Test
    void mistakesChangeNothingAndPruningKeepsData() throws Exception {
        describe();
        Path data = folder.resolve("data");
        var cli = CommandLine.of(data);
        try (var node = EmbeddedAppliance.start(Launch.on(data)); S3Client s3 = client(node, data)) {
            write("accounts/research", "max-byts: 5TB");
            write("buckets/trail", "account: default\ncors: <CORSConfiguration/>");
            write("webhooks/indexer", "url: https://example.com/very-secret");
            policy("archive", "colt", 30);
            write("alerts/chat", "url: { env: 'https://example.com/very-secret' }");
            assertThat(cli.refused("config diff", git())).contains("chat.yaml:2").doesNotContain("very-secret");
            Files.delete(git().resolve("alerts/chat.yaml"));
            assertThat(cli.refused("config apply --yes", git()))
                    .contains("research.yaml:2: max-byts: unknown key; did you mean \"max-bytes\"",
                            "trail.yaml:3: cors:",
                            "indexer.yaml:2: url: a secret must be a reference", "archive.yaml:5: unknown target")
                    .doesNotContain("very-secret");
            assertThat(cli.json("namespace list")).hasSize(1);
            assertThat(folder.resolve("cold")).doesNotExist();

            describe();
            cli.done("config apply --yes", git());
            s3.putObject(request -> request.bucket("trail").key("kept"), RequestBody.fromString("data"));
            policy("archive", "cold", 10);
            Files.writeString(folder.resolve("url"), "http://127.0.0.1:1/also-secret");
            cli.done("target limit cold --calls 5");
            CommandProcess drift = cli.run("config diff", git());
            assertThat(drift.code()).isEqualTo(4);
            assertThat(drift.out()).contains("? calls is not in the file", "~ url: (secret) -> (secret)", "days(10)",
                    "After: in 12 months").doesNotContain("-secret");

            Files.move(git().resolve("policies"), git().resolve("polices"));
            assertThat(cli.refused("config apply --prune --yes", git())).contains("did you mean \"policies\"");
            Files.move(git().resolve("polices"), folder.resolve("polices"));
            for (String gone : List.of("buckets/trail", "webhooks/indexer", "alerts/mail")) {
                Files.delete(git().resolve(gone + ".yaml"));
            }
            assertThat(cli.refused("config apply --prune --yes", git())).contains("nothing was changed",
                    "notifies webhook indexer");
            write("buckets/photos", "");
            assertThat(cli.done("config apply --yes", git())).contains("0 to add, 0 to change, 0 to remove");

            cli.done("config apply --prune --yes", git());

            assertThat(cli.run("config diff", git()).out()).startsWith("? bucket trail ").containsOnlyOnce("?")
                    .contains("0 to change");
            assertThat(s3.getObjectAsBytes(request -> request.bucket("trail").key("kept")).asUtf8String())
                    .isEqualTo("data");
            assertThat(s3.getPublicAccessBlock(request -> request.bucket("photos")).publicAccessBlockConfiguration()
                    .blockPublicPolicy()).isTrue();
            assertThat(cli.json("policy list")).isEmpty();

            String cloud = "type: s3\nbucket: trail\nprefix: packs\nproxy: none\nendpoint: " + node.s3()
                    + "\ncredentials: { file: ../%s }";
            Files.writeString(folder.resolve("wrong"), "aws_access_key_id = a\naws_secret_access_key = b");
            write("targets/cloud", cloud.formatted("wrong"));
            assertThat(cli.refused("config apply --yes", git())).contains("nothing was changed", "cloud.yaml");
            write("targets/cloud", cloud.formatted("data/credentials"));
            assertThat(cli.done("config apply --yes", git())).contains("This is the recovery key");
            assertThat(cli.run("config diff", git()).out()).doesNotContain("cloud");
        }
    }
}
