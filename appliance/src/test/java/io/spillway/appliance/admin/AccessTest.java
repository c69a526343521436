package io.spillway.appliance.admin;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.micronaut.web.router.UriRouteInfo;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

/** Who gets in, how far, and what is written about it. */
@Isolated // It changes the view that other tests share.
@Tag("slow")
class AccessTest {
    private static final String OWNER = "the-token-of-this-test";
    /** Never reached: a client that sends just when its connection is closed gets no response. */
    private static final Duration REQUEST_PATIENCE = Duration.ofMinutes(10);
    private static final String REQUEST = "GET /v1/admin-keys HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + OWNER
            + "\r\n\r\n";
    private static final String HALF_A_REQUEST = "POST /v1/keys HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 4\r\n\r\n{}";
    private static final List<String> AUDIT = new CopyOnWriteArrayList<>();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private static Path folder;
    private static TierOnDisk tier;
    private static AdminKeys keys;
    private static AdminServer server;

    @BeforeAll
    static void start() throws Exception {
        tier = TierOnDisk.open(folder);
        keys = new AdminKeys(new InMemoryAdminKeyStore(), new Secret(OWNER), new SecureRandom(), Clock.systemUTC());
        server = start(AdminConfiguration.Metrics.OPEN, REQUEST_PATIENCE);
        Logger audit = (Logger) LoggerFactory.getLogger("spillway.audit");
        audit.setLevel(Level.INFO);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                AUDIT.add(event.getArgumentArray()[0].toString());
            }
        };
        appender.setContext(audit.getLoggerContext());
        appender.start();
        audit.addAppender(appender);
    }

    @AfterAll
    static void stop() {
        server.close();
        tier.close();
        HTTP.close();
    }

    @Test
    void everyRouteNamesItsRoleAndHoldsToIt() throws Exception {
        List<UriRouteInfo<?, ?>> routes = server.router().uriRoutes()
                .filter(route -> route.getDeclaringType().getPackageName().startsWith("io.spillway"))
                // Pages want a session instead: PagesTest looks at each of them.
                .filter(route -> !route.getDeclaringType().getPackageName().startsWith("io.spillway.dashboard"))
                .toList();
        var key = new AccessKeys.AccessKey("SWEEPTENANT000000000", new Secret("the-secret-of-a-tenant"),
                new AccountName("sweep"), KeyRights.ALL);
        tier.keys().add(key, Optional.empty());
        var reader = new AccessKeys.AccessKey("SWEEPREADER000000000", key.secret(), key.account(),
                new KeyRights(KeyRights.Access.READ_ONLY, Optional.empty(), ""));
        tier.keys().add(reader, Optional.empty());
        Secret viewer = keys.create("sweep-viewer", Role.VIEWER);
        Secret author = keys.create("sweep-author", Role.AUTHOR);

        assertThat(routes).hasSizeGreaterThan(15);
        for (UriRouteInfo<?, ?> route : routes) {
            String name = route.getHttpMethodName() + " " + route.getUriMatchTemplate();
            Optional<Role> needed = route.getAnnotationMetadata().enumValue(Needs.class, Role.class);
            assertThat(needed).as(name + " names no role: annotate it with @Needs").isPresent();
            assertThat(status(route, Optional.empty())).as(name + " without a token")
                    .matches(status -> (status == 401) == (needed.get() != Role.ANYONE));
            assertThat(status(route, Optional.of("s3:" + key.id() + ":wrong"))).as(name + " with a wrong secret key")
                    .matches(status -> (status == 401) == (needed.get() != Role.ANYONE));
            if (route.getAnnotationMetadata().hasAnnotation(TenantFilter.ForOwners.class)) {
                assertThat(status(route, Optional.of("s3:" + reader.id() + ":" + reader.secret().reveal())))
                        .as(name + " with a restricted key").isEqualTo(403);
            } else if (needed.get() != Role.ANYONE && !name.contains(" /v1/s3/")) {
                assertThat(status(route, Optional.of("s3:" + key.id() + ":" + key.secret().reveal())))
                        .as(name + " as a tenant").isEqualTo(401);
            }
            assertThat(status(route, Optional.of("wrong"))).as(name + " with a wrong token")
                    .matches(status -> (status == 401) == (needed.get() != Role.ANYONE));
            assertThat(status(route, Optional.of(viewer.reveal()))).as(name + " as a viewer")
                    .matches(status -> (status == 403) == (needed.get().compareTo(Role.VIEWER) > 0));
            assertThat(status(route, Optional.of(author.reveal()))).as(name + " as an author of policies")
                    .matches(status -> (status == 403) == (needed.get().compareTo(Role.AUTHOR) > 0));
        }
    }

    @Test
    void aKeyWorksUntilItIsDeletedAndTheAuditLogNamesIt() throws Exception {
        HttpResponse<String> made = send("POST", "/v1/admin-keys", OWNER, "{\"name\":\"alice\",\"role\":\"operator\"}");
        assertThat(made.statusCode()).isEqualTo(200);
        String token = made.body().replaceAll(".*\"token\":\"([^\"]+)\".*", "$1");

        assertThat(send("POST", "/v1/keys", token, "{\"account\":\"research\"}").body()).contains("secretAccessKey");
        assertThat(send("POST", "/v1/targets", token, """
                {"name":"cold","type":"s3","settings":{"bucket":"b","endpoint":"not a URL"},
                 "credentials":{"aws_access_key_id":"SECRET-ID","aws_secret_access_key":"SECRET-KEY"}}""").statusCode())
                .isEqualTo(400);
        assertThat(send("POST", "/v1/admin-keys", token, "{\"name\":\"alice\",\"role\":\"viewer\"}").body())
                .contains("there is an administration key alice already");
        assertThat(send("DELETE", "/v1/admin-keys/alice", OWNER, "").statusCode()).isEqualTo(200);
        assertThat(send("GET", "/v1/status", token, "").statusCode()).isEqualTo(401);
        assertThat(send("DELETE", "/v1/admin-keys/alice", OWNER, "").statusCode()).isEqualTo(404);

        assertThat(AUDIT).anyMatch(line -> line.contains("who=admin-token") && line.contains("POST /v1/admin-keys")
                && line.contains("name=alice") && line.contains("role=operator") && line.contains("status=200"));
        assertThat(AUDIT).anyMatch(line -> line.contains("who=alice") && line.contains("POST /v1/keys")
                && line.contains("account=research") && line.contains("accessKeyId="));
        assertThat(AUDIT).anyMatch(line -> line.contains("who=alice") && line.contains("POST /v1/targets")
                && line.contains("name=cold") && line.contains("status=400"));
        assertThat(AUDIT).anyMatch(line -> line.contains("DELETE /v1/admin-keys/alice") && line.contains("status=404"));
        assertThat(AUDIT).noneMatch(line -> line.contains("SECRET") || line.contains(token) || line.contains(OWNER));
    }

    @Test
    void metricsWantATokenIfTheConfigurationSaysSo() throws Exception {
        try (AdminServer closed = start(AdminConfiguration.Metrics.TOKEN, REQUEST_PATIENCE)) {
            URI metrics = closed.address().resolve("/metrics");
            assertThat(HTTP.send(HttpRequest.newBuilder(metrics).build(), BodyHandlers.ofString()).statusCode())
                    .isEqualTo(401);
            assertThat(HTTP.send(HttpRequest.newBuilder(metrics).header("Authorization", "Bearer " + OWNER).build(),
                    BodyHandlers.ofString()).body()).contains("spillway_volume_score");
        }
    }

    @Test
    void aFullStoreStaysReadySoThatClientsCanDelete() throws Exception {
        OneObjectView.full = true;
        try {
            assertThat(send("GET", "/health/ready", "", "").statusCode()).isEqualTo(200);
        } finally {
            OneObjectView.full = false;
        }
    }

    @Test
    void healthTellsNoNames() throws Exception {
        assertThat(send("GET", "/health/live", "", "").body()).isEqualTo("{\"status\":\"live\"}");
        assertThat(send("GET", "/health/ready", "", "").body()).isEqualTo("{\"status\":\"ready\"}");
        OneObjectView.writable = false;
        try {
            assertThat(send("GET", "/health/ready", "", "").statusCode()).isEqualTo(503);
        } finally {
            OneObjectView.writable = true;
        }
    }

    @Test
    void idleConnectionsMakeRoomForNewOnesAndATokenHolderKeepsHis() throws Exception {
        List<Socket> strangers = new ArrayList<>();
        try (AdminServer crowded = start(AdminConfiguration.Metrics.OPEN, REQUEST_PATIENCE);
                Socket operator = open(crowded)) {
            assertThat(statusOnOpenConnection(operator)).isEqualTo("HTTP/1.1 200 OK");
            for (int i = 0; i < Connections.MAX_CONNECTIONS + 8; i++) {
                strangers.add(open(crowded));
            }

            HttpRequest another = HttpRequest.newBuilder(crowded.address().resolve("/v1/status"))
                    .header("Authorization", "Bearer " + OWNER).build();
            assertThat(HTTP.send(another, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
            assertThat(statusOnOpenConnection(operator)).isEqualTo("HTTP/1.1 200 OK");
            assertThat(ended(strangers.getFirst())).as("the stranger that has been idle longest has gone").isTrue();
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }

    @Test
    void aRefusalBeforeTheWholeBodyLeavesTheConnectionUsable() throws Exception {
        try (Socket late = open(server)) {
            assertThat(exchange(late, HALF_A_REQUEST)).isEqualTo("HTTP/1.1 401 Unauthorized");
            late.getOutputStream().write("  ".getBytes(StandardCharsets.US_ASCII));
            assertThat(statusOnOpenConnection(late)).isEqualTo("HTTP/1.1 200 OK");
        }
    }

    /** Python's urllib asks for the connection to be closed, and sends its whole body before it reads. */
    @Test
    void theRestOfARefusedBodyDoesNotResetAConnectionThatCloses() throws IOException {
        try (Socket socket = open(server)) {
            socket.getOutputStream().write(("POST /v1/keys HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                    + "Content-Length: 1000000\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readAllBytes()).asString(StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 401").containsIgnoringCase("connection: close");

            assertThatCode(() -> {
                for (int i = 0; i < 1000; i++) {
                    socket.getOutputStream().write(new byte[1000]);
                }
            }).doesNotThrowAnyException();
        }
    }

    @Test
    void whoSendsNothingMoreIsClosedButATokenHolderMayRest() throws Exception {
        try (AdminServer hasty = start(AdminConfiguration.Metrics.OPEN, Duration.ofSeconds(1));
                Socket operator = answered(hasty, REQUEST);
                Socket late = answered(hasty, HALF_A_REQUEST);
                Socket silent = open(hasty)) {
            late.getOutputStream().write("  ".getBytes(StandardCharsets.US_ASCII));

            assertThat(ended(silent)).isTrue();
            assertThat(ended(late)).isTrue();
            assertThat(statusOnOpenConnection(operator)).isEqualTo("HTTP/1.1 200 OK");
        }
    }

    /** A connection that has had a response. On a slow machine, the first ones are closed before they send. */
    private static Socket answered(AdminServer hasty, String request) throws IOException {
        for (int attempt = 0; attempt < 100; attempt++) {
            Socket socket = open(hasty);
            try {
                if (exchange(socket, request).startsWith("HTTP")) {
                    return socket;
                }
            } catch (SocketException _) {
                // Closed with the request unread.
            }
            socket.close();
        }
        throw new AssertionError("no connection got a response");
    }

    @Test
    void aHeadOfManyTinyLinesIsRefusedBeforeItIsWhole() throws IOException {
        try (Socket socket = open(server)) {
            socket.getOutputStream().write(("GET /v1/status HTTP/1.1\r\n" + "a:\r\n".repeat(202))
                    .getBytes(StandardCharsets.US_ASCII));
            assertThat((char) socket.getInputStream().read()).isEqualTo('H');
        }
    }

    private static Socket open(AdminServer server) throws IOException {
        Socket socket = new Socket(server.address().getHost(), server.address().getPort());
        socket.setSoTimeout(120_000);
        return socket;
    }

    /** The first line of the answer; the whole answer is read, so that the connection can be used again. */
    private static String statusOnOpenConnection(Socket socket) throws IOException {
        return exchange(socket, REQUEST);
    }

    private static String exchange(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                return "closed";
            }
            head.append((char) next);
        }
        int length = Integer.parseInt(head.toString().replaceAll("(?is).*content-length: (\\d+).*", "$1"));
        assertThat(socket.getInputStream().readNBytes(length)).hasSize(length);
        return head.substring(0, head.indexOf("\r\n"));
    }

    private static boolean ended(Socket socket) {
        try {
            socket.getInputStream().readAllBytes();
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    private static int status(UriRouteInfo<?, ?> route, Optional<String> token) throws Exception {
        String path = route.getUriMatchTemplate().toString().replaceAll("\\{[^}]*}", "none");
        return send(route.getHttpMethodName(), path, token.orElse(""), "{}").statusCode();
    }

    private static HttpResponse<String> send(String method, String path, String token, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.address().resolve(path))
                .header("Content-Type", "application/json")
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }

    private static AdminServer start(AdminConfiguration.Metrics metrics, Duration patience)
            throws Exception {
        return AdminFixture.start(new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(), metrics), keys,
                OneObjectView.FACTS,
                new AdminFixture.Ports(new OneObjectView(), tier.keys(),
                        new AccessKeyGenerator(new SecureRandom()), tier.quotas(), Clock.systemUTC(), tier.routes(),
                        tier.metrics(new OneObjectView())),
                patience);
    }
}
