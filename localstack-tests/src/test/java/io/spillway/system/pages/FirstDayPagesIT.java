package io.spillway.system.pages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import com.microsoft.playwright.Page;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Prices, folders, share links and an outage, in the browser. */
@Tag("faults") // FirstDayTest covers the API
class FirstDayPagesIT {
    @Test
    void fromTheFirstBillToTheFirstOutage(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        CommandLine cli = CommandLine.of(data);
        try (var appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(data).with("tier.release-grace=0s"));
                Console console = Console.open()) {
            Path project = Files.createDirectories(folder.resolve("share/project"));
            Files.write(project.resolve("a.txt"), new byte[3 << 20]);
            Files.setLastModifiedTime(Files.write(project.resolve("b.mov"), new byte[9 << 20]),
                    FileTime.from(Instant.now().minus(Duration.ofDays(200))));
            cli.done("bucket import --wait --yes", project.getParent(), "films");
            cli.done("target add cold --recovery-key " + SuppliedKey.FILE + " --type directory --path",
                    folder.resolve("cold"));
            Page page = console.page();
            var ui = new BrowserPages(console);
            console.logIn(appliance);

            console.go("/editor");
            ui.button("Enter prices").click();
            page.fill("[name=storage]", "1024");
            console.screenshot("prices");
            ui.button("Save prices").click();
            // The rule's own cost. The total also has the backups.
            ui.shows("12.00");
            ui.shows("The first bar is cut short: 9 MiB");
            console.screenshot("bill");
            cli.done("policy apply --yes",
                    Files.writeString(folder.resolve("policy.yaml"), page.inputValue("#sheet textarea")));
            cli.done("policy run archive --wait");
            console.go("/work");
            ui.shows("Moved to cold today: 1 object, 9 MiB");

            console.go("/objects/films");
            ui.shows("cold 9 MiB");
            page.check("#select-all");
            assertThat(names(page.waitForDownload(ui.button("Download ZIP")::click).path())).contains("project/a.txt",
                    "project/b.mov");
            console.go("/settings/configuration");
            assertThat(names(page.waitForDownload(page.getByText("Export as ZIP")::click).path()))
                    .contains("appliance/prices/cold.yaml");

            Files.move(folder.resolve("cold"), folder.resolve("away"));
            console.go("/objects/films");
            page.check("#select-all");
            assertThat(page.waitForDownload(ui.button("Download ZIP")::click).failure()).isNotNull();
            console.go("/targets");
            ui.button("Probe").click();
            ui.shows("cold Probe failed");
            console.screenshot("probe");
            console.go("/");
            ui.shows("Target cold is unreachable: 1 object cannot be read");
            page.waitForSelector(".sidebar > nav .badge.bad");

            console.go("/objects/films/object?key=project/a.txt");
            ui.button("Share…").click();
            ui.button("Create link").click();
            ui.shows("To end it earlier");
            console.readable(Map.of("outage", "/", "alerts", "/alerts", "activity", "/work", "folders",
                    "/objects/films", "links", "/objects/films/links",
                    "transfers", "/transfers", "export", "/settings/configuration"));
            console.go("/objects/films/links");
            ui.submit("Revoke");
            ui.shows("No link is active");
        }
    }

    private static List<String> names(Path archive) throws IOException {
        try (var zip = new ZipFile(archive.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }
}
