package io.spillway.system.tier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;

import static org.assertj.core.api.Assertions.assertThat;

/** Files that other tools uploaded move by their own age, on the real clock. */
class FileAgeIT extends TierScenario {
    @Override
    List<String> place() {
        return List.of("--type", "directory", "--path", folder.resolve("target").toString());
    }

    @Override
    List<String> inTarget() throws Exception {
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("target"))) {
            return files.map(Path::toString).toList();
        }
    }

    @Test
    @Embedded
    void planAndBillTellTheTwoAgesApartAndTheOldFilesMove() throws Exception {
        addTarget();
        upload("rclone", Map.of("mtime", "1457000000.25"));
        upload("s3cmd", Map.of("s3cmd-attrs", "atime:1457000000/mode:33188/mtime:1457000000/uid:0"));
        upload("kept", Map.of("mtime", "1457000000", "project", "apollo"));
        upload("young", Map.of("mtime", Long.toString(Instant.now().getEpochSecond())));
        upload("plain", Map.of());

        for (String command : List.of("plan", "simulate")) {
            assertThat(spillway("policy", command, policyBy("object.age"), "--json").out())
                    .contains("matches 0 objects now by object.age", "would match 3 by object.fileAge");
        }
        Path policy = policyBy("object.fileAge");
        assertThat(spillway("policy", "simulate", policy).out()).contains("Of 5 objects (500 KiB), 2 (200 KiB) move");
        done(spillway("policy", "apply", policy, "--yes"));
        done(spillway("policy", "run", "archive", "--wait"));

        Poll.awaitThat("the old files are in the target", Duration.ofMinutes(2),
                () -> Stream.of("rclone", "s3cmd").allMatch(key -> "cold".equals(head(key).storageClassAsString())));
        assertThat(Stream.of("kept", "young", "plain").map(key -> head(key).storageClassAsString()))
                .containsOnlyNulls();
        assertThat(spillway("object", "explain", BUCKET + "/young").out()).contains("object.fileAge > 730 days");

        // A later run looks only at what has changed.
        upload("later", Map.of("mtime", "1457000000"));
        done(spillway("policy", "run", "archive", "--wait"));
        Poll.awaitThat("the later file is in the target", Duration.ofMinutes(2),
                () -> "cold".equals(head("later").storageClassAsString()));
    }

    private void upload(String key, Map<String, String> metadata) {
        client.putObject(request -> request.bucket(BUCKET).key(key).metadata(metadata),
                RequestBody.fromBytes(random(100 << 10, 1)));
    }

    private Path policyBy(String age) throws IOException {
        return Files.writeString(folder.resolve("by-age.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { containers: ["*"] }
                rules:
                  - { name: kept, when: 'object.metadata["project"] == "apollo"', then: { hold: {} } }
                  - { name: old, when: %s > days(730), then: { tier: cold } }
                """.formatted(age));
    }
}
