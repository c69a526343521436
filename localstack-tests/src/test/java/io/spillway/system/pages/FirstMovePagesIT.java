package io.spillway.system.pages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ServerSocketFactory;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.spillway.cloud.azure.fake.FakeAzure;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.b2.B2Simulator;
import io.spillway.system.b2.WithB2Simulator;
import io.spillway.system.cloud.B2Buckets;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** From an empty appliance to the first move, in the browser alone. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(1)
class FirstMovePagesIT {

    private static final String ODD_FOLDER = "it's \"a\": #1 && <b>/";

    @TempDir
    private static Path folder;
    @AutoClose
    private static ApplianceProcess appliance;
    @AutoClose
    private static Console console;
    private static Page page;

    @BeforeAll
    static void start() throws Exception {
        console = Console.open();
        page = console.page();
        file("films/harbour.mov", 3_000_000, 400);
        file("films/market.MOV", 900_000, 100);
        file("logs/app.log", 200_000, 1200);
        file(ODD_FOLDER + "plan.pdf", 500_000, 10);
        file("README", 100, 0);
        appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(folder.resolve("data"))
                .with("tier.release-grace=0s", "tier.interval=500ms", "import.folders=" + folder.resolve("share")));
        console.logIn(appliance);
    }

    private static void file(String name, int size, int days) throws IOException {
        Path file = folder.resolve("share").resolve(name);
        Files.createDirectories(file.getParent());
        Files.setLastModifiedTime(Files.write(file, new byte[size]),
                FileTime.from(Instant.now().minus(Duration.ofDays(days))));
    }

    @Test
    @Order(1)
    void anEmptyApplianceGetsATargetDataAndAPolicyAndMovesObjects() {
        console.go("/editor");
        shows("#check", "your-target");
        click("Add a target");
        click("Folder");
        fill(Map.of("name", "cold", "path", folder.resolve("cold").toString()));
        page.getByLabel("Encrypt data").check();
        click("Add and probe");
        shows("main", "The probe passed");
        console.screenshot("target-added");
        String key = page.locator(".recovery-key").textContent();
        fill(Map.of("key", key.substring(5)));
        click("Confirm key");
        refused();
        fill(Map.of("key", key));
        click("Confirm key");
        shows("#recovery", "Confirmed");
        assertThat(page.content()).doesNotContain(key);

        assertThat(page.request().get(appliance.admin().resolve("/targets").toString()).text()).contains(">0 failed<");
        click("Import data");
        fill(Map.of("source", folder.resolve("share").toString(), "bucket", "media"));
        runImport();
        click("Choose a policy");
        click("Tier old objects");
        shows("#bill", "5 objects");
        shows("#bill", "3 due now, 2 later");
        click("Compare providers");
        shows("#bill", "azure:eastus");
        console.screenshot("editor-providers");
        shows("#bill", "give them under \"Enter prices\"");
        click("Apply policy: move 3 objects at the next run");
        click("Run now");
        page.waitForURL("**/work");
        page.waitForCondition(
                () -> page.request().get(appliance.admin().resolve("/targets").toString()).text().contains("3 moves"));
        assertThat(console.errors()).isEmpty();
    }

    @Test
    @Order(2)
    void aBarBecomesARuleInTheActivePolicy() throws Exception {
        console.go("/insights");
        click("media/" + ODD_FOLDER);
        shows("h1", "Edit archive");
        shows("#plan", "Rule \"by prefix\" moves 1 object");
        shows("#bill", "by prefix");
        assertThat(console.violations()).isEmpty();
        assertThat(CommandProcess.within("bucket", "insights", "--bucket", "media", "--data", folder.resolve("data"))
                .out())
                .contains("5 objects").containsPattern("\\.mov +2 ");
        assertThat(CommandProcess.within("bucket", "insights", "--bucket", "missing", "--data", folder.resolve("data"))
                .code())
                .isEqualTo(1);
    }

    @Test
    @Order(3)
    void theApplyButtonNamesDeletionsEvenBeforeTheyAreDue() {
        console.go("/policies");
        click("Expire old logs");
        shows("#plan button.danger", "delete 1 object at the next run");
        console.screenshot("editor-deletes");
        fill(Map.of("text", page.locator("textarea").inputValue().replace("365", "3650")));
        shows("#plan button.danger", "delete objects as they become due");
        console.readable(Map.of("insights", "/insights"));

        console.go("/editor/suggestions?bucket=media");
        shows("#suggestions section:last-child", "Estimate for the next 12 months");
        assertThat(console.violations()).isEmpty();
        click("Edit the cautious policy");
        shows("h1", "Edit archive");
        shows("#check", "The policy is valid");
        console.go("/policies");
        click("Keep disks under 80%");
        shows("#check", "The policy is valid");
    }

    /** A second appliance is the S3 service. */
    @Test
    @Order(4)
    @Tag("faults")
    void anS3BucketIsImportedAndAnotherBecomesATargetWithoutEchoingCredentials() throws Exception {
        Path data = folder.resolve("remote");
        try (ApplianceProcess remote = ApplianceProcess.start(ApplianceProcess.Launch.on(data));
                Bucket old = new Bucket(remote.s3(), ApplianceCredentials.of(data), "old")) {
            old.create();
            old.createAnother("vault");
            old.put("report.csv", new byte[1000]);
            var root = ApplianceCredentials.of(data).resolveCredentials();
            Map<String, String> service = Map.of("endpoint", remote.s3().toString(), "region", "us-east-1");
            Map<String, String> keys = Map.of("aws_access_key_id", root.accessKeyId(), "aws_secret_access_key",
                    root.secretAccessKey());
            console.go("/targets/new");
            List.of(service, keys, Map.of("name", "vault", "bucket", "vault")).forEach(FirstMovePagesIT::fill);
            click("Add and probe");
            shows("main", "The probe passed");
            assertThat(page.content()).doesNotContain(root.secretAccessKey());

            click("Show targets");
            assertThat(page.locator(".target").last().textContent()).contains("vault");
            PlaywrightAssertions.assertThat(page.locator(".target").last().getByText("failed")).hasText("0 failed");
            click("Replace credentials");
            fill(Map.of("aws_access_key_id", root.accessKeyId(), "aws_secret_access_key", "mistyped-secret"));
            click("Save credentials");
            refused();
            shows("dialog", "vault was not changed");
            console.screenshot("target-credentials");
            assertThat(page.content()).doesNotContain("mistyped-secret");
            fill(keys);
            click("Save credentials");
            shows("dialog", "now uses the new credentials");
            assertThat(page.locator("dialog input").count()).isZero();

            console.go("/transfers?form=s3");
            List.of(service, keys, Map.of("source", "s3://old", "bucket", "reports")).forEach(FirstMovePagesIT::fill);
            runImport();
            assertThat(appliance.output()).doesNotContain(root.secretAccessKey());
        }
    }

    @Test
    @Order(5)
    @Tag("faults")
    @ExtendWith(WithB2Simulator.class)
    void aB2BucketBecomesATargetAndALostRecoveryKeyIsReplaced(B2Simulator b2) throws Exception {
        console.go("/targets/new?type=b2");
        try (B2Buckets buckets = B2Buckets.on(b2)) {
            fill(Map.of("name", "cold", "bucket", buckets.make(), "endpoint", b2.url().toString(), "applicationKeyId",
                    b2.keyId(), "applicationKey", b2.key()));
        }
        click("Add and probe");
        refused();
        shows("main", "already exists");
        fill(Map.of("name", "offsite"));
        click("Add and probe");
        shows("main", "The probe passed");

        console.go("/targets/recovery-key");
        click("Create new key");
        fill(Map.of("key", page.locator(".recovery-key").textContent()));
        click("Confirm key");
        shows("#recovery", "Confirmed");
    }

    @Test
    @Order(6)
    @Tag("faults")
    void theEditorOpensValidWhenTheRuleExistsOrBucketsHaveDifferentPolicies() throws Exception {
        try (Bucket notes = new Bucket(appliance.s3(), ApplianceCredentials.of(folder.resolve("data")), "notes")) {
            notes.create();
        }
        console.go("/editor");
        shows("#plan", "already active");
        fill(Map.of("text", page.locator("textarea").inputValue().replace("*", "media")));
        click("Apply policy");
        page.waitForURL("**/policies/archive");
        console.go("/insights");
        click(".pdf");
        shows("h1", "New policy");
        shows("#check", "The policy is valid");
        click("policy archive");
        shows("#plan", "Rule \"type .pdf\" moves 1 object");
    }

    @Test
    @Order(7)
    void whatALaterVersionMovedIsBroughtBack() {
        console.go("/insights");
        click("media/" + ODD_FOLDER);
        click("Apply policy: move 1 object at the next run");
        click("Run now");
        page.waitForURL("**/work");
        page.waitForCondition(() -> quoteWayBack().contains("Recall 1 object"));
        console.screenshot("way-back");
        page.locator("#way-back button").click();
        page.waitForURL("**/work");
        page.waitForCondition(() -> quoteWayBack().contains("keep local is in a target"));
        assertThat(console.errors()).isEmpty();
    }

    private static String quoteWayBack() {
        console.go("/policies/archive");
        page.getByText("Recall data…").last().click();
        return page.locator("#way-back:has(p)").textContent();
    }

    @Test
    @Order(8)
    void anImportAsksBeforeItLocks() throws Exception {
        try (S3Client s3 = S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(ApplianceCredentials.of(folder.resolve("data"))).build()) {
            s3.createBucket(bucket -> bucket.bucket("records").objectLockEnabledForBucket(true));
            s3.putObjectLockConfiguration(put -> put.bucket("records").objectLockConfiguration(lock -> lock
                    .objectLockEnabled("Enabled")
                    .rule(rule -> rule.defaultRetention(all -> all.mode("COMPLIANCE").years(7)))));
        }
        console.go("/transfers");
        fill(Map.of("source", folder.resolve("share").toString(), "bucket", "records"));
        click("Plan import");
        shows("main", "will LOCK 5 objects");
        assertThat(page.locator("#now").textContent()).containsOnlyOnce("will LOCK").doesNotContain(" --");
        console.screenshot("import-locks");
        List<String> asked = new ArrayList<>();
        page.onDialog(dialog -> asked.add(dialog.message()));
        click("Start");
        shows("main", "The copy matches the source");
        assertThat(asked).singleElement().asString().contains("LOCK 5 objects in compliance mode until 2")
                .endsWith("Start the import?").doesNotContain("--");
    }

    @Test
    @Order(9)
    @Tag("faults")
    void thePagesAreReadableWithABrokenTarget() throws IOException {
        Files.move(folder.resolve("cold"), folder.resolve("unmounted"));
        console.go("/targets");
        page.locator(".target button").first().click();
        shows("main", "The probe failed");
        console.screenshot("target-broken");
        console.readable(Map.of("target-new", "/targets/new", "recovery-key", "/targets/recovery-key", "targets-broken",
                "/targets", "templates", "/policies", "import-s3", "/transfers?form=s3", "first-policy",
                "/policies/archive"));
    }

    @Test
    @Order(10)
    void anAzureContainerBecomesATargetAndChangesItsLoginAndIsCached() throws IOException {
        try (var azure = new FakeAzure(InstantSource.system(), ServerSocketFactory.getDefault())) {
            console.go("/targets/new?type=azure");
            fill(Map.of("name", "blob", "bucket", FakeAzure.CONTAINER, "connection_string",
                    "AccountKey=hush;BlobEndpoint=" + azure.endpoint()));
            page.getByLabel("Access tier").selectOption("Cool");
            click("Service principal");
            console.screenshot("target-azure");
            click("Add and probe");
            shows("main", "The probe passed");

            console.go("/targets");
            page.locator("[data-dialog=credentials-blob]").click();
            Locator save = page.locator("dialog[open] button.main");
            save.click();
            shows("dialog[open]", "enter the new credentials");
            click("Shared access signature");
            fill(Map.of("sas_token", "se=2020-01-01&sig=hush"));
            save.click();
            shows("dialog[open]", "the SAS expired at 2020-01-01");
            console.screenshot("target-azure-credentials");
            fill(Map.of("sas_token", "sp=rwdl&sr=c&se=2999-01-01&sig=hush"));
            save.click();
            shows("dialog[open]", "now uses the new credentials");

            console.go("/targets");
            assertThat(page.content() + appliance.output())
                    .contains("tier Cool", "STANDARD_IA", "expires at 2999-01-01").doesNotContain("hush");
            fillAndEmptyTheCache();
        }
    }

    private static void fillAndEmptyTheCache() throws IOException {
        CommandLine cli = CommandLine.of(folder.resolve("data"));
        try (Bucket scans = new Bucket(appliance.s3(), ApplianceCredentials.of(folder.resolve("data")), "scans")) {
            scans.create();
            scans.put("page", new byte[100_000]);
            cli.done("policy apply --yes", Files.writeString(folder.resolve("policy.yaml"), """
                    apiVersion: spillway/v1
                    policy: archive
                    applies: { containers: [scans] }
                    rules: [{ name: all, when: object.size > 0, then: { tier: blob } }]
                    """));
            cli.done("policy run archive --wait");
            page.waitForCondition(() -> scans.read("page").isPresent()
                    && page.request().get(appliance.admin() + "/cache").text().contains("Empty the cache"));
        }
        console.go("/targets");
        shows("#cache", "Read from blob");
        console.screenshots("cache");
        click("Empty the cache");
        shows("#cache", "It holds 0 B");
    }

    private static void runImport() {
        click("Plan import");
        click("Start");
        shows("main", "The copy matches the source");
        console.screenshot("import-done");
    }

    private static void click(String text) {
        page.locator("main").getByText(text, new Locator.GetByTextOptions().setExact(true)).click();
        page.waitForLoadState();
    }

    private static void fill(Map<String, String> fields) {
        fields.forEach((name, value) -> page.locator("main [name=" + name + "]").fill(value));
    }

    private static void shows(String selector, String text) {
        PlaywrightAssertions.assertThat(page.locator(selector)).containsText(text);
    }

    private static void refused() {
        page.locator("main [role=alert]").waitFor();
        console.errors().removeIf(error -> error.contains("status of 40"));
    }
}
