package io.spillway.appliance.admin;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.sun.net.httpserver.HttpServer;
import io.micronaut.web.router.UriRouteInfo;
import io.spillway.admin.AdminClient;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Who opens the pages, what a change must show, and what each page does over a real cluster. */
class PagesTest {
    private static final Secret OWNER = new Secret("the-token-of-this-test");
    private static final String HOSTILE = "<img src=x onerror=alert(1)>.mov";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private static Path folder;
    private static TierOnDisk tier;
    private static AdminKeys keys;
    private static AdminServer server;

    @BeforeAll
    static void start() throws Exception {
        tier = TierOnDisk.open(folder);
        keys = new AdminKeys(new InMemoryAdminKeyStore(), OWNER, new SecureRandom(), Clock.systemUTC());
        server = AdminFixture.start(
                new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(), AdminConfiguration.Metrics.OPEN),
                keys, OneObjectView.FACTS,
                new AdminFixture.Ports(new OneObjectView(), tier.keys(), new AccessKeyGenerator(new SecureRandom()),
                        tier.quotas(), Clock.systemUTC(), tier.routes(), tier.metrics(new OneObjectView())));
        tier.createBucket("raw-1");
        tier.put("raw-1", HOSTILE, new byte[5000]);
    }

    @AfterAll
    static void stop() {
        server.close();
        tier.close();
        HTTP.close();
    }

    @Test
    void noPageOpensWithoutASessionNorByAToken() throws Exception {
        List<UriRouteInfo<?, ?>> pages = server.router().uriRoutes()
                .filter(route -> route.getDeclaringType().getPackageName().startsWith("io.spillway.dashboard"))
                .toList();

        assertThat(pages).hasSizeGreaterThan(20);
        for (UriRouteInfo<?, ?> page : pages) {
            String path = page.getUriMatchTemplate().toString().replaceAll("\\{[^}]*}", "none");
            String name = page.getHttpMethodName() + " " + path;
            for (String token : List.of("", OWNER.reveal())) {
                HttpRequest.Builder request = request(path).method(page.getHttpMethodName(),
                        BodyPublishers.ofString(""));
                if (!token.isEmpty()) {
                    request.header("Authorization", "Bearer " + token);
                }
                HttpResponse<String> answer = send(request);
                if (path.startsWith("/assets") || path.startsWith("/login")) {
                    assertThat(answer.statusCode()).as(name).isNotEqualTo(401).isNotEqualTo(500);
                } else if (name.startsWith("GET") || name.startsWith("HEAD")) {
                    assertThat(answer.statusCode()).as(name).isEqualTo(303);
                    assertThat(answer.headers().firstValue("Location")).as(name).contains("/login");
                } else {
                    assertThat(answer.statusCode()).as(name).isEqualTo(401);
                }
                assertThat(answer.headers().firstValue("Content-Security-Policy")).as(name).hasValueSatisfying(
                        policy -> assertThat(policy).contains("default-src 'none'").doesNotContain("unsafe"));
            }
        }
    }

    @Test
    void aTokenOpensEveryPageAndItsCookieOpensNoRouteOfTheApi() throws Exception {
        HttpResponse<String> entered = enter(OWNER.reveal());
        assertThat(entered.headers().firstValue("Set-Cookie")).hasValueSatisfying(
                cookie -> assertThat(cookie).containsIgnoringCase("HttpOnly").contains("SameSite=Strict", "Path=/")
                        .doesNotContain("Secure"));
        String cookie = cookie(entered);

        for (String page : List.of("/", "/objects", "/objects/raw-1", "/objects/raw-1?prefix=x",
                "/objects/raw-1/expired",
                "/policies", "/editor", "/insights", "/targets/new",
                "/targets", "/sites", "/usage", "/work", "/jobs", "/transfers", "/offload",
                "/settings", "/settings/webhooks",
                "/settings/administrators",
                "/settings/changes", "/alerts", "/settings/identities", "/settings/sso",
                "/settings/configuration")) {
            HttpResponse<String> answer = send(request(page).header("Cookie", cookie));
            assertThat(answer.statusCode()).as(page + ": " + answer.body()).isEqualTo(200);
            assertThat(answer.headers().firstValue("Cache-Control")).contains("no-store");
        }
        assertThat(send(request("/objects/raw-1").header("Cookie", cookie)).body()).contains("onerror")
                .doesNotContain("<img src=x");
        assertThat(send(request("/v1/status").header("Cookie", cookie)).statusCode()).isEqualTo(401);
    }

    @Test
    void aTenantOpensNoPageButTheObjectBrowser() throws Exception {
        var key = new AccessKeys.AccessKey("SWEEPTENANT000000000", new Secret("the-secret-of-a-tenant"),
                new AccountName("sweep"), KeyRights.ALL);
        tier.keys().add(key, Optional.empty());
        String cookie = cookie(
                send(form("/login/key", "accessKey=" + key.id() + "&secretKey=" + key.secret().reveal())));
        String refusal = send(request("/usage").header("Cookie", cookie)).body();
        assertThat(refusal).doesNotContain("href=\"/policies\"");
        String proof = refusal.replaceAll("(?s).*\"X-Spillway-Proof\":\"([^\"]+)\".*", "$1");
        String open = "/|/log(in.*|out)|/assets/.*|/objects(/none(/(rows|export|folders|remove|object|download|preview|share|links(/none/revoke)?|zip(/none)?"
                +
                "|upload/none|delete|undelete|revert|selection/delete|settings(/none)?))?)?";
        for (UriRouteInfo<?, ?> page : server.router().uriRoutes().toList()) {
            String path = page.getUriMatchTemplate().toString().replaceAll("\\{[^}]*}", "none");
            if (page.getDeclaringType().getPackageName().startsWith("io.spillway.dashboard") && !path.matches(open)
                    && !page.getHttpMethodName().equals("HEAD")) {
                assertThat(send(request(path).method(page.getHttpMethodName(), BodyPublishers.ofString(""))
                        .header("Cookie", cookie).header("X-Spillway-Proof", proof)).body()).as(path)
                        .contains("access key opens only its buckets");
            }
        }
    }

    @Test
    void aBrowserThatAsksForNoPageIsLedBack() throws Exception {
        HttpRequest.Builder nowhere = request("/polices").header("Accept", "text/html,application/xhtml+xml");
        assertThat(send(nowhere).headers().firstValue("Location")).contains("/login");

        HttpResponse<String> answer = send(nowhere.header("Cookie", cookie(enter(OWNER.reveal()))));
        assertThat(answer.statusCode()).isEqualTo(404);
        assertThat(answer.body()).contains("There is no page at /polices", "Go to the start page");
    }

    @Test
    void aChangeNeedsTheProofOfThePage() throws Exception {
        String cookie = cookie(enter(OWNER.reveal()));
        String proof = send(request("/").header("Cookie", cookie)).body()
                .replaceAll("(?s).*\"X-Spillway-Proof\":\"([^\"]+)\".*", "$1");

        assertThat(
                send(form("/settings/administrators", "name=eve&role=operator").header("Cookie", cookie)).statusCode())
                .isEqualTo(403);
        assertThat(send(form("/settings/administrators", "name=eve&role=operator").header("Cookie", cookie)
                .header("X-Spillway-Proof", proof).header("Sec-Fetch-Site", "cross-site")).statusCode()).isEqualTo(403);
        assertThat(keys.list()).noneMatch(key -> key.name().equals("eve"));
        HttpResponse<String> made = send(
                form("/settings/administrators", "name=bob&role=viewer").header("Cookie", cookie)
                        .header("X-Spillway-Proof", proof));
        assertThat(made.body()).contains("shown this once");
        assertThat(keys.list()).anyMatch(key -> key.name().equals("bob"));
    }

    @Test
    void whoeverIsNoOperatorSeesWebhooksAndUsageAndChangesNothing() throws Exception {
        Secret token = keys.create("dora", Role.VIEWER);
        Visitor viewer = new Visitor(token.reveal());

        assertThat(viewer.get("/settings/webhooks")).contains("disabled>Add the webhook", "needs the role operator");
        assertThat(viewer.get("/usage")).contains("disabled>Recount all objects").doesNotContain("Set quotas");
        for (String deed : List.of("/settings/webhooks", "/settings/webhooks/none/test",
                "/settings/webhooks/none/remove", "/sites/compare", "/sites/promote", "/usage/recount",
                "/usage/account", "/usage/bucket", "/nodes/none/draining", "/alerts", "/alerts/none/test",
                "/settings/iam/default/users", "/nodes/jobs/repair/pause")) {
            HttpResponse<String> answer = viewer.post(deed,
                    "name=w&url=http://x.example&bytes=1&bucket=raw-1&account=default");
            assertThat(answer.statusCode()).as(deed).isEqualTo(403);
            assertThat(answer.body()).as(deed).contains("Not done.", "viewer");
        }
    }

    @Test
    void aKeyIsTracedAndRevoked() throws Exception {
        Visitor operator = new Visitor(OWNER.reveal());
        var key = new AccessKeys.AccessKey("LEAKED", new Secret("known"), AccountName.DEFAULT);
        tier.keys().add(key, Optional.empty());
        var context = new RequestContext(key.principal(), "test", Instant.now().plusSeconds(600));
        var bucket = new ContainerName("raw-1");
        tier.store().configure(context, bucket, BucketAccess.POLICY, Optional
                .of("""
                        {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::raw-1"}}"""));

        assertThat(operator.get("/settings/keys/LEAKED/trace")).contains("Revoking the key removes", "s3:ListBucket");
        assertThat(
                operator.post("/settings/keys/LEAKED/revoke", "since=2999-01-01T00:00&shown=2999-01-01T00:00").body())
                .contains("in the future");
        assertThat(operator.post("/settings/keys/LEAKED/revoke", "since=2020-01-01T00:00&shown=").body())
                .contains("press Show");
        assertThat(operator.get("/settings/keys/LEAKED/trace?since=2020-01-01T00:00")).contains("Disable key LEAKED",
                "hx-include=\"#since\"", "before 2020-01-01T00:00:00Z");
        for (String body : List.of("{}", "{\"since\":\"\"}")) {
            assertThat(send(request("/v1/keys/LEAKED/revoke").header("Authorization", "Bearer " + OWNER.reveal())
                    .header("Content-Type", "application/json").POST(BodyPublishers.ofString(body))).body())
                    .contains("give the time of the leak");
        }
        assertThat(tier.keys().find("LEAKED")).isPresent();
        assertThat(operator.post("/settings/keys/LEAKED/revoke", "since=&shown=").body()).contains("Do not enable",
                "<h2>Revoked", "raw-1");
        assertThat(tier.keys().find("LEAKED")).isEmpty();
        assertThat(tier.store().configuration(bucket).access().policy()).isEmpty();
    }

    @Test
    void aWebhookIsAddedTriedAndRemoved() throws Exception {
        Visitor operator = new Visitor(OWNER.reveal());
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        receiver.start();
        try {
            String url = "http://127.0.0.1:" + receiver.getAddress().getPort() + "/events";
            assertThat(operator.post("/settings/webhooks", "name=indexer&url=" + url).body())
                    .contains("inside the network");
            assertThat(operator.post("/settings/webhooks", "name=indexer&token=secret-word&inside=yes&url=" + url)
                    .headers().firstValue("HX-Refresh")).contains("true");
            assertThat(operator.get("/settings/webhooks")).contains("<h2>indexer</h2>", "All events are delivered.",
                    "arn:spillway:sqs:::indexer", "sent with each event").doesNotContain("secret-word");
            assertThat(operator.post("/settings/webhooks/indexer/test", "").body())
                    .contains("It accepted a test event");
        } finally {
            receiver.stop(0);
        }
        assertThat(operator.post("/settings/webhooks/indexer/test", "").body())
                .contains("Not done.", "webhook indexer does not accept events");
        assertThat(operator.post("/settings/webhooks/indexer/remove", "").statusCode()).isEqualTo(204);
        assertThat(operator.get("/settings/webhooks")).contains("No webhooks yet.");
    }

    @Test
    void usageIsCountedAnewAndLimitsAreSet() throws Exception {
        Visitor operator = new Visitor(OWNER.reveal());

        assertThat(operator.post("/usage/recount", "").body()).contains("All totals are correct.");
        assertThat(operator.post("/usage/bucket", "bucket=raw-1&bytes=much").body()).contains("Not done.", "much");
        assertThat(operator.post("/usage/bucket", "bucket=raw-1&bytes=&objects=").body())
                .contains("Enter at least one limit");
        assertThat(operator.post("/usage/bucket", "bucket=raw-1&bytes=5 GiB&objects=1000").statusCode())
                .isEqualTo(204);
        assertThat(operator.post("/usage/account", "account=default&bytes=7 TiB").statusCode()).isEqualTo(204);
        // The appliance does so once a second.
        tier.engine().countUsage(10);
        assertThat(operator.get("/usage")).contains("5 GiB and 1,000 objects", "7 TiB", "4.9 KiB in 1 object");
        assertThat(operator.post("/usage/bucket", "bucket=raw-1&bytes=none&objects=none").statusCode()).isEqualTo(204);
    }

    /** Somebody with a session. */
    private static final class Visitor {
        private final String cookie;
        private final String proof;

        Visitor(String token) throws Exception {
            cookie = cookie(enter(token));
            proof = get("/").replaceAll("(?s).*\"X-Spillway-Proof\":\"([^\"]+)\".*", "$1");
        }

        String get(String page) throws Exception {
            HttpResponse<String> answer = send(request(page).header("Cookie", cookie));
            assertThat(answer.statusCode()).as(page + ": " + answer.body()).isEqualTo(200);
            return answer.body();
        }

        HttpResponse<String> post(String page, String fields) throws Exception {
            return send(form(page, fields.replace(" ", "%20")).header("Cookie", cookie).header("HX-Request", "true")
                    .header("X-Spillway-Proof", proof));
        }
    }

    @Test
    void aSessionEndsWithItsKeyAndDoesNoMoreThanIt() throws Exception {
        Secret token = keys.create("carol", Role.VIEWER);
        String cookie = cookie(enter(token.reveal()));
        assertThat(send(request("/targets").header("Cookie", cookie)).body()).contains("carol");
        assertThat(send(request("/settings/administrators").header("Cookie", cookie)).statusCode()).isEqualTo(403);

        assertThat(keys.delete("carol")).isTrue();
        HttpResponse<String> answer = send(request("/targets").header("Cookie", cookie));
        assertThat(answer.statusCode()).isEqualTo(303);
    }

    @Test
    void theLinkOfTheStartLogsInOnce() throws Exception {
        URI link = server.loginLink(OWNER);
        HttpResponse<String> first = send(HttpRequest.newBuilder(link));
        assertThat(first.statusCode()).isEqualTo(303);
        assertThat(send(request("/").header("Cookie", cookie(first))).body()).contains("admin-token");
        assertThat(send(HttpRequest.newBuilder(link)).body()).contains("used already");
    }

    @Test
    void whatThePagesAskIsAnsweredByTheApi() throws Exception {
        assertThat(api("/v1/admin-keys/self")).contains("\"name\":\"admin-token\",\"role\":\"operator\"");
        assertThat(api("/v1/buckets")).startsWith(
                "{\"buckets\":[{\"bucket\":\"raw-1\",\"account\":\"default\",\"objects\":1,\"bytes\":5000,\"mostObjects\":null,\"mostBytes\":null,\"problem\":null}],\"next\":null,");
        assertThat(api("/v1/objects?bucket=raw-1&prefix=%3Cimg")).contains("\"size\":5000", "\"here\":true",
                "\"next\":null");
        assertThat(api("/v1/objects?bucket=raw-1&prefix=none")).isEqualTo("{\"objects\":[],\"next\":null}");
        assertThat(api("/v1/backups")).isEqualTo("[]");
        assertThat(api("/v1/configuration")).contains(
                "{\"key\":\"tier.parallel-moves\",\"value\":\"64\",\"origin\":\"\",\"fallback\":\"64\",\"meaning\":");
        assertThat(api("/v1/audit")).startsWith("{\"changes\":[],\"unreadNodes\":[],");
    }

    /** Strangers reach this route, and what they send would be held in memory. */
    @Test
    void aLoginIsShort() throws Exception {
        assertThat(send(form("/login", "token=" + "a".repeat(5_000))).statusCode()).isEqualTo(413);
        assertThat(send(form("/login", "token=" + OWNER.reveal() + "%E2%80%8B")).statusCode()).isEqualTo(401);
        assertThat(send(form("/login", "token=x").header("Origin", "http://elsewhere.example")).statusCode())
                .isEqualTo(403);
    }

    @Test
    void theHeadersOfASignOnProxyFitUpToAStatedLimit() throws Exception {
        HttpRequest.Builder page = request("/targets").header("Authorization", "Negotiate " + "a".repeat(20_000))
                .header("Cookie", "odd={\"a; b; company=" + "b".repeat(40_000) + "; " + cookie(enter(OWNER.reveal())));
        assertThat(send(page).statusCode()).isEqualTo(200);

        HttpResponse<String> refused = send(page.header("X-Forwarded-Access-Token", "c".repeat(200_000)));
        assertThat(refused.statusCode()).isEqualTo(431);
        assertThat(refused.body()).contains("64 KiB", "cookies");
        assertThat(send(request("/login?" + "d".repeat(15_000))).statusCode()).isEqualTo(200);
        assertThat(send(request("/login?" + "d".repeat(17_000))).statusCode()).isEqualTo(414);
    }

    private static String api(String route) throws Exception {
        try (AdminClient client = AdminClient.at(server.address(), OWNER, Optional.empty())) {
            return client.get(route, Map.of());
        }
    }

    private static HttpResponse<String> enter(String token) throws Exception {
        HttpResponse<String> entered = send(form("/login", "token=" + token));
        assertThat(entered.statusCode()).as(entered.body()).isEqualTo(303);
        return entered;
    }

    private static String cookie(HttpResponse<String> entered) {
        return entered.headers().firstValue("Set-Cookie").orElseThrow().replaceAll(";.*", "");
    }

    private static HttpRequest.Builder form(String path, String fields) {
        return request(path).header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(fields));
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(server.address().resolve(path));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }
}
