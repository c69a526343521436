package io.spillway.system.cluster;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.mount.MountProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class MountFailoverIT {
    @Test
    void aFileIsWrittenAcrossTheLossOfTheLeader(@TempDir Path folder) throws Exception {
        byte[] large = new byte[20 << 20];
        new Random(1).nextBytes(large);
        try (Nodes nodes = Nodes.startForLossOfLeader(folder, 3)) {
            try (Bucket bucket = nodes.bucket(1, "share")) {
                bucket.create();
                ApplianceProcess leader = nodes.leadingProcess();
                try (MountProcess mount = new MountProcess("share", folder.resolve("mount"), nodes.data(0),
                        leader.s3(), nodes.running(1).s3())) {
                    mount.sh("echo synced >before");
                    try (OutputStream file = Files.newOutputStream(mount.path("large"))) {
                        file.write(large, 0, large.length / 2);
                        leader.kill();
                        file.write(large, large.length / 2, large.length / 2);
                    }
                    assertThat(mount.sh("mv before after; cat after")).isEqualTo("synced");
                }
                assertThat(bucket.keys()).containsExactly("after", "large");
                assertThat(bucket.read("large").orElseThrow()).isEqualTo(large);
            }
        }
    }
}
