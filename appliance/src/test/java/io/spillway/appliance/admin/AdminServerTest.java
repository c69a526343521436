package io.spillway.appliance.admin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;

import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.KeyRights;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class AdminServerTest {
    private static final String TOKEN = "the-token-of-this-test";
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    @TempDir
    private static Path folder;
    private static TierOnDisk tier;
    private static AccessKeyRegister keys;
    private static AdminServer server;

    @BeforeAll
    static void start() throws Exception {
        tier = TierOnDisk.open(folder);
        keys = tier.keys();
        server = start(0);
    }

    @AfterAll
    static void stop() {
        server.close();
        tier.close();
        HTTP.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/status", "/v1/placement?bucket=photos&key=k", "/v1/keys", "/v1/openapi.yml",
            "/v1/targets", "/v1/policies/archive/runs/1", "/v1/history?bucket=photos&key=k",
            "/no/such/route"})
    void noRouteAnswersWithoutTheToken(String route) throws Exception {
        assertThat(send(request(route)).statusCode()).isEqualTo(401);
        assertThat(send(request(route).header("Authorization", "Bearer " + TOKEN + "x")).statusCode()).isEqualTo(401);
        assertThat(send(request(route).header("Authorization", "Basic " + TOKEN)).statusCode()).isEqualTo(401);
        assertThat(send(request(route).header("Authorization", "Bearer ")).body()).contains("\"error\":")
                .contains("admin-token");
    }

    @Test
    void aKeyIsNotMadeWithoutTheToken() throws Exception {
        HttpResponse<String> response = send(request("/v1/keys").header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"account\":\"intruder\"}")));

        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(keys.list()).noneMatch(entry -> entry.account().value().equals("intruder"));
    }

    @Test
    void statusTellsWhatIsHereAndInTargets() throws Exception {
        assertThat(get("/v1/status").body()).startsWith("{\"version\":\"1.2.3\",\"cluster\":\""
                + OneObjectView.CLUSTER + "\",\"node\":\"" + OneObjectView.NODE
                + "\",\"s3\":\"http://127.0.0.1:9320\",\"swift\":null,\"dataDirectory\":\"/srv/spillway\","
                + "\"defaultStoragePolicy\":\"single\",\"bytesHere\":30,\"volumes\":[{\"node\":\"" + OneObjectView.NODE
                + "\",\"volume\":\"" + OneObjectView.VOLUME
                + "\",\"score\":97,\"capacityBytes\":2147483648,\"freeBytes\":1073741824,\"state\":\"in service\"}],"
                + "\"accounts\":[{\"account\":\"default\",\"containers\":1,\"objects\":1,\"bytes\":30,\"noncurrent\":0}],")
                .contains("\"targets\":[],\"recalling\":0,\"recalledToday\":0,")
                .contains("\"alarms\":[],\"paused\":[],\"namespace\":null,\"protection\":{\"checked\":")
                .endsWith("\"buckets\":[],\"more\":0,\"unprotected\":1}}");
    }

    @Test
    void placementTellsWhereEachSliceIs() throws Exception {
        String body = get("/v1/placement?bucket=photos&key=2026%2F%C3%A9t%C3%A9+%26+co%3F.jpg").body();

        assertThat(body).contains("\"key\":\"2026/été & co?.jpg\"", "\"storagePolicy\":\"single\"",
                "\"modified\":\"1970-01-01T00:00:00Z\"");
        assertThat(body).contains("{\"offset\":0,\"length\":10,\"chunks\":[{\"chunk\":\"" + "5".repeat(32));
        assertThat(body).contains(
                "{\"offset\":20,\"length\":10,\"chunks\":[],\"inline\":false,\"remote\":{\"target\":\"cold\"");
        assertThat(body)
                .contains("{\"offset\":30,\"length\":10,\"chunks\":[],\"inline\":true,\"remote\":null,\"lost\":false}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/placement?bucket=music&key=k             | 404 | bucket music does not exist
            /v1/placement?bucket=photos&key=k            | 404 | bucket photos has no object
            /v1/placement?bucket=No&key=k                | 400 | bucket name \\"No\\" is not legal
            /v1/placement?bucket=photos&key=k&version=x  | 400 | version id \\"x\\" is not 32 lower-case hex digits
            /v1/placement?bucket=photos                  | 400 | [key]
            /v1/nothing                                  | 404 | /v1/nothing
            """)
    void errorsAreOneSentenceThatNamesTheThing(String route, int status, String message) throws Exception {
        HttpResponse<String> response = get(route);

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).startsWith("{\"error\":\"").contains(message);
    }

    @Test
    void aNewKeyIsShownOnceAndKept() throws Exception {
        HttpResponse<String> response = post("/v1/keys", "{\"account\":\"research\"}");

        assertThat(response.statusCode()).isEqualTo(200);
        AccessKey key = keys.list().stream().filter(entry -> entry.account().value().equals("research")).findFirst()
                .flatMap(entry -> keys.find(entry.id())).orElseThrow();
        assertThat(response.body()).isEqualTo("{\"account\":\"research\",\"accessKeyId\":\"" + key.id()
                + "\",\"secretAccessKey\":\"" + key.secret().reveal()
                + "\",\"rights\":\"read and write\",\"bucketOwner\":null}");
        assertThat(get("/v1/keys").body())
                .contains(
                        "{\"account\":\"research\",\"accessKeyId\":\"" + key.id() + "\",\"rights\":\"read and write\"")
                .doesNotContain(key.secret().reveal());
    }

    @Test
    void aKeyCanBeGivenTheRightToBypassGovernance() throws Exception {
        String made = post("/v1/keys", "{\"account\":\"lawyers\",\"bypassGovernance\":true}").body();
        assertThat(keys.find(made.replaceAll(".*accessKeyId\":\"([^\"]*).*", "$1")).orElseThrow().rights())
                .isEqualTo(KeyRights.ALL);
        assertThat(post("/v1/keys", "{\"account\":\"x\",\"bypassGovernance\":true,\"readOnly\":true}").body())
                .contains("choose one");
    }

    @Test
    void aKeyIsNarrowedDisabledEnabledRotatedAndDeleted() throws Exception {
        String made = post("/v1/keys",
                "{\"account\":\"narrow\",\"readOnly\":true,\"bucket\":\"photos\",\"prefix\":\"2026/\"}")
                .body();
        String id = made.replaceAll(".*accessKeyId\":\"([^\"]*).*", "$1");
        assertThat(keys.find(id).orElseThrow().rights()).isEqualTo(
                new KeyRights(KeyRights.Access.READ_ONLY, Optional.of(new ContainerName("photos")), "2026/"));
        assertThat(post("/v1/keys/" + id + "/disable", "{}").body()).contains("\"works\":false");
        assertThat(keys.find(id)).isEmpty();
        assertThat(post("/v1/keys/" + id + "/enable", "{}").body()).contains("\"ends\":null,\"works\":true");
        String successor = post("/v1/keys/" + id + "/rotate", "{\"overlap\":\"1h\"}").body()
                .replaceAll(".*accessKeyId\":\"([^\"]*).*", "$1");
        assertThat(keys.find(successor).orElseThrow().rights()).isEqualTo(keys.find(id).orElseThrow().rights());
        assertThat(send(request("/v1/keys/" + id).header("Authorization", "Bearer " + TOKEN).DELETE()).statusCode())
                .isEqualTo(200);
        assertThat(keys.find(id)).isEmpty();
        assertThat(post("/v1/keys/" + id + "/enable", "{}").body()).contains("there is no access key " + id);
    }

    @Test
    void theFirstKeyStays() throws Exception {
        keys.add(new AccessKey("the-first-key", new Secret("secret-of-it"), new AccountName("default")),
                Optional.empty());
        HttpResponse<String> response = post("/v1/keys/the-first-key/disable", "{}");

        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body()).contains("to prevent a lockout", "To replace it");
        assertThat(keys.find("the-first-key")).isPresent();
    }

    @Test
    void limitsOfAccountsAndBucketsAreSetAndShown() throws Exception {
        tier.createBucket("limited");
        assertThat(post("/v1/accounts/default/quota", "{\"bytes\":\"1000\",\"buckets\":\"none\"}").body())
                .contains("\"bytes\":{\"has\":0,\"may\":1000}");
        assertThat(get("/v1/accounts").body()).contains("\"account\":\"default\"", "\"may\":1000");
        assertThat(post("/v1/accounts/default/quota", "{\"bytes\":\"default\"}").body()).doesNotContain("1000");
        assertThat(post("/v1/buckets/limited/quota", "{\"objects\":\"5\"}").body())
                .isEqualTo(
                        "{\"bucket\":\"limited\",\"objects\":{\"has\":0,\"may\":5},\"bytes\":{\"has\":0,\"may\":null}}");
        assertThat(get("/v1/buckets/limited/quota").body()).contains("\"may\":5");
        assertThat(post("/v1/accounts/nobody/quota", "{\"bytes\":\"1\"}").statusCode()).isEqualTo(404);
        assertThat(post("/v1/accounts/default/quota", "{\"bites\":\"1\"}").body()).contains("bites",
                "buckets, objects");
        assertThat(post("/v1/accounts/default/quota", "{\"bytes\":\"-1\"}").statusCode()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"account\":\"No Such Name\"}", "{\"account\":\"a\",\"prefix\":\"x\"}", "{}", "{", "[]"})
    void aBadRequestForAKeyMakesNone(String body) throws Exception {
        int before = keys.list().size();

        HttpResponse<String> response = post("/v1/keys", body);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).startsWith("{\"error\":\"");
        assertThat(keys.list()).hasSize(before);
    }

    @Test
    void theApiDescribesItself() throws Exception {
        assertThat(get("/v1/openapi.yml").body()).contains("/v1/status:", "/v1/placement:", "/v1/keys:",
                "/v1/targets:", "/v1/policies/check:", "/v1/policies/{policy}/runs:", "/v1/policy-plans:",
                "/v1/recalls:", "/v1/history:",
                "scheme: bearer");
    }

    @Test
    void aPortThatIsTakenIsToldAndNothingStaysBehind() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            assertThatThrownBy(() -> start(taken.getLocalPort())).rootCause()
                    .hasMessageContaining("Address already in use");
        }
    }

    private static AdminServer start(int port) throws Exception {
        return AdminFixture.start(
                new AdminConfiguration(new HostPort("127.0.0.1", port), Optional.empty(),
                        AdminConfiguration.Metrics.OPEN),
                new AdminKeys(new InMemoryAdminKeyStore(), new Secret(TOKEN), new SecureRandom(), Clock.systemUTC()),
                OneObjectView.FACTS, new AdminFixture.Ports(new OneObjectView(), keys,
                        new AccessKeyGenerator(new SecureRandom()), tier.quotas(), Clock.systemUTC(), tier.routes(),
                        tier.metrics(new OneObjectView())));
    }

    private static HttpResponse<String> get(String route) throws Exception {
        return send(request(route).header("Authorization", "Bearer " + TOKEN));
    }

    private static HttpResponse<String> post(String route, String body) throws Exception {
        return send(request(route).header("Authorization", "Bearer " + TOKEN)
                .header("Content-Type", "application/json").POST(BodyPublishers.ofString(body)));
    }

    private static HttpRequest.Builder request(String route) {
        return HttpRequest.newBuilder(server.address().resolve(route));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }
}
