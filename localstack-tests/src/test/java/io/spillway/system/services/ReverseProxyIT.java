package io.spillway.system.services;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Two nodes behind nginx, with the settings and the server block of the manual. Each client is curl at a loopback
 * address of its own, and the bucket admits only HTTPS from the office.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ReverseProxyIT {
    private static final String PROXY = "127.0.0.1";
    private static final String OFFICE = "127.0.0.9";
    private static final String STRANGER = "127.0.0.8";
    private static final String S3 = "https://s3.example.com";
    private static final String DASHBOARD = "https://spillway.example.com";
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    @TempDir
    static Path folder;
    @AutoClose
    private static ApplianceProcess first;
    @AutoClose
    private static EmbeddedAppliance second;
    @AutoClose
    private static Nginx nginx;
    private static Launch secondLaunch;
    private static CommandLine cli;
    private static AwsCredentials root;
    private static String token;

    private record Response(int status, String head, String body) {}

    private record Login(String cookie, String proof) {
        Response get(String url) throws IOException {
            return curl(OFFICE, url, "-b", cookie);
        }

        Response post(String url, String form) throws IOException {
            return curl(OFFICE, url, "-b", cookie, "-H", "X-Spillway-Proof: " + proof, "-H", "Origin: " + DASHBOARD,
                    "-d", form);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        String manual = Files.readString(Path.of("../docs/operations/proxy.md"));
        String[] settings = find("(?s)```yaml\n(.*?)```", manual).replaceAll("[\\[\\]]", "").replace(": ", "=")
                .lines().toArray(String[]::new);
        int ports = FreePorts.reserve();
        first = ApplianceProcess.start(Launch.on(folder.resolve("first")).with(settings).with(
                "cluster.address=127.0.0.1:" + FreePorts.reserve(), "swift.address=127.0.0.1:" + ports,
                "self-service.address=127.0.0.1:" + (ports + 1)));
        cli = CommandLine.of(folder.resolve("first"));
        secondLaunch = Launch.on(folder.resolve("second")).atPort(FreePorts.reserve()).with(settings).with(
                "cluster.address=127.0.0.1:" + FreePorts.reserve(), "admin.address=127.0.0.1:" + FreePorts.reserve());
        second = EmbeddedAppliance.start(secondLaunch.joining(find("--join (\\S+)", cli.done("node invite"))));
        nginx = Nginx.start(folder, find("(?s)```nginx\n(.*?)```", manual)
                .replace("127.0.0.1:9320", first.s3().getAuthority())
                .replace("127.0.0.1:9321", first.admin().getAuthority() + "; server " + second.admin().getAuthority())
                .replace("127.0.0.1:8080", "127.0.0.1:" + ports).replace("127.0.0.1:9330", "127.0.0.1:" + (ports + 1)),
                List.of("s3.example.com", "spillway.example.com", "swift.example.com", "archive.example.com"));
        root = ApplianceCredentials.of(folder.resolve("first")).resolveCredentials();
        token = Files.readString(folder.resolve("first/admin-token")).strip();

        assertThat(signed(OFFICE, S3 + "/office", "-X", "PUT").status).isEqualTo(200);
        assertThat(signed(OFFICE, S3 + "/office?policy=", "-X", "PUT", "-d", """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Deny", "Principal": "*", "Action": "s3:*Object", "Resource": "arn:aws:s3:::office/*",
                   "Condition": {"Bool": {"aws:SecureTransport": "false"}}},
                  {"Effect": "Deny", "Principal": "*", "Action": "s3:*Object", "Resource": "arn:aws:s3:::office/*",
                   "Condition": {"NotIpAddress": {"aws:SourceIp": "%s"}}}]}""".formatted(OFFICE)).status)
                .isBetween(200, 204);
        assertThat(
                signed(OFFICE, S3 + "/office/plan", "-X", "PUT", "-d", "the plan", "-H", "x-amz-meta-a_b.c: d").status)
                .isEqualTo(200);
    }

    /** Every name under example.com leads to nginx. */
    private static Response curl(String from, String url, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of("curl", "-q", "-sSi", "--noproxy", "*", "-m", "120",
                "--interface", from, "--path-as-is", "-H", "Expect:", url));
        if (URI.create(url).getHost().endsWith(".example.com")) {
            command.addAll(List.of("--connect-to", "::127.0.0.1:" + nginx.port(), "--cacert",
                    nginx.certificate().toString()));
        }
        command.addAll(List.of(options));
        Process curl = new ProcessBuilder(command).redirectErrorStream(true).start();
        String[] parts = new String(curl.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
        return new Response(Integer.parseInt(find("^HTTP/\\S+ (\\d+)", parts[0])), parts[0], parts[1]);
    }

    private static Response signed(String from, String url, String... options) throws IOException {
        return curl(from, url, Stream.concat(Stream.of("--aws-sigv4", "aws:amz:us-east-1:s3", "-u",
                root.accessKeyId() + ":" + root.secretAccessKey(), "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"),
                Stream.of(options)).toArray(String[]::new));
    }

    private static String find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().findFirst()
                .orElseThrow(() -> new AssertionError("no " + pattern + " in " + text)).group(1);
    }

    private static Login logIn(Object dashboard, String key) throws IOException {
        String cookie = find("(?i)set-cookie: ([^;]+)", curl(OFFICE, dashboard + "/login", "-d", "token=" + key).head);
        return new Login(cookie,
                find("X-Spillway-Proof\":\"([^\"]+)", curl(OFFICE, dashboard + "/", "-b", cookie).body));
    }

    @Test
    void policiesAndLogsSeeTheClientAndNoForgedHeader() throws IOException {
        String[] forged = {"-H", "X-Forwarded-For: " + OFFICE, "-H", "X-Forwarded-Proto: https", "-H",
                "Forwarded: for=" + OFFICE + ";proto=https", "-H", "X-Real-IP: " + OFFICE};

        // curl would sign the forged headers, which nginx changes.
        String presigned = find("\"url\":\"([^\"]+)", curl(OFFICE, DASHBOARD + "/v1/s3/endpoint/urls", "-H",
                "Authorization: Bearer " + token, "--json", "{\"bucket\": \"office\", \"key\": \"plan\"}").body);

        assertThat(curl(OFFICE, presigned).body).isEqualTo("the plan");
        assertThat(signed(PROXY, first.s3() + "/office/plan", forged).body).isEqualTo("the plan");
        assertThat(curl(STRANGER, presigned, forged).body).contains("AccessDenied");
        assertThat(signed(OFFICE, first.s3() + "/office/plan", forged).body).contains("AccessDenied");

        assertThat(Poll.until(DEADLINE, () -> Files.readAllLines(folder.resolve("first/logs/requests.log")).stream()
                .filter(line -> line.contains("client=" + STRANGER) && line.contains("AccessDenied")).findAny(),
                () -> true)).isPresent();
    }

    @Test
    void swiftAndSelfServiceAnswerAtTheirPublicUrls() throws IOException {
        String login = curl(OFFICE, "https://swift.example.com/auth/v1.0", "-H", "X-Auth-User: " + root.accessKeyId(),
                "-H", "X-Auth-Key: " + root.secretAccessKey()).head;
        String plan = find("(?i)x-storage-url: (https://swift.example.com/\\S+)", login) + "/office/plan";
        String header = find("(?i)(x-auth-token: \\S+)", login);

        assertThat(curl(OFFICE, plan, "-H", header).body).isEqualTo("the plan");
        assertThat(curl(STRANGER, plan, "-H", header, "-H", "X-Forwarded-For: " + OFFICE).status).isEqualTo(403);
        assertThat(curl(OFFICE, "https://archive.example.com/").body).contains("Open the link of the note");
        assertThat(cli.done("status")).contains(S3, "https://swift.example.com/auth/v1.0");
    }

    @Test
    void theDashboardUploadsAndSharesAtThePublicUrl() throws IOException {
        Login login = logIn(DASHBOARD, token);
        String key = "?key=" + URLEncoder.encode("a//../été +%2F.bin", UTF_8);
        // nginx refuses more than 1 MiB by default.
        Path file = Files.writeString(folder.resolve("upload"), "x".repeat(2 << 20));
        assertThat(login.get(DASHBOARD + "/objects/office").head).contains("connect-src 'self' " + S3 + ";");

        String upload = login.post(DASHBOARD + "/objects/office/upload/whole" + key, "a=b").body;
        assertThat(upload).startsWith(S3 + "/office");
        assertThat(curl(OFFICE, upload, "-T", file.toString(), "-H", "Origin: " + DASHBOARD).head)
                .startsWith("HTTP/1.1 200").containsIgnoringCase("access-control-allow-origin");

        String link = find("(" + S3 + "/office[^\"<\\s]+)",
                login.post(DASHBOARD + "/objects/office/share" + key, "seconds=600").body).replace("&amp;", "&");
        assertThat(curl(OFFICE, link).body).hasSize(2 << 20);
    }

    @Test
    void aSelectionIsDownloadedOnceFromAnotherNode() throws IOException {
        Login login = logIn(first.admin(), token);
        String path = find("(?i)hx-redirect: (\\S+)",
                login.post(first.admin() + "/objects/office/zip", "object-0=:plan:").head);

        Response zip = curl(PROXY, second.admin() + path, "-b", login.cookie, "-H", "X-Forwarded-For: " + OFFICE, "-H",
                "X-Forwarded-Proto: https");
        assertThat(zip.body).startsWith("PK").contains("the plan");
        assertThat(login.get(first.admin() + path).status).isEqualTo(404);
    }

    @Test
    void cookiesAndFormsFollowTheBrowsersScheme() throws IOException {
        String form = "token=" + token;
        String company = "company=" + "c".repeat(40_000);

        assertThat(curl(OFFICE, DASHBOARD + "/login", "-d", form, "-H", "Cookie: " + company).head)
                .contains("; Secure");
        assertThat(curl(PROXY, first.admin() + "/login", "-d", form, "-H", "X-Forwarded-Proto: https").head)
                .contains("; Secure");
        assertThat(curl(OFFICE, first.admin() + "/login", "-d", form, "-H", "X-Forwarded-Proto: https").head)
                .contains("SameSite").doesNotContain("Secure");
        assertThat(curl(OFFICE, DASHBOARD + "/login", "-d", form, "-H", "Origin: http://spillway.example.com").status)
                .isEqualTo(403);
        assertThat(curl(OFFICE, DASHBOARD + "/metrics").status).isEqualTo(401);
    }

    @Test
    void alertsLinkToThePublicUrl() throws IOException {
        var received = new CompletableFuture<String>();
        HttpServer hook = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(PROXY), 0), 0, "/",
                exchange -> {
                    try (exchange) {
                        received.complete(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        hook.start();
        try {
            cli.done("alert add hook --allow-private", "http://" + PROXY + ":" + hook.getAddress().getPort());
            cli.done("alert test hook");
            assertThat(received.getNow("")).contains(DASHBOARD);
        } finally {
            hook.stop(0);
        }
    }

    @Test
    void wrongTokensDelayOnlyTheirSender() throws IOException {
        assertThat(Poll.until(DEADLINE,
                () -> Optional.of(curl(STRANGER, DASHBOARD + "/login", "-d", "token=wrong", "-H",
                        "X-Forwarded-For: " + OFFICE)).filter(response -> response.status == 429),
                () -> true)).isPresent();

        for (int node = 0; node < 2; node++) {
            assertThat(curl(OFFICE, DASHBOARD + "/login", "-d", "token=" + token).status).isEqualTo(303);
        }
    }

    /** One of the two nodes forwards the request to the leader. */
    @Test
    void theLeaderSeesTheClientOfAFollower() throws IOException {
        for (URI node : List.of(first.admin(), second.admin())) {
            for (String scheme : List.of("https", "http")) {
                Response put = curl(PROXY, node + "/v1/s3/requests", "-H", "Authorization: Bearer " + token, "-H",
                        "X-Forwarded-For: " + OFFICE, "-H", "X-Forwarded-Proto: " + scheme, "-H",
                        "X-Spillway-Secure: true", "--json", """
                                {"method": "PUT", "bucket": "office", "key": "relayed", "body": "x"}""");
                assertThat(put.status).as(put.body).isEqualTo(scheme.equals("https") ? 200 : 403);
            }
        }
        assertThat(cli.json("cluster audit --search /v1/s3/requests").findValuesAsText("client")).hasSize(4)
                .containsOnly(OFFICE);
    }

    @Test
    void aLoginAndItsEndHoldOnEveryNode() throws IOException {
        Login leaving = logIn(first.admin(), token);
        assertThat(leaving.post(second.admin() + "/logout", "a=b").status).isEqualTo(204);
        assertThat(leaving.get(first.admin() + "/").status).isEqualTo(303);

        String key = cli.json("key admin create dora --role viewer").path("token").asText();
        // A follower applies the new key a moment after the leader.
        for (URI node : List.of(first.admin(), second.admin())) {
            assertThat(Poll.until(DEADLINE, () -> Optional.of(curl(OFFICE, node + "/v1/status", "-H",
                    "Authorization: Bearer " + key)).filter(response -> response.status == 200), () -> true))
                    .isPresent();
        }
        Login dismissed = logIn(second.admin(), key);
        assertThat(dismissed.get(first.admin() + "/").body).contains("dora");
        assertThat(curl(OFFICE, DASHBOARD + "/v1/admin-keys/dora", "-X", "DELETE", "-H",
                "Authorization: Bearer " + token).status).isEqualTo(200);
        for (URI node : List.of(first.admin(), second.admin())) {
            assertThat(dismissed.get(node + "/").status).isEqualTo(303);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aLoginOutlivesItsNodeAndTheQuorum() throws Exception {
        Login login = logIn(second.admin(), token);
        second.close();
        second = EmbeddedAppliance.start(secondLaunch);
        first.kill();

        assertThat(Poll.until(DEADLINE, () -> {
            Response page = login.get(second.admin() + "/");
            assertThat(page.status).isNotEqualTo(303);
            return Optional.of(page.body).filter(body -> body.contains("Nothing can be written or read"));
        }, () -> true)).as("the overview says why").isPresent();
        assertThat(logIn(second.admin(), token).post(second.admin() + "/logout", "a=b").status).isEqualTo(204);
    }
}
