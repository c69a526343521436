package io.spillway.system.transfer;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Poll;
import io.spillway.system.disk.LoopDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

import static io.spillway.system.transfer.Operator.OLD;
import static io.spillway.system.transfer.Operator.bytes;
import static io.spillway.system.transfer.Operator.id;
import static io.spillway.system.transfer.Operator.objects;
import static io.spillway.system.transfer.Operator.oldFile;
import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;

/** Imports that need an appliance of their own: a small disk, a user without permissions, a second site. */
@Tag("faults")
class ImportInTroubleIT {
    @TempDir
    private Path folder;

    /** The defaults keep each local copy for an hour, and the rule for a week more, unless an operator releases it. */
    @Test
    void anArchiveLargerThanTheDiskFlowsThroughToItsTarget() throws Exception {
        Path share = folder.resolve("share");
        for (int i = 0; i < 100; i++) {
            oldFile(share, "f" + i, i % 2 == 0 ? 12 << 20 : 100_000);
        }
        try (LoopDisk disk = LoopDisk.make(LoopDisk.Kind.EXT4, folder, 600L << 20)) {
            Launch launch = Launch.on(disk.mountPoint().resolve("data"));
            Operator operator = new Operator(launch.data());
            try (ApplianceProcess appliance = ApplianceProcess.start(launch);
                    S3Client s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(launch.data()))) {
                assertThat(operator.refusal("bucket", "import", share, "large")).contains("the local disks can take");
                String id = id(operator.ask("bucket", "import", share, "large", "--yes"));
                operator.await(id, job -> job.get("problem").asText().contains("no policy moves"));
                Poll.awaitThat("the alarm", Duration.ofMinutes(1),
                        () -> operator.ask("status").toString().contains("transfer " + id));

                operator.ask("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                        folder.resolve("cold"));
                operator.apply("large",
                        "{ name: old, when: object.age > days(730), then: { tier: cold, keep: { local: 7d } } }");

                operator.ask("policy", "run", "large", "--wait");
                operator.await(id, job -> job.path("problem").asText().contains("tier.release-grace"));
                assertThat(operator.ask("policy", "run", "large", "--wait").at("/rules/0/states").fieldNames())
                        .toIterable().containsExactly("committed");

                JsonNode job = operator.await(id, now -> {
                    operator.ask("policy", "run", "large", "--at", "+8d", "--wait");
                    return !now.get("state").asText().equals("running");
                });
                assertThat(objects(job, "/report/identical")).isEqualTo(100);
                assertThat(s3.getObjectAsBytes(request -> request.bucket("large").key("f0")).asByteArray())
                        .isEqualTo(bytes("f0", 12 << 20));
            }
        }
    }

    /** Root reads everything, unless it gives up the capabilities for that. */
    @Test
    void unreadableFilesAndFoldersAreListedAndTheRestArrives() throws Exception {
        Path share = oldFile(folder, "share/fine", 10).getParent();
        sh(share, "echo x > closed; mkdir shut; echo y > shut/inside; chmod 0 closed shut");
        Launch launch = Launch.on(folder.resolve("data"));
        boolean root = Files.getAttribute(share, "unix:uid").equals(0);
        Operator operator = new Operator(launch.data());
        try (ApplianceProcess _ = ApplianceProcess
                .start(root ? launch.startedBy("setpriv", "--bounding-set=-dac_override,-dac_read_search") : launch)) {
            JsonNode job = operator.exits(4, "bucket", "import", share, "partly", "--wait");
            assertThat(operator.findings(job)).containsExactly("unreadable closed", "unreadable shut",
                    "missing closed");
            assertThat(objects(job, "/report/identical")).isOne();

            // A folder that is more private than the root would be stored as a third object.
            sh(share, "chmod --reference=. closed shut");
            assertThat(objects(operator.ask("bucket", "import", share, "partly", "--wait"), "/progress/copied"))
                    .isEqualTo(2);
        }
    }

    @Test
    void aSecondSiteGetsTheAgeAndExportsButDoesNotImport() throws Exception {
        Path share = oldFile(folder, "share/file", 100_000).getParent();
        int port = FreePorts.reserve();
        Operator primary = new Operator(folder.resolve("a"));
        Operator secondary = new Operator(folder.resolve("b"));
        try (ApplianceProcess _ = ApplianceProcess.start(Launch.on(primary.data()));
                ApplianceProcess b = ApplianceProcess.start(Launch.on(secondary.data()).atPort(port));
                S3Client there = Operator.s3(b.s3(), ApplianceCredentials.of(primary.data()))) {
            primary.ask("site", "add", "b", "--endpoint", b.s3(), "--invitation",
                    secondary.ask("site", "invite").get("token").asText());
            primary.ask("site", "replicate", "--buckets", "*");

            primary.ask("bucket", "import", share, "both", "--wait");

            assertThat(primary.ask("site", "verify").get("equal").asBoolean()).isTrue();
            assertThat(there.listObjectsV2(request -> request.bucket("both")).contents().getFirst().lastModified())
                    .isEqualTo(OLD.truncatedTo(ChronoUnit.MILLIS));
            secondary.ask("bucket", "export", "both", folder.resolve("out"), "--wait");
            assertThat(folder.resolve("out/file")).hasSameBinaryContentAs(share.resolve("file"));
            assertThat(secondary.refusal("bucket", "import", share, "here", "--wait")).contains("read only");
        }
    }
}
