package io.spillway.cloud.b2;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.b2.B2CloudStore.B2Credentials;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

final class B2AuthorizationTest {
    @Test
    void aRefusalOfB2IsShownInItsOwnWords() throws Exception {
        try (FakeService service = new FakeService(100).on("b2_authorize_account", exchange -> FakeService.answer(
                exchange, 400, "{\"status\": 400, \"code\": \"bad_request\", \"message\": \"not on this API\"}"));
                CloudStore store = service.store(B2Settings.DEFAULT)) {
            assertThatThrownBy(store::capabilities).isInstanceOf(CloudException.Refused.class)
                    .hasMessageContaining("not on this API").hasMessageNotContaining("--endpoint");
        }
    }

    /** B2 gives a connection up after four idle seconds, so the client has to give it up too. */
    @Test
    void theClientClosesAnIdleConnection() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                CloudStore store = new B2CloudStore(new B2Target("fake-bucket",
                        Optional.of(URI.create("http://127.0.0.1:" + server.getLocalPort())), ""), B2Settings.DEFAULT,
                        () -> new B2Credentials("id", "key"))) {
            var refused = CompletableFuture.supplyAsync(() -> catchThrowable(store::capabilities));
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(25_000);
                var request = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
                assertThat(request.lines().takeWhile(line -> !line.isEmpty()).toList().getFirst())
                        .contains("/b2api/v4/b2_authorize_account");
                connection.getOutputStream()
                        .write("HTTP/1.1 404 Not Found\r\nContent-Length: 2\r\n\r\n{}".getBytes(UTF_8));

                assertThat(refused.get()).isInstanceOf(CloudException.Refused.class);
                assertThat(request.read()).isEqualTo(-1);
            }
        }
    }
}
