package io.spillway.appliance.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/**
 * Passes one run of a command to a real appliance, and then gives later runs the same answers with a change. A real
 * appliance never leaves a check out, so only a changed answer can show what a command makes of that.
 */
final class ReplayedAppliance implements AutoCloseable {
    private record Answer(int status, String json) {}

    private final URI real;
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final HttpClient http = HttpClient.newHttpClient();
    /** The last answer to each request between two changes, so that a replay needs no polling. */
    private final Map<String, Answer> answers = new HashMap<>();
    private UnaryOperator<String> change;
    private int changesRequested;

    ReplayedAppliance(URI real) throws IOException {
        this.real = real;
        server.createContext("/", this::serve);
        server.start();
    }

    String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Begins a replay in which each answer passes through a change. */
    synchronized void replay(UnaryOperator<String> ofJson) {
        change = ofJson;
        changesRequested = 0;
    }

    private synchronized void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            changesRequested += exchange.getRequestMethod().equals("GET") ? 0 : 1;
            String request = changesRequested + " " + exchange.getRequestMethod() + " "
                    + exchange.getRequestURI().getPath();
            if (change == null) {
                answers.put(request, forward(exchange));
            }
            Answer answer = answers.getOrDefault(request, new Answer(404, "{\"error\": \"it was not recorded\"}"));
            byte[] body = (change == null ? answer.json : change.apply(answer.json)).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Answer forward(HttpExchange exchange) throws IOException {
        try {
            HttpResponse<String> response = http.send(HttpRequest.newBuilder(real.resolve(exchange.getRequestURI()))
                    .header("Authorization", exchange.getRequestHeaders().getFirst("Authorization"))
                    .header("Content-Type", "application/json")
                    .method(exchange.getRequestMethod(),
                            HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()))
                    .build(), HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        http.shutdownNow();
    }
}
