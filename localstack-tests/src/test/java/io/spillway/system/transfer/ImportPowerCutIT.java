package io.spillway.system.transfer;

import java.nio.file.Path;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.disk.LoopDisk;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.s3.S3Client;

import static io.spillway.system.transfer.Operator.bytes;
import static io.spillway.system.transfer.Operator.id;
import static io.spillway.system.transfer.Operator.oldFile;
import static org.assertj.core.api.Assertions.assertThat;

/** Imported files share their syncs. Only the volume loses power, so the metadata keeps every commit, and no sync of its log helps a chunk. */
class ImportPowerCutIT {
    private static final int FILES = 600;
    private static final int SIZE = 20_000;

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(LoopDisk.Kind.class)
    void everyCommittedFileIsOnTheDisk(LoopDisk.Kind kind) throws Exception {
        try (LoopDisk disk = LoopDisk.make(kind, folder, 2L << 30)) {
            Path share = folder.resolve("share");
            for (int i = 0; i < FILES; i++) {
                oldFile(share, "f" + i, SIZE);
            }
            String volume = "volumes=" + disk.mountPoint().resolve("volume");
            Launch launch = Launch.on(folder.resolve("data")).with(volume);
            Operator operator = new Operator(launch.data());
            assertThat(operator.run("node", "init", "--set", volume).code()).isZero();
            String id;
            try (ApplianceProcess appliance = ApplianceProcess.start(launch);
                    S3Client s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(launch.data()))) {
                s3.createBucket(request -> request.bucket("kept"));
                id = id(operator.ask("bucket", "import", share, "kept", "--yes"));
                Poll.awaitThat("committed files", Operator.SOON,
                        () -> s3.listObjectsV2(request -> request.bucket("kept").maxKeys(FILES / 3)).isTruncated());
                disk.cutPower();
                appliance.kill();
            }
            disk.mountAgain();

            try (ApplianceProcess appliance = ApplianceProcess.start(launch);
                    S3Client s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(launch.data()))) {
                operator.await(id, job -> !job.get("state").asText().equals("running"));
                for (int i = 0; i < FILES; i++) {
                    String key = "f" + i;
                    assertThat(s3.getObjectAsBytes(request -> request.bucket("kept").key(key)).asByteArray()).as(key)
                            .isEqualTo(bytes(key, SIZE));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(LoopDisk.Kind.class)
    void everyExportedFileIsOnTheDisk(LoopDisk.Kind kind) throws Exception {
        Path share = folder.resolve("share");
        for (int i = 0; i < 100; i++) {
            oldFile(share, i % 3 + "/f" + i, SIZE);
        }
        Launch launch = Launch.on(folder.resolve("data"));
        Operator operator = new Operator(launch.data());
        try (LoopDisk disk = LoopDisk.make(kind, folder, 2L << 30);
                RunningAppliance _ = EmbeddedAppliance.start(launch)) {
            operator.ask("bucket", "import", share, "kept", "--wait");
            operator.ask("bucket", "export", "kept/", disk.mountPoint(), "--wait");

            disk.cutPower();
            disk.mountAgain();

            Operator.sh(share, "diff -r -x lost+found . '" + disk.mountPoint() + "'");
        }
    }
}
