package io.spillway.system.pages;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.deque.html.axecore.results.Rule;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.PlaywrightException;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Event;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A day with the pages: somebody writes a policy, sees what it would do, puts it in force, watches the objects move, and brings
 * one back. Then each page is looked at in both themes and two widths. {@code -Dspillway.screenshots=DIR} keeps the pictures.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PagesIT {
    private static final Pattern LINK = Pattern.compile("^pages (\\S+)", Pattern.MULTILINE);
    private static final String HOSTILE = "<img src=x onerror=alert(1)>.mov";
    /** A move takes a backup of the metadata before local bytes go. */
    private static final double PATIENCE_MILLIS = 40_000;
    private static final Map<String, String> PAGES = Map.ofEntries(Map.entry("overview", "/"),
            Map.entry("objects", "/objects"), Map.entry("bucket", "/objects/raw-films"),
            Map.entry("expired", "/objects/exports/expired"),
            Map.entry("permissions", "/objects/raw-films/access?action=s3:ListBucket"),
            Map.entry("object", "/objects/raw-films/object?key=2026%2Fharbour.mov"), Map.entry("policies", "/policies"),
            Map.entry("policy", "/policies/archive"), Map.entry("editor", "/editor?policy=archive"),
            Map.entry("targets", "/targets"), Map.entry("nodes", "/nodes"), Map.entry("work", "/work"),
            Map.entry("import", "/transfers"),
            Map.entry("keys", "/settings"),
            Map.entry("versions", "/objects/contracts/object?key=lease.pdf"),
            Map.entry("gone", "/objects/contracts/object?key=old.pdf"), Map.entry("usage", "/usage"),
            Map.entry("webhooks", "/settings/webhooks"), Map.entry("administrators", "/settings/administrators"),
            Map.entry("changes", "/settings/changes"), Map.entry("identities", "/settings/identities"),
            Map.entry("configuration", "/settings/configuration"));

    @TempDir
    private static Path folder;
    private static ApplianceProcess appliance;
    private static Playwright playwright;
    private static Browser browser;
    private static BrowserContext context;
    private static Page page;
    private static final List<String> COMPLAINTS = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        Optional<Chromium> chromium = Chromium.find();
        Assumptions.assumeTrue(chromium.isPresent(), "no Chromium");
        Path data = folder.resolve("data");
        Path prices = Files.writeString(folder.resolve("prices.yaml"), """
                apiVersion: spillway/v1
                prices: own
                currency: USD
                source: the contract for our archive
                date: 2026-12-01
                regions:
                  targets:
                    download: { free: 0, price: [{ price: 90 }] }
                    classes: { cold: { storage: 4000, put: 50, get: 10, retrieval: 30 } }
                """);
        appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(data).with("tier.release-grace=0s",
                "tier.interval=500ms", "prices.contract=" + prices));
        try (Bucket films = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "raw-films")) {
            films.create();
            films.createAnother("notes");
            for (String key : List.of("2026/harbour.mov", "2026/märz & april.mov", "2026/notes.md", HOSTILE)) {
                films.put(key, key.repeat(20_000).getBytes(StandardCharsets.UTF_8));
            }
        }
        assertThat(CommandProcess.within("target", "add", "cold", "--type", "directory", "--path",
                folder.resolve("cold"), "--data", data).code()).isZero();
        try {
            playwright = Playwright.create(
                    new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
            browser = playwright.chromium().launch(new BrowserType.LaunchOptions()
                    .setExecutablePath(chromium.get().program()).setEnv(chromium.get().environment())
                    .setArgs(List.of("--no-sandbox")));
        } catch (PlaywrightException e) {
            System.out.println(
                    "PagesIT: " + chromium.get().program() + " does not start here, so the pages were NOT tried in a"
                            + " browser: " + e.getMessage());
            Assumptions.abort("Chromium does not start");
        }
        context = browser.newContext(new Browser.NewContextOptions().setViewportSize(1280, 900));
        page = context.newPage();
        page.setDefaultTimeout(15_000);
        page.onConsoleMessage(message -> {
            // Who types on takes back the check of the text before.
            if (message.type().equals("error") && !message.text().contains("htmx:sendAbort")
                    && !message.text().contains("htmx:afterRequest")) {
                COMPLAINTS.add(page.url() + ": " + message.text());
            }
        });
        page.onPageError(error -> COMPLAINTS.add(page.url() + ": " + error));
        page.onDialog(dialog -> COMPLAINTS.add("a name was carried out: " + dialog.message()));
    }

    @AfterAll
    static void stop() throws IOException {
        if (playwright != null) {
            playwright.close();
        }
        if (appliance != null) {
            appliance.close();
        }
    }

    @Test
    @Order(1)
    void aPolicyIsWrittenSeenAndPutInForceAndAnObjectComesBack() throws Exception {
        page.navigate(link(appliance));
        assertThat(page.locator("h1")).hasText("All is well.");

        page.getByText("Write the first one").click();
        Locator text = page.locator("textarea");
        text.fill("""
                apiVersion: spillway/v1
                policy: archive
                applies: { containers: ["raw-*"] }
                rules:
                  - name: films
                    when: object.extension == "move"
                    then: { tier: clod }
                  - name: notes
                    when: object.age > days(24)
                    then: { tier: cold }
                """);
        assertThat(page.locator("#check")).containsText("clod");
        text.fill(text.inputValue().replace("clod", "cold").replace("\"move\"", "\"mov\""));
        assertThat(page.locator("#check")).containsText("The policy is valid");
        assertThat(page.locator("#bill")).containsText("4 objects");
        assertThat(page.locator("#bill")).containsText("once, then");
        Locator apply = page.locator("#plan button.main");
        assertThat(apply).containsText("move 3 objects now");
        picture("editor");
        apply.click();
        assertThat(page.locator("h1")).hasText("archive");

        page.getByText("Run it now").click();
        page.waitForURL("**/work");
        page.navigate(appliance.admin().resolve("/objects/raw-films?prefix=2026/").toString());
        assertThat(page.locator("tbody tr")).hasCount(3);
        page.getByText("2026/harbour.mov").click();
        awaitStory("Its data is in cold only.");

        assertThat(page.locator("button", new Page.LocatorOptions().setHasText("Save as a file")))
                .containsText("up to $");
        Download saved = page.waitForDownload(
                () -> page.locator("button", new Page.LocatorOptions().setHasText("Save as a file")).click());
        assertThat(Files.readString(saved.path())).isEqualTo("2026/harbour.mov".repeat(20_000));

        page.getByText("Recall this object").click();
        page.locator("button", new Page.LocatorOptions().setHasText("Recall")).click();
        awaitStory("Its data is on local volumes.");
        assertThat(COMPLAINTS).isEmpty();
    }

    /** Browsers treat a form on 127.0.0.1 in ways of their own. */
    @Test
    @Order(2)
    void aTokenLogsInAgainAfterLeaving() throws Exception {
        // The editor may still be asking for something, which would be refused then.
        page.navigate(appliance.admin().toString());
        page.getByText("Log out").click();
        page.waitForURL("**/login");
        page.locator("input[name=token]").fill(Files.readString(folder.resolve("data/admin-token")).strip());
        page.locator("main button, form button").first().click();
        assertThat(page.locator("h1")).hasText("All is well.");
        assertThat(COMPLAINTS).isEmpty();
    }

    @Test
    @Order(2)
    void aPastedLifecycleConfigurationBecomesAPolicyAndWordsCompleteThemselves() {
        page.navigate(appliance.admin().resolve("/editor").toString());
        Locator text = page.locator("textarea");
        text.fill(
                """
                        <LifecycleConfiguration><Rule><ID>logs</ID><Status>Enabled</Status><Filter><Prefix>logs/</Prefix></Filter>
                        <Transition><Days>30</Days><StorageClass>GLACIER</StorageClass></Transition></Rule></LifecycleConfiguration>
                        """);
        page.getByText("Write it as a policy").click();
        assertThat(text).hasValue(Pattern.compile("startsWith\\(\"logs/\"\\).*tier: glacier", Pattern.DOTALL));

        text.fill("object.extens");
        page.keyboard().press("Control+Space");
        assertThat(text).hasValue("object.extension");
        assertThat(COMPLAINTS).isEmpty();
    }

    @Test
    @Order(3)
    void tablesSortFilterAndAreSaved() throws Exception {
        page.navigate(appliance.admin().resolve("/settings/configuration").toString());
        page.getByPlaceholder("Show rows with").fill("tier.interval");
        assertThat(page.locator("tbody tr:visible")).hasCount(1);
        Download saved = page.waitForDownload(() -> page.getByText("Save as CSV").click());
        assertThat(Files.readString(saved.path())).contains("tier.interval").doesNotContain("s3.region");

        page.navigate(appliance.admin().resolve("/objects/raw-films").toString());
        page.locator("th button").first().click();
        page.locator("th button").first().click();
        assertThat(page.locator("th").first()).hasAttribute("aria-sort", "descending");
        assertThat(page.locator("tbody tr").last()).containsText(HOSTILE);
    }

    @Test
    @Order(3)
    void whatARuleDeletedComesBackFromItsPage() throws Exception {
        try (S3Client client = client()) {
            client.createBucket(bucket -> bucket.bucket("exports"));
            for (int day = 1; day <= 9; day++) {
                String key = "2026-12-%02d.csv".formatted(day);
                client.putObject(put -> put.bucket("exports").key(key),
                        RequestBody.fromString("day;sum\n".repeat(9_000)));
            }
        }
        spillway("policy", "apply", Files.writeString(folder.resolve("tidy.yaml"), """
                apiVersion: spillway/v1
                policy: tidy
                applies: { containers: [exports] }
                rules:
                  - { name: old exports, when: object.size > 0, then: { expire: {} } }
                """), "--yes");
        spillway("policy", "run", "tidy");

        page.navigate(appliance.admin().resolve("/objects/exports/object?key=2026-12-05.csv").toString());
        assertThat(page.locator("main")).containsText("A rule has deleted this object.");
        page.navigate(appliance.admin().resolve("/objects/exports/expired").toString());
        assertThat(page.locator("tbody tr")).hasCount(9);
        page.locator("tbody tr", new Page.LocatorOptions().setHasText("2026-12-05.csv")).getByText("Restore")
                .click();
        assertThat(page.locator("tbody tr")).hasCount(8);
        page.navigate(appliance.admin().resolve("/objects/exports").toString());
        assertThat(page.locator("tbody tr")).hasCount(1);
        assertThat(COMPLAINTS).isEmpty();
    }

    /** One document with versions, tags and locks, and one that somebody has deleted. */
    private static void fileContracts() throws IOException {
        try (S3Client client = client()) {
            client.createBucket(bucket -> bucket.bucket("contracts").objectLockEnabledForBucket(true));
            for (String text : List.of("draft", "signed", "signed, with a supplement")) {
                client.putObject(put -> put.bucket("contracts").key("lease.pdf").tagging("project=apollo&stage=signed")
                        .objectLockMode(ObjectLockMode.GOVERNANCE)
                        .objectLockRetainUntilDate(Instant.now().plus(Duration.ofDays(300)))
                        .objectLockLegalHoldStatus(text.equals("signed")
                                ? ObjectLockLegalHoldStatus.ON
                                : ObjectLockLegalHoldStatus.OFF),
                        RequestBody.fromString(text.repeat(40_000)));
            }
            client.putObject(put -> put.bucket("contracts").key("old.pdf"), RequestBody.fromString("old"));
            client.deleteObject(delete -> delete.bucket("contracts").key("old.pdf"));
        }
    }

    private static S3Client client() throws IOException {
        return S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(ApplianceCredentials.of(folder.resolve("data"))).build();
    }

    private static void spillway(Object... words) throws Exception {
        List<Object> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", folder.resolve("data")));
        CommandProcess run = CommandProcess.within(all.toArray());
        assertThat(run.code()).as(run.out() + run.err()).isZero();
    }

    @Test
    @Order(4)
    void everyPageIsReadableByAllInBothThemesAndTwoWidths() throws Exception {
        fileContracts();
        spillway("webhook", "add", "indexer", "https://hooks.example.com/spillway");
        readable(PAGES);
        page.navigate(appliance.admin().resolve("/usage").toString());
        assertThat(page.locator("td[data-name='Quota']").first()).isVisible();
    }

    /** When something is wrong, pages have more to say. */
    @Test
    @Order(5)
    void pagesThatTellOfTroublesAreReadableToo() throws Exception {
        int nobody;
        try (ServerSocket free = new ServerSocket(0)) {
            nobody = free.getLocalPort();
        }
        spillway("webhook", "add", "billing", "http://127.0.0.1:" + nobody + "/", "--inside");
        QueueConfiguration created = QueueConfiguration.builder().queueArn("arn:spillway:sqs:::billing")
                .events(Event.S3_OBJECT_CREATED).build();
        try (S3Client client = client()) {
            client.putBucketNotificationConfiguration(put -> put.bucket("exports")
                    .notificationConfiguration(told -> told.queueConfigurations(List.of(created))));
            for (int i = 0; i < 30; i++) {
                String key = "2027-%02d.csv".formatted(i);
                client.putObject(put -> put.bucket("exports").key(key), RequestBody.fromString("day;sum\n"));
            }
        }
        // It says that something waits for a person.
        assertThat(CommandProcess.within("policy", "run", "tidy", "--data", folder.resolve("data")).code())
                .isEqualTo(4);
        page.navigate(appliance.admin().resolve("/objects/exports/expired").toString());
        assertThat(page.locator("main")).containsText("would delete more of this bucket than its brake allows");
        page.navigate(appliance.admin().resolve("/settings/webhooks").toString());
        for (int i = 0; i < 40 && !page.locator("main").textContent().contains("Delivery is failing"); i++) {
            page.waitForTimeout(500);
            page.reload();
        }
        assertThat(page.locator("main")).containsText("Delivery is failing");
        readable(Map.of("expired-braked", "/objects/exports/expired", "webhooks-away", "/settings/webhooks",
                "overview-troubles", "/"));
    }

    /** It is the last one, since this appliance takes no writes any more then. */
    @Test
    @Order(6)
    void aSecondSiteFollowsAndTakesTheWrites() throws Exception {
        page.navigate(appliance.admin().resolve("/sites").toString());
        assertThat(page.locator("h1")).hasText("There is no second site.");
        Path there = folder.resolve("lyon");
        try (ApplianceProcess lyon = ApplianceProcess.start(ApplianceProcess.Launch.on(there))) {
            JsonNode invitation = new ObjectMapper()
                    .readTree(CommandProcess.within("site", "invite", "--data", there, "--json").out());
            spillway("site", "add", "lyon", "--endpoint", lyon.s3(), "--invitation", invitation.get("token").asText(),
                    "--as", "paris");
            spillway("policy", "apply", Files.writeString(folder.resolve("notes.yaml"), """
                    apiVersion: spillway/v1
                    policy: notes
                    applies: { containers: [notes] }
                    replicate: lyon
                    rules:
                      - { name: notes stay, when: object.size > 0, then: { hold: {} } }
                    """), "--yes");
            page.reload();
            assertThat(page.locator("h1")).hasText("This site is the primary; site lyon is the secondary.");
            assertThat(page.locator("tr", new Page.LocatorOptions().setHasText("notes"))).containsText("up to date");
            press("Compare both now");
            assertThat(page.locator("main")).containsText("the same at both");
            press("Run a drill now");
            assertThat(page.locator("td[data-name='Result']").last()).hasText("ready for failover");
            assertThat(page.locator(".lag"))
                    .isVisible(new LocatorAssertions.IsVisibleOptions().setTimeout(PATIENCE_MILLIS));
            readable(Map.of("sites", "/sites"));
            picture("sites");

            page.navigate(link(lyon));
            page.navigate(lyon.admin().resolve("/sites").toString());
            page.getByText("Promote this site").click();
            assertThat(page.locator("main")).containsText("No data is lost.");
            assertThat(violations()).isEmpty();
            screenshot("sites-promotion");
            page.getByText("Fail over from site paris").click();
            assertThat(page.locator("h1")).hasText("This site is the primary; site paris is the secondary.",
                    new LocatorAssertions.HasTextOptions().setTimeout(PATIENCE_MILLIS));
        }
        assertThat(COMPLAINTS).isEmpty();
    }

    /** Waits until the page has loaded anew, as it does after a deed: who goes elsewhere meanwhile is brought back. */
    private static void press(String button) {
        page.evaluate("document.body.dataset.before = 'yes'");
        page.getByText(button).click();
        page.waitForFunction("() => document.readyState === 'complete' && !document.body.dataset.before", null,
                new Page.WaitForFunctionOptions().setTimeout(PATIENCE_MILLIS));
    }

    /** What makes the page hard to use for some. The other mode opens one more page each time, for frames, of which there are none. */
    private static List<Rule> violations() {
        return new AxeBuilder(page).setLegacyMode(true).analyze().getViolations();
    }

    private static void readable(Map<String, String> pages) throws IOException {
        List<String> problems = new ArrayList<>();
        boolean whole = Boolean.getBoolean("spillway.faults") || Boolean.getBoolean("spillway.regenerate");
        for (ColorScheme theme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
            page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(theme));
            int number = 0;
            for (Map.Entry<String, String> one : pages.entrySet()) {
                // In a plain build each page is seen in one theme, which saves a minute.
                if (number++ % 2 == (theme == ColorScheme.LIGHT ? 0 : 1) && !whole) {
                    continue;
                }
                page.setViewportSize(1280, 900);
                page.navigate(appliance.admin().resolve(one.getValue()).toString());
                String name = one.getKey() + "-" + theme.name().toLowerCase(Locale.ROOT);
                for (Rule rule : violations()) {
                    problems.add(name + ": " + rule.getId() + ", " + rule.getNodes().getFirst().getHtml());
                }
                screenshot(name);
                if (theme == ColorScheme.LIGHT && List.of("overview", "object").contains(one.getKey())) {
                    picture(one.getKey());
                }
                page.setViewportSize(390, 844);
                if ((int) page.evaluate("document.documentElement.scrollWidth") > 390) {
                    problems.add(name + " is wider than a telephone");
                }
                screenshot(name + "-390");
            }
        }
        assertThat(problems).isEmpty();
        assertThat(COMPLAINTS).isEmpty();
    }

    private static String link(ApplianceProcess of) throws IOException {
        Matcher link = LINK.matcher(of.output());
        assertThat(link.find()).as(of.output()).isTrue();
        return link.group(1);
    }

    /** The page of an object does not change by itself. */
    private static void awaitStory(String sentence) {
        long end = System.nanoTime() + Duration.ofMillis((long) PATIENCE_MILLIS).toNanos();
        while (!page.locator(".story").textContent().contains(sentence) && System.nanoTime() < end) {
            page.waitForTimeout(300);
            try {
                page.reload();
            } catch (PlaywrightException _) {
                // The answer to a click came meanwhile, and is the newer page.
            }
        }
        assertThat(page.locator(".story")).containsText(sentence,
                new LocatorAssertions.ContainsTextOptions().setTimeout(1));
    }

    /** Those of the documentation, which are made anew as its tables are: with {@code -Dspillway.regenerate=true}. */
    private static void picture(String name) {
        if (Boolean.getBoolean("spillway.regenerate")) {
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("..", "docs", "pictures", name + ".png"))
                    .setFullPage(true));
        }
    }

    private static void screenshot(String name) {
        String target = System.getProperty("spillway.screenshots", "");
        if (!target.isEmpty()) {
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of(target, name + ".png")).setFullPage(true));
        }
    }
}
