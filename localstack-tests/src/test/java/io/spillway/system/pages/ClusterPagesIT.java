package io.spillway.system.pages;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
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
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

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
    void nodesAreMaintainedAndADeadOneIsRemoved() throws Exception {
        try (var first = ApplianceProcess.start(node("a").with("buckets=photos"));
                Bucket photos = new Bucket(first.s3(), ApplianceCredentials.of(folder.resolve("a")), "photos")) {
            CommandLine cli = CommandLine.of(folder.resolve("a"));
            console.logIn(first);
            try (var _ = EmbeddedAppliance.start(invite("b")); var third = join("c")) {
                photos.put("kept", new byte[100_000]);
                Launch fourth = invite("d");
                try (var _ = EmbeddedAppliance.start(fourth)) {
                    moveTheBucket(cli);
                    lockAndDecommission(cli, fourth);
                }
                third.kill();
                console.go("/nodes");
                console.press("Declare lost");
                assertThat(cli.run("volume list --json").out()).containsIgnoringCase("\"lost\"");
                console.screenshots("disk-lost");
                page.locator(".offline").getByText("Remove…").click();
                assertThat(page.locator("dialog[open]")).containsText("one more failure stops all reads and writes");
                console.press("Remove permanently");
                assertThat(page.locator(".node")).hasCount(2);
                assertThat(photos.read("kept")).hasValue(new byte[100_000]);
            }
        }
    }

    private void moveTheBucket(CommandLine cli) throws IOException {
        console.go("/nodes");
        assertThat(page.locator("td .badge.good")).hasCount(5);
        assertThat(cli.done("cluster groups --buckets-of 0")).contains("photos");
        new BrowserPages(console).submit("Rebalance");
        Poll.awaitThat("the rebalance", TIMEOUT,
                () -> !cli.run("cluster groups --buckets-of 0").out().contains("photos")
                        && cli.run("cluster rebalance --wait").code() == 0);

        String group = cli.done("cluster groups --buckets-of 1").contains("photos") ? "2" : "1";
        page.click("[data-dialog=move]");
        page.fill("#move [name=bucket]", "fotos");
        page.fill("#move [name=group]", group);
        page.click("#move .main");
        assertThat(page.locator("#move .failure")).containsText("fotos");
        console.screenshots("move");
        page.fill("#move [name=bucket]", "photos");
        new BrowserPages(console).submit("Move");
        Poll.awaitThat("the move", TIMEOUT,
                () -> cli.run("cluster groups --buckets-of", group).out().contains("photos"));
    }

    private void lockAndDecommission(CommandLine cli, Launch leaving) {
        var ui = new BrowserPages(console);
        String address = leaving.settings().getFirst().replace("cluster.address=", "");
        Locator card = page.locator(".node", new Page.LocatorOptions().setHasText(address));
        card.getByText("Lock…").click();
        ui.submit("Lock for maintenance");
        assertThat(card.locator(".title")).containsText("Locked");
        assertThat(cli.run("node list").out()).contains("locked");
        assertThat(ui.button("Declare lost").count()).isZero();
        console.screenshots("locked");
        ui.submit("Return to service");

        card.getByText("Remove…").click();
        ui.submit("Drain and remove");
        assertThat(card).hasCount(0);
        assertThat(cli.run("cluster status").out()).contains("leader").doesNotContain(address);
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
            resolveADifference(CommandLine.of(folder.resolve("paris")), CommandLine.of(folder.resolve("lyon")));
        }
    }

    private void resolveADifference(CommandLine primary, CommandLine secondary) throws IOException {
        primary.done("key admin create anna --role viewer");
        Poll.awaitThat("the key", TIMEOUT, () -> secondary.done("key admin list").contains("anna"));
        secondary.done("key admin create anna --role author");
        console.go("/sites");
        page.locator("[data-dialog=resolve]").click();
        page.selectOption("[name=setting]", "admin-keys/anna");
        page.selectOption("[name=keep]", "secondary");
        console.screenshots("resolve");
        console.press("Apply to both sites");
        assertThat(primary.done("key admin list")).containsPattern("anna +author");
        assertThat(page.locator("[data-dialog=resolve]")).hasCount(0);
    }

    private Launch node(String name) throws IOException {
        return Launch.on(folder.resolve(name)).with("cluster.address=127.0.0.1:" + Nodes.freePorts());
    }

    private ApplianceProcess join(String name) throws Exception {
        return ApplianceProcess.start(invite(name));
    }

    private Launch invite(String name) throws IOException {
        console.go("/nodes");
        page.getByText("Add node").click();
        page.getByText("Create invitation").click();
        return node(name).joining(page.locator(".invitation").textContent().replace("spillway serve --join ", ""));
    }
}
