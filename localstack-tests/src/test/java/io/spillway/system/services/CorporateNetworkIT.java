package io.spillway.system.services;

import java.io.IOException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.TunnelProxy;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A node that reaches the world only through a proxy with a login, and sees only certificates of a private CA. One server plays all services. */
final class CorporateNetworkIT {
    private static final String ISSUER = "https://login.outside.test";
    private static final String DATA_KEY = Base64.getEncoder().encodeToString(new byte[32]);
    private static final Set<String> REQUESTS = ConcurrentHashMap.newKeySet();

    @TempDir
    static Path folder;

    private static KeyStore identity;
    private static HttpsServer services;
    private static TunnelProxy proxy;
    private static ApplianceProcess node;
    private static volatile String claims = "";
    private static volatile String userInfo = "";

    @BeforeAll
    static void start() throws Exception {
        Path store = folder.resolve("services.p12");
        assertThat(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-alias", "all", "-keyalg", "RSA",
                "-keysize", "2048", "-dname", "CN=Private CA", "-ext", "san=dns:*.outside.test", "-keystore",
                store.toString(), "-storepass", "changeit").start().waitFor()).isZero();
        identity = KeyStore.getInstance(store.toFile(), "changeit".toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(identity, "changeit".toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        services = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        services.setHttpsConfigurator(new HttpsConfigurator(tls));
        services.createContext("/", exchange -> {
            try (exchange) {
                serve(exchange);
            } catch (GeneralSecurityException e) {
                throw new IOException(e);
            }
        });
        services.start();
        proxy = new TunnelProxy(services.getAddress().getPort());
        String admin = "127.0.0.1:" + FreePorts.reserve();
        node = ApplianceProcess.start(ApplianceProcess.Launch.on(folder.resolve("data"))
                .startedBy("env", "-i",
                        "HTTPS_PROXY="
                                + proxy.url().replace("//", "//" + TunnelProxy.USER + ":" + TunnelProxy.PASSWORD + "@"))
                .withJvmOptions("-Djdk.net.hosts.file=" + file("hosts", "127.0.0.1 localhost inside.test"))
                .with("network.ca-file="
                        + file("ca.pem", Network.pem(List.of((X509Certificate) identity.getCertificate("all")))),
                        "admin.address=" + admin, "oidc.issuer=" + ISSUER, "oidc.client-id=spillway",
                        "oidc.client-secret-file=" + file("secret", "secret"),
                        "oidc.redirect-url=http://" + admin + "/login/oidc/callback", "sso.operators=admins",
                        "encryption.vault.address=https://standby.outside.test/v1/transit",
                        "encryption.vault.token-file=" + file("token", "token"),
                        "encryption.vault.master-key=master"));
    }

    @AfterAll
    static void stop() throws IOException {
        services.stop(0);
        proxy.close();
        node.close();
    }

    private static Path file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private static void serve(HttpExchange exchange) throws IOException, GeneralSecurityException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String service = exchange.getRequestHeaders().getFirst("Host").replace(".outside.test", "");
        String path = exchange.getRequestURI().getPath();
        REQUESTS.add(service + path);
        switch (service.equals("login") ? path : service) {
            case "standby" -> {
                exchange.getResponseHeaders().add("Location", "https://active.outside.test" + path);
                answer(exchange, 307, "{}");
            }
            case "active" -> answer(exchange, exchange.getRequestHeaders().containsKey("X-Vault-Token") ? 200 : 403,
                    "{'data':{'plaintext':'" + DATA_KEY + "','ciphertext':'vault:v1:x'}}");
            case "/.well-known/openid-configuration" -> answer(exchange, 200,
                    "{'issuer':'@','authorization_endpoint':'@/auth','token_endpoint':'@/token','userinfo_endpoint':'@/user','jwks_uri':'@/keys'}"
                            .replace("@", ISSUER));
            case "/keys" -> answer(exchange, 200, "{'keys':[{'kty':'RSA','e':'AQAB','n':'"
                    + base64(((RSAPublicKey) identity.getCertificate("all").getPublicKey()).getModulus().toByteArray())
                    + "'}]}");
            // As Okta does.
            case "/token" -> {
                if (body.contains("client_id") && exchange.getRequestHeaders().containsKey("Authorization")) {
                    answer(exchange, 400,
                            "{'error':'invalid_request','error_description':'Cannot supply multiple client credentials.'}");
                } else {
                    answer(exchange, 200, "{'access_token':'a','id_token':'" + idToken() + "'}");
                }
            }
            case "/user" -> answer(exchange, 200, userInfo);
            case "chat" -> answer(exchange, 200, "{}");
            default -> answer(exchange, 403, "<Error><Code>AccessDenied</Code></Error>");
        }
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(json(text));
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String idToken() throws GeneralSecurityException {
        String signed = base64(json("{'alg':'RS256'}")) + "."
                + base64(json("{'iss':'" + ISSUER + "','aud':'spillway','sub':'u1','exp':9999999999," + claims + "}"));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign((PrivateKey) identity.getKey("all", "changeit".toCharArray()));
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + base64(signature.sign());
    }

    private static CommandProcess spillway(Object... words) {
        return CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve("data"))).toArray());
    }

    private static HttpResponse<String> logIn(String moreClaims, String info) throws Exception {
        try (HttpClient browser = HttpClient.newBuilder().build()) {
            HttpResponse<String> begun = browser.send(
                    HttpRequest.newBuilder(node.admin().resolve("/login/oidc")).build(),
                    HttpResponse.BodyHandlers.ofString());
            String url = begun.headers().firstValue("Location").orElseThrow(() -> new AssertionError(begun.body()));
            claims = moreClaims + "'nonce':'" + url.replaceAll(".*nonce=([^&]*).*", "$1") + "'";
            userInfo = info;
            return browser.send(HttpRequest
                    .newBuilder(node.admin()
                            .resolve("/login/oidc/callback?code=c&" + url.replaceAll(".*(state=[^&]*).*", "$1")))
                    .header("Cookie", begun.headers().firstValue("Set-Cookie").orElseThrow().replaceAll(";.*", ""))
                    .build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void vaultsStandbyLeadsToTheActiveNode() {
        assertThat(REQUESTS).contains("standby/v1/transit/datakey/plaintext/master",
                "active/v1/transit/datakey/plaintext/master");
    }

    @Test
    void aLoginTakesItsGroupsFromUserInfoOfTheSameUser() throws Exception {
        assertThat(logIn("", "{'sub':'u1','groups':['admins']}").statusCode()).as(node.output()).isLessThan(400);
        assertThat(logIn("", "{'sub':'u2','groups':['admins']}").body()).contains("No group of oidc:u1");
    }

    @Test
    void twoTabsLogInAtOnceAndBothKeepWorking() throws Exception {
        var cookies = new CookieManager();
        try (HttpClient browser = HttpClient.newBuilder().cookieHandler(cookies).build()) {
            List<String> tabs = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                tabs.add(visit(browser, "/login/oidc").headers().firstValue("Location").orElseThrow());
            }
            assertThat(cookies.getCookieStore().getCookies()).as("abandoned logins do not pile up").hasSize(10);

            List<String> proofs = new ArrayList<>();
            for (String url : tabs.subList(10, 12)) {
                claims = "'groups':['admins'],'nonce':'" + url.replaceAll(".*nonce=([^&]*).*", "$1") + "'";
                userInfo = "{'sub':'u1'}";
                assertThat(visit(browser, "/login/oidc/callback?code=c&" + url.replaceAll(".*(state=[^&]*).*", "$1"))
                        .statusCode()).isEqualTo(200);
                proofs.add(visit(browser, "/targets").body().replaceAll("(?s).*Spillway-Proof\":\"([^\"]+).*", "$1"));
            }
            assertThat(browser.send(HttpRequest.newBuilder(node.admin().resolve("/logout"))
                    .header("X-Spillway-Proof", proofs.getFirst()).POST(HttpRequest.BodyPublishers.noBody()).build(),
                    HttpResponse.BodyHandlers.ofString()).statusCode()).as("a button of the first tab").isEqualTo(204);
        }
    }

    private static HttpResponse<String> visit(HttpClient browser, String path) throws Exception {
        return browser.send(HttpRequest.newBuilder(node.admin().resolve(path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aRefusedLoginSaysWhy() throws Exception {
        assertThat(logIn("'_claim_names':{'groups':'src1'},", "{'sub':'u1'}").body()).contains("more groups than");
        assertThat(logIn("'groups':['/admins'],", "{'sub':'u1','email':'u@example.com','email_verified':true}").body())
                .contains("No group of oidc:u@example.com");
        while (!node.output().contains("[/admins]")) {
            Thread.sleep(50);
        }
    }

    @Test
    void anAlertArrivesAndPrivateAddressesStayDirect() {
        assertThat(spillway("alert", "add", "chat", "https://chat.outside.test/hook").code()).isZero();
        CommandProcess sent = spillway("alert", "test", "chat");
        assertThat(sent.code()).as(sent.out() + sent.err()).isZero();
        assertThat(REQUESTS).contains("chat/hook");

        assertThat(
                spillway("alert", "add", "inner", "https://inside.test:" + services.getAddress().getPort(),
                        "--allow-private")
                        .code())
                .isZero();
        assertThat(spillway("alert", "test", "inner").code()).as("the certificate is for other names").isNotZero();
        assertThat(proxy.tunnels()).noneMatch(host -> host.startsWith("inside"));
    }

    @Test
    void importsAndTargetsReachTheirServices() throws IOException {
        Path keys = file("keys", "aws_access_key_id = id\naws_secret_access_key = secret\n");

        CommandProcess imported = spillway("bucket", "import", "s3://old", "new", "--endpoint",
                "https://source.outside.test",
                "--credentials", keys, "--wait");
        CommandProcess added = spillway("target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "s3",
                "--bucket", "cold", "--endpoint",
                "https://target.outside.test", "--credentials", keys);

        assertThat(REQUESTS).as(imported.err() + added.err()).anyMatch(request -> request.startsWith("source/old"))
                .anyMatch(request -> request.startsWith("target/cold"));
    }
}
