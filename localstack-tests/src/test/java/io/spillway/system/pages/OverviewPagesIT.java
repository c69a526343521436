package io.spillway.system.pages;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/** The overview and its history. With {@code -Dspillway.regenerate=true}, clients work for some minutes for the manual's screenshot. */
class OverviewPagesIT {
    @TempDir
    Path folder;

    @Test
    @Tag("faults")
    void chartsShowRealTrafficAndSurviveARestart() throws Exception {
        var launch = ApplianceProcess.Launch.on(folder.resolve("data")).with("tier.release-grace=0s",
                "tier.interval=500ms",
                "prices.disks=819200", "prices.contract=" + Files.writeString(folder.resolve("prices.yaml"), """
                        apiVersion: spillway/v1
                        prices: own
                        currency: USD
                        source: test prices
                        date: 2026-12-01
                        regions:
                          targets:
                            download: { free: 0, price: [{ price: 90 }] }
                            classes: { cold: { storage: 160, put: 50, get: 10, retrieval: 30 } }
                        """));
        JsonNode first;
        try (ApplianceProcess appliance = ApplianceProcess.start(launch); Console console = Console.open()) {
            Page page = console.page();
            console.logIn(appliance);
            assertThat(page.locator(".checklist li:not(.good)")).hasCount(4);
            console.readable(Map.of("overview-empty", "/"));
            work(appliance);
            page.setViewportSize(1280, 900);
            page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.LIGHT));
            console.go("/");
            Locator requests = page.locator(".chart").first();
            assertThat(requests.locator(".canvas")).hasAttribute("aria-label", Pattern.compile("Writes (?!0/s)"));
            assertThat(page.locator(".stats")).containsText(Pattern.compile("Saving per month\\s*\\$\\d"));
            console.picture("overview");
            requests.locator(".u-over").hover();
            assertThat(requests.locator(".legend")).containsText(Pattern.compile("Reads [\\d.,]+/s"));
            assertThat(requests.locator(".title p")).hasText(Pattern.compile("\\d\\d:\\d\\d:\\d\\d [A-Z]{3}"));
            page.locator("#range-year").click();
            assertThat(requests).hasAttribute("data-step", "86400");
            assertThat(requests.locator("canvas")).isVisible();
            console.readable(Map.of("overview", "/"));
            first = new ObjectMapper().readTree(spillway("cluster", "stats", "--json")).at("/points/0");
            assertThat(first.has("writes")).isTrue();
            int _ = appliance.stop();
        }
        try (ApplianceProcess _ = ApplianceProcess.start(launch)) {
            assertThat(new ObjectMapper().readTree(spillway("cluster", "stats", "--json")).at("/points/0"))
                    .isEqualTo(first);
            assertThat(spillway("cluster", "stats", "--range", "year")).contains("REQ/S", "storage in targets");
            assertThat(spillway("cluster", "stats", "--range", "week")).contains("choose hour, day, month or year");
        }
    }

    @Test
    @Tag("faults")
    void aFailedProbeRaisesAnAlarmAndAnUnusedTargetCanBeRemoved() throws Exception {
        try (ApplianceProcess appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(folder.resolve("data")));
                Console console = Console.open()) {
            Page page = console.page();
            spillway("target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                    folder.resolve("cold"));
            console.logIn(appliance);
            Files.move(folder.resolve("cold"), folder.resolve("away"));
            spillway("target", "probe", "cold");
            assertThat(page.locator(".alarms")).containsText("Target cold");
            Files.move(folder.resolve("away"), folder.resolve("cold"));
            console.go("/targets");
            page.locator("button.danger").click();
            assertThat(page.locator(".empty")).isVisible();
        }
    }

    private void work(ApplianceProcess appliance) throws Exception {
        spillway("target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                folder.resolve("cold"));
        Path policy = Files.writeString(folder.resolve("archive.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { containers: [footage] }
                rules:
                  - { name: masters, when: object.extension == "mxf", then: { tier: cold } }
                  - { name: proxies, when: object.extension == "mp4" && object.age > days(30), then: { tier: cold } }
                  - { name: renders, when: object.extension == "tmp" && object.age > days(60), then: { expire: {} } }
                """);
        Random random = new Random(1);
        try (Bucket bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(folder.resolve("data")), "footage")) {
            bucket.create();
            for (int round = Boolean.getBoolean("spillway.regenerate") ? 120 : 0; round >= 0; round--) {
                for (String name : List.of("-a.mxf", "-b.mxf", "-c.mxf", "-a.mp4", "-b.mp4", ".tmp")) {
                    bucket.put(round + name, new byte[random.nextInt(1 << 19, 4 << 20)]);
                    for (int read = random.nextInt(2 + round % 17); read >= 0; read--) {
                        assertThat(bucket.read(round + name)).isNotEmpty();
                    }
                }
                if (round % 30 == 0) {
                    spillway("policy", "apply", policy, "--yes");
                    spillway("policy", "run", "archive", "--wait");
                }
                Thread.sleep(round == 0 ? 0 : 1500);
            }
        }
    }

    private String spillway(Object... words) {
        CommandProcess run = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve("data"))).toArray());
        return run.out() + run.err();
    }
}
