package io.spillway.system.pages;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.transfer.folder.FileNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A user follows the link of a note in a browser, and never logs in. */
class SelfServiceIT {
    private static final String HOSTILE = "<img src=x onerror=alert(1)> \"&\n\u202Efdp.exe";
    private static final String HELPDESK = "Call <b>4711</b> for help.";
    private static final int SIZE = 10_000;

    @TempDir
    private Path folder;
    private Path share;

    @Test
    void aUserPutsBackTheFilesOfOneFolderWithinTheLimits() throws Exception {
        share = folder.toRealPath().resolve("share");
        write("team/one", SIZE);
        write("team/" + HOSTILE, SIZE);
        write("team/taken", SIZE);
        write("team/private/secret", SIZE);
        write("films/large", 10 * SIZE);
        write("wandering/file", SIZE);
        var launch = Launch.on(folder.resolve("data")).atPort(FreePorts.reserve()).with(
                "self-service.address=127.0.0.1:" + FreePorts.reserve(), "self-service.helpdesk=" + HELPDESK,
                "self-service.daily-budget=50KB");
        try (Console console = Console.open(); HttpClient http = HttpClient.newHttpClient()) {
            Page page = console.page();
            try (ApplianceProcess appliance = ApplianceProcess.start(launch.with("self-service.min-free=1000TB"))) {
                free();
                assertThat(share.resolve("team/ARCHIVED-BY-SPILLWAY.txt")).content().contains(HELPDESK);
                assertThat(post(http, linkOf("team"), "*").body()).contains("too little free space");
                assertThat(get(http, appliance.s3() + URI.create(linkOf("team")).getPath()).statusCode())
                        .isNotEqualTo(200);
            }
            try (ApplianceProcess appliance = ApplianceProcess.start(launch.with("self-service.min-free=1MB"))) {
                usePage(console, page);
                checkRefusals(http);
                checkLedgerPage(console, appliance);
                checkMovedFolder(http);
                assertThat(post(http, linkOf("team/private"), "*").statusCode()).isEqualTo(410);
                assertThat(get(http, linkOf("films")).body()).as("a link outside the revoked folder").contains("large");
                assertThat(share.resolve("team/private/secret")).doesNotExist();
                Poll.awaitThat("the audit log", Duration.ofSeconds(30),
                        () -> command("cluster", "audit").contains("refused (410)"));
                assertThat(command("cluster", "audit"))
                        .contains("self-service list", "self-service put-back", "file one",
                                "refused (429)")
                        .doesNotContain(linkOf("films").replaceFirst(".*\\.", ""));
            }
        }
    }

    private void usePage(Console console, Page page) throws IOException {
        page.navigate(linkOf("team"));
        PlaywrightAssertions.assertThat(page.locator("tbody tr")).hasCount(3);
        PlaywrightAssertions.assertThat(page.locator("main img, main b")).hasCount(0);
        assertThat(page.locator("main").innerText()).contains("<img src=x", HELPDESK).doesNotContain("secret",
                "\u202E");
        console.screenshot("self-service");

        page.getByLabel("Put back one").click();
        PlaywrightAssertions.assertThat(page.locator("tbody tr")).hasCount(2);
        assertThat(share.resolve("team/one")).hasBinaryContent(contentOf("team/one", SIZE));
        assertThat(share.resolve("team/taken")).doesNotExist();

        Files.writeString(share.resolve("team/taken"), "newer work");
        page.getByText("Put all back").click();
        PlaywrightAssertions.assertThat(page.locator(".problem")).containsText("Another file of the same name");
        assertThat(FileNames.path(share + "/team/" + HOSTILE)).hasBinaryContent(contentOf("team/" + HOSTILE, SIZE));
        assertThat(share.resolve("team/taken")).hasContent("newer work");
        assertThat(share.resolve("team/private/secret")).doesNotExist();
    }

