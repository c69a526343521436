package io.spillway.system.admin;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class SalvageCommandIT {
    @Test
    void aBucketWhoseFileIsLostIsRebuiltFromItsChunks(@TempDir Path data) throws Exception {
        byte[] body = new byte[100_000];
        new Random(1).nextBytes(body);
        try (var node = EmbeddedAppliance.start(Launch.on(data));
                var photos = new Bucket(node.s3(), ApplianceCredentials.of(data), "photos")) {
            photos.create();
            photos.put("beach.jpg", body);
        }
        try (Stream<Path> files = Files.walk(data.resolve("directory/containers"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }

        try (var node = EmbeddedAppliance.start(Launch.on(data));
                var photos = new Bucket(node.s3(), ApplianceCredentials.of(data), "photos");
                var salvaged = new Bucket(node.s3(), ApplianceCredentials.of(data), "photos-salvaged")) {
            CommandLine cli = CommandLine.of(data);
            assertThat(cli.run("bucket salvage photos").out()).containsIgnoringWhitespaces("1 rebuilt");
            assertThat(cli.done("bucket salvage photos --discard --yes")).contains("discarded");

            assertThat(salvaged.read("beach.jpg")).hasValue(body);
            photos.create();
            assertThat(photos.keys()).isEmpty();
        }
    }
}
