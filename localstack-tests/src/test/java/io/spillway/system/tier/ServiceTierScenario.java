package io.spillway.system.tier;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceProcess;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The main job on an S3-compatible service: the operator names the bucket, and says nothing of what the service can do. */
abstract class ServiceTierScenario extends TierScenario {
    /** What {@code target list} says of it. */
    abstract String verification();

    List<String> place(URI endpoint, String bucket, String key, String secret, String... more) throws Exception {
        Path credentials = Files.writeString(folder.resolve("cloud-credentials"),
                "aws_access_key_id = " + key + "\naws_secret_access_key = " + secret + "\n");
        return Stream.concat(Stream.of("--type", "s3", "--bucket", bucket, "--endpoint", endpoint.toString(),
                "--credentials", credentials.toString()), Stream.of(more)).toList();
    }

    @Test
    void objectsMoveThereAreAuditedAndComeBackWithALostNode() throws Exception {
        byte[] small = random(20_000, 1);
        byte[] large = random(33 * MIB, 2);
        addTarget();
        assertThat(spillway("target", "list", "--json").out()).contains("uploads are verified by " + verification());
        put("small", small);
        put("large", large);

        tierAll();

        assertThat(head("large").storageClassAsString()).isEqualTo("cold");
        assertThat(packs()).hasSize(2);
        done(spillway("target", "audit", "cold"));
        stop();
        data = folder.resolve("restored");
        done(restore("--master-key", folder.resolve("data/master.key")));
        launch = ApplianceProcess.Launch.on(data).with(haste().toArray(String[]::new));
        serve();
        assertThat(get("small")).isEqualTo(small);
        assertThat(get("large")).isEqualTo(large);
        assertThat(spillway("target", "list", "--json").out()).contains("uploads are verified by " + verification());
        done(spillway("target", "probe", "cold"));
    }
}
