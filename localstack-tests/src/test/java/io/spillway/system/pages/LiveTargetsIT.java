package io.spillway.system.pages;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The Targets page stays true while it is open. */
class LiveTargetsIT {
    @TempDir
    private Path folder;

    @Test
    void aNewTargetAppearsWithoutFurtherRequestsToTheTargets() throws Exception {
        try (Console console = Console.open();
                var node = EmbeddedAppliance.start(Launch.on(folder.resolve("data")))) {
            CommandLine cli = CommandLine.of(folder.resolve("data"));
            cli.done("target add cold --type directory --encryption off --path", folder.resolve("cold"));
            new BrowserPages(console).logIn(node, folder.resolve("data"));
            List<String> requests = new CopyOnWriteArrayList<>();
            console.page().onRequest(request -> requests.add(request.url()));
            console.go("/targets");

            for (String name : List.of("spare", "third")) {
                cli.done("target add " + name + " --type directory --encryption off --path", folder.resolve(name));
                PlaywrightAssertions.assertThat(console.page().locator(".target h2").last()).containsText(name);
            }

            assertThat(requests).filteredOn(url -> url.contains("/retention-gaps")).hasSize(1);
        }
    }
}
