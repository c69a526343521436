package io.spillway.system.client;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.spillway.system.appliance.Bucket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** OpenTofu keeps its state in the appliance and manages a bucket there; a second plan must find no drift. */
@Tag("programs")
@ExtendWith(SharedAppliance.Provider.class)
class OpenTofuIT {
    @Test
    void aConfigurationIsAppliedAndDestroyed(SharedAppliance appliance, @TempDir Path folder) throws Exception {
        try (Bucket state = new Bucket(appliance.s3(), appliance.credentials(), "tofu-state")) {
            state.create();
        }
        Files.copy(Path.of("src/test/resources/opentofu/main.tf"), folder.resolve("main.tf"));
        ProcessBuilder command = new ProcessBuilder("timeout", "15m",
                Path.of("servers/opentofu.sh").toAbsolutePath().toString(), "run").directory(folder.toFile())
                .redirectErrorStream(true);
        command.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        command.environment()
                .putAll(Map.of("AWS_ENDPOINT_URL", appliance.s3().toString(), "AWS_ENDPOINT_URL_S3",
                        appliance.s3().toString(), "AWS_REGION", "us-east-1", "AWS_SHARED_CREDENTIALS_FILE",
                        appliance.credentialsFile().toString(), "AWS_CONFIG_FILE", "/dev/null"));
        command.environment().putAll(Map.of("AWS_ENDPOINT_URL_STS", appliance.s3().toString(), "AWS_ENDPOINT_URL_IAM",
                appliance.s3().toString(), "AWS_EC2_METADATA_DISABLED", "true"));
        Process tofu = command.start();
        String output = new String(tofu.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tofu.waitFor()).as(output).isZero();
        assertThat(output).contains("Apply complete!", "No changes.", "Destroy complete!");
    }
}
