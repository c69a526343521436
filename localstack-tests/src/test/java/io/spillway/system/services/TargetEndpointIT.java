package io.spillway.system.services;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.release.Release;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** One S3 service has two addresses, and another has a bucket of the same name. */
final class TargetEndpointIT {
    private static final byte[] FILM = "film".repeat(10_000).getBytes(StandardCharsets.US_ASCII);

    @TempDir
    Path folder;
    private ModelledService service;
    private String first;
    private String second;
    private Path data;

    @BeforeEach
    void start() throws IOException {
        service = new ModelledService(ServiceModel.R2);
        first = service.endpoint().toString();
        second = first.replace("127.0.0.1", "localhost");
        data = folder.resolve("data");
        Files.writeString(folder.resolve("keys"), "aws_access_key_id = id\naws_secret_access_key = secret\n");
    }

    @AfterEach
    void stop() {
        service.close();
    }

    private CommandProcess spillway(Object... words) {
        return CommandProcess.within(Stream.concat(Stream.of(words), Stream.of("--data", data)).toArray());
    }

    private CommandProcess at(Object endpoint, Object... words) {
        return spillway(Stream.concat(Stream.of(words),
                Stream.of("--type", "s3", "--bucket", ModelledService.BUCKET, "--endpoint", endpoint,
                        "--credentials", folder.resolve("keys"), "--proxy", "none"))
                .toArray());
    }

    private static void done(CommandProcess command) {
        assertThat(command.code()).as("%s", command).isZero();
    }

    private RunningAppliance serve() throws Exception {
        return EmbeddedAppliance.start(Launch.on(data).with("tier.release-grace=0s"));
    }

    private Bucket films(RunningAppliance appliance) throws IOException {
        return new Bucket(appliance.s3(), ApplianceCredentials.of(data), "films");
    }

    @Test
    void aTargetKeepsItsIdentityAtANewEndpointAndThroughRestores() throws Exception {
        try (ModelledService other = new ModelledService(ServiceModel.R2)) {
            try (RunningAppliance appliance = serve(); Bucket films = films(appliance)) {
                done(at(first, "target", "add", "cold", "--encryption", "off"));
                done(at(other.endpoint(), "target", "add", "far", "--encryption", "off"));
                films.create();
                films.put("k", FILM);
                done(spillway("policy", "apply", "--yes", Files.writeString(folder.resolve("all.yaml"), """
                        apiVersion: spillway/v1
                        policy: all
                        applies: { account: default, containers: [films] }
                        rules:
                          - { name: all, when: object.size > 0, then: { tier: cold } }
                        """)));
                done(spillway("policy", "run", "all", "--wait"));

                assertThat(at(second, "target", "add", "twin").err()).contains("is target cold already");
                assertThat(at(other.endpoint(), "target", "add", "cold").code())
                        .as("an equal marker, and other objects").isOne();
                assertThat(at(second, "target", "add", "far").code()).as("another target's place").isOne();
                done(at(second, "target", "add", "cold"));
                done(spillway("target", "add", "cold", "--type", "s3", "--compression", "off"));

                assertThat(films.read("k")).contains(FILM);
                done(spillway("backup", "create", "--to", "far"));
            }
            Path masterKey = data.resolve("master.key");
            data = folder.resolve("rehearsed");
            done(at(second, "backup", "restore", "--from", "cold", "--master-key", masterKey, "--rehearse"));

            data = folder.resolve("restored");
            CommandProcess restore = at(other.endpoint(), "backup", "restore", "--from", "far", "--yes", "--json");
            assertThat(restore.out()).contains("in target cold, which was neither read nor fenced", "--master-key");
            try (RunningAppliance appliance = serve(); Bucket films = films(appliance)) {
                done(at(second, "target", "add", "cold", "--encryption", "off"));
                assertThat(films.read("k")).contains(FILM);
            }
        }
    }

    @Test
    @Tag("releases")
    void removingASecondNameThatAReleaseAllowedDeletesNoKeys() throws Exception {
        try (ApplianceProcess appliance = ApplianceProcess
                .start(ApplianceProcess.Launch.on(data).of(Release.FORMAT_24.lib()))) {
            done(at(first, "target", "add", "cold"));
            done(at(second, "target", "add", "twin"));
            done(CommandProcess.ofRelease(Release.FORMAT_24.lib(), "backup", "--to", "cold", "--data", data));
            assertThat(appliance.stop()).isZero();
        }
        try (RunningAppliance _ = serve()) {
            done(spillway("target", "remove", "twin"));

            assertThat(service.keys()).anyMatch(key -> key.contains("/keys/"));
        }
    }
}
