package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.appliance.Snapshots;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** The appliance or its target changes while a file waits in the quarantine. */
@Tag("faults")
class FreeSourceInTroubleIT {
    private static final String NAME = "team/file";
    private static final int SIZE = 100_000;

    private Path folder;
    private Path share;
    private Operator operator;
    private List<Object> location;
    private String receipt;
    private String job;
    private volatile Duration ahead = Duration.ZERO;

    @BeforeEach
    void createShare(@TempDir Path temporary) throws IOException {
        folder = temporary.toRealPath();
        share = folder.resolve("share");
        Operator.oldFile(share, NAME, SIZE);
        operator = new Operator(folder.resolve("data"));
        location = List.of("--type", "directory", "--path", folder.resolve("cold"));
    }

    @Test
    void neitherACloneNorItsFencedOriginalDeletesUntilOneTakesOver() throws Exception {
        try (var _ = start(operator)) {
            offloadTo("cold");
            quarantine();
        }
        var clone = new Operator(Snapshots.copy(operator.data(), folder.resolve("clone")));
        endGrace();
        try (var _ = start(clone)) {
            assertWaits(clone, "another copy of this appliance");
        }
        try (var _ = start(operator)) {
            assertWaits(operator, "fenced");
            operator.ask("target", "take-over", "cold", "--yes");
            assertDeletesAndPutsBack(operator);
        }
    }

