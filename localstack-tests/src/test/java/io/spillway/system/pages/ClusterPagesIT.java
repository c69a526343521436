package io.spillway.system.pages;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.microsoft.playwright.Page;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/** Builds a cluster and a pair of sites from the dashboard. */
@Tag("faults")
class ClusterPagesIT {
    @TempDir
    private Path folder;
    @AutoClose
    private Console console;
    private Page page;
    @AutoClose("stop")
    private final GreenMail mail = new GreenMail(SettingsPagesIT.onFreePort(ServerSetup.SMTP));

    @BeforeEach
    void open() throws Exception {
        console = Console.open();
        page = console.page();
    }

    @Test
    void aDeadNodeAndALostQuorumSendOneMessageEach() throws Exception {
        mail.start();
        try (var first = ApplianceProcess.start(node("a"))) {
            console.logIn(first);
            try (var second = join("b"); var third = join("c")) {
                assertThat(CommandProcess.within("alert", "add", "ops",
                        "smtp+plain://127.0.0.1:" + mail.getSmtp().getPort(), "--from", "store@example.com", "--to",
                        "ops@example.com", "--allow-private", "--data", folder.resolve("a")).err()).isEmpty();
                console.go("/nodes");
                page.getByText("Drain…").last().click();
                page.click("dialog[open] .main");
                console.press("Return to service");
                third.kill();
                page.getByText("Replace…").click();
                page.getByText("Invite replacement").click();
                assertThat(page.locator(".invitation")).containsText("--join");
                console.screenshot("cluster-replace");
                console.readable(Map.of("cluster", "/nodes", "alarms", "/alerts"));
                assertThat(mail.waitForIncomingEmail(120_000, 1)).isTrue();
                second.kill();
                assertThat(mail.waitForIncomingEmail(120_000, 2)).isTrue();
                assertThat(mail.getReceivedMessages()).hasSize(2);
                assertThat(mail.getReceivedMessages()[0].getSubject()).matches(".* Alarm: node \\S+ is down.*warning.");
                assertThat(mail.getReceivedMessages()[1].getSubject()).contains("lost its quorum");
            }
        }
    }

    @Test
    void aDeadNodeIsRemoved() throws Exception {
        try (var first = ApplianceProcess.start(node("a"))) {
            console.logIn(first);
            try (var _ = join("b"); var third = join("c")) {
                third.kill();
                console.go("/nodes");
                page.locator(".offline").getByText("Remove…").click();
                assertThat(page.locator("dialog[open]")).containsText("one more failure stops all reads and writes");
                console.press("Remove permanently");
                assertThat(page.locator(".node")).hasCount(2);
            }
        }
    }

    @Test
    void twoSitesArePaired() throws Exception {
        try (var paris = ApplianceProcess.start(node("paris")); var lyon = ApplianceProcess.start(node("lyon"))) {
            console.logIn(lyon);
            console.go("/sites");
            page.getByText("Become a secondary").click();
            page.getByText("Create invitation").click();
            String token = page.locator(".invitation").textContent();
            console.logIn(paris);
            console.go("/sites");
            page.getByText("Add a secondary").click();
            Map.of("name", "lyon", "endpoint", lyon.s3().toString(), "token", token)
                    .forEach((name, value) -> page.fill("#pair [name=" + name + "]", value));
            console.press("Pair sites");
            page.getByText("Add buckets").click();
            page.fill("[name=pattern]", "raw-*");
            console.press("Start replication");
            assertThat(CommandProcess.within("site", "status", "--json", "--data", folder.resolve("paris")).out())
                    .contains("lyon", "raw-*");
            console.readable(Map.of("paired", "/sites"));
        }
    }

    private Launch node(String name) throws IOException {
        return Launch.on(folder.resolve(name)).with("cluster.address=127.0.0.1:" + Nodes.freePorts());
    }

    private ApplianceProcess join(String name) throws Exception {
        console.go("/nodes");
        page.getByText("Add node").click();
        page.getByText("Create invitation").click();
        return ApplianceProcess.start(
                node(name).joining(page.locator(".invitation").textContent().replace("spillway serve --join ", "")));
    }
}
