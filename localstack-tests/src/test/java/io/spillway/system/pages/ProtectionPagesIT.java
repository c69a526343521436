package io.spillway.system.pages;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import io.spillway.system.transfer.Operator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** An operator follows the alarm of a wave, and restores a file, a folder and the bucket. */
class ProtectionPagesIT {
    private static final String ODD = "<img src=x> a+b&c%.txt";

    @Test
    @Tag("journey")
    void aWaveIsFoundAndRolledBack(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        try (Console console = Console.open();
                var node = ApplianceProcess.start(ApplianceProcess.Launch.on(data).with("buckets=photos,other",
                        "export.folders=" + folder.resolve("out")));
                Bucket bucket = new Bucket(node.s3(), ApplianceCredentials.of(data), "photos")) {
            var ui = new BrowserPages(console);
            CommandLine cli = CommandLine.of(data);
            List<String> keys = Stream.concat(Stream.of(ODD, "last"), IntStream.range(0, 20).mapToObj(i -> "2026/" + i))
                    .toList();
            keys.forEach(key -> bucket.put(key, new byte[]{1}));
            cli.done("target add cold --recovery-key " + SuppliedKey.FILE + " --off-site --type directory --path",
                    folder.resolve("cold"));
            cli.done("policy apply --yes", Files.writeString(folder.resolve("policy.yaml"), """
                    apiVersion: spillway/v1
                    policy: protect
                    applies: { account: default, containers: [photos] }
                    protect: { target: cold, every: 10s, history: 7d }
                    """));
            Poll.awaitThat("the history", Duration.ofMinutes(2),
                    () -> cli.done("bucket protection photos --wait").contains("reaches back"));
            avoidPeriodBoundary();
            keys.subList(0, 15).forEach(key -> bucket.put(key, new byte[]{2}));
            keys.subList(15, 22).forEach(bucket::delete);
            assertThat(cli.done("status")).contains("LOSING THIS SITE LOSES", "1 bucket is not protected");

            console.logIn(node);
            ui.shows("1 bucket is not protected");
            ui.follow("If nobody meant it, revoke the access of its author and roll the bucket back");
            ui.shows("15 overwrites and 7 deletes by access key");
            ui.follow("Browse the bucket before the wave");
            String past = path(console);
            ui.button("Preview " + ODD).click();
            assertThat(console.page().locator(".preview pre").textContent()).isEqualTo("\1");
            console.screenshot("protection-past-preview");
            assertThat(ui.download(console.page().getByLabel("Download last"))).isEqualTo("\1");
            ui.button("Export…").click();
            console.page().fill("[name=folder]", folder.resolve("out/before").toString());
            console.screenshot("protection-past-export");
            ui.submit("Plan export");
            ui.submit("Start");
            ui.shows("The copy matches the source");
            assertThat(keys).allSatisfy(
                    key -> assertThat(folder.resolve("out/before/" + key)).hasBinaryContent(new byte[]{1}));
            console.go(past);
            ui.submit("Restore " + ODD);
            ui.shows(ODD);
            ui.shows("Roll back 1 key");
            assertThat(bucket.read(ODD).orElseThrow()).containsExactly(2);
            console.readable(Map.of("protection", "/protection", "protection-overview", "/", "protection-bucket",
                    "/protection/photos",
                    "protection-past", past, "protection-rollback", path(console)));
            confirm(ui, "1 key");
            assertThat(bucket.read(ODD).orElseThrow()).containsExactly(1);
            ui.submit("Undo…");
            confirm(ui, "1 key");
            assertThat(bucket.read(ODD).orElseThrow()).containsExactly(2);

            try (S3Client s3 = Operator.s3(node.s3(), ApplianceCredentials.of(data))) {
                s3.putBucketPolicy(request -> request.bucket("photos").policy("""
                        {"Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:GetObjectVersion",
                          "Resource": "arn:aws:s3:::photos/last"}]}"""));
            }
            console.go(past);
            ui.button("Preview last").click();
            ui.shows("allow s3:GetObjectVersion");
            ui.follow("2026/");
            ui.submit("Restore this folder…");
            confirm(ui, "20 keys");
            console.go(past);
            ui.submit("Restore the whole bucket…");
            confirm(ui, "2 keys");
            assertThat(keys).allSatisfy(key -> assertThat(bucket.read(key).orElseThrow()).containsExactly(1));

            console.go("/protection/photos");
            ui.submit("Browse");
            ui.shows("photos as of");
            assertThat(cli.done("bucket protection photos")).doesNotContain("wave");
            avoidPeriodBoundary();
            keys.forEach(key -> bucket.put(key, new byte[]{3}));
            console.go("/protection/photos");
            ui.shows("22 overwrites");
            ui.button("Dismiss the wave…").click();
            ui.submit("These changes were intended");
            assertThat(cli.done("bucket protection photos")).doesNotContain("wave");
            avoidPeriodBoundary();
            keys.forEach(key -> bucket.put(key, new byte[]{4}));
            assertThat(cli.done("bucket protection photos")).contains("22 overwrites");
            assertThat(cli.done("bucket history dismiss photos")).contains("no open wave");
            console.go("/protection/photos");
            ui.button("Purge the history…").click();
            console.page().fill("[name=before]",
                    LocalDateTime.now(ZoneId.systemDefault()).plusSeconds(1).withNano(0).toString());
            ui.submit("Purge permanently");
            console.go(past);
            ui.shows("The history of bucket photos begins at");
            assertThat(console.page().isVisible("#as-of")).isTrue();

            cli.done("namespace create lab");
            cli.done("key create --account research --namespace lab");
            console.go("/namespaces");
            console.press("Select lab");
            ui.createBucket("photos");
            ui.submit(console.page().locator(".tabs").getByText("Protection"));
            assertThat(path(console)).isEqualTo("/protection/lab~photos");
            ui.shows("Unprotected");
            // An alarm's link means the same bucket, whichever namespace is selected.
            console.go("/protection/photos");
            ui.shows("In target cold");
        }
    }

    /** Changes are counted in periods of ten minutes, and neither part of a burst that spans two would be a wave. */
    private static void avoidPeriodBoundary() throws InterruptedException {
        long period = Duration.ofMinutes(10).toMillis();
        Duration left = Duration.ofMillis(period - System.currentTimeMillis() % period);
        if (left.compareTo(Duration.ofSeconds(20)) < 0) {
            Thread.sleep(left.plusSeconds(1));
        }
    }

    private static String path(Console console) {
        return (String) console.page().evaluate("location.pathname + location.search");
    }

    private static void confirm(BrowserPages ui, String keys) {
        ui.submit("Roll back " + keys);
        ui.button("Undo…").waitFor();
    }
}
