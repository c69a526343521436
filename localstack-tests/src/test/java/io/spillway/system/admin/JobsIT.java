package io.spillway.system.admin;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Jobs of different kinds obey the same verbs, and only success exits with 0. */
class JobsIT {
    @TempDir
    Path folder;
    private CommandLine cli;

    private String newest(String kind) throws IOException {
        return cli.json("job list --kind " + kind).path(0).path("id").asText();
    }

    private String state(String words) throws IOException {
        return cli.json("job " + words).path("state").asText();
    }

    private void pausesAndResumes(String job) throws IOException {
        assertThat(state("pause " + job)).isEqualTo("paused");
        assertThat(state("pause " + job)).as("repeated").isEqualTo("paused");
        assertThat(cli.refused("job wait --timeout 0s", job)).contains("is paused");
        assertThat(state("resume " + job)).isNotEqualTo("paused");
    }

    @Test
    void anArchivesJobsAreListedControlledAndAwaited() throws Exception {
        Path data = folder.resolve("data");
        cli = CommandLine.of(data);
        Path files = Files.createDirectory(folder.resolve("files"));
        byte[] film = new byte[2 << 20];
        new Random(1).nextBytes(film);
        Files.write(files.resolve("film"), film);
        try (var node = EmbeddedAppliance.start(Launch.on(data).with("tier.release-grace=0s"))) {
            pausesAndResumes("repair");
            assertThat(cli.run("job limit repair 20").err()).contains("with its unit");
            assertThat(cli.refused("job cancel repair")).contains("accepts only pause, limit");
            assertThat(cli.refused("job show repiar")).contains("there is no job repiar");
            assertThat(cli.refused("volume drain", cli.json("node list").path(0).path("node").asText()))
                    .contains("is not the ID of a volume");

            cli.done("bucket import --yes --rate 1KiB", files, "films");
            String copy = newest("import");
            String author = cli.json("key admin create writer --role author").path("token").asText();
            assertThat(cli.refused("job cancel", copy, "--token", author)).contains("needs the role operator");
            pausesAndResumes(copy);
            cli.done("job limit", copy, "default");
            assertThat(cli.done("job wait", copy)).contains("the copy matches the source");
            cli.done("namespace create lab");
            assertThat(cli.refused("job show --namespace lab", copy)).contains("there is no job");

            cli.done("target add cold --recovery-key " + SuppliedKey.FILE + " --type directory --path",
                    folder.resolve("cold"));
            cli.done("target add other --recovery-key " + SuppliedKey.FILE + " --type directory --path",
                    folder.resolve("other"));
            cli.done("policy apply --yes", Files.writeString(folder.resolve("all.yaml"), """
                    apiVersion: spillway/v1
                    policy: all
                    applies: { containers: [films] }
                    rules:
                      - { name: all, when: object.size > 0, then: { tier: cold } }
                    """));
            cli.done("target limit cold --bandwidth 512KiB/s");
            cli.done("policy run all");
            cli.done("policy run all");
            cli.done("job wait", newest("policy"));
            assertThat(cli.json("target list").path(0).path("bytesStored").asLong()).as("a run ends with its moves")
                    .isGreaterThanOrEqualTo(film.length);
            cli.done("target limit cold --bandwidth none");
            cli.done("policy run all --wait");
            cli.done("backup create --to cold");
            cli.done("job wait", newest("backup"));

            // Without its pack, nothing that reads the object can finish.
            try (Stream<Path> all = LiveFolder.walk(folder.resolve("cold"))) {
                Files.delete(all.filter(file -> file.toFile().length() >= film.length).findFirst().orElseThrow());
            }
            cli.done("target evacuate cold --to other --yes");
            pausesAndResumes("evacuation:cold");
            assertThat(state("cancel evacuation:cold")).isEqualTo("cancelled");
            assertThat(cli.json("target evacuate cold").path("state").asText()).isEqualTo("none");
            assertThat(state("show evacuation:cold")).isEqualTo("cancelled");
            cli.run("target audit cold");
            CommandProcess audit = cli.run("job wait audit:cold");
            assertThat(audit.out()).contains("done with errors", "missing: 1");
            assertThat(audit.code()).isEqualTo(4);
            cli.done("job pause audit:cold");
            assertThat(cli.run("target audit cold").out()).contains("it is paused");
            pausesAndResumes("audit:cold");
            assertThat(cli.run("job wait audit:cold").code()).isEqualTo(4);
            cli.done("object recall films --prefix f --yes");
            assertThat(cli.run("job wait --timeout 1s", newest("recall")).code()).isNotZero();
            assertThat(cli.done("job list")).contains(copy, "audit:cold", "policy:all:", newest("recall"), "verify");
            URLConnection scrape = node.admin().resolve("/metrics").toURL().openConnection();
            scrape.setRequestProperty("Authorization", "Bearer " + author);
            try (InputStream metrics = scrape.getInputStream()) {
                assertThat(new String(metrics.readAllBytes(), UTF_8)).contains(
                        "spillway_jobs{kind=\"import\",state=\"done\"} 1.0",
                        "spillway_jobs{kind=\"import\",state=\"failed\"} 0.0");
            }
        }
        try (var _ = EmbeddedAppliance.start(Launch.on(data))) {
            assertThat(state("show " + newest("backup"))).isEqualTo("done");
            assertThat(state("show evacuation:cold")).isEqualTo("cancelled");
        }
    }

    @Test
    void repairIsDoneOnlyWhenADrainedVolumeIsEmpty() throws Exception {
        Path data = folder.resolve("data");
        cli = CommandLine.of(data);
        String volumes = "volumes=" + folder.resolve("one") + "," + folder.resolve("two");
        cli.done("node init --set", volumes);
        try (var node = EmbeddedAppliance.start(Launch.on(data).with(volumes));
                var bucket = new Bucket(node.s3(), ApplianceCredentials.of(data), "films")) {
            bucket.create();
            IntStream.range(0, 30).forEach(number -> bucket.put("film" + number, new byte[20_000]));
            cli.done("job wait repair");
            String volume = cli.json("volume list").path(0).path("volume").asText();
            cli.done("job pause repair");
            var unfinished = cli.run("volume drain --wait --timeout 1s", volume);
            assertThat(unfinished.code()).as("%s", unfinished).isEqualTo(4);
            cli.done("job resume repair");

            assertThat(cli.done("volume drain --wait --timeout 2m", volume)).contains("no object depends on it");
            cli.done("job wait repair");

            assertThat(cli.json("volume list").findValuesAsText("copies")).containsExactlyInAnyOrder("0", "30");
        }
    }
}
