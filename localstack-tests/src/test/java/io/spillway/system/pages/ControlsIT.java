package io.spillway.system.pages;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

import com.google.gson.JsonParser;
import com.microsoft.playwright.Dialog;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.FilePayload;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.function.CommandLine;
import io.spillway.system.transfer.Operator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/** What controls must not lose, repeat or overwrite. {@link EveryControlIT} presses all of them. */
class ControlsIT {
    @TempDir
    private static Path folder;
    private static Console console;
    private static EmbeddedAppliance node;
    private static S3Client s3;
    private static CommandLine cli;
    private final Page page = console.page();
    private final BrowserPages ui = new BrowserPages(console);

    @BeforeAll
    static void start() throws Exception {
        console = Console.open();
        node = EmbeddedAppliance.start(Launch.on(folder.resolve("data"))
                .with("import.folders=" + Files.createDirectory(folder.resolve("share"))));
        s3 = Operator.s3(node.s3(), ApplianceCredentials.of(folder.resolve("data")));
        cli = CommandLine.of(folder.resolve("data"));
        cli.done("target add cold --encryption off --type directory --path", folder.resolve("cold"));
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            console.close();
            s3.close();
            node.close();
        }
    }

    @BeforeEach
    void logIn() throws IOException {
        console.agree(true);
        ui.logIn(node, folder.resolve("data"));
    }

    private static String policy(String name, int days) {
        return """
                apiVersion: spillway/v1
                policy: %s
                applies: { containers: [%s] }
                rules: [{ name: old, when: object.age > days(%d), then: { tier: cold } }]
                """.formatted(name, name, days);
    }

    private static Path file(String policy) throws IOException {
        return Files.writeString(folder.resolve("policy.yaml"), policy);
    }

    private void screenshots(String name, Locator subject) {
        for (int width : List.of(390, 1280)) {
            page.setViewportSize(width, 900);
            subject.scrollIntoViewIfNeeded();
            assertThat((int) page.evaluate("document.documentElement.scrollWidth")).isLessThanOrEqualTo(width);
            console.screenshot(name + "-" + width);
        }
    }

    @Test
    void aDraftSurvivesTheLoginAndAsksBeforeItReplacesANewerVersion() throws IOException {
        cli.done("policy apply --yes", file(policy("films", 10)));
        console.go("/editor?policy=films");
        page.fill("textarea", policy("films", 20));
        page.locator("#plan button").waitFor();
        cli.done("policy apply --yes", file(policy("films", 30)));

        page.context().clearCookies();
        page.click("#plan button");
        page.fill("#token", Files.readString(folder.resolve("data/admin-token")).strip());
        ui.button("Log in").click();
        page.waitForURL("**/editor?policy=films");

        assertThat(page.locator("textarea")).hasValue(policy("films", 20));
        console.agree(false);
        page.click("#plan button");
        assertThat(page.locator(".failure")).containsText("has a newer version");
        screenshots("draft", page.locator(".failure"));
        assertThat(cli.done("policy show films")).contains("days(30)");
        console.agree(true);
        ui.submit(page.locator("#plan button"));
        assertThat(cli.done("policy show films")).contains("days(20)");

        console.go("/editor?policy=films");
        page.fill("textarea", policy("films", 40));
        page.locator("#plan button:enabled").waitFor();
        cli.done("policy apply --yes", file(policy("films", 50)));
        page.evaluate("document.querySelector('#plan button').dataset.outdated = 'yes'");
        page.click("#plan button");
        ui.submit(page.locator("#plan button:not([data-outdated])"));
        assertThat(cli.done("policy show films")).contains("days(40)");

        cli.done("policy pause films");
        assertThat(ui.button("Resume")).isVisible();
        ui.button("Remove…").click();
        ui.submit("Remove this policy");
        assertThat(cli.done("policy list")).doesNotContain("films");
        assertThat(page.evaluate("Object.keys(sessionStorage).join()").toString()).doesNotContain("films");
    }

    @Test
    void aRefusedConversionKeepsTheText() {
        String xml = "<LifecycleConfiguration><Rule><Status>Enabled</Status><Expiration><Days>x</Days></Expiration></Rule></LifecycleConfiguration>";
        console.go("/editor");
        page.fill("textarea", xml);

        ui.button("Convert to a policy").click();

        assertThat(page.locator(".failure")).containsText("Not done");
        assertThat(page.locator("textarea")).hasValue(xml);
        page.reload();
        assertThat(page.locator("textarea")).hasValue(xml);
        ui.submit("Discard the draft");
        assertThat(page.locator("textarea")).hasValue(Pattern.compile("^apiVersion"));
    }

    @Test
    void aDoubleClickMakesOneKeyWhoseSecretIsInViewAndNotStored() {
        for (int key = 0; key < 20; key++) {
            cli.done("key create --account many");
        }
        console.go("/settings");
        page.fill("[name=account]", "once");
        page.fill("[name=expires]", "90 days");

        ui.button("Create key").dblclick();

        assertThat(page.locator("tr:has-text('once')")).hasCount(1);
        assertThat(page.locator(".secret")).isInViewport();
        assertThat(page.locator("[name=account]")).isEmpty();
        assertThat(cli.done("key list")).containsOnlyOnce("once");
        assertThat(page.evaluate("JSON.stringify([sessionStorage, localStorage])").toString())
                .doesNotContain(page.textContent(".secret code"));
        screenshots("secret", page.locator(".secret"));
    }

    @Test
    void anExistingNameAsksFirstAndAProxysErrorIsNotShownRaw() {
        cli.done("alert add chat http://127.0.0.1:" + node.s3().getPort() + "/first --allow-private");
        cli.run("alert test chat");
        console.go("/alerts");
        ui.shows("Failing");
        page.route("**/remove",
                route -> route.fulfill(new Route.FulfillOptions().setStatus(502).setBody("<h1>nginx</h1>")));
        ui.button("Remove chat").click();
        assertThat(page.locator("td .failure")).hasText(Pattern.compile("^No usable answer.*502[^<]*$"));
        page.unroute("**/remove");
        page.evaluate("document.getElementById('now').dataset.stale = ''");
        page.waitForSelector("#now:not([data-stale]) td .failure");
        screenshots("row-failure", page.locator(".failure"));
        ui.button("Add webhook").click();
        page.fill("#webhook [name=name]", "chat");
        page.fill("#webhook [name=url]", node.s3() + "/second");
        page.check("#webhook [name=inside]");

        console.agree(false);
        ui.button("Save webhook").click();
        assertThat(page.locator("#webhook .failure")).containsText("Channel chat exists already");
        screenshots("dialog-failure", page.locator(".failure"));
        console.agree(true);
        ui.submit("Save webhook");

        ui.shows("Untested");
    }

    @Test
    void aRefusedRateLeavesTheTransfersButtonsAlive() throws IOException {
        Path source = Files.createDirectory(folder.resolve("share/slow"));
        Files.write(source.resolve("large"), new byte[8 << 20]);
        console.go("/transfers");
        page.fill("[name=source]", source.toString());
        page.fill("[name=bucket]", "slow");
        ui.submit("Plan import");
        page.fill("[name=rate]", "fast");
        ui.button("Set limit").click();
        assertThat(page.locator(".failure")).containsText("rate limit");
        page.fill("[name=rate]", "1.5 KB/s");
        ui.submit("Set limit");
        assertThat(page.locator("[name=rate]")).hasValue("1500B");
        ui.submit("Start");
        ui.submit("Pause");
        List<String> questions = new ArrayList<>();
        Consumer<Dialog> listener = dialog -> questions.add(dialog.message());
        page.onDialog(listener);
        ui.submit("Cancel");
        page.offDialog(listener);

        assertThat(questions).singleElement().asString().contains("What it has copied stays");
    }

    @Test
    void aShareOutlivesTheJobHistoryAndItsNoteAndExcludesAreUnderstood() throws IOException {
        Path share = Files.createDirectory(folder.resolve("share/team"));
        for (String name : List.of("100%.docx", "a.tmp")) {
            Files.setLastModifiedTime(Files.writeString(share.resolve(name), "text"),
                    FileTime.from(Instant.now().minus(Duration.ofDays(400))));
        }
        s3.createBucket(bucket -> bucket.bucket("team"));
        cli.done("policy apply --yes", file(policy("team", 30)));
        cli.done("bucket offload --yes --wait --exclude *.tmp", share, "team");
        Path small = Files.createDirectory(folder.resolve("share/small"));
        Files.writeString(small.resolve("file"), "text");
        String offload = cli.json("bucket source list").findValue("transfer").asText();
        for (int transfer = 0; transfer < 25; transfer++) {
            cli.done("bucket import --yes --wait", small, "small");
        }
        console.go("/transfers");
        assertThat(page.content()).doesNotContain(offload);

        console.go("/offload?step=offload");
        ui.follow(share.toString());
        assertThat(page.locator("#due")).containsText("1 object");
        console.go("/offload?step=free");
        assertThat(page.locator("[name=exclude]")).hasValue("*.tmp");
        Files.delete(share.resolve("100%.docx"));
        cli.done("node folder add --free", share);
        console.go("/offload?step=put-back");
        page.fill("[name=path]", "100%25.docx");
        page.check("[name=all]");
        ui.submit("Put back");
        ui.submit("Start");
        assertThat(page.locator("main .badge")).containsText("Done");
        assertThat(share.resolve("100%.docx")).hasContent("text");
    }

    @Test
    void aBucketWithDefaultRetentionTakesUploadsAndFolders() {
        s3.createBucket(bucket -> bucket.bucket("records").objectLockEnabledForBucket(true));
        s3.putObjectLockConfiguration(put -> put.bucket("records").objectLockConfiguration(lock -> lock
                .objectLockEnabled("Enabled")
                .rule(rule -> rule.defaultRetention(all -> all.mode("GOVERNANCE").days(1)))));
        console.go("/objects/records");

        // The sizes are at the edges of MD5's padding, and beyond one part.
        for (int size : List.of(0, 55, 56, 64, (16 << 20) + 1)) {
            byte[] bytes = new byte[size];
            new Random(size).nextBytes(bytes);
            page.setInputFiles("#pick-files", new FilePayload("size-" + size + ".bin", "text/plain", bytes));
            assertThat(page.locator("#keys")).containsText("size-" + size + ".bin");
            assertThat(s3.getObjectAsBytes(get -> get.bucket("records").key("size-" + size + ".bin")).asByteArray())
                    .isEqualTo(bytes);
        }
        page.click("[data-dialog*=folder]");
        page.fill("dialog[open] [name=name]", "2027");
        ui.submit(page.locator("dialog[open] button.main"));

        assertThat(s3.headObject(head -> head.bucket("records").key("2027/")).objectLockRetainUntilDate()).isNotNull();
    }

    @Test
    void anObjectWithATrueOrFalseContentEncodingIsPreviewedAndDownloaded() throws IOException {
        byte[] text = "a line of the log\n".repeat(10_000).getBytes(StandardCharsets.UTF_8);
        var packed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(packed)) {
            gzip.write(text);
        }
        s3.createBucket(bucket -> bucket.bucket("logs"));

        for (byte[] stored : List.of(packed.toByteArray(), text)) {
            s3.putObject(put -> put.bucket("logs").key("app.log").contentEncoding("gzip"),
                    RequestBody.fromBytes(stored));
            console.go("/objects/logs/object?key=app.log");
            ui.button("Preview").click();
            assertThat(page.locator(".preview pre")).containsText("a line of the log");
            assertThat(page.waitForDownload(ui.button("Download")::click).path()).hasBinaryContent(stored);
        }
    }

    @Test
    void pricesAreDeleted() {
        cli.done("target prices set cold --storage 0.02");
        console.go("/targets");
        ui.button("Prices").click();

        ui.submit("Delete prices");

        ui.button("Prices").click();
        assertThat(page.locator("dialog summary")).containsText("no prices");
    }

    @Test
    void theLineIsMeasured() {
        console.go("/targets");

        ui.button("Measure the line").click();

        ui.shows("The line: round trip");
        console.screenshots("line");
        page.reload();
        assertThat(page.locator(".target-details")).containsText("measured on");
    }

    @Test
    void aPolicyNamedLifecyclesIsShownWithItsZoneAndKeepsTheFocusThroughARefresh() throws IOException {
        cli.done("policy apply --yes", file(policy("lifecycles", 1)));
        console.go("/policies/lifecycles");
        ui.shows("at 00:00 UTC");
        console.screenshots("schedule");
        ui.button("Remove…").focus();

        cli.done("policy pause lifecycles");

        assertThat(ui.button("Resume")).isVisible();
        assertThat(ui.button("Remove…")).isFocused();
    }

    @Test
    void aRefreshKeepsTheDetailsOfATargetOpen() {
        console.go("/targets");
        Locator details = page.locator(".target-details").first();
        details.locator("summary").click();
        details.evaluate("section => section.classList.add('before')");

        cli.done("backup create --to cold");

        assertThat(page.locator(".before")).hasCount(0);
        assertThat(details.locator(".facts")).isVisible();
    }

    @Test
    void aRefreshKeepsTheFocusInItsRow() {
        console.go("/nodes");
        Locator pause = page.locator("#now td button").last();
        pause.focus();

        page.evaluate("document.getElementById('now').dataset.stale = ''");
        page.waitForSelector("#now:not([data-stale])");

        assertThat(pause).isFocused();
    }

    @Test
    void theBannerOfASilentApplianceIsInItsZoneAndNotInTheBrowsers() {
        try (Page abroad = page.context().newPage()) {
            abroad.context().newCDPSession(abroad).send("Emulation.setTimezoneOverride",
                    JsonParser.parseString("{\"timezoneId\": \"Pacific/Kiritimati\"}").getAsJsonObject());
            abroad.route(Pattern.compile("\\?refresh"), Route::abort);

            abroad.navigate(node.admin() + "/nodes");

            assertThat(abroad.locator("#silent")).containsText(Pattern.compile("since \\d\\d:\\d\\d [A-Z]{3}"));
            assertThat(abroad.textContent("#silent")).doesNotContain("GMT+14");
        }
    }

    @Test
    void aDraftInADialogIsAnnounced() {
        console.go("/settings/identities");
        ui.button("Write policy").click();
        page.fill("#policy textarea", "unfinished");
        page.reload();
        console.screenshots("dialog-draft");

        ui.button("Open the draft").click();

        assertThat(page.locator("dialog[open] textarea")).hasValue("unfinished");
        console.screenshots("dialog-draft-open");
        ui.submit("Discard the draft");
        assertThat(ui.button("Open the draft")).hasCount(0);
    }

    @Test
    void badInputIsRefusedInWords() throws IOException {
        assertThat(cli.refused("target add file --encryption off --type directory --path", file("text")))
                .contains("it is a file").doesNotContain("Exception");
        assertThat(cli.refused("site add paris --as paris --invitation none --endpoint", node.s3()))
                .contains("different names");
        console.go("/offload/ledger");
        ui.shows("could not process this request");
    }
}
