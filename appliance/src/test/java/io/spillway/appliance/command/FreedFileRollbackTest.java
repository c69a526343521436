package io.spillway.appliance.command;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class FreedFileRollbackTest {
    @Test
    void aRollbackCoversTheFreedNullVersionWithACopyOfTheEarlierOne(@TempDir Path folder) throws Exception {
        try (var scene = new Scene(folder)) {
            scene.share("nas", 1, 1000);
            scene.must("target add nas --type directory --path @/cold --encryption off --off-site");
            scene.applyPolicy("nas", """
                    protect: { target: nas, every: 10s, history: 7d }
                    rules: [{ name: all, when: object.size > 0, then: { tier: nas } }]""");
            scene.must("bucket offload @/nas nas --yes --wait");
            scene.await("bucket protection nas");
            Instant moment = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
            DisasterScenario.await(() -> Instant.now().isAfter(moment.plusSeconds(1)));
            scene.share("nas", 1, 1500);
            scene.must("bucket offload @/nas nas --yes --wait");
            scene.must("node folder add --free @/nas");
            scene.must("bucket free-source @/nas nas --grace 0s --idle 0s --accept hidden-attributes --yes --wait");

            scene.must("bucket rollback nas --to " + moment + " --yes --wait --timeout 2m");

            scene.must("bucket export nas @/exported --wait");
            assertThat(folder.resolve("exported/file0")).hasSize(1000);
            scene.must("bucket put-back nas @/nas --wait");
            assertThat(folder.resolve("nas/file0")).hasSize(1500);
        }
    }
}