    private void checkRefusals(HttpClient http) throws Exception {
        String team = linkOf("team");
        String films = linkOf("films");
        String altered = films.substring(0, films.lastIndexOf('.')) + team.substring(team.lastIndexOf('.'));
        for (String wrong : List.of(altered, team + "A", team.substring(0, team.length() - 30),
                URI.create(team).resolve("/v1/status").toString())) {
            assertThat(get(http, wrong).statusCode()).as(wrong).isEqualTo(404);
            assertThat(post(http, wrong, "*").statusCode()).as(wrong).isEqualTo(404);
        }
        for (String name : List.of("private/secret", "private", "../films/large", "..")) {
            assertThat(post(http, team, Base64.getUrlEncoder().withoutPadding().encodeToString(name.getBytes(UTF_8)))
                    .statusCode()).as(name).isEqualTo(404);
        }
        assertThat(get(http, films + "?file=*").statusCode()).as("only a POST acts").isEqualTo(200);
        assertThat(post(http, films, "*").body()).contains("more than may still be put back today");
        assertThat(share.resolve("films/large")).doesNotExist();
    }

    private void checkMovedFolder(HttpClient http) throws Exception {
        String link = linkOf("wandering");
        Files.move(share.resolve("wandering"), share.resolve("team/private/wandering"));
        String progress = link
                + post(http, link, "*").headers().firstValue("location").orElseThrow().replaceFirst(".*\\?", "?");
        Poll.awaitThat("the end of the put-back", Duration.ofSeconds(30),
                () -> http
                        .sendAsync(HttpRequest.newBuilder(URI.create(progress)).build(),
                                HttpResponse.BodyHandlers.ofString())
                        .join().body().contains("was moved or deleted"));
        assertThat(share.resolve("wandering")).doesNotExist();
    }

    private void checkLedgerPage(Console console, ApplianceProcess appliance) throws IOException {
        console.logIn(appliance);
        Page page = console.page();
        console.go("/offload?step=put-back");
        page.locator("main a[href*='/offload/ledger']").click();
        PlaywrightAssertions.assertThat(page.locator("main tbody tr")).hasCount(4);
        page.locator("main input[name=path]:visible").fill("team");
        page.getByText("Show", new Page.GetByTextOptions().setExact(true)).click();
        PlaywrightAssertions.assertThat(page.locator("main tbody tr")).hasCount(2);
        page.getByText("Revoke the links").click();
        PlaywrightAssertions.assertThat(page.locator("#answer")).containsText("revoked");
        console.screenshot("ledger");
        page.getByText("Allow deletion").click();
        PlaywrightAssertions.assertThat(page.locator("main tbody tr").first()).containsText("deletable");
        assertThat(command("bucket", "ledger", "list", "archive/films")).contains("large").doesNotContain("deletable");
    }

    private void free() throws IOException {
        command("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("cold"));
        command("bucket", "offload", share, "archive", "--yes", "--wait", "--policy",
                Files.writeString(folder.resolve("policy.yaml"), """
                        apiVersion: spillway/v1
                        policy: archive
                        applies: { containers: [archive] }
                        rules: [{ name: all, when: object.size > 0, then: { tier: cold } }]
                        """));
        command("node", "folder", "add", "--free", share);
        command("bucket", "free-source", share, "archive", "--grace", "0s", "--idle", "0s", "--accept",
                "hidden-attributes",
                "--yes", "--wait");
    }

    private String linkOf(String name) throws IOException {
        return Files.readAllLines(share.resolve(name + "/ARCHIVED-BY-SPILLWAY.txt")).stream()
                .filter(line -> line.startsWith("http://")).findFirst().orElseThrow();
    }

    private static HttpResponse<String> get(HttpClient http, String url) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> post(HttpClient http, String url, String file) throws Exception {
        return http
                .send(HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.ofString("file=" + file))
                        .build(), HttpResponse.BodyHandlers.ofString());
    }

    private static byte[] contentOf(String name, int size) {
        byte[] bytes = new byte[size];
        new Random(name.hashCode()).nextBytes(bytes);
        return bytes;
    }

    private void write(String name, int size) throws IOException {
        Path file = FileNames.path(share + "/" + name);
        Files.createDirectories(file.getParent());
        Files.setLastModifiedTime(Files.write(file, contentOf(name, size)),
                FileTime.from(Instant.parse("2019-06-01T00:00:00Z")));
    }

    private String command(Object... words) {
        CommandProcess run = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve("data"))).toArray());
        assertThat(run.code()).as(run.out() + run.err()).isZero();
        return run.out();
    }
}
