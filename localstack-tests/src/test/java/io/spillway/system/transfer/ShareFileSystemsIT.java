package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.transfer.ShareNames;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

import static io.spillway.system.transfer.Operator.oldFile;
import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Offloads shares with special attributes, or on special file systems. A ramfs has neither ACLs nor extended
 * attributes, and the appliance treats it as it does NFS and SMB, because it does not know the type to be local.
 */
class ShareFileSystemsIT {
    private Path folder;
    private Path share;
    private Operator operator;
    @AutoClose
    private RunningAppliance appliance;
    private volatile Duration ahead = Duration.ZERO;

    @BeforeEach
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary.toRealPath();
        share = Files.createDirectory(folder.resolve("share"));
        operator = new Operator(folder.resolve("data"));
        InstantSource time = () -> Instant.now().plus(ahead);
        appliance = EmbeddedAppliance.start(Launch.on(operator.data()), time.withZone(ZoneOffset.UTC));
        operator.ask("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("cold"));
        operator.apply("archive", "{ name: old, when: object.age > days(730), then: { tier: cold } }");
    }

    @Test
    void freedFilesReturnWithTheirAttributesAfterARestore() throws Exception {
        Path original = folder.resolve("original");
        sh(AttributeTree.create(share), "rsync -aHAXS ./ " + original);
        String receipt = offloadAndAllowFreeing();
        free(receipt, "0s");
        for (String name : List.of("salaries", "tool", "tagged", "sparse", "team/plain/note")) {
            assertThat(share.resolve(name)).doesNotExist();
        }
        appliance.close();

        var restored = new Operator(folder.resolve("restored"));
        restored.ask("backup", "restore", "--from", "cold", "--type", "directory", "--path", folder.resolve("cold"),
                "--master-key", operator.data().resolve("master.key"), "--yes");
        appliance = EmbeddedAppliance.start(Launch.on(restored.data()));
        restored.ask("bucket", "put-back", "archive", share, "--yes", "--wait");

        // The empty quarantine stays, and a folder that lost and regained a file has a new modification time.
        sh(share, "rmdir .spillway-quarantine; touch -r ../original/team/plain team/plain");
        AttributeTree.assertSame(original, share);
    }

    @Test
    void anExportToAFileSystemWithoutAclsNarrowsTheModes() throws Exception {
        operator.ask("bucket", "import", AttributeTree.create(share), "archive", "--wait");
        Path copy = folder.resolve("copy");
        try (var _ = mountRamfs(copy)) {
            JsonNode export = operator.exits(4, "bucket", "export", "archive", copy, "--wait", "--yes");

            assertThat(operator.findings(export)).contains("acl salaries", "acl team/");
            assertThat(sh(share, "stat -c %a salaries team").lines()).containsExactly("770", "770");
            assertThat(sh(copy, "stat -c %a salaries team").lines()).containsExactly("700", "700");
        }
    }

    @Test
    void whereWritersCannotBeSeenADayOfGraceReturnsTheFileOfOne() throws Exception {
        try (var _ = mountRamfs(share)) {
            Path idle = oldFile(share, "team/idle", 1000);
            Path written = oldFile(share, "team/written", 1000);
            String receipt = offloadAndAllowFreeing();
            assertThat(operator.refusal("bucket", "free-source", share, "archive", "--rehearsal", receipt, "--grace",
                    "23h", "--yes")).contains("--grace must be at least 1d");

            String job;
            try (FileChannel writer = FileChannel.open(written, StandardOpenOption.WRITE)) {
                JsonNode quarantined = free(receipt, "1d");
                assertThat(quarantined.toString()).contains("open files cannot be seen");
                assertThat(written).doesNotExist();
                writer.write(ByteBuffer.wrap(Operator.bytes("newer", 1000)));
                job = quarantined.get("id").asText();
            }
            ahead = Duration.ofDays(1);

            assertThat(operator.ask("job", "wait", job).toString()).contains("deleted: 1 file");
            assertThat(idle).doesNotExist();
            assertThat(written).hasBinaryContent(Operator.bytes("newer", 1000));
        }
    }

