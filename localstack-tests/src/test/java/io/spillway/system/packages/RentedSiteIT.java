package io.spillway.system.packages;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cloud.ec2.Ec2Cloud;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import io.spillway.system.packages.ThrowawayMachine.Said;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A second site in a cloud, from the first command to the last: the calls go to LocalStack, and what the instance is told to do at its
 * first start is done, by the package that is made here.
 */
@Tag("packages") // They are made by the profile of that name.
@ExtendWith(WithLocalStack.class)
class RentedSiteIT {
    private static final Path MADE = Path.of("..", "appliance", "target").toAbsolutePath().normalize();
    private static final String REGION = "eu-west-3";
    /** A launch packs, uploads and installs the whole runtime, while the other package tests share the cores. */
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final byte[] BODY = "kept twice".getBytes(UTF_8);

    @TempDir
    Path folder;

    /** The tests share one cloud, and each takes the running instance for its own. */
    @AfterEach
    void emptyCloud(LocalStack localStack) {
        try (Ec2Client ec2 = ec2(localStack)) {
            running(ec2).forEach(left -> ec2.terminateInstances(request -> request.instanceIds(left.instanceId())));
            ec2.describeSecurityGroups().securityGroups().stream()
                    .filter(group -> group.groupName().startsWith("spillway-cloud-"))
                    .forEach(group -> ec2.deleteSecurityGroup(request -> request.groupId(group.groupId())));
        }
    }

