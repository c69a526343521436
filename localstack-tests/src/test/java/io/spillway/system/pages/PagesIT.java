package io.spillway.system.pages;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.PlaywrightException;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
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
@Order(1)
class PagesIT {
    private static final String HOSTILE = "<img src=x onerror=alert(1)>.mov";
    private static final Map<String, String> PAGES = Map.ofEntries(Map.entry("overview", "/"),
            Map.entry("objects", "/objects"), Map.entry("bucket", "/objects/raw-films"),
            Map.entry("expired", "/objects/exports/expired"),
            Map.entry("permissions", "/objects/raw-films/access?action=s3:ListBucket"),
            Map.entry("object", "/objects/raw-films/object?key=2026%2Fharbour.mov"), Map.entry("policies", "/policies"),
            Map.entry("policy", "/policies/archive"), Map.entry("editor", "/editor?policy=archive"),
            Map.entry("targets", "/targets"), Map.entry("nodes", "/nodes"), Map.entry("work", "/work"),
            Map.entry("jobs", "/jobs"),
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
    @AutoClose
    private static Console console;
    private static Page page;

    @BeforeAll
    static void start() throws Exception {
        console = Console.open();
        page = console.page();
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
        assertThat(CommandProcess
                .within("target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                        folder.resolve("cold"), "--data", data)
                .code()).isZero();
    }

    @AfterAll
    static void stop() throws IOException {
        if (appliance != null) {
            appliance.close();
        }
    }

    @Test
    @Order(1)
    void aPolicyIsWrittenSeenAndPutInForceAndAnObjectComesBack() throws Exception {
        console.logIn(appliance);
        assertThat(page.locator("#health")).containsText("All is well.");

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
        assertThat(page.locator("#bill")).containsText("plus ");
        Locator apply = page.locator("#plan button.main");
        assertThat(apply).containsText("move 3 objects at the next run");
        apply.click();
        assertThat(page.locator("h1")).hasText("archive");

        page.getByText("Run now").click();
        page.waitForURL("**/work");
        page.navigate(appliance.admin().resolve("/objects/raw-films?prefix=2026/").toString());
        assertThat(page.locator("tbody tr")).hasCount(3);
        page.getByText("harbour.mov").click();
        awaitStory("Its data is in cold only.");

        assertThat(page.locator("button", new Page.LocatorOptions().setHasText("Download")))
                .containsText("up to $");
        Download saved = page.waitForDownload(
                () -> page.locator("button", new Page.LocatorOptions().setHasText("Download")).click());
        assertThat(Files.readString(saved.path())).isEqualTo("2026/harbour.mov".repeat(20_000));

        page.getByText("Recall this object").click();
        page.locator("button", new Page.LocatorOptions().setHasText("Recall")).click();
        awaitStory("Its data is on local volumes.");
        assertThat(console.errors()).isEmpty();
    }

    /** Browsers treat a form on 127.0.0.1 in ways of their own. */
    @Test
    @Order(2)
    void aTokenLogsInAgainAfterLeaving() throws Exception {
        // The overview refreshes itself. After the logout that gets a 401, which the browser logs as an error.
        console.go("/settings/configuration");
        try (Page overview = page.context().newPage()) {
            overview.setDefaultTimeout(Console.SLOW_MILLIS);
            overview.navigate(appliance.admin().toString());
            overview.waitForResponse(response -> response.status() == 401, () -> page.getByText("Log out").click());
            overview.waitForURL("**/login");
        }
        page.waitForURL("**/login");
        page.locator("input[name=token]").fill(Files.readString(folder.resolve("data/admin-token")).strip());
        page.locator("main button, form button").first().click();
        assertThat(page.locator("#health")).containsText("All is well.");
        assertThat(console.errors()).isEmpty();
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
        page.getByText("Convert to a policy").click();
        assertThat(text).hasValue(Pattern.compile("startsWith\\(\"logs/\"\\).*tier: glacier", Pattern.DOTALL));

        text.fill("object.extens");
        page.keyboard().press("Control+Space");
        assertThat(text).hasValue("object.extension");
        assertThat(console.errors()).isEmpty();
    }

    @Test
    @Order(3)
    void tablesSortFilterAndAreSaved() throws Exception {
        page.navigate(appliance.admin().resolve("/settings/configuration").toString());
        page.getByPlaceholder("Show rows with").fill("tier.interval");
        assertThat(page.locator("tbody tr:visible")).hasCount(1);
        Download saved = page.waitForDownload(() -> page.getByText("Save as CSV").click());
        assertThat(Files.readString(saved.path())).contains("tier.interval").doesNotContain("s3.region");

        page.reload();
        page.locator("th button").first().click();
        page.locator("th button").first().click();
        assertThat(page.locator("th").first()).hasAttribute("aria-sort", "descending");
        assertThat(page.locator("tbody tr").last()).containsText("account.buckets");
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
        assertThat(console.errors()).isEmpty();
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
        spillway("webhook", "add", "indexer", "http://127.0.0.1:9/spillway", "--allow-private");
        console.readable(PAGES);
        page.navigate(appliance.admin().resolve("/usage").toString());
        assertThat(page.locator("td[data-name='Quota']").first()).isVisible();
        String objects = page.locator(".title p").first().textContent().split(" in ")[1];
        assertThat(objects).contains("4 noncurrent versions");
        console.go("/");
        assertThat(page.locator("#objects")).hasText(objects);
    }

    /** When something is wrong, pages have more to say. */
    @Test
    @Order(5)
    @Tag("faults") // the same pages are checked above, without alarms
    void pagesThatTellOfTroublesAreReadableToo() throws Exception {
        int nobody = FreePorts.reserve();
        spillway("webhook", "add", "billing", "http://127.0.0.1:" + nobody + "/", "--allow-private");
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
        console.readable(Map.of("expired-braked", "/objects/exports/expired", "webhooks-away", "/settings/webhooks",
                "overview-troubles", "/"));
    }

    /** It is the last one, since this appliance takes no writes any more then. */
    @Test
    @Order(6)
    @Tag("faults") // SitePagesTest and ChangeOverTest cover most of it
    void aSecondSiteFollowsAndTakesTheWrites() throws Exception {
        page.navigate(appliance.admin().resolve("/sites").toString());
        assertThat(page.locator(".empty h2")).hasText("There is no second site.");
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
            spillway("site", "replicate", "--end", "contracts", "--end", "exports", "--end", "raw-films", "--yes");
            page.reload();
            assertThat(page.locator("#roles")).hasText("This site is the primary; site lyon is the secondary.");
            assertThat(page.locator("tr", new Page.LocatorOptions().setHasText("notes"))).containsText("up to date");
            console.press("Compare both now");
            assertThat(page.locator("main")).containsText("in sync");
            console.press("Run a drill now");
            assertThat(page.locator("td[data-name='Result']").last()).hasText("ready for failover");
            assertThat(page.locator(".chart canvas"))
                    .isVisible(new LocatorAssertions.IsVisibleOptions().setTimeout(Console.SLOW_MILLIS));
            console.readable(Map.of("sites", "/sites"));

            console.logIn(lyon);
            page.navigate(lyon.admin().resolve("/sites").toString());
            page.getByText("Promote this site").click();
            assertThat(page.locator("main")).containsText("read-only at site paris: contracts, exports, raw-films.");
            assertThat(console.violations()).isEmpty();
            console.screenshot("sites-promotion");
            page.getByText("Fail over from site paris").click();
            assertThat(page.locator("#roles")).hasText("This site is the primary; site paris is the secondary.",
                    new LocatorAssertions.HasTextOptions().setTimeout(Console.SLOW_MILLIS));
        }
        assertThat(console.errors()).isEmpty();
    }

    /** The page of an object does not change by itself. */
    private static void awaitStory(String sentence) {
        long end = System.nanoTime() + Duration.ofMillis((long) Console.SLOW_MILLIS).toNanos();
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

}
