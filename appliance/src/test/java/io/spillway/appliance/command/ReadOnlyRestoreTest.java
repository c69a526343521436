package io.spillway.appliance.command;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.account.CredentialsFile;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.datadirectory.NodeIdentity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Isolated, because an appliance takes over the process's logging. */
@Isolated
class ReadOnlyRestoreTest extends DisasterScenario {
    private Appliance serve(String... settings) throws Exception {
        var configuration = new Configuration.Builder().dataDirectory(folder.resolve("restored-1/data").toString())
                .s3("127.0.0.1:0").adminAddress("127.0.0.1:0").set("export.folders=" + folder.resolve("export"));
        for (String setting : settings) {
            configuration.set(setting);
        }
        return Appliance.start(configuration.build(), "test", Map.of(), Clock.systemUTC(), Optional.empty());
    }

    private static S3Client s3(Appliance appliance, AwsCredentialsProvider credentials) {
        return S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(credentials).build();
    }

    private static AwsCredentialsProvider signedBy(String id, String secret) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(id, secret));
    }

    private static AwsCredentialsProvider rootOf(Appliance appliance) throws Exception {
        Map<String, String> key = CredentialsFile.read(appliance.data().resolve("credentials"));
        return signedBy(key.get("aws_access_key_id"), key.get("aws_secret_access_key"));
    }

    private Map<Path, String> target() throws Exception {
        Map<Path, String> contents = new TreeMap<>();
        for (Path file : files("cold", "")) {
            contents.put(file, Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
        }
        return contents;
    }

    @Test
    void aViewShowsWhatWasOverwrittenTenMinutesAgoAndChangesNothing() throws Exception {
        ahead = Duration.ofMinutes(-10);
        NodeIdentity identity = NodeIdentity.fresh(Clock.systemUTC());
        TierOnDisk production = start("a", identity);
        addTarget(production, "cold", "encryption", "on");
        var key = new AccessKeyGenerator(new SecureRandom()).next(AccountName.DEFAULT);
        production.keys().add(key, Optional.empty());
        tier(production, "docs", "overwritten", "cold");
        tier(production, "docs", "deleted", "cold");
        rule(production, "docs", "object.age > days(100)", "tier: cold");
        backUp(production, "cold");
        Instant good = Instant.now().plus(ahead).plusSeconds(60);
        ahead = Duration.ZERO;
        production.delete("docs", "deleted");
        tier(production, "docs", "overwritten", content("damage"), "cold");
        backUp(production, "cold");
        production.close();
        Map<Path, String> before = target();

        var answer = answer(restore("cold", "--read-only", "--as-of", good, "--master-key",
                folder.resolve("a/data/master.key")));

        assertThat(answer.problems()).isEmpty();
        assertThat(answer.fencedTargets()).isEmpty();
        assertThat(answer.safeUntil()).isEqualTo(
                answer.buckets().getFirst().asOf().plus(Duration.ofDays(7)).truncatedTo(ChronoUnit.SECONDS));
        serve().close();
        Files.createDirectory(folder.resolve("export"));
        try (Appliance view = serve();
                S3Client root = s3(view, rootOf(view));
                S3Client former = s3(view, signedBy(key.id(), key.secret().reveal()))) {
            assertThat(root.getObjectAsBytes(get -> get.bucket("docs").key("overwritten")).asByteArray())
                    .isEqualTo(content("overwritten"));
            assertThatThrownBy(() -> root.deleteObject(delete -> delete.bucket("docs").key("deleted")))
                    .hasMessageContaining("read-only view");
            assertThatThrownBy(former::listBuckets).hasMessageContaining("403");
            for (String change : List.of("target take-over cold --yes", "backup create --to cold")) {
                assertThat(run(view, change).err()).as(change).contains("read-only");
            }
            assertThat(run(view, "policy list").out()).doesNotContain("docs");
            assertThat(run(view, "bucket protection docs").out()).contains("read-only view");
            assertThat(run(view, "status").out()).contains(answer.safeUntil().toString());
            assertThat(run(view, "key create --account default").code()).isZero();
            CommandRun export = run(view, "bucket export docs " + folder.resolve("export") + " --yes --wait");
            assertThat(export.code()).as(export.err()).isZero();
            assertThat(folder.resolve("export/deleted")).hasBinaryContent(content("deleted"));
        }
        assertThatThrownBy(() -> serve("volumes=" + folder.resolve("a/data/volume")))
                .hasMessageContaining("read-only view");
        assertThat(restore("cold", "--read-only", "--as-of", "2020-01-01").err()).contains("no bucket has a backup");
        assertThat(restore("cold", "--as-of", good).err()).contains("--as-of needs --read-only");

        assertThat(target()).isEqualTo(before);
        production = start("a", identity);
        tier(production, "docs", "later", "cold");
        backUp(production, "cold");
        assertThat(production.read("docs", "overwritten")).isEqualTo(content("damage"));
    }

    @Test
    void namedBucketsAreRestoredWithoutReadingTheOthers() throws Exception {
        TierOnDisk production = start("a");
        addTarget(production, "cold", "encryption", "on");
        tier(production, "docs", "one", "cold");
        tier(production, "other", "two", "cold");
        backUp(production, "cold");
        List<Path> earlierSettings = files("cold", "/backups/namespace/");
        Map<Path, byte[]> settings = new TreeMap<>();
        for (Path file : earlierSettings) {
            settings.put(file, Files.readAllBytes(file));
        }
        tier(production, "newer", "three", "cold");
        String other = production.engine().findContainer(new ContainerName("other")).orElseThrow().ref().value();
        production.close();
        for (Path file : files("cold", "/backups/namespace/")) {
            Files.delete(file);
        }
        for (Map.Entry<Path, byte[]> file : settings.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
        for (Path file : files("cold", other)) {
            RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw");
            try (damaged) {
                damaged.write(new byte[64]);
            }
        }

        CommandRun view = restore("cold", "--read-only", "--buckets", "docs");
        var rehearsal = answer(restore("cold", "--rehearse", "--buckets", "docs,newer"));
        CommandRun misspelt = restore("cold", "--read-only", "--buckets", "docs,dcos");
        var writable = answer(restore("cold", "--buckets", "docs"));

        assertThat(view.code()).as(view.out()).isZero();
        assertThat(answer(view).buckets()).extracting(RestoreCommand.RestoreAnswer.Bucket::name)
                .containsExactly("docs");
        try (Appliance served = serve(); S3Client root = s3(served, rootOf(served))) {
            assertThat(root.listBuckets().buckets()).hasSize(1);
            assertThat(root.getObjectAsBytes(get -> get.bucket("docs").key("one")).asByteArray())
                    .isEqualTo(content("one"));
        }
        assertThat(rehearsal.buckets()).extracting(RestoreCommand.RestoreAnswer.Bucket::name)
                .containsExactly("docs", "newer");
        assertThat(rehearsal.problems()).noneMatch(problem -> problem.contains("other"));
        assertThat(answer(restore("cold", "--rehearse", "--buckets", "docs")).receipt()).isNull();
        assertThat(misspelt.code()).isEqualTo(ExitCode.FAILED);
        assertThat(misspelt.err()).contains("no bucket named dcos; name one of docs, other");
        assertThat(writable.problems()).anyMatch(problem -> problem.contains("bucket other"));
    }

    @Test
    void aBucketThatWasPublicIsClosedInAView() {
        var anonymous = new RequestContext(new RequestContext.Principal.AccountPrincipal(AccountName.DEFAULT, "",
                KeyRights.ALL, Identity.ANONYMOUS), "test", Instant.MAX);

        assertThatThrownBy(() -> ReadOnlyView.wrapAuthoriser((_, _, _, _) -> {}).authorise(anonymous,
                Authoriser.Action.LIST_OBJECTS,
                new Authoriser.Resource.ContainerResource(AccountName.DEFAULT, new ContainerName("docs"))))
                .isInstanceOf(ObjectStoreException.AccessDenied.class);
    }

    private static CommandRun run(Appliance appliance, String command) {
        return CommandRun.of((Object[]) (command + " --data " + appliance.data()).split(" "));
    }
}
