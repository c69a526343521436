package io.spillway.system.pages;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.Page;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/** The object browser in Chromium, for operators and tenants. */
class ObjectPagesIT {
    private static final String UPLOADED = "Uploaded 1 of 1 file";

    @TempDir
    private static Path folder;
    @AutoClose
    private static ApplianceProcess appliance;
    @AutoClose
    private static Console console;
    private static Path data;
    private static Page page;
    private static BrowserPages ui;

    @BeforeAll
    static void start() throws Exception {
        console = Console.open();
        page = console.page();
        ui = new BrowserPages(console);
        data = folder.resolve("data");
        Path prices = Files.writeString(folder.resolve("prices.yaml"), """
                apiVersion: spillway/v1
                prices: own
                currency: USD
                source: a contract
                date: 2026-12-01
                regions:
                  targets:
                    download: { free: 0, price: [{ price: 900 }] }
                    classes: { cold: { storage: 4, put: 5, get: 1, retrieval: 30 } }
                """);
        appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(data).with("tier.release-grace=0s",
                "tier.interval=500ms", "prices.contract=" + prices));
    }

    @BeforeEach
    void logIn() throws IOException {
        ui.logIn(appliance, data);
        page.setViewportSize(1280, 900);
        console.errors().clear();
    }

    @Test
    void aDroppedFolderIsUploadedPreviewedSharedAndDeleted() throws Exception {
        Path trip = Files.createDirectories(folder.resolve("trip/raw")).getParent();
        byte[] film = new byte[17 << 20];
        new Random(1).nextBytes(film);
        Files.write(trip.resolve("raw/film.bin"), film);
        String html = "<script>alert(1)</script>";
        Files.writeString(trip.resolve("ä +%#?.html"), html);
        ui.createBucket("photos");
        ui.drop(trip);
        ui.shows("Uploaded 2 of 2 files");
        try (Bucket bucket = bucket("photos")) {
            assertThat(bucket.read("trip/raw/film.bin").orElseThrow()).isEqualTo(film);
        }
        ui.follow("trip/");
        ui.follow("ä +%#?.html");
        assertThat(ui.download(ui.button("Download"))).isEqualTo(html);
        ui.button("Preview").click();
        assertThat(page.locator(".preview pre")).hasText(html);
        ui.button("Share…").click();
        ui.button("Create link").click();
        String url = page.inputValue("#shared");
        console.screenshot("share");
        assertThat(curl("-i", url)).containsIgnoringCase("content-disposition: attachment").endsWith(html);
        assertThat(curl(url + "&x-id=SpillwayDashboard")).contains("SignatureDoesNotMatch");

        console.go("/objects/photos");
        ui.deleteAll();
        ui.shows("This bucket is empty");
        console.go("/objects/photos/settings");
        ui.submit("Delete this bucket");
        assertThat(page.locator("main")).not().containsText("photos");
        console.go("/settings/changes");
        ui.shows("/v1/s3/deletions");
        ui.shows("trip/raw/film.bin");
        assertThat(console.errors()).isEmpty();
    }

    @Test
    void aTenantHasExactlyItsS3Permissions() throws Exception {
        JsonNode key = new ObjectMapper().readTree(spillway("key", "create", "--account", "lab", "--json"));
        String id = key.get("accessKeyId").asText();
        String secret = key.get("secretAccessKey").asText();
        try (Bucket other = bucket("payroll")) {
            other.create();
            other.putNew("salaries");
        }
        ui.logIn(appliance, id, secret);
        ui.shows("No buckets yet");
        ui.createBucket("lab");
        ui.upload("result.txt", "42", UPLOADED);
        console.go("/objects/payroll");
        ui.shows("AccessDenied");

        String owner = id + ":" + secret;
        iam(owner, "CreateUser");
        iam(owner, "PutUserPolicy&PolicyName=read&PolicyDocument=" + URLEncoder.encode("""
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["s3:ListBucket", "s3:GetObject"],
                 "Resource": "*", "Condition": {"IpAddress": {"aws:SourceIp": "127.0.0.1/32"}}}]}""",
                StandardCharsets.UTF_8));
        String created = iam(owner, "CreateAccessKey");
        String userId = created.replaceAll("(?s).*<AccessKeyId>([^<]+).*", "$1");
        String userSecret = created.replaceAll("(?s).*<SecretAccessKey>([^<]+).*", "$1");
        ui.logIn(appliance, userId, userSecret);
        ui.shows("may not list buckets");
        console.go("/objects/lab");
        ui.upload("result.txt", "43", "1 failed");
        console.screenshot("tenant");
        ui.follow("result.txt");
        ui.button("Delete").click();
        ui.shows("AccessDenied");
        assertThat(ui.download(ui.button("Download"))).isEqualTo("42");
        assertThat(curl("--interface", "127.0.0.2", "--oauth2-bearer", "s3:" + userId + ":" + userSecret,
                appliance.admin() + "/v1/s3/objects?bucket=lab")).as("policies see the caller's address")
                .contains("AccessDenied");

        iam(owner, "DeleteAccessKey&AccessKeyId=" + userId);
        page.reload();
        assertThat(page.url()).endsWith("/login");
        assertThat(appliance.output()).contains("without a valid access key").doesNotContain(userSecret);
    }

    @Test
    @Tag("faults")
    void searchSortAndExportCoverTheWholeBucket() throws Exception {
        try (Bucket bucket = bucket("logs")) {
            bucket.create();
            IntStream.range(0, 1100).parallel().forEach(i -> bucket.put("day/%04d.log".formatted(i), new byte[i / 3]));
            console.go("/objects/logs");
            ui.follow("Size");
            assertThat(ui.names().first()).hasText("day/1098.log");
            ui.follow("Next page");
            assertThat(ui.names().first()).hasText("day/1001.log");
            assertThat(ui.download(page.getByText("Export CSV")).lines()).hasSize(1101).doesNotHaveDuplicates();
            page.fill("[name=search]", "1077.LOG");
            ui.submit("Search");
            assertThat(ui.names()).hasText("day/1077.log");
            console.go("/objects/logs?prefix=day/&view=versions");
            ui.follow("Next page");
            assertThat(ui.names().first()).hasText("0100.log");
            ui.deleteAll();
            assertThat(bucket.keys()).hasSize(1000);
            console.go("/objects/logs?view=versions");
            ui.deleteAll();
            assertThat(bucket.keys()).isEmpty();
        }
    }

    @Test
    @Tag("faults")
    void oddKeysStayUnchanged() throws Exception {
        ui.createBucket("odd");
        List<String> keys = List.of("..", "a/../b", "a//c;d", "/e", "a/line\r\nbreak", "a/<&> ");
        try (Bucket bucket = bucket("odd")) {
            for (String key : keys) {
                console.go("/objects/odd");
                ui.upload(key, key, UPLOADED);
                console.go("/objects/odd/object?key=" + URLEncoder.encode(key, StandardCharsets.UTF_8));
                assertThat(ui.download(ui.button("Download"))).isEqualTo(key);
            }
            console.go("/objects/odd");
            assertThat(ui.download(page.getByText("Export CSV"))).contains(keys);
            ui.deleteAll();
            assertThat(bucket.keys()).isEmpty();
        }
        ui.button("New folder").click();
        page.fill("[name=name]", "art");
        ui.submit("Create folder");
        ui.upload("x.svg", "<svg xmlns='http://www.w3.org/2000/svg' width='9' height='9' onload='alert(1)'/>",
                UPLOADED);
        ui.follow("x.svg");
        ui.button("Preview").click();
        assertThat(page.locator(".preview img")).hasJSProperty("naturalWidth", 9);
        assertThat(console.errors()).isEmpty();

        page.route(appliance.s3() + "/**", route -> route.abort());
        ui.button("Download").click();
        ui.shows("cannot reach the S3 endpoint");
        ui.follow("art");
        ui.upload("y", "y", "cannot reach the S3 endpoint");
        page.unrouteAll();
    }

    @Test
    @Tag("faults")
    void settingsAreSavedAndVersionsRestored() throws Exception {
        ui.createBucket("deeds");
        console.go("/objects/deeds/settings");
        ui.submit("Enable versioning");
        page.selectOption("[name=mode]", "GOVERNANCE");
        ui.submit("Enable object lock");
        page.selectOption("[name=algorithm]", "AES256");
        ui.submit("Save encryption");
        for (String rule : List.of("abort", "noncurrent")) {
            page.getByText("New lifecycle rule").click();
            page.fill("[name=rule]", rule);
            page.selectOption("[name=action]", rule);
            ui.submit("Add lifecycle rule");
        }
        ui.submit("Save");
        page.getByText("New CORS rule").click();
        page.fill("[name=origin]", "https://app.example.com");
        ui.submit("Add CORS rule");
        ui.submit("Allow public access");
        page.getByText("Edit as JSON").click();
        page.getByText("Insert example").click();
        ui.submit(page.locator("#policy button").first());
        ui.submit("Block public access");
        page.fill("[name=bytes]", "5 GiB");
        ui.submit("Save quota");
        assertThat(page.locator("h2 .badge")).hasText(new String[]{"Enabled", "Enabled", "AES256", "2 rules", "Enabled",
                "Set", "1 origin", "5 GiB", "Default", "Off"});
        page.fill("#cors textarea", "");
        ui.submit(page.locator("#cors button").last());
        assertThat(page.locator("#cors .badge")).hasText("None");

        try (Bucket bucket = bucket("deeds")) {
            bucket.put("a/lease.txt", new byte[]{1});
            bucket.put("a/lease.txt", new byte[]{2});
            String object = "/objects/deeds/object?key=a/lease.txt";
            console.go(object);
            ui.submit("Restore");
            ui.submit("Delete");
            assertThat(bucket.read("a/lease.txt")).isEmpty();
            console.go(object);
            ui.submit("Undelete");
            assertThat(bucket.read("a/lease.txt").orElseThrow()).containsExactly(1);
            console.readable(Map.of("bucket-settings", "/objects/deeds/settings", "bucket-versions",
                    "/objects/deeds?prefix=a/&view=versions", "object-versions", object));
        }
        console.go("/objects/deeds?view=versions");
        ui.failToDeleteAll("AccessDenied a/lease.txt");
    }

    @Test
    @Tag("faults")
    void aSelectionIsRecalledAfterItsPriceIsShown() throws Exception {
        try (Bucket bucket = bucket("films")) {
            bucket.create();
            List.of("2025/a.mov", "2025/b.mov", "trailer.mov").forEach(key -> bucket.put(key, new byte[1 << 20]));
        }
        spillway("target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                folder.resolve("cold"));
        spillway("policy", "apply", Files.writeString(folder.resolve("archive.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { containers: [films] }
                rules:
                  - { name: all, when: object.size > 0, then: { tier: cold } }
                """), "--yes");
        spillway("policy", "run", "archive");
        awaitLocal(0);
        console.readable(Map.of("folder", "/objects/films", "buckets", "/objects"));
        console.go("/objects/films");
        page.check("#select-all");
        ui.button("Recall…").click();
        ui.shows("This reads 3 MiB");
        console.screenshot("recall");
        console.press("Recall 3 objects for $");
        awaitLocal(3);
    }

    private static void awaitLocal(int count) {
        page.waitForCondition(() -> page.request().get(appliance.admin() + "/objects/films/rows?view=name").text()
                .split(" Local<", -1).length == count + 1);
    }

    @Test
    @Tag("faults")
    void aReplicatedBucketIsReadOnlyAtTheSecondary() throws Exception {
        Path there = folder.resolve("lyon");
        try (RunningAppliance lyon = EmbeddedAppliance.start(ApplianceProcess.Launch.on(there))) {
            String token = new ObjectMapper()
                    .readTree(CommandProcess.within("site", "invite", "--data", there, "--json").out()).get("token")
                    .asText();
            spillway("site", "add", "lyon", "--endpoint", lyon.s3(), "--invitation", token, "--as", "paris");
            ui.createBucket("shared");
            ui.upload("a.txt", "a", UPLOADED);
            console.go("/objects/shared/settings");
            ui.submit("Replicate to lyon");
            // The other tests' buckets are not replicated.
            spillway("site", "verify", "--accept", "unreplicated-buckets");
            ui.logIn(lyon, there);
            console.go("/objects/shared");
            ui.upload("b.txt", "b", "1 failed");
            console.screenshot("secondary");
            ui.follow("a.txt");
            assertThat(ui.download(ui.button("Download"))).isEqualTo("a");
            ui.logIn(appliance, data);
            console.go("/objects/shared/settings");
            ui.submit("Stop replicating to lyon");
            ui.button("Replicate to lyon").click();
            ui.shows("--again shared");
        }
    }

    @Test
    @Tag("faults")
    void aFollowerServesTenants() throws Exception {
        try (Nodes nodes = Nodes.start(Files.createDirectory(folder.resolve("cluster")), 3)) {
            var key = ApplianceCredentials.of(nodes.data(0)).resolveCredentials();
            ui.logIn(nodes.node((nodes.leader(0) + 1) % 3), key.accessKeyId(), key.secretAccessKey());
            ui.createBucket("spread");
            ui.upload("a.txt", "a", UPLOADED);
            ui.follow("a.txt");
            assertThat(ui.download(ui.button("Download"))).isEqualTo("a");
        }
    }

    private static Bucket bucket(String name) throws IOException {
        return new Bucket(appliance.s3(), ApplianceCredentials.of(data), name);
    }

    private static String spillway(Object... words) throws Exception {
        CommandProcess run = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", data)).toArray());
        assertThat(run.code()).as(run.out() + run.err()).isZero();
        return run.out();
    }

    private static String iam(String credentials, String action) throws Exception {
        return curl("--fail-with-body", "--aws-sigv4", "aws:amz:us-east-1:iam", "--user", credentials, "--data",
                "Version=2010-05-08&UserName=ann&Action=" + action, appliance.s3() + "/");
    }

    static String curl(String... arguments) throws Exception {
        Process curl = new ProcessBuilder(
                Stream.concat(Stream.of("curl", "-sS", "--max-time", "30"), Stream.of(arguments)).toList())
                .redirectErrorStream(true).start();
        String output = new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(curl.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    @Tag("faults")
    void removingAVersionLeavesTheOthersAndSimilarKeys() throws Exception {
        console.go("/objects");
        ui.button("Create bucket").first().click();
        page.locator("dialog[open] input[required]").first().fill("drafts");
        page.check("[name=versioning]");
        ui.submit(page.locator("dialog[open] button.main"));
        try (Bucket bucket = bucket("drafts")) {
            bucket.put("report", new byte[]{1});
            bucket.put("report", new byte[]{2});
            bucket.put("report.bak", new byte[]{3});
            console.go("/objects/drafts/object?key=report");
            ui.submit(page.locator("#versions .danger").first());
            assertThat(bucket.read("report").orElseThrow()).containsExactly(1);
            assertThat(bucket.read("report.bak")).isPresent();
        }
    }
}