    @Test
    void aMirrorThatIsAwayDelaysTheDeletionAndADamagedOneReturnsTheFile() throws Exception {
        Path mirror = folder.resolve("mirror");
        try (var _ = start(operator)) {
            operator.ask("target", "add", "mirror", "--encryption", "off", "--type", "directory", "--path", mirror);
            offloadTo("[cold, mirror]");
            Path pack = FileTrees.walk(mirror).stream().filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains(".pack")).findFirst().orElseThrow();
            quarantine();
            byte[] bytes = Files.readAllBytes(pack);
            bytes[SIZE / 2] ^= 1;
            Files.write(pack, bytes);
            endGrace();
            assertReturns("damaged");

            operator.run("target", "audit", "mirror");
            quarantine();
            Files.delete(pack);
            endGrace();
            assertReturns("damaged");

            operator.run("target", "audit", "mirror");
            quarantine();
            Path away = Files.move(mirror, folder.resolve("away"));
            endGrace();
            assertWaits(operator, "mirror");
            Files.move(away, mirror);
            assertDeletesAndPutsBack(operator);
        }
    }

    @Test
    void aRestoredApplianceReportsTheQuarantineAndKeepsTheReceipt() throws Exception {
        try (var _ = start(operator)) {
            offloadTo("cold");
            // Like an imported share, this one is now known only to the job that frees it.
            operator.ask("bucket", "source", "remove",
                    operator.ask("bucket", "source", "list").at("/0/share").asText());
            quarantine();
        }
        Operator restored = restore();
        endGrace();
        try (var _ = start(operator)) {
            assertWaits(operator, "taken it over");
        }
        try (var _ = start(restored)) {
            awaitAlarm(restored);
            allowFreeing(restored);
            job = restored.ask("bucket", "free-source", share, "archive", "--grace", "0s", "--idle", "0s", "--accept",
                    "hidden-attributes", "--yes").get("id").asText();
            assertDeletesAndPutsBack(restored);
        }
    }

    @Test
    void aFileThatAnOlderBackupLacksIsReportedAndReturns() throws Exception {
        Files.move(share.resolve(NAME), share.resolve("earlier"));
        try (var _ = start(operator)) {
            offloadTo("cold");
        }
        Operator.oldFile(share, NAME, SIZE);
        Path older = Snapshots.copy(folder.resolve("cold"), folder.resolve("older"));
        try (var _ = start(operator)) {
            operator.ask("bucket", "offload", share, "archive", "--wait");
            quarantine();
        }
        Snapshots.revert(folder.resolve("cold"), older);
        operator = restore();
        try (var _ = start(operator)) {
            awaitAlarm(operator);
            allowFreeing(operator);
            job = free("0s").get("id").asText();
            assertReturns("not offloaded");
        }
    }

    @Test
    void aFormerPrimaryReturnsItsFiles() throws Exception {
        var second = new Operator(folder.resolve("second"));
        try (var _ = start(operator); RunningAppliance site = start(second)) {
            operator.ask("site", "add", "second", "--endpoint", site.s3(), "--share-credentials", "--buckets", "*",
                    "--invitation", second.ask("site", "invite").get("token").asText());
            offloadTo("cold");
            quarantine();
            Poll.awaitThat("equal sites", Operator.SOON, () -> operator.run("site", "verify").code() == 0);
            second.ask("site", "promote", "--yes");
            endGrace();
            assertReturns("a target that this site owns");
        }
    }

    @Test
    void aNewLeaderDeletesOnlyWithAGrantOfItsOwn() throws Exception {
        try (Nodes nodes = Nodes.startForLossOfLeader(folder, 3)) {
            operator = new Operator(nodes.data(0));
            offloadTo("cold");
            ApplianceProcess leader = nodes.leadingProcess();
            job = free("10s").get("id").asText();
            Poll.awaitThat("the grace period", Operator.SOON, () -> showJob(operator).contains("quarantine until"));
            leader.kill();
            var survivor = new Operator(nodes.data(1));
            assertWaits(survivor, "node folder add --free");
            allowFreeing(survivor);
            allowFreeing(new Operator(nodes.data(2)));
            assertDeletesAndPutsBack(survivor);
        }
    }

    @Test
    @ExtendWith(WithLocalStack.class)
    void aFileInAnArchiveClassStaysUntilItCanBeReadBack(LocalStack cloud) throws Exception {
        String remote = "free-" + UUID.randomUUID();
        location = List.of("--type", "s3", "--bucket", remote, "--endpoint", cloud.endpoint(), "--region", "us-east-1",
                "--class", "DEEP_ARCHIVE", "--credentials", Files.writeString(
                        folder.resolve("keys"), "[default]\naws_access_key_id = test\naws_secret_access_key = test\n"));
        try (RunningAppliance appliance = start(operator);
                S3Client s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(operator.data()));
                S3Client provider = Operator.s3(cloud.endpoint(), () -> AwsBasicCredentials.create("test", "test"))) {
            provider.createBucket(request -> request.bucket(remote));
            offloadTo("cold");
            assertThat(free("0s", "--plan").findValuesAsText("outcome")).containsExactly("archived");
            s3.restoreObject(request -> request.bucket("archive").key(NAME).restoreRequest(copy -> copy.days(1)));
            Poll.awaitThat("the restored copy", Operator.SOON,
                    () -> s3.headObject(request -> request.bucket("archive").key(NAME)).restore().contains("expiry"));
            quarantine();
            endGrace();
            assertDeletesAndPutsBack(operator);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void aServiceWithCapabilitiesPutsBackTheFileOfAnotherUser() throws Exception {
        String capabilities = "+chown,+dac_override,+fowner,+fsetid,+lease";
        Operator.sh(folder, "chown 65534 .; chown -R 1234:1234 share; chmod -R go= share");
        try (var _ = ApplianceProcess.start(Launch.on(operator.data()).startedBy("setpriv", "--reuid", "65534",
                "--inh-caps", capabilities, "--ambient-caps", capabilities))) {
            offloadTo("cold");
            job = free("0s").get("id").asText();
            assertDeletesAndPutsBack(operator);
        }
        assertThat(Operator.sh(share, "stat -c %u:%g:%a " + NAME)).isEqualTo("1234:1234:600\n");
    }

    private RunningAppliance start(Operator node) throws IOException {
        InstantSource time = () -> Instant.now().plus(ahead);
        return EmbeddedAppliance.start(Launch.on(node.data()).atPort(FreePorts.reserve()),
                time.withZone(ZoneOffset.UTC));
    }

    private Object[] withLocation(Object... words) {
        return Stream.concat(Stream.of(words), location.stream()).toArray();
    }

    private void offloadTo(String targets) throws IOException {
        operator.ask(withLocation("target", "add", "cold", "--encryption", "off"));
        operator.apply("archive", "{ name: old, when: object.age > days(730), then: { tier: " + targets + " } }");
        operator.ask("bucket", "offload", share, "archive", "--wait", "--yes");
        receipt = new ObjectMapper().readTree(new Operator(folder.resolve("rehearsal"))
                .run(withLocation("backup", "restore", "--rehearse", "--from", "cold", "--json")).out())
                .required("receipt").asText();
        allowFreeing(operator);
    }

    private void allowFreeing(Operator node) {
        assertThat(node.run("node", "folder", "add", "--free", share).code()).isZero();
    }

    private JsonNode free(String grace, Object... options) {
        return operator.ask(Stream.concat(Stream.of("bucket", "free-source", share, "archive", "--rehearsal", receipt,
                "--idle", "0s", "--accept", "hidden-attributes", "--grace", grace, "--yes"), Stream.of(options))
                .toArray());
    }

    private void quarantine() {
        job = free("5m", "--wait").get("id").asText();
        assertThat(quarantinedFile()).exists();
    }

    private Path quarantinedFile() {
        return share.resolve(".spillway-quarantine", job, NAME);
    }

    private void endGrace() {
        ahead = ahead.plusMinutes(5);
    }

    private Operator restore() {
        var restored = new Operator(folder.resolve("restored"));
        restored.ask(withLocation("backup", "restore", "--from", "cold", "--yes", "--master-key",
                operator.data().resolve("master.key")));
        return restored;
    }

    private String showJob(Operator node) {
        return node.run("job", "show", job, "--json").out();
    }

    private void awaitAlarm(Operator node) throws IOException {
        Poll.awaitThat("the alarm", Operator.SOON,
                () -> node.run("status", "--json").out().contains("quarantine of share " + share));
        assertThat(quarantinedFile()).exists();
    }

    private void assertWaits(Operator node, String reason) throws IOException {
        Poll.awaitThat("a job that waits with: " + reason, Operator.SOON,
                () -> !Files.exists(quarantinedFile()) || showJob(node).contains(reason));
        assertThat(quarantinedFile()).as(showJob(node)).exists();
    }

    private void assertReturns(String reason) {
        operator.run("job", "wait", job);
        assertThat(showJob(operator)).contains(reason);
        assertThat(share.resolve(NAME)).hasBinaryContent(Operator.bytes(NAME, SIZE));
    }

    private void assertDeletesAndPutsBack(Operator node) throws IOException {
        assertThat(node.ask("job", "wait", job).toString()).contains("deleted: 1 file");
        assertThat(FileTrees.walk(share)).noneMatch(file -> file.endsWith(NAME));
        node.ask("bucket", "put-back", "archive", share, "--yes", "--wait");
        assertThat(share.resolve(NAME)).hasBinaryContent(Operator.bytes(NAME, SIZE));
    }
}
