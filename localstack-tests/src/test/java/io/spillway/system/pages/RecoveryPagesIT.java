package io.spillway.system.pages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.Snapshots;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** After a restore, an operator takes the later writes, tests the recovery and downloads the report. */
class RecoveryPagesIT {
    private static final String ODD = "<img src=x> a+b&c%.txt";

    @Test
    void laterWritesAreTakenAndTheRecoveryIsTested(@TempDir Path folder) throws Exception {
        Path lost = folder.resolve("lost");
        Path data = folder.resolve("data");
        try (var node = EmbeddedAppliance.start(Launch.on(lost).with("buckets=photos"));
                Bucket bucket = new Bucket(node.s3(), ApplianceCredentials.of(lost), "photos")) {
            CommandLine cli = CommandLine.of(lost);
            bucket.put("old", new byte[20_000]);
            cli.done("target add cold --encryption off --off-site --type directory --path", folder.resolve("cold"));
            cli.done("policy apply --yes", Files.writeString(folder.resolve("policy.yaml"), """
                    apiVersion: spillway/v1
                    policy: protect
                    applies: { account: default, containers: [photos] }
                    protect: { target: cold, every: 1h }
                    """));
            cli.done("bucket protection photos --wait");
            bucket.put("pack", new byte[20_000]);
            bucket.put(ODD, new byte[]{1});
            bucket.put("contested", new byte[]{1});
            cli.done("backup create --to cold");
        }
        CommandLine cli = CommandLine.of(data);
        assertThat(cli.run("backup restore --yes --from cold --type directory --path", folder.resolve("cold")).code())
                .isEqualTo(4);

        try (Console console = Console.open();
                var node = EmbeddedAppliance.start(Launch.on(data));
                Bucket bucket = new Bucket(node.s3(), ApplianceCredentials.of(data), "photos")) {
            var ui = new BrowserPages(console);
            bucket.put("contested", new byte[]{2});
            ui.logIn(node, data);
            console.go("/protection/photos");
            ui.follow("Take or discard them");
            ui.shows(ODD);
            console.readable(Map.of("later-writes", "/protection/photos/later-writes"));
            console.go("/protection/photos/later-writes");
            ui.button("Take them…").click();
            ui.submit("Take them");
            assertThat(bucket.read(ODD).orElseThrow()).containsExactly(1);
            ui.shows("written, and changed since the restore");
            ui.button("Discard them…").click();
            ui.submit("Discard permanently");
            ui.shows("No write is set aside");
            assertThat(bucket.read("contested").orElseThrow()).containsExactly(2);

            console.go("/protection");
            ui.follow("Recovery report and tests");
            ui.button("Test now…").click();
            ui.submit("Start the test");
            Poll.awaitThat("the test", Duration.ofMinutes(2), () -> cli.done("backup report").contains("passed"));
            console.readable(Map.of("recovery", "/protection-report"));
            console.go("/protection-report");
            ui.shows("1 of 1 bucket restored");
            assertThat(ui.download(console.page().getByText("Download the report"))).contains("<style>", "Passed");
        }
    }

    @Test
    void oneCopyBecomesASeparateApplianceAndAnotherTakesTheTargetOver(@TempDir Path folder) throws Exception {
        Path original = folder.resolve("original");
        try (var _ = EmbeddedAppliance.start(Launch.on(original).with("buckets=photos"))) {
            CommandLine.of(original).done("target add cold --encryption off --type directory --path",
                    folder.resolve("cold"));
            CommandLine.of(original).done("backup create --to cold");
        }
        Path clone = Snapshots.copy(original, folder.resolve("clone"));
        Path reverted = Snapshots.copy(original, folder.resolve("reverted"));
        try (var _ = EmbeddedAppliance.start(Launch.on(original).with("buckets=later"))) {
            CommandLine.of(original).done("backup create --to cold");
        }
        try (Console console = Console.open()) {
            var ui = new BrowserPages(console);
            try (var node = EmbeddedAppliance.start(Launch.on(clone))) {
                CommandLine cli = openContestedTarget(ui, node, clone);
                console.screenshots("contested");
                ui.submit("Become a separate appliance");
                assertThat(ui.button("Take over").count()).isZero();
                console.screenshots("detached");
                assertThat(cli.run("status --json").out()).doesNotContain("timeline of", "backups in target");
                assertThat(cli.run("backup create --to cold").code()).isNotZero();
                // The page refreshes itself, and would log errors once its appliance has stopped.
                console.page().navigate("about:blank");
            }
            try (var node = EmbeddedAppliance.start(Launch.on(reverted))) {
                CommandLine cli = openContestedTarget(ui, node, reverted);
                ui.button("Take over").click();
                ui.shows("This appliance owns the target");
                cli.done("backup create --to cold");

                console.go("/targets");
                ui.button("Backup branches").click();
                ui.shows("epoch-1");
                console.screenshots("branches");
                ui.button("Delete branch").click();
                console.page().waitForCondition(() -> ui.button("Delete branch").count() == 0);
                assertThat(cli.json("backup branch list cold").findValuesAsText("name")).containsExactly("current");
                assertThat(console.errors()).isEmpty();
            }
        }
    }

    private static CommandLine openContestedTarget(BrowserPages ui, EmbeddedAppliance node, Path data)
            throws IOException {
        CommandLine cli = CommandLine.of(data);
        assertThat(cli.run("backup create --to cold").code()).isNotZero();
        ui.logIn(node, data);
        ui.console().go("/targets");
        return cli;
    }
}
