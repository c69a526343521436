package io.spillway.cloud.azure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpPipeline;
import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.HttpRequest;
import com.azure.core.util.Context;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The SDK's credentials against a token server on loopback, which is all that their client can reach. */
class AzureAuthenticationTest {
    private static final String IDENTITY_HOST = "AZURE_POD_IDENTITY_AUTHORITY_HOST";
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0,
            "/", this::answer);
    private final int port = server.getAddress().getPort();
    private final List<String> tokenRequests = new CopyOnWriteArrayList<>();
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private volatile int lifetime = 3600;

    AzureAuthenticationTest() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String request = URLDecoder.decode(
                exchange.getRequestURI() + " " + new String(exchange.getRequestBody().readAllBytes(), UTF_8), UTF_8);
        if (request.contains("/oauth2/")) {
            tokenRequests.add(request);
        } else {
            authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
        }
        int code = request.contains("unassigned") ? 400 : status;
        byte[] body = (code == 200
                ? "{\"token_type\":\"Bearer\",\"access_token\":\"t%d\",\"expires_in\":%d,\"expires_on\":\"%d\"}"
                        .formatted(tokenRequests.size(), lifetime, Instant.now().getEpochSecond() + lifetime)
                : "{\"error\":\"invalid_client\",\"error_description\":\"AADSTS7000215: Invalid client secret hush.\\r\\nTrace ID: 1\"}")
                .getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Reaches the test's server and nothing else. It leaves out the TLS that the SDK demands for tokens. */
    private static HttpClient guarded(int port) {
        String server = "127.0.0.1:" + port;
        return request -> Mono.fromCallable(() -> {
            assertThat(request.getUrl().getAuthority()).isEqualTo(server);
            try (var http = new AzureHttp(URI.create("http://" + server), _ -> new Network(Route.DIRECT, List.of()))) {
                return http.sendSync(request.copy().setUrl("http://" + server + request.getUrl().getFile()),
                        Context.NONE);
            }
        });
    }

    private static HttpPipeline pipeline(AzureLogin login, int port) {
        HttpClient http = guarded(port);
        return new HttpPipelineBuilder().httpClient(http).policies(AzureAuthentication.of(login, () -> NOW).apply(http))
                .build();
    }

    private static HttpRequest blob(int port) {
        return new HttpRequest(HttpMethod.GET, "https://127.0.0.1:" + port + "/acme/box/key?comp=tier");
    }

    /** With an ID of its own, since the SDK throttles by it across the process. */
    private HttpPipeline principal() {
        return pipeline(new AzureLogin.ServicePrincipal(URI.create("https://127.0.0.1:" + port), "contoso",
                UUID.randomUUID().toString(), "hush"), port);
    }

    @Test
    void aPrincipalsTokenIsRenewedWhenItEndsAndKeptUntilThen() {
        HttpPipeline pipeline = principal();
        lifetime = 0;
        pipeline.sendSync(blob(port), Context.NONE).close();
        lifetime = 3600;
        pipeline.send(blob(port)).block();
        pipeline.sendSync(blob(port), Context.NONE).close();

        assertThat(authorizations).containsExactly("Bearer t1", "Bearer t2", "Bearer t2");
        assertThat(tokenRequests.getFirst()).contains("/contoso/oauth2/v2.0/token", "client_secret=hush",
                "https://storage.azure.com/.default");
    }

    @ParameterizedTest
    @CsvSource({"401, AccessDenied", "429, Unavailable"})
    void aRefusedSecretIsToldFromAnOutage(int answer, String kind) {
        status = answer;

        assertThatThrownBy(() -> AzureExceptions.call("writing", AzureExceptions.Effect.VISIBLE,
                () -> principal().sendSync(blob(port), Context.NONE)))
                .hasMessageContainingAll("service principal", "AADSTS7000215").hasMessageNotContaining("hush")
                .hasNoCause()
                .extracting(failure -> failure.getClass().getSimpleName()).isEqualTo(kind);
        assertThat(authorizations).isEmpty();
    }

    /** In a process of its own, because only the environment can point the SDK away from the machine's metadata service. */
    @Test
    void managedIdentitiesFetchTheirOwnTokens() throws Exception {
        var builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp", System.getProperty("java.class.path"), Node.class.getName()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put(IDENTITY_HOST, "http://127.0.0.1:" + port);
        Process node = builder.start();
        String output = new String(node.getInputStream().readAllBytes(), UTF_8);

        assertThat(node.waitFor()).as(output).isZero();
        assertThat(authorizations).containsExactly("Bearer t1", "Bearer t2");
        assertThat(tokenRequests.getFirst()).contains("resource=https://storage.azure.com").doesNotContain("client_id");
        assertThat(tokenRequests.get(1)).contains("client_id=backup");
    }

    static final class Node {
        void main() {
            int port = URI.create(System.getenv(IDENTITY_HOST)).getPort();
            send(Optional.empty(), port);
            send(Optional.of("backup"), port);
            assertThatThrownBy(() -> send(Optional.of("unassigned"), port)).cause()
                    .isInstanceOf(CloudException.AccessDenied.class)
                    .hasMessageContaining("has this identity");
        }

        private static void send(Optional<String> client, int port) {
            pipeline(new AzureLogin.ManagedIdentity(client), port).sendSync(blob(port), Context.NONE).close();
        }
    }

    @Test
    void aSasSignsTheRequestAndTheSourceOfACopyOnceInEachAttempt() throws Exception {
        HttpHeaderName source = HttpHeaderName.fromString("x-ms-copy-source");
        HttpRequest request = blob(port).setHeader(source, "/acme/box/old");
        HttpPipeline pipeline = pipeline(AzureLogin.Sas.parse("?se=2030-01-02&sig=a+b"), port);

        pipeline.sendSync(request, Context.NONE).close();
        pipeline.send(request).block();

        assertThat(request.getUrl().getQuery()).isEqualTo("comp=tier&se=2030-01-02&sig=a%2Bb");
        assertThat(request.getHeaders().getValue(source)).isEqualTo("/acme/box/old?se=2030-01-02&sig=a%2Bb");
    }

    @Test
    void anExpiredSasNamesItsEndAndIsNotSent() {
        assertThatThrownBy(
                () -> pipeline(AzureLogin.Sas.parse("se=2029-12-31&sig=hush"), port).sendSync(blob(port), Context.NONE))
                .cause().isInstanceOf(CloudException.AccessDenied.class).hasMessageContaining("expired at 2029-12-31");
        assertThat(authorizations).isEmpty();
    }
}