    @Test
    void filesOfANestedMountAndOfACopiedSnapshotStay() throws Exception {
        try (var _ = mountRamfs(share.resolve("nested"))) {
            Path nested = oldFile(share, "nested/file", 1000);
            Path snapshot = oldFile(share, ".snapshot/daily/file", 1000);
            Path plain = oldFile(share, "file", 1000);
            String receipt = offloadAndAllowFreeing();
            JsonNode snapshots = operator.ask("bucket", "offload", share, "archive", "--include-snapshots", "--wait");
            assertThat(Operator.objects(snapshots, "/selection/due")).isEqualTo(3);

            assertThat(free(receipt, "0s").findValuesAsText("outcome")).contains("other_file_system");

            assertThat(plain).doesNotExist();
            assertThat(nested).exists();
            assertThat(snapshot).exists();
        }
    }

    @Test
    void aFullShareNeedsRoomOrGivesUpTheGracePeriodOfFewFiles() throws Exception {
        try (var _ = mount(share, "tmpfs -o size=1m")) {
            Path large = oldFile(share, "team/large", 300_000);
            Path small = oldFile(share, "team/small", 1000);
            oldFile(share, "team/larger", 400_000);
            offloadAndAllowFreeing();
            sh(share, "cat /dev/zero > filler || true");
            List<Object> free = List.of("bucket", "free-source", share, "archive", "--idle", "0s", "--accept",
                    "hidden-attributes", "--yes", "--wait");

            CommandProcess refused = operator.run(free.toArray());
            assertThat(refused.code()).isOne();
            assertThat(refused.out() + refused.err()).containsIgnoringWhitespaces("make 76 KiB of room")
                    .containsIgnoringWhitespaces("--accept grace-period");
            assertThat(large).exists();

            JsonNode job = operator.ask(Stream.concat(free.stream(), Stream.of("--accept", "grace-period")).toArray());
            assertThat(job.at("/deleted/bytes").asLong()).isEqualTo(300_000);
            assertThat(job.at("/quarantined/bytes").asLong()).isEqualTo(401_000);
            assertThat(share.resolve("team/" + ShareNames.NOTE)).content().contains("- large", "- small");

            Files.delete(share.resolve("filler"));
            operator.ask("bucket", "put-back", "archive", share, "--wait");
            assertThat(large).hasBinaryContent(Operator.bytes("team/large", 300_000));
            assertThat(small).exists();
        }
    }

    @Test
    void aSecondPutBackGivesAFileTheOwnerThatTheFirstCouldNot() throws Exception {
        try (var _ = mount(share, "tmpfs")) {
            Path file = oldFile(share, "file", 1000);
            sh(share, "chown 61001:61001 file; chmod 640 file");
            free(offloadAndAllowFreeing(), "0s");
            // The file is back as a service without privileges would have left it.
            Files.setAttribute(oldFile(share, "file", 1000), "unix:mode", 0600);

            operator.ask("bucket", "put-back", "archive", share, "--wait");

            assertThat(sh(share, "stat -c '%u %g %a' " + file)).isEqualTo("61001 61001 640\n");
        }
    }

    @Test
    void aPrivateFolderProtectsItsFreedFilesWhateverHasHappenedToIt() throws Exception {
        for (String name : List.of("deleted/pay", "destroyed/pay", "replaced/pay", "widened/pay")) {
            Files.setAttribute(oldFile(share, name, 100).getParent(), "unix:mode", 0700);
        }
        free(offloadAndAllowFreeing(), "0s");
        try (S3Client s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(operator.data()))) {
            s3.deleteObject(request -> request.bucket("archive").key("deleted/"));
            s3.deleteObject(request -> request.bucket("archive").key("destroyed/").versionId("null"));
        }
        sh(share, "rm -r deleted destroyed; mv replaced old; mkdir -m 755 replaced; chmod 750 widened;"
                + " chmod g+rx .spillway-quarantine");

        assertThat(operator.findings(operator.exits(4, "bucket", "put-back", "archive", share, "--wait", "--yes")))
                .containsExactlyInAnyOrder("other-share replaced/pay", "acl destroyed/pay");