    @Test
    void aLaunchedMachineInstallsItselfAndFollowsUntilItIsRemoved(LocalStack localStack) throws Exception {
        Path data = folder.resolve("first");
        try (CloudInstance instance = new CloudInstance(folder.resolve("instance"), localStack.endpoint());
                ApplianceProcess first = ApplianceProcess.start(Launch.on(data));
                Bucket here = new Bucket(first.s3(), ApplianceCredentials.of(data), "raw-1");
                Ec2Client ec2 = ec2(localStack)) {
            here.create();
            here.put("before", BODY);
            Site site = new Site(install(), data, instance.cloud(), instance.cloud());

            CompletableFuture<Said> launch = CompletableFuture.supplyAsync(() -> site.launch(),
                    Thread::startVirtualThread);
            String userData = userData(ec2, launch);
            Path file = Files.writeString(folder.resolve("user-data"), userData);
            assertThat(instance.run(file.toString())).contains("spillway-launch: ready\n").endsWith("ended with 0\n");
            assertThat(launch.get().output()).contains("site cloud is the secondary, at http://54.214.");
            assertThat(launch.get().code()).isZero();

            here.put("after", BODY);
            try (Bucket there = new Bucket(address(ec2), ApplianceCredentials.of(data), "raw-1")) {
                awaitObject(there, "before");
                awaitObject(there, "after");
            }

            // Again: it finds what is there.
            assertThat(site.launch().output()).contains("site cloud is the secondary");
            assertThat(running(ec2)).hasSize(1);

            assertThat(site.run("stop").output()).contains("site cloud is stopping");
            assertThat(running(ec2)).isEmpty();
            assertThat(site.run("start", "--from", "198.51.100.8/32").output()).contains("site cloud runs");
            assertThat(ec2.describeSecurityGroups().securityGroups().stream()
                    .filter(group -> group.groupName().startsWith("spillway-cloud-"))
                    .flatMap(group -> group.ipPermissions().stream()).flatMap(rule -> rule.ipRanges().stream()))
                    .singleElement().satisfies(range -> assertThat(range.cidrIp()).isEqualTo("198.51.100.8/32"));
            here.put("later", BODY);
            try (Bucket there = new Bucket(address(ec2), ApplianceCredentials.of(data), "raw-1")) {
                awaitObject(there, "later");
            }

            assertThat(instance.run("spillway site promote --yes")).contains("this site is now the primary");
            Said refused = site.run("terminate", "--yes");
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.output()).contains("site cloud is the primary");
            assertThat(running(ec2)).hasSize(1);

            assertThat(CommandProcess.within("site", "promote", "--yes", "--data", data).code()).isZero();
            assertThat(site.run("terminate", "--yes").output()).contains("site cloud is gone");
            assertThat(running(ec2)).isEmpty();
            assertThat(ec2.describeSecurityGroups().securityGroups())
                    .noneMatch(group -> group.groupName().startsWith("spillway-cloud-"));
            assertThat(here.keys()).containsExactly("after", "before", "later");
        }
    }

    @Test
    void aNamespaceFailsOverToItsOwnInstance(LocalStack localStack) throws Exception {
        Path data = folder.resolve("first");
        try (CloudInstance instance = new CloudInstance(folder.resolve("instance"), localStack.endpoint());
                ApplianceProcess first = ApplianceProcess.start(Launch.on(data));
                Bucket other = new Bucket(first.s3(), ApplianceCredentials.of(data), "raw-1");
                Ec2Client ec2 = ec2(localStack)) {
            CommandLine cli = CommandLine.of(data);
            other.create();
            cli.done("namespace create lab --region eu-lab-1");
            JsonNode key = cli.json("key create --account research --namespace lab");
            try (S3Client lab = S3Client.builder().endpointOverride(first.s3()).region(Region.of("eu-lab-1"))
                    .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials
                            .create(key.get("accessKeyId").asText(), key.get("secretAccessKey").asText())))
                    .forcePathStyle(true).build()) {
                lab.createBucket(request -> request.bucket("results"));
            }
            Site site = new Site(install(), data, instance.cloud(), instance.cloud());

            CompletableFuture<Said> launch = CompletableFuture.supplyAsync(() -> site.run("launch", "--namespace",
                    "lab", "--type", "t3.large", "--volume", "50GB", "--from", "198.51.100.7/32", "--yes"),
                    Thread::startVirtualThread);
            Path file = Files.writeString(folder.resolve("user-data"), userData(ec2, launch));
            assertThat(instance.run(file.toString())).contains("spillway-launch: ready\n");
            assertThat(launch.get().output()).contains("is the secondary");
            assertThat(cli.done("site verify --namespace lab")).contains("results");
            assertThat(instance.run("spillway namespace list")).contains("eu-lab-1");
            assertThat(instance.run("spillway key list --namespace lab")).contains("research");

            assertThat(instance.run("spillway site promote --yes --namespace lab")).contains("is now the primary");
            other.put("still-primary", BODY);
            assertThat(site.run("terminate", "--yes", "--namespace", "lab").output()).contains("is the primary");
            assertThat(running(ec2)).hasSize(1);
            cli.done("site promote --yes --namespace lab");
            assertThat(site.run("terminate", "--yes", "--namespace", "lab").code()).isZero();
            assertThat(running(ec2)).isEmpty();
        }
    }

    @Test
    void aLaunchedMachineRestoresALostApplianceFromItsTarget(LocalStack localStack) throws Exception {
        Path data = folder.resolve("first");
        try (CloudInstance instance = new CloudInstance(folder.resolve("instance"), localStack.endpoint());
                Ec2WithConsole console = new Ec2WithConsole(localStack.endpoint(), instance::said);
                Ec2Client ec2 = ec2(localStack);
                S3Client s3 = S3Client.builder().endpointOverride(localStack.endpoint()).region(Region.US_EAST_1)
                        .credentialsProvider(
                                StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                        .forcePathStyle(true).build()) {
            s3.createBucket(request -> request.bucket("rescue"));
            String target = "--type s3 --bucket rescue --endpoint " + instance.cloud() + " --credentials "
                    + Files.writeString(folder.resolve("aws-key"),
                            "[default]\naws_access_key_id = test\naws_secret_access_key = test\n");
            try (ApplianceProcess first = ApplianceProcess.start(Launch.on(data));
                    Bucket here = new Bucket(first.s3(), ApplianceCredentials.of(data), "raw-1")) {
                here.create();
                here.put("before", BODY);
                CommandLine.of(data).done("target add cold --encryption off " + target);
                CommandLine.of(data).done("backup create --to cold");
            }
            Site site = new Site(install(), data, instance.cloud(), console.endpoint());

            CompletableFuture<Said> launch = CompletableFuture.supplyAsync(() -> site.run("launch",
                    ("--type t3.large --volume 50GB --from 198.51.100.7/32 --yes --restore -- --from cold " + target
                            + " --master-key " + data.resolve("master.key")).split(" ")),
                    Thread::startVirtualThread);
            Path file = Files.writeString(folder.resolve("user-data"), userData(ec2, launch));

            assertThat(instance.run(file.toString())).contains("spillway-launch: restored\n")
                    .endsWith("ended with 0\n");
            assertThat(launch.get().output()).contains("site cloud is restored");
            assertThat(launch.get().code()).isZero();
            try (Bucket there = new Bucket(address(ec2), ApplianceCredentials.of(data), "raw-1")) {
                awaitObject(there, "before");
            }
        }
    }

    @Test
    void aPackageThatWasChangedOnItsWayIsNotInstalled(LocalStack localStack) throws Exception {
        String script;
        try (InputStream file = Objects.requireNonNull(Ec2Cloud.class.getResourceAsStream("first-boot.sh"))) {
            script = new String(file.readAllBytes(), UTF_8);
        }
        Path userData = Files.writeString(folder.resolve("user-data"), """
                #!/usr/bin/env bash
                package='file:///etc/passwd'
                sha256='%s'
                invitation='token'
                port='9320'
                """.formatted("0".repeat(64)) + script);
        try (CloudInstance instance = new CloudInstance(folder.resolve("instance"), localStack.endpoint())) {
            assertThat(instance.run(userData.toString()))
                    .contains("spillway-launch: failed: the package is not the one that was sent")
                    .endsWith("ended with 1\n");
            assertThat(instance.run("ls /usr/lib/spillway")).endsWith("ended with 2\n");
        }
    }

    /** The commands about one site, from an installed package, as an operator with credentials of the cloud runs them. */
    private record Site(Path launcher, Path data, URI cloud, URI ec2) {
        Said launch() {
            // The package that it runs from is what the machine gets.
            return run("launch", "--type", "t3.large", "--volume", "50GB", "--from", "198.51.100.7/32", "--buckets",
                    "raw-*", "--yes");
        }

        Said run(String verb, String... more) {
            List<String> command = new ArrayList<>(
                    List.of(launcher.toString(), "site", verb, "cloud", "--provider", "ec2",
                            "--region", REGION, "--data", data.toString()));
            command.addAll(List.of(more));
            try {
                Path output = Files.createTempFile("site-", ".log");
                ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                        .redirectOutput(output.toFile());
                builder.environment()
                        .putAll(Map.of("AWS_ENDPOINT_URL", cloud.toString(), "AWS_ENDPOINT_URL_EC2", ec2.toString(),
                                "AWS_ACCESS_KEY_ID", "test",
                                "AWS_SECRET_ACCESS_KEY", "test"));
                Process process = builder.start();
                try {
                    assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                            .as("%s ends", command).isTrue();
                    return new Said(process.exitValue(), Files.readString(output));
                } finally {
                    process.destroyForcibly().waitFor();
                    Files.delete(output);
                }
            } catch (IOException e) {
                throw new AssertionError(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }
    }

    /** Installs the newest package into a folder, as docs/guides/install.md says, and answers its launcher. */
    private Path install() throws Exception {
        try (Stream<Path> files = Files.list(MADE)) {
            Path made = files.filter(file -> file.toString().endsWith(".tar.gz")).max(Path::compareTo).orElseThrow(
                    () -> new AssertionError("no package in appliance/target; run ./mvnw verify -Ppackages"));
            Path home = Files.createDirectory(folder.resolve("installed"));
            assertThat(new ProcessBuilder("tar", "-C", home.toString(), "--strip-components=1", "-xzf", made.toString())
                    .inheritIO().start().waitFor()).isZero();
            return home.resolve("spillway");
        }
    }

    private static Ec2Client ec2(LocalStack localStack) {
        return Ec2Client.builder().endpointOverride(localStack.endpoint()).region(Region.of(REGION))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build();
    }

    private static List<Instance> running(Ec2Client ec2) {
        return ec2.describeInstances().reservations().stream()
                .flatMap(reservation -> reservation.instances().stream())
                .filter(instance -> instance.state().name() == InstanceStateName.RUNNING).toList();
    }

    private static URI address(Ec2Client ec2) {
        return URI.create("http://" + running(ec2).getFirst().publicIpAddress() + ":9320");
    }

    /** What EC2 would hand to the instance at its first start. */
    private static String userData(Ec2Client ec2, CompletableFuture<Said> launch) throws Exception {
        Optional<Instance> started = Poll.until(PATIENCE, () -> running(ec2).stream().findFirst(),
                () -> !launch.isDone());
        assertThat(started).as(() -> "no instance; the command said " + launch.join()).isPresent();
        String encoded = ec2.describeInstanceAttribute(
                request -> request.instanceId(started.get().instanceId()).attribute("userData")).userData().value();
        return new String(Base64.getDecoder().decode(encoded), UTF_8);
    }

    private static void awaitObject(Bucket there, String key) throws IOException {
        Poll.awaitThat(key + " at the second site", PATIENCE, () -> {
            try {
                return there.read(key).filter(body -> new String(body, UTF_8).equals("kept twice")).isPresent();
            } catch (S3Exception _) {
                // The bucket, or the key of its account, is not there yet.
                return false;
            }
        });
    }
}
