package io.spillway.system.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.b2.B2Simulator;
import io.spillway.system.b2.WithB2Simulator;
import io.spillway.system.cloud.B2Buckets;
import io.spillway.system.cloud.S3Buckets;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What a release moved to S3 and B2 is read, audited, restored and recalled by this build. No fixture can hold a bucket's checksums. */
@Tag("releases")
@ExtendWith({WithLocalStack.class, WithB2Simulator.class})
class ReleasedCloudTargetsIT {
    private static final String BUCKET = "films";
    private static final byte[] SMALL = ReleaseProgram.bytes(20_000, 1);
    /** Goes to S3 in parts. */
    private static final byte[] LARGE = ReleaseProgram.bytes(33 << 20, 2);

    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource("io.spillway.system.release.Release#selected")
    void inS3(Release release, LocalStack cloud) throws Exception {
        try (S3Buckets buckets = S3Buckets.on(cloud)) {
            upgrade(release, place("s3", buckets.makeVersioned(), cloud.endpoint().toString(),
                    "aws_access_key_id = test\naws_secret_access_key = test\n"));
        }
    }

    @ParameterizedTest
    @MethodSource("io.spillway.system.release.Release#selected")
    void inB2(Release release, B2Simulator cloud) throws Exception {
        try (B2Buckets buckets = B2Buckets.on(cloud)) {
            upgrade(release, place("b2", buckets.make(), cloud.url().toString(),
                    "applicationKeyId = %s\napplicationKey = %s\n".formatted(cloud.keyId(), cloud.key())));
        }
    }

    private List<String> place(String type, String bucket, String endpoint, String key) throws IOException {
        return List.of("--type", type, "--bucket", bucket, "--endpoint", endpoint, "--credentials",
                Files.writeString(folder.resolve("key"), "[default]\n" + key).toString());
    }

    private void upgrade(Release release, List<String> place) throws Exception {
        fill(release, place);
        try (ApplianceProcess appliance = serve("data", PackagedAppliance.lib()); Bucket films = films(appliance)) {
            assertReadAndAudited("data", films);
        }
        CommandProcess restored = CommandProcess.run(Stream
                .concat(Stream.of("backup", "restore", "--from", "cold", "--data",
                        folder.resolve("restored"), "--master-key", folder.resolve("data/master.key"), "--yes"),
                        place.stream())
                .toArray());
        assertThat(restored.code()).as("%s", restored).isZero();
        try (ApplianceProcess appliance = serve("restored", PackagedAppliance.lib()); Bucket films = films(appliance)) {
            assertReadAndAudited("restored", films);
            ask("restored", "object", "recall", BUCKET + "/large", "--wait");
            assertThat(films.read("large")).contains(LARGE);
        }
    }

    private void fill(Release release, List<String> place) throws Exception {
        String policy = Files.writeString(folder.resolve("all.yaml"), """
                apiVersion: spillway/v1
                policy: all
                applies: { account: default, containers: [films] }
                rules:
                  - { name: all, when: object.size > 0, then: { tier: cold } }
                """).toString();
        try (ApplianceProcess appliance = serve("data", release.lib()); Bucket films = films(appliance)) {
            films.create();
            films.put("small", SMALL);
            films.put("large", LARGE);
            if (release == Release.FORMAT_1) {
                askRelease(release, place, "target", "add", "cold");
                askRelease(release, List.of(), "policy", "run", policy, "--wait");
            } else {
                askRelease(release, place, "target", "add", "cold", "--encryption", "off");
                askRelease(release, List.of(), "policy", "apply", policy, "--yes");
                askRelease(release, List.of(), "policy", "run", "all", "--wait");
            }
            askRelease(release, List.of(), "backup", "--to", "cold");
            assertThat(appliance.stop()).isZero();
        }
    }

    private void assertReadAndAudited(String data, Bucket films) {
        assertThat(films.read("small")).contains(SMALL);
        assertThat(films.read("large")).contains(LARGE);
        assertThat(ask(data, "object", "explain", BUCKET + "/large")).contains("cold");
        ask(data, "target", "audit", "cold");
        assertThat(ask(data, "object", "lost", "--json")).doesNotContain(BUCKET);
    }

    private ApplianceProcess serve(String data, Path lib) throws Exception {
        return ApplianceProcess.start(Launch.on(folder.resolve(data)).with("tier.release-grace=0s").of(lib));
    }

    private Bucket films(ApplianceProcess appliance) throws IOException {
        return new Bucket(appliance.s3(), ApplianceCredentials.of(folder.resolve("data")), BUCKET);
    }

    private String ask(String data, String... words) {
        CommandProcess answer = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve(data))).toArray());
        assertThat(answer.code()).as("%s", answer).isZero();
        return answer.out();
    }

    private void askRelease(Release release, List<String> place, String... words) throws Exception {
        Release.run(folder,
                Stream.of(PackagedAppliance.command(release.lib(), PackagedAppliance.Cache.COMMANDS, List.of()),
                        List.of(words), place, List.of("--data", "data")).flatMap(List::stream).toArray(String[]::new));
    }
}