        assertThat(sh(share, "stat -c %a deleted destroyed; ls */pay").lines()).containsExactly("700", "700",
                "deleted/pay", "destroyed/pay", "widened/pay");
        operator.ask("bucket", "put-back", "archive", share, "replaced", "--elsewhere", "--wait", "--yes");
        assertThat(share.resolve("replaced/pay")).exists();
    }

    @Test
    void aFileThatIsBackWithoutItsTimeFailsEveryPutBack() throws Exception {
        Path file = oldFile(share, "file", 1000);
        free(offloadAndAllowFreeing(), "0s");
        Files.write(file, Operator.bytes("file", 1000));

        assertThat(operator.findings(operator.exits(4, "bucket", "put-back", "archive", share, "--wait", "--yes")))
                .containsExactly("different file");
    }

    @Test
    void aPutBackReturnsQuarantinedFilesThatTheLedgerOfARestoredNodeLacks() throws Exception {
        Path file = oldFile(share, "team/file", 1000);
        String receipt = offloadAndAllowFreeing();
        appliance.close();
        sh(folder, "cp -a cold earlier");
        appliance = EmbeddedAppliance.start(Launch.on(operator.data()));
        free(receipt, "1d");
        appliance.close();
        sh(folder, "rm -r cold; mv earlier cold");
        var restored = new Operator(folder.resolve("restored"));
        restored.ask("backup", "restore", "--from", "cold", "--type", "directory", "--path", folder.resolve("cold"),
                "--master-key", operator.data().resolve("master.key"), "--yes", "--wait");
        appliance = EmbeddedAppliance.start(Launch.on(restored.data()));

        restored.ask("bucket", "put-back", "archive", share, "--yes", "--wait");

        assertThat(file).hasBinaryContent(Operator.bytes("team/file", 1000));
    }

    @Test
    void aChangedFileThatOnlyTheOffloadHasReadIsStillDue() throws Exception {
        try (var _ = mountRamfs(share)) {
            operator.apply("archive", "{ name: old, when: object.idle > days(730), then: { tier: cold } }");
            oldFile(share, "copied", 1000);
            oldFile(share, "used", 1000);
            operator.ask("bucket", "offload", share, "archive", "--wait", "--yes");
            // A file server records the offload's own reads.
            sh(share, "chmod 600 copied used; touch -a copied; touch -a -d '1 hour' used");

            JsonNode again = operator.ask("bucket", "offload", share, "archive", "--wait", "--yes");

            assertThat(Operator.objects(again, "/selection/due")).isOne();
            assertThat(Operator.objects(again, "/progress/copied")).isOne();
        }
    }

    private AutoCloseable mountRamfs(Path mountPoint) throws IOException, InterruptedException {
        return mount(mountPoint, "ramfs");
    }

    private AutoCloseable mount(Path mountPoint, String type) throws IOException, InterruptedException {
        String refusal = sh(Files.createDirectories(mountPoint),
                "mount -t " + type + " none '" + mountPoint + "' || true");
        assumeTrue(refusal.isEmpty(), "not run: no file system can be mounted here: " + refusal);
        return () -> sh(folder, "umount --lazy '" + mountPoint + "'");
    }

    /** Returns the receipt of a rehearsed restore. */
    private String offloadAndAllowFreeing() throws IOException {
        operator.ask("bucket", "offload", share, "archive", "--wait", "--yes");
        assertThat(operator.run("node", "folder", "add", "--free", share).code()).isZero();
        String rehearsal = new Operator(folder.resolve("rehearsal")).run("backup", "restore", "--rehearse", "--from",
                "cold", "--type", "directory", "--path", folder.resolve("cold"), "--json").out();
        return new ObjectMapper().readTree(rehearsal).required("receipt").asText();
    }

    private JsonNode free(String receipt, String grace) {
        return operator.ask("bucket", "free-source", share, "archive", "--rehearsal", receipt, "--idle", "0s",
                "--accept", "hidden-attributes", "--grace", grace, "--yes", "--wait");
    }
}
