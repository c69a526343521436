package io.spillway.system.packages;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import static java.nio.charset.StandardCharsets.UTF_8;

/** LocalStack's EC2, with the console of a {@link CloudInstance}. LocalStack runs no instance, so its own is canned. */
final class Ec2WithConsole implements AutoCloseable {
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final URI cloud;
    private final Supplier<String> console;
    private final HttpServer server;

    Ec2WithConsole(URI cloud, Supplier<String> console) throws IOException {
        this.cloud = cloud;
        this.console = console;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (form.contains("Action=GetConsoleOutput")) {
                reply(exchange, 200, "<GetConsoleOutputResponse><output>%s</output></GetConsoleOutputResponse>"
                        .formatted(Base64.getEncoder().encodeToString(console.get().getBytes(UTF_8))));
                return;
            }
            var request = HttpRequest.newBuilder(cloud.resolve("/")).POST(HttpRequest.BodyPublishers.ofString(form));
            for (String name : List.of("Authorization", "Content-Type", "X-Amz-Date")) {
                request.header(name, exchange.getRequestHeaders().getFirst(name));
            }
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            reply(exchange, response.statusCode(), response.body());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void reply(HttpExchange exchange, int status, String xml) throws IOException {
        byte[] body = xml.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        http.close();
    }
}
